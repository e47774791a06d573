import type { GroupServices } from '../group-services.ts'
import type { GroupSettings } from '../modern/group-settings.ts'
import { MemberTimeouts as ModernTimeouts } from '../modern/member-timeouts.ts'
import type { ConsumerGroupMember } from './consumer-group-member.ts'
import type { Fencing } from './fencing.ts'

/** Consumer group member timeouts, including the join and sync timeouts of classic members. */
export class MemberTimeouts extends ModernTimeouts<ConsumerGroupMember> {
  private readonly groupServices: GroupServices

  constructor(groupServices: GroupServices, settings: GroupSettings, fencing: Fencing) {
    const { groups } = groupServices
    super(groupServices, settings, {
      kind: 'consumer',
      member: (groupId, memberId) => groups.consumer.get(groupId)?.member(memberId),
      fence: (groupId, member) => fencing.fence(groups.consumer.get(groupId)!, [member]),
    })
    this.groupServices = groupServices
  }

  /** Gives a classic member its rebalance timeout to rejoin. */
  scheduleJoin(groupId: string, member: ConsumerGroupMember): void {
    const { memberId } = member
    if (this.timers.has({ name: 'join', groupId, memberId })) return
    this.#scheduleClassic('join', groupId, member, 'it did not rejoin within the rebalance timeout')
  }

  cancelJoin(groupId: string, memberId: string): void {
    this.timers.cancel({ name: 'join', groupId, memberId })
  }

  /** Gives a classic member that has joined its rebalance timeout to send SyncGroup. */
  scheduleSync(groupId: string, member: ConsumerGroupMember): void {
    this.#scheduleClassic('sync', groupId, member, 'it did not sync within the rebalance timeout')
  }

  cancelSync(groupId: string, memberId: string): void {
    this.timers.cancel({ name: 'sync', groupId, memberId })
  }

  override cancelAll(groupId: string, memberId: string): void {
    super.cancelAll(groupId, memberId)
    this.cancelJoin(groupId, memberId)
    this.cancelSync(groupId, memberId)
  }

  #scheduleClassic(
    name: string,
    groupId: string,
    { memberId, rebalanceTimeoutMs: delayMs }: ConsumerGroupMember,
    reason: string,
  ): void {
    const clock = this.groupServices.clocks.pacing
    this.timers.set({ name, groupId, memberId, clock, delayMs, reason })
  }
}
