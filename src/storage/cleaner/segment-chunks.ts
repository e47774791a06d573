import type { DiskFile } from '../../env/disk/disk.ts'
import { batchSize, HEADER_SIZE, nextBatch } from '../../protocol/records/batch.ts'
import type { LogSegment } from '../segment/segment.ts'

/**
 * Reads a segment in chunks of complete batches, starting at the batch at position `from`. A chunk exceeds
 * `chunkBytes` only for a larger batch, and is valid until the next iteration.
 *
 * @throws Error at an incomplete batch; DiskError
 */
export async function* chunksOf(
  segment: LogSegment,
  from: number,
  chunkBytes: number,
): AsyncGenerator<Buffer> {
  const usualBytes = Math.max(HEADER_SIZE, Math.floor(chunkBytes))
  let buffer = sharedBuffer(usualBytes)
  let position = from
  while (position < segment.visibleSize) {
    const wanted = Math.min(buffer.length, segment.visibleSize - position)
    const length = await read(segment.file, buffer, wanted, position)
    const end = endOfBatches(buffer, length)
    if (end > 0) {
      yield buffer.subarray(0, end)
      position += end
      if (buffer.length > usualBytes) buffer = sharedBuffer(usualBytes)
      continue
    }
    const size = length < HEADER_SIZE ? 0 : batchSize(buffer, 0)
    if (size <= length || size > segment.visibleSize - position) {
      throw new Error(`${segment.file.path} has no whole batch at position ${position}`)
    }
    buffer = sharedBuffer(size)
  }
}

/** Shared memory lets worker threads read a chunk without a copy. */
const sharedBuffer = (bytes: number): Buffer => Buffer.from(new SharedArrayBuffer(bytes))

function endOfBatches(buffer: Buffer, length: number): number {
  let end = 0
  for (;;) {
    const next = nextBatch(buffer, end, length)
    if (next === -1) return end
    end = next
  }
}

function read(file: DiskFile, buffer: Buffer, length: number, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    file.read(buffer, 0, length, position, false, (error, bytesRead) => {
      if (error === null) resolve(bytesRead)
      else reject(error)
    })
  })
}
