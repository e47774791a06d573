import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { attributes, batchSize } from '../../../src/protocol/records/batch.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  ONE_SEGMENT,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  endTransaction,
  initProducer,
  produceBody,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

const CREATE_TIME = { ...ONE_SEGMENT, 'message.timestamp.type': 'CreateTime' }

/** Negative epochs, the timestamp type of coordinators' batches, and fetches without space for records. */
export const logEdges: Script = {
  name: 'log-edges',
  config: {
    ...WITHOUT_RETENTION,
    'log.message.timestamp.type': 'LogAppendTime',
    'transaction.state.log.num.partitions': '1',
  },
  async run(t) {
    await prepareTransactions(t)
    await timestampTypes(t)
    await abortedWithoutRecords(t)
    await negativeEpochs(t)
    await t.request(
      'an empty name and an existing topic [UNKNOWN_SERVER_ERROR]',
      ApiKey.DescribeTopicPartitions,
      0,
      { topics: [{ name: '' }, { name: 'epochs' }], responsePartitionLimit: 2000, cursor: null },
      { deviation: 'empty-topic-name' },
    )
  },
}

async function abortTransaction(t: Session, name: string, partitions: number[]): Promise<void> {
  const producer = await initProducer(t, name)
  await addPartitions(t, producer, [{ name, partitions }])
  for (const index of partitions) {
    await produceTo(t, name, transactionalBatch(producer, 0), index, name)
  }
  await endTransaction(t, producer, false)
}

async function timestampTypes(t: Session): Promise<void> {
  for (const codec of ['producer', 'gzip']) {
    await createTopic(t, codec, 1, { 'compression.type': codec })
    await abortTransaction(t, codec, [0])
    await recordAttributes(t, codec)
  }
  await recordAttributes(t, '__transaction_state')
}

/** Records only the attributes of each batch, because the timestamps vary. */
async function recordAttributes(t: Session, topic: string): Promise<void> {
  const { responses } = await t.requestUnrecorded(ApiKey.Fetch, 12, fetchBody(12, { topic }, [{}]))
  const bytes: Buffer = responses[0].partitions[0].records
  const batches: number[] = []
  for (let at = 0; at < bytes.length; at += batchSize(bytes, at)) {
    batches.push(attributes(bytes, at))
  }
  t.record(`batch attributes of ${topic}`, { kind: 'response', body: { batches }, bytes })
}

async function abortedWithoutRecords(t: Session): Promise<void> {
  const topic = 'aborted'
  await createTopic(t, topic, 2, CREATE_TIME)
  await abortTransaction(t, topic, [0, 1])
  for (const [label, second, maxBytes] of [
    ['the response is full', {}, 1],
    ['the response is full, at the log end', { fetchOffset: 3 }, 1],
    ['a partition limit of 0', { partitionMaxBytes: 0 }, 10_000],
    ['a partition limit of 1', { partitionMaxBytes: 1 }, 10_000],
  ] as const) {
    const partitions = [{}, { partition: 1, ...second }]
    const body = fetchBody(12, { topic }, partitions, { isolationLevel: 1, maxBytes })
    await t.request(label, ApiKey.Fetch, 12, body)
  }
}

async function negativeEpochs(t: Session): Promise<void> {
  const topic = { name: 'epochs', topicId: await createTopic(t, 'epochs', 1, CREATE_TIME) }
  for (const [label, producerId, producerEpoch] of [
    ['a new producer [INVALID_PRODUCER_EPOCH]', 5000, -2],
    ['a new producer [INVALID_PRODUCER_EPOCH]', 5001, -32_768],
    ['a new producer', 5002, -1],
    ['a known producer [INVALID_PRODUCER_EPOCH]', 5002, -2],
    ['no producer', -1, -2],
  ] as const) {
    const batch = batchOf(['a'], { producerId, producerEpoch, baseSequence: 0 })
    const body = produceBody(9, topic, batch)
    await t.request(`epoch ${producerEpoch} of ${label}`, ApiKey.Produce, 9, body)
  }
}
