import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  createTopic,
  ONE_SEGMENT,
  prepareEveryGroup,
  prepareTransactions,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addBody,
  addPartitions,
  atEpoch,
  awaitCompleted,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
  produceBody,
  producerOf,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

/** Transactions that time out, and transactions that are stuck in a prepare state. */
export const transactionTimeouts: Script = {
  name: 'transaction-timeouts',
  config: {
    ...WITHOUT_RETENTION,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '100',
  },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await timeouts(t)
    for (const committed of [true, false]) await stuck(t, committed)
    for (const committed of [true, false]) await stuckWithEpochs(t, committed)
    await deletedTopic(t)
    await stuckTimeout(t)
  },
}

/** Long enough for a few requests, and short enough to wait for. */
const TIMEOUT_MS = 2_000

const describeBody = (id: string): object => ({ transactionalIds: [id] })

async function write(t: Session, producer: Producer, topic: Topic, sequence = 0) {
  const batch = transactionalBatch(producer, sequence)
  const { transactionalId } = producer
  await t.request('a batch', ApiKey.Produce, 12, produceBody(12, topic, batch, { transactionalId }))
}

async function timeouts(t: Session): Promise<void> {
  const topic = { name: 'timeouts', topicId: await createTopic(t, 'timeouts') }
  const lateRequests = [
    ...[3, 4, 5].map((version) => ['EndTxn', version] as const),
    ...[11, 12].map((version) => ['Produce', version] as const),
    ...[2, 3].map((version) => ['AddPartitionsToTxn', version] as const),
    ...[3, 4, 5].map((version) => ['InitProducerId', version] as const),
  ]
  const producers: Producer[] = []
  for (const [api, version] of lateRequests) {
    const more = { transactionTimeoutMs: TIMEOUT_MS }
    const producer = await initProducer(t, `late-${api}-${version}`, more)
    producers.push(producer)
    await write(t, producer, topic)
  }
  for (const { transactionalId } of producers) await awaitCompleted(t, transactionalId)
  for (const [index, [api, version]] of lateRequests.entries()) {
    const producer = producers[index]!
    const { transactionalId } = producer
    await t.request('timed out', ApiKey.DescribeTransactions, 0, describeBody(transactionalId))
    await sendLate(t, api, version, producer, topic)
    const next = atEpoch(producer, producer.producerEpoch + 1)
    await sendLate(t, api, version, next, topic)
    const body = initBody(transactionalId)
    const reinitialized = await t.request(
      'reinitialized',
      ApiKey.InitProducerId,
      5,
      body,
      onceCompleted,
    )
    await write(t, producerOf(transactionalId, reinitialized), topic)
    await t.request('reinitialized', ApiKey.DescribeTransactions, 0, describeBody(transactionalId))
  }
}

type LateApi = 'EndTxn' | 'Produce' | 'AddPartitionsToTxn' | 'InitProducerId'

function sendLate(t: Session, api: LateApi, version: number, producer: Producer, topic: Topic) {
  const { transactionalId } = producer
  const added = [{ name: topic.name, partitions: [0] }]
  const bodies = {
    EndTxn: () => ({ ...producer, committed: true }),
    Produce: () =>
      produceBody(version, topic, transactionalBatch(producer, 2), { transactionalId }),
    AddPartitionsToTxn: () => addBody(version, producer, added),
    InitProducerId: () => initBody(transactionalId, producer),
  }
  const isFenced = producer.producerEpoch === 0 && api !== 'InitProducerId'
  const label = isFenced ? 'late, epoch 0 [ANY_ERROR]' : `late, epoch ${producer.producerEpoch}`
  return t.request(label, ApiKey[api], version, bodies[api](), onceCompleted)
}

/**
 * Leaves a transaction in its prepare state. The partition rejects the coordinator's markers, because it
 * has seen a higher coordinator epoch.
 */
async function prepare(
  t: Session,
  name: string,
  version: number,
  committed: boolean,
): Promise<[Producer, Topic]> {
  const topic = { name, topicId: await createTopic(t, name, 1, ONE_SEGMENT) }
  await createTopic(t, `${name}-other`)
  const producer = await initProducer(t, name)
  await fence(t, producer, topic)
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 3, { ...producer, groupId: name })
  await t.request('ends', ApiKey.EndTxn, version, { ...producer, committed })
  return [producer, topic]
}

/** Begins a transaction, and fences its coordinator on the partition. */
async function fence(t: Session, producer: Producer, topic: Topic): Promise<void> {
  await addPartitions(t, producer, [{ name: topic.name, partitions: [0] }])
  await write(t, producer, topic)
  const topics = [{ name: topic.name, partitionIndexes: [0] }]
  const marker = { ...producer, transactionResult: true, coordinatorEpoch: 10, topics }
  await t.request('a higher coordinator epoch', ApiKey.WriteTxnMarkers, 1, { markers: [marker] })
  await write(t, producer, topic, 2)
}

async function stuck(t: Session, committed: boolean): Promise<void> {
  const name = committed ? 'stuck-commit' : 'stuck-abort'
  await whilePrepared(t, ...(await prepare(t, name, 4, committed)), committed)
}

function read(t: Session, label: string, name: string) {
  const body = fetchBody(12, { topic: name }, [{}], { isolationLevel: 1 })
  return t.request(label, ApiKey.Fetch, 12, body)
}

