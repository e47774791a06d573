import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { transactionsOverview } from '../../diagnostics/diagnosis/evidence/transactions.ts'
import { type Route, route } from '../../http/route.ts'
import { integer, object, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { targetChanged } from '../target.ts'
import { abortOpenTransaction, fenceProducer } from './abort.ts'
import { type LimitedOverview, limitOverview } from './limit.ts'

export interface TransactionsState extends LimitedOverview {
  readonly nowMs: number
}

const DONE = { done: true }

export const transactionsRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/transactions',
    query: { search: text() },
    handle: async ({ context, query }): Promise<TransactionsState> => {
      const overview = await transactionsOverview(context.brokers())
      return { ...limitOverview(overview, query.search), nowMs: context.nowMs() }
    },
  }),
  route({
    method: 'POST',
    path: '/transactions/fence',
    body: object({ transactionalId: text() }),
    handle: async ({ context, body }) => {
      await fenceProducer(context.admin, body.transactionalId)
      return DONE
    },
  }),
  route({
    method: 'POST',
    path: '/transactions/abort',
    body: object(
      { topic: text(), partition: integer(undefined, 0), producerId: integer() },
      { transactionStart: integer() },
    ),
    handle: async ({ context, body: { topic, partition, producerId, transactionStart } }) => {
      const { producers } = await transactionsOverview(context.brokers())
      const producer = producers.find(
        (each) =>
          each.topic === topic && each.partition === partition && each.producerId === producerId,
      )
      if (transactionStart !== undefined && producer?.transactionStart !== transactionStart)
        throw targetChanged('The transaction has ended')
      if (producer === undefined) {
        const message = `Producer ${producerId} has no state in ${topic}-${partition}`
        throw new KafkaError(ErrorCode.UNKNOWN_PRODUCER_ID, message)
      }
      await abortOpenTransaction(context.admin, producer)
      return DONE
    },
  }),
]
