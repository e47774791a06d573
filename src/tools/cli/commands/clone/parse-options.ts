import { SIZE_PREFIXES } from '../../../../util/format.ts'
import { END } from '../../../admin/position.ts'
import type { CloneOptions } from '../../../embedded/clone/clone-plan.ts'
import type { RangeOptions } from '../../../embedded/clone/clone-ranges.ts'
import { UsageError } from '../../parsing/usage.ts'
import { listOf, parsePosition, parseTopics, refuseTimestamp } from '../../parsing/values.ts'
import type { CloneCall } from './options.ts'

const DEFAULT_MAX_SIZE = '1GB'

/** @throws UsageError */
export function parseCloneOptions(call: CloneCall): CloneOptions {
  const groupIds = [...new Set(listOf(call.values('groups')))]
  if (groupIds.length === 0 && !call.isGiven('topics'))
    throw new UsageError('specify the data to copy with --topics, --groups or both')
  const rate = call.value('max-rate')
  return {
    topics: call.values('topics').flatMap(parseTopics),
    groupIds,
    range: parseRangeOptions(call),
    maxBytes: parseSize('max-size', call.value('max-size') ?? DEFAULT_MAX_SIZE),
    bytesPerSecond: rate === undefined ? undefined : parseSize('max-rate', rate),
  }
}

function parseRangeOptions({ value, integer, clock }: CloneCall): RangeOptions {
  const [from, until = END] = (['from', 'until'] as const).map((option) => {
    const text = value(option)
    return text === undefined ? undefined : parsePosition(option, text, clock.now())
  })
  const [num, last] = [integer('num'), integer('last')]
  if (num !== undefined && last !== undefined)
    throw new UsageError('--num cannot be used with --last')
  const isReversed =
    from !== undefined &&
    (('offset' in from && 'offset' in until && until.offset < from.offset) ||
      ('timeMs' in from && 'timeMs' in until && until.timeMs < from.timeMs))
  if (isReversed) throw new UsageError('--until is before --from, so no record can match')
  const check = (highWatermarks: readonly number[]): void => {
    refuseTimestamp('from', from, highWatermarks)
    refuseTimestamp('until', until, highWatermarks)
  }
  return { from, until, num, last, check }
}

/** Parses a size such as `500MB` or `2GiB` into bytes. @throws UsageError */
function parseSize(option: string, text: string): number {
  const [, number, prefix = '', binary] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])(i)?)?b?$/i.exec(text) ?? []
  const power = SIZE_PREFIXES.findIndex((each) => each.toLowerCase() === prefix.toLowerCase())
  const bytes = Math.round(Number(number) * (binary ? 1024 : 1000) ** power)
  if (bytes > 0) return bytes
  throw new UsageError(`--${option} ${text}: expected a positive size, such as 500MB or 2GB`)
}
