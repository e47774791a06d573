import { clampWarning, offsetsOf } from '../../admin/position.js'
import type { Offsets } from '../../client/list-offsets.js'
import { requireKnown } from '../../client/metadata.js'
import type { CommittedOffset, CommittedOffsets, Group } from '../../harness/control/models.js'
import type { Of } from '../../http/schema.js'
import { byTopicPartition, partitionName } from '../../protocol/topic-partition.js'
import { counted } from '../../util/format.js'
import { isUnsignedInteger, parseKeyValue, UsageError } from '../usage.js'
import type { CommandForm } from './command.js'
import { cell, partitionsText, table, tableWithNotes } from './table.js'
import { parsePosition } from './values.js'

export const groupCommands: readonly CommandForm[] = [
  {
    words: 'groups',
    help: 'List groups',
    run: async (call) => {
      const json = await (await call.operations()).groups()
      const rows = json.groups.map((g) => [g.groupId, g.type, g.state, g.members.length])
      return { json, lines: table(['GROUP', 'TYPE', 'STATE', 'MEMBERS'], rows) }
    },
  },
  {
    words: 'groups describe',
    args: ['GROUP'],
    help: 'Show the members of a group and their assignments',
    run: async (call) => groupOutput(await (await call.operations()).group(call.args[0]!)),
  },
  {
    words: 'groups offsets',
    args: ['GROUP'],
    help: 'Show committed offsets and lag',
    options: { topic: { value: 'TOPIC', help: 'Show only this topic' } },
    run: async (call) => {
      const operations = await call.operations()
      return offsetsOutput(await operations.offsets(call.args[0]!, call.value('topic')))
    },
  },
  {
    words: 'groups commit',
    args: ['GROUP', 'TOPIC=OFFSET...'],
    help: 'Commit offsets for an empty group; use TOPIC:PARTITION=OFFSET for one partition',
    run: async (call) => {
      const [group, ...commits] = call.args
      const given = parseOffsets(commits)
      return offsetsOutput(await (await call.operations()).commitOffsets(group!, given))
    },
  },
  {
    words: 'groups reset',
    args: ['GROUP'],
    help: 'Reset the offsets of an empty group',
    options: {
      to: {
        value: 'PLACE',
        help: 'New position: earliest, latest, an offset, a date, or a duration ago such as 1h',
      },
      topic: {
        value: 'TOPIC',
        help: 'Reset only this topic (default: all with committed offsets)',
        multiple: true,
      },
    },
    run: async (call) => {
      const [groupId] = call.args
      const to = call.value('to')
      if (to === undefined) throw new UsageError('--to PLACE is required')
      const position = parsePosition('to', to)
      const named = call.values('topic')
      const kafka = await call.kafka()
      // Without --topic, reset the topics that have committed offsets.
      const committed = async () => (await kafka.offsets(groupId!)).offsets.map((o) => o.topic)
      const names = new Set(named.length > 0 ? named : await committed())
      const topics = await kafka.brokers.topics([...names])
      topics.forEach(requireKnown)
      const positions = await offsetsOf(kafka.brokers, [...names], position)
      const json = await kafka.commitOffsets(groupId!, offsetsToCommit(topics, positions))
      for (const [partition, offset] of positions) {
        const isClamped = 'offset' in position && position.offset !== offset
        if (isClamped) call.notify(clampWarning(partition, position.offset, offset))
      }
      return offsetsOutput(json)
    },
  },
  {
    words: 'groups delete',
    args: ['GROUP'],
    help: 'Delete an empty group',
    run: async (call) => {
      const [group] = call.args
      const json = await (await call.operations()).deleteGroup(group!)
      return { json, lines: [`deleted group ${cell(group)}`] }
    },
  },
]

type TopicPartitions = Pick<Parameters<typeof requireKnown>[0], 'name' | 'partitions'>

const offsetsToCommit = (topics: readonly TopicPartitions[], positions: Offsets) =>
  Object.fromEntries(
    topics.map(({ name, partitions }) => {
      const each = partitions.map(({ partitionIndex }) => {
        const offset = positions.get(partitionName({ topic: name!, partition: partitionIndex }))
        if (offset === undefined)
          throw new Error(`${name}-${partitionIndex} currently has no leader`)
        return [partitionIndex, offset] as const
      })
      return [name!, Object.fromEntries(each)]
    }),
  )

export function groupOutput(json: Of<typeof Group>) {
  const hasTasks = json.type === 'streams'
  const rows = json.members.map((member) => [
    member.clientId,
    member.instanceId,
    member.clientHost,
    ...(hasTasks ? [tasksText(member.tasks?.active), tasksText(member.tasks?.standby)] : []),
    partitionsText(member.assignment),
    member.memberId,
  ])
  const tasks = hasTasks ? ['TASKS', 'STANDBY'] : []
  const names = ['CLIENT', 'INSTANCE', 'HOST', ...tasks, 'ASSIGNMENT', 'MEMBER']
  const count = counted(rows.length, 'member')
  const head = `${cell(json.groupId)}: ${json.type}, ${json.state}, ${count}`
  return { json, lines: rows.length === 0 ? [head] : [head, ...table(names, rows)] }
}

const tasksText = (tasks: readonly string[] = []): string => tasks.join(' ') || '-'

function offsetsOutput(json: Of<typeof CommittedOffsets>) {
  // The control API of an earlier release does not report uncommitted partitions.
  const places: PartitionLag[] = [...json.offsets, ...(json.uncommitted ?? [])].sort(
    byTopicPartition,
  )
  const notes = places.map(({ offset, lag }) =>
    offset !== undefined && lag === null ? 'unavailable' : '',
  )
  const lines = tableWithNotes(
    ['TOPIC', 'PARTITION', 'OFFSET', 'LAG'],
    places.map(offsetRow),
    notes,
  )
  const notices = [
    json.usesLocalReplicas &&
      "The lag is based on this broker's follower replicas, which can be stale.",
    json.lag === null && !notes.includes('unavailable') && 'The total lag is unknown.',
  ]
  return { json, lines: [...lines, ...notices.filter((each) => typeof each === 'string')] }
}

/** A partition of a group, with or without a committed offset. */
type PartitionLag = Of<typeof CommittedOffsets>['uncommitted'][number] &
  Partial<Pick<Of<typeof CommittedOffset>, 'offset'>>

const offsetRow = ({ topic, partition, offset, lag }: PartitionLag) => [
  topic,
  partition,
  offset === -1 && lag === null ? null : offset,
  lag,
]

export function offsetOutput(json: Of<typeof CommittedOffset>) {
  return { json, lines: table(['TOPIC', 'PARTITION', 'OFFSET', 'LAG'], [offsetRow(json)]) }
}

/** Parses offsets by topic and partition; a plain number applies to all partitions. @throws UsageError */
function parseOffsets(
  commits: readonly string[],
): Readonly<Record<string, number | Readonly<Record<string, number>>>> {
  const byTopic = new Map<string, number | Record<string, number>>()
  for (const commit of commits) {
    const [where, text] = parseKeyValue('TOPIC=OFFSET', commit)
    const [topic = '', partition] = where.split(':', 2)
    if (![text, partition ?? '0'].every(isUnsignedInteger))
      throw new UsageError(`${commit}: expected TOPIC:PARTITION=OFFSET`)
    const known = byTopic.get(topic)
    if (partition === undefined) byTopic.set(topic, Number(text))
    else {
      const partitions = typeof known === 'object' ? known : {}
      byTopic.set(topic, { ...partitions, [partition]: Number(text) })
    }
  }
  return Object.fromEntries(byTopic)
}
