import type { Logger } from '../../env/logger.ts'
import type { Clocks } from '../../env/time/clock.ts'
import { isLibrdkafka } from '../../network/peer.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { evictOldest } from '../../util/evict-oldest.ts'
import {
  EMPTY_OUTCOME,
  type StateMachineContext,
  type TimerId,
  type TimerProgress,
} from '../runtime/state-machine.ts'
import { ClassicGroup } from './classic/classic-group.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import type { GroupCoordinatorConfig } from './group-config.ts'
import {
  ExpiredMembers,
  type GroupIncident,
  GroupIncidents,
  type MemberPeer,
} from './group-incidents.ts'
import type { AnyGroup, GroupStore } from './group-store.ts'
import { LEAVING_STATIC_MEMBER_EPOCH } from './modern/modern-member.ts'
import { ShareGroup } from './share/share-group.ts'

/** Time in ms that a member gets to reconnect before a warning names it. */
const WARNING_DELAY_MS = 1000
/** The same for a member that was loaded from the log. It exceeds the default heartbeat intervals. */
const LOADED_WARNING_DELAY_MS = 6000
/** Interval in ms between the checks of a rebalancing group, if members are removed. */
const CHECK_INTERVAL_MS = 50
/** Time in ms without removals after a removed member has proved to be alive. */
const SUSPENSION_MS = 60_000
/** Maximum number of removed member ids per group. The oldest is evicted. */
const MAX_REMOVED = 1000
/** The heartbeat interval as a fraction of the time since the last join. */
const HEARTBEAT_GROWTH = 0.1
/** The shortest wait in ms for a heartbeat's response that counts as a timeout of the client. */
const HEARTBEAT_TIMEOUT_MS = 50
/** Time in ms for librdkafka's first reconnection after such a timeout. */
const FIRST_RECONNECTION_MS = 3000
/** The same for later ones. Its backoff grows to 10 s. */
const LATER_RECONNECTION_MS = 12_000
const REBALANCING = ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']

export type { MemberPeer }

interface Services {
  readonly clocks: Clocks
  readonly logger: Logger
  readonly config: GroupCoordinatorConfig
  readonly context: StateMachineContext
  readonly groups: GroupStore
}

interface Member {
  /** The connection of the member's latest request, and its others that were open at that time. */
  readonly peers: Set<MemberPeer>
  hasWarned: boolean
  /** Whether its client has reconnected after the timeout of a heartbeat. */
  hasTimedOut: boolean
}

interface AwaitedMember {
  readonly memberId: string
  readonly disconnectedMs: number
  readonly session: TimerProgress
  readonly advice: string
}

class GroupConnections {
  readonly members = new Map<string, Member>()
  readonly removed = new Set<string>()
  hasReportedLoaded = false
  /** Whether a static member has returned since the last new member joined. */
  sparesStaticMembers = false
  suspendedUntilMs = Number.NEGATIVE_INFINITY
  lastJoinMs = Number.NEGATIVE_INFINITY
}

/**
 * Tracks the connections of one partition's group members, as soft state. If a join would wait for a
 * disconnected member, this expires its session (`samsa.group.disconnected.member.timeout.ms`) or
 * logs a warning.
 *
 * A closed connection does not prove that a client has exited: kafka-go reconnects in every
 * rebalance. A member therefore gets time to reconnect, and if a removed member returns, its group
 * falls back to session timeouts. Otherwise, its next join could remove another live member.
 *
 * Static members are expected to be absent, so one that returns removes no other.
 */
export class MemberConnections {
  readonly #groups = new WeakMap<AnyGroup, GroupConnections>()
  readonly incidents: GroupIncidents
  readonly expired: ExpiredMembers
  private readonly services: Services

  constructor(services: Services) {
    this.services = services
    this.incidents = new GroupIncidents(services.clocks.pacing, services.logger)
    this.expired = new ExpiredMembers(services.clocks.pacing)
  }

  incidentsOf(groupId: string): GroupIncident[] {
    const found = this.#find(groupId)
    return found === undefined ? [] : this.incidents.of(found.group)
  }

  has(groupId: string): boolean {
    return this.#find(groupId) !== undefined
  }

