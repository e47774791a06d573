// The test API shows the coordinator writes that are in flight, and reports a coordinator whose disk has failed.
import { t } from '#tap'
import { startBroker, startCluster } from '../../../../src/index.ts'
import { until } from '../../../support/until.ts'

const seed = {
  topics: { orders: { records: [{ value: 'a' }, { value: 'b' }] } },
  groups: { billing: { offsets: { orders: 1 } } },
}

t.test('a read in a cluster waits for a commit that is being replicated', async (t) => {
  await using cluster = await startCluster({ seed })
  const group = cluster.group('billing')
  const endOffset = () => cluster.topic('__consumer_offsets').partitions()[0]!.logEndOffset
  const before = endOffset()
  cluster.degrade({ delayMs: 50 })
  const commit = group.commit({ orders: 2 })
  await until(() => endOffset() > before, 'the append')
  t.equal((await group.offsets())[0]!.offset, 2)
  await commit
})

t.test('the groups of a failed disk are reported as missing', async (t) => {
  await using broker = await startBroker({ seed })
  await broker.beginTest()
  await broker.faults.diskFull().ready
  await t.rejects(broker.group('billing').commit({ orders: 2 }))
  await t.rejects(broker.groups(), /list of groups is incomplete/)
})
