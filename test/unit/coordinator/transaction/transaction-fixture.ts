import { encodeCoordinatorRecords } from '../../../../src/coordinator/runtime/record.ts'
import type { Producer } from '../../../../src/coordinator/transaction/decisions.ts'
import { TopicPartitions } from '../../../../src/coordinator/transaction/topic-partitions.ts'
import {
  type Transaction,
  transactionRecord,
} from '../../../../src/coordinator/transaction/transaction.ts'
import type { TransactionCoordinatorConfig } from '../../../../src/coordinator/transaction/transaction-config.ts'
import { TransactionCoordinator } from '../../../../src/coordinator/transaction/transaction-coordinator.ts'
import type {
  TransactionMarker,
  TransactionMarkerChannel,
  WrittenMarker,
} from '../../../../src/coordinator/transaction/transaction-services.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { transactionRecords } from '../../../../src/protocol/record-types.ts'
import { buildBatch, CompressionType } from '../../../../src/protocol/records/index.ts'
import type { InitProducerIdRequest } from '../../../../src/protocol/schema/init-producer-id.ts'
import type { ListTransactionsRequest } from '../../../../src/protocol/schema/list-transactions.ts'
import type { TransactionLogValue } from '../../../../src/protocol/schema/transaction-records.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { MemoryCoordinatorLog } from '../runtime/memory-coordinator-log.ts'
import { settle } from '../tracked-request.ts'

export const ID = 'orders'
export const TIMEOUT_MS = 60_000
export const ABORT_INTERVAL_MS = 10_000
export const EXPIRATION_INTERVAL_MS = 3_600_000
export const EXPIRATION_MS = 7 * 24 * 3_600_000
export const FIRST_PRODUCER_ID = 1000

export const TRANSACTION_CONFIG: TransactionCoordinatorConfig = {
  abortTimedOutIntervalMs: ABORT_INTERVAL_MS,
  maxTimeoutMs: 900_000,
  removeExpiredIntervalMs: EXPIRATION_INTERVAL_MS,
  requestTimeoutMs: 30_000,
  stateLogLoadBufferSize: 5_242_880,
  stateLogNumPartitions: 1,
  transactionalIdExpirationMs: EXPIRATION_MS,
  twoPhaseCommitEnable: false,
}

/** Simulates one leader per topic. By default, every marker is written immediately. */
export class FakeMarkerChannel implements TransactionMarkerChannel {
  readonly sent: TransactionMarker[] = []
  /** Delays responses until {@link release}: all if true, or those for the named topic. */
  holds: boolean | string = false
  /** The error codes by `topic-partition`. Other partitions succeed. */
  readonly errors = new Map<string, number>()
  readonly #held: (() => void)[] = []

  writeMarker(marker: TransactionMarker): Promise<WrittenMarker>[] {
    this.sent.push(marker)
    return marker.topics.map(async ({ name, partitionIndexes }) => {
      if (this.holds === true || this.holds === name)
        await new Promise<void>((resolve) => this.#held.push(resolve))
      const partitions = partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: this.errors.get(`${name}-${partitionIndex}`) ?? 0,
      }))
      return { producerId: marker.producerId, topics: [{ name, partitions }] }
    })
  }

  async release(): Promise<void> {
    this.holds = false
    for (const release of this.#held.splice(0)) release()
    await settle()
  }

  /** The partitions that the last markers were for, as `topic-partition`. */
  get lastPartitions(): string[] {
    const { topics } = this.sent.at(-1)!
    return topics.flatMap(({ name, partitionIndexes }) =>
      partitionIndexes.map((each) => `${name}-${each}`),
    )
  }
}

/** A transaction coordinator with one in-memory partition and manual clocks. */
export class TestTransactions {
  readonly logical = new ManualClock()
  readonly pacing = new ManualClock()
  readonly coordinator: TransactionCoordinator
  /** The finalized `transaction.version`. */
  transactionVersion = 2
  /** If set, producer id allocation fails with this error. */
  producerIdError: Error | undefined
  readonly log
  readonly markers
  private nextProducerId

  constructor(
    config: Partial<TransactionCoordinatorConfig> = {},
    log = new MemoryCoordinatorLog(transactionRecords),
    markers = new FakeMarkerChannel(),
    nextProducerId = FIRST_PRODUCER_ID,
  ) {
    this.log = log
    this.markers = markers
    this.nextProducerId = nextProducerId
    this.coordinator = new TransactionCoordinator({
      clocks: { logical: this.logical, pacing: this.pacing },
      logger: silentLogger,
      config: { ...TRANSACTION_CONFIG, ...config },
      producerIds: {
        generate: () =>
          this.producerIdError === undefined
            ? Promise.resolve(this.nextProducerId++)
            : Promise.reject(this.producerIdError),
      },
      markers,
      transactionVersion: () => this.transactionVersion,
    })
    this.coordinator.onElection(0, this.log.leaderEpoch, log)
  }

