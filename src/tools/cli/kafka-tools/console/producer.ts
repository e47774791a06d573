import { systemRandom } from '../../../../env/random.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { ErrorCode, errorText, KafkaError } from '../../../../protocol/errors.ts'
import {
  buildBatch,
  type CompressionType,
  HEADER_SIZE,
  type RecordInput,
} from '../../../../protocol/records/index.ts'
import { Admin } from '../../../admin/admin.ts'
import { partitionForKey } from '../../../cluster-client/partitioner.ts'
import { IDEMPOTENT_ROUTE, PLAIN_ROUTE, sendBatches } from '../../../cluster-client/produce.ts'
import { IdempotentProducer } from '../../../record-io/write/idempotent-producer.ts'
import type { KafkaOperations } from '../../context/kafka-operations.ts'

const TIMEOUT_MS = 25_000
/** The maximum size of a record's fields other than its key, value and headers. */
const RECORD_OVERHEAD = 21
/** The bytes of values without a key after which the partition changes: the default `batch.size`. */
const STICKY_BYTES = 16_384
/** Errors caused by the records themselves, so that other records may still succeed. */
const RECORD_ERRORS: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]

export interface ProducerSettings {
  readonly topic: string
  readonly acks: number
  readonly isIdempotent: boolean
  readonly compression: CompressionType
  /** `batch.size`, in bytes. */
  readonly batchSize: number
  /** `max.request.size`, in bytes. */
  readonly maxRequestSize: number
  /** The maximum time in ms to wait for the topic to exist. */
  readonly maxBlockMs: number
  /** `default` hashes keys. Other records fill a batch for one partition before moving on. */
  readonly partitioner: 'default' | 'ignore-keys' | 'round-robin'
  /** Called for a record that is rejected. It may throw to stop the producer. */
  readonly onRejected: (reason: string) => void
}

/** Produces records to one topic, and assigns partitions like the Java producer. */
export class TopicProducer {
  #identity: IdempotentProducer | undefined
  /** Selects the partition for records without a key. */
  #turn = systemRandom.int(2 ** 30)
  #bytesInTurn = 0
  private readonly kafka: KafkaOperations
  private readonly settings: ProducerSettings

  constructor(kafka: KafkaOperations, settings: ProducerSettings) {
    this.kafka = kafka
    this.settings = settings
  }

  /** Resolves when every record is acknowledged or rejected. @throws KafkaError */
  async send(records: readonly RecordInput[]): Promise<void> {
    if (records.length === 0) return
    const { topic, maxBlockMs, maxRequestSize, onRejected } = this.settings
    const batchSize = Math.min(this.settings.batchSize, maxRequestSize)
    const count = await this.kafka.partitionCount(topic, maxBlockMs)
    const open = new Map<number, { records: RecordInput[]; bytes: number }>()
    for (const record of records) {
      const size = sizeOf(record)
      if (HEADER_SIZE + size > maxRequestSize) {
        onRejected(`The record has ${size} bytes, which exceeds max.request.size=${maxRequestSize}`)
        continue
      }
      const partition = this.#partitionOf(record, count)
      let batch = open.get(partition)
      if (batch === undefined || batch.bytes + size > batchSize) {
        if (batch !== undefined) await this.#sendBatch(partition, batch.records)
        batch = { records: [], bytes: HEADER_SIZE }
        open.set(partition, batch)
      }
      batch.records.push(record)
      batch.bytes += size
    }
    for (const [partition, batch] of open) await this.#sendBatch(partition, batch.records)
  }

  #partitionOf(record: RecordInput, count: number): number {
    const { partitioner } = this.settings
    if (partitioner === 'round-robin') return this.#turn++ % count
    if (record.key && partitioner === 'default') return partitionForKey(record.key, count)
    if (this.#bytesInTurn >= STICKY_BYTES) {
      this.#turn++
      this.#bytesInTurn = 0
    }
    this.#bytesInTurn += record.value?.length ?? 0
    return this.#turn % count
  }

  async #sendBatch(index: number, records: readonly RecordInput[]): Promise<void> {
    const { topic, acks, isIdempotent, compression, onRejected } = this.settings
    const { brokers } = this.kafka
    if (isIdempotent) {
      const admin = new Admin(() => brokers)
      this.#identity ??= await brokers.withRetries(() => IdempotentProducer.create(admin))
    }
    const identity = this.#identity?.identify(topic, index, records.length)
    const batch = buildBatch({ records, compression, timestamp: systemClock.now(), ...identity })
    const leader = brokers.leader(topic, index, identity ? IDEMPOTENT_ROUTE : PLAIN_ROUTE)
    const options = { topic, acks, timeoutMs: TIMEOUT_MS }
    const [response] = await sendBatches(leader, options, [{ index, records: batch }])
    const { errorCode, errorMessage } = response!
    if (errorCode === ErrorCode.NONE) return
    const reason = `${topic}-${index}: ${errorMessage ?? errorText(errorCode)}`
    if (!RECORD_ERRORS.includes(errorCode)) throw new KafkaError(errorCode as ErrorCode, reason)
    // The rejected batch leaves a gap in the sequence numbers.
    this.#identity = undefined
    if (records.length === 1) return onRejected(reason)
    const half = records.length >> 1
    await this.#sendBatch(index, records.slice(0, half))
    await this.#sendBatch(index, records.slice(half))
  }
}

function sizeOf({ key, value, headers = [] }: RecordInput): number {
  return headers.reduce(
    (size, header) => size + 2 + Buffer.byteLength(header.key) + (header.value?.length ?? 0),
    RECORD_OVERHEAD + (key?.length ?? 0) + (value?.length ?? 0),
  )
}
