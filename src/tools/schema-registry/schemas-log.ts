import { type ErrorTest, hasCode, isRetriable, retry } from '../../client/retry.ts'
import type { Logger } from '../../env/logger.ts'
import { NetworkError } from '../../env/net/network.ts'
import { type Clock, type Clocks, pause } from '../../env/time/clock.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  batchesOf,
  buildBatch,
  incrementSequence,
  isControl,
  type LogRecord,
  lastOffset,
  lastSequence,
  producerId,
  recordsOf,
} from '../../protocol/records/index.ts'
import { Admin } from '../admin/admin.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { yieldIfLarge } from './long-steps.ts'
import { SCHEMAS_TOPIC } from './model.ts'
import { SchemasPartition } from './schemas-partition.ts'
import type { RegistryRecord } from './state/records.ts'
import { SchemaState } from './state/schema-state.ts'

/**
 * The producer id that all samsa registries share: `samsa` in ASCII, which Kafka never reaches when
 * counting from 0. A partition leader accepts a batch only if its sequence follows the previous one. A
 * write therefore fails if another registry has written since the writer last read, even if the leader
 * is Apache Kafka.
 */
const PRODUCER_ID = 0x73616d7361
const PRODUCER_EPOCH = 0
/** Errors that indicate a concurrent write by another registry. */
const CONFLICT_ERRORS: readonly ErrorCode[] = [
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
]
/** Errors that indicate that the topic was deleted or recreated. */
const TOPIC_REPLACED_ERRORS: readonly ErrorCode[] = [
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INCONSISTENT_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.OFFSET_OUT_OF_RANGE,
]

/** The replication factor that Confluent Schema Registry uses for the topic. */
const MAX_REPLICAS = 3
/** Maximum time to wait for a partition leader. */
const TIMEOUT_MS = 10_000
/** The shorter wait that readers use after a previous wait has timed out. */
const SHORT_TIMEOUT_MS = 250
const BACKOFF_MS = 20
/** Bytes replayed per event-loop iteration, which takes a few milliseconds. */
const FETCH_BYTES = 32 * 1024
/**
 * Maximum time between reading the log and appending. The leader expires a producer after
 * `producer.id.expiration.ms` (a day by default) and then accepts any sequence, even one that another
 * registry has used. Like that expiration, this limit uses wall time, which includes system sleep.
 */
const MAX_DECISION_MS = 60_000
/** Keeps a batch below `max.message.bytes`. */
const MAX_BATCH_RECORDS = 500

const isPassing: ErrorTest = (error) => error instanceof NetworkError || isRetriable(error)
/**
 * For attempts that first check that the topic exists, since its leader may learn of a new topic
 * later.
 */
const isPassingOrNew: ErrorTest = (error) =>
  isPassing(error) || hasCode(error, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)

/** The view of the log that a write decision is based on. */
export interface LogView {
  readonly state: SchemaState
  /** The sequence of the next batch. */
  readonly sequence: number
  /** On the logical clock, which the leader's log also uses. */
  readonly seenAtMs: number
}

/** Replays and appends to the `_schemas` topic. */
export class SchemasLog {
  /** The replayed state. It is replaced when the topic is recreated. */
  state = new SchemaState()
  readonly #partition: SchemasPartition
  readonly #admin: Admin
  readonly #clock: Clock
  #topicId: string | undefined
  /** The log start offset. */
  #start = 0
  /** The next offset to replay. */
  #position = 0
  /** The sequence that follows the last batch of {@link PRODUCER_ID} in the log. */
  #sequence = 0
  /** Whether the leader expects a sequence that cannot be derived from the log. */
  #isSequenceUnknown = false
  /** Whether the last read timed out waiting for a leader. */
  #isLeaderless = false
  #reading: Promise<void> | undefined
  #nextReading: Promise<void> | undefined
  private readonly clocks: Clocks
  private readonly logger: Logger

  constructor(brokers: () => Brokers, clocks: Clocks, logger: Logger) {
    this.clocks = clocks
    this.logger = logger
    this.#partition = new SchemasPartition(SCHEMAS_TOPIC, brokers)
    this.#admin = new Admin(brokers)
    this.#clock = clocks.pacing
  }

