import { ErrorCode, KafkaError } from '../../../protocol/errors.js'
import {
  bucketsOfGrownMap,
  inHashOrder,
  inTimelineOrder,
  javaHashCode,
} from '../../../protocol/java/hash.js'
import type { ModernMember } from './modern-member.js'

const INITIAL_EPOCH = 1
/** Topics are looked at when they change; that they haven't holds for so long at most. */
const METADATA_REFRESH_INTERVAL_MS = 2 ** 31 - 1

/**
 * There is room for another member, or it is one already.
 *
 * @param memberId null: it doesn't matter whether it is one
 * @param kind of the group, as people call it
 * @throws KafkaError GROUP_MAX_SIZE_REACHED
 */
export function requireRoom(
  group: ModernGroup,
  memberId: string | null,
  maxMembers: number,
  kind: string,
): void {
  if (group.size < maxMembers || (memberId !== null && group.member(memberId))) return
  throw new KafkaError(
    ErrorCode.GROUP_MAX_SIZE_REACHED,
    `The ${kind} group has reached its maximum capacity of ${maxMembers} members.`,
  )
}

/**
 * A group whose members are assigned by the coordinator (Kafka's `ModernGroup`): what consumer groups
 * (KIP-848) have in common with share groups (KIP-932) and streams groups (KIP-1071).
 *
 * A change of a member or of a topic bumps the group epoch, a target assignment is computed for that
 * epoch, and each member comes to it on its own. All of this is hard state, what the group's records
 * add up to, but for `#metadataRefreshDeadlineMs` and what belongs to it.
 */
export abstract class ModernGroup<Member extends ModernMember = ModernMember, Target = unknown> {
  groupEpoch = INITIAL_EPOCH
  /** Of the topics that it reads, when the group epoch was last bumped; see `topic-hash.ts`. */
  metadataHash = 0n
  /** Group epoch that the target assignment was computed for. */
  assignmentEpoch = INITIAL_EPOCH
  /** When it was computed, ms since the Unix epoch; 0 when that isn't known. */
  assignmentTimestampMs = 0
  /** What each member is to have, by its id. */
  readonly targetAssignment = new Map<string, Target>()
  readonly #members = new Map<string, Member>()
  /** For how many members Kafka's table has made room up to now; it makes some even to replace one. */
  #mostMembers = 0
  /** Member ids as Kafka goes through them; undefined when that may have changed. */
  #order: readonly string[] | undefined
  /** Member ids of static members, by their instance ids. */
  readonly #staticMembers = new Map<string, string>()

  /**
   * Soft state: until then, and while the group epoch isn't less than this, the topics that it reads
   * haven't changed. Without it they are hashed anew at the next heartbeat.
   */
  #metadataRefreshDeadlineMs = 0
  #metadataRefreshEpoch = 0

  constructor(readonly groupId: string) {}

  /** As it is named to clients. */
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

  /** As Kafka goes through them, which decides who comes first where one has to. */
  membersInOrder(): Member[] {
    return this.#idsInOrder().map((memberId) => this.#members.get(memberId)!)
  }

  #idsInOrder(): readonly string[] {
    this.#order ??= inTimelineOrder(this.#members.keys(), javaHashCode, this.#mostMembers)
    return this.#order
  }

  /**
   * The ids of the members as they will be, in the order in which Kafka's assignors go through them.
   *
   * @param joining may be a member already
   * @param replaced who leaves for it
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
    throw new KafkaError(
      ErrorCode.UNKNOWN_MEMBER_ID,
      `Member ${memberId} is not a member of group ${this.groupId}.`,
    )
  }

  staticMember(instanceId: string | null): Member | undefined {
    const memberId = instanceId === null ? undefined : this.#staticMembers.get(instanceId)
    return memberId === undefined ? undefined : this.#members.get(memberId)
  }

  /**
   * The static member that has the instance id, which must be the one that asks.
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
    if (before === undefined || this.size === this.#mostMembers) this.#order = undefined
    this.#mostMembers = Math.max(this.#mostMembers, this.size + 1)
    this.#members.set(member.memberId, member)
    if (before === undefined) this.count(member, 1)
    else this.recount(before, member)
    if (member.instanceId !== null) this.#staticMembers.set(member.instanceId, member.memberId)
  }

  removeMember(memberId: string): void {
    const member = this.#members.get(memberId)
    if (member === undefined) return
    this.#members.delete(memberId)
    this.#order = undefined
    this.count(member, -1)
    const { instanceId } = member
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) {
      this.#staticMembers.delete(instanceId)
    }
  }

  /** The topics that it reads are to be hashed anew: one of them has changed. */
  requestMetadataRefresh(): void {
    this.#metadataRefreshDeadlineMs = 0
    this.#metadataRefreshEpoch = 0
  }

  /** @param groupEpoch that is on its way to the log */
  setMetadataRefreshed(nowMs: number, groupEpoch: number): void {
    this.#metadataRefreshDeadlineMs = nowMs + METADATA_REFRESH_INTERVAL_MS
    this.#metadataRefreshEpoch = groupEpoch
  }

  hasMetadataExpired(nowMs: number): boolean {
    return nowMs >= this.#metadataRefreshDeadlineMs || this.groupEpoch < this.#metadataRefreshEpoch
  }

  /** Counts in, or out, what a member adds to the group; kinds of groups differ in what they keep of it. */
  protected abstract count(member: Member, by: 1 | -1): void

  /** Counts a member in as it is now, and out as it was. */
  protected recount(before: Member, after: Member): void {
    this.count(before, -1)
    this.count(after, 1)
  }
}
