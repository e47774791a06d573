import { ConfigResourceType } from '../../../../metadata/config/resource.ts'
import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { counted } from '../../../../util/format.ts'
import { applyInOrder, withFailureNote } from '../../../admin/changes.ts'
import { byName, describeConfigs } from '../../../admin/configs.ts'
import type { Topic } from '../../../admin/models.ts'
import type { Of } from '../../../http/schema.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import type { TopicToCreate } from '../../context/kafka-operations.ts'
import type { Flag, Value } from '../../parsing/options.ts'
import type { OptionSyntax } from '../../parsing/parser.ts'
import { isUnsignedInteger, parseKeyValue, UsageError } from '../../parsing/usage.ts'
import { cell, tableWithNotes } from '../../terminal/table.ts'
import { configChanges } from '../cluster/configs.ts'
import { TOPIC_ALIASES } from '../common/common-options.ts'

/** Limits of the protocol's int32 and int16 fields. */
const MAX_PARTITIONS = 2 ** 31 - 1
const MAX_REPLICAS = 2 ** 15 - 1

const set = {
  value: 'KEY=VALUE',
  short: 'c',
  help: 'Set a topic config',
  multiple: true,
} satisfies OptionSyntax
const SET_ALIASES = { ...TOPIC_ALIASES, '-s, --config, --topic-config': '--set' }

type DescribeCall = CommandContext<{ 'all-configs': Flag; clients: Flag }>
type CreateCall = CommandContext<{ partitions: Value; replicas: Value; set: Value }>

export const topicCommands: readonly CommandForm[] = [
  {
    words: 'topics',
    help: 'List topics, except internal ones',
    hints: {
      '-i, --internal': 'use samsa tool kafka-topics --bootstrap-server HOST:PORT --list',
      '-d, --detailed': 'use samsa topics describe TOPIC',
    },
    aliases: { '--list': '' },
    run: async (call) => {
      const json = await (await call.kafka()).topics()
      const rows = json.topics.map((t) => [t.name, t.partitionCount, t.messageCount])
      const names = ['TOPIC', 'PARTITIONS', 'MESSAGES']
      const notes = json.topics.map(({ unavailablePartitions: count }) =>
        count ? `incomplete: ${counted(count, 'partition')} unavailable` : '',
      )
      return { json, lines: tableWithNotes(names, rows, notes) }
    },
  },
  withOptions({
    words: 'topics describe',
    args: ['TOPIC'],
    help: 'Show the partitions, replicas, configs and clients of a topic',
    options: {
      'all-configs': { help: 'Include the configs that have their default values' },
      clients: {
        help: 'Include the clients that write and read the topic (default: only on a terminal)',
      },
    },
    aliases: {
      ...TOPIC_ALIASES,
      '-a, -c, --all, --configs, --print-all, --print-configs': '--all-configs',
      '-p, --print-partitions': '',
    },
    run: describeTopic,
  }),
  withOptions({
    words: 'topics create',
    args: ['TOPIC...'],
    help: 'Create topics',
    options: {
      partitions: { value: 'N', help: 'Number of partitions (default: num.partitions)' },
      replicas: { value: 'N', help: 'Replication factor (default: default.replication.factor)' },
      set,
    },
    aliases: { ...SET_ALIASES, '--replication-factor': '--replicas' },
    hints: { '--if-not-exists': 'samsa tool kafka-topics --create has this option' },
    run: createTopics,
  }),
  withOptions({
    words: 'topics alter',
    args: ['TOPIC'],
    help: 'Add partitions or change configs',
    options: {
      partitions: { value: 'N', help: 'Increase the number of partitions to N' },
      set,
      unset: { value: 'KEY', help: 'Reset a config to its default', multiple: true },
    },
    aliases: { ...SET_ALIASES, '-d, --delete': '--unset' },
    hints: { '-r, --replicas, --replication-factor': 'use samsa tool kafka-reassign-partitions' },
    run: (call) =>
      alterTopic(
        call,
        call.integer('partitions', MAX_PARTITIONS),
        configsToSet(call),
        call.values('unset'),
      ),
  }),
  withOptions({
    words: 'topics add-partitions',
    args: ['TOPIC'],
    help: 'Add a number of partitions',
    options: { num: { value: 'N', help: 'Number of partitions to add' } },
    aliases: TOPIC_ALIASES,
    hints: { '-p, --partitions': 'use --num N, or samsa topics alter TOPIC --partitions TOTAL' },
    run: async (call) => {
      const added = call.integer('num', MAX_PARTITIONS)
      if (added === undefined) throw new UsageError('--num N is required')
      const { partitions } = await (await call.kafka()).topic(call.args[0]!)
      return alterTopic(call, Math.min(partitions.length + added, MAX_PARTITIONS))
    },
  }),
  withOptions({
    words: 'topics trim',
    args: ['TOPIC'],
    help: 'Delete the records before an offset or a time',
    options: {
      before: {
        value: 'PLACE',
        help: "An offset, a date, @UNIX_MS, or a relative time such as '1h ago'",
      },
      partition: { value: 'N', help: 'Trim only this partition' },
    },
    aliases: {
      ...TOPIC_ALIASES,
      '-o, --offset': '--before',
      '--partitions': '--partition',
      '--no-confirm': '',
    },
    run: async (call) => (await import('./trim-topic.ts')).trimTopic(call),
  }),
  {
    words: 'topics purge',
    args: ['TOPIC'],
    help: 'Empty a topic: delete its records, but keep its configs and offsets',
    aliases: TOPIC_ALIASES,
    run: async (call) => {
      const json = await (await call.kafka()).purgeTopic(call.args[0]!)
      return { json, lines: [`purged topic ${cell(call.args[0])}`] }
    },
  },
  {
    words: 'topics delete',
    args: ['TOPIC...'],
    help: 'Delete topics',
    aliases: TOPIC_ALIASES,
    run: deleteTopics,
  },
]

