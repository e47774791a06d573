import type { AcquiredRecords } from '../../../../src/broker/share/acquisition.ts'
import type { OffsetRange } from '../../../../src/broker/share/run-list.ts'
import {
  type AcquireRequest,
  SharePartition,
  type SharePartitionOptions,
} from '../../../../src/broker/share/share-partition.ts'
import type {
  SharePersister,
  ShareStateBatch,
  ShareStateToRead,
  ShareStateToWrite,
} from '../../../../src/coordinator/share/persister.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

export const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

interface OffsetState {
  readonly state: number
  readonly count: number
}

/** Stores share partition state in memory, per offset. */
export class MemoryPersister implements Pick<SharePersister, 'read' | 'write'> {
  startOffset = -1
  leaderEpoch = -1
  /** All writes, in order. */
  readonly writes: ShareStateToWrite[] = []
  /** The error code of subsequent calls. */
  errorCode: ErrorCode = ErrorCode.NONE
  /** While set, responses wait for this promise. */
  hold: Promise<void> | undefined
  readonly #states = new Map<number, OffsetState>()

  async read(_groupId: string, partitions: readonly ShareStateToRead[]) {
    const response = partitions.map(({ topicId, partition, leaderEpoch }) => {
      this.leaderEpoch = leaderEpoch
      const { errorCode, startOffset } = this
      const stateBatches = this.#batches()
      const state = { stateEpoch: 1, startOffset, stateBatches }
      return { topicId, partition, errorCode, errorMessage: null, ...state }
    })
    await this.hold
    return response
  }

  async write(_groupId: string, partitions: readonly ShareStateToWrite[]) {
    const response = partitions.map((written) => {
      const { topicId, partition } = written
      const errorCode = this.#write(written)
      return { topicId, partition, errorCode, errorMessage: null }
    })
    await this.hold
    return response
  }

  #write(written: ShareStateToWrite): ErrorCode {
    if (this.errorCode !== ErrorCode.NONE) return this.errorCode
    if (written.leaderEpoch < this.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
    this.writes.push(written)
    this.startOffset = written.startOffset
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of written.stateBatches) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        this.#states.set(offset, { state: deliveryState, count: deliveryCount })
      }
    }
    for (const offset of this.#states.keys()) {
      if (offset < this.startOffset) this.#states.delete(offset)
    }
    return ErrorCode.NONE
  }

  #batches(): ShareStateBatch[] {
    return [...this.#states]
      .sort(([one], [other]) => one - other)
      .map(([offset, { state, count }]) => ({
        firstOffset: offset,
        lastOffset: offset,
        deliveryState: state,
        deliveryCount: count,
      }))
  }
}

export const SETTINGS = {
  maxDeliveryCount: 5,
  maxRecordLocks: 2000,
  recordLockMs: 30_000,
  mayRenew: true,
}

export interface Fixture {
  readonly clock: ManualClock
  readonly persister: MemoryPersister
  readonly partition: SharePartition
}

export async function shareFixture(options: Partial<SharePartitionOptions> = {}): Promise<Fixture> {
  const clock = (options.clock as ManualClock | undefined) ?? new ManualClock()
  const persister = (options.persister as MemoryPersister | undefined) ?? new MemoryPersister()
  const partition = new SharePartition({
    groupId: 'group',
    topicId: TOPIC_ID,
    partition: 0,
    leaderEpoch: 0,
    settings: SETTINGS,
    resetOffset: async () => 0,
    writeDeadLetters: async () => true,
    onChange: () => {},
    ...options,
    clock,
    persister,
  })
  await partition.load()
  return { clock, persister, partition }
}

/** Returns consecutive offset ranges with these lengths. */
export function batchesFrom(firstOffset: number, ...lengths: readonly number[]): OffsetRange[] {
  let next = firstOffset
  return lengths.map((length) => {
    const batch = { firstOffset: next, lastOffset: next + length - 1 }
    next += length
    return batch
  })
}

/** Acquires records and returns `[first, last, delivery count]` for each batch. */
export function acquire(
  { partition }: Pick<Fixture, 'partition'>,
  memberId: string,
  batches: readonly OffsetRange[],
  requested: Partial<AcquireRequest> = {},
): number[][] {
  const acquired = partition.acquire({
    memberId,
    fetchOffset: partition.fetchOffset ?? 0,
    batches,
    maxRecords: 500,
    batchSize: 500,
    isExact: false,
    ...requested,
  })
  return acquired.map(({ firstOffset, lastOffset, deliveryCount }: AcquiredRecords) => [
    firstOffset,
    lastOffset,
    deliveryCount,
  ])
}

/** Returns the acknowledgement of one batch, with one type for all offsets or one for each. */
export const acks = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]) => [
  { firstOffset, lastOffset, acknowledgeTypes },
]
