import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  baseOffset,
  isControl,
  isTransactional,
  nextOffset,
  producerId,
  recordsCount,
} from '../../../../src/protocol/records/index.ts'
import { FetchRequest, FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { outcomeOf, splitBatches, type TransactionOutcome } from '../model/batch.ts'
import { checkRecords } from '../model/check-records.ts'
import type { ModelClient } from '../model-client.ts'
import { TOPICS } from '../topics.ts'

const READ_COMMITTED = 1

type PartitionData = FetchResponse['responses'][number]['partitions'][number]

/** Sends one `read_committed` fetch to a leader or follower, and compares the response with the model. */
export async function randomFetch(
  client: ModelClient,
  brokerIds: readonly number[],
): Promise<void> {
  const target = await client.target(client.pick(TOPICS))
  if (target === undefined) return
  const { topic, topicId, leader, history } = target
  const { deletableEnd, endOffset } = history
  // Reads of the oldest segment are asynchronous, and race with retention and compaction.
  const from = deletableEnd + client.pick([0, 0, client.random.int(endOffset - deletableEnd + 1)])
  const nodeId = client.pick([leader, client.pick(brokerIds)])
  const partitions = [
    { partition: 0, fetchOffset: from, partitionMaxBytes: client.pick([200, 2_000, 2_000]) },
  ]
  const response = await client.request(nodeId, FetchRequest, FetchResponse, {
    maxWaitMs: 100,
    minBytes: 1,
    isolationLevel: READ_COMMITTED,
    topics: [{ topic, topicId, partitions }],
    forgottenTopicsData: [],
  })
  const data = response?.responses[0]?.partitions[0]
  const request = `Fetch ${topic} from ${from} on ${nodeId}`
  const expected = [ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.INCONSISTENT_TOPIC_ID]
  if (!client.succeeded(request, data?.errorCode, expected)) {
    if (nodeId === leader) client.evictMetadata(topic)
    return
  }
  const { records, lastStableOffset, abortedTransactions } = data!
  const batches = splitBatches(records ?? Buffer.alloc(0))
  if (batches.length === 0) return
  const to = nextOffset(batches.at(-1)!, 0)
  assertInvariant('read_committed stops at the last stable offset', to <= lastStableOffset, () => {
    return `${request} returned records up to ${to}, beyond ${lastStableOffset}`
  })
  checkRecords(history, batches, { from, to }, request)
  for (const [offset, outcome] of transactionalBatches(batches, abortedTransactions)) {
    history.reportOutcome(offset, outcome, request)
    client.counters[outcome === 'aborted' ? 'skipped aborted batches' : 'delivered batches']++
  }
}

/** Yields the base offset of each transactional batch, with the outcome that a consumer infers (KIP-98). */
function* transactionalBatches(
  batches: readonly Buffer[],
  aborted: PartitionData['abortedTransactions'],
): Generator<[number, TransactionOutcome]> {
  const ahead = [...(aborted ?? [])].sort((a, b) => a.firstOffset - b.firstOffset)
  const abortedProducers = new Set<number>()
  for (const batch of batches) {
    while (ahead.length > 0 && ahead[0]!.firstOffset < nextOffset(batch, 0)) {
      abortedProducers.add(ahead.shift()!.producerId)
    }
    if (!isTransactional(batch, 0) || recordsCount(batch, 0) === 0) continue
    const id = producerId(batch, 0)
    if (!isControl(batch, 0))
      yield [baseOffset(batch, 0), abortedProducers.has(id) ? 'aborted' : 'committed']
    else if (outcomeOf(batch) === 'aborted') abortedProducers.delete(id)
  }
}
