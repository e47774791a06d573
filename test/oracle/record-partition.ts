// Copies a partition directory from a running Apache Kafka to test/golden/orders-0:
//   node test/oracle/record-partition.ts
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import {
  batchOf,
  createTopic,
  prepareTransactions,
  produceTo,
} from '../support/requests/fixtures.ts'
import type { Session } from '../support/requests/session.ts'
import {
  addPartitions,
  endTransaction,
  initProducer,
  produceBody,
  transactionalBatch,
} from '../support/requests/transaction-requests.ts'
import { apacheKafka } from './support/brokers.ts'

const TARGET = 'test/golden/orders-0'

/** Writes three segments. The second has an aborted transaction, and the active one has a single record. */
async function run(t: Session): Promise<void> {
  const name = 'orders'
  const topicId = await createTopic(t, name, 1, {
    'internal.segment.bytes': '600',
    'index.interval.bytes': '100',
    'segment.index.bytes': '100',
    'message.timestamp.type': 'LogAppendTime',
  })
  await prepareTransactions(t)
  const segmentFiller = batchOf(['x'.repeat(500)])
  await produceTo(t, name, segmentFiller)
  const producer = await initProducer(t, 'writer')
  await addPartitions(t, producer, [{ name, partitions: [0] }])
  const body = produceBody(11, { name, topicId }, transactionalBatch(producer, 0), {
    transactionalId: 'writer',
  })
  await t.requestUnrecorded(ApiKey.Produce, 11, body)
  await endTransaction(t, producer, false)
  for (let i = 0; i < 4; i++) await produceTo(t, name, batchOf(['a', 'b']))
  await produceTo(t, name, segmentFiller)

  const { results } = await t.requestUnrecorded(ApiKey.DescribeLogDirs, 2, { topics: [] })
  await rm(TARGET, { recursive: true, force: true })
  await cp(join(results[0].logDir, 'orders-0'), TARGET, { recursive: true })
}

await apacheKafka({ name: 'partition', run })
