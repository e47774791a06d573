import { finishesWithin } from '../../../env/time/time-limit.ts'
import { contentBytes } from '../../../protocol/records/record.ts'
import { badRequest } from '../../http/http-error.ts'
import {
  type Condition,
  type RecordFilter,
  recordFilter,
  type TypeMismatches,
} from '../../record-io/display/record-filter.ts'

const MAX_CONDITIONS = 100
/** The limit on the paths and regular expressions of a filter, in characters and counted repetitions. */
const MAX_SIZE = 20_000
/** Below this product of the filter's size and the record's, a test is too short to need a time limit. */
const SMALL_EFFORT = 1_000_000
const MAX_RECORD_MS = 1000
const ADVICE = 'Use samsa records, which filters in its own process'

/**
 * Creates a filter that can run on the broker's thread. It throws HttpError 400 for a record that is too expensive.
 *
 * @throws TypeError if the conditions are invalid or too large
 */
export function limitedFilter(
  conditions: readonly Condition[],
  mismatches: TypeMismatches,
): RecordFilter {
  const size = conditions.reduce((sum, each) => sum + sizeOf(each), 0)
  if (conditions.length > MAX_CONDITIONS || size > MAX_SIZE) {
    throw new TypeError(
      `The filter exceeds the limit of ${MAX_CONDITIONS} conditions, or ${MAX_SIZE} characters and repetitions. ${ADVICE}`,
    )
  }
  let filter = recordFilter(conditions, mismatches)
  return (record, decoded) => {
    const bytes = contentBytes(record) + (decoded?.key?.length ?? 0) + (decoded?.value?.length ?? 0)
    if (bytes * size < SMALL_EFFORT) return filter(record, decoded)
    let isMatch = false
    const test = (isRetry: boolean): void => {
      if (isRetry) filter = recordFilter(conditions, mismatches)
      isMatch = filter(record, decoded)
    }
    try {
      if (finishesWithin(MAX_RECORD_MS, test)) return isMatch
    } catch (error) {
      if (!(error instanceof TypeError)) throw error
      throw badRequest(`Cannot filter a record: ${error.message}. ${ADVICE}`, error)
    }
    throw badRequest(`Filtering one record timed out after ${MAX_RECORD_MS} ms. ${ADVICE}`)
  }
}

function sizeOf({ name = '', operator, text = '' }: Condition): number {
  let size = 1 + name.length
  if (operator !== 'matches') return size
  size += text.length
  if (size > MAX_SIZE) return size
  for (const { 1: close, 2: count, index } of text.matchAll(/(\)?)\{(?:\d+,)?(\d+),?\}/g)) {
    const repeatedLength = close ? index - text.lastIndexOf('(', index) : 1
    size += Number(count) * repeatedLength
  }
  return size
}
