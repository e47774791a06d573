import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { blockedGroups } from '../../diagnostics/diagnosis/checks/blocking-transactions.ts'
import { HistoryView } from '../../diagnostics/diagnosis/evidence/history-view.ts'
import {
  type BlockedPartition,
  transactionsOverview,
} from '../../diagnostics/diagnosis/evidence/transactions.ts'
import { type Route, route } from '../../http/route.ts'
import { integer, number, object, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'
import { targetChanged } from '../target.ts'
import { abortOpenTransaction, fenceProducer } from './abort.ts'
import { type LimitedOverview, limitOverview } from './limit.ts'
import { type CaptureMark, markOf, requireSameProducer } from './same-producer.ts'

export interface TransactionsState extends LimitedOverview {
  readonly nowMs: number
  /** The position of the capture before the state was read. */
  readonly mark: CaptureMark
}

const DONE = { done: true }

export const transactionsRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/transactions',
    query: { search: text() },
    handle: async ({ context, query }): Promise<TransactionsState> => {
      const mark = markOf(context.recording.capture)
      const overview = await transactionsOverview(context.brokers())
      const limited = limitOverview(overview, query.search)
      const heldBack = withoutUncommittedReaders(context, limited.heldBack)
      return { ...limited, heldBack, nowMs: context.nowMs(), mark }
    },
  }),
  route({
    method: 'POST',
    path: '/transactions/fence',
    body: object(
      { transactionalId: text() },
      {
        shown: object({
          producerId: integer(),
          producerEpoch: integer(),
          mark: object({ atMs: number(), onlyCounted: integer() }),
        }),
      },
    ),
    handle: async ({ context, body }) => {
      if (body.shown) await requireSameProducer(context, body.transactionalId, body.shown)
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

function withoutUncommittedReaders(
  context: ConsoleContext,
  heldBack: readonly BlockedPartition[],
): readonly BlockedPartition[] {
  if (heldBack.length === 0) return heldBack
  const topics = context.local?.metadata?.topicsById
  const histories = context.histories()
  const history = new HistoryView(histories, (id) => topics?.get(id)?.name ?? id)
  return heldBack.map((each) => ({ ...each, groups: blockedGroups(each, { history }) }))
}
