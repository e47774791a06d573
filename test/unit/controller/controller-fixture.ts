import type { ControllerApi, ControllerResponse } from '../../../src/controller/channel.ts'
import { QuorumController } from '../../../src/controller/quorum-controller.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { MetadataLoader } from '../../../src/metadata/loader.ts'
import type { RaftClient } from '../../../src/raft/client.ts'
import { ClientQuotas } from '../../../src/security/quota/client-quotas.ts'
import { CLUSTER_ID, features, requestOf, unknownQuorum, uuid } from './cluster.ts'

export const MAX_PENDING_REQUESTS = 100

const CONTEXT = { principal: 'User:ANONYMOUS', clientId: null }
/** A controller with its Raft log, metadata loader and a manual clock. */
export class ControllerFixture<R extends RaftClient> {
  readonly clock = new VirtualClock(1_000_000)
  readonly loader: MetadataLoader
  readonly controller: QuorumController
  readonly faults: Error[] = []
  readonly raft: R

  constructor(raft: R, properties: Readonly<Record<string, string>> = {}, clock?: Clock) {
    this.raft = raft
    const onFault = (error: Error): void => void this.faults.push(error)
    this.loader = new MetadataLoader({ clusterId: CLUSTER_ID, logger: silentLogger, onFault })
    raft.register(this.loader)
    const config = new BrokerConfig(
      new Map([...singleNodeProperties, ...Object.entries(properties)]),
    )
    const quotas = new ClientQuotas(clock ?? this.clock, config)
    this.loader.install(quotas)
    this.controller = new QuorumController({
      raft,
      quorum: unknownQuorum,
      loader: this.loader,
      config,
      mutations: quotas.mutations,
      clock: clock ?? this.clock,
      random: seededRandom(1),
      maxPendingRequests: MAX_PENDING_REQUESTS,
      logger: silentLogger,
      onFault,
    })
    this.controller.start()
  }

  request<A extends ControllerApi>(api: A, body: object): Promise<ControllerResponse<A>> {
    return this.controller.request(api, 0, requestOf(api, body), CONTEXT)
  }

  /** Runs timers until a request that takes several event-loop iterations completes. */
  async runUntilSettled<Result>(response: Promise<Result>): Promise<Result> {
    let isSettled = false
    const end = (): void => {
      isSettled = true
    }
    response.then(end, end)
    while (!isSettled) {
      this.advance(0)
      await Promise.resolve()
    }
    return response
  }

  create(name: string) {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    return this.request('CreateTopics', { topics: [topic] })
  }

  register(run: string, brokerId = 1) {
    return this.request('BrokerRegistration', {
      brokerId,
      clusterId: CLUSTER_ID,
      incarnationId: uuid(run),
      listeners: [],
      features,
      rack: null,
      logDirs: [uuid(`dir of ${brokerId}`)],
    })
  }

  heartbeat(brokerId = 1, more: object = {}) {
    return this.request('BrokerHeartbeat', {
      brokerId,
      brokerEpoch: this.loader.image.brokers.get(brokerId)?.epoch ?? -1,
      currentMetadataOffset: this.loader.image.provenance.offset,
      wantFence: false,
      wantShutDown: false,
      ...more,
    })
  }

  /** Advances the clock and runs the timers that become due. */
  advance(ms: number): void {
    const endMs = this.clock.now() + ms
    this.clock.after(ms, () => {})
    while ((this.clock.nextDueMs ?? Number.POSITIVE_INFINITY) <= endMs) this.clock.runNext()
  }
}
