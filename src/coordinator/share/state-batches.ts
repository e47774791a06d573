import type { ShareStateBatch } from './persister.ts'

/**
 * Merges offset ranges into a sorted, non-overlapping list (Kafka's `PersisterStateBatchCombiner`).
 * Where ranges overlap, the higher delivery count wins, then the higher state.
 *
 * @param startOffset earlier offsets are dropped; -1 keeps all
 */
export function combineBatches(
  known: readonly ShareStateBatch[],
  changed: readonly ShareStateBatch[],
  startOffset: number,
): ShareStateBatch[] {
  const remaining = [...known, ...changed]
    .map((batch) => (batch.firstOffset < startOffset ? from(batch, startOffset) : batch))
    .filter(hasOffsets)
    .sort((a, b) => compareOffsets(b, a))
  const combined: ShareStateBatch[] = []
  let batch = remaining.pop()
  while (batch !== undefined) {
    const next = remaining.pop()
    if (next === undefined || !mustCombine(batch, next)) {
      combined.push(batch)
      batch = next
    } else {
      for (const part of combinePair(batch, next)) insert(remaining, part)
      batch = remaining.pop()
    }
  }
  return combined
}

function hasOffsets({ firstOffset, lastOffset }: ShareStateBatch): boolean {
  return firstOffset <= lastOffset
}

function from(batch: ShareStateBatch, firstOffset: number): ShareStateBatch {
  return { ...batch, firstOffset }
}

function upTo(batch: ShareStateBatch, lastOffset: number): ShareStateBatch {
  return { ...batch, lastOffset }
}

function compareOffsets(a: ShareStateBatch, b: ShareStateBatch): number {
  return a.firstOffset - b.firstOffset || a.lastOffset - b.lastOffset || compareDeliveries(a, b)
}

function compareDeliveries(a: ShareStateBatch, b: ShareStateBatch): number {
  return a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState
}

/** @param next does not start before `batch` */
function mustCombine(batch: ShareStateBatch, next: ShareStateBatch): boolean {
  if (next.firstOffset <= batch.lastOffset) return true
  return next.firstOffset === batch.lastOffset + 1 && compareDeliveries(batch, next) === 0
}

function combinePair(batch: ShareStateBatch, next: ShareStateBatch): ShareStateBatch[] {
  const order = compareDeliveries(next, batch)
  if (order === 0) return [upTo(batch, Math.max(batch.lastOffset, next.lastOffset))]
  const parts =
    order < 0
      ? [batch, from(next, batch.lastOffset + 1)]
      : [upTo(batch, next.firstOffset - 1), next, from(batch, next.lastOffset + 1)]
  return parts.filter(hasOffsets)
}

/** @param remaining sorted by descending offset; `batch` belongs near the end */
function insert(remaining: ShareStateBatch[], batch: ShareStateBatch): void {
  let at = remaining.length
  while (at > 0 && compareOffsets(remaining[at - 1]!, batch) < 0) at--
  remaining.splice(at, 0, batch)
}
