import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  bucketsOfGrownMap,
  inHashOrder,
  inTimelineOrder,
  javaHashCode,
} from '../../../protocol/java/hash.ts'
import { Departures } from '../departures.ts'
import type { ModernMember } from './modern-member.ts'

const INITIAL_EPOCH = 1
/** Maximum time between metadata refreshes. Topic changes normally trigger them sooner. */
const METADATA_REFRESH_INTERVAL_MS = 2 ** 31 - 1

/**
 * Checks that the group is not full, unless the member already belongs to it.
 *
 * @param instanceId a static member's instance id, under which it may replace itself
 * @param kind the group type, for the error message
 * @throws KafkaError GROUP_MAX_SIZE_REACHED
 */
export function requireCapacity(
  group: ModernGroup,
  memberId: string,
  maxMembers: number,
  kind: string,
  instanceId: string | null = null,
): void {
  if (group.size < maxMembers || group.member(memberId) || group.staticMember(instanceId)) return
  throw new KafkaError(
    ErrorCode.GROUP_MAX_SIZE_REACHED,
    `The ${kind} group has reached its maximum capacity of ${maxMembers} members.`,
  )
}

/**
 * A group with server-side assignment (Kafka's `ModernGroup`): the common part of consumer groups
 * (KIP-848), share groups (KIP-932) and streams groups (KIP-1071).
 *
 * A member or topic change bumps the group epoch. A target assignment is computed for that epoch,
 * and each member converges to it independently. All state comes from replayed records, except the
 * metadata refresh deadline and epoch.
 */
export abstract class ModernGroup<Member extends ModernMember = ModernMember, Target = unknown> {
  readonly departures = new Departures()
  groupEpoch = INITIAL_EPOCH
  /** The hash of the subscribed topics at the last group epoch bump. */
  metadataHash = 0n
  /** The group epoch for which the target assignment was computed. */
  assignmentEpoch = INITIAL_EPOCH
  /** Time of the last assignment in ms since the Unix epoch, or 0 if unknown. */
  assignmentTimestampMs = 0
  /** The target assignments by member id. */
  readonly targetAssignment = new Map<string, Target>()
  readonly #members = new Map<string, Member>()
  /** The peak capacity of Kafka's member table, which reserves a slot even for a replacement. */
  #peakCapacity = 0
  /** Cached member ids in Kafka's iteration order. */
  #order: readonly string[] | undefined
  /** Member ids of static members, by group instance id. */
  readonly #staticMembers = new Map<string, string>()

  /**
   * Soft state: the metadata hash is valid until this deadline, provided that the group epoch has
   * reached the refresh epoch. Otherwise the next heartbeat recomputes it.
   */
  #metadataRefreshDeadlineMs = 0
  #metadataRefreshEpoch = 0
  readonly groupId: string

  constructor(groupId: string) {
    this.groupId = groupId
  }

  /** The state name that clients see. */
  abstract get state(): string

  get isEmpty(): boolean {
    return this.#members.size === 0
  }

  get size(): number {
    return this.#members.size
  }

  get members(): ReadonlyMap<string, Member> {
    return this.#members
  }

  /** Returns the members in Kafka's iteration order, which breaks ties. */
  membersInOrder(): Member[] {
    return this.#idsInOrder().map((memberId) => this.#members.get(memberId)!)
  }

  #idsInOrder(): readonly string[] {
    this.#order ??= inTimelineOrder(this.#members.keys(), javaHashCode, this.#peakCapacity)
    return this.#order
  }

  /**
   * Returns the member ids after a join, in the order in which Kafka's assignors iterate.
   *
   * @param joining may already be a member
   * @param replaced the member that it replaces
   */
  memberIdsToAssign(joining: string | undefined, replaced?: string): string[] {
    const ids = this.#idsInOrder().filter((each) => each !== replaced)
    if (joining !== undefined && !this.#members.has(joining)) ids.push(joining)
    return inHashOrder(ids, javaHashCode, bucketsOfGrownMap(ids.length))
  }

  get staticMembers(): ReadonlyMap<string, string> {
    return this.#staticMembers
  }

  member(memberId: string): Member | undefined {
    return this.#members.get(memberId)
  }

  /** @throws KafkaError UNKNOWN_MEMBER_ID */
  requireMember(memberId: string): Member {
    const member = this.#members.get(memberId)
    if (member !== undefined) return member
    const message = `Member ${memberId} is not a member of group ${this.groupId}.`
    throw this.departures.unknownMember(this.groupId, memberId, message)
  }

  staticMember(instanceId: string | null): Member | undefined {
    const memberId = instanceId === null ? undefined : this.#staticMembers.get(instanceId)
    return memberId === undefined ? undefined : this.#members.get(memberId)
  }

  /**
   * Returns the static member with this instance id, which must have this member id.
   *
   * @throws KafkaError UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID
   */
  requireStaticMember(memberId: string, instanceId: string): Member {
    const member = this.staticMember(instanceId)
    if (member === undefined) {
      throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`)
    }
    if (member.memberId === memberId) return member
    throw new KafkaError(
      ErrorCode.FENCED_INSTANCE_ID,
      `Static member ${memberId} with instance id ${instanceId} was fenced by ` +
        `member ${member.memberId}.`,
    )
  }

  putMember(member: Member): void {
    const before = this.#members.get(member.memberId)
    if (before === undefined || this.size === this.#peakCapacity) this.#order = undefined
    this.#peakCapacity = Math.max(this.#peakCapacity, this.size + 1)
    this.#members.set(member.memberId, member)
    if (before === undefined) {
      this.departures.delete(member.memberId)
      this.count(member, 1)
    } else this.recount(before, member)
    if (before !== undefined && before.instanceId !== member.instanceId) this.#release(before)
    if (member.instanceId !== null) this.#staticMembers.set(member.instanceId, member.memberId)
  }

  removeMember(memberId: string): void {
    const member = this.#members.get(memberId)
    if (member === undefined) return
    this.#members.delete(memberId)
    this.#order = undefined
    this.count(member, -1)
    this.#release(member)
  }

  #release({ memberId, instanceId }: Member): void {
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) {
      this.#staticMembers.delete(instanceId)
    }
  }

  /** Makes the next heartbeat recompute the metadata hash. */
  requestMetadataRefresh(): void {
    this.#metadataRefreshDeadlineMs = 0
    this.#metadataRefreshEpoch = 0
  }

  /** @param groupEpoch the group epoch being written to the log */
  setMetadataRefreshed(nowMs: number, groupEpoch: number): void {
    this.#metadataRefreshDeadlineMs = nowMs + METADATA_REFRESH_INTERVAL_MS
    this.#metadataRefreshEpoch = groupEpoch
  }

  hasMetadataExpired(nowMs: number): boolean {
    return nowMs >= this.#metadataRefreshDeadlineMs || this.groupEpoch < this.#metadataRefreshEpoch
  }

  /** Adds a member to, or subtracts it from, the aggregates that this group type maintains. */
  protected abstract count(member: Member, by: 1 | -1): void

  /** Updates the aggregates when a member is replaced. */
  protected recount(before: Member, after: Member): void {
    this.count(before, -1)
    this.count(after, 1)
  }
}
