import {
  baseSequence,
  batchesOf,
  hasProducerId,
  MAGIC_V2,
  magic,
  producerEpoch,
  producerId,
} from '../../../protocol/records/batch.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'

/** Maximum wait for the retry of a first batch, in ms. */
const RETRY_MS = 3000

/**
 * The first batches of idempotent producers that got an injected error. A broker accepts any sequence
 * number from an unknown producer, so a batch in flight could overtake the first one, and its retry would
 * fail for good. No application can prevent that, so such batches get the error too.
 */
export class RefusedBatches {
  /** The time of the error, by producer and partition. */
  readonly #refusedMs = new Map<string, number>()
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  add(request: ProduceRequest): void {
    for (const { key, isFirst } of batchesIn(request)) {
      if (isFirst) this.#refusedMs.set(key, this.nowMs())
    }
  }

  /** Returns whether a request would overtake a first batch that has not been retried yet. */
  isOvertakenBy(request: ProduceRequest): boolean {
    if (this.#refusedMs.size === 0) return false
    const batches = batchesIn(request)
    const isWaiting = (key: string) =>
      (this.#refusedMs.get(key) ?? -Infinity) > this.nowMs() - RETRY_MS
    if (batches.some(({ key, isFirst }) => !isFirst && isWaiting(key))) return true
    for (const { key } of batches) this.#refusedMs.delete(key)
    return false
  }
}

function batchesIn({ topicData }: ProduceRequest): readonly { key: string; isFirst: boolean }[] {
  return topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.flatMap(({ index, records }) => {
      if (records === null || batchesOf(records).next().done) return []
      if (magic(records, 0) !== MAGIC_V2 || !hasProducerId(records, 0)) return []
      const key = [producerId(records, 0), producerEpoch(records, 0), name || topicId, index].join()
      return { key, isFirst: baseSequence(records, 0) === 0 }
    }),
  )
}
