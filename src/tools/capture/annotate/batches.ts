import {
  COMPRESSION_MASK,
  CONTROL_MASK,
  computeChecksum,
  DELETE_HORIZON_MASK,
  HEADER_SIZE,
  incrementSequence,
  LOG_OVERHEAD,
  MAGIC_V2,
  TIMESTAMP_TYPE_MASK,
  TRANSACTIONAL_MASK,
} from '../../../protocol/records/batch.ts'
import { COMPRESSION_NAMES } from '../../../protocol/records/compression.ts'
import { type AnnotatingReader, LIMIT_REASON } from './annotating-reader.ts'
import type { BatchOutline, RecordsContent } from './content.ts'
import { annotateMessage, MIN_MESSAGE_BYTES } from './message-set.ts'
import { annotateRecords } from './records.ts'

/** The magic byte and the size have the same positions in all formats. */
const MAGIC_AT = 16
const SIZE_AT = 8

const UNUSED_MASK = 0xff80

/** Annotates a sequence of record batches and legacy messages (magic 0 and 1). */
export function annotateBatches(
  reader: AnnotatingReader,
  { topic, mayBeTruncated }: RecordsContent,
): void {
  for (let index = 0; reader.remaining > 0; index++) {
    const { position: start, remaining } = reader
    if (reader.context.annotations <= 0) {
      reader.within(remaining, () => reader.omit(`batches[${index}]`, LIMIT_REASON))
      return
    }
    const size =
      remaining < LOG_OVERHEAD ? 0 : LOG_OVERHEAD + reader.bytes.readInt32BE(start + SIZE_AT)
    const isTruncated = remaining < LOG_OVERHEAD || size > remaining
    reader.truncationReason =
      isTruncated && mayBeTruncated ? truncationNote(size, remaining) : undefined
    const magic = remaining > MAGIC_AT ? reader.bytes.readInt8(start + MAGIC_AT) : MAGIC_V2
    // With an invalid size, the next batch cannot be located.
    const length = isTruncated || size < MIN_MESSAGE_BYTES ? remaining : size
    reader.within(length, () => {
      if (magic === 0 || magic === 1) annotateMessage(reader, `messages[${index}]`, topic)
      else annotateBatch(reader, `batches[${index}]`, topic)
    })
  }
}

function truncationNote(size: number, left: number): string {
  const part = size === 0 ? `${left} bytes` : `${left} of ${size} bytes`
  return `the batch is truncated: only ${part} are present. A Fetch response may end within a batch, which the client discards and fetches again`
}

function annotateBatch(reader: AnnotatingReader, path: string, topic: string | undefined): void {
  const start = reader.position
  const whole = reader.remaining
  const baseOffset = BigInt(reader.int64(`${path}.baseOffset`))
  const length = reader.int32(`${path}.batchLength`, () => 'bytes that follow')
  if (length < HEADER_SIZE - LOG_OVERHEAD) {
    reader.reject(`the batch length ${length} is smaller than the batch header`)
  }
  if (length > reader.remaining && reader.truncationReason === undefined) {
    reader.reject(`the batch length is ${length}, but only ${reader.remaining} bytes remain`)
  }
  reader.int32(`${path}.partitionLeaderEpoch`)
  const magic = reader.int8(`${path}.magic`, () => 'record format version')
  if (magic !== MAGIC_V2) reader.reject(`unknown magic value ${magic}`)
  const isComplete = length + LOG_OVERHEAD === whole
  reader.uint32(`${path}.crc`, (crc) =>
    isComplete ? checksumNote(crc, reader.bytes, start) : undefined,
  )
  const attributes = reader.int16(`${path}.attributes`, attributesNote)
  const lastOffsetDelta = reader.int32(
    `${path}.lastOffsetDelta`,
    (delta) => `the last offset is ${baseOffset + BigInt(delta)}`,
  )
  const baseTimestamp = BigInt(reader.int64(`${path}.baseTimestamp`))
  const maxTimestamp = BigInt(reader.int64(`${path}.maxTimestamp`))
  const producerId = reader.int64(`${path}.producerId`, (id) =>
    id === -1 ? 'no producer id' : undefined,
  )
  reader.int16(`${path}.producerEpoch`)
  const isControl = (attributes & CONTROL_MASK) !== 0
  // Brokers write markers and transactional offsets without sequence numbers.
  const hasSequence = producerId >= 0 && !isControl && topic !== '__consumer_offsets'
  reader.int32(`${path}.baseSequence`, (sequence) =>
    hasSequence ? sequenceNote(sequence, lastOffsetDelta) : undefined,
  )
  const count = reader.int32(`${path}.recordsCount`, (count) =>
    countNote(count, baseOffset, lastOffsetDelta),
  )
  if (count < 0) reader.reject(`invalid record count ${count}`)
  const batch: BatchOutline = {
    baseOffset,
    lastOffsetDelta,
    baseTimestamp,
    appendTime: (attributes & TIMESTAMP_TYPE_MASK) === 0 ? undefined : maxTimestamp,
    count,
    isControl,
    topic,
  }
  const compression = attributes & COMPRESSION_MASK
  if (compression === 0) {
    annotateRecords(reader, `${path}.`, batch)
  } else {
    if (reader.truncationReason !== undefined)
      reader.omit(`${path}.records`, reader.truncationReason)
    reader.data(`${path}.records`, reader.remaining, { kind: 'compressed', compression, batch })
  }
}

function sequenceNote(baseSequence: number, lastOffsetDelta: number): string | undefined {
  const overflow = 'the sequence number after 2147483647 is 0'
  if (baseSequence < 0)
    return `invalid: brokers reject a negative sequence with INVALID_RECORD; ${overflow}`
  const next = incrementSequence(baseSequence, Math.max(0, lastOffsetDelta + 1))
  return next < baseSequence ? `the next batch starts at ${next}: ${overflow}` : undefined
}

/** Explains a batch that has fewer records than offsets. */
function countNote(count: number, baseOffset: bigint, lastOffsetDelta: number): string | undefined {
  if (count < 0 || count > lastOffsetDelta) return undefined
  const reason =
    count === 0
      ? "empty: valid only after compaction, which retains the header of a producer's last batch"
      : 'fewer records than offsets: invalid in a Produce request, and otherwise the result of compaction'
  return `${reason}. A consumer continues at offset ${baseOffset + BigInt(lastOffsetDelta) + 1n}`
}

function checksumNote(crc: number, bytes: Buffer, start: number): string {
  const computed = computeChecksum(bytes, start)
  if (crc === computed) return 'valid: CRC-32C of the rest of the batch'
  return `invalid: the CRC-32C of the rest of the batch is ${computed}`
}

function attributesNote(attributes: number): string {
  const flag = (mask: number, set: string, unset: string) => (attributes & mask ? set : unset)
  const compression = attributes & COMPRESSION_MASK
  const notes = [
    `bits 0-2: compression ${COMPRESSION_NAMES[compression] ?? `${compression} (unknown)`}`,
    `bit 3: ${flag(TIMESTAMP_TYPE_MASK, 'LogAppendTime', 'CreateTime')}`,
    `bit 4: ${flag(TRANSACTIONAL_MASK, 'transactional', 'not transactional')}`,
    `bit 5: ${flag(CONTROL_MASK, 'control records', 'no control records')}`,
    `bit 6: ${flag(DELETE_HORIZON_MASK, 'baseTimestamp is a delete horizon', 'no delete horizon')}`,
  ]
  if ((attributes & UNUSED_MASK) !== 0) notes.push('bits 7-15: should be 0')
  return notes.join('; ')
}
