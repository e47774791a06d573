import zlib from 'node:zlib'
import { RUNTIME } from './process/runtime.ts'
import type { Duplex } from './zlib.ts'

/** The undocumented members with which Node implements `gunzipSync` and `zstdDecompressSync`. */
interface ZlibStream extends Duplex {
  readonly _handle?: {
    writeSync?(
      flush: number,
      input: Buffer,
      inputOffset: number,
      inputBytes: number,
      output: Buffer,
      outputOffset: number,
      outputBytes: number,
    ): void
  }
  /** The unused output bytes and the unread input bytes of the last write. */
  readonly _writeState?: Uint32Array
  readonly _finishFlushFlag?: number
  reset(): void
}

/**
 * Decompresses a whole input into `output`, and returns the size of the result.
 *
 * @returns undefined if the caller must use the documented function, which reports the errors: the input is invalid
 *   or has trailing bytes, the result fills `output`, or the runtime cannot reuse a context
 */
export type DecompressInto = (input: Buffer, output: Buffer) => number | undefined

/** The streams' own output buffers are unused. */
const OPTIONS = { chunkSize: 64 }

export const gunzipInto: DecompressInto = reusingContext(() => zlib.createGunzip(OPTIONS), true)

/** Takes exactly one complete frame, after which libzstd is ready for the next one. */
export const zstdDecompressInto: DecompressInto = reusingContext(
  () => zlib.createZstdDecompress(OPTIONS),
  false,
)

/** Keeps one native context. Creating and collecting one takes longer than decompressing 16 KB. */
export function reusingContext(create: () => Duplex, needsReset: boolean): DecompressInto {
  let isSupported = RUNTIME === 'Node'
  let idle: ZlibStream | undefined
  return (input, output) => {
    if (!isSupported) return undefined
    const stream = idle ?? (create().on('error', () => {}) as ZlibStream)
    idle = undefined
    const { _handle: handle, _writeState: state, _finishFlushFlag: finish } = stream
    if (handle?.writeSync === undefined || state?.length !== 2 || finish === undefined) {
      isSupported = false
      stream.destroy()
      return undefined
    }
    // An error destroys the stream.
    handle.writeSync(finish, input, 0, input.length, output, 0, output.length)
    const unusedBytes = state[0]!
    if (stream.destroyed || unusedBytes === 0 || state[1] !== 0) {
      stream.destroy()
      return undefined
    }
    if (needsReset) stream.reset()
    idle = stream
    return output.length - unusedBytes
  }
}
