import { t } from '#tap'
import { limitOverview, MAX_LISTED } from '../../../../src/tools/console/transactions/limit.ts'
import type { TransactionsOverview } from '../../../../src/tools/diagnostics/diagnosis/evidence/transactions.ts'

const ids = Array.from({ length: 5000 }, (_, i) => i)
const overview = {
  transactions: ids.map((id) => ({
    transactionalId: `tx-${id}`,
    producerId: id,
    state: id === 7 ? 'Ongoing' : 'CompleteCommit',
    startedMs: id,
    partitions: [],
  })),
  producers: ids.map((id) => ({
    topic: 'orders',
    producerId: id,
    transactionalId: `tx-${id}`,
    lastTimestampMs: id,
    transactionStart: id === 7 ? 0 : null,
  })),
  heldBack: [],
} as unknown as TransactionsOverview

t.test('retains the open transactions and the latest writers', async (t) => {
  const { transactions, producers, totals } = limitOverview(overview)
  const expected = [7, ...ids.slice(1 - MAX_LISTED)]
  for (const list of [transactions, producers])
    t.strictSame(
      list.map(({ producerId }) => producerId),
      expected,
    )
  t.strictSame(totals, { transactions: 5000, producers: 5000, heldBack: 0 })
})

t.test('searches before it truncates', async (t) => {
  t.strictSame(limitOverview(overview, 'tx-1234 ').totals, {
    transactions: 1,
    producers: 1,
    heldBack: 0,
  })
})
