import { type Input, ZERO_UUID } from '../../../protocol/codec/index.ts'
import { ErrorCode, errorText, KafkaError } from '../../../protocol/errors.ts'
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../../protocol/schema/alter-share-group-offsets.ts'
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '../../../protocol/schema/delete-share-group-offsets.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import { EMPTY_OUTCOME, type Outcome } from '../../runtime/state-machine.ts'
import type {
  SharePartitionId,
  SharePersisted,
  ShareStateToInitialize,
} from '../../share/persister.ts'
import type { GroupServices } from '../group-services.ts'
import { statePartitionsRecord } from './records.ts'
import { ShareGroup } from './share-group.ts'
import type { StateInitialization } from './state-initialization.ts'
import {
  allPartitions,
  includesAnyTopic,
  partitionsIn,
  type StatePartitions,
  type StateTopic,
  type StateTopics,
  union,
} from './state-partitions.ts'

export type AlterOffsetsResponse = Input<typeof AlterShareGroupOffsetsResponse>
type AlteredTopic = AlterOffsetsResponse['responses'][number]
export type DeleteOffsetsResponse = Input<typeof DeleteShareGroupOffsetsResponse>
type DeletedTopic = DeleteOffsetsResponse['responses'][number]

const { NONE, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode

/**
 * Alters and deletes the share state of empty groups. Each change is logged before it is sent to
 * the share coordinator, so that it can be retried.
 */
export class ShareGroupOffsets {
  private readonly services: GroupServices
  private readonly initialization: StateInitialization

  constructor(services: GroupServices, initialization: StateInitialization) {
    this.services = services
    this.initialization = initialization
  }

  /**
   * Resets the start offsets. The group need not exist.
   *
   * @param topics existing and distinct; for a duplicated partition, the last offset wins
   * @throws KafkaError GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP
   */
  alter(
    groupId: string,
    topics: AlterShareGroupOffsetsRequest['topics'],
  ): Outcome<AlterOffsetsResponse> {
    const { groups } = this.services
    const group = groups.has(groupId) ? groups.requireShare(groupId) : new ShareGroup(groupId)
    requireEmpty(group)
    const initializing = new Map<string, StateTopic>()
    const requested: ShareStateToInitialize[] = []
    const responses = topics.map(({ topicName, partitions }): AlteredTopic => {
      const topic = this.services.metadata.topic(topicName)
      const exists = (partition: number) => partition < (topic?.partitionCount ?? 0)
      const existing = partitions.filter(({ partitionIndex }) => exists(partitionIndex))
      const topicId = topic?.id
      if (topicId !== undefined) {
        const offsets = new Map(existing.map((each) => [each.partitionIndex, each.startOffset]))
        const valid = [...offsets.keys()].filter((partition) => partition >= 0)
        initializing.set(topicId, { name: topicName, partitions: new Set(valid) })
        const stateEpoch = group.groupEpoch
        for (const [partition, startOffset] of offsets) {
          requested.push({ topicId, partition, stateEpoch, startOffset })
        }
      }
      return {
        topicName,
        topicId: topicId ?? ZERO_UUID,
        partitions: partitions.map(({ partitionIndex }) =>
          altered(partitionIndex, exists(partitionIndex) ? NONE : UNKNOWN_TOPIC_OR_PARTITION),
        ),
      }
    })
    return afterCommit(this.initialization.initializingRecords(group, initializing), async () => {
      if (requested.length === 0) return { errorCode: NONE, errorMessage: null, responses }
      const invalid = requested.find(({ partition }) => partition < 0)
      if (invalid !== undefined) return invalidPartitionError(groupId, invalid)
      const results = await this.initialization.initialize(groupId, requested)
      const failed = results.filter(({ errorCode }) => errorCode !== NONE)
      return {
        errorCode: NONE,
        errorMessage: null,
        responses: responses.map((topic) => withErrors(topic, failed)),
      }
    })
  }

  /**
   * Deletes the state of topics. Returning members then start from the group's reset policy.
   *
   * @throws KafkaError GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP
   */
  delete({ groupId, topics }: DeleteShareGroupOffsetsRequest): Outcome<DeleteOffsetsResponse> {
    const { groups, metadata } = this.services
    const group = groups.requireShare(groupId)
    requireEmpty(group)
    const state = group.recordedState
    const respond = (responses: DeletedTopic[]) => ({
      errorCode: NONE,
      errorMessage: null,
      responses,
    })
    if (state === undefined) return { records: [], response: respond([]) }
    const rejected: DeletedTopic[] = []
    const toDelete = new Map<string, StateTopic>()
    for (const { topicName } of topics) {
      const topic = metadata.topic(topicName)
      const known = topic && stateOf(state, topic.id, topic.name, topic.partitionCount)
      if (known !== undefined) toDelete.set(topic!.id, known)
      else {
        rejected.push({
          topicName,
          topicId: ZERO_UUID,
          errorCode: UNKNOWN_TOPIC_OR_PARTITION,
          errorMessage:
            topic === undefined
              ? errorText(UNKNOWN_TOPIC_OR_PARTITION)
              : 'There is no offset information to delete.',
        })
      }
    }
    const initialized = new Map(
      [...state.initialized].filter(([topicId]) => !toDelete.has(topicId)),
    )
    const deleting = state.deleting.union(toDelete)
    const records = [statePartitionsRecord(groupId, { ...state, initialized, deleting }, metadata)]
    return afterCommit(records, async () => {
      if (toDelete.size === 0) return respond(rejected)
      const results = await this.services.sharePersister().delete(groupId, partitionsIn(toDelete))
      const failed = new Map(
        results.filter(({ errorCode }) => errorCode !== NONE).map((each) => [each.topicId, each]),
      )
      const succeeded = [...toDelete].filter(([topicId]) => !failed.has(topicId))
      this.#completeDeletion(
        groupId,
        succeeded.map(([topicId]) => topicId),
      )
      const deleted = (topicId: string, name: string, errorCode: ErrorCode): DeletedTopic => ({
        topicId,
        topicName: name,
        errorCode,
        errorMessage: errorCode === NONE ? null : errorText(errorCode),
      })
      return respond([
        ...succeeded.map(([topicId, { name }]) => deleted(topicId, name, NONE)),
        ...rejected,
        ...[...failed].map(([topicId, { errorCode }]) =>
          deleted(topicId, toDelete.get(topicId)!.name, errorCode),
        ),
      ])
    })
  }

  /** Deletes all state of a group being deleted. Does nothing unless it is an empty share group. */
  deleteState(groupId: string): Outcome<ErrorCode> {
    const { groups, metadata, sharePersister } = this.services
    const group = groups.share.get(groupId)
    const state = group?.recordedState
    if (!group?.isEmpty || state === undefined) return { records: [], response: NONE }
    const unfinished = new Map<string, StateTopic>()
    for (const topicId of state.deleting) {
      const topic = metadata.topicById(topicId)
      if (topic === undefined) continue
      unfinished.set(topicId, { name: topic.name, partitions: allPartitions(topic.partitionCount) })
    }
    const toDelete = union(union(state.initialized, state.initializing), unfinished)
    const next = {
      ...state,
      initializing: new Map(),
      initialized: new Map(),
      deleting: new Set(toDelete.keys()),
    }
    return afterCommit([statePartitionsRecord(groupId, next, metadata)], async () => {
      if (toDelete.size === 0) return NONE
      const results = await sharePersister().delete(groupId, partitionsIn(toDelete))
      return results.find(({ errorCode }) => errorCode !== NONE)?.errorCode ?? NONE
    })
  }

  /** Removes deleted topics from the group. The share coordinator deletes its state separately. */
  onTopicsDeleted(groupId: string, topicIds: ReadonlySet<string>): Outcome<void> {
    const state = this.services.groups.share.get(groupId)?.recordedState
    if (state === undefined) return EMPTY_OUTCOME
    if (!includesAnyTopic(state, topicIds)) return EMPTY_OUTCOME
    const rest = (topics: StateTopics) =>
      new Map([...topics].filter(([topicId]) => !topicIds.has(topicId)))
    const next = {
      ...state,
      initializing: rest(state.initializing),
      initialized: rest(state.initialized),
      deleting: state.deleting.difference(topicIds),
    }
    const record = statePartitionsRecord(groupId, next, this.services.metadata)
    return { records: [record], response: undefined }
  }

  #completeDeletion(groupId: string, topicIds: readonly string[]): void {
    if (topicIds.length === 0) return
    void this.services.context.schedule(groupId, 'share state deletion', () => {
      const state = this.services.groups.share.get(groupId)?.recordedState
      if (state === undefined) return EMPTY_OUTCOME
      const deleting = new Set([...state.deleting].filter((topicId) => !topicIds.includes(topicId)))
      const next = { ...state, deleting }
      return {
        records: [statePartitionsRecord(groupId, next, this.services.metadata)],
        response: undefined,
      }
    })
  }
}

