import { ErrorCode, type KafkaError } from '../../../protocol/errors.ts'
import type { HeartbeatRequest } from '../../../protocol/schema/heartbeat.ts'
import { EMPTY_OUTCOME, type Outcome } from '../../runtime/state-machine.ts'
import type { GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import { JoinGroup } from './join.ts'
import { LeaveGroup } from './leave.ts'
import { Rebalance } from './rebalance.ts'
import { MemberSessions } from './sessions.ts'
import { SyncGroup } from './sync.ts'

/** Handles the requests and timeouts of one partition's classic groups. */
export class ClassicGroups {
  readonly join: JoinGroup
  readonly sync: SyncGroup
  readonly leave: LeaveGroup
  readonly rebalance: Rebalance
  readonly #sessions: MemberSessions
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    this.#sessions = new MemberSessions(services, (group, memberId) =>
      this.#expire(group, memberId),
    )
    this.rebalance = new Rebalance(services, this.#sessions)
    this.join = new JoinGroup(services, this.#sessions, this.rebalance)
    this.sync = new SyncGroup(services, this.#sessions, this.rebalance)
    this.leave = new LeaveGroup(services, this.#sessions, this.rebalance)
  }

  /** @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION */
  heartbeat(request: HeartbeatRequest): Outcome<ErrorCode> {
    const group = this.services.groups.get(request.groupId)
    if (group === undefined) throw this.services.groups.notClassic(request.groupId)
    const member = group.requireMember(request.memberId, request.groupInstanceId)
    group.requireGeneration(request.generationId)
    this.#sessions.restart(group, member)
    return {
      records: [],
      response:
        group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE,
    }
  }

  /** Counts an offset commit as a heartbeat. */
  keepAlive(group: ClassicGroup, memberId: string): void {
    if (group.state !== 'Stable' && group.state !== 'PreparingRebalance') return
    const member = group.member(memberId)
    if (member !== undefined) this.#sessions.restart(group, member)
  }

  /** Starts the sessions of a newly loaded group's members. */
  onLoaded(group: ClassicGroup): void {
    for (const member of group.members()) this.#sessions.restart(group, member)
    const { groupMaxSize } = this.services.config
    if (group.size <= groupMaxSize) return
    // The maximum size was lowered. Rebalance, keeping the members that rejoin first.
    void this.services.context.schedule(group.groupId, 'oversized group rebalance', () => ({
      records: this.rebalance.prepare(
        group,
        `group size ${group.size} exceeds group.max.size (${groupMaxSize})`,
      ),
      response: undefined,
    }))
  }

  /**
   * Starts a classic group that replaces a downgraded consumer group.
   *
   * @param rebalanceReason undefined if no rebalance is needed
   */
  adopt(group: ClassicGroup, rebalanceReason: string | undefined): void {
    this.onLoaded(group)
    // No member is awaiting a join yet, so this produces no records.
    if (rebalanceReason !== undefined) this.rebalance.prepare(group, rebalanceReason)
  }

  /** Fails all pending requests after leadership is lost. */
  unload(group: ClassicGroup, error: KafkaError): void {
    for (const member of group.members()) member.failPending(error.code)
  }

  #expire(group: ClassicGroup, memberId: string): Outcome<void> {
    const { groups, logger } = this.services
    const { groupId } = group
    if (groups.get(groupId) !== group) return EMPTY_OUTCOME
    if (group.pendingJoins.has(memberId)) {
      group.remove(memberId)
      this.services.connections.release(groupId, memberId)
      return { records: this.rebalance.completeJoinIfAllJoined(group), response: undefined }
    }
    const member = group.member(memberId)
    if (member === undefined || member.hasSatisfiedHeartbeat) return EMPTY_OUTCOME
    logger.info({ groupId, memberId }, 'group member session timed out')
    this.services.connections.sessionExpired(groupId, memberId, member.sessionTimeoutMs)
    this.rebalance.removeMember(group, member, 'its session timed out')
    const records =
      group.state === 'PreparingRebalance'
        ? this.rebalance.completeJoinIfAllJoined(group)
        : this.rebalance.prepare(group, `session of member ${memberId} timed out`)
    return { records, response: undefined }
  }
}
