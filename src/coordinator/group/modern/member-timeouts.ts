import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import {
  EMPTY_OUTCOME,
  type Operation,
  type Outcome,
  type TimerId,
} from '../../runtime/state-machine.ts'
import type { GroupServices } from '../group-services.ts'
import { MemberState } from './current-assignment.ts'
import type { GroupSettings } from './group-settings.ts'
import type { ModernGroup } from './modern-group.ts'
import type { ModernMember } from './modern-member.ts'

/** Delay before retrying to fence a member after the append failed. */
const RETRY_BACKOFF_MS = 500

export interface MemberTimer {
  /** A member has at most one timer per name. */
  readonly name: string
  readonly groupId: string
  readonly memberId: string
}

export interface MemberTimeout extends MemberTimer {
  readonly clock: Clock
  readonly delayMs: number
  /** The reason for fencing the member, for the log and its later requests. */
  readonly reason: string
  /** Confirms that the timeout still applies. Defaults to true. */
  readonly isDue?: () => boolean
}

/**
 * Timers that fence the members of one group type. Soft state, restarted when groups are loaded.
 */
export class MemberTimers {
  private readonly services: GroupServices
  private readonly kind: string
  private readonly fence: (
    groupId: string,
    memberId: string,
  ) => readonly CoordinatorRecord[] | undefined

  /**
   * @param kind the group type, which keeps the timers of different types apart
   * @param fence returns the records that remove a member, or undefined if it no longer exists
   */
  constructor(
    services: GroupServices,
    kind: string,
    fence: (groupId: string, memberId: string) => readonly CoordinatorRecord[] | undefined,
  ) {
    this.services = services
    this.kind = kind
    this.fence = fence
  }

  /** Starts or restarts a timer. */
  set(timeout: MemberTimeout): void {
    const { clock, delayMs } = timeout
    this.services.context.timers.set(this.#idOf(timeout), clock, delayMs, this.#expiry(timeout))
  }

  /** Starts or restarts a member's session timer. */
  restartSession(groupId: string, memberId: string, delayMs: number): void {
    const clock = this.services.clocks.logical
    const name = 'session'
    const id = this.#idOf({ name, groupId, memberId })
    if (this.services.context.timers.postpone(id, clock, delayMs)) return
    this.set({ name, groupId, memberId, clock, delayMs, reason: 'its session timed out' })
  }

  has(timer: MemberTimer): boolean {
    return this.services.context.timers.has(this.#idOf(timer))
  }

  cancel(timer: MemberTimer): void {
    this.services.context.timers.cancel(this.#idOf(timer))
  }

  /** Ends the session of a removed member, and releases its connections. */
  cancelSession(groupId: string, memberId: string): void {
    this.cancel({ name: 'session', groupId, memberId })
    this.services.connections.release(groupId, memberId)
  }

  #expiry(timeout: MemberTimeout): Operation<void> {
    const expire = (): Outcome<void> =>
      timeout.isDue?.() === false ? EMPTY_OUTCOME : this.#fence(timeout, expire)
    return expire
  }

  #fence(timeout: MemberTimeout, operation: Operation<void>): Outcome<void> {
    const { groupId, memberId, reason } = timeout
    const records = this.fence(groupId, memberId)
    if (records === undefined) return EMPTY_OUTCOME
    const { consumer, share, streams } = this.services.groups
    const group = consumer.get(groupId) ?? share.get(groupId) ?? streams.get(groupId)
    group?.departures.add(memberId, reason)
    this.services.logger.info({ groupId, memberId }, `fenced a group member because ${reason}`)
    if (timeout.name === 'session')
      this.services.connections.sessionExpired(groupId, memberId, timeout.delayMs)
    return {
      records,
      response: undefined,
      completed: (error) => this.#retry(error, this.#idOf(timeout), operation),
    }
  }

  #retry(error: KafkaError | null, id: TimerId, operation: Operation<void>): void {
    if (error === null || error.code === ErrorCode.NOT_COORDINATOR) return
    const { clocks, context } = this.services
    if (context.timers.has(id)) return
    context.timers.set(id, clocks.pacing, RETRY_BACKOFF_MS, operation)
  }

  #idOf({ name, groupId, memberId }: MemberTimer): TimerId {
    return { kind: this.kind, name, key: groupId, memberId }
  }
}

/** A member that must revoke partitions before others receive them. */
export interface RevokingMember extends ModernMember {
  readonly state: MemberState
  readonly rebalanceTimeoutMs: number
}

/** Looks up and removes the members of one group type. */
export interface TimedMembers<Member> {
  /** The group type. It keeps the timers of different types with the same group id apart. */
  readonly kind: string
  readonly member: (groupId: string, memberId: string) => Member | undefined
  /** Returns the records that remove a member. */
  readonly fence: (groupId: string, member: Member) => readonly CoordinatorRecord[]
}

/** The session and rebalance timeouts of members. */
export class MemberTimeouts<Member extends RevokingMember> {
  protected readonly timers: MemberTimers
  private readonly services: GroupServices
  private readonly settings: GroupSettings
  private readonly members: TimedMembers<Member>

  constructor(services: GroupServices, settings: GroupSettings, members: TimedMembers<Member>) {
    this.services = services
    this.settings = settings
    this.members = members
    this.timers = new MemberTimers(services, members.kind, (groupId, memberId) => {
      const member = members.member(groupId, memberId)
      return member && members.fence(groupId, member)
    })
  }

  /** Starts the timers of a newly loaded group's members. */
  onLoaded(group: ModernGroup<Member>): void {
    for (const member of group.members.values()) {
      this.restartSession(group.groupId, member.memberId)
      this.afterReconciliation(group.groupId, member, member)
    }
  }

  /**
   * Restarts a member's session timer.
   *
   * @param delayMs a classic member's own session timeout; other members use the group's
   */
  restartSession(
    groupId: string,
    memberId: string,
    delayMs = this.settings.sessionTimeoutMs(groupId),
  ): void {
    this.timers.restartSession(groupId, memberId, delayMs)
  }

  /**
   * Starts or cancels the rebalance timeout, within which a member must revoke partitions.
   *
   * @param before the member before reconciliation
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
      // Revocation takes a real client real time.
      clock: this.services.clocks.pacing,
      delayMs: rebalanceTimeoutMs,
      reason: `it did not acknowledge a revocation in epoch ${memberEpoch} within its rebalance timeout of ${rebalanceTimeoutMs} ms`,
      isDue: () => {
        const current = this.members.member(groupId, memberId)
        // The record that started the revocation may not have been written.
        const isRevoking = current?.state === MemberState.UNREVOKED_PARTITIONS
        return isRevoking && current.memberEpoch === memberEpoch
      },
    })
  }

  /** Cancels the timers of a removed member. */
  cancelAll(groupId: string, memberId: string): void {
    this.timers.cancelSession(groupId, memberId)
    this.timers.cancel({ name: 'rebalance', groupId, memberId })
  }
}
