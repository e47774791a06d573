import type { Input } from '../../../protocol/codec/index.ts'
import type { ErrorCode } from '../../../protocol/errors.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../protocol/schema/offset-commit.ts'
import type { OffsetDeleteResponse } from '../../../protocol/schema/offset-delete.ts'
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../protocol/schema/offset-fetch.ts'
import type {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../protocol/schema/txn-offset-commit.ts'
import type { SupportedOperation } from '../../runtime/transaction.ts'

/** One group of an OffsetFetch v8+ request. Earlier versions are normalized to this shape. */
export type OffsetFetchGroup = OffsetFetchRequest['groups'][number]
export type OffsetFetchGroupResult = NonNullable<
  Input<typeof OffsetFetchResponse>['groups']
>[number]
export type FetchedPartition = OffsetFetchGroupResult['topics'][number]['partitions'][number]
export type OffsetCommitResult = Input<typeof OffsetCommitResponse>
export type TxnOffsetCommitResult = Input<typeof TxnOffsetCommitResponse>
export type OffsetDeleteResult = Input<typeof OffsetDeleteResponse>

export const NO_OFFSET = -1n
const NO_LEADER_EPOCH = -1

/** Builds the entry of a partition that has no offset, or an error. */
export function partitionWithoutOffset(
  partitionIndex: number,
  errorCode: number,
): FetchedPartition {
  return {
    partitionIndex,
    committedOffset: NO_OFFSET,
    committedLeaderEpoch: NO_LEADER_EPOCH,
    metadata: '',
    errorCode,
  }
}

/** Builds an OffsetCommit response with the same error for every partition. */
export function offsetCommitError(
  { topics }: OffsetCommitRequest,
  errorCode: ErrorCode,
): OffsetCommitResult {
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}

/** The first version that supports TRANSACTION_ABORTABLE (KIP-890). */
const VERSION_WITH_ABORTABLE_ERROR = 4
/** The first version that implicitly adds the group's partition to the transaction (KIP-890). */
const VERSION_WITH_IMPLICIT_ADD = 5

/** Returns the transaction features that this TxnOffsetCommit version supports. */
export function txnOffsetCommitOperation(apiVersion: number): SupportedOperation {
  if (apiVersion >= VERSION_WITH_IMPLICIT_ADD) return 'addPartition'
  return apiVersion >= VERSION_WITH_ABORTABLE_ERROR ? 'genericError' : 'defaultError'
}

/** Builds a TxnOffsetCommit response with the same error for every partition. */
export function txnOffsetCommitError(
  { topics }: TxnOffsetCommitRequest,
  errorCode: ErrorCode,
): TxnOffsetCommitResult {
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}
