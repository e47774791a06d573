import type { ControllerLink } from '../broker/cluster/controller-queue.ts'
import { RegisteredBrokers } from '../broker/cluster/other-brokers.ts'
import type { ReplicationOptions } from '../broker/replica-manager.ts'
import { AlterPartitionManager } from '../broker/replication/alter-partition-manager.ts'
import { ReplicaFetchers } from '../broker/replication/replica-fetchers.ts'
import { replicationQuota } from '../broker/replication/replication-quota.ts'
import { TruncationGuard } from '../broker/replication/truncation-guard.ts'
import { NodeClients } from '../client/node-clients.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { SharedServer } from './shared-server.ts'

/** A broker's replica fetchers and its channel for ISR changes. */
export class NodeReplication implements ReplicationOptions {
  readonly maxLagMs: number
  readonly fetchers: ReplicaFetchers
  readonly #isrChanges: AlterPartitionManager

  constructor(shared: SharedServer, metadata: MetadataImage, brokerEpoch: () => number) {
    const { startConfig: config, nodeId, options, shutdownHooks } = shared
    const { network, random, logger } = options
    const clock = shared.livenessClock
    const timeoutMs = config.get('replica.socket.timeout.ms')
    const clients = new NodeClients({
      network,
      clock,
      random,
      security: shared.security.brokerClient,
      clientId: `broker-${nodeId}-fetcher-0`,
      requestTimeoutMs: timeoutMs,
    })
    const brokers = new RegisteredBrokers({
      metadata,
      listener: config.interBrokerListenerName,
      clients,
    })
    this.maxLagMs = config.get('replica.lag.time.max.ms')
    this.#isrChanges = new AlterPartitionManager(clock, logger)
    this.fetchers = new ReplicaFetchers({
      nodeId,
      brokerEpoch,
      config: {
        maxWaitMs: config.get('replica.fetch.wait.max.ms'),
        minBytes: config.get('replica.fetch.min.bytes'),
        maxBytes: config.get('replica.fetch.response.max.bytes'),
        partitionMaxBytes: config.get('replica.fetch.max.bytes'),
        backoffMs: config.get('replica.fetch.backoff.ms'),
        timeoutMs,
      },
      clock,
      logger,
      clients,
      guard: new TruncationGuard({
        elections: shared.elections,
        logger,
        isInMemory: options.disk.isMemoryStore === true,
      }),
      count: () => shared.config.current.get('num.replica.fetchers'),
      quota: replicationQuota(clock, shared.config, 'follower.replication.throttled.rate'),
      addressOf: (brokerId) => brokers.addressOf(brokerId),
    })
    shutdownHooks.add(() => this.fetchers.close())
    shutdownHooks.add(() => this.#isrChanges.close())
  }

  readonly onIsrChange: ReplicationOptions['onIsrChange'] = (owner, change) =>
    this.#isrChanges.add(owner, change)

  /** Starts replication once the broker is unfenced. */
  start(to: ControllerLink): void {
    this.#isrChanges.start(to)
    this.fetchers.start()
  }
}
