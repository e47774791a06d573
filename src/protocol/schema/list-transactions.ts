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
  transactionalId,
} from '../codec/index.ts'

export const ListTransactionsRequest = request('ListTransactions', '0-2', '0+', () => ({
  stateFilters: array(string),
  producerIdFilters: array(producerId),
  durationFilter: int64.in('1+').default(-1),
  transactionalIdPattern: string.in('2+').nullable.default(null),
}))
export type ListTransactionsRequest = Infer<typeof ListTransactionsRequest>

export const ListTransactionsResponse = response('ListTransactions', '0-2', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  unknownStateFilters: array(string),
  transactionStates: array({
    transactionalId: transactionalId,
    producerId: producerId,
    transactionState: string,
  }),
}))
export type ListTransactionsResponse = Infer<typeof ListTransactionsResponse>
