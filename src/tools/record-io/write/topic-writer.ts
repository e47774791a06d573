import { hasCode } from '../../../client/retry.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import { isMemoryFull } from '../../../protocol/memory-full.ts'
import { buildBatchOf } from '../../../protocol/records/builder.ts'
import {
  type BatchInput,
  CompressionType,
  HEADER_SIZE,
  incrementSequence,
} from '../../../protocol/records/index.ts'
import type { ProduceResponse } from '../../../protocol/schema/produce.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { IDEMPOTENT_ROUTE, PLAIN_ROUTE, sendBatches } from '../../cluster-client/produce.ts'
import { RejectedRetryError, UnsentBatchError } from './failure-report.ts'
import { PackedList, type PackedRecords } from './packed-records.ts'

/** The last version that does not add partitions to a transaction implicitly (KIP-890). */
const PRODUCE_VERSION = 11
/** Batch limits, well below the default `max.message.bytes`. A share consumer acquires a whole batch. */
const MAX_BATCH_RECORDS = 1000
export const MAX_BATCH_BYTES = 256 * 1024
/** The average number of records per partition in a round. Keys give some partitions more. */
const ROUND_RECORDS = 900
/** An upper bound on the length, attributes and deltas of a record. */
const ROW_OVERHEAD = 21

export interface ProducedBatch {
  readonly partition: number
  /** Base offset. */
  readonly offset: number
  readonly count: number
}

export type BatchIdentity = Pick<
  BatchInput,
  'producerId' | 'producerEpoch' | 'baseSequence' | 'transactional'
>

/** Reserves the sequence numbers of a partition's next records. */
export type Identify = (topic: string, partition: number, recordCount: number) => BatchIdentity

export interface TargetTopic {
  readonly name: string
  /** The partition count. */
  readonly partitions: number
  /** The topic's `max.message.bytes`, if it is known. */
  readonly maxBatchBytes?: number
  /** The transaction that the records belong to. */
  readonly transactionalId?: string
}

/** The rows of packed records that are for one partition, in order. */
export interface PartitionRows {
  readonly partition: number
  readonly records: PackedRecords
  readonly rows: readonly number[]
}

/** Wraps the sending of each batch, to observe its outcome. */
export type TrackBatch = (
  batch: PartitionRows,
  send: () => Promise<ProducedBatch>,
) => Promise<ProducedBatch>

/**
 * Divides the records of an input among partitions. A record has an explicit partition, or else gets the one
 * that the Java client would choose for its key. Records with neither are distributed round-robin.
 */
export class Partitioner {
  #turn = 0
  readonly partitions: number

  constructor(partitions: number) {
    this.partitions = partitions
  }

  partitionOf(records: PackedRecords, row: number): number {
    const { partitions } = this
    const given = records.partitionOf(row)
    if (given !== undefined || partitions === 1) return given ?? 0
    return records.partitionByKey(row, partitions) ?? this.#turn++ % partitions
  }

  /** Returns the partitions in the order of their first records. */
  divide(records: PackedRecords, rows: readonly number[]): PartitionRows[] {
    const divided: PartitionRows[] = []
    const byPartition: number[][] = []
    for (const row of rows) {
      const partition = this.partitionOf(records, row)
      if (byPartition[partition] === undefined) {
        byPartition[partition] = []
        divided.push({ partition, records, rows: byPartition[partition] })
      }
      byPartition[partition].push(row)
    }
    return divided
  }
}

/**
 * Cuts rows into rounds with about one batch per partition. The partitions of a topic then advance together, so
 * that consumers receive an input roughly in its order. A record that exceeds a batch has a round of its own.
 */
