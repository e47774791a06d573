import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { SocketTransport } from '../../../src/client/socket-transport.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { ControllerServer } from '../../../src/node/controller-server.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../src/protocol/schema/api-versions.ts'
import type { Teardown } from '../../support/teardown.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

export const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
export const IDS = [1, 2, 3]

/** Up to three controllers on separate simulated machines. */
export class Controllers {
  readonly world = new VirtualWorld()
  readonly #disks = new Map(IDS.map((id) => [id, new MemoryDisk(100_000_000)]))
  /** Varies the random seed, so that a new disk gets a new directory id. */
  #disksLost = 0
  readonly running = new Map<number, ControllerServer>()

  constructor(t: Teardown) {
    t.teardown(async () => {
      for (const id of [...this.running.keys()]) await this.stop(id)
    })
  }

  async start(
    id: number,
    properties: Readonly<Record<string, string>> = {},
    clusterId: string | null = CLUSTER_ID,
  ): Promise<ControllerServer> {
    const { clock, network } = this.world
    const starting = ControllerServer.start({
      properties: new Map(
        Object.entries({
          'process.roles': 'controller',
          'node.id': String(id),
          'controller.quorum.voters': IDS.map((voter) => `${voter}@node-${voter}:9093`).join(),
          listeners: `CONTROLLER://node-${id}:9093`,
          'controller.listener.names': 'CONTROLLER',
          'log.dirs': '/data',
          ...properties,
        }),
      ),
      disk: this.#disks.get(id)!,
      network: network.machine(`node-${id}`),
      clocks: { logical: clock, pacing: clock },
      random: seededRandom(id + 100 * this.#disksLost),
      executor: inlineExecutor,
      logger: silentLogger,
      hostName: `node-${id}`,
      clusterId: clusterId ?? undefined,
      onFault: (error) => {
        throw error
      },
    })
    const server = await this.world.run(starting)
    this.running.set(id, server)
    return server
  }

  /** Replaces a controller's disk with an empty one. */
  loseDisk(id: number): void {
    this.#disks.set(id, new MemoryDisk(100_000_000))
    this.#disksLost++
  }

  async stop(id: number): Promise<void> {
    const server = this.running.get(id)!
    this.running.delete(id)
    await this.world.run(server.close())
  }

  /** Waits until all running controllers have caught up with one leader, and returns it. */
  async leader(): Promise<ControllerServer> {
    const all = [...this.running.values()]
    const leading = () => all.find(({ raft }) => raft.core.state.name === 'leader')
    const follows = ({ raft }: ControllerServer, leader: ControllerServer) =>
      raft.leaderAndEpoch.leaderId === leader.nodeId &&
      raft.highWatermark === leader.raft.logEndOffset
    await this.world.runUntil(() => {
      const leader = leading()
      return leader !== undefined && all.every((each) => follows(each, leader))
    }, 60_000)
    return leading()!
  }

  /** Returns a controller's directory id. */
  directoryOf(id: number): string {
    const text = this.#disks.get(id)!.readFile('/data/meta.properties')!.toString()
    return /directory\.id=(.*)/.exec(text)![1]!
  }

  log(id: number): string {
    const path = '/data/__cluster_metadata-0/00000000000000000000.log'
    return this.#disks.get(id)!.readFile(path)!.toString('hex')
  }

  versions(id: number): Promise<ApiVersionsResponse> {
    const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
    return this.world.run(
      this.clientOf(id).send(ApiVersionsRequest, ApiVersionsResponse, LATEST_VERSION, software),
    )
  }

  clientOf(id: number): SocketTransport {
    return new SocketTransport(
      {
        network: this.world.network.machine('elsewhere'),
        clock: this.world.clock,
        random: this.world.random,
        clientId: 'test',
        requestTimeoutMs: 10_000,
      },
      { host: `node-${id}`, port: 9093 },
    )
  }
}
