import {
  array,
  bool,
  brokerId,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
} from '../codec/index.ts'

export const AlterPartitionReassignmentsRequest = request(
  'AlterPartitionReassignments',
  '0-1',
  '0+',
  () => ({
    timeoutMs: int32.default(60000),
    allowReplicationFactorChange: bool.in('1+').default(true),
    topics: array({
      name: topicName,
      partitions: array({
        partitionIndex: int32,
        replicas: array(brokerId).nullable.default(null),
      }),
    }),
  }),
)
export type AlterPartitionReassignmentsRequest = Infer<typeof AlterPartitionReassignmentsRequest>

export const AlterPartitionReassignmentsResponse = response(
  'AlterPartitionReassignments',
  '0-1',
  '0+',
  () => ({
    throttleTimeMs: int32.default(0),
    allowReplicationFactorChange: bool.in('1+').ignorable.default(true),
    errorCode: int16,
    errorMessage: string.nullable,
    responses: array({
      name: topicName,
      partitions: array({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: string.nullable,
      }),
    }),
  }),
)
export type AlterPartitionReassignmentsResponse = Infer<typeof AlterPartitionReassignmentsResponse>
