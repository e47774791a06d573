import type { DirectoryAssignment } from '../../../src/broker/cluster/directory-assignments.ts'
import { DynamicBrokerConfig } from '../../../src/broker/config/dynamic-broker-config.ts'
import { newFetchSessions } from '../../../src/broker/fetch/fetch-session-cache.ts'
import type { Partition, ProduceCallback } from '../../../src/broker/partition.ts'
import { ReplicaManager } from '../../../src/broker/replica-manager.ts'
import { AlterPartitionManager } from '../../../src/broker/replication/alter-partition-manager.ts'
import { moveLimits } from '../../../src/broker/replication/log-moves.ts'
import { AddPartitionsToTxnManager } from '../../../src/broker/transactions/add-partitions-to-txn-manager.ts'
import { TransactionCoordinators } from '../../../src/broker/transactions/transaction-coordinators.ts'
import type { DiskError, DiskFile } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { type Random, randomUuid, seededRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import type { Clocks } from '../../../src/env/time/clock.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import type { MetadataPublisher } from '../../../src/metadata/loader.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { NO_LEADER_CHANGE } from '../../../src/metadata/partition-record.ts'
import type { MetadataRecord } from '../../../src/metadata/record.ts'
import {
  type Handler,
  type HandlerResponse,
  type Peer,
  PooledResponse,
  type RequestContext,
} from '../../../src/network/handler.ts'
import { decode, encodeToBuffer } from '../../../src/protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { allowEverything } from '../../../src/security/authorizer.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { PreparedBatch } from '../../../src/storage/validation/batch-preparation.ts'
import { validateRequest } from '../../../src/storage/validation/log-validator.ts'
import {
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  startManager,
  verify,
} from '../storage/storage-fixture.ts'
import type { Teardown } from '../teardown.ts'
import { FakeTransactionCoordinator } from './fake-transaction-coordinator.ts'

export const NODE_ID = 1
const LISTENER = 'PLAINTEXT'

// biome-ignore lint/suspicious/noExplicitAny: tests pick fields of any message
export type Body = Record<string, any>

/** A response body, or the symbol that a handler returned instead. */
export type HandlerOutcome = Body | symbol

export function newPeer(): Peer {
  return {
    connectionId: '127.0.0.1:9092-127.0.0.1:50000-0',
    listener: LISTENER,
    principal: 'User:ANONYMOUS',
    tokenAuthenticated: false,
    clientAddress: '127.0.0.1',
    clientPort: 50_000,
    localAddress: '127.0.0.1',
    localPort: 9092,
    clientSoftwareName: 'unknown',
    clientSoftwareVersion: 'unknown',
    isPipelining: false,
    hasEnded: false,
    endListeners: new Set(),
    closeListeners: new Set(),
  }
}

/** An in-memory disk whose reads complete asynchronously and can fail. */
export class ColdDisk extends MemoryDisk {
  /** Makes reads of files with this suffix fail with this error. */
  failing: { readonly suffix: string; readonly error: DiskError } | undefined

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    const file = super.open(path, options)
    const { read } = file
    file.read = (buffer, offset, length, position, likelyCached, done) => {
      const { failing } = this
      setImmediate(() => {
        if (failing !== undefined && path.endsWith(failing.suffix)) done(failing.error, 0)
        else read.call(file, buffer, offset, length, position, likelyCached, done)
      })
    }
    return file
  }
}

/** The in-memory logs of one broker, with metadata that the test supplies. */
export class DataPlane {
  readonly nodeId = NODE_ID
  readonly logger = silentLogger
  readonly authorizer = allowEverything
  readonly random: Random = seededRandom(11)
  readonly fetchSessions: ReturnType<typeof newFetchSessions>
  readonly consumedTopics = { check: (): void => {} }
  readonly metadata: MetadataState
  readonly replicas: ReplicaManager
  /** The test starts this with a controller of its choice. */
  readonly isrChanges: AlterPartitionManager
  readonly config: DynamicBrokerConfig
  readonly transactions = new FakeTransactionCoordinator()
  /** Called when a partition is in another directory than the metadata specifies. */
  onPlaced: (placed: DirectoryAssignment) => void = () => {}
  readonly partitionsToTxn: AddPartitionsToTxnManager
  /** The receivers of metadata updates, in order. */
  readonly publishers: MetadataPublisher[]
  readonly clock: ManualClock
  readonly clocks: Clocks
  readonly disk: MemoryDisk
  readonly logs: LogManager

