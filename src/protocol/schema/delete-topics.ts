import {
  array,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
  uuid,
} from '../codec/index.ts'

export const DeleteTopicsRequest = request(
  'DeleteTopics',
  '1-6',
  '4+',
  () => ({
    topics: array({
      name: topicName.nullable.default(null),
      topicId: uuid,
    }).in('6+'),
    topicNames: array(topicName).in('0-5').ignorable,
    timeoutMs: int32,
  }),
  { legacy: '0' },
)
export type DeleteTopicsRequest = Infer<typeof DeleteTopicsRequest>

export const DeleteTopicsResponse = response(
  'DeleteTopics',
  '1-6',
  '4+',
  () => ({
    throttleTimeMs: int32.in('1+').ignorable.default(0),
    responses: array({
      name: topicName.nullableIn('6+'),
      topicId: uuid.in('6+').ignorable,
      errorCode: int16,
      errorMessage: string.in('5+').nullable.ignorable.default(null),
    }),
  }),
  { legacy: '0' },
)
export type DeleteTopicsResponse = Infer<typeof DeleteTopicsResponse>
