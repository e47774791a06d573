import { LATEST_VERSION } from '../../../../src/client/node-client.ts'
import { SocketTransport } from '../../../../src/client/socket-transport.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import { SimulatedDisk } from '../../../../src/env/simulated/simulated-disk.ts'
import { handler } from '../../../../src/network/handler.ts'
import type { SocketServer } from '../../../../src/network/socket-server.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../../src/protocol/schema/api-versions.ts'
import { VoteRequest, VoteResponse } from '../../../../src/protocol/schema/vote.ts'
import type { RaftDriver } from '../../../../src/raft/driver.ts'
import { METADATA_DIRECTORY, openQuorum } from '../../../../src/raft/quorum.ts'
import { quorumHandlers } from '../../../../src/raft/wire/handlers.ts'
import { NetworkTransport } from '../../../../src/raft/wire/network-transport.ts'
import { openMetadataLog } from '../../../support/metadata-log.ts'
import { ProcessClock } from '../../../support/process-clock.ts'
import { LISTENER, VirtualWorld } from '../../../support/virtual-world.ts'

const LOG_DIRECTORY = '/data'
const PORT = 9093
export const CLUSTER_ID = 'a-cluster-of-its-own-.'
const IDS = [1, 2, 3]
/** The node id of the observer. */
export const OBSERVER = 4

/** @param vote the highest supported Vote version */
const apiVersions = (vote: number) =>
  handler(ApiVersionsRequest, ApiVersionsResponse, {
    handle: ({ apis }) => ({
      errorCode: ErrorCode.NONE,
      apiKeys: apis.map((api) =>
        api.apiKey === VoteRequest.key ? { ...api, maxVersion: vote } : api,
      ),
    }),
    refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
  })

interface Process {
  readonly raft: RaftDriver
  readonly server: SocketServer
}

/** Three voters and an optional observer that use the Kafka protocol on a virtual network and clock. */
export class QuorumOnTheWire {
  readonly world = new VirtualWorld()
  readonly #disks = new Map(
    [...IDS, OBSERVER].map((id) => [id, new SimulatedDisk(seededRandom(id))]),
  )
  readonly #processes = new Map<number, Process>()

  constructor() {
    for (const disk of this.#disks.values()) {
      const mounted = disk.mount(this.world.clock)
      mounted.makeDirectory(LOG_DIRECTORY)
      mounted.syncDirectory('/')
    }
  }

  async start(id: number, options: { clusterId?: string; voteVersion?: number } = {}) {
    const { world } = this
    const clock = new ProcessClock(world.clock)
    const { clusterId = CLUSTER_ID, voteVersion = VoteRequest.versions.max } = options
    const disk = this.#disks.get(id)!.mount(clock)
    const random = seededRandom(100 + id)
    const network = world.network.machine(`node-${id}`)
    const opening = openQuorum({
      disk,
      directory: `${LOG_DIRECTORY}/${METADATA_DIRECTORY}`,
      log: openMetadataLog({ disk, clock, random, logDirectory: LOG_DIRECTORY }),
      key: { id, directoryId: Buffer.from(`directory-of-00${id}`).toString('base64url') },
      clocks: { logical: clock, pacing: clock },
      random,
      logger: silentLogger,
      configuredVoters: IDS.map((voter) => `${voter}@node-${voter}:${PORT}`),
      listenerName: LISTENER,
      retention: { bytes: 1, ms: 1 },
      transport: (voters) =>
        new NetworkTransport({
          nodeId: id,
          clusterId,
          voters,
          network,
          clock,
          random,
          clientId: `raft-client-${id}`,
          requestTimeoutMs: 2000,
          logger: silentLogger,
        }),
      onFault: (error) => {
        throw error
      },
    })
    const raft = await world.run(opening)
    const handlers = [apiVersions(voteVersion), ...quorumHandlers({ clusterId, raft })]
    const server = await world.serve(`node-${id}`, PORT, handlers)
    this.#processes.set(id, { raft, server })
    return raft
  }

  /** Crashes a node. Unsynced data may be lost. */
  async kill(id: number): Promise<void> {
    const { raft, server } = this.#processes.get(id)!
    this.#processes.delete(id)
    raft.stop()
    this.#disks.get(id)!.crash()
    await this.world.run(server.close(0))
  }

  async close(): Promise<void> {
    for (const id of [...this.#processes.keys()]) await this.kill(id)
  }

  raft(id: number): RaftDriver {
    return this.#processes.get(id)!.raft
  }

  /** Waits until all running nodes agree on a leader, and returns it. */
  async leader(): Promise<RaftDriver> {
    const running = () => [...this.#processes.values()].map(({ raft }) => raft)
    const leading = () => running().find(({ core }) => core.state.name === 'leader')
    await this.world.runUntil(() => {
      const leader = leading()
      return leader !== undefined && running().every((raft) => agree(raft, leader))
    }, 60_000)
    return leading()!
  }

  /** Appends records and waits until all running nodes see them committed. */
  async append(...texts: string[]): Promise<void> {
    const leader = await this.leader()
    const records = texts.map((text) => Buffer.from(text))
    const offset = leader.scheduleAppend(leader.leaderAndEpoch.epoch, records)
    await this.world.runUntil(
      () => [...this.#processes.values()].every(({ raft }) => (raft.highWatermark ?? 0) > offset),
      60_000,
    )
  }

  requestVote(id: number, epoch: number): Promise<VoteResponse> {
    const { clock, random, network } = this.world
    const client = new SocketTransport(
      {
        network: network.machine('elsewhere'),
        clock,
        random,
        clientId: 'test',
        requestTimeoutMs: 1000,
      },
      { host: `node-${id}`, port: PORT },
    )
    const partition = { partitionIndex: 0, replicaEpoch: epoch, replicaId: 9, preVote: true }
    const log = { lastOffsetEpoch: 0, lastOffset: 0 }
    const ids = { replicaDirectoryId: ZERO_UUID, voterDirectoryId: ZERO_UUID }
    const topicName = '__cluster_metadata'
    const topics = [{ topicName, partitions: [{ ...partition, ...log, ...ids }] }]
    return client.send(VoteRequest, VoteResponse, LATEST_VERSION, { topics })
  }

  /** The bytes of a node's log. */
  log(id: number): string {
    const disk = this.#disks.get(id)!.mount(this.world.clock)
    const directory = `${LOG_DIRECTORY}/${METADATA_DIRECTORY}`
    const segments = (disk.list(directory) ?? [])
      .map(({ name }) => name)
      .filter((name) => name.endsWith('.log'))
      .sort()
    return segments.map((name) => disk.readFile(`${directory}/${name}`)?.toString('hex')).join()
  }
}

const agree = (a: RaftDriver, b: RaftDriver): boolean =>
  a.leaderAndEpoch.epoch === b.leaderAndEpoch.epoch &&
  a.leaderAndEpoch.leaderId === b.leaderAndEpoch.leaderId
