import { exceedsValues } from '../../util/json-size.ts'
import { heapLimitBytes } from './heap.ts'

/** The heap usage of a parsed value and its conversion. */
const BYTES_PER_VALUE = 90
/** An array or object takes as much as this number of further values. */
const CONTAINER_WEIGHT = 3
/** V8's heap limit includes up to this much for short-lived objects. */
const YOUNG_GENERATION_BYTES = 192 * 2 ** 20
/** Leaves memory for the text and the broker. */
const USABLE_SHARE = 0.8
/** A shorter text fits any heap. */
export const SHORT_LENGTH = 100_000

/** Returns the heap's capacity for long-lived objects. */
export function oldGenerationBytes(): number {
  const limit = heapLimitBytes()
  return Math.max(limit - YOUNG_GENERATION_BYTES, limit / 4)
}

/** Tests whether the parsed form of a JSON text fits in the heap the given number of times. */
export function jsonFitsHeap(text: string, copies = 1): boolean {
  if (text.length < SHORT_LENGTH) return true
  const max = (USABLE_SHARE * oldGenerationBytes()) / BYTES_PER_VALUE / copies
  return !exceedsValues(text, max, CONTAINER_WEIGHT)
}

/** Rejects JSON whose parsed form could exhaust the heap, which aborts the process. @throws TypeError */
export function requireHeapForJson(text: string): void {
  if (jsonFitsHeap(text)) return
  throw new TypeError(
    "the parsed JSON may not fit in the heap. Split it, or raise Node's --max-old-space-size",
  )
}
