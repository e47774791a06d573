import { DecodeError } from '../../../protocol/codec/index.ts'
import { decodeAssignment, decodeSubscription } from '../../../protocol/consumer-protocol.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { groupTombstone } from '../group-records.ts'
import type { GroupServices } from '../group-services.ts'
import { type MemberAssignment, NO_TARGET } from '../modern/assignor.ts'
import { atEpoch, MemberState } from '../modern/current-assignment.ts'
import { ConsumerGroup } from './consumer-group.ts'
import { type ConsumerGroupMember, newMember } from './consumer-group-member.ts'
import { byTopicId } from './embedded-protocol.ts'
import { migrationPolicy } from './migration-policy.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberSubscriptionRecord,
  targetAssignmentMetadataRecord,
  targetAssignmentRecord,
} from './records.ts'
import type { MemberTimeouts } from './timeouts.ts'

/** The result of converting a classic group to a consumer group. */
export interface Upgraded {
  /** The group as it will be once the records are replayed. */
  readonly group: ConsumerGroup
  readonly records: readonly CoordinatorRecord[]
  /** Called after the commit. Tells members with pending classic requests to rejoin. */
  readonly completed: () => void
}

/**
 * Converts a classic group of consumers to a consumer group when the first consumer protocol member
 * joins (KIP-848, Kafka's `GroupMetadataManager.convertToConsumerGroup`). Existing members keep
 * their assignments and continue to use the classic protocol.
 */
export class Upgrade {
  private readonly services: GroupServices
  private readonly timeouts: MemberTimeouts

  constructor(services: GroupServices, timeouts: MemberTimeouts) {
    this.services = services
    this.timeouts = timeouts
  }

  /**
   * @throws KafkaError GROUP_ID_NOT_FOUND if the upgrade is not allowed or not possible,
   *   COORDINATOR_LOAD_IN_PROGRESS if an assignment is being written
   */
  run(classic: ClassicGroup): Upgraded {
    this.#requireUpgradable(classic)
    // The members are about to receive a new assignment, so the current one must not be converted.
    if (classic.isAssigning) throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    const group = this.#convert(classic)
    return {
      group,
      records: [groupTombstone(group.groupId), ...recordsOf(group)],
      completed: () => {
        for (const member of classic.members()) member.failPending(ErrorCode.REBALANCE_IN_PROGRESS)
        for (const { memberId, classicMemberMetadata } of group.members.values()) {
          const { sessionTimeoutMs } = classicMemberMetadata!
          this.timeouts.restartSession(group.groupId, memberId, sessionTimeoutMs)
        }
      },
    }
  }

  #requireUpgradable(classic: ClassicGroup): void {
    const { consumerGroupMigrationPolicy, consumer } = this.services.config
    if (!migrationPolicy(consumerGroupMigrationPolicy).allowsUpgrade) {
      throw cannotUpgrade(classic, 'online upgrade is disabled')
    }
    if (!classic.usesConsumerProtocol) {
      throw cannotUpgrade(classic, 'the group does not use the consumer embedded protocol')
    }
    if (classic.size > consumer.maxSize) {
      throw cannotUpgrade(classic, 'the group size exceeds the consumer group maximum size')
    }
  }

  #convert(classic: ClassicGroup): ConsumerGroup {
    const { groupId, generationId } = classic
    const group = new ConsumerGroup(groupId)
    group.groupEpoch = generationId
    group.assignmentEpoch = generationId
    try {
      for (const member of classic.members()) {
        const assignment = this.#assignmentOf(classic, member)
        group.targetAssignment.set(member.memberId, assignment)
        group.putMember(converted(classic, member, assignment))
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      throw cannotUpgrade(classic, 'the embedded consumer protocol is malformed')
    }
    group.metadataHash = this.services.topicHashes.ofGroup(group.subscribedTopicNames.keys())
    return group
  }

  #assignmentOf(classic: ClassicGroup, { assignment }: ClassicMember): MemberAssignment {
    if (assignment.length === 0) return NO_TARGET
    const { assignedPartitions, userData } = decodeAssignment(assignment)
    if (userData !== null && userData.length > 0) {
      throw cannotUpgrade(
        classic,
        'an unsupported custom assignor is in use. Please refer to the documentation ' +
          'or switch to a default assignor before re-attempting the upgrade',
      )
    }
    return byTopicId(assignedPartitions, this.services.metadata)
  }
}

function converted(
  { generationId, protocolName }: ClassicGroup,
  member: ClassicMember,
  assignment: MemberAssignment,
): ConsumerGroupMember {
  const { memberId, groupInstanceId, clientId, clientHost, rebalanceTimeoutMs } = member
  const { topics, rackId } = decodeSubscription(member.metadata(protocolName ?? ''))
  return {
    ...newMember(memberId),
    memberEpoch: generationId,
    previousMemberEpoch: generationId,
    state: MemberState.STABLE,
    instanceId: groupInstanceId,
    rackId: rackId || null,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    subscribedTopicNames: new Set(topics),
    assignedPartitions: atEpoch(assignment, generationId),
    classicMemberMetadata: {
      sessionTimeoutMs: member.sessionTimeoutMs,
      supportedProtocols: [...member.protocols],
    },
  }
}

/** Returns all records of a newly converted group. */
function recordsOf(group: ConsumerGroup): CoordinatorRecord[] {
  const { groupId, groupEpoch, metadataHash, assignmentEpoch, assignmentTimestampMs } = group
  const members = [...group.members.values()]
  return [
    ...members.map((member) => memberSubscriptionRecord(groupId, member)),
    groupEpochRecord(groupId, groupEpoch, metadataHash),
    ...members.map((member) =>
      targetAssignmentRecord(groupId, member.memberId, group.targetOf(member)),
    ),
    targetAssignmentMetadataRecord(groupId, assignmentEpoch, assignmentTimestampMs),
    ...members.map((member) => currentAssignmentRecord(groupId, member)),
  ]
}

function cannotUpgrade({ groupId }: ClassicGroup, reason: string): KafkaError {
  return new KafkaError(
    ErrorCode.GROUP_ID_NOT_FOUND,
    `Cannot upgrade classic group ${groupId} to consumer group because ${reason}.`,
  )
}