export function* roundsOf(
  records: PackedRecords,
  rows: readonly number[],
  partitions: number,
): Generator<number[]> {
  const maxRows = partitions * ROUND_RECORDS
  const maxBytes = partitions * (MAX_BATCH_BYTES - HEADER_SIZE)
  let start = 0
  let bytes = 0
  for (let i = 0; i < rows.length; i++) {
    const size = records.sizeOf(rows[i]!)
    const weight = size > MAX_BATCH_BYTES ? maxBytes : ROW_OVERHEAD + size
    if (i > start && (i - start === maxRows || bytes + weight > maxBytes)) {
      yield rows.slice(start, i)
      start = i
      bytes = 0
    }
    bytes += weight
  }
  if (start < rows.length) yield rows.slice(start)
}

interface SequencedRows extends PartitionRows {
  /** The default for the records. */
  readonly timestamp: number
  /** The identity of the first batch. */
  readonly first: BatchIdentity
}

interface EncodedBatch extends PartitionRows {
  /** The index of its part, and that of its first row there. */
  readonly part: number
  readonly start: number
  readonly bytes: Buffer
  readonly identity: BatchIdentity
}

/**
 * Produces records in batches that the topic accepts. One batch is in flight at a time, so that a failure leaves at
 * most one whose outcome is unknown, and the user can choose between two resume tokens.
 */
export class TopicWriter {
  #maxBatchBytes: number
  private readonly brokers: Brokers
  private readonly topic: TargetTopic
  /** Supplies missing timestamps. */
  private readonly nowMs: () => number
  /** By default, batches have no producer id. */
  private readonly identify: Identify

  constructor(
    brokers: Brokers,
    topic: TargetTopic,
    nowMs: () => number,
    identify: Identify = () => ({}),
  ) {
    this.brokers = brokers
    this.topic = topic
    this.nowMs = nowMs
    this.identify = identify
    this.#maxBatchBytes = Math.min(topic.maxBatchBytes ?? MAX_BATCH_BYTES, MAX_BATCH_BYTES)
  }

  /** Writes a whole input. @throws as {@link write} */
  writeAll(records: PackedRecords): Promise<ProducedBatch[]> {
    return this.write(new Partitioner(this.topic.partitions).divide(records, records.rows()))
  }

