// Apache Kafka's ConsumerBounceTest enables unclean elections, and can then read an older committed
// offset. These tests run the same failures with and without that setting.
import { type Test, t } from '#tap'
import { OFFSETS_TOPIC } from '../../../src/coordinator/group/offsets-topic.ts'
import type { RunningCluster } from '../../../src/index.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { type Body, FixtureClient } from '../../support/broker-fixture.ts'
import { startCluster } from '../../support/full-waits.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'

type Broker = RunningCluster['brokers'][number]

const groupId = 'billing'
const TOPIC = 'orders'

async function send(
  broker: Broker,
  ...request: Parameters<FixtureClient['request']>
): Promise<Body> {
  const wire = WireClient.to(broker.address)
  try {
    return await new FixtureClient(wire, 'test').request(...request)
  } finally {
    wire.close()
  }
}

async function commit(broker: Broker, committedOffset: bigint): Promise<void> {
  const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: '' }]
  const request = {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: TOPIC, partitions }],
  }
  await until(async () => {
    const { topics } = await send(broker, 'OffsetCommit', 5, request)
    return topics[0].partitions[0].errorCode === ErrorCode.NONE
  }, 'the commit')
}

const fetchOffsets = (broker: Broker): Promise<Body> =>
  send(broker, 'OffsetFetch', 5, { groupId, topics: null })

async function committedOffset(broker: Broker): Promise<bigint> {
  const { topics } = await until(async () => {
    const response = await fetchOffsets(broker)
    return response.errorCode === ErrorCode.NONE ? response : undefined
  }, 'the coordinator')
  return topics[0].partitions[0].committedOffset
}

/** Commits offset 1 on both replicas and offset 2 on one, and leaves only the other one running. */
async function loseLastInSyncReplica(
  t: Test,
  isUnclean: boolean,
): Promise<{ stale: Broker; current: Broker }> {
  const cluster = await startCluster({
    brokers: 2,
    config: {
      'unclean.leader.election.enable': String(isUnclean),
      'broker.session.timeout.ms': '60000',
      'replica.lag.time.max.ms': '60000',
    },
    seed: {
      topics: { [TOPIC]: { partitions: 1 } },
      groups: { [groupId]: { offsets: { [TOPIC]: 0 } } },
    },
  })
  t.teardown(() => cluster.close())
  const stale = await cluster.waitForLeader(OFFSETS_TOPIC)
  const current = cluster.brokers.find((broker) => broker !== stale)!
  await commit(stale, 1n)
  await stale.stop()
  t.equal(await committedOffset(current), 1n, 'a clean election retains the commit')
  await commit(current, 2n)
  await current.stop()
  await stale.start()
  return { stale, current }
}

t.test('an unclean election of the offsets topic loses an acknowledged commit', async (t) => {
  const { stale } = await loseLastInSyncReplica(t, true)
  t.equal(await committedOffset(stale), 1n)
})

t.test(
  'without unclean elections, the group waits for the replica that has the commit',
  async (t) => {
    const { stale, current } = await loseLastInSyncReplica(t, false)
    t.equal((await fetchOffsets(stale)).errorCode, ErrorCode.NOT_COORDINATOR)
    await current.start()
    t.equal(await committedOffset(current), 2n)
  },
)
