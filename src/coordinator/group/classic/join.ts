import type { Random } from '../../../env/random.ts'
import { failureFields } from '../../../network/failure-fields.ts'
import { addRejection, type Rejections } from '../../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  explained,
  fieldReason,
  invalidField,
  otherReason,
  RejectionError,
  type RejectionReason,
} from '../../../protocol/rejection.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import { asResponseError } from '../../response-error.ts'
import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { Outcome } from '../../runtime/state-machine.ts'
import { groupRecord, newGroupRecord, tombstonesOf } from '../group-records.ts'
import type { GroupRequestContext, GroupServices } from '../group-services.ts'
import type { ClassicGroup } from './classic-group.ts'
import { ClassicMember, type MemberProtocol } from './classic-member.ts'
import { joinResponse, type Rebalance } from './rebalance.ts'
import {
  type JoinResponse,
  joinError,
  UNKNOWN_MEMBER_ID,
  VERSION_WITH_REQUIRED_MEMBER_ID,
} from './responses.ts'
import type { MemberSessions } from './sessions.ts'

/** Maximum number of members per group that have an id but have not yet rejoined with it. */
export const MAX_PENDING_MEMBERS = 10_000

/** A JoinGroup request, normalized across versions. */
export interface JoinParams {
  readonly context: Rejections
  readonly apiVersion: number
  readonly group: ClassicGroup
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly protocolType: string
  readonly protocols: readonly MemberProtocol[]
  /** The client's reason for joining (KIP-800). */
  readonly reason: string
}

/** JoinGroup (Kafka's `GroupMetadataManager.classicGroupJoin`). */
export class JoinGroup {
  readonly #staticRejoin: StaticRejoin
  private readonly services: GroupServices
  private readonly sessions: MemberSessions
  private readonly rebalance: Rebalance

  constructor(services: GroupServices, sessions: MemberSessions, rebalance: Rebalance) {
    this.services = services
    this.sessions = sessions
    this.rebalance = rebalance
    this.#staticRejoin = new StaticRejoin(services, sessions, rebalance)
  }

  run(context: GroupRequestContext, request: JoinGroupRequest): Outcome<JoinResponse> {
    const { clocks, groups } = this.services
    const { groupId, memberId } = request
    const replaced = groups.consumer.get(groupId) ?? groups.streams.get(groupId)
    if (groups.share.has(groupId) || replaced?.isEmpty === false) {
      const type = groups.share.has(groupId) ? 'share' : 'streams'
      return reject(
        context,
        explained(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, `${groupId} is a ${type} group`),
      )
    }
    const known = groups.get(groupId)
    if (known !== undefined) return this.#join(toJoinParams(context, request, known))
    // The member id belongs to a group that no longer exists.
    if (memberId !== UNKNOWN_MEMBER_ID) return reject(context, groups.notClassic(groupId), memberId)
    const group = groups.create(groupId, clocks.logical.now())
    const outcome = this.#join(toJoinParams(context, request, group))
    // The new group replaces an empty group of another type.
    const tombstones = replaced === undefined ? [] : tombstonesOf(replaced)
    if (outcome.records.length > 0) {
      return { ...outcome, records: [...tombstones, ...outcome.records] }
    }
    // Write a record for every new group, so that the next coordinator knows about it.
    return {
      records: [...tombstones, newGroupRecord(group)],
      response: outcome.response,
      completed: (error) => {
        if (error === null) return
        addRejection(context, asResponseError(error))
        this.#discard(group, error)
      },
    }
  }

