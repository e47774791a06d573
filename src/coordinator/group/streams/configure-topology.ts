import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { textsInHashOrder } from '../../../protocol/java/hash.ts'
import { PriorityQueue } from '../../../protocol/java/priority-queue.ts'
import {
  type ConfiguredSubtopology,
  type ConfiguredTopology,
  type ConfigureTopology,
  type InternalTopic,
  requiredTopics,
  StreamsStatus,
  type Subtopology,
  type TopologyProblem,
  topicsReadBy,
} from './topology.ts'

/**
 * @throws KafkaError STREAMS_INVALID_TOPOLOGY or UNKNOWN_SERVER_ERROR if the topology itself is
 *   invalid
 */
export const configureTopology: ConfigureTopology = (topology, partitionsOf) => {
  const subtopologies = inKafkaOrder(topology.subtopologies)
  const copartitionGroups = subtopologies.flatMap(copartitionGroupsOf)
  try {
    requireSourceTopics(subtopologies, partitionsOf)
    const counts = new PartitionCounts(partitionsOf)
    decideRepartitionTopics(subtopologies, counts)
    alignCopartitioned(copartitionGroups, subtopologies, counts)
    decideChangelogTopics(subtopologies, counts)
    const configured = new Map(
      subtopologies
        .map((each) => [each.subtopologyId, configureSubtopology(each, counts)] as const)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    )
    const internal = checkInternalTopics(subtopologies, configured, partitionsOf)
    return { subtopologies: configured, ...internal }
  } catch (error) {
    if (!(error instanceof TopicConfigurationError)) throw error
    return { subtopologies: null, missingInternalTopics: [], problem: error.problem }
  }
}

/** Orders subtopologies like Kafka's hash map by id. The order decides conflicts. */
function inKafkaOrder(subtopologies: readonly Subtopology[]): Subtopology[] {
  const byId = new Map(subtopologies.map((each) => [each.subtopologyId, each]))
  if (byId.size < subtopologies.length) throw unusable('Two subtopologies have the same id.')
  return textsInHashOrder(byId.keys()).map((id) => byId.get(id)!)
}

function requireSourceTopics(
  subtopologies: readonly Subtopology[],
  partitionsOf: PartitionsOf,
): void {
  const sources = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
  const missing = [...sources].filter((topic) => partitionsOf(topic) === undefined)
  if (missing.length === 0) return
  throw new TopicConfigurationError({
    status: StreamsStatus.MISSING_SOURCE_TOPICS,
    detail: `Source topics ${summarizeTopics(missing.sort())} are missing.`,
  })
}

/** Gives each changelog one partition per task (Kafka's `ChangelogTopics`). */
function decideChangelogTopics(
  subtopologies: readonly Subtopology[],
  counts: PartitionCounts,
): void {
  const decided = subtopologies.flatMap((subtopology) => {
    const taskCount = countTasks(subtopology, counts)
    return subtopology.stateChangelogTopics.map(({ name }) => [name, taskCount] as const)
  })
  for (const [name, partitionCount] of decided) counts.decided.set(name, partitionCount)
}

/** Returns the largest partition count among the source topics. */
function countTasks(subtopology: Subtopology, counts: PartitionCounts): number {
  const topics = topicsReadBy(subtopology)
  if (topics.length === 0) {
    throw invalidTopology(`No source topics found for subtopology ${subtopology.subtopologyId}`)
  }
  return topics.reduce((max, topic) => Math.max(max, counts.of(topic)), Number.NEGATIVE_INFINITY)
}

function configureSubtopology(
  subtopology: Subtopology,
  counts: PartitionCounts,
): ConfiguredSubtopology {
  const { sourceTopics, repartitionSinkTopics, stateChangelogTopics } = subtopology
  return {
    taskCount: countTasks(subtopology, counts),
    isStateful: stateChangelogTopics.length > 0,
    sourceTopics: new Set(sourceTopics),
    repartitionSinkTopics: new Set(repartitionSinkTopics),
    repartitionSourceTopics: internalTopics(subtopology.repartitionSourceTopics, counts),
    stateChangelogTopics: internalTopics(stateChangelogTopics, counts),
  }
}