/** Sends every transactional request while the markers are pending. */
async function whilePrepared(
  t: Session,
  producer: Producer,
  topic: Topic,
  committed: boolean,
): Promise<void> {
  const { transactionalId: id } = producer
  const other = [{ name: `${topic.name}-other`, partitions: [0] }]
  // Wait until the group's offsets partition has its marker.
  await t.request('prepared', ApiKey.DescribeTransactions, 0, describeBody(id), {
    until: ({ transactionStates }) => transactionStates[0].topics.length === 1,
  })
  const filter = { stateFilters: ['PrepareCommit', 'PrepareAbort'], producerIdFilters: [] }
  await t.request('prepared', ApiKey.ListTransactions, 1, filter)
  for (const version of versionsThatDiffer) {
    await t.request('meanwhile [ANY_ERROR]', ApiKey.EndTxn, version, { ...producer, committed })
    await t.request('meanwhile, the opposite result [ANY_ERROR]', ApiKey.EndTxn, version, {
      ...producer,
      committed: !committed,
    })
    const next = atEpoch(producer, producer.producerEpoch + 1)
    await t.request('meanwhile, the next epoch [ANY_ERROR]', ApiKey.EndTxn, version, {
      ...next,
      committed,
    })
  }
  for (const version of [3, 4, 5]) {
    await t.request(
      'meanwhile [CONCURRENT_TRANSACTIONS]',
      ApiKey.AddPartitionsToTxn,
      version,
      addBody(version, producer, other),
    )
  }
  const added = [{ name: topic.name, partitions: [0] }]
  for (const version of [4, 5]) {
    const transactions = [{ ...producer, verifyOnly: true, topics: added }]
    await t.request('meanwhile, verified [ANY_ERROR]', ApiKey.AddPartitionsToTxn, version, {
      transactions,
    })
  }
  await t.request('meanwhile [CONCURRENT_TRANSACTIONS]', ApiKey.AddOffsetsToTxn, 3, {
    ...producer,
    groupId: 'another',
  })
  for (const version of [11, 12]) {
    for (const [at, target] of [topic, { ...topic, name: `${topic.name}-other` }].entries()) {
      const batch = transactionalBatch(producer, at === 0 ? 2 : 0)
      const body = produceBody(version, target, batch, { transactionalId: id })
      await t.request('meanwhile', ApiKey.Produce, version, body)
    }
  }
  for (const version of [3, 5]) {
    await t.request(
      'meanwhile [ANY_ERROR]',
      ApiKey.TxnOffsetCommit,
      version,
      offsetsBody(producer, id),
    )
  }
  await read(t, 'meanwhile', topic.name)
  for (const version of [0, 3, 5]) {
    await t.request(
      'meanwhile [CONCURRENT_TRANSACTIONS]',
      ApiKey.InitProducerId,
      version,
      initBody(id),
    )
  }
  await t.request('still prepared', ApiKey.DescribeTransactions, 0, describeBody(id))
}

const versionsThatDiffer = [1, 4, 5]

const offsetsBody = (producer: Producer, groupId: string): object => ({
  ...producer,
  groupId,
  generationId: -1,
  memberId: '',
  topics: [
    {
      name: 'timeouts',
      partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
    },
  ],
})

/** Like {@link stuck}, with EndTxn v5, which bumps the producer epoch. */
async function stuckWithEpochs(t: Session, committed: boolean): Promise<void> {
  const name = committed ? 'epoch-commit' : 'epoch-abort'
  const [producer, topic] = await prepare(t, name, 5, committed)
  await whilePrepared(t, producer, topic, committed)
  await whilePrepared(t, atEpoch(producer, producer.producerEpoch + 1), topic, committed)
}

/** A transaction can still end after one of its topics is deleted. */
async function deletedTopic(t: Session): Promise<void> {
  for (const version of [4, 5]) {
    const name = `deleted-v${version}`
    const topic = { name, topicId: await createTopic(t, name) }
    const producer = await initProducer(t, name)
    await write(t, producer, topic)
    await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 })
    await t.request('ends', ApiKey.EndTxn, version, { ...producer, committed: true })
    await awaitCompleted(t, name)
    await t.request('ended', ApiKey.DescribeTransactions, 0, describeBody(name))
  }
}

/** InitProducerId while the abort of a timed-out or fenced transaction is stuck. */
async function stuckTimeout(t: Session): Promise<void> {
  const name = 'stuck-timeout'
  const topic = { name, topicId: await createTopic(t, name) }
  const producer = await initProducer(t, name, { transactionTimeoutMs: TIMEOUT_MS })
  await fence(t, producer, topic)
  const prepared: RequestOptions = {
    until: ({ transactionStates }) => transactionStates[0].transactionState !== 'Ongoing',
  }
  await t.request('timed out', ApiKey.DescribeTransactions, 0, describeBody(name), prepared)
  await t.request('meanwhile [CONCURRENT_TRANSACTIONS]', ApiKey.InitProducerId, 5, initBody(name))
  await t.request(
    'meanwhile [CONCURRENT_TRANSACTIONS]',
    ApiKey.InitProducerId,
    5,
    initBody(name, producer),
  )
  await t.request('meanwhile [CONCURRENT_TRANSACTIONS]', ApiKey.EndTxn, 5, {
    ...producer,
    committed: false,
  })
  const again = 'stuck-fenced'
  const other = { name: again, topicId: await createTopic(t, again, 1, ONE_SEGMENT) }
  const fenced = await initProducer(t, again)
  await fence(t, fenced, other)
  await t.request('fences [CONCURRENT_TRANSACTIONS]', ApiKey.InitProducerId, 5, initBody(again))
  await t.request('fenced', ApiKey.DescribeTransactions, 0, describeBody(again), prepared)
  await t.request(
    'fences again [CONCURRENT_TRANSACTIONS]',
    ApiKey.InitProducerId,
    5,
    initBody(again),
  )
  await t.request('fenced [CONCURRENT_TRANSACTIONS]', ApiKey.EndTxn, 5, {
    ...fenced,
    committed: true,
  })
  await read(t, 'while the abort is stuck', again)
}
