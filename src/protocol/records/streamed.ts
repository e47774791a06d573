import type { Duplex } from 'node:stream'
import { corrupt } from './record-error.js'

const CHUNK_BYTES = 256 * 1024

/**
 * What one of the streams of node:zlib makes of these bytes, piece by piece.
 *
 * @throws KafkaError CORRUPT_MESSAGE
 */
export async function* streamed(
  create: (options: { readonly chunkSize: number }) => Duplex,
  bytes: Buffer,
): AsyncGenerator<Buffer, void> {
  const codec = create({ chunkSize: CHUNK_BYTES })
  codec.end(bytes)
  try {
    yield* codec
  } catch (cause) {
    throw corrupt(`compressed records can't be decompressed: ${(cause as Error).message}`)
  }
}
