import type { CoordinatorRecord } from '../../runtime/record.ts'
import type { ModernGroup } from './modern-group.ts'
import { LEAVING_MEMBER_EPOCH, type ModernMember } from './modern-member.ts'

/** Called when a member's tombstone is replayed. */
export type MemberRemoved = (groupId: string, memberId: string) => void

/** The fields of all record keys. Each handler reads only those that its key type has. */
export interface GroupRecordKey {
  readonly groupId: string
  readonly memberId: string
  readonly regularExpression: string
}

/** Replays a record specific to one group type. The value is null for a tombstone. */
export type ExtraRecordHandler<Group> = (group: Group, key: GroupRecordKey, value: never) => void

/** The parts of replay that differ between group types. Values are that type's record values. */
export interface ReplayedKind<
  Group extends ModernGroup<Member, Target>,
  Member extends ModernMember,
  Target,
> {
  /** The record types that every group type has. */
  readonly types: {
    readonly group: number
    readonly member: number
    readonly currentAssignment: number
    readonly target: number
    readonly targetMetadata: number
  }
  /** The groups by id. */
  readonly groups: Map<string, Group>
  /** Gets or creates the group for a record. */
  persisted(groupId: string): Group
  /** The fields of a member without an assignment. */
  readonly unassigned: Partial<Member>
  /** Applies a member metadata record. */
  withMetadata(member: Member, value: never): Member
  /** Applies a current assignment record. */
  withAssignment(member: Member, value: never): Member
  targetOf(value: never): Target
  /** Applies the type-specific fields of the group metadata record. */
  onGroup?(group: Group, value: never): void
  /** Handlers for type-specific records, by record type. */
  readonly extraRecords: ReadonlyMap<number, ExtraRecordHandler<Group>>
}

interface Values {
  readonly epoch: number
  readonly metadataHash: bigint
  readonly assignmentEpoch: number
  readonly assignmentTimestamp: number
}

/** Replays the records of one group type. */
export class GroupReplay<
  Group extends ModernGroup<Member, Target> & { memberOrNew(memberId: string): Member },
  Member extends ModernMember,
  Target,
> {
  readonly #types: ReadonlySet<number>
  private readonly kind: ReplayedKind<Group, Member, Target>
  private readonly onMemberRemoved: MemberRemoved

  constructor(kind: ReplayedKind<Group, Member, Target>, onMemberRemoved: MemberRemoved) {
    this.kind = kind
    this.onMemberRemoved = onMemberRemoved
    this.#types = new Set([...Object.values(kind.types), ...kind.extraRecords.keys()])
  }

  /** @returns whether the record belongs to this group type */
  replay({ type, key: recordKey, value }: CoordinatorRecord): boolean {
    if (!this.#types.has(type)) return false
    const key = recordKey as GroupRecordKey
    if (value !== null) this.#put(type, this.kind.persisted(key.groupId), key, value as never)
    else {
      const group = this.kind.groups.get(key.groupId)
      if (group !== undefined) this.#remove(type, group, key)
    }
    return true
  }

  #put(type: number, group: Group, key: GroupRecordKey, value: never): void {
    const { kind } = this
    const { types } = kind
    const { memberId } = key
    switch (type) {
      case types.member:
        group.putMember(kind.withMetadata(group.memberOrNew(memberId), value))
        return
      case types.currentAssignment:
        group.putMember(kind.withAssignment(group.memberOrNew(memberId), value))
        return
      case types.target:
        group.targetAssignment.set(memberId, kind.targetOf(value))
        return
      case types.targetMetadata:
        group.assignmentEpoch = (value as Values).assignmentEpoch
        group.assignmentTimestampMs = (value as Values).assignmentTimestamp
        return
      case types.group:
        group.groupEpoch = (value as Values).epoch
        group.metadataHash = (value as Values).metadataHash
        kind.onGroup?.(group, value)
        return
      default:
        kind.extraRecords.get(type)!(group, key, value)
    }
  }

  #remove(type: number, group: Group, key: GroupRecordKey): void {
    const { types, groups, extraRecords, unassigned } = this.kind
    const { groupId, memberId } = key
    switch (type) {
      case types.member:
        group.removeMember(memberId)
        this.onMemberRemoved(groupId, memberId)
        return
      case types.currentAssignment: {
        const member = group.member(memberId)
        const epochs = {
          memberEpoch: LEAVING_MEMBER_EPOCH,
          previousMemberEpoch: LEAVING_MEMBER_EPOCH,
        }
        if (member !== undefined) group.putMember({ ...member, ...epochs, ...unassigned })
        return
      }
      case types.target:
        group.targetAssignment.delete(memberId)
        return
      case types.targetMetadata:
        group.assignmentEpoch = -1
        group.assignmentTimestampMs = 0
        return
      case types.group:
        groups.delete(groupId)
        return
      default:
        extraRecords.get(type)!(group, key, null as never)
    }
  }
}
