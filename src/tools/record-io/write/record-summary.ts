import { isInternalTopic } from '../../../broker/internal-topic.ts'
import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import { buildBatch, CompressionType } from '../../../protocol/records/index.ts'
import { invalidKey, keyProblem, type Problem } from '../../../util/key-path.ts'
import type { Expiry } from './expiry.ts'
import type { PreparedRecord, TopicRows } from './packed-records.ts'
import { sizeBound } from './produce-records.ts'

/** Limits the partitions of a topic that is created only because a record names a high one. */
const MAX_IMPLIED_PARTITIONS = 1000

/** Returns the effective value of a topic config. */
export type TopicConfigs = (name: string) => string | null | undefined

/** Returns the parts of a record that a topic validates against the schema registry. */
export const validatedParts = (configs: TopicConfigs): ('key' | 'value')[] =>
  (['key', 'value'] as const).filter((part) =>
    /true/i.test(configs(`confluent.${part}.schema.validation`) ?? ''),
  )

/** The record with the highest value of some measure. */
class Highest {
  value = Number.NEGATIVE_INFINITY
  at = ''

  add(at: string, value: number | undefined): void {
    if (value === undefined || value <= this.value) return
    this.value = value
    this.at = at
  }
}

/**
 * The extremes of the records for one topic. They show whether a broker will accept all records, without
 * keeping the records in memory.
 */
export class RecordSummary {
  count = 0
  readonly #partition = new Highest()
  readonly #partitionCount = new Highest()
  readonly #batchBytes = new Highest()
  /** The size that compressed records have in a topic that stores them uncompressed. */
  readonly #expandedBytes = new Highest()
  readonly #timestamp = new Highest()
  readonly #negatedTimestamp = new Highest()
  #largestBound = 0
  #largestRow = 0
  /** The size of the keys and values that are sent uncompressed. */
  #plainBytes = 0
  #keylessAt: string | undefined

  /**
   * @param at the record's name in errors
   * @param partitionCount that of the topic from which the record was exported
   */
  add(at: string, record: PreparedRecord, partitionCount?: number): void {
    const { partition, key, timestamp = -1, isCompressed } = record
    this.count++
    this.#partition.add(at, partition)
    this.#partitionCount.add(at, partitionCount)
    if (key === null) this.#keylessAt ??= at
    this.#addTimestamp(at, timestamp)
    if (!isCompressed) this.#plainBytes += (key?.length ?? 0) + (record.value?.length ?? 0)
    const bound = sizeBound(record)
    if (!isCompressed && bound <= this.#largestBound) return
    if (!isCompressed) this.#largestBound = bound
    this.#batchBytes.add(at, batchBytesOf(record, isCompressed))
    if (isCompressed && bound > this.#expandedBytes.value) {
      this.#expandedBytes.add(at, batchBytesOf(record, false))
    }
  }

  /** Adds records that have valid partitions. It decodes only those that may be extremes. */
  addRows({ records, rows }: Omit<TopicRows, 'topic'>): void {
    for (const row of rows) {
      const isCompressed = records.compressed.size > 0 && records.compressed.has(row)
      const isLargest = !isCompressed && records.sizeOf(row) > this.#largestRow
      const isFirstKeyless = this.#keylessAt === undefined && !records.hasKey(row)
      if (isLargest) this.#largestRow = records.sizeOf(row)
      if (isCompressed || isLargest || isFirstKeyless) {
        this.add(records.placeOf(row)!, records.recordAt(row))
        continue
      }
      this.count++
      this.#plainBytes += records.dataSizeOf(row)
      const timestamp = records.timestampOf(row)
      if (timestamp !== undefined) this.#addTimestamp(records.placeOf(row)!, timestamp)
    }
  }

  #addTimestamp(at: string, timestamp: number): void {
    if (timestamp === -1) return
    this.#timestamp.add(at, timestamp)
    this.#negatedTimestamp.add(at, -timestamp)
  }

  get hasTimestamps(): boolean {
    return this.#timestamp.value >= 0
  }

  /**
   * Returns the number of partitions that a new topic needs for the records' explicit partitions.
   *
   * @throws TypeError if it is implausible
   */
  impliedPartitions(topic: string): number {
    const { at, value } = this.#partition
    if (value < MAX_IMPLIED_PARTITIONS) return Math.max(value, 0) + 1
    throw invalidKey(
      `${at}.partition`,
      `is ${value}, but a topic gets at most ${MAX_IMPLIED_PARTITIONS} partitions automatically: create ${topic} first`,
    )
  }

  /**
   * Returns the partition count of a new copy of an exported topic, or undefined if the input states none.
   *
   * @throws TypeError if it is implausible
   */
  exportedPartitions(topic: string): number | undefined {
    const { at, value } = this.#partitionCount
    if (value < 0) return undefined
    if (value <= MAX_IMPLIED_PARTITIONS) return Math.max(value, this.impliedPartitions(topic))
    throw invalidKey(
      `${at}.partitionCount`,
      `is ${value}, but a topic gets at most ${MAX_IMPLIED_PARTITIONS} partitions automatically: create ${topic} first`,
    )
  }

