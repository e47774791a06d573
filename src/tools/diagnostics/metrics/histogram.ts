/** Buckets per power of two, which limits the error of a quantile to 1/16. */
const STEPS = 16
const STEPS_BITS = 4
/** Larger values are clamped to this one. */
const MAX_VALUE = 2 ** 31 - 1

/** A histogram of durations in whole milliseconds, with bounded memory. */
export class Histogram {
  count = 0
  sum = 0
  max = 0
  readonly #counts: number[] = []

  add(value: number): void {
    const bucket = bucketOf(Math.min(Math.max(0, Math.round(value)), MAX_VALUE))
    this.#counts[bucket] = (this.#counts[bucket] ?? 0) + 1
    this.count++
    this.sum += value
    if (value > this.max) this.max = value
  }

  /** Returns the quantile for a fraction from 0 to 1, or 0 if the histogram is empty. */
  quantile(part: number): number {
    let left = Math.ceil(this.count * part)
    for (const [bucket, count = 0] of this.#counts.entries()) {
      left -= count
      if (left <= 0 && count > 0) return Math.min(largestIn(bucket), this.max)
    }
    return 0
  }
}

/** Uses one bucket per value below {@link STEPS}, then STEPS buckets per power of two. */
function bucketOf(value: number): number {
  if (value < STEPS) return value
  const shift = 31 - Math.clz32(value) - STEPS_BITS
  return (shift + 1) * STEPS + (value >> shift) - STEPS
}

function largestIn(bucket: number): number {
  if (bucket < STEPS) return bucket
  const shift = Math.floor(bucket / STEPS) - 1
  return ((bucket % STEPS) + STEPS + 1) * 2 ** shift - 1
}
