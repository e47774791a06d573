import { randomUuid } from '../../env/random.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { partitionRecord } from '../../metadata/partition-record.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import type { PartitionImage } from '../../metadata/topic.ts'
import { caseCollisionError, collisionKey, requireTopicName } from '../../metadata/topic-name.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../protocol/schema/create-topics.ts'
import { type ApiError, apiError, duplicates, NO_ERROR, toApiError } from '../api-error.ts'
import { configRecords, validateChanges } from '../configs/config-change.ts'
import { effectiveTopicConfigs } from '../configs/effective-config.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { requireBounded } from '../decision.ts'
import { newPartition, requireAssignable } from './new-partition.ts'
import { placeReplicas, usableBrokers } from './replica-placement.ts'

/** Internal topics are created on demand, so their names are reserved even while they do not exist. */
const RESERVED_NAMES = [
  METADATA_TOPIC,
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
]

/** Maximum number of partitions created per request, as in `ReplicationControlManager`. */
export const MAX_PARTITIONS_PER_BATCH = 10_000

type TopicRequest = CreateTopicsRequest['topics'][number]
type TopicResponse = CreateTopicsResponse['topics'][number]

/** State accumulated while processing one request. */
interface CreationState {
  readonly records: NewRecord[]
  /** Existing topic names by {@link collisionKey}. Topics in the same request may collide. */
  readonly names: ReadonlyMap<string, string>
  /** Existing, reserved and just created names, by lowercase name. Only for case-insensitive storage. */
  readonly lowercaseNames: Map<string, string> | undefined
}

/**
 * Creates topics. Each succeeds or fails independently (Kafka's
 * `ReplicationControlManager.createTopics`).
 */
export function createTopics(
  context: DecisionContext,
  request: CreateTopicsRequest,
): Decision<CreateTopicsResponse> {
  const repeated = duplicates(request.topics, ({ name }) => name)
  const distinct = request.topics.filter(({ name }) => !repeated.has(name))
  const allowed = distinct.filter(({ name }) => name !== METADATA_TOPIC)
  const state = {
    records: [],
    names: indexByCollisionKey(context),
    lowercaseNames: indexByLowercaseName(context),
  }
  const topics: TopicResponse[] = createAll(context, allowed, state)
  for (const name of repeated) {
    topics.push(errorResponse(name, apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.')))
  }
  if (allowed.length < distinct.length) {
    const message = `Creation of internal topic ${METADATA_TOPIC} is prohibited.`
    topics.push(errorResponse(METADATA_TOPIC, apiError(ErrorCode.INVALID_REQUEST, message)))
  }
  return {
    records: request.validateOnly ? [] : state.records,
    response: { topics },
  }
}

function createAll(
  context: DecisionContext,
  topics: readonly TopicRequest[],
  state: CreationState,
): TopicResponse[] {
  try {
    validateTotalPartitions(context, topics)
    const responses = topics.map((topic) => createOne(context, topic, state))
    requireBounded(state.records)
    return responses
  } catch (error) {
    state.records.length = 0
    const problem = toApiError(error)
    return topics.map(({ name }) => errorResponse(name, problem))
  }
}

function validateTotalPartitions(context: DecisionContext, topics: readonly TopicRequest[]): void {
  let partitions = 0
  for (const { assignments, numPartitions } of topics) {
    if (assignments.length > 0) partitions += assignments.length
    else if (numPartitions > 0) partitions += numPartitions
    else if (numPartitions === -1) partitions += context.config.get('num.partitions')
  }
  if (partitions <= MAX_PARTITIONS_PER_BATCH) return
  throw new KafkaError(
    ErrorCode.POLICY_VIOLATION,
    'Excessively large number of partitions per request.',
  )
}

function errorResponse(name: string, { errorCode, errorMessage }: ApiError): TopicResponse {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode,
    errorMessage,
    topicConfigErrorCode: ErrorCode.NONE,
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  }
}

/** Indexes the names that contain `.` or `_`, the only ones that can collide. */
function indexByCollisionKey({ image }: DecisionContext): Map<string, string> {
  const names = [...image.topicsByName.keys()].filter((name) => /[._]/.test(name))
  return new Map(names.map((name) => [collisionKey(name), name]))
}

function indexByLowercaseName(context: DecisionContext): Map<string, string> | undefined {
  if (!context.hasCaseInsensitiveStorage) return undefined
  const names = [...RESERVED_NAMES, ...context.image.topicsByName.keys()]
  return new Map(names.map((name) => [name.toLowerCase(), name]))
}

function createOne(
  context: DecisionContext,
  topic: TopicRequest,
  { records, names, lowercaseNames }: CreationState,
): TopicResponse {
  const { name } = topic
  try {
    requireFreeName(context, name, names)
    const owner = lowercaseNames?.get(name.toLowerCase()) ?? name
    if (owner !== name) throw caseCollisionError(name, owner)
    const changes = changesOf(
      context.topicRules?.withoutIgnored(name, topic.configs) ?? topic.configs,
    )
    const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: name }
    const problem = changes.size > 0 ? validateChanges(context, resource, changes, true) : NO_ERROR
    if (problem.errorCode !== ErrorCode.NONE) return errorResponse(name, problem)
    const partitions = partitionsOf(context, topic)
    context.topicRules?.checkCreation({
      name,
      partitions: topic.assignments.length || topic.numPartitions,
      replicationFactor: topic.assignments[0]?.brokerIds.length ?? topic.replicationFactor,
      configs: changes,
    })
    context.mutations?.change(partitions.length)
    const topicId = randomUuid(context.random)
    const versions = recordVersions(context.image.features)
    records.push(
      { type: 'TopicRecord', version: 0, data: { name, topicId } },
      ...configRecords(context, resource, changes),
      ...partitions.map((partition, id) => partitionRecord(topicId, id, partition, versions)),
    )
    lowercaseNames?.set(name.toLowerCase(), name)
    return successResponse(context, name, topicId, partitions, changes)
  } catch (error) {
    return errorResponse(name, toApiError(error))
  }
}