  /**
   * Applies the checks that the broker would apply to each batch.
   *
   * @returns warnings
   * @throws KafkaError that names a record that the broker would reject
   */
  check(topic: string, partitions: number, configs: TopicConfigs, nowMs: number): Problem[] {
    if (isInternalTopic(topic)) {
      const message = `${topic} is an internal topic, to which only brokers can write. Specify another topic`
      throw new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, message)
    }
    const partition = this.#partition
    if (partition.value >= partitions) {
      const cause = `the topic's partition count is ${partitions}`
      const target = `${topic}-${partition.value}`
      throw rejection(partition.at, target, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, cause)
    }
    this.#checkSizes(topic, configs)
    if (this.#keylessAt !== undefined && configs('cleanup.policy')?.includes('compact')) {
      const cause =
        'a compacted topic cannot accept a record without a key. Specify a key, or change cleanup.policy'
      throw rejection(this.#keylessAt, topic, ErrorCode.INVALID_RECORD, cause)
    }
    const isAppendTime = configs('message.timestamp.type') === 'LogAppendTime'
    if (!isAppendTime) this.#checkTimestamps(topic, configs, nowMs)
    const exported = this.#partitionCount.value
    const keepsPartitions = partition.value >= 0
    if (!keepsPartitions || exported < 0 || exported === partitions) return []
    return [
      {
        message: `The partition count of ${topic} is ${partitions}, but that of the exported topic was ${exported}. The records keep their partitions, so a producer may send the same key to another one`,
      },
    ]
  }

  /** Returns the limits of a topic by which its retention check deletes some of these records. */
  findExpiries(topic: string, partitions: number, configs: TopicConfigs, nowMs: number): Expiry[] {
    if (!configs('cleanup.policy')?.includes('delete')) return []
    const expiries: Expiry[] = []
    const oldest = this.#negatedTimestamp
    const isAppendTime = configs('message.timestamp.type') === 'LogAppendTime'
    if (!isAppendTime && nowMs + oldest.value > limit(configs('retention.ms'))) {
      const predicate = `is older than the retention.ms of topic ${topic} (${configs('retention.ms')} ms), so the next retention check can delete it`
      expiries.push({ config: 'retention.ms', ...keyProblem(oldest.at, predicate) })
    }
    // The check deletes only whole segments, and only while the rest exceeds the limit.
    const retainedBytes = limit(configs('retention.bytes')) + limit(configs('segment.bytes'))
    if (!hasOwnCodec(configs) && this.#plainBytes > partitions * retainedBytes) {
      const message = `The records exceed the retention.bytes of topic ${topic} (${configs('retention.bytes')} per partition), so the next retention check can delete some of them`
      expiries.push({ config: 'retention.bytes', message })
    }
    return expiries
  }

  #checkSizes(topic: string, configs: TopicConfigs): void {
    const compression = configs('compression.type')
    const expands =
      compression === 'uncompressed' && this.#expandedBytes.value > this.#batchBytes.value
    const { at, value } = expands ? this.#expandedBytes : this.#batchBytes
    const requireWithin = (name: string, code: ErrorCode): void => {
      if (value <= limit(configs(name))) return
      throw rejection(
        at,
        topic,
        code,
        `the record takes ${value} bytes, but ${name} is ${configs(name)}`,
      )
    }
    requireWithin('max.message.bytes', ErrorCode.MESSAGE_TOO_LARGE)
    // With a codec of its own, the topic may store a smaller batch.
    if (!hasOwnCodec(configs)) requireWithin('segment.bytes', ErrorCode.RECORD_LIST_TOO_LARGE)
  }

  #checkTimestamps(topic: string, configs: TopicConfigs, nowMs: number): void {
    const [newest, oldest] = [this.#timestamp, this.#negatedTimestamp]
    const ageMs = nowMs + oldest.value
    const sides = [
      [newest.at, newest.value - nowMs, 'after'],
      [oldest.at, ageMs, 'before'],
    ] as const
    for (const [at, distanceMs, side] of sides) {
      const name = `message.timestamp.${side}.max.ms`
      if (distanceMs <= limit(configs(name))) continue
      const cause = `the timestamp is ${distanceMs} ms ${side} the current time, but ${name} is ${configs(name)}`
      throw rejection(at, topic, ErrorCode.INVALID_TIMESTAMP, cause)
    }
  }
}

function batchBytesOf(record: PreparedRecord, isCompressed = false): number {
  const compression = isCompressed ? CompressionType.GZIP : CompressionType.NONE
  return buildBatch({ records: [record], timestamp: 0, compression }).length
}

const hasOwnCodec = (configs: TopicConfigs): boolean =>
  !['producer', 'uncompressed'].includes(configs('compression.type') ?? '')

/** An unknown or negative config is no limit. */
const limit = (text: string | null | undefined): number =>
  text == null || Number(text) < 0 ? Number.POSITIVE_INFINITY : Number(text)

/** A topic would reject a record. */
export class RejectedRecordError extends KafkaError {
  readonly keyPath: string

  /** @param keyPath the record's place in its input */
  constructor(keyPath: string, code: ErrorCode, message: string) {
    super(code, message)
    this.keyPath = keyPath
  }
}

export const rejection = (at: string, target: string, code: ErrorCode, cause: string): KafkaError =>
  new RejectedRecordError(at, code, `${at}: ${target}: ${errorName(code)}: ${cause}`)
