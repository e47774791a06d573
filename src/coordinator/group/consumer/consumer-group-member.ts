import type {
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataValue,
} from '../../../protocol/schema/consumer-group-records.ts'
import { sameSet } from '../modern/collections.ts'
import {
  type EpochAssignment,
  MemberState,
  NO_PARTITIONS,
  type ReconciledMember,
  sameAssignment,
} from '../modern/current-assignment.ts'
import { JOINING_MEMBER_EPOCH, type SubscribingMember } from '../modern/modern-member.ts'
import type { CommitRules } from '../modern/offset-validation.ts'

/** The stored metadata of a member that uses the classic protocol. */
export type ClassicMemberMetadata = NonNullable<
  ConsumerGroupMemberMetadataValue['classicMemberMetadata']
>

/** A member of a consumer group (Kafka's `ConsumerGroupMember`). */
export interface ConsumerGroupMember extends SubscribingMember, ReconciledMember {
  readonly rebalanceTimeoutMs: number
  /** Null if the member has no preference. */
  readonly serverAssignorName: string | null
  /** Null if the member uses the consumer protocol. */
  readonly classicMemberMetadata: ClassicMemberMetadata | null
}

/** A consumer group member that uses the classic protocol. */
export type ClassicProtocolMember = ConsumerGroupMember & {
  readonly classicMemberMetadata: ClassicMemberMetadata
}

export function usesClassicProtocol(member: ConsumerGroupMember): member is ClassicProtocolMember {
  return member.classicMemberMetadata !== null
}

export function newMember(memberId: string): ConsumerGroupMember {
  return {
    memberId,
    memberEpoch: JOINING_MEMBER_EPOCH,
    previousMemberEpoch: -1,
    state: MemberState.STABLE,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: new Set(),
    subscribedTopicRegex: '',
    serverAssignorName: null,
    assignedPartitions: NO_PARTITIONS,
    partitionsPendingRevocation: NO_PARTITIONS,
    classicMemberMetadata: null,
  }
}

/** Checks whether the member has reached its target assignment. */
export function isReconciledTo(
  { state, memberEpoch }: ConsumerGroupMember,
  targetAssignmentEpoch: number,
): boolean {
  return state === MemberState.STABLE && memberEpoch === targetAssignmentEpoch
}

// Members are copied field by field, because `...member` takes 40 times as long (about 1 µs).
export function withSubscription(
  member: ConsumerGroupMember,
  value: ConsumerGroupMemberMetadataValue,
): ConsumerGroupMember {
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    previousMemberEpoch: member.previousMemberEpoch,
    state: member.state,
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    subscribedTopicNames: new Set(value.subscribedTopicNames),
    subscribedTopicRegex: value.subscribedTopicRegex,
    serverAssignorName: value.serverAssignor,
    assignedPartitions: member.assignedPartitions,
    partitionsPendingRevocation: member.partitionsPendingRevocation,
    classicMemberMetadata: value.classicMemberMetadata,
  }
}

export function withCurrentAssignment(
  member: ConsumerGroupMember,
  value: ConsumerGroupCurrentMemberAssignmentValue,
): ConsumerGroupMember {
  return {
    memberId: member.memberId,
    memberEpoch: value.memberEpoch,
    previousMemberEpoch: value.previousMemberEpoch,
    state: memberStateOf(value.state),
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    subscribedTopicNames: member.subscribedTopicNames,
    subscribedTopicRegex: member.subscribedTopicRegex,
    serverAssignorName: member.serverAssignorName,
    assignedPartitions: assignmentOf(value.assignedPartitions, value.memberEpoch),
    partitionsPendingRevocation: assignmentOf(value.partitionsPendingRevocation, value.memberEpoch),
    classicMemberMetadata: member.classicMemberMetadata,
  }
}

const MEMBER_STATES: ReadonlySet<number> = new Set(Object.values(MemberState))

function memberStateOf(value: number): MemberState {
  return MEMBER_STATES.has(value) ? (value as MemberState) : MemberState.UNKNOWN
}

/** Records before Kafka 4.3 have no assignment epochs, so the member epoch is used. */
function assignmentOf(
  topics: ConsumerGroupCurrentMemberAssignmentValue['assignedPartitions'],
  memberEpoch: number,
): EpochAssignment {
  if (topics.length === 0) return NO_PARTITIONS
  const assignment = new Map<string, ReadonlyMap<number, number>>()
  for (const { topicId, partitions, assignmentEpochs } of topics) {
    const written = assignmentEpochs?.length === partitions.length ? assignmentEpochs : undefined
    const epochs = new Map<number, number>()
    partitions.forEach((partition, index) => {
      epochs.set(partition, written?.[index] ?? Math.max(memberEpoch, 0))
    })
    assignment.set(topicId, epochs)
  }
  return assignment
}

export function sameMember(a: ConsumerGroupMember, b: ConsumerGroupMember): boolean {
  if (a === b) return true
  return (
    a.memberId === b.memberId &&
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    a.state === b.state &&
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    sameSet(a.subscribedTopicNames, b.subscribedTopicNames) &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.serverAssignorName === b.serverAssignorName &&
    sameAssignment(a.assignedPartitions, b.assignedPartitions) &&
    sameAssignment(a.partitionsPendingRevocation, b.partitionsPendingRevocation) &&
    sameClassicMetadata(a.classicMemberMetadata, b.classicMemberMetadata)
  )
}

function sameClassicMetadata(
  a: ClassicMemberMetadata | null,
  b: ClassicMemberMetadata | null,
): boolean {
  if (a === b) return true
  if (a === null || b === null || a.sessionTimeoutMs !== b.sessionTimeoutMs) return false
  const { supportedProtocols } = a
  return (
    supportedProtocols.length === b.supportedProtocols.length &&
    supportedProtocols.every(({ name, metadata }, index) => {
      const other = b.supportedProtocols[index]
      return other?.name === name && metadata.equals(other.metadata)
    })
  )
}

/** The offset commit rules of consumer groups. */
export const consumerCommitRules: CommitRules<ConsumerGroupMember> = {
  hasEpochs: (member) => !usesClassicProtocol(member),
  assignedAt: ({ assignedPartitions, partitionsPendingRevocation }, _, topicId, partition) =>
    assignedPartitions.get(topicId)?.get(partition) ??
    partitionsPendingRevocation.get(topicId)?.get(partition),
}
