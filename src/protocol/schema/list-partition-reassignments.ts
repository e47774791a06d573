import {
  array,
  brokerId,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
} from '../codec/index.ts'

export const ListPartitionReassignmentsRequest = request(
  'ListPartitionReassignments',
  '0',
  '0+',
  () => ({
    timeoutMs: int32.default(60000),
    topics: array({
      name: topicName,
      partitionIndexes: array(int32),
    }).nullable.default(null),
  }),
)
export type ListPartitionReassignmentsRequest = Infer<typeof ListPartitionReassignmentsRequest>

export const ListPartitionReassignmentsResponse = response(
  'ListPartitionReassignments',
  '0',
  '0+',
  () => ({
    throttleTimeMs: int32.default(0),
    errorCode: int16,
    errorMessage: string.nullable,
    topics: array({
      name: topicName,
      partitions: array({
        partitionIndex: int32,
        replicas: array(brokerId),
        addingReplicas: array(brokerId),
        removingReplicas: array(brokerId),
      }),
    }),
  }),
)
export type ListPartitionReassignmentsResponse = Infer<typeof ListPartitionReassignmentsResponse>
