import {
  array,
  type Infer,
  int16,
  int32,
  int64,
  producerId,
  request,
  response,
  string,
  topicName,
  transactionalId,
} from '../codec/index.ts'

export const DescribeTransactionsRequest = request('DescribeTransactions', '0', '0+', () => ({
  transactionalIds: array(transactionalId),
}))
export type DescribeTransactionsRequest = Infer<typeof DescribeTransactionsRequest>

export const DescribeTransactionsResponse = response('DescribeTransactions', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  transactionStates: array({
    errorCode: int16,
    transactionalId: transactionalId,
    transactionState: string,
    transactionTimeoutMs: int32,
    transactionStartTimeMs: int64,
    producerId: producerId,
    producerEpoch: int16,
    topics: array({
      topic: topicName,
      partitions: array(int32),
    }),
  }),
}))
export type DescribeTransactionsResponse = Infer<typeof DescribeTransactionsResponse>
