import type { DiskFile } from '../../env/disk/disk.ts'
import { baseOffset, batchSize, lastOffset, nextOffset } from '../../protocol/records/batch.ts'
import { RecordRegion } from '../../protocol/records/record-region.ts'
import { type HeaderSource, scanHeaders } from './batch-scan.ts'
import type { LogSegment } from './segment.ts'

/** Size of one read of headers. The index usually points to the wanted batch, or to the one before it. */
const WINDOW_BYTES = 2 * 1024
/** Limits each scan, because `index.interval.bytes` can be arbitrarily large. */
const MAX_SCANNED_BATCHES = 256

export interface RegionRead {
  readonly segment: LogSegment
  readonly offset: number
  readonly maxBytes: number
  /** As in `RegionRequest`. */
  readonly precedingBytes: number
  /** Returns the exclusive end position in the file. It may have to read the file, so a small read skips it. */
  readonly endPosition: () => number
}

/**
 * Opens the bytes that `readSegment` would return as a region, reading only the batch headers at both ends.
 *
 * @returns undefined unless the range is large, cached and plain, and starts with a complete batch
 * @throws DiskError
 */
export function readRegion(read: RegionRead): RecordRegion | undefined {
  const { segment, offset, maxBytes, precedingBytes } = read
  const { file, offsetIndex, plainBatches } = segment
  const { regions } = file
  const indexed = offsetIndex.lookup(offset).position
  const estimate = Math.min(maxBytes, segment.visibleSize - indexed)
  if (!regions?.isWorthwhile(estimate, precedingBytes)) return undefined
  if (!plainBatches.covers(indexed + estimate, indexed + estimate)) return undefined
  if (!regions.isCached(indexed, estimate)) return undefined

  const endPosition = read.endPosition()
  const headers = cachedReader(file)
  let scanned = 0
  let firstOffset: number | undefined
  const start = scanHeaders(headers, indexed, endPosition, (bytes, at) => {
    if (lastOffset(bytes, at) < offset) return ++scanned < MAX_SCANNED_BATCHES
    firstOffset = baseOffset(bytes, at)
    return false
  })
  const length = Math.min(maxBytes, endPosition - start)
  const end = start + length
  if (firstOffset === undefined || !regions.isWorthwhile(length, precedingBytes)) return undefined
  if (!plainBatches.covers(start, end) || !regions.isCached(start, length)) return undefined

  const lastIndexed = Math.max(start, offsetIndex.positionUpTo(end - 1))
  const endOffset = endOffsetAt(headers, lastIndexed, end, endPosition)
  if (endOffset === undefined || endOffset <= firstOffset) return undefined
  // If another program has shortened the file, a read into a buffer reports that as an error code.
  if (headers.readSync(Buffer.allocUnsafe(1), 0, 1, end - 1) === 0) return undefined
  const region = regions.open(start, length)
  return region && new RecordRegion(region, firstOffset, endOffset)
}

/**
 * Returns the offset after the last batch that is complete at position `end`, if the scan finds it.
 *
 * @param from the position of a batch before `end`
 * @param limit the position up to which the file has complete batches
 */
function endOffsetAt(
  file: HeaderSource,
  from: number,
  end: number,
  limit: number,
): number | undefined {
  let scanned = 0
  let endOffset: number | undefined
  scanHeaders(file, from, limit, (bytes, at, position) => {
    const batchEnd = position + batchSize(bytes, at)
    if (batchEnd < end) return ++scanned < MAX_SCANNED_BATCHES
    // Plain batches have no gaps, so the incomplete batch starts where the previous one ends.
    endOffset = batchEnd === end ? nextOffset(bytes, at) : baseOffset(bytes, at)
    return false
  })
  return endOffset
}

/** Reads through `DiskFile.read`, which notices if the bytes were not cached after all. */
function cachedReader(file: DiskFile): HeaderSource {
  return {
    windowBytes: WINDOW_BYTES,
    readSync(buffer, offset, length, position) {
      let count = 0
      let failure: Error | null = null
      file.read(buffer, offset, length, position, true, (error, bytesRead) => {
        failure = error
        count = bytesRead
      })
      if (failure !== null) throw failure
      return count
    },
  }
}
