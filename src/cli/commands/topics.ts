import type { Topic } from '../../harness/control/models.js'
import type { Of } from '../../http/schema.js'
import { counted } from '../../util/format.js'
import type { OptionSyntax } from '../parser.js'
import { parseKeyValue } from '../usage.js'
import type { CommandForm } from './command.js'
import { cell, tableWithNotes } from './table.js'

/** Limits of the protocol's int32 and int16 fields. */
const MAX_PARTITIONS = 2 ** 31 - 1
const MAX_REPLICAS = 2 ** 15 - 1

const LOCAL_REPLICA = 'local replica, can be stale'

const set: OptionSyntax = {
  value: 'KEY=VALUE',
  help: 'Set a topic config',
  multiple: true,
}

export const topicCommands: readonly CommandForm[] = [
  {
    words: 'topics',
    help: 'List topics, except internal ones',
    run: async (call) => {
      const json = await (await call.operations()).topics()
      const rows = json.topics.map((t) => [t.name, t.partitionCount, t.messageCount])
      const names = ['TOPIC', 'PARTITIONS', 'MESSAGES']
      const notes = json.topics.map(({ unavailablePartitions: count, usesLocalReplicas }) =>
        [
          count && `incomplete: ${counted(count, 'partition')} unavailable`,
          usesLocalReplicas && LOCAL_REPLICA,
        ]
          .filter(Boolean)
          .join('; '),
      )
      return { json, lines: tableWithNotes(names, rows, notes) }
    },
  },
  {
    words: 'topics describe',
    args: ['TOPIC'],
    help: 'Show the partitions, replicas and configs of a topic',
    run: async (call) => topicOutput(await (await call.operations()).topic(call.args[0]!)),
  },
  {
    words: 'topics create',
    args: ['TOPIC'],
    help: 'Create a topic',
    options: {
      partitions: { value: 'N', help: 'Number of partitions (default: num.partitions)' },
      replicas: { value: 'N', help: 'Replication factor (default: default.replication.factor)' },
      set,
    },
    run: async (call) => {
      const replicationFactor = call.integer('replicas', MAX_REPLICAS)
      const topic = {
        name: call.args[0]!,
        partitions: call.integer('partitions', MAX_PARTITIONS),
        configs: Object.fromEntries(call.values('set').map((text) => parseKeyValue('--set', text))),
      }
      if (replicationFactor === undefined) {
        return topicOutput(await (await call.operations()).createTopic(topic))
      }
      return topicOutput(await (await call.kafka()).createTopic({ ...topic, replicationFactor }))
    },
  },
  {
    words: 'topics alter',
    args: ['TOPIC'],
    help: 'Add partitions or change configs',
    options: {
      partitions: { value: 'N', help: 'Increase the number of partitions to N' },
      set,
      unset: { value: 'KEY', help: 'Reset a config to its default', multiple: true },
    },
    run: async (call) => {
      const configs = new Map(call.values('set').map((text) => parseKeyValue('--set', text)))
      const partitions = call.integer('partitions', MAX_PARTITIONS)
      const kafka = await call.kafka()
      return topicOutput(
        await kafka.alterTopic(call.args[0]!, partitions, configs, call.values('unset')),
      )
    },
  },
  {
    words: 'topics purge',
    args: ['TOPIC'],
    help: 'Empty a topic: delete its records, but keep its configs and offsets',
    run: async (call) => {
      const json = await (await call.kafka()).purgeTopic(call.args[0]!)
      return { json, lines: [`purged topic ${cell(call.args[0])}`] }
    },
  },
  {
    words: 'topics delete',
    args: ['TOPIC'],
    help: 'Delete a topic',
    run: async (call) => {
      const [topic] = call.args
      const json = await (await call.operations()).deleteTopic(topic!)
      return { json, lines: [`deleted topic ${cell(topic)}`] }
    },
  },
]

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
  const notes = json.partitions.map((each) =>
    each.isAvailable === false ? 'unavailable' : each.isLocalReplica ? LOCAL_REPLICA : '',
  )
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