/** Returns the distinct arguments. @throws UsageError */
function topicNames(call: CommandContext): string[] {
  const number = call.args.slice(1).find(isUnsignedInteger)
  if (number !== undefined) {
    throw new UsageError(
      `'${number}' looks like a count: use --partitions to create partitions, or a separate command for a topic of that name`,
    )
  }
  return [...new Set(call.args)]
}

/** Checks all named topics, and then creates each. Every creation is confirmed immediately. */
async function createTopics(call: CreateCall): Promise<CommandOutput> {
  if (call.args.length === 1) return createTopic(call, call.args[0]!)
  const names = topicNames(call)
  for (const name of names)
    await withFailureNote('no topic was created', () => checkCreation(call, name))
  const changes = names.map((name) => ({
    name,
    apply: async () => {
      const { json, lines, terminalLines = lines } = await createTopic(call, name)
      if (!call.has('json')) for (const line of terminalLines) call.print(line)
      return json
    },
  }))
  const topics = await applyInOrder('created', changes)
  return { json: { topics }, lines: [] }
}

async function describeTopic(call: DescribeCall): Promise<CommandOutput> {
  const output = await partitionsAndConfigs(call)
  // Scripts parse the output, and should not wait for the groups.
  if (!call.has('clients') && (!call.isTerminal || call.has('json'))) return output
  const { clientLines, findTopicClients } = await import('./topic-clients.ts')
  if (!call.has('json')) for (const line of output.lines) call.print(line)
  const clients = await findTopicClients(call, output.json.name)
  return { json: { ...output.json, clients }, lines: ['', ...clientLines(clients)] }
}

