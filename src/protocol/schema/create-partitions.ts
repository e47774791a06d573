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

export const CreatePartitionsRequest = request('CreatePartitions', '0-3', '2+', () => ({
  topics: array({
    name: topicName,
    count: int32,
    assignments: array({
      brokerIds: array(brokerId),
    }).nullable,
  }),
  timeoutMs: int32,
  validateOnly: bool,
}))
export type CreatePartitionsRequest = Infer<typeof CreatePartitionsRequest>

export const CreatePartitionsResponse = response('CreatePartitions', '0-3', '2+', () => ({
  throttleTimeMs: int32.default(0),
  results: array({
    name: topicName,
    errorCode: int16,
    errorMessage: string.nullable.default(null),
  }),
}))
export type CreatePartitionsResponse = Infer<typeof CreatePartitionsResponse>
