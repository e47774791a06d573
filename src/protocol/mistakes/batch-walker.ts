import { crc32 } from '../../env/zlib.ts'
import { COMPRESSION_MASK, HEADER_SIZE, LOG_OVERHEAD, MAGIC_V2 } from '../records/batch.ts'
import { decompress } from '../records/compression.ts'
import { crc32c } from '../records/crc32c.ts'
import { TooLargeError } from '../records/record-error.ts'
import { MAX_ANALYZED_BYTES } from './mistake.ts'
import { integerBytes, Trial, uvarintBytes } from './trial.ts'

const MAGIC_AT = 16
const USED_ATTRIBUTE_BITS = 7
/** The fields between the attributes and the record count. */
const MIDDLE_BYTES = 34

/**
 * Reads record batches up to `end`. The older message formats are skipped.
 *
 * @param mayBeTruncated whether the last batch may be incomplete, as in a Fetch response
 * @throws DecodeError
 */
export function walkBatches(trial: Trial, end: number, mayBeTruncated: boolean): void {
  while (trial.position < end) {
    const start = trial.position
    trial.confirm()
    let size = Number.POSITIVE_INFINITY
    if (end - start > MAGIC_AT) {
      trial.skip(8, 'baseOffset')
      size = LOG_OVERHEAD + trial.integer('batchLength', 4, 'batch')
    }
    const magic = trial.buffer[start + MAGIC_AT]!
    if (size > end - start)
      checkIncomplete(trial, trial.buffer.subarray(start, end), mayBeTruncated)
    if (size > end - start || magic < MAGIC_V2) {
      // Unchecked bytes are no evidence for a correction among them.
      trial.expect(trial.corrections.at(-1)?.path !== 'batchLength')
      break
    }
    if (magic !== MAGIC_V2) trial.fail(`unknown magic value ${magic}`)
    if (size < HEADER_SIZE) trial.fail('the batch length is smaller than the batch header')
    trial.position = start + MAGIC_AT + 1
    walkBatch(trial, start + size)
  }
  trial.position = end
}

/** Fails unless a batch that is shorter than its length may have been truncated. */
function checkIncomplete(trial: Trial, batch: Buffer, mayBeTruncated: boolean): void {
  const hasHeader = batch.length >= HEADER_SIZE
  trial.steps += batch.length >> 4
  const isWhole =
    hasHeader && crc32c(batch.subarray(MAGIC_AT + 5)) === batch.readUInt32BE(MAGIC_AT + 1)
  if (mayBeTruncated && !isWhole) return
  if (!hasHeader) trial.fail('the record batch is incomplete')
  const sizes = `batchLength is ${batch.readInt32BE(8)}, but ${batch.length - LOG_OVERHEAD} bytes follow it`
  trial.fail(isWhole ? `${sizes}, and they match the checksum` : sizes)
}

/** Checks compressed records as they are. Their offsets are not in the frame, so no mistake is tried in them. */
function walkCompressed(trial: Trial, compression: number, count: number, end: number): void {
  const compressed = trial.buffer.subarray(trial.position, end)
  trial.position = end
  const maxBytes = MAX_ANALYZED_BYTES - (trial.steps << 4)
  if (maxBytes <= 0 || (count === 0 && compressed.length === 0)) return
  let cost = maxBytes >> 4
  try {
    const inner = new Trial(decompress(compression, compressed, maxBytes))
    for (let i = 0; i < count; i++) walkRecord(inner, `records[${i}]`, inner.buffer.length, true)
    cost = inner.steps + (inner.buffer.length >> 4)
  } catch (error) {
    if (!(error instanceof TooLargeError))
      trial.fail(`the compressed records are invalid: ${(error as Error).message}`)
  } finally {
    trial.steps += cost
  }
}

/** Reads a batch from its checksum on. */
function walkBatch(trial: Trial, end: number): void {
  const isCrc32 = trial.assumes('crc-32')
  const stored = trial.integer('crc', 4, 'crc', 'batch') >>> 0
  const from = trial.position
  const covered = trial.buffer.subarray(from, end)
  const computed = crc32c(covered)
  trial.steps += covered.length >> 4
  if (isCrc32) trial.correct('crc', from - 4, integerBytes(computed, 4))
  const earlier = trial.corrections.length
  const isIntact = stored === (isCrc32 ? crc32(covered) : computed)
  const attributes = trial.integer('attributes', 2, 'batch')
  trial.expect(attributes >> USED_ATTRIBUTE_BITS === 0)
  const compression = attributes & COMPRESSION_MASK
  const isCompressed = compression !== 0
  // Reversed attributes alone must not hide invalid records as compressed data.
  trial.expect(!isCompressed || trial.corrections.length !== 1 || earlier === 1)
  trial.skip(MIDDLE_BYTES, 'batch header')
  const count = trial.integer('recordsCount', 4, 'batch')
  if (isCompressed) walkCompressed(trial, compression, count, end)
  else for (let i = 0; i < count; i++) walkRecord(trial, `records[${i}]`, end, isIntact && i > 0)
  if (trial.position < end) trial.fail(`${end - trial.position} bytes follow the last record`)
  if (isIntact) return
  // A byte may have been edited after the checksum was computed.
  const corrected = Buffer.from(covered)
  for (const { offset, expected } of trial.corrections.slice(earlier)) {
    expected.copy(corrected, offset - from)
  }
  if (isCrc32 || crc32c(corrected) !== stored) {
    trial.fail(`the batch's checksum is ${stored}, but its CRC-32C is ${computed}`)
  }
}

function walkRecord(trial: Trial, path: string, batchEnd: number, isConfirmed: boolean): void {
  if (trial.position >= batchEnd) trial.fail(`the batch ends before ${path}`)
  if (isConfirmed) trial.confirm()
  const size = varint(trial, path, 'length')
  const end = trial.position + size
  if (size < 0 || end > batchEnd) trial.fail(`${path} has the invalid length ${size}`)
  const skipBytes = (field: string, min: number): void => {
    const length = varint(trial, path, field)
    trial.expect(length >= min)
    trial.position += Math.max(length, 0)
    if (trial.position > end) trial.fail(`${path} does not fit its length of ${size} bytes`)
  }
  trial.skip(1, path)
  varint(trial, path, 'timestampDelta')
  varint(trial, path, 'offsetDelta')
  skipBytes('keyLength', -1)
  skipBytes('valueLength', -1)
  const headers = varint(trial, path, 'headersCount')
  if (headers < 0) trial.fail(`${path} has the invalid header count ${headers}`)
  for (let i = 0; i < headers; i++) {
    skipBytes('headers.keyLength', 0)
    skipBytes('headers.valueLength', -1)
  }
  if (trial.position !== end) trial.fail(`${path} does not fit its length of ${size} bytes`)
}

/** Reads a varint or varlong. Only the low 32 bits are returned, which suffices for lengths. */
function varint(trial: Trial, path: string, field: string): number {
  const isPlain = trial.assumes('no-zigzag', field)
  const at = trial.position
  let raw = 0
  for (let shift = 0, byte = -1; byte < 0; shift += 7) {
    if (shift > 63) trial.fail(`${path}.${field} is a varint of more than 10 bytes`)
    byte = trial.int8(path)
    if (shift < 32) raw |= (byte & 0x7f) << shift
  }
  if (!isPlain) return (raw >>> 1) ^ -(raw & 1)
  trial.correct(`${path}.${field}`, at, uvarintBytes(raw < 0 ? -2 * raw - 1 : 2 * raw))
  return raw
}
