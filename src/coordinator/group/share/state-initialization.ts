import { failureFields } from '../../../network/failure-fields.ts'
import { ErrorCode, errorName } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import { EMPTY_OUTCOME, type Outcome } from '../../runtime/state-machine.ts'
import {
  NO_START_OFFSET,
  type SharePartitionId,
  type SharePersisted,
  type ShareStateToInitialize,
} from '../../share/persister.ts'
import type { GroupServices } from '../group-services.ts'
import { statePartitionsRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import {
  partitionsIn,
  type StateTopic,
  type StateTopics,
  UNKNOWN_TOPIC,
  uninitialized,
  union,
  without,
} from './state-partitions.ts'

/**
 * Returns the initial state of partitions. The group's reset policy applies to a new topic. Partitions that
 * were added to a topic that the group already reads start at 0, so that no record is skipped.
 *
 * @param group before the partitions are marked as initializing
 */
export function partitionsToInitialize(
  { statePartitions: { initialized, initializing } }: ShareGroup,
  stateEpoch: number,
  topics: StateTopics,
): ShareStateToInitialize[] {
  return partitionsIn(topics).map((each) => {
    const isKnown = initialized.has(each.topicId) || initializing.has(each.topicId)
    return { ...each, stateEpoch, startOffset: isKnown ? 0 : NO_START_OFFSET }
  })
}

/** Initializes share state at the share coordinator before partitions are assigned to members. */
export class StateInitialization {
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
  }

  /** Returns the partitions of these topics that need initialization. */
  missing(group: ShareGroup, topicNames: Iterable<string>): StateTopics {
    const { clocks, config, metadata } = this.services
    const retryMs = config.shareGroupInitializeRetryIntervalMs
    const nowMs = clocks.logical.monotonicMs()
    return uninitialized(group.statePartitions, topicNames, metadata, nowMs, retryMs)
  }

  /** Returns the record that marks these partitions as initializing. */
  initializingRecords(group: ShareGroup, topics: StateTopics): CoordinatorRecord[] {
    if (topics.size === 0) return []
    const state = group.statePartitions
    const initializing = union(state.initializing, topics)
    const deleting = state.deleting.difference(initializing)
    const next = { ...state, initializing, deleting }
    return [statePartitionsRecord(group.groupId, next, this.services.metadata)]
  }

  /** Initializes partitions in the background, and logs a failure. */
  start(groupId: string, partitions: readonly ShareStateToInitialize[]): void {
    if (partitions.length === 0) return
    this.initialize(groupId, partitions)
      .then((results) => {
        const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
        if (failed === undefined) return
        const reason = errorName(failed.errorCode)
        this.services.logger.error({ groupId, reason }, 'failed to initialize share partitions')
        void this.#record(groupId, results, false)
      })
      .catch((error: unknown) => {
        const message = 'failed to initialize share partitions'
        this.services.logger.error({ groupId, ...failureFields(error) }, message)
      })
  }

  /** Calls the share coordinator and, on success, marks the partitions as assignable. */
  async initialize(
    groupId: string,
    partitions: readonly ShareStateToInitialize[],
  ): Promise<readonly SharePersisted[]> {
    const results = await this.services.sharePersister().initialize(groupId, partitions)
    if (results.every(({ errorCode }) => errorCode === ErrorCode.NONE)) {
      // The client that set the offsets may read them next.
      await this.#record(groupId, results, true)
    }
    return results
  }

  #record(
    groupId: string,
    partitions: readonly SharePartitionId[],
    isDone: boolean,
  ): Promise<void> {
    return this.services.context.schedule(
      groupId,
      'share state initialization',
      (): Outcome<void> => {
        const { groups, metadata } = this.services
        const state = groups.share.get(groupId)?.statePartitions
        if (state === undefined) return EMPTY_OUTCOME
        const topics = this.#topicsOf(partitions)
        const initializing = without(state.initializing, topics)
        const initialized = isDone ? union(state.initialized, topics) : state.initialized
        const next = { ...state, initializing, initialized }
        return { records: [statePartitionsRecord(groupId, next, metadata)], response: undefined }
      },
    )
  }

  #topicsOf(partitions: readonly SharePartitionId[]): StateTopics {
    const topics = new Map<string, StateTopic & { readonly partitions: Set<number> }>()
    for (const { topicId, partition } of partitions) {
      const name = this.services.metadata.topicById(topicId)?.name
      const topic = topics.getOrInsertComputed(topicId, () => ({
        name: name ?? UNKNOWN_TOPIC,
        partitions: new Set(),
      }))
      topic.partitions.add(partition)
    }
    return topics
  }
}