  /**
   * Replays all records committed before this call.
   *
   * @throws KafkaError
   */
  catchUp(): Promise<void> {
    // A read that is already in flight may have started before the latest write.
    this.#nextReading ??= this.#readNext()
    return this.#nextReading
  }

  /** Tests whether the state reflects exactly this range of the topic. */
  hasReplayed(topicId: string, startOffset: number, endOffset: number): boolean {
    return this.#topicId === topicId && this.#start === startOffset && this.#position === endOffset
  }

  /**
   * Replays all records written before this call.
   *
   * @returns the view to pass to {@link append}
   */
  async prepare(): Promise<LogView> {
    const seenAtMs = this.clocks.logical.now()
    await this.catchUp()
    // By now, the competing write has usually been replayed.
    if (this.#isSequenceUnknown && this.#topicId !== undefined) await this.#recoverSequence()
    return { state: this.state, sequence: this.#sequence, seenAtMs }
  }

  async #recoverSequence(): Promise<void> {
    const { sequence, end } = await this.#withRetries(() => this.#queryLeader(), isPassingOrNew)
    const deadlineMs = this.#clock.monotonicMs() + TIMEOUT_MS
    while (this.#position < end && this.#clock.monotonicMs() < deadlineMs) {
      await pause(this.#clock, BACKOFF_MS)
      await this.catchUp()
    }
    this.#sequence = sequence
    this.#isSequenceUnknown = false
  }

  /**
   * Appends records and replays them.
   *
   * @param known the view that the records are based on
   * @returns false if another registry may have written since {@link prepare}, so the caller must
   *   decide again
   * @throws KafkaError if the outcome of the write is unknown
   */
  async append(view: LogView, records: readonly RegistryRecord[]): Promise<boolean> {
    const tookMs = this.clocks.logical.now() - view.seenAtMs
    if (view.state !== this.state || tookMs > MAX_DECISION_MS) return false
    for (let at = 0; at < records.length; at += MAX_BATCH_RECORDS) {
      const batch = records.slice(at, at + MAX_BATCH_RECORDS)
      if (!(await this.#appendBatch(batch, incrementSequence(view.sequence, at)))) return false
    }
    return true
  }

  async #appendBatch(records: readonly RegistryRecord[], sequence: number): Promise<boolean> {
    this.#topicId ??= await this.#create()
    const topicId = this.#topicId
    const batch = buildBatch({
      records,
      timestamp: this.clocks.logical.now(),
      producerId: PRODUCER_ID,
      producerEpoch: PRODUCER_EPOCH,
      baseSequence: sequence,
    })
    try {
      await yieldIfLarge(batch.length)
      const offset = await this.#withRetries(() => this.#partition.produce(topicId, batch))
      await yieldIfLarge(batch.length)
      await this.catchUp()
      await yieldIfLarge(batch.length)
      if (await this.#contains(topicId, offset, records)) return true
    } catch (error) {
      if (!hasCode(error, ...CONFLICT_ERRORS, ...TOPIC_REPLACED_ERRORS)) throw error
    }
    this.#isSequenceUnknown = this.#sequence === sequence
    return false
  }

  /**
   * Queries the next sequence from the leader, because the log does not show it if the last batches
   * are deleted or uncommitted. Also returns the log end offset at that time or later.
   */
  async #queryLeader(): Promise<{ readonly sequence: number; readonly end: number }> {
    const found = await this.#partition.find()
    if (found === undefined) return { sequence: 0, end: 0 }
    const last = await this.#partition.lastSequence(PRODUCER_ID)
    const sequence = last === undefined ? 0 : incrementSequence(last, 1)
    return { sequence, end: await this.#partition.endOffset(found.leaderEpoch) }
  }

  /**
   * Verifies that the log contains these records. If two writers use the same sequence, the leader
   * appends the first batch and acknowledges both. The second writer may proceed only if its records
   * are identical.
   */
  async #contains(
    topicId: string,
    offset: number,
    records: readonly RegistryRecord[],
  ): Promise<boolean> {
    const { records: batches } = await this.#partition.fetch(topicId, offset, 1)
    const written = batches === null ? [] : [...recordsIn(batches, offset)]
    return records.every(({ key, value }, at) => {
      const found = written[at]
      if (found?.key == null || !key.equals(found.key)) return false
      return value === null || found.value === null
        ? value === found.value
        : value.equals(found.value)
    })
  }

  async #create(): Promise<string> {
    const configs = new Map([['cleanup.policy', 'compact']])
    try {
      const replicationFactor = Math.min(await this.#partition.brokerCount(), MAX_REPLICAS)
      const topic = { name: SCHEMAS_TOPIC, partitions: 1, replicationFactor, configs }
      await this.#admin.createTopics([topic])
    } catch (error) {
      if (!hasCode(error, ErrorCode.TOPIC_ALREADY_EXISTS)) throw error
    }
    return this.#withRetries(async () => {
      const found = await this.#partition.find()
      if (found !== undefined) return found.topicId
      throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    }, isPassingOrNew)
  }

  async #readNext(): Promise<void> {
    await this.#reading?.catch(() => {})
    this.#reading = this.#nextReading
    this.#nextReading = undefined
    const retryTimeoutMs = this.#isLeaderless ? SHORT_TIMEOUT_MS : TIMEOUT_MS
    try {
      await this.#withRetries(() => this.#read(), isPassingOrNew, retryTimeoutMs)
      this.#isLeaderless = false
    } catch (error) {
      this.#isLeaderless = isPassing(error)
      throw error
    }
  }

