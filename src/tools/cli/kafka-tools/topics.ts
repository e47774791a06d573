import { isRetriablePartitionError } from '../../../client/retry.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../protocol/errors.ts'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../protocol/schema/create-partitions.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../protocol/schema/create-topics.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../protocol/schema/delete-topics.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { TopicMetadata } from '../../cluster-client/metadata.ts'
import { javaMessage, javaSplit, topicFilter } from './java.ts'
import {
  CONNECTION_OPTIONS,
  flag,
  ignored,
  rejected,
  repeatable,
  single,
  ToolError,
  type ToolOptions,
} from './options.ts'
import { type Tool, type ToolCall, warnUnused } from './tool.ts'
import { describeTopics, PARTITION_FILTERS } from './topic-description.ts'

const CREATE_TOPICS_VERSION = 7
const CREATE_PARTITIONS_VERSION = 3
/** The last version that identifies topics only by name. */
const DELETE_TOPICS_VERSION = 5
const TIMEOUT_MS = 30_000
const PROPAGATION_TIMEOUT_MS = 3000
/** Selects the broker's default partition count or replication factor. */
const DEFAULT = -1
const MAX_REPLICATION_FACTOR = 32_767
const MAX_PARTITIONS = 2 ** 31 - 1
const ZERO_UUID = 'A'.repeat(22)
const ANY_NUMBER = Number.NEGATIVE_INFINITY

const ACTIONS = ['list', 'describe', 'create', 'alter', 'delete'] as const
type Action = (typeof ACTIONS)[number]
/** The actions to which each option is restricted. */
const RESTRICTIONS: Readonly<Record<string, readonly Action[]>> = {
  config: ['create'],
  partitions: ['create', 'alter'],
  'replication-factor': ['create'],
  'replica-assignment': ['create', 'alter'],
  'if-exists': ['alter', 'delete', 'describe'],
  'if-not-exists': ['create'],
  'exclude-internal': ['list', 'describe'],
  'topics-with-overrides': ['describe'],
  ...Object.fromEntries(Object.keys(PARTITION_FILTERS).map((name) => [name, ['describe']])),
}
const COLLISION =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could " +
  'collide. To avoid issues it is best to use either, but not both.'

/** `kafka-topics.sh` */
export const topicsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    list: flag('List topics'),
    describe: flag('Describe topics'),
    create: flag('Create a topic'),
    alter: flag('Increase the number of partitions'),
    delete: flag('Delete topics'),
    topic: single('NAME', 'Topic name; a regular expression except with --create'),
    'topic-id': single('ID', 'Describe the topic with this ID'),
    partitions: single('N', 'Number of partitions (default: num.partitions)'),
    'replication-factor': single('N', 'Number of replicas (default: default.replication.factor)'),
    'replica-assignment': single('1:2,2:3', 'Broker IDs of the replicas of each partition'),
    config: repeatable('NAME=VALUE', 'Set a config of the new topic'),
    'if-exists': flag('Succeed if the topic does not exist'),
    'if-not-exists': flag('Succeed if the topic already exists'),
    'exclude-internal': flag('Omit internal topics'),
    'topics-with-overrides': flag('Describe only topics with non-default configs'),
    'under-replicated-partitions': flag('Describe only under-replicated partitions'),
    'unavailable-partitions': flag('Describe only partitions without a leader'),
    'under-min-isr-partitions': flag('Describe only partitions below min.insync.replicas'),
    'at-min-isr-partitions': flag('Describe only partitions at min.insync.replicas'),
    'partition-size-limit-per-response': single('N', 'Partitions per response (default: 2000)'),
    'delete-config': rejected('use kafka-configs --alter --delete-config'),
    'disable-rack-aware': ignored(),
    force: ignored(),
  },
  async run(call) {
    const action = validate(call.options)
    if (action !== 'describe') warnUnused(call, ['topic-id'], 'without --describe')
    try {
      await RUN[action](call, (await call.kafka()).brokers)
    } catch (error) {
      const message = javaMessage(error as Error)
      call.print(`Error while executing topic command : ${message}`)
      throw new ToolError(message)
    }
  },
}

function validate(options: ToolOptions): Action {
  const action = options.action(ACTIONS)
  if (!options.has('bootstrap-server')) throw new ToolError('--bootstrap-server must be specified')
  if (action !== 'list' && action !== 'describe') options.required('topic')
  if (action === 'alter' && options.has('config')) {
    throw new ToolError('--config cannot be used with --alter: use kafka-configs --alter')
  }
  if (action === 'alter') options.required('partitions')
  if (options.has('if-exists') && !options.has('topic-id')) options.required('topic')
  for (const [name, actions] of Object.entries(RESTRICTIONS)) {
    if (!actions.includes(action)) options.requireWithout(name, [action])
  }
  if (action === 'create') {
    options.requireWithout('replica-assignment', ['partitions', 'replication-factor'])
  }
  options.requireWithout('topics-with-overrides', Object.keys(PARTITION_FILTERS))
  return action
}

