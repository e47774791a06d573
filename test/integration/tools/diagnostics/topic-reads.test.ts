import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { LocalBroker } from '../../../../src/tools/diagnostics/local-broker.ts'

const PARTITIONS = 20

t.test('a read of one partition does not inspect the others', async (t) => {
  const records = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: 'a' }))
  const broker = await startBroker({
    seed: {
      topics: { jobs: { partitions: PARTITIONS, records } },
      shareGroups: { workers: { offsets: { jobs: 0 } } },
    },
  })
  t.teardown(() => broker.close())
  const lookups = t.capture(LocalBroker.prototype, 'log', LocalBroker.prototype.log)

  t.equal((await broker.topic('jobs').records({ partition: 3 })).length, 1)
  t.strictSame([...new Set(lookups().map(({ args }) => args[1]))], [3])

  t.equal((await broker.shareGroup('workers').records()).length, PARTITIONS)
  const { length } = lookups()
  t.ok(length < PARTITIONS ** 2 / 2, `${length} lookups of a log`)
})
