import { ConsumerGroupHeartbeatRequest } from '../../../src/protocol/schema/consumer-group-heartbeat.ts'
import { REBALANCE_TIMEOUT_MS } from './group-member.ts'
import { countPartitions, type HeartbeatProtocol } from './heartbeat-member.ts'

/** The heartbeat of consumer groups (KIP-848). */
export const consumerHeartbeat: HeartbeatProtocol = {
  message: ConsumerGroupHeartbeatRequest as never,
  version: 1,
  joining: ({ topic }) => ({
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    subscribedTopicNames: [topic],
    topicPartitions: [],
  }),
  assignmentIn: ({ assignment }) =>
    assignment === null ? undefined : { topicPartitions: assignment.topicPartitions },
  count: ({ topicPartitions }) => countPartitions(topicPartitions),
}
