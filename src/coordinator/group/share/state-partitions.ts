import type { ShareGroupStatePartitionMetadataValue } from '../../../protocol/schema/share-group-records.ts'
import type { SharePartitionId } from '../../share/persister.ts'
import type { GroupMetadata } from '../group-metadata.ts'

/** The partitions of one topic that have or will have share state. */
export interface StateTopic {
  readonly name: string
  readonly partitions: ReadonlySet<number>
}

/** By topic id. */
export type StateTopics = ReadonlyMap<string, StateTopic>

/**
 * The partitions for which the share coordinator stores a group's state (Kafka's
 * `ShareGroupStatePartitionMetadataInfo`). Only initialized partitions are assigned.
 */
export interface StatePartitions {
  /** Partitions whose initialization was requested and is not yet confirmed. */
  readonly initializing: StateTopics
  /** Monotonic time of replay in ms. Used to retry unconfirmed initializations. */
  readonly replayedMs: number
  readonly initialized: StateTopics
  /** Ids of topics whose state is being deleted. */
  readonly deleting: ReadonlySet<string>
}

export const NO_STATE: StatePartitions = {
  initializing: new Map(),
  replayedMs: 0,
  initialized: new Map(),
  deleting: new Set(),
}

/** The name that Kafka writes for a deleted topic. */
export const UNKNOWN_TOPIC = '<UNKNOWN>'

export function statePartitionsOf(
  value: ShareGroupStatePartitionMetadataValue,
  replayedMs: number,
): StatePartitions {
  const topics = (infos: ShareGroupStatePartitionMetadataValue['initializingTopics']) =>
    new Map(
      infos.map(({ topicId, topicName, partitions }) => [
        topicId,
        { name: topicName, partitions: new Set(partitions) },
      ]),
    )
  return {
    initializing: topics(value.initializingTopics),
    replayedMs,
    initialized: topics(value.initializedTopics),
    deleting: new Set(value.deletingTopics.map(({ topicId }) => topicId)),
  }
}

export function statePartitionsValue(
  { initializing, initialized, deleting }: StatePartitions,
  metadata: GroupMetadata,
): ShareGroupStatePartitionMetadataValue {
  const infos = (topics: StateTopics) =>
    [...topics].map(([topicId, { name, partitions }]) => ({
      topicId,
      topicName: name,
      partitions: [...partitions],
    }))
  return {
    initializingTopics: infos(initializing),
    initializedTopics: infos(initialized),
    deletingTopics: [...deleting].map((topicId) => ({
      topicId,
      topicName: metadata.topicById(topicId)?.name ?? UNKNOWN_TOPIC,
    })),
  }
}

export function union(a: StateTopics, b: StateTopics): StateTopics {
  const all = new Map(a)
  for (const [topicId, { name, partitions }] of b) {
    const known = a.get(topicId)?.partitions ?? []
    all.set(topicId, { name, partitions: new Set([...known, ...partitions]) })
  }
  return all
}

/** Returns the partitions in `a` that are not in `b`. */
export function without(a: StateTopics, b: StateTopics): StateTopics {
  const rest = new Map<string, StateTopic>()
  for (const [topicId, { name, partitions }] of a) {
    const removed = b.get(topicId)?.partitions
    const remaining = [...partitions].filter((partition) => removed?.has(partition) !== true)
    if (remaining.length > 0) rest.set(topicId, { name, partitions: new Set(remaining) })
  }
  return rest
}

/** Flattens the topics to the partition list that the persister takes. */
export function partitionsIn(topics: StateTopics): SharePartitionId[] {
  return [...topics].flatMap(([topicId, { partitions }]) =>
    [...partitions].map((partition) => ({ topicId, partition })),
  )
}

/**
 * Returns the subscribed partitions that are neither initialized nor being initialized.
 *
 * @param retryMs time after which an unconfirmed initialization is retried
 */
export function uninitialized(
  state: StatePartitions,
  topicNames: Iterable<string>,
  metadata: GroupMetadata,
  nowMs: number,
  retryMs: number,
): StateTopics {
  const isInFlight = nowMs - state.replayedMs < retryMs
  const known = isInFlight ? union(state.initialized, state.initializing) : state.initialized
  const subscribed = new Map<string, StateTopic>()
  for (const name of topicNames) {
    const topic = metadata.topic(name)
    if (topic !== undefined)
      subscribed.set(topic.id, { name, partitions: allPartitions(topic.partitionCount) })
  }
  return without(subscribed, known)
}

export function allPartitions(partitionCount: number): ReadonlySet<number> {
  return new Set(Array.from({ length: partitionCount }, (_, partition) => partition))
}

/** Checks whether the state includes any of these topics. */
export function includesAnyTopic(state: StatePartitions, topicIds: ReadonlySet<string>): boolean {
  const { initializing, initialized, deleting } = state
  return [...initializing.keys(), ...initialized.keys(), ...deleting].some((id) => topicIds.has(id))
}