const RUN: Record<Action, (call: ToolCall, brokers: ClusterClient) => Promise<void>> = {
  async list({ options, print }, brokers) {
    print(namesOf(await matching(options, brokers)).join('\n'))
  },

  async describe(call, brokers) {
    await describeTopics(call, brokers, namesOf(await existing(call.options, brokers)))
  },

  async create({ options, print }, brokers) {
    const name = options.required('topic')
    const assignments = replicaAssignment(options).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }))
    const configs = topicConfigs(options)
    if (/[._]/.test(name)) print(COLLISION)
    const topic = { name, assignments, configs, ...topicSize(options) }
    const { topics } = await brokers.client.send(
      CreateTopicsRequest,
      CreateTopicsResponse,
      CREATE_TOPICS_VERSION,
      { topics: [topic], timeoutMs: TIMEOUT_MS, validateOnly: false },
    )
    const { errorCode, errorMessage } = topics[0]!
    if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && options.has('if-not-exists')) return
    requireNone(errorCode, errorMessage)
    await waitForPartitions(brokers, [name], 1)
    print(`Created topic ${name}.`)
  },

  async alter({ options }, brokers) {
    const count = options.integer('partitions', ANY_NUMBER)!
    const replicas = replicaAssignment(options).map((brokerIds) => ({ brokerIds }))
    const found = await existing(options, brokers)
    if (found.length === 0) return
    const topics = found.map(({ name, partitions }) => {
      const assignments = replicas.length === 0 ? null : replicas.slice(partitions.length)
      return { name: name!, count, assignments }
    })
    const { results } = await brokers.client.send(
      CreatePartitionsRequest,
      CreatePartitionsResponse,
      CREATE_PARTITIONS_VERSION,
      { topics, timeoutMs: TIMEOUT_MS, validateOnly: false },
    )
    for (const { errorCode, errorMessage } of results) requireNone(errorCode, errorMessage)
    await waitForPartitions(brokers, namesOf(found), count)
  },

  async delete({ options }, brokers) {
    const topicNames = namesOf(await existing(options, brokers))
    if (topicNames.length === 0) return
    const { responses } = await brokers.client.send(
      DeleteTopicsRequest,
      DeleteTopicsResponse,
      DELETE_TOPICS_VERSION,
      { topicNames, topics: [], timeoutMs: TIMEOUT_MS },
    )
    for (const { errorCode, errorMessage } of responses) requireNone(errorCode, errorMessage)
  },
}

/** Waits briefly for the metadata, because a script's next tool starts much sooner than a JVM would. */
async function waitForPartitions(brokers: ClusterClient, names: readonly string[], count: number) {
  const check = async (): Promise<void> => {
    for (const { errorCode, partitions } of await brokers.topics(names)) {
      requireNone(errorCode)
      if (partitions.length < count) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    }
  }
  // The change has succeeded, even if the user may not describe the topic.
  await brokers
    .withRetries(check, isRetriablePartitionError, PROPAGATION_TIMEOUT_MS)
    .catch(() => {})
}

function topicSize(options: ToolOptions): { numPartitions: number; replicationFactor: number } {
  const replicas = options.integer('replication-factor', ANY_NUMBER)
  if (replicas !== undefined && (replicas < 1 || replicas > MAX_REPLICATION_FACTOR)) {
    throw new ToolError(
      `The replication factor must be between 1 and ${MAX_REPLICATION_FACTOR} inclusive`,
    )
  }
  const partitions = options.integer('partitions', ANY_NUMBER)
  if (partitions !== undefined && partitions < 1) {
    throw new ToolError('The partitions must be greater than 0')
  }
  if ((partitions ?? 0) > MAX_PARTITIONS) {
    throw new ToolError(`Cannot parse argument '${partitions}' of option partitions`)
  }
  return { numPartitions: partitions ?? DEFAULT, replicationFactor: replicas ?? DEFAULT }
}

function topicConfigs(options: ToolOptions): { name: string; value: string }[] {
  const pairs = options.values('config').map((text) => {
    const [name, value, ...rest] = javaSplit(text, /\s*=\s*/)
    if (value !== undefined && rest.length === 0) return [name!.trim(), value.trim()] as const
    throw new ToolError(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    )
  })
  return [...new Map(pairs)].map(([name, value]) => ({ name, value }))
}

/** Returns the broker IDs of each partition, or nothing without `--replica-assignment`. */
function replicaAssignment(options: ToolOptions): number[][] {
  const text = options.value('replica-assignment')
  if (!text) return []
  const partitions = javaSplit(text, ',').map((each) =>
    javaSplit(each, ':').map((id) => {
      if (/^\s*\d{1,9}\s*$/.test(id)) return Number(id)
      throw new ToolError(`For input string: "${id.trim()}"`)
    }),
  )
  for (const [index, ids] of partitions.entries()) {
    const repeated = new Set(ids.filter((id, i) => ids.indexOf(id) < i))
    if (repeated.size > 0) {
      throw new ToolError(
        `Partition replica lists may not contain duplicate entries: ${[...repeated].join(',')}`,
      )
    }
    if (ids.length !== partitions[0]!.length) {
      throw new ToolError(
        `Partition ${index} has different replication factor: [${ids.join(', ')}]`,
      )
    }
  }
  return partitions
}

const namesOf = (topics: readonly TopicMetadata[]): string[] =>
  topics.map(({ name }) => name!).sort()

function topicIdOf(options: ToolOptions): string | undefined {
  const id = options.value('topic-id')
  return options.has('describe') && id !== ZERO_UUID ? id : undefined
}

/** Lists the topics that match `--topic-id` or `--topic` (default: all). */
async function matching(options: ToolOptions, brokers: ClusterClient): Promise<TopicMetadata[]> {
  const id = topicIdOf(options)
  const pattern = topicFilter(options.value('topic') ?? '.*')
  return (await brokers.topics())
    .filter(({ isInternal }) => !(isInternal && options.has('exclude-internal')))
    .filter(({ name, topicId }) => (id === undefined ? pattern.test(name!) : topicId === id))
}

/** @throws ToolError if no topic matches */
async function existing(options: ToolOptions, brokers: ClusterClient): Promise<TopicMetadata[]> {
  const topics = await matching(options, brokers)
  const id = topicIdOf(options)
  const wanted = id ?? options.value('topic')
  if (topics.length > 0 || !wanted || options.has('if-exists')) return topics
  throw new ToolError(`${id ? 'TopicId' : 'Topic'} '${wanted}' does not exist as expected`)
}
