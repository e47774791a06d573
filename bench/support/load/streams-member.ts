import { StreamsGroupHeartbeatRequest } from '../../../src/protocol/schema/streams-group-heartbeat.ts'
import { REBALANCE_TIMEOUT_MS } from './group-member.ts'
import { countPartitions, type HeartbeatProtocol } from './heartbeat-member.ts'

/** The heartbeat of streams groups (KIP-1071), with one subtopology that reads the topic. */
export const streamsHeartbeat: HeartbeatProtocol = {
  message: StreamsGroupHeartbeatRequest as never,
  version: 0,
  always: { endpointInformationEpoch: 0 },
  joining: ({ topic }, memberId) => ({
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    processId: memberId,
    clientTags: [],
    topology: topologyOf(topic),
    ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
  }),
  assignmentIn: ({ activeTasks, standbyTasks, warmupTasks }) =>
    activeTasks === null ? undefined : { activeTasks, standbyTasks, warmupTasks },
  count: ({ activeTasks }) => countPartitions(activeTasks),
}

function topologyOf(topic: string) {
  const nothing = {
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }
  return { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: [topic], ...nothing }] }
}
