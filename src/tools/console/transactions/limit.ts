import type { TransactionView } from '../../admin/views.ts'
import type {
  ActiveProducer,
  TransactionsOverview,
} from '../../diagnostics/diagnosis/evidence/transactions.ts'

/** Maximum length of each list in a response. */
export const MAX_LISTED = 200

export interface LimitedOverview extends TransactionsOverview {
  /** The lengths of the lists before they were truncated. */
  readonly totals: Readonly<Record<'transactions' | 'producers' | 'heldBack', number>>
}

/**
 * Truncates the lists. It retains the open transactions first, and then the latest writers.
 *
 * @param search a producer ID, or a substring of a transactional ID or of a topic
 */
export function limitOverview(overview: TransactionsOverview, search = ''): LimitedOverview {
  const wanted = search.trim()
  const isFound = (producerId: number, ...names: readonly (string | null)[]): boolean =>
    `${producerId}` === wanted || names.some((name) => name?.includes(wanted))
  const transactions = overview.transactions.filter((each) =>
    isFound(each.producerId, each.transactionalId, ...each.partitions.map(({ topic }) => topic)),
  )
  const producers = overview.producers.filter((each) =>
    isFound(each.producerId, each.transactionalId, each.topic),
  )
  const heldBack = overview.heldBack.filter(({ by, topic }) =>
    isFound(by?.producerId ?? -1, by?.transactionalId ?? null, topic),
  )
  return {
    ...overview,
    transactions: highestRanked(transactions, rankOfTransaction),
    producers: highestRanked(producers, rankOfProducer),
    heldBack: heldBack.slice(0, MAX_LISTED),
    totals: {
      transactions: transactions.length,
      producers: producers.length,
      heldBack: heldBack.length,
    },
  }
}

const rankOfTransaction = ({ state, startedMs }: TransactionView): number =>
  state === 'Ongoing' ? Number.MAX_SAFE_INTEGER : startedMs

const rankOfProducer = ({ transactionStart, lastTimestampMs }: ActiveProducer): number =>
  transactionStart === null ? lastTimestampMs : Number.MAX_SAFE_INTEGER

/** Preserves the order of the items. */
function highestRanked<T>(items: readonly T[], rankOf: (item: T) => number): readonly T[] {
  const retained = new Set(items.toSorted((a, b) => rankOf(b) - rankOf(a)).slice(0, MAX_LISTED))
  return items.filter((each) => retained.has(each))
}
