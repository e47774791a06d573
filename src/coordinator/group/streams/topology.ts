import { textsInHashOrder } from '../../../protocol/java/hash.ts'
import type { StreamsGroupDescribeResponse } from '../../../protocol/schema/streams-group-describe.ts'
import type { StreamsGroupTopologyValue } from '../../../protocol/schema/streams-group-records.ts'
import type { TaskSubtopology } from './task-assignor.ts'

/** A topology as members declare it and as its record stores it. */
export type StreamsTopology = StreamsGroupTopologyValue
export type Subtopology = StreamsTopology['subtopologies'][number]

/** The status codes in a heartbeat response (Kafka's `StreamsGroupHeartbeatResponse.Status`). */
export const StreamsStatus = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const
export type StreamsStatus = (typeof StreamsStatus)[keyof typeof StreamsStatus]

/** An application's changelog or repartition topic. */
export interface InternalTopic {
  readonly name: string
  readonly partitionCount: number
  /** 0 selects the broker default. */
  readonly replicationFactor: number
  readonly configs: ReadonlyMap<string, string>
}

/** A subtopology with resolved partition counts (Kafka's `ConfiguredSubtopology`). */
export interface ConfiguredSubtopology extends TaskSubtopology {
  readonly sourceTopics: ReadonlySet<string>
  readonly repartitionSinkTopics: ReadonlySet<string>
  readonly repartitionSourceTopics: readonly InternalTopic[]
  readonly stateChangelogTopics: readonly InternalTopic[]
}

/** The reason that a topology cannot run with the existing topics. */
export interface TopologyProblem {
  readonly status: StreamsStatus
  readonly detail: string
}

/** A topology resolved against the existing topics (Kafka's `ConfiguredTopology`). */
export interface ConfiguredTopology {
  /** Keyed and sorted by id. Null if the existing topics do not allow resolving them. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology> | null
  readonly missingInternalTopics: readonly InternalTopic[]
  /** Null if tasks can be assigned. */
  readonly problem: TopologyProblem | null
}

/**
 * Computes the partition counts of a topology's internal topics (Kafka's `InternalTopicManager`).
 *
 * @param partitionCount returns the partition count of an existing topic
 */
export type ConfigureTopology = (
  topology: StreamsTopology,
  partitionCount: (topic: string) => number | undefined,
) => ConfiguredTopology

/** Returns the input topics of a declared or configured subtopology. */
export function topicsReadBy(subtopology: {
  readonly sourceTopics: Iterable<string>
  readonly repartitionSourceTopics: readonly { readonly name: string }[]
}): string[] {
  const { sourceTopics, repartitionSourceTopics } = subtopology
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
}

/**
 * Returns the topics that must exist before tasks are assigned, in Kafka's order
 * (`StreamsTopology.requiredTopics`).
 */
export function requiredTopics(subtopologies: readonly Subtopology[]): string[] {
  return textsInHashOrder(
    subtopologies.flatMap((each) => [
      ...topicsReadBy(each),
      ...each.stateChangelogTopics.map(({ name }) => name),
    ]),
  )
}

type DescribedTopology = NonNullable<StreamsGroupDescribeResponse['groups'][number]['topology']>
type DescribedSubtopology = NonNullable<DescribedTopology['subtopologies']>[number]
type DescribedTopic = DescribedSubtopology['stateChangelogTopics'][number]

/** Describes the configured topology if it is ready, or else the declared one. */
export function describeTopology(
  topology: StreamsTopology,
  configured: ConfiguredTopology | undefined,
): DescribedTopology {
  const isReady = configured?.problem === null
  const subtopologies = isReady ? describeConfigured(configured) : describeDeclared(topology)
  return { epoch: topology.epoch, subtopologies }
}

function describeDeclared({ subtopologies }: StreamsTopology): DescribedSubtopology[] {
  return [...subtopologies].sort(by('subtopologyId')).map((subtopology) => ({
    subtopologyId: subtopology.subtopologyId,
    sourceTopics: [...subtopology.sourceTopics].sort(),
    repartitionSinkTopics: [...subtopology.repartitionSinkTopics].sort(),
    stateChangelogTopics: [...subtopology.stateChangelogTopics].sort(by('name')),
    repartitionSourceTopics: [...subtopology.repartitionSourceTopics].sort(by('name')),
  }))
}

function describeConfigured({ subtopologies }: ConfiguredTopology): DescribedSubtopology[] {
  return [...subtopologies!].map(([subtopologyId, subtopology]) => ({
    subtopologyId,
    sourceTopics: [...subtopology.sourceTopics].sort(),
    repartitionSinkTopics: [...subtopology.repartitionSinkTopics].sort(),
    stateChangelogTopics: describeInternal(subtopology.stateChangelogTopics),
    repartitionSourceTopics: describeInternal(subtopology.repartitionSourceTopics),
  }))
}

function describeInternal(topics: readonly InternalTopic[]): DescribedTopic[] {
  return [...topics].sort(by('name')).map((topic) => ({
    name: topic.name,
    partitions: topic.partitionCount,
    replicationFactor: topic.replicationFactor,
    topicConfigs: [...topic.configs].map(([key, value]) => ({ key, value })),
  }))
}

const by =
  <Field extends string>(field: Field) =>
  (a: Readonly<Record<Field, string>>, b: Readonly<Record<Field, string>>): number =>
    a[field] < b[field] ? -1 : a[field] > b[field] ? 1 : 0
