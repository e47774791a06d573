import {
  array,
  bool,
  type Infer,
  int16,
  int32,
  producerId,
  request,
  response,
  struct,
  topicName,
  transactionalId,
} from '../codec/index.ts'

const AddPartitionsToTxnTopic = struct({
  name: topicName,
  partitions: array(int32),
})

export const AddPartitionsToTxnRequest = request('AddPartitionsToTxn', '0-5', '3+', () => ({
  transactions: array({
    transactionalId: transactionalId,
    producerId: producerId,
    producerEpoch: int16,
    verifyOnly: bool.default(false),
    topics: array(AddPartitionsToTxnTopic),
  }).in('4+'),
  v3AndBelowTransactionalId: transactionalId.in('0-3'),
  v3AndBelowProducerId: producerId.in('0-3'),
  v3AndBelowProducerEpoch: int16.in('0-3'),
  v3AndBelowTopics: array(AddPartitionsToTxnTopic).in('0-3'),
}))
export type AddPartitionsToTxnRequest = Infer<typeof AddPartitionsToTxnRequest>

const AddPartitionsToTxnPartitionResult = struct({
  partitionIndex: int32,
  partitionErrorCode: int16,
})

const AddPartitionsToTxnTopicResult = struct({
  name: topicName,
  resultsByPartition: array(AddPartitionsToTxnPartitionResult),
})

export const AddPartitionsToTxnResponse = response('AddPartitionsToTxn', '0-5', '3+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16.in('4+').ignorable,
  resultsByTransaction: array({
    transactionalId: transactionalId,
    topicResults: array(AddPartitionsToTxnTopicResult),
  }).in('4+'),
  resultsByTopicV3AndBelow: array(AddPartitionsToTxnTopicResult).in('0-3'),
}))
export type AddPartitionsToTxnResponse = Infer<typeof AddPartitionsToTxnResponse>
