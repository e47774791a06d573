import {
  ShareSnapshotKey,
  type ShareSnapshotValue,
  ShareUpdateKey,
  type ShareUpdateValue,
} from '../../protocol/schema/share-state-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import { NO_EPOCH, NO_START_OFFSET } from './persister.ts'
import { coordinatorKey, type SharePartitionKey } from './share-partition-key.ts'
import { combineBatches } from './state-batches.ts'

/** The state of a share partition, as stored in a snapshot record. */
export type ShareState = ShareSnapshotValue

/** The partition's `leaderEpoch` until a leader has read its state. */
const FIRST_LEADER_EPOCH = 0

/** The version of all these records in Kafka 4.4. */
const VERSION = 0

export function snapshotRecord(key: SharePartitionKey, value: ShareState): CoordinatorRecord {
  return { type: ShareSnapshotKey.key, key, version: VERSION, value }
}

export function updateRecord(key: SharePartitionKey, value: ShareUpdateValue): CoordinatorRecord {
  return { type: ShareUpdateKey.key, key, version: VERSION, value }
}

export function tombstoneRecord(key: SharePartitionKey): CoordinatorRecord {
  return { type: ShareSnapshotKey.key, key, version: VERSION, value: null }
}

export function initialState(
  { stateEpoch, startOffset }: Pick<ShareState, 'stateEpoch' | 'startOffset'>,
  snapshotEpoch: number,
  nowMs: number,
): ShareState {
  return {
    snapshotEpoch,
    stateEpoch,
    leaderEpoch: FIRST_LEADER_EPOCH,
    startOffset,
    // The count is unknown until the start offset is known.
    deliveryCompleteCount: startOffset === NO_START_OFFSET ? -1 : 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
  }
}

/** Builds a state from an update record whose snapshot is missing. */
export function stateOfUpdate(update: ShareUpdateValue): ShareState {
  return { ...update, stateEpoch: 0, createTimestamp: 0, writeTimestamp: 0 }
}

/** Applies an update record to a state. */
export function updatedState(state: ShareState, update: ShareUpdateValue): ShareState {
  const startOffset =
    update.startOffset === NO_START_OFFSET ? state.startOffset : update.startOffset
  return {
    ...state,
    leaderEpoch: update.leaderEpoch === NO_EPOCH ? state.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    stateBatches: combineBatches(state.stateBatches, update.stateBatches, startOffset),
  }
}

/** The replayed state of one share partition. */
export interface StoredShare {
  readonly key: SharePartitionKey
  readonly state: ShareState
  /** The highest epochs ever replayed. Lower epochs are fenced. */
  readonly highestStateEpoch: number
  readonly highestLeaderEpoch: number
  /** Number of updates since the last snapshot that the update limit triggered. */
  readonly updates: number
  /** The offset of the last snapshot. Earlier records are redundant. */
  readonly snapshotOffset: number
}

/** Share partition states by coordinator key. */
export class ShareStore {
  readonly #shares = new Map<string, StoredShare>()
  #lastDeletionOffset = 0

  get size(): number {
    return this.#shares.size
  }

  get(key: SharePartitionKey): StoredShare | undefined {
    return this.#shares.get(coordinatorKey(key))
  }

  set(share: StoredShare): void {
    this.#shares.set(coordinatorKey(share.key), share)
  }

  /** @param offset the offset of the tombstone */
  delete(key: SharePartitionKey, offset: number): void {
    this.#shares.delete(coordinatorKey(key))
    this.#lastDeletionOffset = offset
  }

  all(): IterableIterator<StoredShare> {
    return this.#shares.values()
  }

  /** All records before this offset are redundant. */
  get firstNeededOffset(): number {
    if (this.#shares.size === 0) return this.#lastDeletionOffset
    let first = Number.POSITIVE_INFINITY
    for (const { snapshotOffset } of this.#shares.values()) first = Math.min(first, snapshotOffset)
    return first
  }
}