/** Returns an outcome that computes its response after its records are committed. */
function afterCommit<R>(
  records: readonly CoordinatorRecord[],
  compute: () => Promise<R>,
): Outcome<R> {
  let start = () => {}
  const response = new Promise<R>((resolve, reject) => {
    start = () => {
      compute().then(resolve, reject)
    }
  })
  return {
    records,
    response,
    completed: (error) => {
      if (error === null) start()
    },
  }
}

/** @throws KafkaError NON_EMPTY_GROUP */
function requireEmpty(group: ShareGroup): void {
  if (!group.isEmpty) throw new KafkaError(ErrorCode.NON_EMPTY_GROUP, 'The group is not empty.')
}

/** Returns the topic's partitions for which the group has state, if any. */
function stateOf(
  { initialized, deleting }: StatePartitions,
  topicId: string,
  name: string,
  partitionCount: number,
): StateTopic | undefined {
  const known = initialized.get(topicId)
  if (known !== undefined) return { ...known, name }
  // An earlier deletion did not complete.
  return deleting.has(topicId) ? { name, partitions: allPartitions(partitionCount) } : undefined
}

function altered(
  partitionIndex: number,
  errorCode: ErrorCode,
  errorMessage = errorCode === NONE ? null : errorText(errorCode),
): AlteredTopic['partitions'][number] {
  return { partitionIndex, errorCode, errorMessage }
}

/** Fails the whole request for one invalid partition (Kafka's `DefaultStatePersister`). */
function invalidPartitionError(
  groupId: string,
  { topicId, partition }: SharePartitionId,
): AlterOffsetsResponse {
  const detail = `${groupId} ${topicId} ${partition}`
  return {
    errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
    errorMessage: `Initialize share group parameters has invalid partitionId - ${detail}`,
    responses: [],
  }
}

/** Copies the share coordinator's errors to the partitions. */
function withErrors(topic: AlteredTopic, failed: readonly SharePersisted[]): AlteredTopic {
  return {
    ...topic,
    partitions: topic.partitions.map((partition) => {
      const { partitionIndex } = partition
      const error = failed.find(
        (each) => each.topicId === topic.topicId && each.partition === partitionIndex,
      )
      return error === undefined
        ? partition
        : altered(partitionIndex, error.errorCode, error.errorMessage)
    }),
  }
}
