import {
  groupId,
  type Infer,
  int16,
  int32,
  producerId,
  request,
  response,
  transactionalId,
} from '../codec/index.ts'

export const AddOffsetsToTxnRequest = request('AddOffsetsToTxn', '0-4', '3+', () => ({
  transactionalId: transactionalId,
  producerId: producerId,
  producerEpoch: int16,
  groupId: groupId,
}))
export type AddOffsetsToTxnRequest = Infer<typeof AddOffsetsToTxnRequest>

export const AddOffsetsToTxnResponse = response('AddOffsetsToTxn', '0-4', '3+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
}))
export type AddOffsetsToTxnResponse = Infer<typeof AddOffsetsToTxnResponse>
