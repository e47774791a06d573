import { t } from '#tap'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import { BrokerParts } from '../../../../src/tools/embedded/nodes/broker-parts.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { acks, acquire, batchesFrom } from './share-fixture.ts'

t.test('the share coordinator persists the progress of a group', async (t) => {
  const parts = await BrokerParts.create({})
  await parts.start()
  t.teardown(() => parts.stop())
  const { running } = parts
  await new Admin(() => running).createTopics([{ name: 'jobs', partitions: 1, configs: new Map() }])
  const { shares, sharePersister, metadata } = running.services
  const { id: topicId } = metadata.topicsByName.get('jobs')!
  const first = { topicId, partition: 0, stateEpoch: 0, startOffset: 0 }
  assertMatch(t, await sharePersister.initialize('group', [first]), [{ errorCode: 0 }])

  const load = async () => {
    const partition = shares.open('group', { topic: 'jobs', topicId, partition: 0 })
    await partition.load()
    return { partition }
  }
  const fixture = await load()
  t.strictSame(acquire(fixture, 'one', batchesFrom(0, 5, 5), { batchSize: 5 }), [
    [0, 4, 1],
    [5, 9, 1],
  ])
  await fixture.partition.acknowledge('one', acks(0, 1, AcknowledgeType.ACCEPT))
  await fixture.partition.acknowledge('one', acks(5, 7, AcknowledgeType.ACCEPT))
  await fixture.partition.acknowledge('one', acks(8, 9, AcknowledgeType.RELEASE))
  shares.evictGroup('group')

  const next = await load()
  t.equal(next.partition.startOffset, 2)
  t.strictSame(acquire(next, 'two', batchesFrom(0, 5, 5)), [
    [2, 4, 1],
    [8, 9, 2],
  ])
})
