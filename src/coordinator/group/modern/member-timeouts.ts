import type { CoordinatorRecord } from '../../runtime/record.js'
import type { GroupServices } from '../group-services.js'
import { MemberState } from './current-assignment.js'
import type { GroupSettings } from './group-settings.js'
import { MemberTimers } from './member-timers.js'
import type { ModernGroup } from './modern-group.js'
import type { ModernMember } from './modern-member.js'

/** A member that has to give up what it has before others get it. */
export interface RevokingMember extends ModernMember {
  readonly state: MemberState
  readonly rebalanceTimeoutMs: number
}

/** Where members are, and how they are removed. */
export interface TimedMembers<Member> {
  /** Of the groups: whatever their ids, those of different kinds have timers of their own. */
  readonly kind: string
  readonly member: (groupId: string, memberId: string) => Member | undefined
  /** The records that remove a member. */
  readonly fence: (groupId: string, member: Member) => readonly CoordinatorRecord[]
}

/** What a member has no time for any more. */
export class MemberTimeouts<Member extends RevokingMember> {
  protected readonly timers: MemberTimers

  constructor(
    private readonly services: GroupServices,
    private readonly settings: GroupSettings,
    private readonly members: TimedMembers<Member>,
  ) {
    this.timers = new MemberTimers(services, members.kind, (groupId, memberId) => {
      const member = members.member(groupId, memberId)
      return member && members.fence(groupId, member)
    })
  }

  /** The group was loaded: its members have a session's time to report. */
  begin(group: ModernGroup<Member>): void {
    for (const member of group.members.values()) {
      this.beginSession(group.groupId, member.memberId)
      this.afterReconciliation(group.groupId, member, member)
    }
  }

  /**
   * A heartbeat begins a session anew.
   *
   * @param delayMs what a member of the classic protocol asks for; the others are told the group's
   */
  beginSession(
    groupId: string,
    memberId: string,
    delayMs = this.settings.sessionTimeoutMs(groupId),
  ): void {
    this.timers.beginSession(groupId, memberId, delayMs)
  }

  /**
   * A member that is to give up what it has has its rebalance timeout for that.
   *
   * @param before the member as it was
   */
  afterReconciliation(groupId: string, member: Member, before: Pick<Member, 'state'>): void {
    const { memberId, memberEpoch, rebalanceTimeoutMs } = member
    if (member.state !== MemberState.UNREVOKED_PARTITIONS) {
      if (before.state === MemberState.UNREVOKED_PARTITIONS) {
        this.timers.cancel({ name: 'rebalance', groupId, memberId })
      }
      return
    }
    this.timers.set({
      name: 'rebalance',
      groupId,
      memberId,
      // It is what a real client does with its records that takes so long.
      clock: this.services.clocks.pacing,
      delayMs: rebalanceTimeoutMs,
      why: `it has not come from epoch ${memberEpoch} to the next in ${rebalanceTimeoutMs} ms`,
      isDue: () => {
        const current = this.members.member(groupId, memberId)
        // What it was to be told may not have come to the log.
        const isRevoking = current?.state === MemberState.UNREVOKED_PARTITIONS
        return isRevoking && current.memberEpoch === memberEpoch
      },
    })
  }

  /** The member is gone from the log. */
  end(groupId: string, memberId: string): void {
    for (const name of ['session', 'rebalance']) this.timers.cancel({ name, groupId, memberId })
  }
}
