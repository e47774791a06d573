import {
  array,
  type Infer,
  int16,
  int32,
  int64,
  request,
  response,
  topicName,
} from '../codec/index.ts'

export const DeleteRecordsRequest = request('DeleteRecords', '0-2', '2+', () => ({
  topics: array({
    name: topicName,
    partitions: array({
      partitionIndex: int32,
      offset: int64,
    }),
  }),
  timeoutMs: int32,
}))
export type DeleteRecordsRequest = Infer<typeof DeleteRecordsRequest>

export const DeleteRecordsResponse = response('DeleteRecords', '0-2', '2+', () => ({
  throttleTimeMs: int32.default(0),
  topics: array({
    name: topicName,
    partitions: array({
      partitionIndex: int32,
      lowWatermark: int64,
      errorCode: int16,
    }),
  }),
}))
export type DeleteRecordsResponse = Infer<typeof DeleteRecordsResponse>
