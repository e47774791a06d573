import type { TopicPartition } from '../../../protocol/topic-partition.ts'

/** A consumer's position in a partition. */
export class PartitionPosition implements TopicPartition {
  readonly topic: string
  readonly partition: number
  /** The next offset to read; undefined until it is looked up. */
  offset: number | undefined
  /** The leader epoch of the last processed record, or -1. */
  leaderEpoch = -1
  /** The ListOffsets timestamp that replaces `auto.offset.reset` for the first lookup. */
  readonly startAt: bigint | undefined
  /** The group's offset, as far as this consumer knows. */
  committed: number | undefined
  /** The offsets of later commits, which may have succeeded despite an error. */
  readonly sentCommits = new Set<number>()
  /** The end of the readable records in the last Fetch response. */
  endOffset: number | undefined
  /** Whether the leader has rejected the offset, so that it must be looked up again. */
  isOutOfRange = false
  /** Whether the log was recreated or truncated, which invalidates offsets from before. */
  isRewound = false
  /** The monotonic time before which a partition that has failed is not requested. */
  retryAtMs = 0
  /** Whether the offset is still the start that applies only without a committed offset. */
  #isProvisional = true

  /** @param start an offset, or a special ListOffsets timestamp */
  constructor({ topic, partition }: TopicPartition, start?: bigint) {
    this.topic = topic
    this.partition = partition
    if (start !== undefined && start >= 0n) this.offset = Number(start)
    else this.startAt = start
  }

  get needsLookup(): boolean {
    return this.offset === undefined || this.isOutOfRange
  }

  get isUncommitted(): boolean {
    return !this.#isProvisional && this.offset !== undefined && this.offset !== this.committed
  }

  /** Moves the position. Only processed records may lie before it, because it is then committed. */
  moveTo(offset: number, leaderEpoch = -1): void {
    this.offset = offset
    this.leaderEpoch = leaderEpoch
    this.isOutOfRange = false
    this.#isProvisional = false
  }

  /** Whether the group's offset only lacks this consumer's last records, and has not been moved back. */
  isAheadOf(committed: number): boolean {
    if (!this.isUncommitted) return false
    if (committed === this.committed || this.sentCommits.has(committed)) return true
    return this.committed !== undefined && this.committed < committed && committed < this.offset!
  }

  setCommitted(committed: number | undefined): void {
    this.committed = committed
    this.sentCommits.clear()
    this.#isProvisional = false
  }
}