  private constructor(
    clock: ManualClock,
    clocks: Clocks,
    disk: MemoryDisk,
    logs: LogManager,
    properties: Readonly<Record<string, string>>,
  ) {
    this.clock = clock
    this.clocks = clocks
    this.disk = disk
    this.logs = logs
    this.config = new DynamicBrokerConfig(
      new Map([
        ['node.id', String(NODE_ID)],
        ['process.roles', 'broker,controller'],
        ['controller.listener.names', 'CONTROLLER'],
        ['listeners', 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093'],
        ['controller.quorum.bootstrap.servers', '127.0.0.1:9093'],
        ...Object.entries(properties),
      ]),
      this.logger,
    )
    this.fetchSessions = newFetchSessions(this)
    this.metadata = new MetadataState(logs.clusterId)
    this.isrChanges = new AlterPartitionManager(clock, this.logger)
    this.replicas = new ReplicaManager({
      nodeId: NODE_ID,
      clocks,
      executor: inlineExecutor,
      logger: this.logger,
      logs,
      replication: {
        maxLagMs: this.config.current.get('replica.lag.time.max.ms'),
        onIsrChange: (owner, change) => this.isrChanges.add(owner, change),
      },
      moves: moveLimits(clock, this.config),
      onPlaced: (placed) => this.onPlaced(placed),
      topicConfig: (overrides) => this.config.topicConfig(overrides),
    })
    this.publishers = [this.replicas]
    this.partitionsToTxn = new AddPartitionsToTxnManager({
      coordinators: new TransactionCoordinators({
        nodeId: NODE_ID,
        metadata: this.metadata,
        own: this.transactions,
        brokers: { to: () => undefined },
        logger: this.logger,
      }),
      isEnabled: () => this.config.current.get('transaction.partition.verification.enable'),
    })
    this.#registerBroker(NODE_ID, 9092)
  }

  static async start(
    t: Teardown,
    properties: Readonly<Record<string, string>> = {},
    disk: MemoryDisk = new MemoryDisk(64 * MEGABYTE),
    directories?: readonly string[],
  ): Promise<DataPlane> {
    const clock = new ManualClock()
    const clocks = manualClocks(clock)
    const verifiesTransactions = properties['transaction.partition.verification.enable'] !== 'false'
    const producerStateConfig = () => ({ expirationMs: 86_400_000, verifiesTransactions })
    const logs = await startManager(
      managerOptions({
        disk,
        clocks,
        producerStateConfig,
        ...(directories === undefined ? {} : { directories }),
      }),
    )
    t.teardown(() => logs.close())
    return new DataPlane(clock, clocks, disk, logs, properties)
  }

  partition(topic: string, partition = 0): Partition {
    return this.replicas.partition(topic, partition)
  }

  /** Applies records as if they came from the metadata log. */
  replay(...records: readonly MetadataRecord[]): void {
    for (const record of records) this.metadata.replay(record)
    const delta = this.metadata.takeDelta()
    for (const each of this.publishers) each.onMetadataUpdate(delta, this.metadata)
  }

  /** Creates a topic and returns its id. */
  createTopic(
    name: string,
    partitions = 1,
    configs: Readonly<Record<string, string>> = {},
    leader = NODE_ID,
    replicas: readonly number[] = [leader],
  ): string {
    const topicId = randomUuid(this.random)
    const settings = Object.entries(configs).map(([key, value]): MetadataRecord => {
      const data = { resourceType: ConfigResourceType.TOPIC, resourceName: name, name: key, value }
      return { type: 'ConfigRecord', data }
    })
    const created = Array.from({ length: partitions }, (_, partitionId): MetadataRecord => {
      const data = partitionData(topicId, partitionId, leader, replicas)
      return { type: 'PartitionRecord', data }
    })
    this.replay({ type: 'TopicRecord', data: { name, topicId } }, ...settings, ...created)
    return topicId
  }

  addPartition(topicId: string, partitionId: number, leader = NODE_ID): void {
    this.replay({ type: 'PartitionRecord', data: partitionData(topicId, partitionId, leader) })
  }

  deleteTopic(topicId: string): void {
    this.replay({ type: 'RemoveTopicRecord', data: { topicId } })
  }

  /** Starts a new leader epoch. By default, this broker stays a replica. */
  electLeader(
    topicId: string,
    partitionId: number,
    leader: number,
    replicas: readonly number[] = [...new Set([NODE_ID, leader])],
    isr = replicas,
  ): void {
    this.changePartition(topicId, partitionId, {
      isr: [...isr],
      leader,
      replicas: [...replicas],
    })
  }

  changePartition(topicId: string, partitionId: number, change: Body): void {
    const data = {
      partitionId,
      topicId,
      isr: null,
      leader: NO_LEADER_CHANGE,
      replicas: null,
      removingReplicas: null,
      addingReplicas: null,
      leaderRecoveryState: -1,
      directories: null,
      eligibleLeaderReplicas: null,
      lastKnownElr: null,
      ...change,
    }
    this.replay({ type: 'PartitionChangeRecord', data })
  }

  /** Registers another broker. */
  registerOther(id: number, port: number, rack: string | null = null): void {
    this.#registerBroker(id, port, rack)
    this.replay()
  }

  /** Appends a batch as a producer would. */
  append(topic: string, batch: Buffer, partition = 0): Promise<void> {
    const target = this.replicas.partition(topic, partition)
    const size = validateRequest(12, batch)
    return new Promise((resolve, reject) => {
      const done: ProduceCallback = (error) => {
        if (error === null) resolve()
        else reject(error)
      }
      const prepared = target.prepare(batch, size, -1, this.clock.now()) as PreparedBatch
      target.append(prepared, -1, done, verify(target.log, batch))
    })
  }

  /** Calls a handler, encoding and decoding the request and the response as a client would. */
  async request(
    handler: Handler,
    version: number,
    body: object,
    peer = newPeer(),
  ): Promise<HandlerOutcome> {
    const encoded = encodeToBuffer(handler.request, version, body)
    const request = decode(handler.request, version, encoded).value
    const context = contextOf(handler, version, peer)
    let result: HandlerResponse<unknown>
    try {
      result = await handler.handle(context, request)
    } catch (error) {
      const kafkaError =
        error instanceof KafkaError ? error : new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR)
      result = handler.refuse(request, kafkaError, context)
    }
    if (typeof result === 'symbol') return result
    if (!(result instanceof PooledResponse)) return roundTrip(handler, version, result)
    const decoded = roundTrip(handler, version, result.message)
    result.release()
    return decoded
  }

