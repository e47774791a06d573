import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { KAFKA_EXPIRATION } from '../../../../../src/tools/embedded/options/expiration.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'
import { warningLog } from '../../../../support/warning-log.ts'

const HOUR_MS = '3600000'
const OLD = { key: 'k', value: 'old', timestamp: 1000 }

for (const policy of ['delete', 'compact,delete']) {
  t.test(`the clean-up that is due during a start runs after its seeds: ${policy}`, async (t) => {
    const options = { directory: temporaryDirectory(t), logger: warningLog().logger }
    const topic = { configs: { 'cleanup.policy': policy }, records: [OLD] }
    const seed = { topics: { kept: topic, expired: topic } }
    await (await startBroker({ ...options, config: { 'log.retention.ms': '-1' }, seed })).close()
    await using broker = await startBroker({
      ...options,
      config: {
        ...KAFKA_EXPIRATION,
        'log.initial.task.delay.ms': '0',
        'log.retention.check.interval.ms': HOUR_MS,
        'log.cleaner.backoff.ms': HOUR_MS,
      },
      seed: [
        { topics: { slow: { partitions: 50, records: [{ value: 'x' }] } } },
        { topics: { kept: { configs: { 'retention.ms': -1 } } } },
      ],
    })
    await until(async () => (await broker.topic('expired').count()) === 0, 'the first check')
    t.equal(await broker.topic('kept').count(), 1)
  })
}
