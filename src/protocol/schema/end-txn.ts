import {
  bool,
  type Infer,
  int16,
  int32,
  producerId,
  request,
  response,
  transactionalId,
} from '../codec/index.ts'

export const EndTxnRequest = request('EndTxn', '0-5', '3+', () => ({
  transactionalId: transactionalId,
  producerId: producerId,
  producerEpoch: int16,
  committed: bool,
}))
export type EndTxnRequest = Infer<typeof EndTxnRequest>

export const EndTxnResponse = response('EndTxn', '0-5', '3+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  producerId: producerId.in('5+').ignorable.default(-1),
  producerEpoch: int16.in('5+').ignorable.default(-1),
}))
export type EndTxnResponse = Infer<typeof EndTxnResponse>
