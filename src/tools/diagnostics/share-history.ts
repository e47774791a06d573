import type { OffsetRange, RecordState, Run } from '../../broker/share/run-list.ts'
import type { TopicIdPartition } from '../../broker/share/share-partitions.ts'

/** Limit across all partitions. */
const MAX_RUNS = 100_000
/** Once this many partitions have lost ranges, all partitions count as incomplete. */
const MAX_EVICTED = 100_000

/** A range of records that a share group has acknowledged or archived. */
export interface CompleteRun extends OffsetRange {
  readonly state: RecordState
  readonly deliveryCount: number
}

/**
 * Retains the final state of share group records, which brokers discard. When full, it evicts the
 * least recently updated partitions.
 */
export class ShareHistory {
  /** Ordered from least to most recently updated. */
  readonly #partitions = new Map<string, CompleteRun[]>()
  readonly #evicted = new Set<string>()
  #count = 0

  /** Returns the completed ranges, sorted by offset. */
  of(groupId: string, id: TopicIdPartition): readonly CompleteRun[] {
    return this.#partitions.get(keyOf(groupId, id)) ?? []
  }

  hasEvicted(groupId: string, id: TopicIdPartition): boolean {
    return this.#evicted.size >= MAX_EVICTED || this.#evicted.has(keyOf(groupId, id))
  }

  /** Records a completed range. */
  readonly add = (groupId: string, id: TopicIdPartition, run: Run): void => {
    const key = keyOf(groupId, id)
    const runs = this.#partitions.get(key) ?? []
    this.#partitions.delete(key)
    this.#partitions.set(key, runs)
    const countBefore = runs.length
    append(runs, run)
    this.#count += runs.length - countBefore
    while (this.#count > MAX_RUNS) this.#evictOldest()
  }

  clear(): void {
    this.#partitions.clear()
    this.#evicted.clear()
    this.#count = 0
  }

  #evictOldest(): void {
    const [key, runs] = this.#partitions.entries().next().value!
    const count = this.#partitions.size > 1 ? runs.length : Math.ceil(runs.length / 2)
    runs.splice(0, count)
    if (this.#evicted.size < MAX_EVICTED) this.#evicted.add(key)
    this.#count -= count
    if (runs.length === 0) this.#partitions.delete(key)
  }
}

function append(runs: CompleteRun[], run: Run): void {
  const { firstOffset, lastOffset, state, deliveryCount } = run
  // After an offset reset, the group receives these records again.
  while (runs.length > 0 && runs.at(-1)!.firstOffset >= firstOffset) runs.pop()
  const last = runs.pop()
  if (last !== undefined) {
    const isSameState = last.state === state && last.deliveryCount === deliveryCount
    if (isSameState && last.lastOffset >= firstOffset - 1) {
      runs.push({ ...last, lastOffset })
      return
    }
    runs.push({ ...last, lastOffset: Math.min(last.lastOffset, firstOffset - 1) })
  }
  runs.push({ firstOffset, lastOffset, state, deliveryCount })
}

const keyOf = (groupId: string, { topicId, partition }: TopicIdPartition): string =>
  `${partition}/${topicId}/${groupId}`