  #join(params: JoinParams): Outcome<JoinResponse> {
    const { context, group, memberId } = params
    if (!this.#acceptsMember(params)) {
      group.remove(memberId)
      this.sessions.cancel(group, memberId)
      const description = `the group has reached group.max.size (${this.services.config.groupMaxSize})`
      const rejection = reject(context, explained(ErrorCode.GROUP_MAX_SIZE_REACHED, description))
      // The other members may have been waiting only for this one.
      return { ...rejection, records: this.rebalance.maybeCompleteJoin(group) }
    }
    if (!group.supportsProtocols(params.protocolType, params.protocols)) {
      const { protocolType } = group
      const [member] = group.members()
      const protocols = member?.protocols.filter((each) =>
        group.supportsProtocols(protocolType!, [each]),
      )
      if (protocols)
        this.services.connections.incidents.rejectedProtocols(group, params.clientId, params, {
          protocolType,
          protocols,
        })
      const reason = protocolConflict(params, protocols ?? [])
      return reject(
        context,
        new RejectionError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, reason),
        memberId,
      )
    }
    return memberId === UNKNOWN_MEMBER_ID ? this.#joinNew(params) : this.#joinKnown(params)
  }

  /** Checks `group.max.size`. During a rebalance, the members that rejoin first are accepted. */
  #acceptsMember({ group, memberId }: JoinParams): boolean {
    const max = this.services.config.groupMaxSize
    switch (group.state) {
      case 'Empty':
        return true
      case 'PreparingRebalance':
        return group.member(memberId)?.isAwaitingJoin || group.awaitingJoinCount < max
      case 'CompletingRebalance':
      case 'Stable':
        return group.member(memberId) !== undefined || group.size < max
    }
  }

  #joinNew(params: JoinParams): Outcome<JoinResponse> {
    const { group, groupInstanceId, clientId, apiVersion } = params
    const memberId = `${groupInstanceId ?? clientId}-${rfcUuid(this.services.random)}`
    if (groupInstanceId !== null) {
      const existing = group.staticMemberId(groupInstanceId)
      if (existing === undefined) return this.#add(params, memberId)
      return this.#staticRejoin.run(params, group.member(existing)!, memberId)
    }
    if (apiVersion < VERSION_WITH_REQUIRED_MEMBER_ID) return this.#add(params, memberId)
    if (group.pendingJoins.size >= MAX_PENDING_MEMBERS) {
      const description = `${MAX_PENDING_MEMBERS} members have not yet rejoined with their ids`
      return reject(params.context, explained(ErrorCode.GROUP_MAX_SIZE_REACHED, description))
    }
    group.pendingJoins.add(memberId)
    this.sessions.startPending(group, memberId, params.sessionTimeoutMs)
    return respond(joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId))
  }

  #joinKnown(params: JoinParams): Outcome<JoinResponse> {
    const { context, group, memberId, groupInstanceId, protocols, reason } = params
    if (group.pendingJoins.has(memberId)) {
      if (groupInstanceId === null) return this.#add(params, memberId)
      // Only dynamic members can be pending. Kafka throws here, and sends no message.
      const expected = 'null, as in the request that returned the member id'
      return reject(
        context,
        invalidField(ErrorCode.UNKNOWN_SERVER_ERROR, 'groupInstanceId', expected, groupInstanceId),
      )
    }
    const member = memberOrError(group, memberId, groupInstanceId)
    if (!(member instanceof ClassicMember)) return reject(context, member, memberId)
    switch (group.state) {
      case 'PreparingRebalance':
        return this.#rejoin(params, member, `member ${memberId} rejoined; ${reason}`)
      case 'CompletingRebalance':
        // The member may have missed the response.
        if (member.matches(protocols)) return respond(joinResponse(group, memberId))
        return this.#rejoin(params, member, `member ${memberId} changed its metadata; ${reason}`)
      case 'Stable':
        // The leader rejoins to trigger a rebalance, for example when partitions are added.
        if (group.isLeader(memberId)) {
          return this.#rejoin(params, member, `leader ${memberId} rejoined; ${reason}`)
        }
        if (!member.matches(protocols)) {
          return this.#rejoin(params, member, `member ${memberId} changed its metadata; ${reason}`)
        }
        return respond({ ...joinResponse(group, memberId), members: [] })
      default:
        return respond(joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId))
    }
  }

  #add(params: JoinParams, memberId: string): Outcome<JoinResponse> {
    const { group, groupInstanceId } = params
    const member = new ClassicMember({ ...params, memberId })
    member.isNew = true
    if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') {
      group.newMemberAdded = true
    }
    group.add(member, params.protocolType)
    const response = member.awaitJoin()
    this.sessions.startJoining(group, member)
    const label = groupInstanceId === null ? memberId : `${memberId} (${groupInstanceId})`
    const records = this.rebalance.prepareOrCompleteJoin(
      group,
      `new member ${label}; ${params.reason}`,
    )
    return { records, response }
  }

  #rejoin(params: JoinParams, member: ClassicMember, reason: string): Outcome<JoinResponse> {
    const { group, protocols, rebalanceTimeoutMs, sessionTimeoutMs } = params
    group.updateMember(member, protocols, rebalanceTimeoutMs, sessionTimeoutMs)
    const response = member.awaitJoin()
    const records: readonly CoordinatorRecord[] = this.rebalance.prepareOrCompleteJoin(
      group,
      reason,
    )
    return { records, response }
  }

  /** Removes a new group whose first record could not be written. */
  #discard(group: ClassicGroup, error: KafkaError): void {
    const { groups } = this.services
    const { code } = asResponseError(error)
    for (const member of group.members()) member.failPending(code)
    this.rebalance.cancelTimers(group)
    group.isDiscarded = true
    if (groups.get(group.groupId) === group) groups.classic.delete(group.groupId)
  }
}

