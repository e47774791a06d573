import { apiVersions } from '../../../../src/broker/api/api-versions.ts'
import { fetch } from '../../../../src/broker/api/fetch.ts'
import { listOffsets } from '../../../../src/broker/api/list-offsets.ts'
import { offsetForLeaderEpoch } from '../../../../src/broker/api/offset-for-leader-epoch.ts'
import { DynamicBrokerConfig } from '../../../../src/broker/config/dynamic-broker-config.ts'
import { newFetchSessions } from '../../../../src/broker/fetch/fetch-session-cache.ts'
import type { Partition } from '../../../../src/broker/partition.ts'
import { ReplicaManager } from '../../../../src/broker/replica-manager.ts'
import { AlterPartitionManager } from '../../../../src/broker/replication/alter-partition-manager.ts'
import { ElectionHistory } from '../../../../src/broker/replication/election-history.ts'
import { ReplicaFetchers } from '../../../../src/broker/replication/replica-fetchers.ts'
import { replicationQuota } from '../../../../src/broker/replication/replication-quota.ts'
import { TruncationGuard } from '../../../../src/broker/replication/truncation-guard.ts'
import { NodeClients } from '../../../../src/client/node-clients.ts'
import type { ControllerChannel } from '../../../../src/controller/channel.ts'
import type { Disk } from '../../../../src/env/disk/disk.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import type { Network, NetworkAddress } from '../../../../src/env/net/network.ts'
import type { Random } from '../../../../src/env/random.ts'
import { inlineExecutor } from '../../../../src/env/threads/executor.ts'
import type { Clock } from '../../../../src/env/time/clock.ts'
import { MetadataState } from '../../../../src/metadata/metadata-state.ts'
import type { MetadataRecord } from '../../../../src/metadata/record.ts'
import type { Handler } from '../../../../src/network/handler.ts'
import { allowEverything } from '../../../../src/security/authorizer.ts'
import type { LogManager } from '../../../../src/storage/directories/log-manager.ts'
import type { PreparedBatch } from '../../../../src/storage/validation/batch-preparation.ts'
import { validateRequest } from '../../../../src/storage/validation/log-validator.ts'
import { batchOf, MEGABYTE, valuesOf } from '../../storage/storage-fixture.ts'

export const MAX_LAG_MS = 2000
/** The maximum time that a follower's fetch waits for records. */
export const MAX_WAIT_MS = 500

export interface TestBrokerOptions {
  readonly nodeId: number
  readonly brokerEpoch: () => number
  readonly network: Network
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly logs: LogManager
  readonly controller: ControllerChannel
  readonly addressOf: (brokerId: number) => NetworkAddress
}

/** One broker of a test cluster, with its logs and metadata. */
export class TestBroker {
  readonly nodeId: number
  readonly metadata: MetadataState
  readonly replicas: ReplicaManager
  readonly config: DynamicBrokerConfig
  /** The handlers for requests from other brokers. */
  readonly handlers: readonly Handler[]
  /** The messages of the fetchers' warnings. */
  readonly warnings: string[] = []
  /** The fields of the errors about stray logs. */
  readonly errors: object[] = []
  readonly guard: TruncationGuard
  readonly #elections = new ElectionHistory()
  readonly #clock: Clock
  readonly #fetchers: ReplicaFetchers

  constructor(options: TestBrokerOptions) {
    const { nodeId, brokerEpoch, network, clock, random, disk, logs, controller } = options
    const clocks = { logical: clock, pacing: clock }
    const config = configOf(nodeId)
    this.nodeId = nodeId
    this.config = config
    this.#clock = clock
    this.metadata = new MetadataState(logs.clusterId)
    const isrChanges = new AlterPartitionManager(clock, silentLogger)
    const client = { network, clock, random, clientId: `${nodeId}`, requestTimeoutMs: 30_000 }
    const warn = (_: object, message: string) => void this.warnings.push(message)
    const error = (fields: object) => void this.errors.push(fields)
    const logger = { ...silentLogger, warn, error, child: () => logger }
    this.guard = new TruncationGuard({ elections: this.#elections, logger, isInMemory: false })
    this.#fetchers = new ReplicaFetchers({
      nodeId,
      brokerEpoch,
      config: {
        maxWaitMs: MAX_WAIT_MS,
        minBytes: 1,
        maxBytes: 10 * MEGABYTE,
        partitionMaxBytes: MEGABYTE,
        backoffMs: 1000,
        timeoutMs: 30_000,
      },
      clock,
      logger,
      guard: this.guard,
      clients: new NodeClients(client),
      addressOf: options.addressOf,
      count: () => config.current.get('num.replica.fetchers'),
      quota: replicationQuota(clock, config, 'follower.replication.throttled.rate'),
    })
    this.replicas = new ReplicaManager({
      nodeId,
      clocks,
      executor: inlineExecutor,
      logger: silentLogger,
      logs,
      replication: {
        maxLagMs: MAX_LAG_MS,
        onIsrChange: (owner, change) => isrChanges.add(owner, change),
        fetchers: this.#fetchers,
      },
      topicConfig: (overrides) => config.topicConfig(overrides),
    })
    const services = {
      disk,
      replicas: this.replicas,
      metadata: this.metadata,
      quorum: { kraftVersion: 0 },
      authorizer: allowEverything,
      config,
      clocks,
      consumedTopics: { check: (): void => {} },
      fetchSessions: newFetchSessions({ config, clocks, random }),
      logger: silentLogger,
    }
    this.handlers = [apiVersions, fetch, listOffsets, offsetForLeaderEpoch].map((api) =>
      api(services),
    )
    isrChanges.start({ nodeId, brokerEpoch, channel: controller })
  }

  get partition(): Partition {
    return this.replicas.partition('pets', 0)
  }

  get values(): Promise<string[]> {
    return valuesOf(this.partition.log)
  }

  start(): void {
    this.#fetchers.start()
    this.replicas.watchIsr()
  }

  /** Applies metadata records. */
  replay(records: readonly MetadataRecord[]): void {
    for (const record of records) this.metadata.replay(record)
    this.config.update(this.metadata)
    const delta = this.metadata.takeDelta()
    this.#elections.onMetadataUpdate(delta)
    this.replicas.onMetadataUpdate(delta, this.metadata)
  }

  /** Appends records as the leader, and resolves when they are in its log. */
  append(...values: string[]): Promise<number> {
    const { partition } = this
    const batch = batchOf(values)
    const size = validateRequest(12, batch)
    const prepared = partition.prepare(batch, size, 1, this.#clock.now()) as PreparedBatch
    return new Promise((resolve, reject) => {
      partition.append(prepared, 1, (error, { endOffset }) => {
        if (error === null) resolve(endOffset)
        else reject(error)
      })
    })
  }

  close(): void {
    this.#fetchers.close()
    this.replicas.close()
  }
}

export function configOf(nodeId: number): DynamicBrokerConfig {
  const properties = {
    'node.id': `${nodeId}`,
    'process.roles': 'broker',
    'controller.listener.names': 'CONTROLLER',
    listeners: 'PLAINTEXT://127.0.0.1:9092',
    'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
  }
  return new DynamicBrokerConfig(new Map(Object.entries(properties)), silentLogger)
}
