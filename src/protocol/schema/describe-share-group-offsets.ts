import {
  array,
  groupId,
  type Infer,
  int16,
  int32,
  int64,
  request,
  response,
  string,
  topicName,
  uuid,
} from '../codec/index.ts'

export const DescribeShareGroupOffsetsRequest = request(
  'DescribeShareGroupOffsets',
  '0-1',
  '0+',
  () => ({
    groups: array({
      groupId: groupId,
      topics: array({
        topicName: topicName,
        partitions: array(int32),
      }).nullable,
    }),
  }),
)
export type DescribeShareGroupOffsetsRequest = Infer<typeof DescribeShareGroupOffsetsRequest>

export const DescribeShareGroupOffsetsResponse = response(
  'DescribeShareGroupOffsets',
  '0-1',
  '0+',
  () => ({
    throttleTimeMs: int32.default(0),
    groups: array({
      groupId: groupId,
      topics: array({
        topicName: topicName,
        topicId: uuid,
        partitions: array({
          partitionIndex: int32,
          startOffset: int64,
          leaderEpoch: int32,
          lag: int64.in('1+').ignorable.default(-1),
          errorCode: int16,
          errorMessage: string.nullable.default(null),
        }),
      }),
      errorCode: int16,
      errorMessage: string.nullable.default(null),
    }),
  }),
)
export type DescribeShareGroupOffsetsResponse = Infer<typeof DescribeShareGroupOffsetsResponse>
