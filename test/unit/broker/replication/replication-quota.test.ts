import { t } from '#tap'
import {
  ReplicationQuota,
  ThrottledReplicas,
} from '../../../../src/broker/replication/replication-quota.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import type { TestBroker } from '../../../support/broker/replication/test-broker.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { ReplicaCluster } from './replica-cluster.ts'

const { BROKER, TOPIC } = ConfigResourceType
/** A value that fills one fetch response. */
const LARGE = 'x'.repeat(1_000_000)
const COUNT = 4

t.test('a quota is exceeded until enough time has passed', async (t) => {
  const clock = new ManualClock()
  let maxBytesPerSecond = 100
  const quota = new ReplicationQuota(clock, () => ({
    maxBytesPerSecond,
    samples: 3,
    sampleMs: 1000,
  }))
  quota.record(100)
  t.notOk(quota.isExceeded)
  quota.record(150)
  t.ok(quota.isExceeded)
  clock.advance(2000)
  t.ok(quota.isExceeded)
  clock.advance(500)
  t.notOk(quota.isExceeded, '250 bytes in 2.5 s')
  quota.record(1)
  t.ok(quota.isExceeded)
  maxBytesPerSecond = 200
  t.notOk(quota.isExceeded, 'the quota was raised')
  quota.record(1000)
  t.ok(quota.isExceeded)
  clock.advance(3000)
  t.notOk(quota.isExceeded, 'the samples have expired')
})

t.test('replicas are throttled by name, or all of them', async (t) => {
  const some = new ThrottledReplicas(['0:1', '1:2'])
  t.strictSame([some.has(0, 1), some.has(0, 2), some.has(1, 2)], [true, false, true])
  t.ok(new ThrottledReplicas(['*']).has(7, 3))
  t.notOk(new ThrottledReplicas([]).has(0, 1))
})

/** Returns the time in seconds that a replica needs to copy 4 MB. */
async function secondsToCatchUp(t: Teardown, configure: (cluster: ReplicaCluster) => void) {
  const cluster = await ReplicaCluster.start(t, 2)
  const { world } = cluster
  const [first] = cluster.brokers as [TestBroker]
  cluster.isolate(2)
  await world.runUntil(() => cluster.isr.length === 1)
  for (let i = 0; i < COUNT; i++) await world.run(first.append(LARGE))
  configure(cluster)
  cluster.heal()
  const startMs = world.passedMs
  await world.runUntil(() => cluster.isr.length === 2)
  return (world.passedMs - startMs) / 1000
}

for (const role of ['leader', 'follower']) {
  const rate = `${role}.replication.throttled.rate`
  const replicas = `${role}.replication.throttled.replicas`
  t.test(`a ${role} delays throttled replicas`, async (t) => {
    const seconds = await secondsToCatchUp(t, (cluster) => {
      cluster.configure(BROKER, rate, '100000')
      cluster.configure(TOPIC, replicas, role === 'leader' ? '0:1' : '0:2')
    })
    t.ok(seconds > 20 && seconds < 40, `${seconds} s`)
  })
  t.test(`a ${role} does not delay other replicas`, async (t) => {
    const seconds = await secondsToCatchUp(t, (cluster) => {
      cluster.configure(BROKER, rate, '100000')
      cluster.configure(TOPIC, replicas, role === 'leader' ? '0:2' : '0:1')
    })
    t.ok(seconds < 10, `${seconds} s`)
  })
}

t.test('in-sync replicas are not throttled', async (t) => {
  const cluster = await ReplicaCluster.start(t, 2)
  const { world } = cluster
  const [first] = cluster.brokers as [TestBroker]
  await world.pass(1000)
  for (const role of ['leader', 'follower']) {
    cluster.configure(BROKER, `${role}.replication.throttled.rate`, '100')
    cluster.configure(TOPIC, `${role}.replication.throttled.replicas`, '*')
  }
  const startMs = world.passedMs
  for (let i = 1; i <= COUNT; i++) {
    await world.run(first.append(LARGE))
    await world.runUntil(() => first.partition.highWatermark === i)
  }
  t.ok(world.passedMs - startMs < 10_000, `${world.passedMs - startMs} ms`)
})
