import { DecodeError, decode } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../../protocol/java/hash.ts'
import { explained, invalidField } from '../../../protocol/rejection.ts'
import { ConsumerProtocolSubscription } from '../../../protocol/schema/consumer-protocol.ts'
import type { GroupMetadataValue } from '../../../protocol/schema/group-records.ts'
import { Departures } from '../departures.ts'
import { ClassicMember, type MemberProtocol } from './classic-member.ts'
import type { JoinResponse } from './responses.ts'

/** Kafka's `ClassicGroupState`. A group that does not exist is reported as `Dead`. */
export type ClassicGroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable'

/** The protocol type of consumers, whose subscriptions the coordinator can parse. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer'
const NO_TOPICS: ReadonlySet<string> = new Set()

/**
 * A classic group (Kafka's `ClassicGroup`). Its durable state is `stored`, the value of its last
 * record; offsets are stored separately. The rest is soft state: the current members, the
 * generation in progress and the pending requests. Soft state starts from `stored`, runs ahead of
 * it during a rebalance and is lost with leadership. Pending JoinGroup and SyncGroup requests then
 * fail with NOT_COORDINATOR, and the members rejoin at the new coordinator.
 */
export class ClassicGroup {
  readonly departures = new Departures()
  stored: GroupMetadataValue | undefined
  generationId = 0
  /** Undefined for a simple group, which only stores offsets. */
  protocolType: string | undefined
  protocolName: string | undefined
  leaderId: string | undefined
  /** Whether a member joined during the current initial rebalance delay. */
  newMemberAdded = false
  /** Whether the leader's assignment is being written to the log. */
  isAssigning = false
  /** Whether the group was removed because its first record was not committed in time. */
  isDiscarded = false
  /** Time of the last state change in ms since the Unix epoch. Undefined in old records. */
  stateTimestampMs: number | undefined
  /** Members that were assigned an id and have not yet rejoined with it (KIP-394). */
  readonly pendingJoins = new Set<string>()
  /** Members of the current generation that have not yet sent SyncGroup. */
  readonly pendingSyncs = new Set<string>()
  #state: ClassicGroupState = 'Empty'
  #previousState: ClassicGroupState = 'Empty'
  /** The topics that the consumers subscribe to, or undefined if unknown. */
  #subscribedTopics: ReadonlySet<string> | undefined
  readonly #members = new Map<string, ClassicMember>()
  /** Member ids of static members, by group instance id. */
  readonly #staticMembers = new Map<string, string>()
  /** Number of members that support each protocol. */
  readonly #supportedProtocols = new Map<string, number>()
  readonly groupId: string

  constructor(groupId: string, nowMs: number) {
    this.groupId = groupId
    this.stateTimestampMs = nowMs
  }

  get state(): ClassicGroupState {
    return this.#state
  }

  get previousState(): ClassicGroupState {
    return this.#previousState
  }

  get size(): number {
    return this.#members.size
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE
  }

  get knowsSubscription(): boolean {
    return this.#subscribedTopics !== undefined
  }

