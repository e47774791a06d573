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

export const InitProducerIdRequest = request(
  'InitProducerId',
  '0-6',
  '2+',
  () => ({
    transactionalId: transactionalId.nullable,
    transactionTimeoutMs: int32,
    producerId: producerId.in('3+').default(-1),
    producerEpoch: int16.in('3+').default(-1),
    enable2Pc: bool.in('6+').default(false),
    keepPreparedTxn: bool.in('6+').default(false),
  }),
  // Version 6, for two-phase commit, isn't stable yet (KIP-939).
  { advertised: '0-5' },
)
export type InitProducerIdRequest = Infer<typeof InitProducerIdRequest>

export const InitProducerIdResponse = response('InitProducerId', '0-6', '2+', () => ({
  throttleTimeMs: int32.ignorable.default(0),
  errorCode: int16,
  producerId: producerId.default(-1),
  producerEpoch: int16,
  ongoingTxnProducerId: producerId.in('6+').default(-1),
  ongoingTxnProducerEpoch: int16.in('6+').default(-1),
}))
export type InitProducerIdResponse = Infer<typeof InitProducerIdResponse>
