import { t } from '#tap'
import { LATEST_VERSION } from '../../../../src/client/node-client.ts'
import { SocketTransport } from '../../../../src/client/socket-transport.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { FetchRequest, FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import { valuesIn } from '../../../support/broker/fetch-fixture.ts'
import { MAX_WAIT_MS, type TestBroker } from '../../../support/broker/replication/test-broker.ts'
import { ciOrSoak } from '../../../support/soak.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { ReplicaCluster, TOPIC_ID } from './replica-cluster.ts'

const SEEDS = ciOrSoak(6, 20)

/** Starts three brokers, with the first as leader. */
async function startThreeBrokers(t: Teardown) {
  const cluster = await ReplicaCluster.start(t, 3)
  const [first, second, third] = cluster.brokers as [TestBroker, TestBroker, TestBroker]
  const { world } = cluster
  const append = (broker: TestBroker, ...values: string[]) => world.run(broker.append(...values))
  const committed = (broker: TestBroker, offset: number) =>
    world.runUntil(() => broker.partition.highWatermark === offset, 60_000)
  return { cluster, world, first, second, third, append, committed }
}

t.test('followers replicate the log and the high watermark', async (t) => {
  const { first, second, third, append, committed } = await startThreeBrokers(t)
  await append(first, 'a', 'b')
  await append(first, 'c')
  await committed(first, 3)
  t.strictSame(await second.values, ['a', 'b', 'c'])
  t.strictSame(await third.values, ['a', 'b', 'c'])
  await committed(second, 3)
})

t.test('an ordinary leader change logs no warnings', async (t) => {
  const { cluster, world, first, second, third, append, committed } = await startThreeBrokers(t)
  await append(first, 'a')
  await committed(third, 1)
  // The third broker keeps fetching with the previous leader epoch.
  cluster.missedMetadata.set(third, [])
  cluster.elect(2, [1, 2, 3])
  await world.pass(2 * MAX_WAIT_MS)
  cluster.resumeMetadata(third)
  await append(second, 'b')
  await committed(third, 2)
  cluster.elect(1, [1, 2, 3])
  await append(first, 'c')
  await committed(third, 3)
  third.close()
  await world.pass(2 * MAX_WAIT_MS)
  t.strictSame([...first.warnings, ...second.warnings, ...third.warnings], [])
})

t.test('records that only a former leader has are truncated', async (t) => {
  const { cluster, first, second, third, append, committed } = await startThreeBrokers(t)
  await append(first, 'a')
  await committed(first, 1)
  cluster.isolate(1)
  await append(first, 'lost', 'too')
  cluster.elect(2, [2, 3])
  await append(second, 'b')
  await committed(second, 2)
  cluster.heal()
  await cluster.world.runUntil(() => cluster.isr.length === 3)
  for (const broker of [first, second, third]) t.strictSame(await broker.values, ['a', 'b'])
})

t.test('a follower that is caught up after truncation learns the high watermark', async (t) => {
  const { cluster, first, second, third, append, committed } = await startThreeBrokers(t)
  await append(first, 'a')
  await committed(first, 1)
  await append(first, 'b')
  await cluster.world.runUntil(() =>
    [second, third].every(({ partition }) => partition.log.logEndOffset === 2),
  )
  cluster.isolate(1)
  t.equal(first.partition.highWatermark, 1)
  await append(first, 'lost')
  cluster.elect(2, [2, 3])
  await committed(second, 2)
  cluster.heal()
  await committed(first, 2)
  t.strictSame(await first.values, ['a', 'b'])
})

t.test('followers learn the high watermark during a leader epoch change', async (t) => {
  const { cluster, world, first, second, third, append, committed } = await startThreeBrokers(t)
  for (let round = 1; round <= 20; round++) {
    await append(first, `${round}`)
    await committed(first, round)
    // Elect at about the time when delayed fetches expire and return only the high watermark.
    await world.pass(MAX_WAIT_MS - 10 + round)
    cluster.elect(1, [1, 2, 3])
    for (const follower of [second, third]) await committed(follower, round)
  }
})

t.test('logs that diverged over several epochs converge in several rounds', async (t) => {
  const { cluster, first, second, append, committed } = await startThreeBrokers(t)
  await append(first, 'a')
  await committed(first, 1)
  for (const [leader, value] of [
    [first, 'x'],
    [second, 'y'],
    [first, 'z'],
    [second, 'w'],
  ] as const) {
    // Unclean elections: each new leader lacks the last records of the previous one.
    for (const { nodeId } of cluster.brokers) cluster.isolate(nodeId)
    cluster.resumeMetadata(leader)
    cluster.elect(leader.nodeId, [leader.nodeId])
    await append(leader, value, value)
  }
  cluster.heal()
  await cluster.world.runUntil(() => cluster.isr.length === 3)
  t.strictSame(await first.values, await second.values)
  t.strictSame((await second.values).slice(-2), ['w', 'w'])
})