function internalTopics(
  topics: Subtopology['stateChangelogTopics'],
  counts: PartitionCounts,
): InternalTopic[] {
  const names = new Set(topics.map(({ name }) => name))
  if (names.size < topics.length) throw unusable('A subtopology has a duplicate internal topic.')
  return topics.map(({ name, partitions, replicationFactor, topicConfigs }) => {
    const partitionCount = partitions === 0 ? counts.decided.get(name)! : partitions
    if (partitionCount < 1)
      throw unusable(`Topic ${name} cannot have ${partitionCount} partitions.`)
    const values = new Map(topicConfigs.map(({ key, value }) => [key, value]))
    if (values.size < topicConfigs.length) throw unusable(`Topic ${name} has a duplicate config.`)
    const configs = new Map(textsInHashOrder(values.keys()).map((key) => [key, values.get(key)!]))
    return { name, partitionCount, replicationFactor, configs }
  })
}

/** Kafka throws an exception without an error code in these cases. */
function unusable(message: string): KafkaError {
  return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message)
}

/**
 * Computes the partition counts of repartition topics (Kafka's `RepartitionTopics`). Unless the
 * application sets it, the count is the largest among the source topics of the writing subtopology.
 *
 * Kafka loops over the subtopologies repeatedly, resolving each once one of its sources is known.
 * In a cyclic topology the order affects the result. A priority queue gives the same result in one
 * pass.
 *
 * @param subtopologies in Kafka's order
 * @throws KafkaError STREAMS_INVALID_TOPOLOGY if a count cannot be resolved
 */
function decideRepartitionTopics(
  subtopologies: readonly Subtopology[],
  counts: PartitionCounts,
): void {
  const { decided } = counts
  for (const { repartitionSourceTopics } of subtopologies) {
    for (const { name, partitions } of repartitionSourceTopics) {
      if (partitions !== 0) decided.set(name, partitions)
    }
  }
  resolveSinks(subtopologies, counts)
  if (subtopologies.some((each) => each.repartitionSinkTopics.some((sink) => !decided.has(sink)))) {
    throw invalidTopology(
      'Failed to compute number of partitions for all repartition topics. ' +
        'There may be loops in the topology that cannot be resolved.',
    )
  }
  const isUnresolved = ({ name }: { name: string }) => !decided.has(name)
  if (subtopologies.some((each) => each.repartitionSourceTopics.some(isUnresolved))) {
    throw invalidTopology(
      'Failed to compute number of partitions for all repartition topics, because ' +
        'a repartition source topic is never used as a sink topic.',
    )
  }
}

function resolveSinks(subtopologies: readonly Subtopology[], counts: PartitionCounts): void {
  const { decided } = counts
  const readers = readersOf(subtopologies)
  /** Ordered by Kafka's round, then by position: `round * subtopologies.length + position`. */
  const steps = new PriorityQueue<number>((a, b) => a - b)
  const isQueued = subtopologies.map((each) => {
    const isResolved = ({ name }: { name: string }) => decided.has(name)
    return each.sourceTopics.length > 0 || each.repartitionSourceTopics.some(isResolved)
  })
  for (const [position, queued] of isQueued.entries()) if (queued) steps.add(position)
  for (let step = steps.poll(); step !== undefined; step = steps.poll()) {
    const position = step % subtopologies.length
    const subtopology = subtopologies[position]!
    const unresolved = subtopology.repartitionSinkTopics.filter((sink) => !decided.has(sink))
    if (unresolved.length === 0) continue
    const partitions = maxSourcePartitions(subtopology, counts)
    for (const sink of unresolved) {
      decided.set(sink, partitions)
      for (const reader of readers.get(sink) ?? []) {
        if (isQueued[reader]) continue
        isQueued[reader] = true
        steps.add(step - position + reader + (reader > position ? 0 : subtopologies.length))
      }
    }
  }
}

