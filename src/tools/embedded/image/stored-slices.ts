import { batchesOf, batchSize, crc32c, HEADER_SIZE } from '../../../protocol/records/index.ts'

/** The stored bytes of one partition's batches. */
export interface StoredBatches {
  readonly bytes: number
  readonly crc32c: number
  read(): Iterable<Buffer> | AsyncIterable<Buffer>
  /** Returns the error for a problem, which continues a sentence that starts with the file. */
  damaged(problem: string): Error
}

/** Reads stored bytes as buffers of whole batches. Each pass fails at its end if they have changed. */
export const storedSlices = (stored: StoredBatches): AsyncIterable<Buffer> => ({
  [Symbol.asyncIterator]: () => readSlices(stored),
})

async function* readSlices(stored: StoredBatches): AsyncGenerator<Buffer> {
  let [bytes, checksum] = [0, 0]
  let pending: Buffer[] = []
  let [pendingBytes, neededBytes] = [0, HEADER_SIZE]
  for await (const chunk of stored.read()) {
    bytes += chunk.length
    checksum = crc32c(chunk, 0, chunk.length, checksum)
    pending.push(chunk)
    pendingBytes += chunk.length
    if (pendingBytes < neededBytes) continue
    const joined = Buffer.concat(pending)
    let end = 0
    for (const at of batchesOf(joined)) end = at + batchSize(joined, at)
    pending = [joined.subarray(end)]
    pendingBytes = joined.length - end
    neededBytes = pendingBytes < HEADER_SIZE ? HEADER_SIZE : batchSize(joined, end)
    if (neededBytes < HEADER_SIZE || neededBytes > stored.bytes)
      throw stored.damaged('has a batch with an invalid length')
    if (end > 0) yield joined.subarray(0, end)
  }
  if (bytes !== stored.bytes) throw stored.damaged(`has ${bytes} bytes instead of ${stored.bytes}`)
  if (checksum !== stored.crc32c || pendingBytes > 0)
    throw stored.damaged('does not match its checksum')
}
