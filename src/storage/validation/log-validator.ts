import { ErrorCode } from '../../protocol/errors.ts'
import {
  baseOffset,
  baseSequence,
  baseTimestamp,
  batchSize,
  CompressionType,
  checksum,
  compressionType,
  HEADER_SIZE,
  hasProducerId,
  isChecksumValid,
  isControl,
  isTransactional,
  LOG_OVERHEAD,
  lastOffsetDelta,
  MAGIC_V2,
  magic,
  maxTimestamp,
  NO_TIMESTAMP,
  producerEpoch,
  producerId,
  recordsCount,
  setBaseTimestamp,
  setCompression,
  setMaxTimestamp,
  TimestampType,
  timestampType,
} from '../../protocol/records/batch.ts'
import { buildBatch } from '../../protocol/records/builder.ts'
import { compressStream, decompressStream } from '../../protocol/records/compression.ts'
import { rewriteRecords, withCompression } from '../../protocol/records/recompression.ts'
import { recordsOf } from '../../protocol/records/record.ts'
import { corrupt, invalid, malformedBatch } from '../../protocol/records/record-error.ts'
import { RejectionError } from '../../protocol/rejection.ts'
import type { ValidationConfig } from './record-check.ts'
import { type CheckedRecords, mustRebuild, type RecordRules } from './record-check.ts'

/** A valid batch. The log still has to assign its offsets and leader epoch. */
export interface ValidatedBatch {
  /** The batch, without any trailing bytes of the request. */
  readonly records: Buffer
  readonly maxTimestamp: number
  /** The timestamp that the broker assigned, or -1 if the records keep their own. */
  readonly logAppendTimeMs: number
  /** The topic's codec, if the batch must be recompressed ({@link rebuildBatch}). */
  readonly rebuildAs: CompressionType | undefined
  /** Whether the records' offsets and timestamps are final, so they need no re-encoding. */
  readonly keepsRecords: boolean
}

const MAX_INT32 = 0x7fffffff
// The length of the smallest format 0 message. Kafka's log input stream rejects anything shorter.
const MIN_BATCH_LENGTH = 14
const MAGIC_END = 17
const ZSTD_MIN_PRODUCE_VERSION = 7

/*
 * The checks follow Kafka's `ProduceRequest.validateRecords`, `UnifiedLog` and `LogValidator`, in
 * the same order and with the same messages.
 */

/**
 * Whether a partition's batch in a Produce request is transactional. Kafka checks this first for
 * all partitions, so an error here fails the whole request.
 *
 * @throws KafkaError CORRUPT_MESSAGE
 */
export function carriesTransaction(records: Buffer | null): boolean {
  const size = records === null ? -1 : nextBatchSize(records, 0)
  if (records === null || size < HEADER_SIZE || magic(records, 0) !== MAGIC_V2) return false
  return isTransactional(records, 0)
}

/**
 * Validates the framing of a partition's records, which Kafka does before it looks up the
 * partition.
 *
 * @returns the size of the first batch in bytes
 * @throws KafkaError INVALID_RECORD, CORRUPT_MESSAGE, UNSUPPORTED_COMPRESSION_TYPE
 */
export function validateRequest(produceVersion: number, records: Buffer | null): number {
  const size = records === null ? -1 : nextBatchSize(records, 0)
  if (records === null || size < 0) {
    throw invalid(`${requestsOf(produceVersion)} must have at least one record batch per partition`)
  }
  if (magic(records, 0) !== MAGIC_V2) {
    throw invalid(
      `${requestsOf(produceVersion)} are only allowed to contain record batches with magic version 2`,
    )
  }
  if (size < HEADER_SIZE) throw corrupt(`A record batch of ${size} bytes lacks its header`)
  if (produceVersion < ZSTD_MIN_PRODUCE_VERSION) {
    requireKnownCompression(compressionType(records, 0))
    if (compressionType(records, 0) === CompressionType.ZSTD) {
      throw malformedBatch(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        `${requestsOf(produceVersion)} are not allowed to use ZStandard compression`,
      )
    }
  }
  if (nextBatchSize(records, size) >= 0) {
    throw invalid(
      `${requestsOf(produceVersion)} are only allowed to contain exactly one record batch per partition`,
    )
  }
  return size
}

const requestsOf = (version: number): string => `Produce requests with version ${version}`

/**
 * Validates a batch's size, checksum and header.
 *
 * @param records starts with a batch of `size` bytes, as {@link validateRequest} found
 * @returns the batch
 * @throws KafkaError INVALID_RECORD, MESSAGE_TOO_LARGE, CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR
 */
