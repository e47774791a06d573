import { addRejection, type Rejections } from '../../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { HeartbeatRequest } from '../../../protocol/schema/heartbeat.ts'
import type { LeaveGroupRequest } from '../../../protocol/schema/leave-group.ts'
import type { SyncGroupRequest } from '../../../protocol/schema/sync-group.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic/classic-group.ts'
import type { LeaveResponse } from '../classic/leave.ts'
import type { SyncResponse } from '../classic/responses.ts'
import type { GroupServices } from '../group-services.ts'
import { MemberState } from '../modern/current-assignment.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import {
  type ClassicProtocolMember,
  type ConsumerGroupMember,
  usesClassicProtocol,
} from './consumer-group-member.ts'
import { encodeAssignment } from './embedded-protocol.ts'
import type { Fencing } from './fencing.ts'
import type { MemberTimeouts } from './timeouts.ts'

/**
 * Handles SyncGroup, Heartbeat and LeaveGroup from classic members of consumer groups (KIP-848
 * online migration). The member epoch serves as the generation, each member rebalances on its own,
 * and the coordinator computes the assignment instead of a leader.
 */
export class ClassicProtocolMembers {
  private readonly services: GroupServices
  private readonly timeouts: MemberTimeouts
  private readonly fencing: Fencing

  constructor(services: GroupServices, timeouts: MemberTimeouts, fencing: Fencing) {
    this.services = services
    this.timeouts = timeouts
    this.fencing = fencing
  }

  /**
   * Returns the member's current assignment.
   *
   * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION,
   *   INCONSISTENT_GROUP_PROTOCOL, REBALANCE_IN_PROGRESS
   */
  sync(group: ConsumerGroup, request: SyncGroupRequest): Outcome<SyncResponse> {
    const { protocolType, protocolName } = request
    const member = requireClassicMember(group, request)
    requireGeneration(member, request.generationId)
    requireProtocol(member, protocolType, protocolName)
    this.#requireNoRebalance(group, member)
    const [{ metadata: subscription }] = protocolsOf(member)
    const { sessionTimeoutMs } = member.classicMemberMetadata
    return {
      records: [],
      response: {
        errorCode: ErrorCode.NONE,
        protocolType,
        protocolName,
        assignment: encodeAssignment(
          member.assignedPartitions,
          subscription,
          this.services.metadata,
        ),
      },
      completed: (error) => {
        if (error !== null) return
        this.timeouts.cancelSync(group.groupId, member.memberId)
        this.timeouts.restartSession(group.groupId, member.memberId, sessionTimeoutMs)
      },
    }
  }

  /**
   * Tells the member whether to rejoin, which is also how it learns to revoke partitions.
   *
   * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION
   */
  heartbeat(group: ConsumerGroup, request: HeartbeatRequest): Outcome<ErrorCode> {
    const member = requireClassicMember(group, request)
    requireGeneration(member, request.generationId)
    const { memberId, memberEpoch, state, classicMemberMetadata } = member
    this.timeouts.restartSession(group.groupId, memberId, classicMemberMetadata.sessionTimeoutMs)
    const mustRejoin =
      memberEpoch < group.assignmentEpoch ||
      state === MemberState.UNREVOKED_PARTITIONS ||
      (state === MemberState.UNRELEASED_PARTITIONS && !group.isWaitingOnUnreleased(member))
    if (mustRejoin) this.timeouts.scheduleJoin(group.groupId, member)
    const response = mustRejoin ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
    return { records: [], response }
  }

  /** Removes members of either protocol, since admin clients use LeaveGroup for both. */
  leave(
    context: Rejections,
    group: ConsumerGroup,
    members: LeaveGroupRequest['members'],
  ): Outcome<LeaveResponse> {
    const left = new Set<ConsumerGroupMember>()
    const results = members.map(({ memberId, groupInstanceId }) => {
      try {
        left.add(leavingMember(group, memberId, groupInstanceId))
        return { memberId, groupInstanceId, errorCode: ErrorCode.NONE }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        addRejection(context, error)
        return { memberId, groupInstanceId, errorCode: error.code }
      }
    })
    return {
      records: this.fencing.fence(group, [...left]),
      response: { errorCode: ErrorCode.NONE, members: results },
    }
  }

  /** @throws KafkaError REBALANCE_IN_PROGRESS if there is a newer assignment */
  #requireNoRebalance(group: ConsumerGroup, member: ClassicProtocolMember): void {
    if (group.assignmentEpoch <= member.memberEpoch) return
    if (member.state === MemberState.UNREVOKED_PARTITIONS) return
    this.timeouts.scheduleJoin(group.groupId, member)
    throw new KafkaError(
      ErrorCode.REBALANCE_IN_PROGRESS,
      `A new rebalance is triggered in group ${group.groupId} and member ${member.memberId} ` +
        'should rejoin to catch up.',
    )
  }
}

/** Returns the member's embedded protocols. The JoinGroup response named the first. */
function protocolsOf({ classicMemberMetadata }: ClassicProtocolMember) {
  const [first, ...rest] = classicMemberMetadata.supportedProtocols
  // A member cannot join without a protocol.
  return [first!, ...rest] as const
}

function requireClassicMember(
  group: ConsumerGroup,
  { memberId, groupInstanceId }: Pick<HeartbeatRequest, 'memberId' | 'groupInstanceId'>,
): ClassicProtocolMember {
  const member =
    groupInstanceId === null
      ? group.requireMember(memberId)
      : group.requireStaticMember(memberId, groupInstanceId)
  if (usesClassicProtocol(member)) return member
  throw new KafkaError(
    ErrorCode.UNKNOWN_MEMBER_ID,
    `Member ${memberId} does not use the classic protocol.`,
  )
}

function requireGeneration({ memberId, memberEpoch }: ConsumerGroupMember, generationId: number) {
  if (memberEpoch === generationId) return
  throw new KafkaError(
    ErrorCode.ILLEGAL_GENERATION,
    `The request generation id ${generationId} is not equal to the member epoch ${memberEpoch} ` +
      `of member ${memberId}.`,
  )
}

/** Checks the protocol that clients send since version 5 (KIP-559). */
function requireProtocol(
  member: ClassicProtocolMember,
  protocolType: string | null,
  protocolName: string | null,
): void {
  const [{ name }] = protocolsOf(member)
  if (protocolType !== null && protocolType !== CONSUMER_PROTOCOL_TYPE) {
    throw inconsistent(
      `The protocol type ${protocolType} from member ${member.memberId} request is not equal ` +
        `to the group protocol type ${CONSUMER_PROTOCOL_TYPE}.`,
    )
  }
  if (protocolName !== null && protocolName !== name) {
    throw inconsistent(
      `The protocol name ${protocolName} from member ${member.memberId} request is not equal ` +
        `to the protocol name ${name} returned in the join response.`,
    )
  }
}

export function inconsistent(message: string): KafkaError {
  return new KafkaError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, message)
}

function leavingMember(
  group: ConsumerGroup,
  memberId: string,
  groupInstanceId: string | null,
): ConsumerGroupMember {
  if (groupInstanceId === null) return group.requireMember(memberId)
  const current = memberId === '' ? group.staticMembers.get(groupInstanceId) : memberId
  return group.requireStaticMember(current ?? memberId, groupInstanceId)
}
