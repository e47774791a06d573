import { t } from '#tap'
import { OWN_REQUEST } from '../../../src/controller/channel.ts'
import { QuorumChannel } from '../../../src/controller/quorum-channel.ts'
import { MetadataProgress } from '../../../src/metadata/metadata-progress.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

const VERSION = 0
const heartbeat = {
  brokerId: 9,
  brokerEpoch: 1,
  currentMetadataOffset: 0,
  wantFence: false,
  wantShutDown: false,
  offlineLogDirs: [],
  cordonedLogDirs: [],
}

t.test('a request to a dead controller fails fast and can move on to the next one', async (t) => {
  const world = new VirtualWorld()
  const { clock, random } = world
  const channel = new QuorumChannel({
    network: world.network.machine('here'),
    clock,
    random,
    clientId: 'test',
    requestTimeoutMs: 10_000,
    raft: {
      nodeId: 9,
      leaderAndEpoch: { leaderId: 1, epoch: 1 },
      addressOf: () => ({ host: 'dead', port: 9093 }),
    },
    progress: new MetadataProgress(clock),
  })
  const request = () => channel.request('BrokerHeartbeat', VERSION, heartbeat, OWN_REQUEST)
  // The reconnect backoff grows with each attempt.
  for (let index = 0; index < 10; index++) {
    await t.rejects(world.run(request()), { code: ErrorCode.NOT_CONTROLLER })
    await world.pass(2000)
  }
  await t.rejects(world.run(request()), { code: ErrorCode.NOT_CONTROLLER })
  const before = world.passedMs
  await t.rejects(world.run(request()), { code: ErrorCode.NOT_CONTROLLER })
  t.equal(world.passedMs, before)
  channel.close()
})

t.test(
  'requests to a partitioned controller are abandoned when a new leader is elected',
  async (t) => {
    const world = new VirtualWorld()
    const { clock, random, network } = world
    // The server accepts connections but never responds.
    await network.machine('old').listen('', 9093, () => {})
    const leader = { leaderId: 1, epoch: 1 }
    const channel = new QuorumChannel({
      network: network.machine('here'),
      clock,
      random,
      clientId: 'test',
      requestTimeoutMs: 10_000,
      raft: {
        nodeId: 9,
        leaderAndEpoch: leader,
        addressOf: () => ({ host: 'old', port: 9093 }),
      },
      progress: new MetadataProgress(clock),
    })
    const pending = channel.request('BrokerHeartbeat', VERSION, heartbeat, OWN_REQUEST)
    const response = t.rejects(pending, { code: ErrorCode.NOT_CONTROLLER })
    await world.pass(100)
    channel.onControllerChange({ leaderId: 2, epoch: 2 })
    await response
    t.equal(world.passedMs, 100)
    channel.close()
  },
)
