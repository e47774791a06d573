import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import { explained } from '../../../protocol/rejection.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import type { EpochAssignment } from '../modern/current-assignment.ts'
import type { EndpointPartitions, StreamsGroup } from './streams-group.ts'
import type { StreamsGroupMember } from './streams-group-member.ts'
import { topicsReadBy } from './topology.ts'

type PartitionsByEndpoint = EndpointPartitions[]
type TopicPartitions = EndpointPartitions['activePartitions']

/**
 * Maps each member's endpoint to its partitions, for interactive queries (Kafka's
 * `EndpointToPartitionsManager`).
 *
 * @param updated the member after the current heartbeat
 * @throws KafkaError UNKNOWN_SERVER_ERROR if topics of the topology are missing, as in Kafka
 */
export function partitionsByEndpoint(
  group: StreamsGroup,
  updated: StreamsGroupMember,
  metadata: GroupMetadata,
): PartitionsByEndpoint {
  const replaced = group.staticMember(updated.instanceId)
  const others = group
    .membersInOrder()
    .filter((each) => each.memberId !== updated.memberId && each !== replaced)
  return [...others, updated]
    .filter(({ userEndpoint }) => userEndpoint !== null)
    .map((member) => {
      const known = group.endpoints.get(member)
      if (known !== undefined) return known
      const { userEndpoint, assignedTasks } = member
      const entry = {
        userEndpoint: userEndpoint!,
        activePartitions: partitionsOf(assignedTasks.active, group, metadata),
        standbyPartitions: partitionsOf(assignedTasks.standby, group, metadata),
      }
      group.endpoints.set(member, entry)
      return entry
    })
}

const missing = (part: string): KafkaError =>
  explained(ErrorCode.UNKNOWN_SERVER_ERROR, `a member has an endpoint, but ${part} is missing`)

function partitionsOf(
  tasks: EpochAssignment,
  { configured }: StreamsGroup,
  metadata: GroupMetadata,
): TopicPartitions {
  const subtopologies = configured?.subtopologies
  if (!subtopologies) throw missing('a topic of the topology')
  return [...tasks].flatMap(([subtopologyId, taskEpochs]) => {
    const subtopology = subtopologies.get(subtopologyId)
    if (subtopology === undefined) throw missing(`subtopology ${subtopologyId}`)
    const topics = new Set(topicsReadBy(subtopology))
    const partitions = [...taskEpochs.keys()].sort((a, b) => a - b)
    return [...topics].flatMap((topic) => {
      const count = metadata.topic(topic)?.partitionCount
      if (count === undefined) throw missing(`topic ${topic}`)
      const existing = partitions.filter((partition) => partition < count)
      return existing.length === 0 ? [] : { topic, partitions: existing }
    })
  })
}
