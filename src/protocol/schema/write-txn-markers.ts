import {
  array,
  bool,
  type Infer,
  int8,
  int16,
  int32,
  producerId,
  request,
  response,
  topicName,
} from '../codec/index.ts'

export const WriteTxnMarkersRequest = request('WriteTxnMarkers', '1-2', '1+', () => ({
  markers: array({
    producerId: producerId,
    producerEpoch: int16,
    transactionResult: bool,
    topics: array({
      name: topicName,
      partitionIndexes: array(int32),
    }),
    coordinatorEpoch: int32,
    transactionVersion: int8.in('2+').ignorable.default(0),
  }),
}))
export type WriteTxnMarkersRequest = Infer<typeof WriteTxnMarkersRequest>

export const WriteTxnMarkersResponse = response('WriteTxnMarkers', '1-2', '1+', () => ({
  markers: array({
    producerId: producerId,
    topics: array({
      name: topicName,
      partitions: array({
        partitionIndex: int32,
        errorCode: int16,
      }),
    }),
  }),
}))
export type WriteTxnMarkersResponse = Infer<typeof WriteTxnMarkersResponse>
