import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { StreamsGroupHeartbeatRequest } from '../../../protocol/schema/streams-group-heartbeat.ts'
import { JOINING_MEMBER_EPOCH, LEAVING_STATIC_MEMBER_EPOCH } from '../modern/modern-member.ts'
import { invalidRequest, requireNotBlank } from '../modern/request-validation.ts'

const UNCHANGED = -1

/**
 * Performs the checks that do not depend on group state, and rejects the KIP-1071 features that
 * Kafka 4.4 does not support yet (Kafka's
 * `GroupCoordinatorService.throwIfStreamsGroupHeartbeatRequestIsInvalid`).
 *
 * @throws KafkaError INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY
 */
export function requireValidStreamsHeartbeat(request: StreamsGroupHeartbeatRequest): void {
  requireSupported(request)
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks } = request
  requireNotBlank(request.memberId, 'MemberId')
  requireNotBlank(request.groupId, 'GroupId')
  requireNotBlank(request.instanceId, 'InstanceId')
  requireNotBlank(request.rackId, 'RackId')
  if (memberEpoch === JOINING_MEMBER_EPOCH) requireComplete(request)
  else if (memberEpoch === LEAVING_STATIC_MEMBER_EPOCH) {
    if (request.instanceId === null) throw invalidRequest("InstanceId can't be null.")
  } else if (memberEpoch < LEAVING_STATIC_MEMBER_EPOCH) {
    throw invalidRequest(`MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`)
  }
  const owned = [activeTasks, standbyTasks, warmupTasks]
  if (owned.includes(null) && owned.some((tasks) => tasks !== null)) {
    throw invalidRequest('If one task-type is non-null, all must be non-null.')
  }
  if (memberEpoch !== JOINING_MEMBER_EPOCH && request.topology !== null) {
    throw invalidRequest('Topology can only be provided when (re-)joining.')
  }
}

function requireSupported({ topology }: StreamsGroupHeartbeatRequest): void {
  if (topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0)) {
    throw invalidRequest('Regular expressions for source topics are not supported yet.')
  }
}

/** A joining member must send all its fields and own no tasks. */
function requireComplete(request: StreamsGroupHeartbeatRequest): void {
  if (request.rebalanceTimeoutMs === UNCHANGED) {
    throw invalidRequest('RebalanceTimeoutMs must be provided in first request.')
  }
  if (request.activeTasks?.length !== 0) {
    throw invalidRequest('ActiveTasks must be empty when (re-)joining.')
  }
  if (request.standbyTasks?.length !== 0) {
    throw invalidRequest('StandbyTasks must be empty when (re-)joining.')
  }
  if (request.warmupTasks?.length !== 0) {
    throw invalidRequest('WarmupTasks must be empty when (re-)joining.')
  }
  if (request.topology === null) {
    throw invalidRequest('Topology must be non-null when (re-)joining.')
  }
  for (const { stateChangelogTopics } of request.topology.subtopologies) {
    const withPartitions = stateChangelogTopics.find(({ partitions }) => partitions !== 0)
    if (withPartitions === undefined) continue
    const { name, partitions } = withPartitions
    throw new KafkaError(
      ErrorCode.STREAMS_INVALID_TOPOLOGY,
      `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`,
    )
  }
}
