import type { Duplex } from '../../env/zlib.ts'
import { type Chunks, rechunk } from './codec.ts'
import { corrupt } from './record-error.ts'

/** Chunk size for node:zlib streams. Each chunk costs a round trip to libuv's thread pool. */
export const STREAM_CHUNK_BYTES = 256 * 1024
/** The smallest chunk size that node:zlib accepts. */
export const MIN_CHUNK_BYTES = 64

/** Pipes chunks through a node:zlib stream, with back-pressure. Errors of the source are rethrown. */
export async function* pipeThrough(stream: Duplex, chunks: Chunks): AsyncGenerator<Buffer> {
  const feed = async (): Promise<void> => {
    for await (const chunk of rechunk(chunks, STREAM_CHUNK_BYTES)) {
      await new Promise((resolve) => stream.write(chunk, resolve))
      if (stream.destroyed) return
    }
    stream.end()
  }
  feed().catch((error: Error) => stream.destroy(error))
  yield* stream
}

/**
 * Decompresses bytes with a node:zlib stream.
 *
 * @throws KafkaError CORRUPT_MESSAGE
 */
export async function* decompressThrough(stream: Duplex, bytes: Buffer): AsyncGenerator<Buffer> {
  stream.end(bytes)
  try {
    yield* stream
  } catch (cause) {
    throw corrupt(`Failed to decompress records: ${(cause as Error).message}`)
  }
}

/** Whether a synchronous node:zlib call failed because the output exceeded `maxOutputLength`. */
export function exceedsMaxOutput(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE'
}
