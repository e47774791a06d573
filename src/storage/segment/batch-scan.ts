import type { DiskFile } from '../../env/disk/disk.ts'
import { batchSize, HEADER_SIZE } from '../../protocol/records/batch.ts'

const HEADERS_BYTES = 16 * 1024
const BATCHES_BYTES = 1024 * 1024

/**
 * Called for each batch, which is at `at` in the buffer and at `position` in the file.
 *
 * @returns whether to continue
 */
export type BatchVisitor = (bytes: Buffer, at: number, position: number) => boolean

/** A file from which headers are read. */
export interface HeaderSource extends Pick<DiskFile, 'readSync'> {
  /** The size of each read (default: 16 KB). */
  readonly windowBytes?: number
}

/**
 * Visits the batch headers between two file positions, synchronously, so the range should be short. A batch
 * must start at `from`.
 *
 * @returns the position of the first batch that was rejected or is incomplete
 */
export function scanHeaders(
  file: HeaderSource,
  from: number,
  to: number,
  visit: BatchVisitor,
): number {
  let window = Buffer.alloc(0)
  let windowAt = 0
  let position = from
  while (to - position >= HEADER_SIZE) {
    if (position + HEADER_SIZE > windowAt + window.length) {
      window = Buffer.allocUnsafe(Math.min(file.windowBytes ?? HEADERS_BYTES, to - position))
      window = window.subarray(0, file.readSync(window, 0, window.length, position))
      windowAt = position
      if (window.length < HEADER_SIZE) break
    }
    const at = position - windowAt
    const size = batchSize(window, at)
    if (size < HEADER_SIZE || position + size > to) break
    if (!visit(window, at, position)) break
    position += size
  }
  return position
}

/**
 * Visits the complete batches between two file positions, yielding after each read.
 *
 * @returns the position of the first batch that was rejected or is incomplete
 */
export function* scanBatches(
  file: DiskFile,
  from: number,
  to: number,
  visit: BatchVisitor,
): Generator<void, number> {
  let buffer = Buffer.allocUnsafe(Math.min(BATCHES_BYTES, Math.max(HEADER_SIZE, to - from)))
  let position = from
  while (to - position >= HEADER_SIZE) {
    const length = file.readSync(buffer, 0, Math.min(buffer.length, to - position), position)
    let at = 0
    let size = 0
    while (length - at >= HEADER_SIZE) {
      size = batchSize(buffer, at)
      if (size < HEADER_SIZE || position + size > to) return position
      if (at + size > length) break
      if (!visit(buffer, at, position)) return position
      at += size
      position += size
    }
    if (at === 0) {
      if (size <= buffer.length) return position
      buffer = Buffer.allocUnsafe(size)
    }
    yield
  }
  return position
}