  /** Returns the disconnected members that a join waits for. */
  awaitedMembers(groupId: string): AwaitedMember[] {
    const found = this.#find(groupId)
    if (found === undefined) return []
    return [...found.state.members].flatMap(([memberId, { hasWarned }]) => {
      if (!hasWarned || !hasMember(found.group, memberId)) return []
      const session = this.services.context.timers.progress(sessionTimer(found.group, memberId))
      const disconnectedMs = this.disconnectedForMs(groupId, memberId) ?? 0
      return session ? { memberId, disconnectedMs, session, advice: this.#advice(found.state) } : []
    })
  }

  /** Reports an expired session if the member is still connected, or if a join has waited for it. */
  sessionExpired(groupId: string, memberId: string, timeoutMs: number): void {
    const found = this.#find(groupId)
    if (found === undefined) return
    const { group, state } = found
    const member = state.members.get(memberId)
    if (member === undefined || state.removed.has(memberId)) return
    if (!member.hasWarned && [...member.peers].every(({ hasEnded }) => hasEnded)) return
    const detail = member.hasWarned
      ? `Its client had disconnected, and the group waited for it. ${this.#advice(state)}`
      : 'Its client was still connected'
    const text = `The session of member ${memberId} in group ${groupId} expired: no heartbeat arrived within the session timeout of ${timeoutMs} ms. ${detail}`
    if (member.hasWarned) this.incidents.add(group, 'disconnected-member', text)
    else this.incidents.add(group, 'session-expired', text, memberId)
    const peer = [...member.peers].findLast(({ hasEnded }) => !hasEnded)
    if (peer !== undefined) this.expired.add({ groupId, memberId, timeoutMs, peer })
  }

  /** Releases the connections of a member that is no longer in its group. */
  release(groupId: string, memberId: string): void {
    this.#find(groupId)?.state.members.delete(memberId)
  }

  /**
   * Returns the time in ms since a member's client closed its last connection. Returns undefined if
   * it is connected, if the broker closed the connection, or if it has sent no request to this node.
   */
  disconnectedForMs(groupId: string, memberId: string): number | undefined {
    const member = this.#find(groupId)?.state.members.get(memberId)
    if (member === undefined) return undefined
    let closedMs = Number.NEGATIVE_INFINITY
    for (const peer of member.peers) {
      if (peer.clientClosedMs === undefined) return undefined
      closedMs = Math.max(closedMs, peer.clientClosedMs)
    }
    return this.#nowMs - closedMs
  }

  /** Records the connection of a member's request. */
  track(groupId: string, memberId: string, peer: MemberPeer): void {
    const found = this.#find(groupId)
    if (found === undefined) return
    const { group, state } = found
    if (!peer.hasEnded && state.removed.delete(memberId)) {
      state.suspendedUntilMs = this.#nowMs + SUSPENSION_MS
    }
    if (!hasMember(group, memberId)) return
    let member = state.members.get(memberId)
    if (member === undefined) {
      this.expired.joined(groupId, peer)
      member = { peers: new Set(), hasWarned: false, hasTimedOut: false }
      state.members.set(memberId, member)
    }
    for (const each of member.peers) {
      if (!each.hasEnded) continue
      if (each !== peer && mayHaveTimedOut(each)) member.hasTimedOut = true
      member.peers.delete(each)
    }
    member.peers.add(peer)
    member.hasWarned = false
  }

  /** Removes the members that are already overdue, because they could cause a join to be rejected. */
  beforeJoin(groupId: string, memberId: string, instanceId: string | null): void {
    const found = this.#find(groupId)
    if (found === undefined) return
    const { group, state } = found
    state.lastJoinMs = this.#nowMs
    const former = predecessor(group, instanceId)
    if (former !== undefined) state.sparesStaticMembers = true
    else if (!hasMember(group, memberId)) state.sparesStaticMembers = false
    const isRemoving = this.#isRemoving(state)
    // UNRELEASED_INSTANCE_ID is fatal for the successor, so this member gets no time to reconnect.
    if (former?.isBlocking && this.disconnectedForMs(groupId, former.memberId) !== undefined) {
      if (isRemoving) this.#remove(group, state, former.memberId)
      else this.#warn(group, state, former.memberId, true)
    }
    if (isRemoving) this.#check(groupId, former?.memberId)
  }

  /** Checks the group until its rebalance has completed. */
  afterJoin(groupId: string): void {
    const state = this.#find(groupId)?.state
    if (state === undefined) return
    state.lastJoinMs = this.#nowMs
    this.#scheduleCheck(groupId, state)
  }

  /** Shortens a heartbeat interval after a join (`samsa.group.join.heartbeat.interval.ms`). */
  heartbeatIntervalMs(groupId: string, configuredMs: number): number {
    const shortestMs = this.services.config.joinHeartbeatIntervalMs
    if (shortestMs < 0) return configuredMs
    const sinceJoinMs = this.#nowMs - (this.#find(groupId)?.state.lastJoinMs ?? this.#nowMs)
    return Math.min(
      configuredMs,
      Math.max(1, shortestMs, Math.ceil(sinceJoinMs * HEARTBEAT_GROWTH)),
    )
  }

  /**
   * Tests whether a member may have lost a response because of shortened heartbeat intervals.
   * librdkafka does not request its assignment again, so its group would not finish the rebalance.
   */
  mayLackAssignment(groupId: string, memberId: string): boolean {
    if (this.services.config.joinHeartbeatIntervalMs < 0) return false
    return this.#find(groupId)?.state.members.get(memberId)?.hasTimedOut ?? false
  }

  #scheduleCheck(groupId: string, state: GroupConnections): void {
    const { clocks, context } = this.services
    const id = { kind: 'group', name: 'connection check', key: groupId }
    if (state.members.size === 0 || context.timers.has(id)) return
    const delayMs = this.#isRemoving(state) ? CHECK_INTERVAL_MS : WARNING_DELAY_MS
    context.timers.set(id, clocks.pacing, delayMs, () => {
      if (this.#check(groupId)) this.#scheduleCheck(groupId, state)
      return EMPTY_OUTCOME
    })
  }

  /** @returns whether the group needs another check */
  #check(groupId: string, exceptMemberId?: string): boolean {
    const found = this.#find(groupId)
    if (found === undefined) return false
    const { group, state } = found
    const isWaiting = isRebalancing(group)
    const sinceJoinMs = this.#nowMs - state.lastJoinMs
    let mayReconnect = false
    for (const [memberId, member] of state.members) {
      const elapsedMs = this.disconnectedForMs(groupId, memberId)
      if (elapsedMs === undefined || memberId === exceptMemberId) continue
      // No join waits for a member that disconnected after the rebalance.
      if (!isWaiting && elapsedMs < sinceJoinMs) continue
      const isSpared = state.sparesStaticMembers && isStatic(group, memberId)
      const isRemoving = this.#isRemoving(state) && !isSpared
      const timeoutMs = isRemoving ? this.#reconnectionMs(member) : WARNING_DELAY_MS
      if (elapsedMs < timeoutMs) mayReconnect = true
      else if (isRemoving) this.#remove(group, state, memberId)
      // A share group is always stable, but assigns partitions to the disconnected member.
      else if (isWaiting || typeOf(group) === 'share') this.#warn(group, state, memberId)
    }
    if (isWaiting && sinceJoinMs >= LOADED_WARNING_DELAY_MS) this.#reportLoaded(group, state)
    return isWaiting || mayReconnect
  }

