import kafkajs from 'kafkajs'
import { expectWarning, type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { assertMatch } from '../../support/assert-match.ts'

const MEBIBYTE = 1024 * 1024

async function start(t: Test) {
  const broker = await startBroker({ memoryBytes: 8 * MEBIBYTE, controlPort: 0 })
  const kafka = new kafkajs.Kafka({
    brokers: [broker.bootstrapServers],
    logLevel: kafkajs.logLevel.NOTHING,
  })
  const [admin, producer] = [kafka.admin(), kafka.producer({ retry: { retries: 0 } })]
  t.teardown(async () => {
    await Promise.all([admin.disconnect(), producer.disconnect()])
    await broker.close()
  })
  await Promise.all([admin.connect(), producer.connect()])
  const produce = async (topic: string, count: number) => {
    const messages = [{ value: Buffer.alloc(500_000) }]
    for (let i = 0; i < count; i++) await producer.send({ topic, messages })
  }
  return { broker, admin, produce }
}

t.test('a full memory store applies retention and keeps accepting records', async (t) => {
  const { admin, produce } = await start(t)
  const configEntries = ['retention.bytes', 'segment.bytes'].map((name) => ({
    name,
    value: `${MEBIBYTE}`,
  }))
  await admin.createTopics({ topics: [{ topic: 'bounded', configEntries }] })
  await produce('bounded', 60)
  t.equal((await admin.fetchTopicOffsets('bounded'))[0]!.high, '60')
})

t.test('without retention, it rejects writes and serves reads until space is freed', async (t) => {
  expectWarning(t, /^The in-memory store is full \(8388608 bytes\)/)
  const { broker, admin, produce } = await start(t)
  await admin.createTopics({ topics: [{ topic: 'full' }] })
  await t.rejects(produce('full', 60), /Disk error/)
  t.equal(await broker.topic('full').count(), 17)
  await t.rejects(
    broker.seed({ topics: { other: { records: [{ value: 'x' }] } } }),
    /in-memory store is full/,
  )
  t.equal((await admin.fetchTopicOffsets('full'))[0]!.high, '17')
  await admin.deleteTopicRecords({ topic: 'full', partitions: [{ partition: 0, offset: '-1' }] })
  await t.resolves(produce('full', 1))
})

t.test('the warning, the report, doctor and produce name a full store', async (t) => {
  const FULL = /The in-memory store is full \(8388608 bytes\)\. Raise memoryBytes/
  const emitted = t.capture(process, 'emitWarning').args
  const { broker, admin, produce } = await start(t)
  await broker.beginTest()
  await admin.createTopics({ topics: [{ topic: 'full' }] })
  await t.rejects(produce('full', 60), /Disk error/)
  await t.rejects(produce('full', 1), /Disk error/)
  const warnings = emitted().filter(([, type]) => type === 'SamsaWarning')
  assertMatch(t, warnings, [[FULL, 'SamsaWarning']])
  t.match(await broker.report(), FULL)
  const [json] = await runCommand('doctor', ['--json', '--control', broker.controlUrl!], {})
  assertMatch(t, JSON.parse(json!).recentFailures, [{ api: 'Produce', detail: FULL }])

  const after = broker.journal.lastNumber
  const args = ['full', 'a', '--bootstrap', broker.bootstrapServers]
  const { message } = await runCommand('produce', args, {}).catch((error) => error)
  t.match(message, FULL)
  t.notMatch(message, /may .*have been written/)
  t.equal(broker.journal.entries({ api: 'Produce', after }).length, 1, 'it does not retry')
})

t.test('after any other error, produce reports that the batch may have been written', async (t) => {
  const { broker } = await start(t)
  await broker.seed({ topics: { orders: {} } })
  broker.faults.error('Produce', 'UNKNOWN_SERVER_ERROR')
  const args = ['orders', 'a', '--bootstrap', broker.bootstrapServers]
  await t.rejects(runCommand('produce', args, {}), { message: /may .*have been written/ })
})