  /** @throws KafkaError, which names the invalid record if the broker reports one */
  async write(
    parts: readonly PartitionRows[],
    track: TrackBatch = (_batch, send) => send(),
  ): Promise<ProducedBatch[]> {
    const { name } = this.topic
    const produced: ProducedBatch[] = []
    const timestamp = this.nowMs()
    const sequenced = parts
      .filter(({ rows }) => rows.length > 0)
      .map((part) => ({
        ...part,
        timestamp,
        first: this.identify(name, part.partition, part.rows.length),
      }))
    let batch = this.#encode(sequenced, 0, 0)
    while (batch !== undefined) {
      const current = batch
      const { part, start, rows, records } = current
      const isLast =
        part === sequenced.length - 1 && start + rows.length === sequenced[part]!.rows.length
      // The next batch is encoded after this one has reached the socket.
      const next = isLast
        ? undefined
        : yieldToEventLoop().then(() => this.#encode(sequenced, part, start + rows.length))
      // Its failure is reported when it is due.
      next?.catch(() => {})
      try {
        produced.push(await track(current, () => this.#send(current)))
      } catch (error) {
        if (!isTooLarge(error) || rows.length === 1) throw error
        const bytes = rows.reduce(
          (sum, row) => sum + ROW_OVERHEAD + records.sizeOf(row),
          HEADER_SIZE,
        )
        this.#maxBatchBytes = Math.floor(bytes / 2)
        batch = this.#encode(sequenced, part, start)
        continue
      }
      batch = await next
    }
    return produced
  }

  /** Encodes the batch that starts at an index of a part, or else the first batch of the next part. */
  #encode(parts: readonly SequencedRows[], part: number, start: number): EncodedBatch | undefined {
    const own = parts[part]
    if (own === undefined) return undefined
    if (start === own.rows.length) return this.#encode(parts, part + 1, 0)
    const { partition, records, timestamp, first } = own
    const rows = own.rows.slice(start, this.#batchEnd(own, start))
    const identity = identityAt(first, start)
    const compression = records.compressed.has(rows[0]!)
      ? CompressionType.GZIP
      : CompressionType.NONE
    const bytes = buildBatchOf(new PackedList(records, rows), {
      timestamp,
      compression,
      ...identity,
    })
    return { partition, records, rows, part, start, bytes, identity }
  }

  /** Returns the index after the last row of the batch that starts at an index. */
  #batchEnd({ records, rows }: PartitionRows, start: number): number {
    const maxBytes = this.#maxBatchBytes
    const hasCompressed = records.compressed.size > 0
    const limit = Math.min(rows.length, start + MAX_BATCH_RECORDS)
    let bytes = HEADER_SIZE
    for (let end = start; end < limit; end++) {
      const row = rows[end]!
      bytes +=
        hasCompressed && records.compressed.has(row) ? maxBytes : ROW_OVERHEAD + records.sizeOf(row)
      if (bytes > maxBytes && end > start) return end
    }
    return limit
  }

  async #send({ partition, records, rows, bytes, identity }: EncodedBatch): Promise<ProducedBatch> {
    const { name: topic, transactionalId } = this.topic
    const route = identity.producerId === undefined ? PLAIN_ROUTE : IDEMPOTENT_ROUTE
    let mayBeAppended = false
    const onFailedAttempt = (error: unknown): void => {
      // The leader checks the size of the ISR before it appends.
      mayBeAppended ||= !hasCode(error, ErrorCode.NOT_ENOUGH_REPLICAS)
    }
    const leader = this.brokers.leader(topic, partition, { ...route, onFailedAttempt, isFinal })
    const data = [{ index: partition, records: bytes }]
    const sending = sendBatches(leader, { topic, transactionalId }, data, PRODUCE_VERSION)
    const [response] = await sending.catch((error) => {
      // Only a client that retries reports its attempts.
      if (mayBeAppended || !this.brokers.withFailover || !(error instanceof KafkaError)) throw error
      throw new UnsentBatchError(error.code, error.message, { cause: error })
    })
    const { errorCode, errorMessage, baseOffset, recordErrors } = response!
    if (errorCode === ErrorCode.NONE) return { partition, offset: baseOffset, count: rows.length }
    const [invalid] = recordErrors
    const at = invalid && records.placeOf(rows[invalid.batchIndex] ?? rows[0]!)
    const reason = errorMessage ?? errorName(errorCode)
    const message = at
      ? `${at}: ${topic}-${partition}: ${invalid.batchIndexErrorMessage ?? reason}`
      : `${topic}-${partition}: ${reason}`
    const precedesAppend = isMemoryFull(errorMessage) || errorCode === ErrorCode.NOT_ENOUGH_REPLICAS
    if (precedesAppend && !mayBeAppended)
      throw new UnsentBatchError(errorCode as ErrorCode, message)
    const Rejection = mayBeAppended ? RejectedRetryError : KafkaError
    throw Object.assign(new Rejection(errorCode as ErrorCode, message), { keyPath: at })
  }
}

const isFinal = (response: unknown): boolean =>
  isMemoryFull((response as ProduceResponse).responses[0]?.partitionResponses[0]?.errorMessage)

const isTooLarge = (error: unknown): boolean =>
  error instanceof KafkaError &&
  (error.code === ErrorCode.MESSAGE_TOO_LARGE || error.code === ErrorCode.RECORD_LIST_TOO_LARGE)

/** Returns the identity of a batch that starts `skipped` records later. */
function identityAt(identity: BatchIdentity, skipped: number): BatchIdentity {
  const { baseSequence } = identity
  if (baseSequence === undefined) return identity
  return { ...identity, baseSequence: incrementSequence(baseSequence, skipped) }
}