async function partitionsAndConfigs(call: DescribeCall) {
  const topic = await (await call.kafka()).topic(call.args[0]!)
  if ('configsDenied' in topic) {
    call.notify(
      `warning: the configs of topic ${topic.name} are omitted, because the DescribeConfigs permission is missing`,
    )
    return topicOutput(topic)
  }
  if (!call.has('all-configs')) return topicOutput(topic)
  const { client } = (await call.kafka()).brokers
  const all = await describeConfigs(client, ConfigResourceType.TOPIC, topic.name)
  const configs = Object.fromEntries(all.toSorted(byName).map(({ name, value }) => [name, value]))
  return topicOutput({ ...topic, configs })
}

const configsToSet = (call: CommandContext<{ set: Value }>): Map<string, string> =>
  new Map(call.values('set').map((text) => parseKeyValue('--set', text)))

function topicToCreate(call: CreateCall, name: string): TopicToCreate {
  const replicationFactor = call.integer('replicas', MAX_REPLICAS)
  const partitions = call.integer('partitions', MAX_PARTITIONS)
  const topic = { name, partitions, configs: Object.fromEntries(configsToSet(call)) }
  return replicationFactor === undefined ? topic : { ...topic, replicationFactor }
}

/** Accepts a topic that exists, because a script that ignores this error relies on the topics before it. */
async function checkCreation(call: CreateCall, name: string): Promise<void> {
  const topic = topicToCreate(call, name)
  const operations = await call.kafka()
  try {
    await operations.validateTopic(topic)
  } catch (error) {
    if (!(error instanceof KafkaError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS)) throw error
  }
}

async function createTopic(call: CreateCall, name: string): Promise<CommandOutput> {
  const topic = topicToCreate(call, name)
  const json = await (await call.kafka()).createTopic(topic)
  const size = counted(json.partitions.length, 'partition')
  return { ...topicOutput(json), terminalLines: [`created topic ${cell(name)} with ${size}`] }
}

async function alterTopic(
  call: CommandContext,
  partitions: number | undefined,
  configs: ReadonlyMap<string, string> = new Map(),
  unset: readonly string[] = [],
): Promise<CommandOutput> {
  const name = call.args[0]!
  const json = await (await call.kafka()).alterTopic(name, partitions, configs, unset)
  const changes = configChanges(configs, unset)
  if (partitions !== undefined) changes.push(`it has ${counted(partitions, 'partition')}`)
  const sentence =
    changes.length === 0
      ? `topic ${name} is unchanged: specify --partitions, --set or --unset`
      : `altered topic ${name}: ${changes.join('; ')}`
  return { ...topicOutput(json), terminalLines: [cell(sentence)] }
}

async function deleteTopics(call: CommandContext): Promise<CommandOutput> {
  const names = topicNames(call)
  const lineOf = (name: string): string => `deleted topic ${cell(name)}`
  const done = { done: true }
  const kafka = await call.kafka()
  if (call.args.length === 1) {
    await kafka.deleteTopics(names)
    return { json: done, lines: names.map(lineOf) }
  }
  await kafka.deleteTopics(names, (name) => {
    if (!call.has('json')) call.print(lineOf(name))
  })
  return { json: { topics: names.map(() => done) }, lines: [] }
}

function topicOutput(json: Of<typeof Topic>) {
  const rows = json.partitions.map((each) => [
    each.partition,
    each.leader < 0 ? 'none' : each.leader,
    each.leaderEpoch,
    each.logStartOffset,
    each.lastStableOffset,
    each.highWatermark,
    each.logEndOffset,
    each.replicas?.join(),
    each.isr?.join() || null,
  ])
  const notes = json.partitions.map((each) => (each.isAvailable === false ? 'unavailable' : ''))
  const names = [
    'PARTITION',
    'LEADER',
    'EPOCH',
    'START',
    'STABLE',
    'HIGH-WATERMARK',
    'END',
    'REPLICAS',
    'ISR',
  ]
  const configs = Object.entries(json.configs).map(([name, value]) => `${name}=${cell(value)}`)
  return { json, lines: [...tableWithNotes(names, rows, notes), ...configs] }
}