  async #read(): Promise<void> {
    if (this.#topicId === undefined) {
      await this.#open()
      // Separates the compilation triggered by the first request from the first replay, so each gets
      // its own event-loop iteration.
      if (this.#topicId !== undefined) await pause(this.#clock, 1)
    }
    while (this.#topicId !== undefined) {
      const { state } = this
      const from = this.#position
      try {
        const fetched = await this.#partition.fetch(this.#topicId, from, FETCH_BYTES)
        if (fetched.logStartOffset > this.#start)
          throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE)
        if (fetched.records !== null) {
          await yieldIfLarge(fetched.records.length)
          // The state was reset in the meantime.
          if (this.state !== state) continue
          this.#replay(fetched.records)
        }
        if (this.#position >= fetched.highWatermark) return
        // Yield before the next fetch, and back off if this one returned nothing.
        await (this.#position > from ? yieldToEventLoop() : pause(this.#clock, BACKOFF_MS))
      } catch (error) {
        if (!hasCode(error, ...TOPIC_REPLACED_ERRORS)) throw error
        this.#reset()
        await this.#open()
        // The leader may learn of a new topic slightly later.
        await pause(this.#clock, BACKOFF_MS)
      }
    }
  }

  /** Looks up the topic if it exists, and positions at its log start offset. */
  async #open(): Promise<void> {
    const found = await this.#partition.find()
    if (found === undefined) return
    this.#start = await this.#partition.startOffset()
    this.#position = this.#start
    this.#topicId = found.topicId
  }

  #replay(batches: Buffer): void {
    for (const record of recordsIn(batches, this.#position)) {
      if (this.state.replay(record)) continue
      const { offset } = record
      this.logger.warn(
        { offset },
        `Ignoring a record in ${SCHEMAS_TOPIC} that is not a schema registry record`,
      )
    }
    for (const at of batchesOf(batches)) {
      this.#position = lastOffset(batches, at) + 1
      if (producerId(batches, at) !== PRODUCER_ID) continue
      this.#sequence = incrementSequence(lastSequence(batches, at), 1)
      this.#isSequenceUnknown = false
    }
  }

  #reset(): void {
    this.state = new SchemaState()
    this.#topicId = undefined
    this.#start = 0
    this.#position = 0
    this.#sequence = 0
    this.#isSequenceUnknown = false
  }

  #withRetries<T>(
    attempt: () => Promise<T>,
    isChange = isPassing,
    retryTimeoutMs = TIMEOUT_MS,
  ): Promise<T> {
    const patience = { clock: this.#clock, timeoutMs: retryTimeoutMs, backoffMs: BACKOFF_MS }
    return retry(attempt, isChange, patience)
  }
}

function* recordsIn(batches: Buffer, from: number): Generator<LogRecord> {
  for (const at of batchesOf(batches)) {
    if (isControl(batches, at)) continue
    for (const record of recordsOf(batches, at)) if (record.offset >= from) yield record
  }
}
