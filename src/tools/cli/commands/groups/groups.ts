import {
  byTopicPartition,
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import { counted, listed } from '../../../../util/format.ts'
import { parsePartitions } from '../../../../util/input-values.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import { outsideLogText } from '../../../admin/inspect/outside-log.ts'
import type { CommittedOffset, CommittedOffsets, Group } from '../../../admin/models.ts'
import {
  boundsOf,
  clampWarning,
  type Position,
  previewPosition,
  requireCertain,
  resolvePosition,
  searchWarning,
} from '../../../admin/position.ts'
import type { GroupDescription } from '../../../admin/views.ts'
import { unknownPartitionError } from '../../../cluster-client/cluster-client.ts'
import { partitionsIn, requireKnown } from '../../../cluster-client/metadata.ts'
import type { Of } from '../../../http/schema.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import type { Flag, Value } from '../../parsing/options.ts'
import { isUnsignedInteger, parseKeyValue, parseUsage, UsageError } from '../../parsing/usage.ts'
import { listOf, parseDuration, parsePosition, refuseTimestamp } from '../../parsing/values.ts'
import { cell, partitionsText, table, tableWithNotes, timeText } from '../../terminal/table.ts'
import { refuseRepeated } from '../common/common-options.ts'
import { warnIfIncomplete } from '../common/incomplete-listing.ts'
import { type GivenOffsets, outsideOffsetWarnings } from './outside-offsets.ts'

const MAX_LISTED = 3

const GROUP_ALIASES = { '-g, --group': 'GROUP' }
const LAG_OPTION = { lag: { help: 'Include the lag also in a pipe and in JSON' } }
const DESCRIBE_OPTIONS = {
  ...LAG_OPTION,
  watch: {
    value: 'DURATION',
    help: 'Measure the trend of the lag for this time, such as 15s; implies --lag',
  },
}

type LagCall = CommandContext<typeof LAG_OPTION>
type ResetCall = CommandContext<{ to: Value; topic: Value; partition: Value; 'dry-run': Flag }>

export const groupCommands: readonly CommandForm[] = [
  withOptions({
    words: 'groups',
    help: 'List groups with their lag',
    options: LAG_OPTION,
    aliases: { '--list': '' },
    run: listGroups,
  }),
  withOptions({
    words: 'groups describe',
    args: ['GROUP'],
    help: 'Show the members of a group, their assignments, and the lag with its age, trend and cause',
    options: DESCRIBE_OPTIONS,
    aliases: GROUP_ALIASES,
    hints: {
      '-t, --topic, -c, --print-commits, --only-with-lag':
        'use samsa groups offsets GROUP [--topic TOPIC]',
    },
    run: describeGroup,
  }),
  withOptions({
    words: 'groups offsets',
    args: ['GROUP'],
    help: 'Show committed offsets and lag',
    options: { topic: { value: 'TOPIC', help: 'Show only this topic' } },
    aliases: GROUP_ALIASES,
    run: showOffsets,
  }),
  {
    words: 'groups commit',
    args: ['GROUP', 'TOPIC=OFFSET...'],
    help: 'Commit offsets for an empty group; use TOPIC:PARTITION=OFFSET for one partition',
    run: async (call) => {
      const [group, ...commits] = call.args
      const given = parseOffsets(commits)
      const operations = await call.kafka()
      const warnings = await outsideOffsetWarnings(operations, given)
      const json = await operations.commitOffsets(group!, given)
      for (const warning of warnings) call.notify(`warning: ${warning}`)
      return commitOutput(json, `committed ${commits.join(' ')} for group ${group}`)
    },
  },
  withOptions({
    words: 'groups reset',
    args: ['GROUP'],
    help: 'Reset the offsets of an empty group',
    options: {
      to: {
        value: 'PLACE',
        help: 'New position: earliest, latest, an offset, or the first record at or after a time such as 2026-01-15, 14:30, @UNIX_MS or 1h',
      },
      topic: {
        value: 'TOPIC',
        help: 'Reset only this topic (default: all with committed offsets)',
        multiple: true,
      },
      partition: {
        value: 'N',
        help: 'Reset only these partitions, such as 0,2 or 0-2',
        multiple: true,
      },
      'dry-run': { help: 'Show the new offsets and their timestamps, without committing them' },
    },
    aliases: {
      ...GROUP_ALIASES,
      '--topics': '--topic',
      '--offset, --to-offset': '--to',
      '--oldest, --to-earliest': '--to=earliest',
      '--newest, --to-latest': '--to=latest',
      '--to-datetime': '--to=@*',
      '--execute, --all-topics, --allow-new-topics': '',
    },
    hints: {
      '--to-group, --to-file, --shift-by':
        'use samsa groups commit GROUP TOPIC:PARTITION=OFFSET...',
    },
    run: resetOffsets,
  }),
  {
    words: 'groups delete',
    args: ['GROUP'],
    help: 'Delete an empty group',
    aliases: GROUP_ALIASES,
    run: async (call) => {
      const [group] = call.args
      const json = await (await call.kafka()).deleteGroup(group!)
      return { json, lines: [`deleted group ${cell(group)}`] }
    },
  },
]

async function listGroups(call: LagCall): Promise<CommandOutput> {
  const json = await (await call.kafka()).groups()
  await warnIfIncomplete(call, 'groups', json.missing)
  const names = ['GROUP', 'TYPE', 'STATE', 'MEMBERS']
  const rowOf = (g: Of<typeof Group>) => [g.groupId, g.type, g.state, g.members.length]
  const lines = table(names, json.groups.map(rowOf))
  if (!showsLag(call)) return { json, lines }
  const groups = await mapInBatches(json.groups, async (group) => {
    const report = await tryOffsets(call, group)
    return { ...group, lag: report?.lag ?? null }
  })
  const rows = groups.map((group) => [...rowOf(group), group.lag])
  return { json: { ...json, groups }, lines: table([...names, 'LAG'], rows) }
}

/** The lag takes further requests, which would slow down a script. */
const showsLag = ({ has, isTerminal = false }: LagCall): boolean =>
  has('lag') || (isTerminal && !has('json'))

/** No Kafka request reveals where a consumer started, so without the control API the lag can be an upper bound. */
async function fetchOffsets(
  call: CommandContext,
  groupId: string,
  topic?: string,
  description?: GroupDescription,
): Promise<Of<typeof CommittedOffsets>> {
  const report = await (await call.kafka()).offsets(groupId, topic, description)
  const unknown = report.uncommitted.filter(({ lag }) => lag).map(partitionName)
  if (unknown.length === 0) return withoutInvalidLags(report)
  const api = await call.findTestApi()
  if (api !== undefined)
    return withoutInvalidLags(await api.get(path`/groups/${groupId}/offsets`, { topic }))
  call.notify(
    `warning: the lag of group ${groupId} is an upper bound: it has no committed offset in ${listed(unknown, MAX_LISTED)}, and may have started at the end`,
  )
  return withoutInvalidLags(report)
}

/** After a commit beyond the end of the log, the lag depends on the consumer's `auto.offset.reset`. */
function withoutInvalidLags(report: Of<typeof CommittedOffsets>): Of<typeof CommittedOffsets> {
  const beyond = report.offsets.filter(
    ({ offset, outsideLog }) => outsideLog && offset > outsideLog.highWatermark,
  )
  if (beyond.length === 0) return report
  const offsets = report.offsets.map((each) =>
    beyond.includes(each) ? { ...each, lag: null } : each,
  )
  return { ...report, offsets, lag: null }
}

/** A group is shown even if its offsets are unavailable, for example without access to its topics. */
async function tryOffsets(
  call: CommandContext,
  group: GroupDescription,
): Promise<Of<typeof CommittedOffsets> | undefined> {
  const { groupId, state, members } = group
  try {
    const report = await fetchOffsets(call, groupId, undefined, group)
    const isJoining =
      state !== 'Stable' && members.some(({ assignment }) => assignment.length === 0)
    return { ...report, lag: isJoining ? null : shownLag(report) }
  } catch (error) {
    call.notify(`the lag of group ${groupId} is unknown: ${(error as Error).message}`)
    return undefined
  }
}

/** While a group's topics are unknown, its report counts all topics, so that a wait for its lag continues. */
const shownLag = (report: Of<typeof CommittedOffsets>): number | null =>
  partitionLags(report).length === 0 ? null : report.lag

async function describeGroup(
  call: CommandContext<typeof DESCRIBE_OPTIONS>,
): Promise<CommandOutput> {
  const watch = call.value('watch')
  const watchMs =
    watch === undefined
      ? undefined
      : parseDuration(
          watch === '0' ? '0s' : watch,
          (text) => `--watch ${text}: expected a duration, such as 30s`,
        )
  const group = await (await call.kafka()).group(call.args[0]!)
  const { lines } = groupOutput(group)
  if (!showsLag(call) && watch === undefined) return { json: group, lines }
  const report = await tryOffsets(call, group)
  if (report === undefined) return { json: { ...group, lag: null }, lines }
  const [head, ...members] = lines
  const { explainLag } = await import('./lag-answers.ts')
  const explained = await explainLag(call, group, report, watchMs)
  const latest = (watchMs ? await tryOffsets(call, group) : undefined) ?? report
  const { lag, offsets, uncommitted } = latest
  return {
    json: { ...group, lag, offsets, uncommitted, ...explained.json },
    lines: [
      `${head}, lag ${lag ?? 'unknown'}`,
      ...members,
      '',
      ...offsetsOutput(latest).lines,
      ...explained.lines,
    ],
  }
}

async function showOffsets(call: CommandContext<{ topic: Value }>): Promise<CommandOutput> {
  const groupId = call.args[0]!
  refuseRepeated(call, ['topic'])
  return offsetsOutput(await fetchOffsets(call, groupId, call.value('topic')))
}

async function resetOffsets(call: ResetCall): Promise<CommandOutput> {
  const [groupId, to] = [call.args[0]!, call.value('to')]
  if (to === undefined) throw new UsageError('--to PLACE is required')
  const offsets = await newOffsets(call, parsePosition('to', to, call.clock.now()))
  if (call.has('dry-run')) {
    call.notify(
      "nothing was changed; to commit these offsets, omit --dry-run (with kafkactl's syntax, add --execute)",
    )
    const rows = offsets.map(({ topic, partition, offset, timestampMs }) => {
      return [topic, partition, offset, timeText(timestampMs ?? -1)]
    })
    return { json: { offsets }, lines: table(['TOPIC', 'PARTITION', 'OFFSET', 'TIME'], rows) }
  }
  const byTopic = groupByTopic(offsets).map(([topic, own]) => [
    topic,
    Object.fromEntries(own.map(({ partition, offset }) => [partition, offset])),
  ])
  const json = await (await call.kafka()).commitOffsets(groupId, Object.fromEntries(byTopic))
  return commitOutput(
    json,
    `reset group ${groupId} to ${to} in ${counted(offsets.length, 'partition')}`,
  )
}

interface NewOffset extends TopicPartition {
  readonly offset: number
  /** The timestamp of the next record; null if there is none. */
  readonly timestampMs: number | null
}

/** Resolves a position in the selected topics, or else in those with committed offsets. */
async function newOffsets(call: ResetCall, position: Position): Promise<NewOffset[]> {
  const named = listOf(call.values('topic'))
  const only = call
    .values('partition')
    .flatMap((text) => parseUsage(() => parsePartitions('--partition', text)))
  if (named.length > 0 && call.written.includes('--all-topics')) {
    call.notify('--all-topics has no effect with --topic')
  }
  const kafka = await call.kafka()
  const committed = async () => (await kafka.offsets(call.args[0]!)).offsets.map((o) => o.topic)
  const names = [...new Set(named.length > 0 ? named : await committed())]
  const topics = await kafka.brokers.withFailover(async () => {
    const described = await kafka.brokers.topics(names)
    described.forEach(requireKnown)
    return described
  })
  const selected = partitionsIn(topics).filter(
    ({ partition }) => only.length === 0 || only.includes(partition),
  )
  const missing = only.find((each) => !selected.some(({ partition }) => partition === each))
  if (missing !== undefined) throw unknownPartitionError(names.join(), missing)
  const offsets: NewOffset[] = []
  const allBounds = await boundsOf(kafka.brokers, selected)
  refuseTimestamp(
    'to',
    position,
    allBounds.map(({ to }) => to),
  )
  const results = await Promise.all(
    allBounds.map((bounds) =>
      call.has('dry-run')
        ? previewPosition(kafka.brokers, bounds, position)
        : resolvePosition(kafka.brokers, bounds, position, { toleratesErrors: true }),
    ),
  )
  for (const [i, bounds] of allBounds.entries()) {
    const found = results[i]!
    const { offset, timestampMs = null } = found
    if ('offset' in position && position.offset !== offset) {
      call.notify(clampWarning(partitionName(bounds), position.offset, offset))
    }
    requireCertain(bounds, position, found)
    const warning = searchWarning(bounds, position, found)
    if (warning) call.notify(`warning: ${warning}`)
    offsets.push({ topic: bounds.topic, partition: bounds.partition, offset, timestampMs })
  }
  return offsets
}

function commitOutput(report: Of<typeof CommittedOffsets>, change: string): CommandOutput {
  const json = withoutInvalidLags(report)
  return {
    ...offsetsOutput(json),
    terminalLines: [cell(`${change}; its lag is ${shownLag(json) ?? 'unknown'}`)],
  }
}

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

function partitionLags(json: Of<typeof CommittedOffsets>): PartitionLag[] {
  return [...json.offsets, ...json.uncommitted].sort(byTopicPartition)
}

function offsetsOutput(json: Of<typeof CommittedOffsets>) {
  const places = partitionLags(json)
  const notes = places.map(({ offset, lag, outsideLog }) => {
    if (offset === undefined) return ''
    return (outsideLog && outsideLogText(offset, outsideLog)) ?? (lag === null ? 'unavailable' : '')
  })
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
  Partial<Pick<Of<typeof CommittedOffsets>['offsets'][number], 'offset' | 'outsideLog'>>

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
function parseOffsets(commits: readonly string[]): GivenOffsets {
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
