import { configureTopology } from '../../../src/coordinator/group/streams/configure-topology.ts'
import { stickyTaskAssignor } from '../../../src/coordinator/group/streams/sticky-task-assignor.ts'
import type { TaskMember } from '../../../src/coordinator/group/streams/task-assignor.ts'
import type { TaskIds } from '../../../src/coordinator/group/streams/tasks.ts'
import type { InternalTopic } from '../../../src/coordinator/group/streams/topology.ts'
import { describeTopology } from '../../../src/coordinator/group/streams/topology.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { textsInHashOrder } from '../../../src/protocol/java/hash.ts'
import type { Assign, GroupMember, TaskLists } from './groups.ts'
import type { TopologyInput } from './topologies.ts'

/** Returns samsa's result in the format of `StreamsReference.java`. */
export function configureWithSamsa({ topology, topics }: TopologyInput): unknown {
  try {
    const found = configureTopology(topology, (topic) => topics[topic])
    const { subtopologies, missingInternalTopics, problem } = found
    const result = {
      ...(problem && { statusCode: problem.status, statusDetail: problem.detail }),
      missing: missingInternalTopics.map((each) => creatableTopic(each)),
    }
    if (subtopologies === null) return result
    const tasks = [...subtopologies].map(([id, { taskCount }]) => [id, taskCount])
    const described = describeTopology(topology, { ...found, problem: null })
    return { ...result, tasks: Object.fromEntries(tasks), described }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    const isUnknown = error.code === ErrorCode.UNKNOWN_SERVER_ERROR
    return { errorCode: error.code, message: isUnknown ? null : error.message }
  }
}

const creatableTopic = ({ name, partitionCount, replicationFactor, configs }: InternalTopic) => ({
  name,
  numPartitions: partitionCount,
  replicationFactor: replicationFactor || -1,
  assignments: [],
  configs: [...configs].map(([name, value]) => ({ name, value })),
})

export const assignWithSamsa: Assign = ({ members, subtopologies, numStandbyReplicas }) => {
  const byId = new Map(members.map((member) => [member.memberId, taskMember(member)]))
  // Kafka keeps them in a hash map.
  const inOrder = textsInHashOrder(byId.keys()).map((id) => [id, byId.get(id)!] as const)
  const assignment = stickyTaskAssignor.assign(
    { members: new Map(inOrder), configs: { numStandbyReplicas } },
    new Map(Object.entries(subtopologies).sort(([a], [b]) => (a < b ? -1 : 1))),
  )
  return Object.fromEntries(
    [...assignment]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([memberId, { active, standby, warmup }]) => [
        memberId,
        { activeTasks: lists(active), standbyTasks: lists(standby), warmupTasks: lists(warmup) },
      ]),
  )
}

const taskMember = ({
  processId,
  activeTasks,
  standbyTasks,
  offsets = [],
}: GroupMember): TaskMember => ({
  processId,
  tasks: { active: taskIds(activeTasks), standby: taskIds(standbyTasks) },
  taskOffsets: offsets.map(([subtopologyId, partition, offset]) => ({
    subtopologyId,
    partition,
    offset: BigInt(offset),
  })),
})

const taskIds = (tasks: TaskLists): TaskIds =>
  new Map(Object.entries(tasks).map(([id, partitions]) => [id, new Set(partitions)]))

const lists = (tasks: TaskIds): TaskLists =>
  Object.fromEntries([...tasks].map(([id, partitions]) => [id, [...partitions]]))
