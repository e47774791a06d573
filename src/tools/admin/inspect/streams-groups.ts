import { topicsReadBy } from '../../../coordinator/group/streams/topology.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from '../../../protocol/schema/streams-group-describe.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import { requireNoneOrAbsent } from '../groups.ts'
import { ifSupported } from '../if-supported.ts'
import type { GroupDescription, GroupMemberView, GroupState } from '../views.ts'

type Group = StreamsGroupDescribeResponse['groups'][number]
type Tasks = Group['members'][number]['assignment']['activeTasks']

/** Returns undefined unless the group is a streams group. */
export async function describeStreamsGroup(
  brokers: Brokers,
  groupId: string,
): Promise<GroupDescription | undefined> {
  const client = brokers.coordinator('group', groupId)
  const request = { groupIds: [groupId], includeAuthorizedOperations: false }
  const response = await ifSupported(
    client.send(StreamsGroupDescribeRequest, StreamsGroupDescribeResponse, 0, request),
  )
  const group = response?.groups[0]
  requireNoneOrAbsent(group)
  if (group === undefined || group.errorCode !== ErrorCode.NONE) return undefined
  const sources = sourcesOf(group)
  const subscription = [...new Set([...sources.values()].flat())]
  const counts = await partitionCounts(brokers, subscription)
  return {
    groupId,
    type: 'streams',
    state: group.groupState as GroupState,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscription,
      assignment: partitionsOf(member.assignment.activeTasks, sources, counts),
      tasks: {
        active: namesOf(member.assignment.activeTasks),
        standby: namesOf(member.assignment.standbyTasks),
        warmup: namesOf(member.assignment.warmupTasks),
      },
    })),
  }
}

/** Returns the source topics of each subtopology. */
function sourcesOf({ topology }: Group): ReadonlyMap<string, readonly string[]> {
  const subtopologies = topology?.subtopologies ?? []
  return new Map(subtopologies.map((each) => [each.subtopologyId, topicsReadBy(each)]))
}

async function partitionCounts(
  brokers: Brokers,
  names: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  if (names.length === 0) return new Map()
  const { topics } = await fetchMetadata(brokers, names)
  return new Map(topics.map(({ name, partitions }) => [name!, partitions.length]))
}

/** A task reads the partition with its index from each source topic that has one. */
function partitionsOf(
  tasks: Tasks,
  sources: ReadonlyMap<string, readonly string[]>,
  counts: ReadonlyMap<string, number>,
): GroupMemberView['assignment'] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    (sources.get(subtopologyId) ?? []).map((topic) => {
      const count = counts.get(topic) ?? 0
      return { topic, partitions: partitions.filter((partition) => partition < count) }
    }),
  )
}

/** Formats task ids as Kafka Streams does, such as `0_1`. */
const namesOf = (tasks: Tasks): readonly string[] =>
  tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  )