  /** Returns the time in ms that a disconnected member gets before its removal. */
  #reconnectionMs({ peers, hasTimedOut }: Member): number {
    const timeoutMs = this.services.config.disconnectedMemberTimeoutMs
    const timedOut = [...peers].filter(mayHaveTimedOut)
    if (timedOut.length === 0) return timeoutMs
    // A fault that holds heartbeats also hides the member's reconnections from the coordinator.
    if (timedOut.some((peer) => !peer.abandonedHeartbeat!.isQueued)) return Number.POSITIVE_INFINITY
    return Math.max(timeoutMs, hasTimedOut ? LATER_RECONNECTION_MS : FIRST_RECONNECTION_MS)
  }

  /** Reports the members that have sent no request since a restart or a change of the coordinator. */
  #reportLoaded(group: AnyGroup, state: GroupConnections): void {
    if (state.hasReportedLoaded) return
    state.hasReportedLoaded = true
    const members =
      group instanceof ClassicGroup
        ? [...group.members()].filter(({ isAwaitingJoin }) => !isAwaitingJoin)
        : [...group.members.values()]
    for (const { memberId } of members) {
      const session = this.services.context.timers.progress(sessionTimer(group, memberId))
      if (state.members.has(memberId) || session === undefined) continue
      const text = `${describeWait(group, memberId, session)}: it has sent no request since this broker loaded the group`
      this.incidents.add(group, 'absent-member', text, memberId)
    }
  }

  #remove(group: AnyGroup, { removed }: GroupConnections, memberId: string): void {
    const { context, logger } = this.services
    const session = sessionTimer(group, memberId)
    if (!context.timers.has(session)) return
    logger.info(
      { groupId: group.groupId, memberId },
      'expiring the session of a disconnected member',
    )
    // A pending request would count as a heartbeat.
    if (group instanceof ClassicGroup)
      group.member(memberId)?.failPending(ErrorCode.UNKNOWN_MEMBER_ID)
    context.timers.expire(session)
    evictOldest(removed.add(memberId), MAX_REMOVED)
  }

  #warn(group: AnyGroup, state: GroupConnections, memberId: string, isRejected = false): void {
    const { context, logger } = this.services
    const member = state.members.get(memberId)!
    const session = context.timers.progress(sessionTimer(group, memberId))
    const hasJoined = group instanceof ClassicGroup && group.member(memberId)?.isAwaitingJoin
    if (member.hasWarned || session === undefined || hasJoined) return
    member.hasWarned = true
    const rejection = isRejected
      ? 'Until then, it rejects a client with the same group.instance.id (UNRELEASED_INSTANCE_ID), which must be restarted. '
      : ''
    logger.warn(
      {},
      `${describeWait(group, memberId, session)}: its client has disconnected. ${rejection}${this.#advice(state)}`,
    )
  }

  #isRemoving({ suspendedUntilMs }: GroupConnections): boolean {
    return this.services.config.disconnectedMemberTimeoutMs >= 0 && this.#nowMs >= suspendedUntilMs
  }

  #advice(state: GroupConnections): string {
    if (this.services.config.disconnectedMemberTimeoutMs < 0)
      return 'In development, the profile fast (--profile fast) avoids this wait'
    return this.#isRemoving(state)
      ? 'It is not removed earlier, because it is a static member and no new member has joined'
      : 'It is not removed earlier, because another disconnected member of this group was still running'
  }

  get #nowMs(): number {
    return this.services.clocks.pacing.monotonicMs()
  }

  #find(groupId: string): { group: AnyGroup; state: GroupConnections } | undefined {
    const { groups } = this.services
    const group = groups.findWithOffsets(groupId) ?? groups.share.get(groupId)
    if (group === undefined) return undefined
    const state = this.#groups.getOrInsertComputed(group, () => new GroupConnections())
    return { group, state }
  }
}

