import { t } from '#tap'
import { MAX_ELECTIONS } from '../../../src/controller/elections.ts'
import { encodeRecord } from '../../../src/metadata/record.ts'
import { ControllerFixture } from './controller-fixture.ts'
import { FakeRaft } from './fake-raft.ts'

/** `leader.imbalance.check.interval.seconds` and `unclean.leader.election.interval.ms` */
const INTERVAL_MS = 300_000
const SESSION_MS = '100000000'
const QUIET = { 'metadata.max.idle.interval.ms': '0', 'broker.session.timeout.ms': SESSION_MS }

/** An active controller with brokers 1 and 2. */
async function twoBrokers(
  properties: Readonly<Record<string, string>> = {},
): Promise<ControllerFixture<FakeRaft>> {
  const fixture = new ControllerFixture(new FakeRaft(), { ...QUIET, ...properties })
  fixture.raft.autoCommit = true
  fixture.raft.elect()
  for (const id of [1, 2]) await start(fixture, id)
  return fixture
}

async function start(
  fixture: ControllerFixture<FakeRaft>,
  id: number,
  run = 'run 1',
): Promise<void> {
  await fixture.register(run, id)
  await fixture.heartbeat(id)
}

/** Shuts a broker down cleanly. */
async function stop(fixture: ControllerFixture<FakeRaft>, id: number): Promise<void> {
  for (const each of [1, 2]) await fixture.heartbeat(each)
  await fixture.runUntilSettled(fixture.heartbeat(id, { wantFence: true, wantShutDown: true }))
}

function create(
  fixture: ControllerFixture<FakeRaft>,
  name: string,
  partitions = 1,
  configs: object[] = [],
) {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1, 2],
  }))
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs }
  return fixture.runUntilSettled(fixture.request('CreateTopics', { topics: [topic] }))
}

/** Adds broker 1 back to the ISRs of a topic that broker 2 leads. */
async function rejoin(fixture: ControllerFixture<FakeRaft>, name: string): Promise<void> {
  const { id: topicId, partitions } = fixture.loader.image.topicsByName.get(name)!
  const newIsrWithEpochs = [2, 1].map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
  const altered = fixture.request('AlterPartition', {
    brokerId: 2,
    brokerEpoch: fixture.loader.image.brokers.get(2)!.epoch,
    topics: [
      {
        topicId,
        partitions: [...partitions].map(([partitionIndex, { leaderEpoch, partitionEpoch }]) => ({
          partitionIndex,
          leaderEpoch,
          partitionEpoch,
          newIsrWithEpochs,
        })),
      },
    ],
  })
  await fixture.runUntilSettled(altered)
}

const leadersOf = (fixture: ControllerFixture<FakeRaft>, name: string): number[] =>
  [...fixture.loader.image.topicsByName.get(name)!.partitions.values()].map(({ leader }) => leader)

t.test('leadership returns to preferred replicas in batches of 1000', async (t) => {
  const fixture = await twoBrokers()
  await create(fixture, 'orders', MAX_ELECTIONS + 1)
  await stop(fixture, 1)
  await start(fixture, 1, 'run 2')
  await rejoin(fixture, 'orders')
  t.strictSame(new Set(leadersOf(fixture, 'orders')), new Set([2]))
  const before = fixture.raft.appended.length
  fixture.advance(INTERVAL_MS - 1)
  t.equal(fixture.raft.appended.length, before)
  fixture.advance(100)
  t.strictSame(
    fixture.raft.appended.slice(before).map((batch) => batch.length),
    [MAX_ELECTIONS, 1],
  )
  t.strictSame(new Set(leadersOf(fixture, 'orders')), new Set([1]))
  fixture.advance(INTERVAL_MS)
  t.equal(fixture.raft.appended.length, before + 2, 'nothing is left to do')
})

t.test('leaders stay in place when automatic rebalancing is disabled', async (t) => {
  const fixture = await twoBrokers({ 'auto.leader.rebalance.enable': 'false' })
  await create(fixture, 'orders')
  await stop(fixture, 1)
  await start(fixture, 1, 'run 2')
  await rejoin(fixture, 'orders')
  fixture.advance(2 * INTERVAL_MS)
  t.strictSame(leadersOf(fixture, 'orders'), [2])
})

t.test('enabling unclean elections immediately elects an out-of-sync replica', async (t) => {
  const fixture = await twoBrokers()
  const unclean = { name: 'unclean.leader.election.enable', value: 'false' }
  await create(fixture, 'careless', 1, [unclean])
  await create(fixture, 'careful', 1, [unclean])
  await stop(fixture, 2)
  await stop(fixture, 1)
  await start(fixture, 2, 'run 2')
  const configs = [{ ...unclean, configOperation: 0, value: 'true' }]
  const resources = [{ resourceType: 2, resourceName: 'careless', configs }]
  await fixture.request('IncrementalAlterConfigs', { resources })
  t.strictSame(leadersOf(fixture, 'careless'), [-1])
  fixture.advance(0)
  t.strictSame(leadersOf(fixture, 'careless'), [2])
  t.strictSame(leadersOf(fixture, 'careful'), [-1])
})

t.test('a replica that returns later is elected by the next periodic check', async (t) => {
  const fixture = await twoBrokers()
  await create(fixture, 'orders', 1, [{ name: 'unclean.leader.election.enable', value: 'true' }])
  const { id: topicId } = fixture.loader.image.topicsByName.get('orders')!
  // A previous controller left the partition without a leader.
  const lost = { topicId, partitionId: 0, leader: -1, isr: [], eligibleLeaderReplicas: [] }
  fixture.raft.replicate([encodeRecord({ type: 'PartitionChangeRecord', version: 2, data: lost })])
  fixture.raft.loseLeadership()
  fixture.raft.elect()
  t.strictSame(leadersOf(fixture, 'orders'), [-1])
  fixture.advance(INTERVAL_MS - 1)
  t.strictSame(leadersOf(fixture, 'orders'), [-1])
  fixture.advance(1)
  t.strictSame(leadersOf(fixture, 'orders'), [1])
})

t.test('an inactive controller runs no periodic elections', async (t) => {
  const fixture = await twoBrokers()
  fixture.raft.loseLeadership()
  t.equal(fixture.clock.nextDueMs, undefined)
})
