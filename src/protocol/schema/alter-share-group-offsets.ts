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

export const AlterShareGroupOffsetsRequest = request('AlterShareGroupOffsets', '0', '0+', () => ({
  groupId: groupId,
  topics: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      startOffset: int64,
    }),
  }),
}))
export type AlterShareGroupOffsetsRequest = Infer<typeof AlterShareGroupOffsetsRequest>

export const AlterShareGroupOffsetsResponse = response('AlterShareGroupOffsets', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  errorMessage: string.nullable.default(null),
  responses: array({
    topicName: topicName,
    topicId: uuid,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
      errorMessage: string.nullable.default(null),
    }),
  }),
}))
export type AlterShareGroupOffsetsResponse = Infer<typeof AlterShareGroupOffsetsResponse>