t.test('a follower behind the log start offset restarts from it', async (t) => {
  const { cluster, world, first, third, append, committed } = await startThreeBrokers(t)
  cluster.isolate(3)
  await append(first, 'a')
  await append(first, 'b', 'c')
  await world.runUntil(() => cluster.isr.length === 2)
  await committed(first, 3)
  first.partition.deleteRecords(2)
  cluster.heal()
  await world.runUntil(() => cluster.isr.length === 3)
  t.match(third.partition.log, { logStartOffset: 2, logEndOffset: 3 }, 'in the middle of a batch')
  await append(first, 'd')
  await committed(first, 4)
  t.strictSame((await third.values).slice(-1), ['d'])
})

t.test('a follower opens the configured number of connections to its leader', async (t) => {
  const { cluster, world, first, second, append, committed } = await startThreeBrokers(t)
  for (const count of ['3', '2', '1', '4']) {
    cluster.configure(ConfigResourceType.BROKER, 'num.replica.fetchers', count)
    await append(first, count)
    await committed(first, first.partition.log.logEndOffset)
  }
  await world.runUntil(() => second.partition.highWatermark === 4)
  t.strictSame(await second.values, ['3', '2', '1', '4'])
})

t.test('consumers can read committed records from a follower', async (t) => {
  const { world, first, append, committed } = await startThreeBrokers(t)
  const client = new SocketTransport(
    {
      network: world.network.machine('consumer'),
      clock: world.clock,
      random: world.random,
      clientId: 'consumer',
      requestTimeoutMs: 30_000,
    },
    { host: 'broker-2', port: 9092 },
  )
  t.teardown(() => client.close())
  const fetch = async (fetchOffset: number) => {
    const topics = [
      { topicId: TOPIC_ID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] },
    ]
    const body = { maxWaitMs: 5000, minBytes: 1, topics, forgottenTopicsData: [] }
    const response = await client.send(FetchRequest, FetchResponse, LATEST_VERSION, body)
    return response.responses[0]!.partitions[0]!
  }
  await append(first, 'a')
  await committed(first, 1)
  const read = await world.run(fetch(0))
  t.strictSame([read.errorCode, valuesIn(read.records!)], [ErrorCode.NONE, ['a']])
  const startMs = world.passedMs
  const waiting = fetch(1)
  await append(first, 'b')
  t.strictSame(valuesIn((await world.run(waiting)).records!), ['b'])
  t.ok(world.passedMs - startMs < 2000, 'as soon as it is committed')
})

t.test('a partition moves from broker to broker', async (t) => {
  const { cluster, world, first, third, append, committed } = await startThreeBrokers(t)
  await append(first, 'a')
  await committed(third, 1)
  const { log } = third.partition
  cluster.reassign([1, 2])
  t.throws(() => third.partition, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  t.ok(log.offline, 'its log is deleted')
  await append(first, 'b')
  await committed(first, 2)
  cluster.reassign([1, 2, 3])
  await world.runUntil(() => cluster.isr.length === 3)
  t.strictSame(await third.values, ['a', 'b'])
})

t.test('no committed record is lost under leader changes and network partitions', async (t) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { cluster, world, append } = await startThreeBrokers(t)
    const random = seededRandom(seed)
    let leader = cluster.brokers[0]!
    let committed: string[] = []
    for (let round = 0; round < 40; round++) {
      const action = random.int(8)
      if (action === 0) {
        const { isr } = cluster
        leader = cluster.brokers[isr[random.int(isr.length)]! - 1]!
        cluster.resumeMetadata(leader)
        cluster.elect(leader.nodeId, isr)
      } else if (action === 1) cluster.isolate(1 + random.int(3))
      else if (action === 2) cluster.heal()
      else if (action === 3) await world.pass(4000)
      else if (leader.partition.isLeader) await append(leader, `${seed}.${round}`)
      await world.pass(random.int(3) * 400)
      const values = await leader.values
      const kept = values.slice(0, committed.length)
      if (kept.join() !== committed.join()) t.strictSame(kept, committed, `seed ${seed}`)
      const { highWatermark } = leader.partition
      if (highWatermark > committed.length) committed = values.slice(0, highWatermark)
    }
    cluster.heal()
    await world.runUntil(() => cluster.isr.length === 3)
    await world.pass(2000)
    const logs = await Promise.all(cluster.brokers.map(({ values }) => values))
    t.strictSame(logs, [logs[0], logs[0], logs[0]], `seed ${seed}`)
    t.strictSame(logs[0]!.slice(0, committed.length), committed)
  }
})