  get awaitingJoinCount(): number {
    let count = 0
    for (const member of this.#members.values()) if (member.isAwaitingJoin) count++
    return count
  }

  get allMembersJoined(): boolean {
    return this.pendingJoins.size === 0 && this.awaitingJoinCount === this.size
  }

  /** The largest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let maxMs = 0
    for (const { rebalanceTimeoutMs } of this.#members.values()) {
      maxMs = Math.max(maxMs, rebalanceTimeoutMs)
    }
    return maxMs
  }

  members(): Iterable<ClassicMember> {
    return this.#members.values()
  }

  member(memberId: string): ClassicMember | undefined {
    return this.#members.get(memberId)
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.#staticMembers.get(groupInstanceId)
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId
  }

  /** Checks whether the topic's offsets are in use. An unknown consumer subscription uses all. */
  isSubscribedTo(topic: string): boolean {
    return this.#subscribedTopics?.has(topic) ?? this.usesConsumerProtocol
  }

  /** Restores the stored generation after the log is loaded. */
  restore(): void {
    const { stored } = this
    if (stored === undefined) return
    this.generationId = stored.generation
    this.protocolName = stored.protocol ?? undefined
    for (const member of stored.members) this.add(restoredMember(member, stored), '')
    this.protocolType = stored.protocolType === '' ? undefined : stored.protocolType
    this.leaderId = stored.leader ?? undefined
    this.#state = this.size === 0 ? 'Empty' : 'Stable'
    this.#previousState = this.#state
    this.stateTimestampMs =
      stored.currentStateTimestamp === -1 ? undefined : stored.currentStateTimestamp
    this.#subscribedTopics = this.#findSubscribedTopics()
  }

  /** Takes over a downgraded consumer group's members and assignments as a stable generation. */
  adopt(generationId: number, members: readonly ClassicMember[], nowMs: number): void {
    this.generationId = generationId
    for (const member of members) this.add(member, CONSUMER_PROTOCOL_TYPE)
    this.protocolName = this.selectProtocol()
    this.#state = 'Stable'
    this.#previousState = 'Stable'
    this.stateTimestampMs = nowMs
    this.#subscribedTopics = this.#findSubscribedTopics()
  }

  add(member: ClassicMember, protocolType: string): void {
    if (this.size === 0) this.protocolType = protocolType
    this.leaderId ??= member.memberId
    this.#put(member)
    this.pendingJoins.delete(member.memberId)
  }

  remove(memberId: string): void {
    const member = this.#members.get(memberId)
    if (member !== undefined) {
      this.#members.delete(memberId)
      this.#count(member.protocols, -1)
      if (member.groupInstanceId !== null) this.#staticMembers.delete(member.groupInstanceId)
    }
    if (this.isLeader(memberId)) this.leaderId = this.#members.keys().next().value
    this.pendingJoins.delete(memberId)
    this.pendingSyncs.delete(memberId)
  }

  /** Gives a static member a new id and fences pending requests under the old one (KIP-345). */
  replaceStaticMember(member: ClassicMember, memberId: string): ClassicMember {
    const wasLeader = this.isLeader(member.memberId)
    member.failPending(ErrorCode.FENCED_INSTANCE_ID)
    this.#members.delete(member.memberId)
    this.#count(member.protocols, -1)
    const replacement = new ClassicMember({
      memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      sessionTimeoutMs: member.sessionTimeoutMs,
      protocols: member.protocols,
      assignment: member.assignment,
    })
    this.#put(replacement)
    if (this.pendingSyncs.delete(member.memberId)) this.pendingSyncs.add(memberId)
    if (wasLeader) this.leaderId = memberId
    return replacement
  }

  updateMember(
    member: ClassicMember,
    protocols: readonly MemberProtocol[],
    rebalanceTimeoutMs: number,
    sessionTimeoutMs: number,
  ): void {
    this.#count(member.protocols, -1)
    member.protocols = protocols
    this.#count(protocols, 1)
    member.rebalanceTimeoutMs = rebalanceTimeoutMs
    member.sessionTimeoutMs = sessionTimeoutMs
  }

  /** Checks whether a member with these protocols can join. An empty group accepts any. */
  supportsProtocols(protocolType: string, protocols: readonly MemberProtocol[]): boolean {
    if (this.#state === 'Empty') return protocolType !== '' && protocols.length > 0
    return (
      this.protocolType === protocolType &&
      protocols.some(({ name }) => this.#supportedProtocols.get(name) === this.size)
    )
  }

  /** Selects the protocol with the most votes among those that all members support. */
  selectProtocol(): string {
    const candidates = new Set<string>()
    for (const [name, count] of this.#supportedProtocols)
      if (count === this.size) candidates.add(name)
    const votes = new Map<string, number>()
    for (const member of this.#members.values()) {
      const vote = member.vote(candidates)
      votes.set(vote, (votes.get(vote) ?? 0) + 1)
    }
    const hashOf = ([name]: readonly [string, number]) => javaHashCode(name)
    const inOrder = inHashOrder(votes, hashOf, bucketsOfGrownMap(votes.size))
    let [elected, mostVotes] = inOrder[0]!
    for (const [name, count] of inOrder) if (count > mostVotes) [elected, mostVotes] = [name, count]
    return elected
  }

  /**
   * Ensures that the leader is a member that has rejoined.
   *
   * @returns false if no member has rejoined
   */
  electJoinedLeader(): boolean {
    const leader = this.leaderId === undefined ? undefined : this.member(this.leaderId)
    if (leader === undefined) return false
    if (leader.isAwaitingJoin) return true
    for (const member of this.#members.values()) {
      if (!member.isAwaitingJoin) continue
      this.leaderId = member.memberId
      return true
    }
    return false
  }

  transitionTo(state: ClassicGroupState, nowMs: number): void {
    this.#previousState = this.#state
    this.#state = state
    this.stateTimestampMs = nowMs
  }

  initNextGeneration(nowMs: number): void {
    this.generationId++
    this.protocolName = this.size === 0 ? undefined : this.selectProtocol()
    this.#subscribedTopics = this.#findSubscribedTopics()
    this.transitionTo(this.size === 0 ? 'Empty' : 'CompletingRebalance', nowMs)
    this.pendingSyncs.clear()
  }

  /** Returns the member metadata from which the leader computes the assignment. */
  joinedMembers(): JoinResponse['members'] {
    return [...this.#members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      metadata: member.metadata(this.protocolName ?? ''),
    }))
  }

  /** @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID */
  requireMember(memberId: string, groupInstanceId: string | null): ClassicMember {
    if (groupInstanceId !== null) {
      const current = this.#staticMembers.get(groupInstanceId)
      if (current === undefined) {
        const expected = `null or that of a member of group ${this.groupId}`
        throw invalidField(
          ErrorCode.UNKNOWN_MEMBER_ID,
          'groupInstanceId',
          expected,
          groupInstanceId,
        )
      }
      if (current !== memberId) {
        const description = `the instance id ${groupInstanceId} belongs to member ${current}, not to ${memberId}`
        throw explained(ErrorCode.FENCED_INSTANCE_ID, description)
      }
    }
    const member = this.#members.get(memberId)
    if (member !== undefined) return member
    throw this.departures.unknownMember(this.groupId, memberId)
  }

  /** @throws KafkaError ILLEGAL_GENERATION */
  requireGeneration(generationId: number): void {
    if (generationId === this.generationId) return
    throw explained(
      ErrorCode.ILLEGAL_GENERATION,
      `expected generation ${this.generationId}, but received ${generationId}`,
    )
  }

  #findSubscribedTopics(): ReadonlySet<string> | undefined {
    if (!this.usesConsumerProtocol) return undefined
    if (this.size === 0) return NO_TOPICS
    if (this.protocolName === undefined) return undefined
    const { protocolName } = this
    return subscribedTopics(this.#members.values().map((member) => member.metadata(protocolName)))
  }

  #put(member: ClassicMember): void {
    this.#members.set(member.memberId, member)
    this.#count(member.protocols, 1)
    const { groupInstanceId, memberId } = member
    if (groupInstanceId !== null) this.#staticMembers.set(groupInstanceId, memberId)
  }

  #count(protocols: readonly MemberProtocol[], by: number): void {
    for (const name of new Set(protocols.map((protocol) => protocol.name))) {
      const count = (this.#supportedProtocols.get(name) ?? 0) + by
      if (count === 0) this.#supportedProtocols.delete(name)
      else this.#supportedProtocols.set(name, count)
    }
  }
}

function restoredMember(
  member: GroupMetadataValue['members'][number],
  { protocol }: GroupMetadataValue,
): ClassicMember {
  const { rebalanceTimeout, sessionTimeout } = member
  return new ClassicMember({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    // Version 0 of the record uses the session timeout as the rebalance timeout.
    rebalanceTimeoutMs: rebalanceTimeout === -1 ? sessionTimeout : rebalanceTimeout,
    sessionTimeoutMs: sessionTimeout,
    // Only the group's selected protocol is stored.
    protocols: [{ name: protocol ?? '', metadata: member.subscription }],
    assignment: member.assignment,
  })
}

/** Size in bytes of the version prefix of a subscription. */
const VERSION_SIZE = 2

/** Returns the union of the members' subscribed topics, or undefined if one cannot be parsed. */
export function subscribedTopics(subscriptions: Iterable<Buffer>): ReadonlySet<string> | undefined {
  const topics = new Set<string>()
  try {
    for (const metadata of subscriptions) {
      // Every version starts with the fields of version 0, so newer versions can be read too.
      const { value } = decode(ConsumerProtocolSubscription, 0, metadata, VERSION_SIZE)
      for (const topic of value.topics) topics.add(topic)
    }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
  return topics
}
