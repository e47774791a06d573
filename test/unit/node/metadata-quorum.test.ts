import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { handler } from '../../../src/network/handler.ts'
import { openMetadataQuorum } from '../../../src/node/metadata-quorum.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../src/protocol/schema/api-versions.ts'
import type { RaftDriver } from '../../../src/raft/driver.ts'
import { quorumHandlers } from '../../../src/raft/wire/handlers.ts'
import type { NetworkTransport } from '../../../src/raft/wire/network-transport.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import { DEFAULT_LOG_CONFIG } from '../../../src/storage/log/log-config.ts'
import type { Teardown } from '../../support/teardown.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const BROKER = 11

const apiVersions = handler(ApiVersionsRequest, ApiVersionsResponse, {
  handle: ({ apis }) => ({ errorCode: ErrorCode.NONE, apiKeys: [...apis] }),
  refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
})

/** Nodes of one cluster, each with its replica of the metadata log and nothing else. */
class Replicas {
  readonly transports = new Map<number, NetworkTransport | undefined>()
  /** The warnings that the nodes logged. */
  readonly warnings: string[] = []
  readonly #disks = new Map<number, MemoryDisk>()
  readonly #running = new Map<number, () => Promise<void>>()
  readonly world

  constructor(t: Teardown, world = new VirtualWorld()) {
    this.world = world
    t.teardown(async () => {
      for (const id of this.#running.keys()) await this.stop(id)
    })
  }

  controller(id: number, properties: Readonly<Record<string, string>>): Promise<RaftDriver> {
    const listeners = `CONTROLLER://node-${id}:9093`
    return this.#start(id, { 'process.roles': 'controller', listeners, ...properties })
  }

  broker(id: number, properties: Readonly<Record<string, string>>): Promise<RaftDriver> {
    const listeners = `PLAINTEXT://node-${id}:9092`
    return this.#start(id, { 'process.roles': 'broker', listeners, ...properties })
  }

  async #start(id: number, properties: Readonly<Record<string, string>>): Promise<RaftDriver> {
    const { clock, network } = this.world
    const common = { 'node.id': `${id}`, 'controller.listener.names': 'CONTROLLER' }
    const config = new BrokerConfig(new Map(Object.entries({ ...common, ...properties })))
    const disk = this.#disks.get(id) ?? new MemoryDisk(100_000_000)
    this.#disks.set(id, disk)
    const node = {
      disk,
      clocks: { logical: clock, pacing: clock },
      random: seededRandom(id),
      logger: { ...silentLogger, warn: (_: object, text: string) => this.warnings.push(text) },
    }
    const logs = await openLogManager({
      ...node,
      executor: inlineExecutor,
      directories: ['/data'],
      nodeId: id,
      clusterId: CLUSTER_ID,
      defaultConfig: DEFAULT_LOG_CONFIG,
    })
    const opening = openMetadataQuorum({
      ...node,
      config,
      logs,
      ...(config.hasRole('controller') && {
        endpoints: [{ name: 'CONTROLLER', host: `node-${id}`, port: 9093 }],
      }),
      network: network.machine(`node-${id}`),
      onFault: (error) => {
        throw error
      },
    })
    const { raft, transport } = await this.world.run(opening)
    this.transports.set(id, transport)
    const handlers = [apiVersions, ...quorumHandlers({ clusterId: CLUSTER_ID, raft })]
    const server = config.hasRole('controller')
      ? await this.world.serve(`node-${id}`, 9093, handlers)
      : undefined
    this.#running.set(id, async () => {
      await this.world.run(raft.close())
      await (server && this.world.run(server.close(0)))
      await this.world.run(logs.close())
    })
    return raft
  }

  async stop(id: number): Promise<void> {
    const close = this.#running.get(id)!
    this.#running.delete(id)
    await close()
  }

  /** Appends a record and waits until `seenBy` sees it committed. */
  async commit(leader: RaftDriver, seenBy: RaftDriver): Promise<void> {
    const offset = leader.scheduleAppend(leader.leaderAndEpoch.epoch, [Buffer.from('a')])
    await this.world.runUntil(() => (seenBy.highWatermark ?? 0) > offset, 10_000)
  }
}

