import { ErrorCode } from '../../../protocol/errors.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import { EMPTY_OUTCOME, type Outcome, type TimerId } from '../../runtime/state-machine.ts'
import { groupRecord } from '../group-records.ts'
import type { GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { type JoinResponse, syncError } from './responses.ts'
import type { MemberSessions } from './sessions.ts'

export const NO_ASSIGNMENTS: ReadonlyMap<string, Buffer> = new Map()

const joinTimer = (key: string): TimerId => ({ kind: 'classic', name: 'join', key })
const syncTimer = (key: string): TimerId => ({ kind: 'classic', name: 'sync', key })

/**
 * Moves a classic group to its next generation: all members rejoin, late ones are removed, the
 * leader computes the assignment, and each member fetches its part.
 *
 * Methods return the records to append.
 */
export class Rebalance {
  private readonly services: GroupServices
  private readonly sessions: MemberSessions

  constructor(services: GroupServices, sessions: MemberSessions) {
    this.services = services
    this.sessions = sessions
  }

  /** Starts a rebalance after a membership change, or tries to complete the current one. */
  prepareOrCompleteJoin(group: ClassicGroup, reason: string): readonly CoordinatorRecord[] {
    return group.state === 'PreparingRebalance'
      ? this.maybeCompleteJoin(group)
      : this.prepare(group, reason)
  }

  prepare(group: ClassicGroup, reason: string): readonly CoordinatorRecord[] {
    const { clocks, logger, config } = this.services
    if (group.state === 'CompletingRebalance') {
      this.failSyncs(group, ErrorCode.REBALANCE_IN_PROGRESS)
    }
    this.endSyncPhase(group)
    const isInitial = group.state === 'Empty'
    group.transitionTo('PreparingRebalance', clocks.logical.now())
    logger.info(
      { groupId: group.groupId, generationId: group.generationId, reason },
      'preparing to rebalance a group',
    )
    if (!isInitial) return this.#completeJoinOrWait(group)
    // Wait for more members, since the first ones usually start together.
    const delayMs = config.groupInitialRebalanceDelayMs
    this.#delayInitial(group, delayMs, Math.max(group.rebalanceTimeoutMs - delayMs, 0))
    return []
  }

  /** Completes the join phase if all members have joined, except in the initial rebalance. */
  maybeCompleteJoin(group: ClassicGroup): readonly CoordinatorRecord[] {
    return group.previousState === 'Empty' ? [] : this.completeJoinIfAllJoined(group)
  }

  /** Completes the join phase if all members have joined, even in the initial rebalance. */
  completeJoinIfAllJoined(group: ClassicGroup): readonly CoordinatorRecord[] {
    if (group.state !== 'PreparingRebalance') return []
    return group.allMembersJoined ? this.completeJoin(group) : []
  }

  /** Starts the next generation with the members that have joined. */
  completeJoin(group: ClassicGroup): readonly CoordinatorRecord[] {
    const { clocks, context, logger } = this.services
    const { groupId } = group
    context.timers.cancel(joinTimer(groupId))
    for (const member of [...group.members()]) {
      // A static member stays in the group until its session expires.
      if (!member.isAwaitingJoin && !member.isStatic)
        this.removeMember(group, member, 'it did not rejoin before the rebalance ended')
    }
    if (!group.electJoinedLeader() && group.size > 0) {
      logger.warn({ groupId }, 'no member rejoined; waiting for session timeouts')
      this.#waitForJoins(group)
      return []
    }
    group.initNextGeneration(clocks.logical.now())
    const { generationId, size } = group
    logger.info({ groupId, generationId, members: size }, 'group started a new generation')
    if (size === 0) return [groupRecord(group, NO_ASSIGNMENTS)]
    this.#respondToJoins(group)
    this.#awaitSyncs(group)
    return []
  }

  /**
   * Removes a member. The caller triggers any resulting rebalance.
   *
   * @param cause completes "because"
   */
  removeMember(group: ClassicGroup, member: ClassicMember, cause: string): void {
    group.departures.add(member.memberId, cause)
    // If the client is still connected, this tells it to rejoin as a new member.
    member.failPending(ErrorCode.UNKNOWN_MEMBER_ID, '')
    this.sessions.cancel(group, member.memberId)
    group.remove(member.memberId)
  }

  /** Clears this generation's assignments and fails the pending SyncGroup requests. */
  failSyncs(group: ClassicGroup, error: ErrorCode): void {
    for (const member of group.members()) {
      member.clearAssignment()
      if (member.completeSync(syncError(error))) this.sessions.restart(group, member)
    }
  }

  /** Stops waiting for members that have not sent SyncGroup. */
  endSyncPhase(group: ClassicGroup): void {
    group.pendingSyncs.clear()
    this.services.context.timers.cancel(syncTimer(group.groupId))
  }

  /** Cancels all timers of a removed group. */
  cancelTimers(group: ClassicGroup): void {
    const { timers } = this.services.context
    timers.cancel(joinTimer(group.groupId))
    timers.cancel(syncTimer(group.groupId))
    for (const member of group.members()) this.sessions.cancel(group, member.memberId)
    for (const memberId of group.pendingJoins) this.sessions.cancel(group, memberId)
  }

  #completeJoinOrWait(group: ClassicGroup): readonly CoordinatorRecord[] {
    if (group.allMembersJoined) return this.completeJoin(group)
    this.#waitForJoins(group)
    return []
  }

  #waitForJoins(group: ClassicGroup): void {
    this.#setTimer(group, joinTimer(group.groupId), group.rebalanceTimeoutMs, () =>
      this.completeJoin(group),
    )
  }

  #delayInitial(group: ClassicGroup, delayMs: number, remainingMs: number): void {
    this.#setTimer(group, joinTimer(group.groupId), delayMs, () => {
      if (!group.newMemberAdded || remainingMs === 0) return this.completeJoin(group)
      group.newMemberAdded = false
      const nextDelayMs = Math.min(this.services.config.groupInitialRebalanceDelayMs, remainingMs)
      this.#delayInitial(group, nextDelayMs, Math.max(remainingMs - delayMs, 0))
      return []
    })
  }

  #respondToJoins(group: ClassicGroup): void {
    for (const member of group.members()) {
      member.completeJoin(joinResponse(group, member.memberId))
      this.sessions.restart(group, member)
      member.isNew = false
      group.pendingSyncs.add(member.memberId)
    }
  }

  #awaitSyncs(group: ClassicGroup): void {
    const { generationId } = group
    this.#setTimer(group, syncTimer(group.groupId), group.rebalanceTimeoutMs, () => {
      if (group.generationId !== generationId || group.pendingSyncs.size === 0) return []
      if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return []
      const absent = [...group.pendingSyncs]
      for (const memberId of absent) {
        const member = group.member(memberId)
        if (member !== undefined)
          this.removeMember(group, member, 'it sent no SyncGroup within the rebalance timeout')
      }
      return this.prepare(group, `${absent.join(', ')} did not send SyncGroup in time`)
    })
  }

  /** Uses the pacing clock, because real clients wait for these timers. */
  #setTimer(
    group: ClassicGroup,
    id: TimerId,
    delayMs: number,
    act: () => readonly CoordinatorRecord[],
  ): void {
    const { clocks, context, groups } = this.services
    context.timers.set(id, clocks.pacing, delayMs, (): Outcome<void> => {
      if (groups.get(group.groupId) !== group) return EMPTY_OUTCOME
      return { records: act(), response: undefined }
    })
  }
}

/** Builds a member's JoinGroup response. The leader's also lists all members. */
export function joinResponse(group: ClassicGroup, memberId: string): JoinResponse {
  return {
    errorCode: ErrorCode.NONE,
    generationId: group.generationId,
    protocolType: group.protocolType ?? null,
    protocolName: group.protocolName ?? null,
    leader: group.leaderId ?? '',
    skipAssignment: false,
    memberId,
    members: group.isLeader(memberId) ? group.joinedMembers() : [],
  }
}
