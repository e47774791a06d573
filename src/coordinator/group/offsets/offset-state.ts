import { ZERO_UUID } from '../../../protocol/codec/index.ts'
import { NO_PRODUCER_ID } from '../../../protocol/records/index.ts'
import type { OffsetCommitKey, OffsetCommitValue } from '../../../protocol/schema/group-records.ts'

/** An offset that a group has committed for a partition (Kafka's `OffsetAndMetadata`). */
export interface CommittedOffset {
  readonly offset: bigint
  /** -1 if the client did not send one. */
  readonly leaderEpoch: number
  readonly metadata: string
  /** In ms since the Unix epoch. */
  readonly commitTimestampMs: number
  /** An explicit expiry time that overrides the retention, or -1. */
  readonly expireTimestampMs: number
  /** The zero UUID if the topic id was unknown. */
  readonly topicId: string
  /** The log offset of the commit record. */
  readonly recordOffset: number
}

type Partitions = Map<number, CommittedOffset>
type Topics = Map<string, Partitions>

/** Offsets by group, topic and partition. */
class OffsetTable {
  readonly #groups = new Map<string, Topics>()

  get(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition)
  }

  groupIds(): Iterable<string> {
    return this.#groups.keys()
  }

  topicsOf(groupId: string): ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> {
    return this.#groups.get(groupId) ?? NO_TOPICS
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  put(groupId: string, topic: string, partition: number, offset: CommittedOffset): void {
    let topics = this.#groups.get(groupId)
    if (topics === undefined) {
      topics = new Map()
      this.#groups.set(groupId, topics)
    }
    const partitions = topics.get(topic)
    if (partitions === undefined) topics.set(topic, new Map([[partition, offset]]))
    else partitions.set(partition, offset)
  }

  remove(groupId: string, topic: string, partition: number): void {
    const topics = this.#groups.get(groupId)
    const partitions = topics?.get(topic)
    if (topics === undefined || !partitions?.delete(partition)) return
    if (partitions.size === 0) topics.delete(topic)
    if (topics.size === 0) this.#groups.delete(groupId)
  }

  *entries(): Generator<readonly [string, string, number, CommittedOffset]> {
    for (const [groupId, topics] of this.#groups) {
      for (const [topic, partitions] of topics) {
        for (const [partition, offset] of partitions) yield [groupId, topic, partition, offset]
      }
    }
  }
}

const NO_TOPICS: ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> = new Map()

/**
 * The offsets of one partition's groups, built by replay. Transactional offsets stay pending until
 * their transaction commits.
 */
export class OffsetState {
  readonly committed = new OffsetTable()
  readonly #pending = new Map<number, OffsetTable>()

  /** Returns the id of a producer whose open transaction has an offset for the partition, if any. */
  pendingProducer(groupId: string, topic: string, partition: number): number | undefined {
    for (const [producerId, table] of this.#pending) {
      if (table.get(groupId, topic, partition) !== undefined) return producerId
    }
    return undefined
  }

  hasPending(groupId: string): boolean {
    for (const table of this.#pending.values()) if (table.has(groupId)) return true
    return false
  }

  /** Yields each partition for which the group has a committed or pending offset, once. */
  *partitionsOf(groupId: string): Generator<readonly [string, number, CommittedOffset]> {
    const seen = new OffsetTable()
    for (const table of [this.committed, ...this.#pending.values()]) {
      for (const [topic, partitions] of table.topicsOf(groupId)) {
        for (const [partition, offset] of partitions) {
          if (seen.get(groupId, topic, partition) !== undefined) continue
          seen.put(groupId, topic, partition, offset)
          yield [topic, partition, offset]
        }
      }
    }
  }

  groupIds(): Set<string> {
    const ids = new Set<string>()
    for (const table of [this.committed, ...this.#pending.values()]) {
      for (const groupId of table.groupIds()) ids.add(groupId)
    }
    return ids
  }

  /** @param producerId the producer of the record's transaction, or -1 */
  replay(
    { group, topic, partition }: OffsetCommitKey,
    offset: CommittedOffset | null,
    producerId: number,
  ): void {
    if (offset === null) {
      this.committed.remove(group, topic, partition)
      for (const table of this.#pending.values()) table.remove(group, topic, partition)
      return
    }
    this.#tableFor(producerId).put(group, topic, partition, offset)
  }

  replayEndTransaction(producerId: number, committed: boolean): void {
    const table = this.#pending.get(producerId)
    this.#pending.delete(producerId)
    if (table === undefined || !committed) return
    for (const [groupId, topic, partition, offset] of table.entries()) {
      const existing = this.committed.get(groupId, topic, partition)
      // A later record has already committed a newer offset.
      if (existing !== undefined && existing.recordOffset > offset.recordOffset) continue
      this.committed.put(groupId, topic, partition, offset)
    }
  }

  #tableFor(producerId: number): OffsetTable {
    if (producerId === NO_PRODUCER_ID) return this.committed
    let table = this.#pending.get(producerId)
    if (table === undefined) {
      table = new OffsetTable()
      this.#pending.set(producerId, table)
    }
    return table
  }
}

export function committedOffset(value: OffsetCommitValue, recordOffset: number): CommittedOffset {
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp,
    topicId: value.topicId,
    recordOffset,
  }
}

/** Compares topic ids, since the topic may have been recreated after the commit. */
export function matchesTopicId({ topicId: committed }: CommittedOffset, topicId: string): boolean {
  return committed === topicId || committed === ZERO_UUID || topicId === ZERO_UUID
}
