import type {
  LatestOffset,
  LatestOffsets,
} from '../../../../../src/coordinator/group/share/offset-descriptions.ts'
import type {
  SharePartitionId,
  SharePersisted,
  SharePersister,
  ShareStateRead,
  ShareStateSummary,
  ShareStateToInitialize,
} from '../../../../../src/coordinator/share/persister.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import type { TopicPartition } from '../../../../../src/protocol/topic-partition.ts'

/** An in-memory share coordinator that can fail or delay its responses. */
export class TestShareStates implements SharePersister, LatestOffsets {
  /** State by group, topic id and partition. */
  readonly states = new Map<string, ShareStateToInitialize>()
  /** The end offset of every partition. */
  endOffset = 10
  errorCode: ErrorCode = ErrorCode.NONE
  /** Resumes the held initialization. */
  resume: (() => void) | undefined
  #isHeld = false

  /** Delays initializations until {@link release}. */
  hold(): void {
    this.#isHeld = true
  }

  release(): void {
    this.#isHeld = false
    this.resume?.()
  }

  async initialize(
    groupId: string,
    partitions: readonly ShareStateToInitialize[],
  ): Promise<SharePersisted[]> {
    if (this.#isHeld) {
      await new Promise<void>((resolve) => {
        this.resume = resolve
      })
    }
    if (this.errorCode === ErrorCode.NONE) {
      for (const each of partitions) this.states.set(keyOf(groupId, each), each)
    }
    return partitions.map((each) => this.#persisted(each))
  }

  async delete(
    groupId: string,
    partitions: readonly SharePartitionId[],
  ): Promise<SharePersisted[]> {
    if (this.errorCode === ErrorCode.NONE) {
      for (const each of partitions) this.states.delete(keyOf(groupId, each))
    }
    return partitions.map((each) => this.#persisted(each))
  }

  async readSummary(
    groupId: string,
    partitions: readonly SharePartitionId[],
  ): Promise<ShareStateSummary[]> {
    return partitions.map((each) => {
      const state = this.states.get(keyOf(groupId, each))
      return {
        ...this.#persisted(each),
        stateEpoch: state?.stateEpoch ?? 0,
        leaderEpoch: 0,
        startOffset: state?.startOffset ?? -1,
        deliveryCompleteCount: state === undefined || state.startOffset === -1 ? -1 : 0,
      }
    })
  }

  read(): Promise<ShareStateRead[]> {
    throw new Error('unexpected call from the group coordinator')
  }

  write(): Promise<SharePersisted[]> {
    throw new Error('unexpected call from the group coordinator')
  }

  async of(partitions: readonly TopicPartition[]): Promise<LatestOffset[]> {
    return partitions.map(() => ({ errorCode: ErrorCode.NONE, offset: this.endOffset }))
  }

  #persisted({ topicId, partition }: SharePartitionId): SharePersisted {
    return { topicId, partition, errorCode: this.errorCode, errorMessage: null }
  }
}

function keyOf(groupId: string, { topicId, partition }: SharePartitionId): string {
  return `${groupId} ${topicId} ${partition}`
}
