import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { buildBatch } from '../../../../../src/protocol/records/index.ts'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { abortOpenTransaction } from '../../../../../src/tools/console/transactions/abort.ts'
import { transactionsOverview } from '../../../../../src/tools/diagnostics/diagnosis/evidence/transactions.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { Fixture } from '../../../../support/broker-fixture.ts'
import { kafkaAt, startKafka, startKafkaCluster } from '../../../../support/client/kafka-fixture.ts'
import { until } from '../../../../support/until.ts'

t.test('lists an open transaction with its blocked partitions and aborts it', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { paid: {} } } })
  const { brokers } = kafka
  const producer = new Kafka(broker.clients.kafkajs()).producer({ transactionalId: 'tx' })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: 'a' }, { value: 'b' }] })

  const { transactions, producers, heldBack } = await transactionsOverview(brokers)
  assertMatch(t, transactions, [{ transactionalId: 'tx', state: 'Ongoing' }])
  const open = { transactionalId: 'tx', transactionStart: 0, isHanging: false, lastSequence: 1 }
  assertMatch(t, producers, [open])
  assertMatch(t, heldBack, [{ topic: 'paid', lastStableOffset: 0, highWatermark: 2, by: open }])

  await abortOpenTransaction(new Admin(() => brokers), producers[0]!)
  await until(async () => (await transactionsOverview(brokers)).heldBack.length === 0)
  t.equal(await broker.topic('paid').count(), 0)
  await t.rejects(transaction.commit())
})

t.test('detects a hanging transaction and aborts it on the partition', async (t) => {
  const config = { 'transaction.partition.verification.enable': 'false' }
  const fixture = await Fixture.start(t, { config, seed: { topics: { paid: {} } } })
  const { brokers } = await kafkaAt(t, fixture.broker.bootstrapServers)
  const records = buildBatch({
    timestamp: Date.now(),
    producerId: 4711,
    producerEpoch: 0,
    baseSequence: 0,
    transactional: true,
    records: [{ value: Buffer.from('lost') }],
  })
  const topicData = [{ name: 'paid', partitionData: [{ index: 0, records }] }]
  const body = { transactionalId: 'gone', acks: -1, timeoutMs: 10_000, topicData }
  await fixture.client().request('Produce', 11, body)
  const { producers, heldBack } = await transactionsOverview(brokers)
  assertMatch(t, producers, [{ producerId: 4711, isHanging: true, transactionalId: null }])
  t.equal(heldBack.length, 1)
  const admin = new Admin(() => brokers)
  await abortOpenTransaction(admin, producers[0]!)
  const after = await transactionsOverview(brokers)
  t.strictSame(after.heldBack, [])
  await t.rejects(abortOpenTransaction(admin, after.producers[0]!), {
    message: /has no open transaction in paid-0/,
  })
})

t.test('lists a producer once, and reports an unavailable coordinator', async (t) => {
  const config = {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  }
  const { cluster, kafka } = await startKafkaCluster(t, { config })
  await cluster.createTopic('paid', { partitions: 1, replicas: 3 })
  const producer = new Kafka(cluster.clients.kafkajs()).producer({ transactionalId: 'tx' })
  await producer.connect()
  await (await producer.transaction()).send({ topic: 'paid', messages: [{ value: 'a' }] })
  await producer.disconnect()
  const overview = () => transactionsOverview(kafka.brokers)
  t.match(await overview(), {
    producers: { length: 1 },
    unavailable: 0,
    isCoordinatorMissing: false,
  })

  await cluster.leaderOf('__transaction_state')!.stop()
  await until(async () => (await overview()).unavailable === 0)
  const { producers, isCoordinatorMissing } = await overview()
  t.equal(isCoordinatorMissing, true)
  t.strictSame(
    producers.map(({ isHanging }) => isHanging),
    [false],
  )
  await t.rejects(abortOpenTransaction(new Admin(() => kafka.brokers), producers[0]!), {
    message: /coordinator is unavailable/,
  })
})
