import * as zlib from 'node:zlib'
import { TooLargeError } from './growing-buffer.js'
import { corrupt } from './record-error.js'
import { streamed } from './streamed.js'

/** Deflate can't make more of a byte. */
const GZIP_MAX_RATIO = 1032
const MAX_GZIP_CHUNK_BYTES = 1024 * 1024

/** @param level 1 to 9; zlib's default if left out */
export function compressGzip(bytes: Buffer, level: number | undefined): Buffer {
  return zlib.gzipSync(bytes, { level: level ?? zlib.constants.Z_DEFAULT_COMPRESSION })
}

/**
 * Room for what gzip's last bytes say it comes to, so that zlib is called only once. If they are wrong,
 * it takes a few calls more.
 */
function gzipChunkSize(bytes: Buffer): number {
  const size = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4)
  const likely = Math.min(size + 1, GZIP_MAX_RATIO * bytes.length, MAX_GZIP_CHUNK_BYTES)
  return Math.max(likely, zlib.constants.Z_MIN_CHUNK)
}

/** @throws KafkaError CORRUPT_MESSAGE; TooLargeError when they come to more than `maxBytes` */
export function decompressGzip(bytes: Buffer, maxBytes: number): Buffer {
  try {
    return zlib.gunzipSync(bytes, {
      maxOutputLength: maxBytes,
      chunkSize: gzipChunkSize(bytes),
    })
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
      throw new TooLargeError(maxBytes)
    throw corrupt(`gzip data can't be decompressed: ${(cause as Error).message}`)
  }
}

/** As {@link decompressGzip}, piece by piece and however many bytes they come to. */
export const gzipSlices = (bytes: Buffer): AsyncIterable<Buffer> =>
  streamed(zlib.createGunzip, bytes)
