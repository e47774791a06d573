import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  baseTimestamp,
  CompressionType,
  compressionType,
  maxTimestamp,
  NO_TIMESTAMP,
  recordsCount,
  TimestampType,
  timestampType,
} from '../../protocol/records/batch.ts'
import { recordBytes } from '../../protocol/records/record.ts'
import { invalid, malformedBatch, TooLargeError } from '../../protocol/records/record-error.ts'
import {
  RecordCursor,
  type RecordOutline,
  scanRecords,
} from '../../protocol/records/record-scan.ts'
import { type RecordSurvey, surveyRecords } from '../../protocol/records/record-survey.ts'
import { sizeOfVarint } from '../../protocol/records/varint.ts'
import { RejectionError } from '../../protocol/rejection.ts'
import { type RejectedRecord, rejectRecords } from './record-validation-error.ts'

/** The topic configs that apply to produced batches. */
export interface ValidationConfig {
  /** `max.message.bytes` */
  readonly maxMessageBytes: number
  /** `max.decompressed.message.bytes` (default: no limit). */
  readonly maxDecompressedRecordBytes?: number
  /** `cleanup.policy` contains `compact`: records need keys. */
  readonly compact: boolean
  /** `message.timestamp.type` */
  readonly messageTimestampType: TimestampType
  /** `message.timestamp.before.max.ms`; no bound from 2^53 - 1 on. */
  readonly messageTimestampBeforeMaxMs: number
  /** `message.timestamp.after.max.ms`; no bound from 2^53 - 1 on. */
  readonly messageTimestampAfterMaxMs: number
  /** `compression.type`; undefined for `producer`, which keeps each batch's codec. */
  readonly compressionType: CompressionType | undefined
}

/** Bounds the errors kept for one batch. An uncompressed batch of 1 MiB has fewer records. */
const MAX_RECORD_ERRORS = 150_000

/** The result of validating a batch's records. */
export interface CheckedRecords {
  readonly maxTimestamp: number
  /** Whether the offset deltas are consecutive from 0. */
  readonly consecutive: boolean
}

/** The context in which a batch's records are validated. */
export interface RecordRules {
  /** For error messages, such as `topic-0`. */
  readonly topicPartition: string
  readonly config: ValidationConfig
  readonly nowMs: number
}

/** Whether the topic's `compression.type` differs from the batch's codec. */
export function mustRebuild(batch: Buffer, { config }: RecordRules): boolean {
  return (config.compressionType ?? compressionType(batch, 0)) !== compressionType(batch, 0)
}

/**
 * Returns a batch's uncompressed records, or undefined if they decompress to more than `maxBytes`.
 *
 * @throws KafkaError UNKNOWN_SERVER_ERROR
 */
export function contentOf(batch: Buffer, maxBytes: number): Buffer | undefined {
  try {
    return recordBytes(batch, 0, maxBytes)
  } catch (error) {
    if (error instanceof TooLargeError) return undefined
    throw asProduceError(error)
  }
}

/**
 * Validates the records of a batch whose header is valid.
 *
 * @param content the result of {@link contentOf}
 * @throws {@link RecordValidationError} for individual records; KafkaError INVALID_RECORD
 */
export function checkContent(batch: Buffer, content: Buffer, rules: RecordRules): CheckedRecords {
  const isCompressed = compressionType(batch, 0) !== CompressionType.NONE
  const check = new RecordCheck(batch, rules)
  const count = recordsCount(batch, 0)
  const mayExceedLimit = content.length > check.maxRecordBytes
  const survey = mayExceedLimit ? undefined : surveyRecords(content, count)
  if (survey !== undefined && check.addAll(survey)) return check.end()
  // Kafka checks only the sign of the declared lengths in a compressed batch that it stores unchanged.
  const cursor = new RecordCursor(content, count, !isCompressed || mustRebuild(batch, rules))
  for (let start = 0; cursor.next(); start = cursor.record.end) {
    // The lowest bit of a zigzag varint is its sign.
    if ((content[start]! & 1) === 1) throw invalid('Invalid record size: it is negative.')
    check.add(cursor.record)
  }
  return check.end()
}

/** Like {@link checkContent}, but decompresses the batch as a stream, in bounded memory. */
export async function checkLargeBatch(batch: Buffer, rules: RecordRules): Promise<CheckedRecords> {
  const check = new RecordCheck(batch, rules)
  try {
    for await (const page of scanRecords(batch, true)) for (const record of page) check.add(record)
  } catch (error) {
    throw asProduceError(error)
  }
  return check.end()
}

