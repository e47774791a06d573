import type { NewRecord } from '../../metadata/record.ts'
import { LeaderRecoveryState, type PartitionImage, type TopicImage } from '../../metadata/topic.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../protocol/schema/alter-partition.ts'
import { toApiError } from '../api-error.ts'
import { requireBroker } from '../brokers/broker-heartbeat.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { acceptableLeader, isActive, leadershipRules } from './leadership.ts'
import { partitionAfter, partitionChange } from './partition-change.ts'

type TopicRequest = AlterPartitionRequest['topics'][number]
type PartitionRequest = TopicRequest['partitions'][number]
type PartitionResponse = AlterPartitionResponse['topics'][number]['partitions'][number]
type Replica = PartitionRequest['newIsrWithEpochs'][number]

/**
 * Applies the ISR changes that a leader requests (Kafka's
 * `ReplicationControlManager.alterPartition`).
 */
export function alterPartition(
  context: DecisionContext,
  request: AlterPartitionRequest,
): Decision<AlterPartitionResponse> {
  const respond = (errorCode: number, topics: AlterPartitionResponse['topics']) => ({
    errorCode,
    topics,
  })
  if (request.topics.length === 0) return { records: [], response: respond(ErrorCode.NONE, []) }
  try {
    requireBroker(context.image, request.brokerId, request.brokerEpoch)
  } catch (error) {
    return { records: [], response: respond(toApiError(error).errorCode, []) }
  }
  const records = new Map<PartitionImage, NewRecord>()
  const topics = request.topics.map(({ topicId, partitions }) => {
    const topic = context.image.topicsById.get(topicId)
    return {
      topicId,
      partitions: partitions.map((requested) =>
        topic
          ? alterOne(context, request.brokerId, topic, requested, records)
          : errorResponse(requested, ErrorCode.UNKNOWN_TOPIC_ID),
      ),
    }
  })
  return {
    records: [...records.values()],
    divisible: true,
    response: respond(ErrorCode.NONE, topics),
  }
}

function errorResponse({ partitionIndex }: PartitionRequest, errorCode: number): PartitionResponse {
  return {
    partitionIndex,
    errorCode,
    leaderId: 0,
    leaderEpoch: 0,
    isr: [],
    leaderRecoveryState: 0,
    partitionEpoch: 0,
  }
}

function alterOne(
  context: DecisionContext,
  leader: number,
  topic: TopicImage,
  requested: PartitionRequest,
  records: Map<PartitionImage, NewRecord>,
): PartitionResponse {
  const { image } = context
  const partition = topic.partitions.get(requested.partitionIndex)
  const isr = newIsr(requested)
  if (!partition) return errorResponse(requested, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const problem = validateIsrChange(context, leader, partition, requested, isr)
  if (problem !== ErrorCode.NONE) return errorResponse(requested, problem)
  // An earlier entry of this request has advanced the partition epoch.
  if (records.has(partition)) return errorResponse(requested, ErrorCode.INVALID_UPDATE_VERSION)
  const record = partitionChange({
    topicId: topic.id,
    partitionId: requested.partitionIndex,
    partition,
    isr: isr.map(({ brokerId }) => brokerId),
    leaderRecoveryState: requested.leaderRecoveryState,
    isAcceptableLeader: acceptableLeader(image, partition),
    ...leadershipRules(context, topic),
  })
  if (record) records.set(partition, record)
  const after = record ? partitionAfter(partition, record) : partition
  if (after.leader !== leader) return errorResponse(requested, ErrorCode.NEW_LEADER_ELECTED)
  return {
    partitionIndex: requested.partitionIndex,
    errorCode: ErrorCode.NONE,
    leaderId: after.leader,
    leaderEpoch: after.leaderEpoch,
    isr: [...after.isr],
    leaderRecoveryState: after.leaderRecoveryState,
    partitionEpoch: after.partitionEpoch,
  }
}

/** Returns the new ISR. Before version 3 it has no broker epochs; -1 skips the check (KIP-903). */
function newIsr({ newIsr: ids, newIsrWithEpochs }: PartitionRequest): readonly Replica[] {
  if (newIsrWithEpochs.length > 0) return newIsrWithEpochs
  return ids.map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
}

function validateIsrChange(
  context: DecisionContext,
  leader: number,
  partition: PartitionImage,
  requested: PartitionRequest,
  isr: readonly Replica[],
): ErrorCode {
  // If the broker has a newer epoch, this controller is no longer the active one.
  if (requested.leaderEpoch > partition.leaderEpoch) return ErrorCode.NOT_CONTROLLER
  if (requested.partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER
  if (requested.leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
  if (leader !== partition.leader) return ErrorCode.INVALID_REQUEST
  if (requested.partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION
  const ids = isr.map(({ brokerId }) => brokerId)
  const isLegal =
    new Set(ids).size === ids.length &&
    ids.every((id) => partition.replicas.includes(id)) &&
    ids.includes(leader)
  const isRecovering = requested.leaderRecoveryState === LeaderRecoveryState.RECOVERING
  const wasRecovered = partition.leaderRecoveryState === LeaderRecoveryState.RECOVERED
  if (!isLegal || (isRecovering && (ids.length > 1 || wasRecovered))) {
    return ErrorCode.INVALID_REQUEST
  }
  const isEligible = ({ brokerId, brokerEpoch }: Replica): boolean =>
    isActive(context.image, brokerId) &&
    (brokerEpoch === -1 || brokerEpoch === context.image.brokers.get(brokerId)?.epoch)
  return isr.every(isEligible) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA
}
