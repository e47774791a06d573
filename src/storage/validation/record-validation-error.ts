import { ErrorCode } from '../../protocol/errors.ts'
import { NO_TIMESTAMP, TimestampType } from '../../protocol/records/batch.ts'
import { RejectionError, type RejectionReason } from '../../protocol/rejection.ts'

/** The error of one record in a produced batch (KIP-467). */
export interface RecordError {
  /** Zero-based index of the record in its batch. */
  readonly batchIndex: number
  readonly batchIndexErrorMessage: string
}

const SHOWN_ERRORS = 3

/**
 * A batch was rejected because of individual records (Kafka's `RecordValidationException`). The
 * code is INVALID_TIMESTAMP if any timestamp is invalid, and otherwise INVALID_RECORD. This is the
 * only Produce error whose message is sent to the client.
 */
export class RecordValidationError extends RejectionError {
  readonly recordErrors: readonly RecordError[]

  /** @param code INVALID_TIMESTAMP or INVALID_RECORD */
  constructor(code: ErrorCode, reason: RejectionReason, recordErrors: readonly RecordError[]) {
    super(code, reason, messageOf(code, recordErrors))
    this.recordErrors = recordErrors
    this.name = 'RecordValidationError'
  }
}

function messageOf(code: ErrorCode, errors: readonly RecordError[]): string {
  if (code === ErrorCode.INVALID_TIMESTAMP) {
    return 'One or more records have been rejected due to invalid timestamp'
  }
  const shown = errors
    .slice(0, SHOWN_ERRORS)
    .map((e) => `RecordError(batchIndex=${e.batchIndex}, message='${e.batchIndexErrorMessage}')`)
  return (
    `One or more records have been rejected due to ${errors.length} record errors in total, ` +
    `and only showing the first three errors at most: [${shown.join(', ')}]`
  )
}

export interface RejectedRecord {
  readonly index: number
  readonly offset: number
  readonly timestamp: number
  /** Negative for no key. */
  readonly keySize: number
  /** Negative for no value. */
  readonly valueSize: number
  /** True if the record has no key in a compacted topic; false if its timestamp is invalid. */
  readonly withoutKey: boolean
  /** Whether the batch has the LogAppendTime flag. */
  readonly appendTime: boolean
  readonly compressed: boolean
}

/** The limits that a rejected timestamp was compared with, in ms. */
export interface TimestampBounds {
  readonly nowMs: number
  readonly beforeMaxMs: number
  readonly afterMaxMs: number
  readonly type: TimestampType
}

/** Throws the {@link RecordValidationError} for the rejected records. */
export function rejectRecords(
  records: readonly RejectedRecord[],
  topicPartition: string,
  bounds: TimestampBounds,
): never {
  const first = records.find((record) => !record.withoutKey) ?? records[0]!
  throw new RecordValidationError(
    first.withoutKey ? ErrorCode.INVALID_RECORD : ErrorCode.INVALID_TIMESTAMP,
    reasonFor(first, bounds),
    records.map((record) => ({
      batchIndex: record.index,
      batchIndexErrorMessage: recordMessage(record, topicPartition, bounds),
    })),
  )
}

function reasonFor(record: RejectedRecord, bounds: TimestampBounds): RejectionReason {
  if (record.withoutKey) return { kind: 'missing-key' }
  if (!isOutOfRange(record, bounds)) return { kind: 'append-time-flag' }
  return {
    kind: 'timestamp-out-of-range',
    timestampMs: record.timestamp,
    brokerTimeMs: bounds.nowMs,
  }
}

const isOutOfRange = ({ timestamp }: RejectedRecord, { type }: TimestampBounds): boolean =>
  type === TimestampType.CREATE_TIME && timestamp !== NO_TIMESTAMP

function recordMessage(
  record: RejectedRecord,
  topicPartition: string,
  bounds: TimestampBounds,
): string {
  if (record.withoutKey) {
    return `Compacted topic cannot accept message without key in topic partition ${topicPartition}`
  }
  if (isOutOfRange(record, bounds)) {
    const now = BigInt(bounds.nowMs)
    const earliest = BigInt.asIntN(64, now - int64(bounds.beforeMaxMs))
    const latest = BigInt.asIntN(64, now + int64(bounds.afterMaxMs))
    return (
      `Timestamp ${record.timestamp} of message with offset ${record.offset} is out of range. ` +
      `The timestamp should be within [${earliest}, ${latest}]`
    )
  }
  return (
    `Invalid timestamp type in message ${describe(record)}. ` +
    'Producer should not set timestamp type to LogAppendTime.'
  )
}

// As in Kafka's toString, which differs where a compressed record's key and value were skipped.
function describe(record: RejectedRecord): string {
  const { offset, timestamp, keySize, valueSize } = record
  return record.compressed
    ? `PartialDefaultRecord(offset=${offset}, timestamp=${timestamp}, key=${keySize} bytes, value=${valueSize} bytes)`
    : `DefaultRecord(offset=${offset}, timestamp=${timestamp}, key=${Math.max(0, keySize)} bytes, value=${Math.max(0, valueSize)} bytes)`
}

const INT64_MAX = 2n ** 63n - 1n

// Config parsing clamps 2^63 - 1 to the largest safe integer. This restores it.
function int64(value: number): bigint {
  return value >= Number.MAX_SAFE_INTEGER ? INT64_MAX : BigInt(value)
}
