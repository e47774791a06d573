import { heapLimitBytes } from '../../../env/process/heap.ts'
import { stringifySigned } from '../../../util/stringify.ts'
import { HttpError } from '../../http/http-error.ts'

/** The limit on a response's text, as a share of the heap, which holds up to two copies of it. */
const HEAP_SHARE = 1 / 8
/** Slightly less than the length of V8's longest string. */
const MAX_LENGTH = 500_000_000
/** One such character makes V8 use two bytes for each character of a string. */
const WIDE = /[\u0100-\uffff]/
const MEASURED_SLICE_LENGTH = 64 * 1024

interface TextSize {
  length: number
  isWide: boolean
}

/** Serializes a response with records. @throws HttpError 409 if its text could exhaust the heap */
export function stringifyRecords(response: unknown): string {
  const maxBytes = Math.floor(HEAP_SHARE * heapLimitBytes())
  const size = { length: 0, isWide: false }
  measureStrings(response, size, maxBytes)
  const maxLength = Math.min(MAX_LENGTH, size.isWide ? Math.floor(maxBytes / 2) : maxBytes)
  if (size.length <= maxLength) return stringifySigned(response)
  const message = `The response exceeds the ${maxLength} characters that the heap allows: read the records in parts with partition, from and max`
  throw new HttpError(409, 'MESSAGE_TOO_LARGE', message)
}

/** Adds the length that a value's strings have in JSON to `size`, until it exceeds `maxLength`. */
function measureStrings(value: unknown, size: TextSize, maxLength: number): void {
  if (typeof value === 'object' && value !== null) {
    for (const each of Object.values(value)) measureStrings(each, size, maxLength)
  }
  if (typeof value !== 'string') return
  size.isWide ||= WIDE.test(value)
  for (let at = 0; at < value.length && size.length <= maxLength; at += MEASURED_SLICE_LENGTH) {
    size.length += JSON.stringify(value.slice(at, at + MEASURED_SLICE_LENGTH)).length
  }
}