function memberOrError(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): ClassicMember | KafkaError {
  try {
    return group.requireMember(memberId, groupInstanceId)
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

function toJoinParams(
  context: GroupRequestContext,
  request: JoinGroupRequest,
  group: ClassicGroup,
): JoinParams {
  const { apiVersion, clientId, clientAddress } = context
  return {
    context,
    apiVersion,
    group,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    clientId: clientId ?? '',
    clientHost: `/${clientAddress}`,
    sessionTimeoutMs: request.sessionTimeoutMs,
    // Version 0 uses the session timeout as the rebalance timeout.
    rebalanceTimeoutMs: apiVersion === 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs,
    protocolType: request.protocolType,
    // Copy the metadata so that it does not retain the request buffer.
    protocols: request.protocols.map(({ name, metadata }) => ({
      name,
      metadata: Buffer.from(metadata),
    })),
    reason: request.reason ?? 'no reason given',
  }
}

function respond(response: JoinResponse): Outcome<JoinResponse> {
  return { records: [], response }
}

function reject(
  context: Rejections,
  error: KafkaError,
  memberId = UNKNOWN_MEMBER_ID,
): Outcome<JoinResponse> {
  addRejection(context, error)
  return respond(joinError(error.code, memberId))
}

/** @param common the protocols that all members of the group support */
function protocolConflict(
  { group, protocolType, protocols }: JoinParams,
  common: readonly MemberProtocol[],
): RejectionReason {
  if (protocolType === '' || protocols.length === 0) return { kind: 'empty-protocol' }
  if (protocolType !== group.protocolType) {
    return fieldReason('protocolType', `"${group.protocolType}"`, protocolType)
  }
  const namesOf = (all: readonly MemberProtocol[]): string => all.map(({ name }) => name).join(', ')
  return otherReason(
    `the members support ${namesOf(common)}, but the request has ${namesOf(protocols)}`,
  )
}

/** The first JoinGroup version that can tell the leader to skip the assignment (KIP-814). */
const VERSION_WITH_SKIP_ASSIGNMENT = 9

/**
 * Handles a restarted static member, which joins without a member id. It replaces its previous
 * incarnation under a new id, and the old id is fenced (KIP-345).
 */
class StaticRejoin {
  private readonly services: GroupServices
  private readonly sessions: MemberSessions
  private readonly rebalance: Rebalance

  constructor(services: GroupServices, sessions: MemberSessions, rebalance: Rebalance) {
    this.services = services
    this.sessions = sessions
    this.rebalance = rebalance
  }

  run(params: JoinParams, former: ClassicMember, memberId: string): Outcome<JoinResponse> {
    const { group, protocols, rebalanceTimeoutMs, sessionTimeoutMs, reason } = params
    const formerLeader = group.leaderId
    this.sessions.cancel(group, former.memberId)
    const member = group.replaceStaticMember(former, memberId)
    this.sessions.restart(group, member)
    group.updateMember(member, protocols, rebalanceTimeoutMs, sessionTimeoutMs)
    const response = member.awaitJoin()
    switch (group.state) {
      case 'Stable': {
        if (group.selectProtocol() === group.protocolName) {
          return this.#keepGeneration(params, former, member, formerLeader, response)
        }
        const rebalanceReason = `static member ${memberId} changed the group protocol; ${reason}`
        return { records: this.rebalance.prepareOrCompleteJoin(group, rebalanceReason), response }
      }
      case 'CompletingRebalance': {
        // The leader may be computing an assignment for the old id.
        const rebalanceReason = `static member ${memberId} rejoined; ${reason}`
        return { records: this.rebalance.prepare(group, rebalanceReason), response }
      }
      default:
        return { records: this.rebalance.maybeCompleteJoin(group), response }
    }
  }

  /** Writes the new member id to the log. The member keeps its assignment. */
  #keepGeneration(
    { group, apiVersion }: JoinParams,
    former: ClassicMember,
    member: ClassicMember,
    formerLeader: string | undefined,
    response: Promise<JoinResponse>,
  ): Outcome<JoinResponse> {
    const { memberId } = member
    const assignments = new Map(
      [...group.members()].map((each) => [each.memberId, each.assignment]),
    )
    const canSkip = apiVersion >= VERSION_WITH_SKIP_ASSIGNMENT
    return {
      records: [groupRecord(group, assignments)],
      response,
      completed: (error) => {
        if (error !== null) {
          this.#revert(group, former, member, error)
        } else if (canSkip) {
          const skipAssignment = group.isLeader(memberId)
          member.completeJoin({ ...joinResponse(group, memberId), skipAssignment })
        } else {
          // Report the old leader id, so that a rejoining leader does not compute an assignment.
          const leader = formerLeader ?? ''
          member.completeJoin({ ...joinResponse(group, memberId), leader, members: [] })
        }
      },
    }
  }

  #revert(
    group: JoinParams['group'],
    former: ClassicMember,
    member: ClassicMember,
    error: KafkaError,
  ): void {
    const { groups, logger } = this.services
    const { groupId } = group
    if (groups.get(groupId) !== group || group.member(member.memberId) !== member) return
    logger.warn(
      { groupId, memberId: member.memberId, ...failureFields(error) },
      'failed to persist the new id of a static member; reverting',
    )
    member.completeJoin(joinError(asResponseError(error).code, UNKNOWN_MEMBER_ID))
    this.sessions.cancel(group, member.memberId)
    const { protocols, rebalanceTimeoutMs, sessionTimeoutMs } = former
    group.updateMember(member, protocols, rebalanceTimeoutMs, sessionTimeoutMs)
    this.sessions.restart(group, group.replaceStaticMember(member, former.memberId))
  }
}

/** Generates a random UUID in RFC 4122 format, like Java's `UUID.randomUUID`. */
function rfcUuid(random: Random): string {
  const bytes = random.bytes(16)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  const hex = bytes.toString('hex')
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join('-')
}