export function checkBatch(
  records: Buffer,
  size: number,
  { topicPartition, config }: RecordRules,
): Buffer {
  checkEnvelope(records, size, topicPartition, config)
  checkHeader(records, topicPartition)
  return size === records.length ? records : records.subarray(0, size)
}

/**
 * Applies the topic's timestamp type to a batch whose records are valid, in place.
 *
 * @throws KafkaError UNKNOWN_SERVER_ERROR
 */
export function applyRules(
  batch: Buffer,
  { consecutive, maxTimestamp: maxCreateTime }: CheckedRecords,
  rules: RecordRules,
): ValidatedBatch {
  const { topicPartition, config, nowMs } = rules
  const inPlace = !mustRebuild(batch, rules)
  if (inPlace && compressionType(batch, 0) !== CompressionType.NONE && !consecutive) {
    // Kafka tries to rebuild such a batch and fails, because it skipped the keys and values. It
    // does not check the offsets in an uncompressed batch.
    throw malformedBatch(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      `The offsets of a compressed batch have gaps in topic partition ${topicPartition}`,
    )
  }
  const appendTime = config.messageTimestampType === TimestampType.LOG_APPEND_TIME
  const largest = appendTime ? nowMs : maxCreateTime
  if (inPlace) setMaxTimestamp(batch, 0, config.messageTimestampType, largest)
  return {
    records: batch,
    maxTimestamp: largest,
    logAppendTimeMs: appendTime ? nowMs : NO_TIMESTAMP,
    rebuildAs: inPlace ? undefined : config.compressionType,
    keepsRecords: consecutive && timestampType(batch, 0) === TimestampType.CREATE_TIME,
  }
}

/**
 * Recompresses a batch with {@link ValidatedBatch.rebuildAs} and makes its offsets consecutive.
 *
 * @param level the codec's default if omitted
 * @param content the decompressed records, if the caller already has them
 * @throws KafkaError MESSAGE_TOO_LARGE if the result exceeds `maxMessageBytes`
 */
export function rebuildBatch(
  validated: ValidatedBatch,
  maxMessageBytes: number,
  level?: number,
  content?: Buffer,
): Buffer {
  const type = validated.rebuildAs ?? (compressionType(validated.records, 0) as CompressionType)
  const rebuilt = validated.keepsRecords
    ? recompress(validated, type, level, content)
    : rewrite(validated, type, level)
  if (rebuilt.length > maxMessageBytes) {
    throw new RejectionError(
      ErrorCode.MESSAGE_TOO_LARGE,
      { kind: 'batch-too-large', bytes: rebuilt.length, maxBytes: maxMessageBytes },
      `The recompressed record batch is ${rebuilt.length} bytes, ` +
        `which exceeds the maximum configured value of ${maxMessageBytes}.`,
    )
  }
  return rebuilt
}

/** Like {@link rebuildBatch}, but streams the records, in bounded memory. */
export async function rebuildLargeBatch(
  validated: ValidatedBatch,
  maxMessageBytes: number,
  level: number | undefined,
): Promise<Buffer> {
  const { records: batch, keepsRecords } = validated
  const source = compressionType(batch, 0) as CompressionType
  const target = validated.rebuildAs ?? source
  // In a LogAppendTime batch, every record has the batch's timestamp.
  const isAppendTime = timestampType(batch, 0) === TimestampType.LOG_APPEND_TIME
  const content = keepsRecords
    ? decompressStream(source, batch.subarray(HEADER_SIZE))
    : rewriteRecords(batch, ({ index, timestampDelta }) => ({
        offsetDelta: index,
        timestampDelta: isAppendTime ? 0 : timestampDelta,
      }))
  const rebuilt = await compressStream(target, content, level, HEADER_SIZE, maxMessageBytes)
  batch.copy(rebuilt, 0, 0, HEADER_SIZE)
  setBaseTimestamp(rebuilt, 0, isAppendTime ? maxTimestamp(batch, 0) : baseTimestamp(batch, 0))
  setCompression(rebuilt, 0, target)
  setMaxTimestamp(rebuilt, 0, timestampTypeOf(validated), validated.maxTimestamp)
  return rebuilt
}

const timestampTypeOf = ({ logAppendTimeMs }: ValidatedBatch): TimestampType =>
  logAppendTimeMs === NO_TIMESTAMP ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME

/** Changes the codec without re-encoding the records. */
function recompress(
  validated: ValidatedBatch,
  type: CompressionType,
  level?: number,
  content?: Buffer,
): Buffer {
  const rebuilt = withCompression(validated.records, type, level, content)
  setMaxTimestamp(rebuilt, 0, timestampTypeOf(validated), validated.maxTimestamp)
  return rebuilt
}

