import { addReason, addRejection, type Rejections } from '../../../network/rejections.ts'
import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { fieldReason } from '../../../protocol/rejection.ts'
import type { LeaveGroupRequest, LeaveGroupResponse } from '../../../protocol/schema/leave-group.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import type { GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { Rebalance } from './rebalance.ts'
import { UNKNOWN_MEMBER_ID } from './responses.ts'
import type { MemberSessions } from './sessions.ts'

export type LeaveResponse = Input<typeof LeaveGroupResponse>
type MemberIdentity = LeaveGroupRequest['members'][number]

/** LeaveGroup for one or more members (Kafka's `GroupMetadataManager.classicGroupLeave`). */
export class LeaveGroup {
  private readonly services: GroupServices
  private readonly sessions: MemberSessions
  private readonly rebalance: Rebalance

  constructor(services: GroupServices, sessions: MemberSessions, rebalance: Rebalance) {
    this.services = services
    this.sessions = sessions
    this.rebalance = rebalance
  }

  /** @throws KafkaError UNKNOWN_MEMBER_ID if the group does not exist */
  run(
    context: Rejections,
    groupId: string,
    members: readonly MemberIdentity[],
  ): Outcome<LeaveResponse> {
    const group = this.services.groups.get(groupId)
    if (group === undefined) throw this.services.groups.notClassic(groupId)
    const results = members.map((leaving) => ({
      memberId: leaving.memberId,
      groupInstanceId: leaving.groupInstanceId,
      errorCode: this.#remove(context, group, leaving),
    }))
    const left = results.filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    const ids = left.map(({ memberId, groupInstanceId }) => memberId || groupInstanceId)
    return {
      records: left.length === 0 ? [] : this.#maybeRebalance(group, `${ids.join(', ')} left`),
      response: { errorCode: ErrorCode.NONE, members: results },
    }
  }

  #maybeRebalance(group: ClassicGroup, reason: string): readonly CoordinatorRecord[] {
    return group.state === 'Empty' ? [] : this.rebalance.prepareOrCompleteJoin(group, reason)
  }

  #remove(context: Rejections, group: ClassicGroup, leaving: MemberIdentity): ErrorCode {
    const { groupInstanceId } = leaving
    let { memberId } = leaving
    if (memberId === UNKNOWN_MEMBER_ID) {
      // An admin client removes a static member by its instance id, which is stable.
      const current = groupInstanceId === null ? undefined : group.staticMemberId(groupInstanceId)
      if (current === undefined) {
        const reason = fieldReason(
          'groupInstanceId',
          'that of a member if memberId is empty',
          groupInstanceId,
        )
        return addReason(context, ErrorCode.UNKNOWN_MEMBER_ID, reason)
      }
      memberId = current
    } else if (group.pendingJoins.has(memberId)) {
      group.remove(memberId)
      this.sessions.cancel(group, memberId)
      return ErrorCode.NONE
    }
    try {
      const member = group.requireMember(memberId, groupInstanceId)
      this.rebalance.removeMember(group, member, 'a LeaveGroup request named it')
      return ErrorCode.NONE
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      addRejection(context, error)
      return error.code
    }
  }
}
