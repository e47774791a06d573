import { requireNone } from '../../../../protocol/errors.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../../protocol/schema/find-coordinator.ts'
import {
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { fetchOffsets } from '../../../cluster-client/group-offsets.ts'
import { LATEST, listOffsets } from '../../../cluster-client/list-offsets.ts'
import { paddedRow, widthOf } from '../java.ts'
import type { ToolCall } from '../tool.ts'
import { describeGroup, type Group, type Member } from './group.ts'

const FIND_COORDINATOR_VERSION = 4
const NONE = '-'

interface Column<Row> {
  readonly title: string
  /** The minimum width. */
  readonly width: number
  readonly cell: (row: Row) => string | number | boolean | undefined
  /** Whether longer cells overflow instead of widening the column. */
  readonly isFixed?: boolean
  readonly isHidden?: boolean
}

/** Prints the output of `kafka-consumer-groups --describe`. */
export async function describeGroups(
  call: ToolCall,
  brokers: ClusterClient,
  ids: readonly string[],
): Promise<void> {
  const groups: Group[] = []
  for (const id of [...new Set(ids)].sort()) groups.push(await describeGroup(brokers, id))
  for (const group of groups) {
    const { groupId, groupState } = group
    if (groupState === 'Empty') {
      call.printStderr(`\nConsumer group '${groupId}' has no active members.`)
    } else if (groupState !== 'Stable') {
      call.printStderr(`\nWarning: Consumer group '${groupId}' is rebalancing.`)
    }
    if (call.options.has('members')) printMembers(call, group)
    else await (call.options.has('state') ? printState : printOffsets)(call, brokers, group)
  }
}

function printTable<Row>({ print }: ToolCall, rows: readonly Row[], all: readonly Column<Row>[]) {
  const columns = all.filter(({ isHidden }) => !isHidden)
  const cells = rows.map((row) => columns.map(({ cell }) => String(cell(row) ?? NONE)))
  const widths = columns.map(({ width, isFixed }, i) =>
    isFixed
      ? width
      : widthOf(
          width,
          cells.map((row) => row[i]!),
        ),
  )
  print('')
  for (const row of [columns.map(({ title }) => title), ...cells]) print(paddedRow(row, widths))
}

const byPartition = (a: TopicPartition, b: TopicPartition): number =>
  a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1

async function printOffsets(call: ToolCall, brokers: ClusterClient, { groupId, members }: Group) {
  const offsets = await fetchOffsets(brokers, groupId)
  const committed = new Map(offsets.map((each) => [partitionName(each), each]))
  const assigned = members
    .toSorted((a, b) => b.assignment.length - a.assignment.length)
    .flatMap((member) =>
      member.assignment.toSorted(byPartition).map((each) => ({ ...each, member })),
    )
  const owned = new Set(assigned.map(partitionName))
  const places: readonly (TopicPartition & { readonly member?: Member })[] = [
    ...assigned,
    ...offsets.filter((each) => !owned.has(partitionName(each))).sort(byPartition),
  ]
  if (places.length === 0) return
  const ends = await listOffsets(brokers, places, LATEST)
  const rows = places.map((place) => {
    const { offset, leaderEpoch = -1 } = committed.get(partitionName(place)) ?? {}
    const end = ends.get(partitionName(place))
    const lag = offset === undefined || end === undefined ? undefined : end - offset
    return { ...place, offset, end, lag, epoch: leaderEpoch < 0 ? undefined : leaderEpoch }
  })
  const isHidden = !call.options.has('verbose')
  printTable(call, rows, [
    { title: 'GROUP', width: 15, cell: () => groupId },
    { title: 'TOPIC', width: 15, cell: (row) => row.topic },
    { title: 'PARTITION', width: 10, cell: (row) => row.partition },
    { title: 'LEADER-EPOCH', width: 15, cell: (row) => row.epoch, isHidden },
    { title: 'CURRENT-OFFSET', width: 15, cell: (row) => row.offset },
    { title: 'LOG-END-OFFSET', width: 15, cell: (row) => row.end },
    { title: 'LAG', width: 15, cell: (row) => row.lag },
    { title: 'CONSUMER-ID', width: 15, cell: (row) => row.member?.memberId },
    { title: 'HOST', width: 15, cell: (row) => row.member?.clientHost },
    { title: 'CLIENT-ID', width: 0, cell: (row) => row.member?.clientId, isFixed: true },
  ])
}

function printMembers(call: ToolCall, { groupId, members, assignmentEpoch }: Group): void {
  const isHidden = !call.options.has('verbose')
  const isMigrating = [0, 1].every((type) => members.some(({ memberType }) => memberType === type))
  const isStatic = members.some(({ instanceId }) => instanceId)
  printTable(call, members, [
    { title: 'GROUP', width: 15, cell: () => groupId },
    { title: 'CONSUMER-ID', width: 15, cell: (row) => row.memberId },
    {
      title: 'GROUP-INSTANCE-ID',
      width: 17,
      cell: (row) => row.instanceId ?? '',
      isHidden: !isStatic,
    },
    { title: 'HOST', width: 15, cell: (row) => row.clientHost },
    { title: 'CLIENT-ID', width: 15, cell: (row) => row.clientId },
    // Kafka prints a space after this column, even if it is the last.
    { title: '#PARTITIONS', width: isHidden ? 16 : 15, cell: (row) => row.assignment.length },
    { title: 'CURRENT-EPOCH', width: 15, cell: (row) => row.memberEpoch, isHidden },
    {
      title: 'CURRENT-ASSIGNMENT',
      width: 20,
      cell: (row) => assignmentText(row.assignment),
      isHidden,
    },
    { title: 'TARGET-EPOCH', width: 15, cell: () => assignmentEpoch, isHidden },
    {
      title: 'TARGET-ASSIGNMENT',
      width: 20,
      cell: (row) => assignmentText(row.targetAssignment),
      isHidden,
    },
    {
      title: 'UPGRADED',
      width: 0,
      cell: (row) => row.memberType === 1,
      isFixed: true,
      isHidden: isHidden || !isMigrating,
    },
  ])
}

const assignmentText = (partitions: readonly TopicPartition[] = []): string =>
  groupByTopic(partitions.toSorted(byPartition))
    .map(([topic, own]) => `${topic}:${own.map(({ partition }) => partition).join(',')}`)
    .sort()
    .join(';') || NONE

async function printState(call: ToolCall, { client }: ClusterClient, group: Group): Promise<void> {
  const request = { keyType: 0, coordinatorKeys: [group.groupId] }
  const { coordinators } = await client.send(
    FindCoordinatorRequest,
    FindCoordinatorResponse,
    FIND_COORDINATOR_VERSION,
    request,
  )
  const { errorCode, errorMessage, host, port, nodeId } = coordinators[0]!
  requireNone(errorCode, errorMessage)
  const isHidden = !call.options.has('verbose')
  printTable(
    call,
    [group],
    [
      { title: 'GROUP', width: 15, cell: (row) => row.groupId },
      { title: 'COORDINATOR (ID)', width: 25, cell: () => `${host}:${port}  (${nodeId})` },
      {
        title: 'ASSIGNMENT-STRATEGY',
        width: 20,
        cell: (row) => row.assignorName || NONE,
        isFixed: true,
      },
      { title: 'STATE', width: 20, cell: (row) => row.groupState },
      { title: 'GROUP-EPOCH', width: 15, cell: (row) => row.groupEpoch, isHidden },
      { title: 'TARGET-ASSIGNMENT-EPOCH', width: 25, cell: (row) => row.assignmentEpoch, isHidden },
      { title: '#MEMBERS', width: 0, cell: (row) => row.members.length, isFixed: true },
    ],
  )
}
