import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { listOffsets } from '../../cluster-client/list-offsets.ts'
import { partitionsIn } from '../../cluster-client/metadata.ts'
import { javaSplit, topicFilter } from './java.ts'
import { CONNECTION_OPTIONS, flag, single, ToolError, type ToolOptions } from './options.ts'
import type { Tool } from './tool.ts'

/** The names of the special timestamps -1, -2 and so on. */
const TIMES = [
  'latest',
  'earliest',
  'max-timestamp',
  'earliest-local',
  'latest-tiered',
  'earliest-pending-upload',
]

type Filter = (partition: TopicPartition) => boolean

/** `kafka-get-offsets.sh` */
export const getOffsetsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['broker-list'] },
    topic: single('REGEX', 'Select these topics (default: all)'),
    partitions: single('0,1', 'Select these partitions (default: all)'),
    'topic-partitions': single('REGEX:RANGE,...', 'Select partitions, as in a:0,b:1-3,c:2-'),
    time: single('TIME', `Milliseconds since 1970, or ${TIMES.join(', ')} (default: latest)`),
    'exclude-internal-topics': flag('Omit internal topics'),
  },
  async run({ options, print, warn, kafka }) {
    options.requireWithout('topic-partitions', ['topic', 'partitions'])
    const timestamp = timestampOf(options.value('time') ?? 'latest')
    const filter = filterOf(options)
    const { brokers } = await kafka()
    const topics = (await brokers.topics()).filter(
      ({ isInternal }) => !(isInternal && options.has('exclude-internal-topics')),
    )
    const partitions = partitionsIn(topics).filter(filter)
    if (partitions.length === 0) {
      throw new ToolError('Could not match any topic-partitions with the specified filters')
    }
    const offsets = await listOffsets(brokers, partitions, timestamp)
    for (const each of partitions.sort((a, b) => (partitionName(a) < partitionName(b) ? -1 : 1))) {
      const offset = offsets.get(partitionName(each))
      if (offset !== undefined) print(`${each.topic}:${each.partition}:${offset}`)
      else if (each.leader < 0) warn(`skipping ${partitionName(each)}, which has no leader`)
    }
  },
}

function timestampOf(text: string): bigint {
  if (TIMES.includes(text)) return BigInt(-1 - TIMES.indexOf(text))
  if (/^-?\d{1,18}$/.test(text)) return BigInt(text)
  throw new ToolError(`Malformed time argument ${text}: expected a number or ${TIMES.join(', ')}`)
}

function filterOf(options: ToolOptions): Filter {
  const rules = options.value('topic-partitions')
  if (rules !== undefined) {
    const filters = javaSplit(rules, ',').map(ruleFilter)
    return (partition) => filters.some((filter) => filter(partition))
  }
  const pattern = topicFilter(options.value('topic') ?? '.*')
  const list = options.value('partitions') ?? ''
  if (!/^(\d+(,|$))*$/.test(list)) {
    throw new ToolError(`--partitions expects partition ids separated by commas, not ${list}`)
  }
  const ids = new Set(javaSplit(list, ',').map(Number))
  return ({ topic, partition }) => pattern.test(topic) && (list === '' || ids.has(partition))
}

function ruleFilter(rule: string): Filter {
  const match = /^([^:]*)(?::(?:(\d*)|(\d*)-(\d*)))?$/.exec(rule)
  if (match === null) throw new ToolError(`Invalid rule specification: ${rule}`)
  const [, topics, only, from, until] = match
  const pattern = topicFilter(topics || '.*')
  const min = Number(only || from || 0)
  const end = only ? min + 1 : Number(until || Number.POSITIVE_INFINITY)
  return ({ topic, partition }) => pattern.test(topic) && partition >= min && partition < end
}
