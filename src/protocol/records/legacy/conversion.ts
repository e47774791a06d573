import { ErrorCode, KafkaError } from '../../errors.ts'
import {
  batchAt,
  batchesOf,
  batchSize,
  CompressionType,
  compressionType,
  HEADER_SIZE,
  isControl,
  recordsCount,
  TimestampType,
  timestampType,
} from '../batch.ts'
import { buildBatch } from '../builder.ts'
import { DEFAULT_MAX_DECOMPRESSED_BYTES, MAX_BUFFERED_BYTES } from '../compression.ts'
import { recordsOf } from '../record.ts'
import { corrupt, invalid } from '../record-error.ts'
import {
  isPlain,
  type LegacyMagic,
  type LegacyMessage,
  LOG_OVERHEAD,
  nextMessage,
  readMessage,
} from './message.ts'
import {
  type MessageSetFormat,
  requireLegacyCodec,
  streamMessageSet,
  unwrapMessages,
  writeMessageSet,
} from './message-set.ts'

/**
 * Converts a message set of format 0 or 1 to one v2 batch with the same codec. The producer's
 * offsets are ignored and renumbered from 0 (Kafka 3.9's `LogValidator`).
 *
 * @param topicPartition for error messages, such as `topic-0`
 * @param maxMessageBytes `max.message.bytes`, applied to each message as received
 * @returns undefined if there is no complete message
 * @throws KafkaError CORRUPT_MESSAGE, INVALID_RECORD, MESSAGE_TOO_LARGE,
 *   UNSUPPORTED_COMPRESSION_TYPE
 */
export function convertUp(
  bytes: Buffer,
  topicPartition: string,
  maxMessageBytes: number,
): Buffer | undefined {
  const messages = checkedMessages(bytes, topicPartition, maxMessageBytes)
  const first = messages[0]
  if (first === undefined) return undefined
  const wrapper = messages.find((message) => !isPlain(message))
  if (wrapper !== undefined && messages.length > 1) {
    throw invalid('Compressed outer record has more than one batch')
  }
  const records =
    wrapper === undefined ? messages : unwrapMessages(wrapper, DEFAULT_MAX_DECOMPRESSED_BYTES)
  const { LOG_APPEND_TIME, CREATE_TIME } = TimestampType
  const isAppendTime = records.some((each) => each.timestampType === LOG_APPEND_TIME)
  return buildBatch({
    records: records.map(({ key, value, timestamp }) => ({ key, value, timestamp })),
    timestampType: isAppendTime ? LOG_APPEND_TIME : CREATE_TIME,
    timestamp: first.timestamp,
    compression: first.compression as CompressionType,
  })
}

function checkedMessages(
  bytes: Buffer,
  topicPartition: string,
  maxMessageBytes: number,
): LegacyMessage[] {
  const messages: LegacyMessage[] = []
  let at = 0
  for (let end = nextMessage(bytes, at); end !== -1; end = nextMessage(bytes, at)) {
    if (end - at > maxMessageBytes) {
      throw new KafkaError(
        ErrorCode.MESSAGE_TOO_LARGE,
        `The record batch size in the append to ${topicPartition} is ${end - at} bytes ` +
          `which exceeds the maximum configured value of ${maxMessageBytes}).`,
      )
    }
    const message = readPartitionMessage(bytes, at, end, topicPartition)
    const magic = messages[0]?.magic ?? message.magic
    if (message.magic !== magic) {
      throw invalid(
        `Batch magic ${message.magic} is not the same as the first batch's magic byte ${magic} ` +
          `in topic partition ${topicPartition}.`,
      )
    }
    messages.push(message)
    at = end
  }
  return messages
}

function readPartitionMessage(
  bytes: Buffer,
  at: number,
  end: number,
  topicPartition: string,
): LegacyMessage {
  try {
    return readMessage(bytes, at, end)
  } catch (error) {
    throw corrupt(`${(error as Error).message} in topic partition ${topicPartition}.`)
  }
}

/**
 * Converts batches to message sets (Kafka 3.9's `RecordsUtil.downConvert`). Headers and control
 * batches are dropped, and so are uncompressed records before `fetchOffset`. If no batch is
 * complete, the result is a partial message, which tells the client to increase its fetch size.
 *
 * @param maxBytes limit for the decompressed size of each batch
 * @throws KafkaError UNSUPPORTED_COMPRESSION_TYPE for zstd; CORRUPT_MESSAGE, INVALID_RECORD;
 *   TooLargeError
 */
export function convertDown(
  batches: Buffer,
  magic: LegacyMagic,
  fetchOffset: number,
  maxBytes = MAX_BUFFERED_BYTES,
): Buffer {
  const sets: Buffer[] = []
  let hasCompleteBatch = false
  for (const at of batchesOf(batches)) {
    hasCompleteBatch = true
    if (isControl(batches, at)) continue
    const format = formatOf(batches, at, magic)
    requireLegacyCodec(format.compression)
    const isCompressed = format.compression !== CompressionType.NONE
    const records = [...recordsOf(batches, at, maxBytes)].filter(
      ({ offset }) => isCompressed || offset >= fetchOffset,
    )
    if (records.length > 0) sets.push(writeMessageSet(format, records))
  }
  return hasCompleteBatch || batches.length === 0 ? Buffer.concat(sets) : partialMessage(batches)
}

/**
 * Like {@link convertDown} for at least one complete batch, but streams the compressed batches, so it
 * handles every batch that Produce accepts.
 */
export async function convertDownAnySize(
  batches: Buffer,
  magic: LegacyMagic,
  fetchOffset: number,
): Promise<Buffer> {
  const sets: Buffer[] = []
  for (const at of batchesOf(batches)) {
    const batch = batchAt(batches, at)
    const format = formatOf(batch, 0, magic)
    const isStreamed =
      format.compression !== CompressionType.NONE &&
      !isControl(batch, 0) &&
      recordsCount(batch, 0) > 0
    sets.push(
      isStreamed ? await streamMessageSet(format, batch) : convertDown(batch, magic, fetchOffset),
    )
  }
  return Buffer.concat(sets)
}

function formatOf(batches: Buffer, at: number, magic: LegacyMagic): MessageSetFormat {
  const compression = compressionType(batches, at) as CompressionType
  return { magic, compression, timestampType: timestampType(batches, at) }
}

function partialMessage(batches: Buffer): Buffer {
  const known = batches.length >= LOG_OVERHEAD ? batchSize(batches, 0) : HEADER_SIZE
  const prefix = Buffer.alloc(LOG_OVERHEAD)
  prefix.writeBigInt64BE(-1n)
  prefix.writeInt32BE(known, LOG_OVERHEAD - 4)
  return prefix
}
