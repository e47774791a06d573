import { parseTimeOfDay } from '../../../../util/time-of-day.ts'
import { END, FIRST, type Position } from '../../../admin/position.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { LogRange } from '../../../cluster-client/consumer/topic-reader.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parsePosition } from '../../parsing/values.ts'
import type { ReadCall } from './options.ts'

/** The part of a topic that a command reads. */
export interface RecordRange {
  readonly partition: number | undefined
  readonly from: Position
  /** The number of offsets to add to `from` in each partition. */
  readonly shift: number
  /** The exclusive end, if one is specified. */
  readonly until: Position | undefined
  /** Whether times are only positions, so that the timestamps of the records between them do not matter. */
  readonly isByPosition: boolean
}

/** kafkactl's `PARTITION=OFFSET`. */
export const PARTITION_OFFSET = /^(\d{1,9})=(\d+)$/
/** rpk's `START:END`. A time can contain colons, so it can be followed only by `:end`. */
const START_END = /^(start|[-+]?\d*|@.+(?=:end$)):(end|\d*)$/

/** Parses `--partition`, `--from` and `--until`. @throws UsageError */
export function parseRange(call: ReadCall): RecordRange {
  const nowMs = call.clock.now()
  const until = call.value('until')
  const range: RecordRange = {
    partition: call.integer('partition'),
    from: FIRST,
    shift: 0,
    until: until === undefined ? undefined : parsePosition('until', until, nowMs),
    isByPosition: call.has('by-position'),
  }
  // kcat repeats the option to specify both ends.
  for (const text of call.values('from')) {
    const part = parseFrom(isTimeOfDay(call, text) ? `@${text}` : text, nowMs)
    if (part.partition !== undefined && part.partition !== (range.partition ?? part.partition)) {
      throw new UsageError(`--from ${text}: only one partition can be selected`)
    }
    Object.assign(range, part)
  }
  const { fromMs = -Infinity, untilMs = Infinity } = timesOf(range)
  const [first, end] = [range.from, range.until ?? END]
  const hasReversedOffsets = 'offset' in first && 'offset' in end && end.offset < first.offset
  if (untilMs < fromMs || hasReversedOffsets)
    throw new UsageError('--until is before --from, so no record can match')
  if (range.until !== undefined && call.has('follow')) {
    throw new UsageError('--follow cannot be used with an end position')
  }
  return range
}

export const timesOf = ({ from, until = END }: RecordRange): TimeRange => ({
  fromMs: 'timeMs' in from ? from.timeMs : undefined,
  untilMs: 'timeMs' in until ? until.timeMs : undefined,
})

/** Returns the times with which the records are compared. */
export const selectedTimes = (range: RecordRange): TimeRange =>
  range.isByPosition ? {} : timesOf(range)

/** Returns the bounds that the user has left to the log, which move with it. */
export function openBounds({
  from,
  shift,
  until = END,
}: RecordRange): Omit<LogRange, keyof OffsetRange> {
  const startsAtEarliest =
    shift === 0 && (from === FIRST || ('offset' in from && from.offset === 0))
  const endsAtLatest = until === END
  return { startsAtEarliest, endsAtLatest, hasNamedEnd: startsAtEarliest && !endsAtLatest }
}

/** Tests for a start such as `09:30`. With the spellings of other tools, that is a range of offsets. */
const isTimeOfDay = (call: ReadCall, text: string): boolean =>
  call.written.some((each) => /^--from(=|$)/.test(each)) &&
  START_END.test(text) &&
  parseTimeOfDay(text, 0) !== undefined

function parseFrom(text: string, nowMs: number): Partial<RecordRange> {
  const [, partition, offset] = PARTITION_OFFSET.exec(text) ?? []
  if (offset !== undefined) return { partition: Number(partition), ...parseFrom(offset, nowMs) }
  const [, start, end] = START_END.exec(text) ?? []
  if (end !== undefined) {
    const until = end && { until: parsePosition('from', end, nowMs) }
    return { ...parseFrom(start || 'start', nowMs), ...until }
  }
  if (/^e@\d{1,13}$/.test(text)) return { until: { timeMs: Number(text.slice(2)) } }
  if (/^[-+]\d+$/.test(text))
    return { from: text.startsWith('-') ? END : FIRST, shift: Number(text) }
  return { from: parsePosition('from', text, nowMs), shift: 0 }
}