/**
 * Tests whether a client may have closed its connection because a heartbeat was late. librdkafka uses
 * the heartbeat interval as the timeout of that request.
 */
function mayHaveTimedOut(peer: MemberPeer): boolean {
  return (peer.abandonedHeartbeat?.waitedMs ?? 0) >= HEARTBEAT_TIMEOUT_MS && isLibrdkafka(peer)
}

function describeWait({ groupId }: AnyGroup, memberId: string, session: TimerProgress): string {
  const seconds = Math.ceil((session.delayMs - session.elapsedMs) / 1000)
  return `Group ${groupId} waits up to ${seconds} s for the session of member ${memberId} to expire`
}

function typeOf(group: AnyGroup): string {
  if (group instanceof ClassicGroup) return 'classic'
  if (group instanceof ConsumerGroup) return 'consumer'
  return group instanceof ShareGroup ? 'share' : 'streams'
}

function sessionTimer(group: AnyGroup, memberId: string): TimerId {
  return { kind: typeOf(group), name: 'session', key: group.groupId, memberId }
}

function hasMember(group: AnyGroup, memberId: string): boolean {
  if (!(group instanceof ClassicGroup)) return group.members.has(memberId)
  return group.member(memberId) !== undefined || group.pendingJoins.has(memberId)
}

function isStatic(group: AnyGroup, memberId: string): boolean {
  if (group instanceof ClassicGroup) return Boolean(group.member(memberId)?.groupInstanceId)
  return Boolean(group.members.get(memberId)?.instanceId)
}

function isRebalancing(group: AnyGroup): boolean {
  return (
    REBALANCING.includes(group.state) ||
    (group instanceof ClassicGroup && group.pendingSyncs.size > 0)
  )
}

/** Returns the static member with an instance id. Unless it is blocking, a join replaces it without a rebalance. */
function predecessor(
  group: AnyGroup,
  instanceId: string | null,
): { memberId: string; isBlocking: boolean } | undefined {
  if (instanceId === null) return undefined
  if (group instanceof ClassicGroup) {
    const memberId = group.staticMemberId(instanceId)
    return memberId === undefined ? undefined : { memberId, isBlocking: false }
  }
  const member = group.staticMember(instanceId)
  if (member === undefined) return undefined
  const isClassic = 'classicMemberMetadata' in member && member.classicMemberMetadata !== null
  const isBlocking = !isClassic && member.memberEpoch !== LEAVING_STATIC_MEMBER_EPOCH
  return { memberId: member.memberId, isBlocking }
}
