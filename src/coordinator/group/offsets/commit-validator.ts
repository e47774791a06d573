import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { explained, unknownGroup, withCode } from '../../../protocol/rejection.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { TxnOffsetCommitRequest } from '../../../protocol/schema/txn-offset-commit.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicGroups } from '../classic/classic-groups.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import { consumerCommitRules } from '../consumer/consumer-group-member.ts'
import type { GroupServices } from '../group-services.ts'
import type { GroupWithOffsets } from '../group-store.ts'
import {
  ANY_PARTITION,
  type Committer,
  type PartitionCommitValidator,
  validateOffsetCommit,
} from '../modern/offset-validation.ts'
import { StreamsGroup, streamsCommitRules } from '../streams/streams-group.ts'

/** The first OffsetCommit version that supports GROUP_ID_NOT_FOUND (KIP-848). */
const VERSION_WITH_GROUP_ID_NOT_FOUND = 9
/** The first TxnOffsetCommit version that supports GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319). */
const TXN_VERSION_WITH_EPOCH_ERRORS = 6

/** Validates which clients may commit offsets, and for which partitions. */
export class CommitValidator {
  private readonly services: GroupServices
  private readonly classic: ClassicGroups

  constructor(services: GroupServices, classic: ClassicGroups) {
    this.services = services
    this.classic = classic
  }

  /**
   * Validates an OffsetCommit request, which also counts as a classic member's heartbeat.
   *
   * @throws KafkaError
   */
  require(apiVersion: number, request: OffsetCommitRequest): PartitionCommitValidator {
    const { groupId, memberId, generationIdOrMemberEpoch: generation } = request
    const group = this.#groupOf(groupId)
    if (group instanceof ConsumerGroup) {
      return validateOffsetCommit(group, request, apiVersion, false, consumerCommitRules)
    }
    if (group instanceof StreamsGroup) {
      return validateOffsetCommit(group, request, apiVersion, false, streamsCommitRules(group))
    }
    if (group !== undefined) {
      requireClassic(group, request)
      this.classic.keepAlive(group, memberId)
    } else if (generation >= 0) {
      const isKnown = apiVersion >= VERSION_WITH_GROUP_ID_NOT_FOUND
      const code = isKnown ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION
      throw unknownGroup(code, groupId, { epoch: generation })
    }
    return ANY_PARTITION
  }

  /**
   * Validates a TxnOffsetCommit request (Kafka's
   * `OffsetMetadataManager.validateTransactionalOffsetCommit`). Old clients send no member
   * identity, and commits are allowed during a rebalance.
   *
   * @throws KafkaError
   */
  requireInTransaction(
    apiVersion: number,
    request: TxnOffsetCommitRequest,
  ): PartitionCommitValidator {
    const { groupId, memberId, groupInstanceId, generationId } = request
    const hasEpochErrors = apiVersion >= TXN_VERSION_WITH_EPOCH_ERRORS
    const group = this.#groupOf(groupId)
    if (group instanceof ConsumerGroup || group instanceof StreamsGroup) {
      const committer = { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId }
      const requireMember = () =>
        group instanceof ConsumerGroup
          ? validateOffsetCommit(group, committer, 0, true, consumerCommitRules)
          : validateOffsetCommit(group, committer, 0, true, streamsCommitRules(group))
      if (hasEpochErrors) return requireMember()
      const validate = withGeneration(requireMember)
      return (topic, topicId, partition) =>
        withGeneration(() => validate(topic, topicId, partition))
    }
    if (group !== undefined) requireClassicInTransaction(group, request)
    else if (generationId >= 0) {
      const code = hasEpochErrors ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION
      throw unknownGroup(code, groupId, { epoch: generationId })
    }
    return ANY_PARTITION
  }

  /** @throws KafkaError GROUP_ID_NOT_FOUND for a share group, which has no offsets */
  #groupOf(groupId: string): GroupWithOffsets | undefined {
    const { groups } = this.services
    return groups.share.has(groupId) ? groups.require(groupId) : groups.findWithOffsets(groupId)
  }
}

function withGeneration<T>(validate: () => T): T {
  try {
    return validate()
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.STALE_MEMBER_EPOCH) throw error
    throw withCode(error, ErrorCode.ILLEGAL_GENERATION)
  }
}

/**
 * Accepts members of the current generation, and non-members if the group is empty (Kafka's
 * `ClassicGroup.validateOffsetCommit`).
 */
function requireClassic(group: ClassicGroup, committer: Committer): void {
  const { memberId, groupInstanceId, generationIdOrMemberEpoch: generation } = committer
  if (generation < 0 && group.state === 'Empty') return
  if (generation < 0 && memberId === '' && groupInstanceId === null) {
    throw explained(
      ErrorCode.UNKNOWN_MEMBER_ID,
      `the request has no member id, but group ${group.groupId} has members`,
    )
  }
  group.requireMember(memberId, groupInstanceId)
  group.requireGeneration(generation)
  // The generation is current, but the member's partitions may have been reassigned.
  if (group.state === 'CompletingRebalance') throw new KafkaError(ErrorCode.REBALANCE_IN_PROGRESS)
}

function requireClassicInTransaction(group: ClassicGroup, request: TxnOffsetCommitRequest): void {
  const { memberId, groupInstanceId, generationId } = request
  if (generationId < 0 && group.state === 'Empty') return
  if (generationId < 0 && memberId === '' && groupInstanceId === null) return
  group.requireMember(memberId, groupInstanceId)
  group.requireGeneration(generationId)
}
