import { durationMs } from '../../../util/duration.ts'
import { END, FIRST, type Position } from '../../admin/position.ts'
import { splitTopicList } from '../../cluster-client/topic-selection.ts'
import {
  parsePosition as parseTypedPosition,
  resemblesTimestamp,
} from '../../record-io/values/position-text.ts'
import { parseUsage, UsageError } from './usage.ts'

export { resemblesTimestamp }

/**
 * Parses an offset, `earliest`, `latest`, a relative time (`1h ago`), a time of day, an ISO 8601 date or `@TIMESTAMP`.
 *
 * @throws UsageError
 */
export function parsePosition(option: string, text: string, nowMs: number): Position {
  const position = parseUsage(() => parseTypedPosition(`--${option}`, text, nowMs))
  if (!('edge' in position)) return position
  return position.edge === 'oldest' ? FIRST : END
}

/** Parses the names and patterns of `--topics`. @throws UsageError, as for a regular expression */
export function parseTopics(text: string): string[] {
  const selectors = splitTopicList(text)
  if (selectors.length > 0 && selectors.every((each) => /^[\w.*?-]+$/.test(each))) return selectors
  throw new UsageError(
    `--topics ${text}: expected names or patterns with commas between them, such as 'orders,shop.*'. * matches any text, and ? one character`,
  )
}

/**
 * rpk and the console read such a number as a time.
 * @param ends the end offsets of the selected partitions
 * @throws UsageError if an offset is beyond all of them, and resembles a Unix timestamp
 */
export function refuseTimestamp(
  option: string,
  position: Position | undefined,
  ends: readonly number[],
): void {
  if (position === undefined || !('offset' in position)) return
  const { offset } = position
  if (ends.some((end) => offset <= end)) return
  const date = /^(20\d\d)(0[1-9]|1[0-2])([0-3]\d)$/.exec(`${offset}`)?.slice(1).join('-')
  if (date === undefined && !resemblesTimestamp(offset)) return
  throw new UsageError(
    `--${option} ${offset} is beyond the last offset. For a timestamp, write --${option} ${date ?? `@${offset}`}. For the end, write --${option} latest`,
  )
}

/** Splits the values of a repeatable option at commas, and removes the spaces around those. */
export const listOf = (values: readonly string[]): string[] =>
  values.flatMap((text) => text.split(/\s*,\s*/))

/**
 * Parses a duration such as `90s` into milliseconds.
 *
 * @param describeError builds the error message for invalid text
 * @throws UsageError
 */
export function parseDuration(text: string, describeError: (text: string) => string): number {
  try {
    return durationMs(text)
  } catch {
    throw new UsageError(describeError(text))
  }
}
