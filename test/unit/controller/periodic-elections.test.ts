import t from 'tap'
import { MAX_ELECTIONS } from '../../../src/controller/elections.js'
import { encodeRecord } from '../../../src/metadata/record.js'
import { FakeRaft } from './fake-raft.js'
import { World } from './world.js'

/** `leader.imbalance.check.interval.seconds` and `unclean.leader.election.interval.ms` */
const INTERVAL_MS = 300_000
const SESSION_MS = '100000000'
const QUIET = { 'metadata.max.idle.interval.ms': '0', 'broker.session.timeout.ms': SESSION_MS }

/** An active controller with brokers 1 and 2. */
async function pair(properties: Readonly<Record<string, string>> = {}): Promise<World<FakeRaft>> {
  const world = new World(new FakeRaft(), { ...QUIET, ...properties })
  world.raft.commitsAtOnce = true
  world.raft.elect()
  for (const id of [1, 2]) await start(world, id)
  return world
}

async function start(world: World<FakeRaft>, id: number, run = 'run 1'): Promise<void> {
  await world.register(run, id)
  await world.heartbeat(id)
}

/** A broker stops as it should. */
async function stop(world: World<FakeRaft>, id: number): Promise<void> {
  for (const each of [1, 2]) await world.heartbeat(each)
  await world.long(world.heartbeat(id, { wantFence: true, wantShutDown: true }))
}

function create(world: World<FakeRaft>, name: string, partitions = 1, configs: object[] = []) {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1, 2],
  }))
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs }
  return world.long(world.request('CreateTopics', { topics: [topic] }))
}

/** Broker 1 is in sync again with what broker 2 leads. */
async function rejoin(world: World<FakeRaft>, name: string): Promise<void> {
  const { id: topicId, partitions } = world.loader.image.topicsByName.get(name)!
  const newIsrWithEpochs = [2, 1].map((brokerId) => ({ brokerId, brokerEpoch: -1 }))
  const altered = world.request('AlterPartition', {
    brokerId: 2,
    brokerEpoch: world.loader.image.brokers.get(2)!.epoch,
    topics: [
      {
        topicId,
        partitions: [...partitions].map(([partitionIndex, { leaderEpoch, partitionEpoch }]) => ({
          ...{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs },
        })),
      },
    ],
  })
  await world.long(altered)
}

const leadersOf = (world: World<FakeRaft>, name: string): number[] =>
  [...world.loader.image.topicsByName.get(name)!.partitions.values()].map(({ leader }) => leader)

t.test('leadership returns to preferred replicas in batches of 1000', async (t) => {
  const world = await pair()
  await create(world, 'orders', MAX_ELECTIONS + 1)
  await stop(world, 1)
  await start(world, 1, 'run 2')
  await rejoin(world, 'orders')
  t.strictSame(new Set(leadersOf(world, 'orders')), new Set([2]))
  const before = world.raft.appended.length
  world.pass(INTERVAL_MS - 1)
  t.equal(world.raft.appended.length, before)
  world.pass(100)
  t.strictSame(
    world.raft.appended.slice(before).map((batch) => batch.length),
    [MAX_ELECTIONS, 1],
  )
  t.strictSame(new Set(leadersOf(world, 'orders')), new Set([1]))
  world.pass(INTERVAL_MS)
  t.equal(world.raft.appended.length, before + 2, 'nothing is left to do')
})

t.test('leaders stay in place when automatic rebalancing is disabled', async (t) => {
  const world = await pair({ 'auto.leader.rebalance.enable': 'false' })
  await create(world, 'orders')
  await stop(world, 1)
  await start(world, 1, 'run 2')
  await rejoin(world, 'orders')
  world.pass(2 * INTERVAL_MS)
  t.strictSame(leadersOf(world, 'orders'), [2])
})

t.test('enabling unclean elections immediately elects an out-of-sync replica', async (t) => {
  const world = await pair()
  const unclean = { name: 'unclean.leader.election.enable', value: 'false' }
  await create(world, 'careless', 1, [unclean])
  await create(world, 'careful', 1, [unclean])
  await stop(world, 2)
  await stop(world, 1)
  await start(world, 2, 'run 2')
  const configs = [{ ...unclean, configOperation: 0, value: 'true' }]
  const resources = [{ resourceType: 2, resourceName: 'careless', configs }]
  await world.request('IncrementalAlterConfigs', { resources })
  t.strictSame(leadersOf(world, 'careless'), [-1])
  world.pass(0)
  t.strictSame(leadersOf(world, 'careless'), [2])
  t.strictSame(leadersOf(world, 'careful'), [-1])
})

t.test('a replica that returns later is elected by the next periodic check', async (t) => {
  const world = await pair()
  await create(world, 'orders', 1, [{ name: 'unclean.leader.election.enable', value: 'true' }])
  const { id: topicId } = world.loader.image.topicsByName.get('orders')!
  // As another controller left it.
  const lost = { topicId, partitionId: 0, leader: -1, isr: [], eligibleLeaderReplicas: [] }
  world.raft.replicate([encodeRecord({ type: 'PartitionChangeRecord', version: 2, data: lost })])
  world.raft.lose()
  world.raft.elect()
  t.strictSame(leadersOf(world, 'orders'), [-1])
  world.pass(INTERVAL_MS - 1)
  t.strictSame(leadersOf(world, 'orders'), [-1])
  world.pass(1)
  t.strictSame(leadersOf(world, 'orders'), [1])
})

t.test('an inactive controller runs no periodic elections', async (t) => {
  const world = await pair()
  world.raft.lose()
  t.equal(world.clock.nextDueMs, undefined)
})
