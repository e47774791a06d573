import { decodeAssignment } from '../../../../protocol/consumer-protocol.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../../protocol/errors.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { describeConsumerGroup } from '../../../admin/groups.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { ToolError } from '../options.ts'

export interface Member {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly assignment: readonly TopicPartition[]
  /** These exist only with the consumer protocol (KIP-848). */
  readonly targetAssignment?: readonly TopicPartition[]
  readonly memberEpoch?: number
  /** 0 for a member that still uses the classic protocol, otherwise 1. */
  readonly memberType?: number
}

export interface Group {
  readonly groupId: string
  readonly groupState: string
  readonly assignorName: string
  readonly members: readonly Member[]
  readonly groupEpoch?: number
  readonly assignmentEpoch?: number
}

/** A failure that Kafka's tool reports on stdout, with exit code 0. */
export class GroupCommandError extends ToolError {}

/** Describes a classic or consumer group. @throws KafkaError GROUP_ID_NOT_FOUND */
export async function describeGroup(brokers: ClusterClient, groupId: string): Promise<Group> {
  const found = await describeConsumerGroup(brokers.coordinator('group', groupId), groupId)
  if ('consumer' in found) {
    const modern = found.consumer
    const partitionsOf = ({ topicPartitions }: (typeof modern.members)[number]['assignment']) =>
      topicPartitions.flatMap(({ topicName: topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      )
    const members = modern.members.map((member) => ({
      ...member,
      assignment: partitionsOf(member.assignment),
      targetAssignment: partitionsOf(member.targetAssignment),
    }))
    return { ...modern, members }
  }
  const { errorCode, errorMessage, groupState, protocolType, protocolData, members } = found.classic
  requireNone(errorCode, errorMessage)
  if (groupState === 'Dead') {
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`)
  }
  if (protocolType !== '' && protocolType !== 'consumer') {
    throw new GroupCommandError(`GroupId ${groupId} is not a consumer group (${protocolType}).`)
  }
  return {
    groupId,
    groupState,
    assignorName: protocolData,
    members: members.map(({ groupInstanceId, memberAssignment, ...member }) => ({
      ...member,
      instanceId: groupInstanceId,
      assignment: classicAssignment(memberAssignment),
    })),
  }
}

function classicAssignment(bytes: Buffer): TopicPartition[] {
  if (bytes.length === 0) return []
  return decodeAssignment(bytes).assignedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