  #registerBroker(brokerId: number, port: number, rack: string | null = null): void {
    this.metadata.replay({
      type: 'RegisterBrokerRecord',
      data: {
        brokerId,
        isMigratingZkBroker: false,
        incarnationId: randomUuid(this.random),
        brokerEpoch: 5,
        endPoints: [{ name: LISTENER, host: '127.0.0.1', port, securityProtocol: 0 }],
        features: [],
        rack,
        fenced: false,
        inControlledShutdown: false,
        logDirs: this.logs.directories.map(({ directoryId }) => directoryId),
        cordonedLogDirs: null,
      },
    })
  }
}

function partitionData(
  topicId: string,
  partitionId: number,
  leader: number,
  replicas: readonly number[] = [leader],
) {
  return {
    partitionId,
    topicId,
    replicas: [...replicas],
    isr: [...replicas],
    removingReplicas: [],
    addingReplicas: [],
    leader,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
}

function contextOf(handler: Handler, apiVersion: number, peer: Peer): RequestContext {
  return {
    peer,
    connectionId: peer.connectionId,
    listener: peer.listener,
    principal: peer.principal,
    tokenAuthenticated: peer.tokenAuthenticated,
    clientAddress: peer.clientAddress,
    apiKey: handler.request.key,
    apiVersion,
    correlationId: 1,
    clientId: 'test',
    apis: [],
    throttleTimeMs: 0,
  }
}

/** Encodes and decodes a response. Copies its records, because its buffers are released. */
function roundTrip({ response }: Handler, version: number, result: unknown): Body {
  const bytes = encodeToBuffer(response, version, result)
  return decode(response, version, Buffer.from(bytes)).value as Body
}