/** Re-encodes each record with its index as the offset delta. */
function rewrite(validated: ValidatedBatch, compression: CompressionType, level?: number): Buffer {
  const batch = validated.records
  return buildBatch({
    records: Array.from(recordsOf(batch, 0), ({ key, value, headers, timestamp }) => ({
      key,
      value,
      headers,
      timestamp,
    })),
    timestampType: timestampTypeOf(validated),
    timestamp: validated.logAppendTimeMs,
    compression,
    ...(level === undefined ? {} : { compressionLevel: level }),
    producerId: producerId(batch, 0),
    producerEpoch: producerEpoch(batch, 0),
    baseSequence: baseSequence(batch, 0),
    transactional: isTransactional(batch, 0),
  })
}

/**
 * Returns the size of the batch at `at`, or -1 if it is incomplete (Kafka's
 * `ByteBufferLogInputStream`).
 *
 * @throws KafkaError CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR
 */
function nextBatchSize(records: Buffer, at: number): number {
  const left = records.length - at
  if (left < LOG_OVERHEAD) return -1
  const length = batchSize(records, at) - LOG_OVERHEAD
  if (length < MIN_BATCH_LENGTH) {
    throw corrupt(
      `Record size ${length} is less than the minimum record overhead (${MIN_BATCH_LENGTH})`,
    )
  }
  if (left < MAGIC_END) return -1
  const version = magic(records, at)
  if (version < 0 || version > MAGIC_V2) throw corrupt(`Invalid magic found in record: ${version}`)
  // The total size overflows an int32, which makes Kafka fail.
  if (length + LOG_OVERHEAD > MAX_INT32) {
    throw malformedBatch(ErrorCode.UNKNOWN_SERVER_ERROR, `Record size ${length} is too large`)
  }
  return length + LOG_OVERHEAD > left ? -1 : length + LOG_OVERHEAD
}

/** Performs the checks of `UnifiedLog.analyzeAndValidateRecords`. */
function checkEnvelope(
  records: Buffer,
  size: number,
  topicPartition: string,
  config: ValidationConfig,
): void {
  if (baseOffset(records, 0) !== 0) {
    throw invalid(
      `The baseOffset of the record batch in the append to ${topicPartition} should be 0, ` +
        `but it is ${baseOffset(records, 0)}`,
    )
  }
  if (size > config.maxMessageBytes) {
    throw new RejectionError(
      ErrorCode.MESSAGE_TOO_LARGE,
      { kind: 'batch-too-large', bytes: size, maxBytes: config.maxMessageBytes },
      `The record batch size in the append to ${topicPartition} is ${size} bytes ` +
        `which exceeds the maximum configured value of ${config.maxMessageBytes}).`,
    )
  }
  if (!isChecksumValid(records, 0)) {
    throw corrupt(
      `Record is corrupt (stored crc = ${checksum(records, 0)}) in topic partition ${topicPartition}.`,
    )
  }
  requireKnownCompression(compressionType(records, 0))
}

function requireKnownCompression(type: number): void {
  if (type <= CompressionType.ZSTD) return
  throw malformedBatch(ErrorCode.UNKNOWN_SERVER_ERROR, `Unknown compression type id: ${type}`)
}

const rangeOf = (batch: Buffer): string => `[0, ${lastOffsetDelta(batch, 0)}]`

/** Performs the checks of `LogValidator.validateBatch`. */
function checkHeader(batch: Buffer, topicPartition: string): void {
  if (lastOffsetDelta(batch, 0) < 0) {
    throw invalid(
      `Batch has an invalid offset range: ${rangeOf(batch)} in topic partition ${topicPartition}`,
    )
  }
  const count = recordsCount(batch, 0)
  if (count <= 0) {
    throw invalid(
      `Invalid reported count for record batch: ${count} in topic partition ${topicPartition}`,
    )
  }
  if (lastOffsetDelta(batch, 0) + 1 !== count) {
    throw invalid(
      `Inconsistent batch offset range ${rangeOf(batch)} and count of records ${count} ` +
        `in topic partition ${topicPartition}`,
    )
  }
  if (isControl(batch, 0)) {
    throw invalid(
      `Clients are not allowed to write control records in topic partition ${topicPartition}`,
    )
  }
  if (hasProducerId(batch, 0) && baseSequence(batch, 0) < 0) {
    throw invalid(
      `Invalid sequence number ${baseSequence(batch, 0)} in record batch with producerId ` +
        `${producerId(batch, 0)} in topic partition ${topicPartition}`,
    )
  }
}