/** Returns the positions of the subtopologies that read each repartition topic. */
function readersOf(subtopologies: readonly Subtopology[]): ReadonlyMap<string, number[]> {
  const readers = new Map<string, number[]>()
  for (const [position, { repartitionSourceTopics }] of subtopologies.entries()) {
    for (const { name } of repartitionSourceTopics) {
      readers.getOrInsert(name, []).push(position)
    }
  }
  return readers
}

/** Returns the largest partition count among the sources resolved so far. */
function maxSourcePartitions(subtopology: Subtopology, counts: PartitionCounts): number {
  let max = Number.NEGATIVE_INFINITY
  for (const { name } of subtopology.repartitionSourceTopics) {
    max = Math.max(max, counts.decided.get(name) ?? max)
  }
  for (const topic of subtopology.sourceTopics) max = Math.max(max, counts.of(topic))
  return max
}

function invalidTopology(message: string): KafkaError {
  return new KafkaError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message)
}

/** Topics that are joined, and so need the same number of partitions. */
export type CopartitionGroup = ReadonlySet<string>

/** @throws KafkaError UNKNOWN_SERVER_ERROR if a topic index is out of range */
function copartitionGroupsOf(subtopology: Subtopology): CopartitionGroup[] {
  const { sourceTopics, repartitionSourceTopics, subtopologyId } = subtopology
  const known = <Topic>(topics: readonly Topic[], index: number): Topic => {
    const topic = topics[index]
    if (topic !== undefined) return topic
    const message = `A copartition group of subtopology ${subtopologyId} refers to topic index ${index}, but there are ${topics.length} topics.`
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message)
  }
  return subtopology.copartitionGroups.map(
    (group) =>
      new Set([
        ...group.sourceTopics.map((index) => known(sourceTopics, index)),
        ...group.repartitionSourceTopics.map((index) => known(repartitionSourceTopics, index).name),
      ]),
  )
}

/**
 * Gives repartition topics the partition count of the topics that they are joined with (Kafka's
 * `CopartitionedTopicsEnforcer`).
 *
 * @param groups in Kafka's order
 * @throws TopicConfigurationError if the counts conflict
 */
function alignCopartitioned(
  groups: readonly CopartitionGroup[],
  subtopologies: readonly Subtopology[],
  counts: PartitionCounts,
): void {
  const repartition = subtopologies.flatMap((each) => each.repartitionSourceTopics)
  const names = new Set(repartition.map(({ name }) => name))
  /** The topics whose partition count the application has set. */
  const fixed = new Set(repartition.filter((each) => each.partitions !== 0).map(({ name }) => name))
  const fixedCounts = new Set([...fixed].map((topic) => counts.of(topic)))
  for (const group of groups) {
    if (group.size === 0) continue
    const members = textsInHashOrder(group)
    const internal = members.filter((topic) => names.has(topic))
    const others = members.filter((topic) => !names.has(topic))
    // Kafka compares all fixed counts in the topology, not only those in this group.
    if (others.length === 0 && fixedCounts.size > 1) throw unequal(internal, counts)
    const partitions =
      others.length > 0
        ? commonCount(others, counts)
        : ([...fixedCounts][0] ?? maxPartitions(internal, counts))
    for (const topic of textsInHashOrder(internal)) {
      const own = counts.of(topic)
      if (fixed.has(topic) && own !== partitions) {
        throw incorrectlyPartitioned(
          `Number of partitions [${own}] of repartition topic [${topic}] ` +
            `doesn't match number of partitions [${partitions}] of the source topic.`,
        )
      }
      counts.decided.set(topic, partitions)
    }
  }
}

