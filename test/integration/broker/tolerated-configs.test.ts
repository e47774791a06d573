import { t } from '#tap'
import { KAFKA_EXPIRATION } from '../../../src/tools/embedded/options/expiration.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { setConfig } from '../../support/set-config.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { warningLog } from '../../support/warning-log.ts'

const ORDERS = [2, 'orders'] as const
const BROKER = [4, '1'] as const
const RATIO = 'min.cleanable.dirty.ratio'
const seed = { topics: { orders: { configs: { [RATIO]: 'nan' } } } }

const tolerated = (warnings: string[]): string[] =>
  warnings.filter((message) => message.includes('Apache Kafka can reject'))

t.test(
  'a stored value that Kafka rejects opens with a warning, and can be corrected',
  async (t) => {
    const directory = temporaryDirectory(t)
    await (await startBroker({ directory, seed, logger: warningLog().logger })).close()
    const { logger, warnings } = warningLog()
    await using broker = await startBroker({ directory, logger })
    t.match(tolerated(warnings).join(), /topic orders.*Invalid value nan/)
    t.equal(await setConfig(broker, ORDERS, 'retention.ms', '5'), 'NONE')
    warnings.length = 0
    t.equal(await setConfig(broker, ORDERS, RATIO, '0.5'), 'NONE')
    t.equal(await setConfig(broker, ORDERS, RATIO, 'nan'), 'INVALID_CONFIG')
    t.strictSame(warnings, [])
  },
)

t.test('a cluster loads such a value from a seed and a snapshot', async (t) => {
  const { logger, warnings } = warningLog()
  await using cluster = await startCluster({ brokers: 2, seed, logger })
  warnings.length = 0
  await cluster.restore(await cluster.snapshot())
  t.match(tolerated(warnings).join(), /topic orders.*Invalid value nan/)
})

t.test('static settings cause warnings, and do not prevent dynamic changes', async (t) => {
  const { logger, warnings } = warningLog()
  const config = {
    'log.cleaner.io.max.bytes.per.second': 'infinity',
    'log.remote.copy.lag.ms': '604800001',
    'max.connections.per.ip.overrides': ',127.0.0.1:100',
  }
  await using broker = await startBroker({ config: { ...KAFKA_EXPIRATION, ...config }, logger })
  t.equal(await setConfig(broker, BROKER, 'message.max.bytes', '5000'), 'NONE')
  t.equal(tolerated(warnings).length, 3)
  for (const name of Object.keys(config)) t.ok(tolerated(warnings).join().includes(name), name)
})

t.test('a snapshot restores a broker config that a client cannot set', async (t) => {
  const { logger, warnings } = warningLog()
  const name = 'log.remote.copy.lag.ms'
  await using unlimited = await startBroker({ config: { 'log.retention.ms': '-1' }, logger })
  t.equal(await setConfig(unlimited, BROKER, name, '604800001'), 'NONE')
  t.strictSame(tolerated(warnings), [])
  await using broker = await startBroker({ config: KAFKA_EXPIRATION, logger })
  t.equal(await setConfig(broker, BROKER, name, '604800001'), 'INVALID_REQUEST')
  await broker.restore(await unlimited.snapshot())
  t.match(tolerated(warnings).join(), /must not exceed log.local.retention.ms/)
  t.equal(await setConfig(broker, BROKER, 'message.max.bytes', '5000'), 'NONE')
})