function requireFreeName(
  { image }: DecisionContext,
  name: string,
  names: ReadonlyMap<string, string>,
): void {
  if (image.topicsByName.has(name)) {
    throw new KafkaError(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`)
  }
  requireTopicName(name)
  const colliding = /[._]/.test(name) ? names.get(collisionKey(name)) : undefined
  if (colliding === undefined) return
  throw new KafkaError(
    ErrorCode.INVALID_TOPIC_EXCEPTION,
    `Topic '${name}' collides with existing topic: ${colliding}`,
  )
}

/** @throws KafkaError INVALID_CONFIG for a null value, since a new topic has nothing to delete */
function changesOf(configs: TopicRequest['configs']): Map<string, string> {
  const nulls = configs.filter(({ value }) => value === null)
  if (nulls.length > 0) {
    const names = nulls.map(({ name }) => name).join(',')
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Null value not supported for topic configs: ${names}`,
    )
  }
  return new Map(configs.map(({ name, value }) => [name, value!]))
}

function partitionsOf(context: DecisionContext, topic: TopicRequest): PartitionImage[] {
  const { image, config, random } = context
  if (topic.assignments.length > 0) return assignedPartitions(context, topic)
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      'Replication factor must be larger than 0, or -1 to use the default value.',
    )
  }
  if (topic.numPartitions < -1 || topic.numPartitions === 0) {
    throw new KafkaError(
      ErrorCode.INVALID_PARTITIONS,
      'Number of partitions was set to an invalid non-positive value.',
    )
  }
  const count = topic.numPartitions === -1 ? config.get('num.partitions') : topic.numPartitions
  const factor = replicationFactorOf(context, topic)
  let placement: number[][]
  try {
    placement = placeReplicas(image, count, factor, random)
  } catch (error) {
    const reason = toApiError(error).errorMessage
    throw new KafkaError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `Unable to replicate the partition ${factor} time(s): ${reason}`,
    )
  }
  return placement.map((replicas) => newPartition(image, replicas))
}

function replicationFactorOf(
  { image, config, warn }: DecisionContext,
  { name, replicationFactor }: TopicRequest,
): number {
  const factor =
    replicationFactor === -1 ? config.get('default.replication.factor') : replicationFactor
  const brokers = usableBrokers(image).length
  if (factor <= brokers || brokers === 0) return factor
  if (config.own.get('samsa.reduce.replication.factor')) return brokers
  warn?.(
    `Cannot create topic ${name} with replication factor ${factor} on ${brokers} broker(s); ` +
      'add brokers, or set samsa.reduce.replication.factor=true to create it with fewer replicas',
  )
  return factor
}

function assignedPartitions({ image }: DecisionContext, topic: TopicRequest): PartitionImage[] {
  for (const [field, value] of [
    ['replication factor', topic.replicationFactor],
    ['numPartitions', topic.numPartitions],
  ] as const) {
    if (value === -1) continue
    throw new KafkaError(
      ErrorCode.INVALID_REQUEST,
      `A manual partition assignment was specified, but ${field} was not set to -1.`,
    )
  }
  const partitions = new Map<number, PartitionImage>()
  let factor: number | undefined
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (partitions.has(partitionIndex)) {
      throw new KafkaError(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        `Found multiple manual partition assignments for partition ${partitionIndex}`,
      )
    }
    requireAssignable(image, partitionIndex, brokerIds, factor)
    factor = brokerIds.length
    partitions.set(partitionIndex, newPartition(image, brokerIds))
  }
  return Array.from({ length: partitions.size }, (_, index) => {
    const partition = partitions.get(index)
    if (partition) return partition
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      'partitions should be a consecutive 0-based integer sequence',
    )
  })
}

function successResponse(
  { image, config }: DecisionContext,
  name: string,
  topicId: string,
  partitions: readonly PartitionImage[],
  settings: ReadonlyMap<string, string>,
): TopicResponse {
  return {
    name,
    topicId,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topicConfigErrorCode: ErrorCode.NONE,
    numPartitions: partitions.length,
    replicationFactor: partitions[0]!.replicas.length,
    configs: effectiveTopicConfigs(settings, image, config).map(({ name, value, source }) => ({
      name,
      value,
      readOnly: false,
      configSource: source,
      isSensitive: false,
    })),
  }
}
