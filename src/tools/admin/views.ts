export interface OffsetToCommit {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  readonly leaderEpoch?: number
  readonly metadata?: string
}

export interface HeaderView {
  readonly name: string
  /** Decoded as UTF-8. */
  readonly value: string | null
  /** The raw value, if it is not valid UTF-8. */
  readonly valueBase64?: string
}

/** A decoded record. */
export interface RecordView {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  /** Decoded as UTF-8; null if the record has no key. */
  readonly key: string | null
  /** Decoded as UTF-8; null for a tombstone. */
  readonly value: string | null
  readonly keyBytes: Buffer | null
  readonly valueBytes: Buffer | null
  /** Like {@link decodedValue}, for the key. */
  readonly decodedKey?: unknown
  /**
   * The value as JSON data, if it decodes with the registered schema that it references. A number that
   * JavaScript would round is a string.
   */
  readonly decodedValue?: unknown
  /** In record order; names may repeat. */
  readonly headers: readonly HeaderView[]
  /** -1 if the producer is not idempotent. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly isTransactional: boolean
}

export interface RecordQuery {
  /** All partitions by default. */
  readonly partition?: number
  /** First offset to read (default: the log start offset). */
  readonly from?: number
  /**
   * Starts each partition at its first record at or after this time: a Date, an ISO 8601 string or milliseconds since
   * the Unix epoch. Without `untilTime`, later records with older timestamps are included.
   */
  readonly fromTime?: Date | string | number | undefined
  /** Selects exactly the records whose timestamps are before this time, and not before `fromTime`. */
  readonly untilTime?: Date | string | number | undefined
  /**
   * Maximum number of records per partition (default: all). Without it, `records` throws a RangeError
   * beyond 1,000,000 records in total.
   */
  readonly max?: number
  /** `read_committed` (the default) omits records of open and aborted transactions. */
  readonly isolation?: 'read_uncommitted' | 'read_committed'
  /** Whether to add `decodedKey` and `decodedValue` (default: true). */
  readonly decode?: boolean
}

export interface PartitionView {
  readonly partition: number
  /** The leader's node id; -1 if there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  /** The node ids of all replicas. */
  readonly replicas: readonly number[]
  /** The node ids of the in-sync replicas. */
  readonly isr: readonly number[]
  /** False if no leader can report the offsets, which are then meaningless. */
  readonly isAvailable: boolean
  /** Present if the leader is in another process. The offsets are then the local follower's, and can be stale. */
  readonly isLocalReplica?: boolean
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logEndOffset: number
  /** Present if the leader cannot report its log end offset. That field is then the high watermark. */
  readonly isEndUnknown?: boolean
}

/** A topic. Reading one that does not exist throws. */
export interface TopicView {
  readonly name: string
  exists(): boolean
  partitions(): readonly PartitionView[]
  /** Returns records sorted by partition and offset, without control records. */
  records(query?: RecordQuery): Promise<readonly RecordView[]>
  /** Counts the records that match the query. */
  count(query?: RecordQuery): Promise<number>
}

export type GroupState =
  | 'Empty'
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Assigning'
  | 'Reconciling'
  | 'Stable'
  | 'Dead'
  | 'NotReady'

export interface GroupMemberView {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Names of the subscribed topics. */
  readonly subscription: readonly string[]
  /** The assigned partitions; empty during a rebalance. */
  readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
  /** For a streams group member, the task ids in Kafka Streams' format, such as `0_1`. */
  readonly tasks?: {
    readonly active: readonly string[]
    readonly standby: readonly string[]
    readonly warmup: readonly string[]
  }
}

export interface GroupOffsetView {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly metadata: string | null
  /** The high watermark minus the offset, as in Kafka, but 0 if no readable record remains. */
  readonly lag: number
}

export type CommittedOffset = Omit<GroupOffsetView, 'lag'>

export interface GroupDescription {
  readonly groupId: string
  /** `Dead` if the group does not exist. */
  readonly state: GroupState
  readonly type: 'classic' | 'consumer' | 'share' | 'streams' | 'unknown'
  readonly members: readonly GroupMemberView[]
}

/** A group, which does not have to exist yet. */
export interface GroupView {
  readonly groupId: string
  describe(): Promise<GroupDescription>
  /** Returns the committed offsets, sorted by topic and partition. */
  offsets(): Promise<readonly GroupOffsetView[]>
  /**
   * Returns the total lag in one topic, or in all topics that the group consumes. 0 means that
   * nothing is left to read, including in partitions without a committed offset and in open
   * transactions. A remainder of only compacted offsets, aborted records and transaction markers
   * does not count. A missing topic or a partition without a leader throws in a test scope; elsewhere, it
   * counts as 0 and logs a warning. A committed offset beyond the end of a partition with records throws.
   */
  lag(topic?: string): Promise<number>
}

/** The delivery state of a record. `archived` means rejected, or over the delivery count limit. */
export type ShareRecordState = 'available' | 'acquired' | 'acknowledged' | 'archived'

/** A record with its delivery state in a share group. */
export interface ShareRecordView extends RecordView {
  readonly state: ShareRecordState
  /** Number of times the record was delivered to the group. */
  readonly deliveryCount: number
  /** The member that has acquired the record, or null. */
  readonly memberId: string | null
  /** Expiry of the acquisition lock, in milliseconds since the Unix epoch by the broker's clock. */
  readonly lockedUntilMs: number | null
}

export interface ShareRecordQuery {
  readonly topic?: string
  readonly partition?: number
  readonly state?: ShareRecordState
  /** Minimum delivery count. */
  readonly deliveryCount?: number
  /** Maximum number of records per partition (default: all). */
  readonly max?: number
  /** Whether to add `decodedKey` and `decodedValue` (default: true). */
  readonly decode?: boolean
}

/** A share group, which does not have to exist yet. */
export interface ShareGroupView extends GroupView {
  /**
   * Returns pending and completed records, sorted by topic, partition and offset. Records completed
   * before the broker started are not included.
   */
  records(query?: ShareRecordQuery): Promise<readonly ShareRecordView[]>
}

export interface TransactionView {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly timeoutMs: number
  /** Start time in milliseconds since the Unix epoch; -1 if no transaction is open. */
  readonly startedMs: number
  readonly partitions: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
}

export interface GroupProgress {
  /** Committed offsets, sorted by topic and partition. */
  readonly offsets: readonly GroupOffsetView[]
  /** The share partitions whose lag is unknown. The other fields omit them. */
  readonly unknown?: readonly CommittedOffset[]
  /** See {@link GroupView.lag}. */
  readonly lag: number
}

/** A group's position for display. A lag is null if it is unknown, as without a leader. */
export interface GroupReport {
  /** Present if a lag is based on a follower's offsets. See {@link PartitionView.isLocalReplica}. */
  readonly usesLocalReplicas?: boolean
  readonly offsets: readonly (CommittedOffset & {
    readonly lag: number | null
    /** The bounds of the log. Present if the offset is outside them. */
    readonly outsideLog?: { readonly logStartOffset: number; readonly highWatermark: number }
  })[]
  /** The assigned partitions without a committed offset, sorted by topic and partition. */
  readonly uncommitted: readonly {
    readonly topic: string
    readonly partition: number
    readonly lag: number | null
  }[]
  readonly lag: number | null
}