  /** Closes the coordinator and loads a new one from the same log. */
  async restart(config: Partial<TransactionCoordinatorConfig> = {}): Promise<TestTransactions> {
    this.coordinator.close()
    this.log.leaderEpoch++
    const next = new TestTransactions(config, this.log, this.markers, this.nextProducerId)
    next.logical.advance(this.logical.now() - next.logical.now())
    await settle()
    return next
  }

  init(more: Partial<InitProducerIdRequest> = {}, apiVersion = 5) {
    const request = {
      transactionalId: ID,
      transactionTimeoutMs: TIMEOUT_MS,
      producerId: -1,
      producerEpoch: -1,
      enable2Pc: false,
      keepPreparedTxn: false,
      ...more,
    }
    return this.coordinator.initProducerId({ apiVersion }, request)
  }

  /** Initializes a producer, and throws on an error response. */
  async producer(more: Partial<InitProducerIdRequest> = {}): Promise<Producer> {
    const { errorCode, producerId, producerEpoch } = await this.init(more)
    if (errorCode !== 0) throw new Error(`InitProducerId: ${errorCode}`)
    return { producerId: producerId!, producerEpoch }
  }

  /** Adds partitions as a client does before transaction version 2, and returns their error codes. */
  async add(
    producer: Producer,
    topics: Record<string, number[]> = { events: [0] },
    apiVersion = 3,
    transactionalId = ID,
  ): Promise<number[]> {
    const { resultsByTopicV3AndBelow } = await this.coordinator.addPartitionsToTxn(
      { apiVersion },
      {
        transactions: [],
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: topicsOf(topics),
      },
    )
    return resultsByTopicV3AndBelow!.flatMap(({ resultsByPartition }) =>
      resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
    )
  }

  /** Adds or verifies partitions as a broker does, and returns their error codes. */
  async addForBroker(
    producer: Producer,
    topics: Record<string, number[]> = { events: [0] },
    verifyOnly = false,
    transactionalId = ID,
  ): Promise<number[]> {
    const { resultsByTransaction } = await this.coordinator.addPartitionsToTxn(
      { apiVersion: 5 },
      {
        transactions: [{ transactionalId, ...producer, verifyOnly, topics: topicsOf(topics) }],
        v3AndBelowTransactionalId: '',
        v3AndBelowProducerId: 0,
        v3AndBelowProducerEpoch: 0,
        v3AndBelowTopics: [],
      },
    )
    return resultsByTransaction!.flatMap(({ topicResults }) =>
      topicResults.flatMap(({ resultsByPartition }) =>
        resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
      ),
    )
  }

  async addOffsets(producer: Producer, partition = 7, apiVersion = 4): Promise<number> {
    const request = { transactionalId: ID, ...producer, groupId: 'group' }
    const offsets = new TopicPartitions()
    offsets.add('__consumer_offsets', partition)
    return (await this.coordinator.addOffsetsToTxn({ apiVersion }, request, offsets)).errorCode
  }

  /** Sends EndTxn in a version before KIP-890. */
  async endClassic(producer: Producer, committed = true, apiVersion = 4): Promise<number> {
    const request = { transactionalId: ID, ...producer, committed }
    return (await this.coordinator.endTxn({ apiVersion }, request)).errorCode
  }

  /** Sends EndTxn version 5 (KIP-890) and returns the next producer or the error code. */
  async end(producer: Producer, committed = true): Promise<Producer | number> {
    const request = { transactionalId: ID, ...producer, committed }
    const response = await this.coordinator.endTxn({ apiVersion: 5 }, request)
    if (response.errorCode !== 0) return response.errorCode
    return { producerId: response.producerId!, producerEpoch: response.producerEpoch! }
  }

  async describe(transactionalId = ID) {
    const [described] = await this.coordinator.describeTransactions([transactionalId])
    return described!
  }

  async state(): Promise<string> {
    return (await this.describe()).transactionState
  }

  list(more: Partial<ListTransactionsRequest> = {}) {
    return this.coordinator.listTransactions({
      stateFilters: [],
      producerIdFilters: [],
      durationFilter: -1,
      transactionalIdPattern: null,
      ...more,
    })
  }

  /** Adds a record to the log, as if another coordinator had written it. */
  append(transaction: Transaction): void {
    const record = transactionRecord(transaction, this.transactionVersion)
    const records = encodeCoordinatorRecords(transactionRecords, [record])
    const compression = CompressionType.NONE
    this.log.add(buildBatch({ records, timestamp: this.logical.now(), compression }))
  }

  /** The value of the last log record. */
  get stored(): TransactionLogValue {
    return this.log.records.at(-1)!.value as TransactionLogValue
  }

  /** The transaction status of each log record. */
  get history(): number[] {
    return this.log.records.map(({ value }) => (value as TransactionLogValue).transactionStatus)
  }
}

function topicsOf(topics: Record<string, number[]>) {
  return Object.entries(topics).map(([name, partitions]) => ({ name, partitions }))
}
