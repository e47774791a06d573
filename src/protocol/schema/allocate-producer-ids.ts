import {
  brokerId,
  type Infer,
  int16,
  int32,
  int64,
  producerId,
  request,
  response,
} from '../codec/index.ts'

export const AllocateProducerIdsRequest = request('AllocateProducerIds', '0', '0+', () => ({
  brokerId: brokerId,
  brokerEpoch: int64.default(-1),
}))
export type AllocateProducerIdsRequest = Infer<typeof AllocateProducerIdsRequest>

export const AllocateProducerIdsResponse = response('AllocateProducerIds', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  producerIdStart: producerId,
  producerIdLen: int32,
}))
export type AllocateProducerIdsResponse = Infer<typeof AllocateProducerIdsResponse>
