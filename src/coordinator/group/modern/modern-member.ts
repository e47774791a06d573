import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'

/** The `memberEpoch` of a member that joins or rejoins. */
export const JOINING_MEMBER_EPOCH = 0
/** The `memberEpoch` of a member that leaves permanently. */
export const LEAVING_MEMBER_EPOCH = -1
/** The `memberEpoch` of a static member that leaves temporarily. */
export const LEAVING_STATIC_MEMBER_EPOCH = -2

/**
 * The member fields common to all modern groups (Kafka's `ModernGroupMember`). Members are
 * immutable: replaying a record replaces them.
 */
export interface ModernMember {
  readonly memberId: string
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  /** Set for a static member, null for a dynamic one. */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  /** In Java's address format: `/127.0.0.1`. */
  readonly clientHost: string
}

/** A member with a topic subscription. */
export interface SubscribingMember extends ModernMember {
  readonly subscribedTopicNames: ReadonlySet<string>
  /** Empty or null if there is none. */
  readonly subscribedTopicRegex: string | null
}

export function regexOf(member: SubscribingMember | undefined): string | undefined {
  return member?.subscribedTopicRegex || undefined
}

/**
 * Checks that a static member has left, so that another may join with its instance id.
 *
 * @throws KafkaError UNRELEASED_INSTANCE_ID
 */
export function requireReleased(former: ModernMember, memberId: string): void {
  if (former.memberEpoch === LEAVING_STATIC_MEMBER_EPOCH) return
  throw new KafkaError(
    ErrorCode.UNRELEASED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${former.instanceId} cannot join the group because ` +
      `the instance id is owned by ${former.memberId} member.`,
  )
}
