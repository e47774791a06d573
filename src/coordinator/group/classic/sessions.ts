import type { Operation, TimerId } from '../../runtime/state-machine.ts'
import type { GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'

/**
 * Maximum time in ms that a new member waits to join. It cannot send heartbeats yet.
 * A client that is still alive will retry.
 */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000

/** Handles the expiry of a member's session. */
export type SessionExpiry = (group: ClassicGroup, memberId: string) => ReturnType<Operation<void>>

/** The session timers of classic group members. Each heartbeat restarts the member's timer. */
export class MemberSessions {
  private readonly services: GroupServices
  private readonly onExpired: SessionExpiry

  constructor(services: GroupServices, onExpired: SessionExpiry) {
    this.services = services
    this.onExpired = onExpired
  }

  restart(group: ClassicGroup, { memberId, sessionTimeoutMs }: ClassicMember): void {
    const { logical } = this.services.clocks
    this.#set(group, memberId, logical, sessionTimeoutMs)
  }

  /** Starts the timer for a member that has an id and must rejoin with it. */
  startPending(group: ClassicGroup, memberId: string, sessionTimeoutMs: number): void {
    this.#set(group, memberId, this.services.clocks.logical, sessionTimeoutMs)
  }

  /** Starts the timer for a new member whose JoinGroup is pending. */
  startJoining(group: ClassicGroup, { memberId }: ClassicMember): void {
    this.#set(group, memberId, this.services.clocks.pacing, NEW_MEMBER_JOIN_TIMEOUT_MS)
  }

  /** Ends the session of a removed member, and releases its connections. */
  cancel(group: ClassicGroup, memberId: string): void {
    this.services.context.timers.cancel(sessionTimer(group, memberId))
    this.services.connections.release(group.groupId, memberId)
  }

  #set(
    group: ClassicGroup,
    memberId: string,
    clock: GroupServices['clocks']['logical'],
    delayMs: number,
  ): void {
    this.services.context.timers.set(sessionTimer(group, memberId), clock, delayMs, () =>
      this.onExpired(group, memberId),
    )
  }
}

function sessionTimer({ groupId }: ClassicGroup, memberId: string): TimerId {
  return { kind: 'classic', name: 'session', key: groupId, memberId }
}
