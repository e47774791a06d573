import type { RequestClient } from '../../../client/node-client.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-config.ts'
import { type Clock, pause, withTimeout } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../protocol/errors.ts'
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from '../../../protocol/schema/describe-transactions.ts'
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../../protocol/schema/list-transactions.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { TransactionView } from '../views.ts'
import { isLoadingOrMoving, type Listing, listFromCoordinators } from './coordinators.ts'

/** States of a transaction that has not completed. */
export const OPEN_STATES: ReadonlySet<string> = new Set([
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
])

/** Lists the state of all transactional ids, sorted by id. */
export async function transactionListing(brokers: Brokers): Promise<Listing<TransactionView>> {
  const { items, gaps } = await listFromCoordinators(brokers, {
    topic: TRANSACTION_STATE_TOPIC,
    list: coordinatedBy,
    describe: async (client, ids) =>
      (await describe(client, ids)).map(({ errorCode }) => errorCode),
    keyOf: ({ transactionalId }) => transactionalId,
  })
  return { items: items.toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1)), gaps }
}

/** Returns the state of one broker's transactional ids. @throws KafkaError */
export async function coordinatedBy(client: RequestClient): Promise<readonly TransactionView[]> {
  const listed = await client.send(ListTransactionsRequest, ListTransactionsResponse, 0, {
    stateFilters: [],
    producerIdFilters: [],
  })
  requireNone(listed.errorCode)
  const transactionalIds = listed.transactionStates.map((each) => each.transactionalId).sort()
  if (transactionalIds.length === 0) return []
  const transactionStates = await describe(client, transactionalIds)
  // An id can expire between the two requests.
  const existing = transactionStates.filter(
    ({ errorCode }) => errorCode !== ErrorCode.TRANSACTIONAL_ID_NOT_FOUND,
  )
  for (const { errorCode } of existing) requireNone(errorCode)
  return existing.map((each) => ({
    transactionalId: each.transactionalId,
    state: each.transactionState,
    producerId: each.producerId,
    producerEpoch: each.producerEpoch,
    timeoutMs: each.transactionTimeoutMs,
    startedMs: each.transactionStartTimeMs,
    partitions: each.topics.map(({ topic, partitions }) => ({ topic, partitions })),
  }))
}

async function describe(
  client: RequestClient,
  transactionalIds: string[],
): Promise<DescribeTransactionsResponse['transactionStates']> {
  const request = { transactionalIds }
  return (await client.send(DescribeTransactionsRequest, DescribeTransactionsResponse, 0, request))
    .transactionStates
}

/** States in which the client has its EndTxn response but markers are still being written. */
const ENDING_STATES: ReadonlySet<string> = new Set(['PrepareCommit', 'PrepareAbort'])
const MARKER_TIMEOUT_MS = 5000
const MARKER_POLL_MS = 2

/**
 * Waits, for a limited time, until the markers of ending transactions are written to the topics.
 * Markers follow shortly after the EndTxn response.
 *
 * @param clock the pacing clock
 */
export async function waitForMarkers(
  brokers: () => Brokers,
  topics: readonly string[],
  clock: Clock,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + MARKER_TIMEOUT_MS
  const poll = async (): Promise<void> => {
    while (clock.monotonicMs() < deadlineMs) {
      const pending = await Promise.all(
        brokers().clients.map((each) => mayWriteMarkers(each, topics)),
      )
      if (!pending.includes(true)) return
      await pause(clock, MARKER_POLL_MS)
    }
  }
  await withTimeout(clock, MARKER_TIMEOUT_MS, poll(), () => {})
}

/** The transactions of an unavailable coordinator count as open, so there is nothing to wait for. */
async function mayWriteMarkers(client: RequestClient, topics: readonly string[]): Promise<boolean> {
  try {
    return (await coordinatedBy(client)).some(
      ({ state, partitions }) =>
        ENDING_STATES.has(state) && partitions.some(({ topic }) => topics.includes(topic)),
    )
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return isLoadingOrMoving(error)
  }
}
