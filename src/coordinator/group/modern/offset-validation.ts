import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { invalidField } from '../../../protocol/rejection.ts'
import type { ModernGroup } from './modern-group.ts'
import type { ModernMember } from './modern-member.ts'

/** The member identity in an offset commit request. */
export interface Committer {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly generationIdOrMemberEpoch: number
}

/**
 * Validates the offset commit of one partition (Kafka's `CommitPartitionValidator`).
 *
 * @throws KafkaError which fails the whole request
 */
export type PartitionCommitValidator = (topic: string, topicId: string, partition: number) => void

/** Accepts every partition. */
export const ANY_PARTITION: PartitionCommitValidator = () => {}

/** The first OffsetCommit version that supports STALE_MEMBER_EPOCH (KIP-848). */
const VERSION_WITH_MEMBER_EPOCH = 9

/** The offset commit rules that differ between group types. */
export interface CommitRules<Member> {
  /** Checks whether the member uses member epochs rather than generations. */
  hasEpochs(member: Member): boolean
  /** Returns the member epoch at which the partition was assigned, if the member owns it. */
  assignedAt(member: Member, topic: string, topicId: string, partition: number): number | undefined
}

/**
 * Validates a committer (Kafka's `ConsumerGroup.validateOffsetCommit`). Members may commit, and so
 * may non-members if the group is empty. A member with an older epoch may commit for partitions
 * that it already owned in that epoch (KIP-1251).
 *
 * @param isTransactional true for TxnOffsetCommit, which does not require membership
 * @throws KafkaError UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, UNSUPPORTED_VERSION
 */
export function validateOffsetCommit<Member extends ModernMember>(
  group: ModernGroup<Member>,
  { memberId, groupInstanceId, generationIdOrMemberEpoch: epoch }: Committer,
  apiVersion: number,
  isTransactional: boolean,
  rules: CommitRules<Member>,
): PartitionCommitValidator {
  if (epoch < 0 && group.isEmpty) return ANY_PARTITION
  const isAnonymous = epoch === -1 && memberId === '' && groupInstanceId === null
  if (isTransactional && isAnonymous) return ANY_PARTITION
  const member = group.requireMember(memberId)
  const hasEpochs = rules.hasEpochs(member)
  if (!isTransactional && hasEpochs && apiVersion < VERSION_WITH_MEMBER_EPOCH) {
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      'OffsetCommit version 9 or above must be used by members using the modern group protocol',
    )
  }
  if (epoch === member.memberEpoch) return ANY_PARTITION
  if (epoch > member.memberEpoch) {
    throw stale(hasEpochs, `${epoch} is newer than the current epoch ${member.memberEpoch}`)
  }
  return (topic, topicId, partition) => {
    const assignedAt = rules.assignedAt(member, topic, topicId, partition)
    if (assignedAt === undefined)
      throw stale(
        hasEpochs,
        `${epoch} precedes the current epoch ${member.memberEpoch}, and ${topic}-${partition} is not assigned to the member`,
      )
    if (epoch < assignedAt) {
      throw stale(
        hasEpochs,
        `${epoch} predates the assignment of ${topic}-${partition} in epoch ${assignedAt}`,
      )
    }
  }
}

/**
 * Accepts an offset fetch from a current member or from a client that gives no member identity
 * (Kafka's `ConsumerGroup.validateOffsetFetch`).
 *
 * @throws KafkaError UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION,
 *   UNKNOWN_SERVER_ERROR
 */
export function validateOffsetFetch<Member extends ModernMember>(
  group: ModernGroup<Member>,
  memberId: string | null,
  memberEpoch: number,
  rules: CommitRules<Member>,
): void {
  if (memberId === null && memberEpoch < 0) return
  // Kafka throws on a null member id, and sends no message.
  if (memberId === null) {
    throw invalidField(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      'memberEpoch',
      '-1 if memberId is null',
      memberEpoch,
    )
  }
  if (memberId === '') {
    const expected = 'null or the id of a member'
    throw invalidField(ErrorCode.UNKNOWN_MEMBER_ID, 'memberId', expected, memberId)
  }
  const member = group.requireMember(memberId)
  if (memberEpoch === member.memberEpoch) return
  throw stale(
    rules.hasEpochs(member),
    `${memberEpoch} does not match the current epoch ${member.memberEpoch}`,
  )
}

function stale(hasEpochs: boolean, reason: string): KafkaError {
  return hasEpochs
    ? new KafkaError(ErrorCode.STALE_MEMBER_EPOCH, `Stale member epoch: ${reason}`)
    : new KafkaError(ErrorCode.ILLEGAL_GENERATION, `Illegal generation: ${reason}`)
}
