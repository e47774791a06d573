import {
  array,
  bool,
  brokerId,
  type Infer,
  int16,
  int32,
  request,
  response,
  struct,
  topicName,
  uuid,
} from '../codec/index.ts'

export const DescribeTopicPartitionsRequest = request('DescribeTopicPartitions', '0', '0+', () => ({
  topics: array({
    name: topicName,
  }),
  responsePartitionLimit: int32.default(2000),
  cursor: struct({
    topicName: topicName,
    partitionIndex: int32,
  }).nullable.default(null),
}))
export type DescribeTopicPartitionsRequest = Infer<typeof DescribeTopicPartitionsRequest>

export const DescribeTopicPartitionsResponse = response(
  'DescribeTopicPartitions',
  '0',
  '0+',
  () => ({
    throttleTimeMs: int32.ignorable.default(0),
    topics: array({
      errorCode: int16,
      name: topicName.nullable,
      topicId: uuid.ignorable,
      isInternal: bool.ignorable.default(false),
      partitions: array({
        errorCode: int16,
        partitionIndex: int32,
        leaderId: brokerId,
        leaderEpoch: int32.ignorable.default(-1),
        replicaNodes: array(brokerId),
        isrNodes: array(brokerId),
        eligibleLeaderReplicas: array(brokerId).nullable.default(null),
        lastKnownElr: array(brokerId).nullable.default(null),
        offlineReplicas: array(brokerId).ignorable,
      }),
      topicAuthorizedOperations: int32.default(-2147483648),
    }),
    nextCursor: struct({
      topicName: topicName,
      partitionIndex: int32,
    }).nullable.default(null),
  }),
)
export type DescribeTopicPartitionsResponse = Infer<typeof DescribeTopicPartitionsResponse>
