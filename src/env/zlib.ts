import zlib from 'node:zlib'

export type { Duplex } from 'node:stream'
export {
  constants,
  createGunzip,
  createGzip,
  createZstdCompress,
  createZstdDecompress,
  zstdCompressSync,
  zstdDecompressSync,
} from 'node:zlib'

/** Computes an unsigned CRC-32 (ISO 3309, as in zip files), which continues from `previous`. */
export const crc32: (bytes: Uint8Array, previous?: number) => number = zlib.crc32

/** Computes an unsigned CRC-32C, which continues from `previous`. */
type Crc32c = (bytes: Uint8Array, previous?: number) => number

/** Undefined in Bun and Deno. `@types/node` does not declare it. */
export const nativeCrc32c: Crc32c | undefined = (zlib as { crc32c?: Crc32c }).crc32c

/** @param options a `level` of -1 selects the default */
export const gzipSync: (bytes: Buffer, options: { level: number }) => Buffer = zlib.gzipSync

/** @throws Error with the code ERR_BUFFER_TOO_LARGE if the output exceeds `maxOutputLength` */
export const gunzipSync: (
  bytes: Buffer,
  options?: { maxOutputLength: number; chunkSize: number },
) => Buffer = zlib.gunzipSync

/** @throws Error as {@link gunzipSync} */
export const inflateRawSync: (bytes: Buffer, options?: { maxOutputLength: number }) => Buffer =
  zlib.inflateRawSync