// Kafka reports a decompression failure to the producer as UNKNOWN_SERVER_ERROR.
function asProduceError(error: unknown): unknown {
  const isUndecodable = error instanceof KafkaError && error.code !== ErrorCode.INVALID_RECORD
  if (!isUndecodable || error instanceof TooLargeError) return error
  return malformedBatch(ErrorCode.UNKNOWN_SERVER_ERROR, error.message)
}

/** Accumulates the validation results of a batch's records. */
class RecordCheck {
  /** The size limit of a record's body. */
  readonly maxRecordBytes: number
  /** Position of the next record. */
  #position = 0
  #maxTimestamp = NO_TIMESTAMP
  #consecutive = true
  #rejected: RejectedRecord[] | undefined
  readonly #rules: RecordRules
  readonly #isCompressed: boolean
  /** Whether the batch has the LogAppendTime flag. */
  readonly #appendTime: boolean
  readonly #baseTimestamp: number
  readonly #usesCreateTime: boolean
  readonly #earliest: number
  readonly #latest: number

  constructor(batch: Buffer, rules: RecordRules) {
    const { config, nowMs } = rules
    this.#rules = rules
    this.#isCompressed = compressionType(batch, 0) !== CompressionType.NONE
    const limit = this.#isCompressed ? config.maxDecompressedRecordBytes : undefined
    this.maxRecordBytes = limit ?? Number.POSITIVE_INFINITY
    this.#appendTime = timestampType(batch, 0) === TimestampType.LOG_APPEND_TIME
    this.#baseTimestamp = this.#appendTime ? maxTimestamp(batch, 0) : baseTimestamp(batch, 0)
    this.#usesCreateTime = config.messageTimestampType === TimestampType.CREATE_TIME
    this.#earliest = nowMs - unbounded(config.messageTimestampBeforeMaxMs)
    this.#latest = nowMs + unbounded(config.messageTimestampAfterMaxMs)
  }

  add({ index, timestampDelta, offsetDelta, keySize, valueSize, end }: RecordOutline): void {
    if (end - this.#position > this.maxRecordBytes) this.#requireSize(end - this.#position)
    this.#position = end
    const appendTime = this.#appendTime
    const timestamp = appendTime ? this.#baseTimestamp : this.#baseTimestamp + timestampDelta
    if (offsetDelta !== index) this.#consecutive = false
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    const withoutKey = keySize < 0 && this.#rules.config.compact
    const wrongTime =
      this.#usesCreateTime && timestamp !== NO_TIMESTAMP
        ? timestamp < this.#earliest || timestamp > this.#latest
        : appendTime
    if (!withoutKey && !wrongTime) return
    const compressed = this.#isCompressed
    const sizes = { keySize, valueSize, compressed }
    this.#rejected ??= []
    // Beyond the limit, only a timestamp error matters, because it changes the error code.
    const last = this.#rejected[Math.max(MAX_RECORD_ERRORS, this.#rejected.length) - 1]
    if (last !== undefined && (withoutKey || !last.withoutKey)) return
    this.#rejected.push({ index, offset: offsetDelta, timestamp, withoutKey, appendTime, ...sizes })
  }

  /** @param bytes the size of a record, including the varint that holds the size of its body */
  #requireSize(bytes: number): void {
    let size = bytes - 1
    while (size + sizeOfVarint(size) > bytes) size--
    if (size <= this.maxRecordBytes) return
    throw new RejectionError(
      ErrorCode.INVALID_RECORD,
      { kind: 'record-too-large', bytes: size, maxBytes: this.maxRecordBytes },
      `Invalid record size: ${size} exceeds the configured maximum record size of ${this.maxRecordBytes}.`,
    )
  }

  /** Adds a summary of all records. Returns false and adds nothing if a record may be invalid. */
  addAll({ minTimestampDelta, maxTimestampDelta, allHaveKeys }: RecordSurvey): boolean {
    if (this.#appendTime || (!allHaveKeys && this.#rules.config.compact)) return false
    const first = this.#baseTimestamp + minTimestampDelta
    const last = this.#baseTimestamp + maxTimestampDelta
    if (this.#usesCreateTime && (first < this.#earliest || last > this.#latest)) return false
    this.#maxTimestamp = Math.max(this.#maxTimestamp, last)
    return true
  }

  end(): CheckedRecords {
    if (this.#rejected !== undefined) {
      const { topicPartition, config, nowMs } = this.#rules
      rejectRecords(this.#rejected, topicPartition, {
        nowMs,
        beforeMaxMs: config.messageTimestampBeforeMaxMs,
        afterMaxMs: config.messageTimestampAfterMaxMs,
        type: config.messageTimestampType,
      })
    }
    return { maxTimestamp: this.#maxTimestamp, consecutive: this.#consecutive }
  }
}

function unbounded(limitMs: number): number {
  return limitMs >= Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : limitMs
}
