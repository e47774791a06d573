import { END, FIRST, type Position } from '../../../admin/position.js'
import type { CommandContext } from '../../context/command.js'
import { UsageError } from '../../parsing/usage.js'
import { parsePosition } from '../../parsing/values.js'

/** The part of a topic that a command reads. */
export interface RecordRange {
  readonly partition: number | undefined
  readonly from: Position
  /** The number of offsets to add to `from` in each partition. */
  readonly shift: number
  /** The exclusive end, if one is specified. */
  readonly until: Position | undefined
}

/** kafkactl's `PARTITION=OFFSET`. */
export const PARTITION_OFFSET = /^(\d{1,9})=(\d+)$/
/** rpk's `START:END`. A time can contain colons, so it can be followed only by `:end`. */
const START_END = /^(start|[-+]?\d*|@.+(?=:end$)):(end|\d*)$/

/** Parses `--partition`, `--from` and `--until`. @throws UsageError */
export function parseRange(call: CommandContext): RecordRange {
  const until = call.value('until')
  const range: RecordRange = {
    partition: call.integer('partition'),
    from: FIRST,
    shift: 0,
    until: until === undefined ? undefined : parsePosition('until', until),
  }
  // kcat repeats the option to specify both ends.
  for (const text of call.values('from')) {
    const part = parseFrom(text)
    if (part.partition !== undefined && part.partition !== (range.partition ?? part.partition)) {
      throw new UsageError(`--from ${text}: only one partition can be selected`)
    }
    Object.assign(range, part)
  }
  if (range.until !== undefined && call.has('follow')) {
    throw new UsageError('--follow cannot be used with an end position')
  }
  return range
}

function parseFrom(text: string): Partial<RecordRange> {
  const [, partition, offset] = PARTITION_OFFSET.exec(text) ?? []
  if (offset !== undefined) return { partition: Number(partition), ...parseFrom(offset) }
  const [, start, end] = START_END.exec(text) ?? []
  if (end !== undefined) {
    return { ...parseFrom(start || 'start'), ...(end && { until: parsePosition('from', end) }) }
  }
  if (/^e@\d{1,13}$/.test(text)) return { until: { timestampMs: BigInt(text.slice(2)) } }
  if (/^[-+]\d+$/.test(text))
    return { from: text.startsWith('-') ? END : FIRST, shift: Number(text) }
  return { from: parsePosition('from', text), shift: 0 }
}
