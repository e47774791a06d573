import {
  array,
  groupId,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
  uuid,
} from '../codec/index.ts'

export const DeleteShareGroupOffsetsRequest = request('DeleteShareGroupOffsets', '0', '0+', () => ({
  groupId: groupId,
  topics: array({
    topicName: topicName,
  }),
}))
export type DeleteShareGroupOffsetsRequest = Infer<typeof DeleteShareGroupOffsetsRequest>

export const DeleteShareGroupOffsetsResponse = response(
  'DeleteShareGroupOffsets',
  '0',
  '0+',
  () => ({
    throttleTimeMs: int32.default(0),
    errorCode: int16,
    errorMessage: string.nullable.default(null),
    responses: array({
      topicName: topicName,
      topicId: uuid,
      errorCode: int16,
      errorMessage: string.nullable.default(null),
    }),
  }),
)
export type DeleteShareGroupOffsetsResponse = Infer<typeof DeleteShareGroupOffsetsResponse>
