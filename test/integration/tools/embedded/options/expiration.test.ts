// Records and committed offsets expire only with the profile `kafka`, or if the user configures that.
import { t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { type RunningBrokers, startBroker, startCluster } from '../../../../../src/index.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { OwnRecord } from '../../../../../src/tools/cli/start/own-record.ts'
import { startNodes } from '../../../../../src/tools/cli/start/start-nodes.ts'

const KEPT = { records: 1, groups: 1 }
const EXPIRED = { records: 0, groups: 0 }

/** Writes a record and an offset, and counts those that remain after eight days. */
async function afterEightDays(broker: RunningBrokers): Promise<typeof KEPT> {
  await broker.topic('orders').produce('a')
  await broker.group('billing').commit({ orders: 1 })
  await broker.clock.advance('8d')
  return { records: await broker.topic('orders').count(), groups: (await broker.groups()).length }
}

t.test('a test broker and a cluster keep records and offsets', async (t) => {
  for (const profile of ['test', 'strict', 'fast', 'ci'] as const) {
    await using broker = await startBroker({ clock: 'virtual', profile })
    t.strictSame(await afterEightDays(broker), KEPT, profile)
  }
  await using cluster = await startCluster({ clock: 'virtual', brokers: 2 })
  t.strictSame(await afterEightDays(cluster), KEPT)
})

t.test("the profile kafka has Kafka's retention", async (t) => {
  await using broker = await startBroker({ clock: 'virtual', profile: 'kafka' })
  t.strictSame(await afterEightDays(broker), EXPIRED)
  const config = { 'offsets.topic.num.partitions': '1' }
  await using cluster = await startCluster({
    clock: 'virtual',
    profile: 'kafka',
    brokers: 1,
    controllers: 1,
    config,
  })
  t.strictSame(await afterEightDays(cluster), EXPIRED)
})

t.test('each setting of the user overrides the default', async (t) => {
  for (const name of ['log.retention.hours', 'log.retention.minutes', 'log.retention.ms']) {
    const config = { [name]: '24', 'offsets.retention.minutes': '60' }
    await using broker = await startBroker({ clock: 'virtual', config })
    t.strictSame(await afterEightDays(broker), EXPIRED, name)
  }
})

for (const [flags, expected] of [
  [[], KEPT],
  [['--brokers', '1'], KEPT],
  [['--profile', 'kafka'], EXPIRED],
  [['--container'], EXPIRED],
  [['--container', '--profile', 'fast'], KEPT],
] as const) {
  const line = [
    'start',
    '--memory',
    '--port',
    '0',
    '--clock',
    'virtual',
    '--control-port',
    '0',
    ...flags,
  ]

  t.test(`an isolated broker has the retention of samsa ${line.join(' ')}`, async (t) => {
    const invocation = await parseCommandLine(line)
    if (invocation.kind !== 'start') throw new Error('Expected a start command')
    const started = await startNodes(invocation.args, new OwnRecord({}), silentLogger, () => {})
    t.teardown(() => started.close())
    const broker = started.testBrokers!
    const isolated = broker.isolated.running.get(await broker.isolated.start())!
    t.strictSame(await afterEightDays(broker), expected)
    t.strictSame(await afterEightDays(isolated), expected)
  })
}