for (const voters of [[1], [1, 2, 3]]) {
  t.test(`a broker follows the leader of ${voters.length} configured voters`, async (t) => {
    const replicas = new Replicas(t)
    const properties = {
      'controller.quorum.voters': voters.map((id) => `${id}@node-${id}:9093`).join(),
    }
    const broker = await replicas.broker(BROKER, properties)
    const controllers = await Promise.all(voters.map((id) => replicas.controller(id, properties)))
    const leader = () => controllers.find(({ core }) => core.state.name === 'leader')
    await replicas.world.runUntil(() => broker.leaderAndEpoch.leaderId >= 0)
    await replicas.commit(leader()!, broker)
    t.strictSame(broker.leaderAndEpoch, leader()!.leaderAndEpoch)
    t.equal(broker.core.state.name, 'follower')
  })
}

t.test('voters use the configured fetch timeout', async (t) => {
  const replacedAfterMs = async (timeoutMs: number): Promise<number> => {
    const replicas = new Replicas(t)
    const { world } = replicas
    const properties = {
      'controller.quorum.voters': '1@node-1:9093,2@node-2:9093,3@node-3:9093',
      'controller.quorum.fetch.timeout.ms': `${timeoutMs}`,
    }
    const voters = await Promise.all([1, 2, 3].map((id) => replicas.controller(id, properties)))
    const isLeader = ({ core }: RaftDriver) => core.state.name === 'leader'
    await world.runUntil(() => voters.some(isLeader))
    const leader = voters.find(isLeader)!
    const others = voters.filter((voter) => voter !== leader)
    await replicas.commit(leader, others[0]!)
    const before = world.passedMs
    for (const { nodeId } of others) world.network.cut(`node-${leader.nodeId}`, `node-${nodeId}`)
    await world.runUntil(() => others.some(isLeader))
    world.network.heal()
    return world.passedMs - before
  }
  t.ok((await replacedAfterMs(500)) < 1000)
  t.ok((await replacedAfterMs(5000)) >= 5000)
})

t.test('a broker reaches a leader whose address is only in the configuration', async (t) => {
  const replicas = new Replicas(t)
  const bootstrap = { 'controller.quorum.bootstrap.servers': 'node-1:9093' }
  const voters = { 'controller.quorum.voters': '1@node-1:9093,2@node-2:9093,3@node-3:9093' }
  const broker = await replicas.broker(BROKER, bootstrap)
  await replicas.world.pass(10_000)
  t.strictSame(replicas.warnings, ['controller is unreachable'], 'logged once')
  await Promise.all([1, 2, 3].map((id) => replicas.controller(id, voters)))
  await replicas.world.runUntil(() => broker.leaderAndEpoch.leaderId >= 0)
  const { leaderId } = broker.leaderAndEpoch
  t.match(broker.addressOf(leaderId), { host: `node-${leaderId}`, port: 9093 })
})

t.test('a node detects a leader with its own node id', async (t) => {
  const replicas = new Replicas(t)
  const voters = { 'controller.quorum.voters': '1@node-1:9093' }
  const leader = await replicas.controller(1, voters)
  await replicas.world.runUntil(() => leader.core.state.name === 'leader')
  const others = new Replicas(t, replicas.world)
  const bootstrap = { 'controller.quorum.bootstrap.servers': 'node-1:9093' }
  const [duplicate, broker] = [
    await others.broker(1, bootstrap),
    await others.broker(BROKER, bootstrap),
  ]
  await replicas.world.runUntil(() => broker.leaderAndEpoch.leaderId === 1)
  await replicas.world.runUntil(() => others.transports.get(1)!.isReportedAsLeader)
  t.equal(duplicate.leaderAndEpoch.leaderId, -1)
  t.notOk(others.transports.get(BROKER)!.isReportedAsLeader)
})

t.test('a broker finds voters that are only in the log', async (t) => {
  const replicas = new Replicas(t)
  const bootstrap = { 'controller.quorum.bootstrap.servers': 'nowhere:9093,node-1:9093' }
  const broker = await replicas.broker(BROKER, bootstrap)
  t.strictSame(broker.voters.ids(), [])
  const standalone = { 'controller.quorum.bootstrap.servers': 'node-1:9093' }
  const controller = await replicas.controller(1, standalone)
  t.equal(controller.core.kraftVersion, 1, 'its directory is formatted with itself as the voter')
  await replicas.world.runUntil(() => controller.core.state.name === 'leader')
  await replicas.commit(controller, broker)
  t.strictSame(broker.voters.voters(), controller.voters.voters())
  t.equal(broker.core.kraftVersion, 1)
  t.equal(broker.core.state.name, 'follower')

  await replicas.stop(BROKER)
  const restarted = await replicas.broker(BROKER, bootstrap)
  t.strictSame(restarted.voters.ids(), [1], 'the voter set survives a restart')
  await replicas.commit(controller, restarted)
})
