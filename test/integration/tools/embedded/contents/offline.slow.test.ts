// A copy never takes an offline partition for an empty one.
import { type Test, t } from '#tap'
import { startCluster } from '../../../../../src/index.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

/** Starts a cluster whose stopped broker has the only replica of a record. */
async function degraded(t: Test, options = {}) {
  const cluster = await startCluster({ brokers: 3, controlPort: 0, ...options })
  t.teardown(() => cluster.close())
  await cluster.createTopic('older')
  await cluster.reset()
  const topic = await cluster.createTopic('a', { partitions: 3, replicas: 1 })
  await topic.produce(...[0, 1, 2].map((partition) => ({ partition, value: 'mine' })))
  const stopped = cluster.brokers[1]!
  await stopped.stop()
  return { cluster, topic, stopped }
}

t.test('a cluster in a directory refuses to delete what it cannot save', async (t) => {
  const { cluster, topic, stopped } = await degraded(t, { directory: temporaryDirectory(t) })
  const refusal =
    /a-\d has no reachable leader. Start the stopped brokers first. The data is unchanged/
  await t.rejects(cluster.reset(), refusal)
  await t.rejects(cluster.reset({ keepTopics: true }), refusal)
  await t.rejects(cluster.undoReset(), refusal)
  await stopped.start()
  t.equal(await topic.count(), 3)
})

t.test('a cluster in memory is reset, but offers no partial undo', async (t) => {
  const { cluster } = await degraded(t)
  await t.rejects(cluster.reset({ keepTopics: true }), /no reachable leader/)
  await t.rejects(cluster.undoReset(), /no reachable leader/)
  const response = await fetch(`${cluster.controlUrl}/reset`, { method: 'POST' })
  t.match(await response.json(), { undo: 'impossible' })
  await t.rejects(cluster.undoReset(), /Nothing to undo/)
})

t.test('a seed during an outage does not remove records from the baseline', async (t) => {
  const { cluster, topic, stopped } = await degraded(t)
  await cluster.seed({})
  await stopped.start()
  await t.rejects(cluster.reset(), /offline at the last seed/)
  t.equal(await topic.count(), 3)
  await cluster.seed({})
  await cluster.reset()
  t.equal(await topic.count(), 3)
})
