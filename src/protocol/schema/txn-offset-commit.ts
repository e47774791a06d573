import {
  array,
  bigint,
  groupId,
  type Infer,
  int16,
  int32,
  producerId,
  request,
  response,
  string,
  topicName,
  transactionalId,
  uuid,
} from '../codec/index.ts'

export const TxnOffsetCommitRequest = request('TxnOffsetCommit', '0-6', '3+', () => ({
  transactionalId: transactionalId,
  groupId: groupId,
  producerId: producerId,
  producerEpoch: int16,
  generationId: int32.in('3+').default(-1),
  memberId: string.in('3+').default(''),
  groupInstanceId: string.in('3+').nullable.default(null),
  topics: array({
    name: topicName.in('0-5').ignorable,
    topicId: uuid.in('6+').ignorable,
    partitions: array({
      partitionIndex: int32,
      committedOffset: bigint,
      committedLeaderEpoch: int32.in('2+').ignorable.default(-1),
      committedMetadata: string.nullable,
    }),
  }),
}))
export type TxnOffsetCommitRequest = Infer<typeof TxnOffsetCommitRequest>

export const TxnOffsetCommitResponse = response('TxnOffsetCommit', '0-6', '3+', () => ({
  throttleTimeMs: int32.default(0),
  topics: array({
    name: topicName.in('0-5').ignorable,
    topicId: uuid.in('6+').ignorable,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
    }),
  }),
}))
export type TxnOffsetCommitResponse = Infer<typeof TxnOffsetCommitResponse>
