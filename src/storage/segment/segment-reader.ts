import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { batchSize, HEADER_SIZE, lastOffset } from '../../protocol/records/batch.ts'
import type { BufferPool } from '../../util/buffer-pool.ts'
import type { LogSlice } from '../log/log.ts'
import type { LogSegment } from './segment.ts'

/** Bytes to read before the slice if the index does not bound the distance to its first batch. */
const UNKNOWN_GAP_BYTES = 8 * 1024
/** A larger distance is scanned header by header instead of being read with the slice. */
const MAX_GAP_BYTES = 64 * 1024
/** Size of the end of a file that is assumed to be in the page cache. */
const HOT_TAIL_BYTES = 64 * 1024 * 1024
/** Copying this much from the page cache blocks the event loop for less than 1 ms. */
const MAX_SYNC_READ_BYTES = 2 * 1024 * 1024

export interface SegmentRead {
  readonly segment: LogSegment
  readonly offset: number
  readonly maxBytes: number
  /** Exclusive end position in the file. */
  readonly endPosition: number
  readonly minOneBatch: boolean
  /** Whether the segment is no longer active, and so is probably not cached. */
  readonly isOld: boolean
}

class PooledSlice implements LogSlice {
  #buffer: Buffer | undefined
  readonly records: Buffer
  readonly firstEntryIncomplete: boolean
  private readonly pool: BufferPool

  constructor(records: Buffer, firstEntryIncomplete: boolean, buffer: Buffer, pool: BufferPool) {
    this.records = records
    this.firstEntryIncomplete = firstEntryIncomplete
    this.pool = pool
    this.#buffer = buffer
  }

  release(): void {
    if (this.#buffer === undefined) return
    this.pool.release(this.#buffer)
    this.#buffer = undefined
  }
}

/**
 * Reads a slice of a segment, from the first batch that ends at or after the offset. One read, starting at
 * the indexed position, both locates that batch and fetches the slice.
 *
 * @returns undefined if there is no such batch before the end position
 */
export function readSegment(
  pool: BufferPool,
  read: SegmentRead,
): LogSlice | undefined | Promise<LogSlice | undefined> {
  const { segment, offset } = read
  const index = segment.offsetIndex
  let from = index.lookup(offset).position
  let gap = (index.positionAfter(offset) ?? from + UNKNOWN_GAP_BYTES) - from
  if (gap > MAX_GAP_BYTES) {
    from = segment.positionOf(offset)
    gap = 0
  }
  return readFrom(pool, read, from, gap, read.maxBytes)
}

/** Reads a slice of `sliceBytes` that starts at most `gap` bytes after `from`. */
function readFrom(
  pool: BufferPool,
  read: SegmentRead,
  from: number,
  gap: number,
  sliceBytes: number,
): LogSlice | undefined | Promise<LogSlice | undefined> {
  // The caller retries on the segment that replaced this one.
  if (read.segment.isDeleted) return undefined
  const wanted = Math.min(read.endPosition - from, gap + Math.max(sliceBytes, HEADER_SIZE))
  if (wanted < HEADER_SIZE) return undefined
  const buffer = pool.allocate(wanted)
  const isHot =
    !read.isOld &&
    wanted <= MAX_SYNC_READ_BYTES &&
    read.segment.visibleSize - from <= HOT_TAIL_BYTES
  let result: LogSlice | undefined | Promise<LogSlice | undefined>
  let failure: Error | null = null
  let isDone = false
  let settle: (() => void) | undefined
  read.segment.file.read(buffer, 0, wanted, from, isHot, (error, length) => {
    failure = error ?? (length < wanted ? shortRead(read.segment, from + length) : null)
    if (failure === null) {
      try {
        result = slice(pool, read, from, buffer, length, sliceBytes)
      } catch (corruption) {
        failure = corruption as Error
      }
    } else pool.release(buffer)
    isDone = true
    settle?.()
  })
  if (isDone) {
    if (failure !== null) throw failure
    return result
  }
  return new Promise((resolve, reject) => {
    settle = () => {
      if (failure !== null) reject(failure)
      else resolve(result)
    }
  })
}

/**
 * Extracts the slice from the buffer, or reads again if the buffer does not contain all of it.
 *
 * @throws KafkaError CORRUPT_MESSAGE
 */
function slice(
  pool: BufferPool,
  read: SegmentRead,
  from: number,
  buffer: Buffer,
  length: number,
  sliceBytes: number,
): LogSlice | undefined | Promise<LogSlice | undefined> {
  let at = 0
  while (length - at >= HEADER_SIZE && lastOffset(buffer, at) < read.offset) {
    const size = batchSize(buffer, at)
    if (size < HEADER_SIZE) throw corrupt(pool, buffer, size)
    at += size
  }
  const position = from + at
  if (length - at < HEADER_SIZE) {
    // The gap was larger than estimated. Each attempt advances by at least one batch.
    pool.release(buffer)
    if (at === 0) return undefined
    return readFrom(pool, read, position, UNKNOWN_GAP_BYTES, sliceBytes)
  }
  const firstBytes = batchSize(buffer, at)
  if (firstBytes < HEADER_SIZE) throw corrupt(pool, buffer, firstBytes)
  const allowed = read.minOneBatch ? Math.max(read.maxBytes, firstBytes) : read.maxBytes
  const bytes = Math.min(allowed, read.endPosition - position)
  if (bytes > length - at) {
    pool.release(buffer)
    return readFrom(pool, read, position, 0, bytes)
  }
  return new PooledSlice(buffer.subarray(at, at + bytes), allowed < firstBytes, buffer, pool)
}

function corrupt(pool: BufferPool, buffer: Buffer, size: number): KafkaError {
  pool.release(buffer)
  return new KafkaError(
    ErrorCode.CORRUPT_MESSAGE,
    `The log contains a batch with an invalid size of ${size} bytes`,
  )
}

function shortRead({ baseOffset, visibleSize }: LogSegment, position: number): KafkaError {
  return new KafkaError(
    ErrorCode.CORRUPT_MESSAGE,
    `Segment ${baseOffset} should have ${visibleSize} bytes, but has no data at position ${position}`,
  )
}
