import portable from 'crc-32'
import { Gunzip, type GzipOptions, gzipSync as gzip, Inflate } from 'fflate'
import type * as Node from '../zlib.ts'
import { unavailable } from './unavailable.ts'

const DEFAULT_LEVEL = 6
/** The output limit is checked after each piece of input, which expands to at most 4 MiB. */
const PIECE_BYTES = 4096

const missing = unavailable('Streaming gzip for very large batches')

export const createGzip: typeof Node.createGzip = missing
export const createGunzip: typeof Node.createGunzip = missing
export const nativeCrc32c: typeof Node.nativeCrc32c = undefined

export const crc32: typeof Node.crc32 = (bytes, previous = 0) => portable.buf(bytes, previous) >>> 0

export const gzipSync: typeof Node.gzipSync = (bytes, { level }) =>
  Buffer.from(gzip(bytes, { level: level < 0 ? DEFAULT_LEVEL : level, mtime: 0 } as GzipOptions))

export const gunzipSync: typeof Node.gunzipSync = (bytes, options) => expand(Gunzip, bytes, options)

export const inflateRawSync: typeof Node.inflateRawSync = (bytes, options) =>
  expand(Inflate, bytes, options)

function expand(
  Stream: new (onData: (part: Uint8Array) => void) => Gunzip | Inflate,
  bytes: Buffer,
  options?: { maxOutputLength: number },
): Buffer {
  const parts: Uint8Array[] = []
  let length = 0
  const stream = new Stream((part) => {
    parts.push(part)
    length += part.length
    if (options === undefined || length <= options.maxOutputLength) return
    const error = new RangeError(`The output exceeds ${options.maxOutputLength} bytes`)
    throw Object.assign(error, { code: 'ERR_BUFFER_TOO_LARGE' })
  })
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    stream.push(bytes.subarray(at, at + PIECE_BYTES), at + PIECE_BYTES >= bytes.length)
  }
  return Buffer.concat(parts)
}
