import type { ErrorCode } from '../../protocol/errors.ts'

/** An unknown `stateEpoch` or `leaderEpoch`. It is neither compared nor stored. */
export const NO_EPOCH = -1
/** The `startOffset` of a partition not yet consumed, where the group's reset policy applies. */
export const NO_START_OFFSET = -1
/** An unknown `deliveryCompleteCount`. */
export const NO_DELIVERY_COUNT = -1

/** A topic partition that a share group consumes. */
export interface SharePartitionId {
  /** In Kafka's text form, 22 characters of base64url. */
  readonly topicId: string
  readonly partition: number
}

/** The delivery state of the records from `firstOffset` to `lastOffset`, inclusive. */
export interface ShareStateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  /** 0 available, 2 acknowledged, 4 archived. The acquired state is not persisted. */
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface ShareStateToInitialize extends SharePartitionId {
  /** The group epoch at initialization. A later epoch fences earlier ones. */
  readonly stateEpoch: number
  readonly startOffset: number
}

export interface ShareStateToRead extends SharePartitionId {
  /** The epoch of the partition leader that reads. The read fences earlier leaders. */
  readonly leaderEpoch: number
}

export interface ShareStateToWrite extends SharePartitionId {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  /** -1 leaves it unchanged. State before this offset is discarded. */
  readonly startOffset: number
  /** Number of records at or after the start offset that will not be delivered again. */
  readonly deliveryCompleteCount: number
  /**
   * The changed ranges. For each offset, the highest delivery count wins, then the highest state.
   */
  readonly stateBatches: readonly ShareStateBatch[]
}

/** The result for one partition. */
export interface SharePersisted extends SharePartitionId {
  /** NONE if the operation succeeded and is committed. */
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

export interface ShareStateRead extends SharePersisted {
  readonly stateEpoch: number
  readonly startOffset: number
  /** Sorted by offset and non-overlapping. Offsets in no batch are available. */
  readonly stateBatches: readonly ShareStateBatch[]
}

export interface ShareStateSummary extends SharePersisted {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
}

/**
 * Stores share partition state at the responsible share coordinator (Kafka's `Persister`).
 *
 * Each method returns one entry per partition, in request order, and never rejects. It looks up the
 * coordinator and retries for a while before returning COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR,
 * COORDINATOR_LOAD_IN_PROGRESS or NETWORK_EXCEPTION. The outcome of a change is then unknown, and
 * the call may be repeated. These errors are final:
 *
 * - FENCED_STATE_EPOCH: the state has a later epoch, or the group no longer has the partition
 * - FENCED_LEADER_EPOCH: a later partition leader has read the state
 * - UNKNOWN_TOPIC_OR_PARTITION: the partition was deleted
 * - INVALID_REQUEST: the state was never initialized or was deleted (`read` and `write` only)
 *
 * Calls for the same partition take effect in call order.
 */
export interface SharePersister {
  /** Initializes a partition's state. A later epoch discards all previous state. */
  initialize(
    groupId: string,
    partitions: readonly ShareStateToInitialize[],
  ): Promise<SharePersisted[]>
  /** Reads the state for the partition leader, before it delivers records. */
  read(groupId: string, partitions: readonly ShareStateToRead[]): Promise<ShareStateRead[]>
  write(groupId: string, partitions: readonly ShareStateToWrite[]): Promise<SharePersisted[]>
  /** Succeeds even if there is nothing to delete. */
  delete(groupId: string, partitions: readonly SharePartitionId[]): Promise<SharePersisted[]>
  /** Reads the group's progress for a describe request, without fencing any leader. */
  readSummary(
    groupId: string,
    partitions: readonly SharePartitionId[],
  ): Promise<ShareStateSummary[]>
}
