import {
  array,
  groupId,
  type Infer,
  int16,
  int32,
  request,
  response,
  topicName,
} from '../codec/index.ts'

export const OffsetDeleteRequest = request('OffsetDelete', '0', 'none', () => ({
  groupId: groupId,
  topics: array({
    name: topicName,
    partitions: array({
      partitionIndex: int32,
    }),
  }),
}))
export type OffsetDeleteRequest = Infer<typeof OffsetDeleteRequest>

export const OffsetDeleteResponse = response('OffsetDelete', '0', 'none', () => ({
  errorCode: int16,
  throttleTimeMs: int32.ignorable.default(0),
  topics: array({
    name: topicName,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
    }),
  }),
}))
export type OffsetDeleteResponse = Infer<typeof OffsetDeleteResponse>