function commonCount(topics: readonly string[], counts: PartitionCounts): number {
  const first = counts.of(topics[0]!)
  if (topics.some((topic) => counts.of(topic) !== first)) throw unequal(topics, counts)
  return first
}

function maxPartitions(topics: readonly string[], counts: PartitionCounts): number {
  return topics.reduce((max, topic) => Math.max(max, counts.of(topic)), 0)
}

function unequal(topics: readonly string[], counts: PartitionCounts) {
  const each = [...topics].sort().map((topic) => `${topic}=${counts.of(topic)}`)
  return incorrectlyPartitioned(
    `Following topics do not have the same number of partitions: [{${each.join(', ')}}]`,
  )
}

/**
 * Finds the internal topics that must be created.
 *
 * @param subtopologies in Kafka's order
 * @param configured the same subtopologies, keyed and sorted by id
 * @throws TopicConfigurationError if an existing topic has the wrong partition count
 */
function checkInternalTopics(
  subtopologies: readonly Subtopology[],
  configured: ReadonlyMap<string, ConfiguredSubtopology>,
  partitionsOf: PartitionsOf,
): Pick<ConfiguredTopology, 'missingInternalTopics' | 'problem'> {
  const internal = new Map<string, InternalTopic>()
  for (const { repartitionSourceTopics, stateChangelogTopics } of configured.values()) {
    for (const topic of repartitionSourceTopics) internal.set(topic.name, topic)
    for (const topic of stateChangelogTopics) internal.set(topic.name, topic)
  }
  const names = textsInHashOrder(internal.keys())
  const missing = names.filter((name) => partitionsOf(name) === undefined)
  if (missing.length < names.length) requireExpected(subtopologies, internal, partitionsOf)
  if (missing.length === 0) return { missingInternalTopics: [], problem: null }
  return {
    missingInternalTopics: missing.map((name) => internal.get(name)!),
    problem: {
      status: StreamsStatus.MISSING_INTERNAL_TOPICS,
      detail: `Internal topics are missing: ${summarizeTopics(missing)}`,
    },
  }
}

function requireExpected(
  subtopologies: readonly Subtopology[],
  internal: ReadonlyMap<string, InternalTopic>,
  partitionsOf: PartitionsOf,
): void {
  for (const name of requiredTopics(subtopologies)) {
    const expected = internal.get(name)?.partitionCount
    const found = partitionsOf(name)
    if (expected === undefined || found === undefined || found === expected) continue
    throw incorrectlyPartitioned(
      `Existing topic ${name} has different number of partitions: expected ${expected}, found ${found}`,
    )
  }
}

/** Returns a topic's partition count, or undefined if the topic does not exist. */
export type PartitionsOf = (topic: string) => number | undefined

/** The partition counts of a topology's topics, both existing and yet to be created. */
class PartitionCounts {
  /** The computed counts of internal topics, whether or not they exist. */
  readonly decided = new Map<string, number>()
  private readonly existing: PartitionsOf

  constructor(existing: PartitionsOf) {
    this.existing = existing
  }

  /** Prefers the count of an existing topic to the computed one. */
  of(topic: string): number {
    return this.existing(topic) ?? this.decided.get(topic)!
  }
}

const MAX_NAMED = 3

/** Lists the first few topics and counts the rest. */
function summarizeTopics(topics: readonly string[]): string {
  const named = topics.slice(0, MAX_NAMED).join(', ')
  const others = topics.length - MAX_NAMED
  return others > 0 ? `${named} and ${others} additional topics` : named
}

/**
 * A mismatch between the topology and the existing topics (Kafka's `TopicConfigurationException`).
 */
class TopicConfigurationError extends Error {
  override name = 'TopicConfigurationError'
  readonly problem: TopologyProblem

  constructor(problem: TopologyProblem) {
    super(problem.detail)
    this.problem = problem
  }
}

function incorrectlyPartitioned(detail: string): TopicConfigurationError {
  return new TopicConfigurationError({
    status: StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
    detail,
  })
}
