import { readInt32, SIZE_BYTES } from '../protocol/big-endian.ts'
import { looksLikeToken } from '../protocol/mistakes/credentials.ts'
import type { BufferPool } from '../util/buffer-pool.ts'
import { foreignProtocol } from './foreign-protocol.ts'

/** An incomplete frame's buffer is this many times the bytes received, and at least `MIN_PARTIAL_BYTES`. */
const GROWTH = 4
const MIN_PARTIAL_BYTES = 256

const NOTHING = Buffer.alloc(0)

/** An invalid frame size. The connection must be closed. */
export class FrameError extends Error {
  /** A copy of the received bytes, starting at the invalid size. */
  readonly bytes: Buffer

  constructor(message: string, bytes: Buffer) {
    super(message)
    this.bytes = bytes
    this.name = 'FrameError'
  }
}

/**
 * Splits a byte stream into frames, each with a four-byte size prefix. Memory for an incomplete frame grows with the
 * bytes received and not with the declared size, unless {@link reserve} is called.
 */
export class FrameReader {
  /** The buffer of the incomplete frame, including its size prefix. */
  #partial: Buffer = NOTHING
  /** Bytes of that frame received so far. */
  #receivedBytes = 0
  /** Total bytes of that frame, including the prefix; 4 until the size is known. */
  #totalBytes = SIZE_BYTES
  maxFrameBytes: number
  private readonly memory: BufferPool | undefined

  /**
   * @param maxFrameBytes larger frames are rejected; may change between frames
   * @param memory the pool that all frames are copied to; without it, a frame within one chunk is a view of the
   * chunk
   */
  constructor(maxFrameBytes: number, memory?: BufferPool) {
    this.maxFrameBytes = maxFrameBytes
    this.memory = memory
  }

  /** The size of the incomplete frame without its prefix; 0 if there is none or the size is still unknown. */
  get expectedBytes(): number {
    return this.#totalBytes - SIZE_BYTES
  }

  /** The received bytes of the incomplete frame, with its size prefix. */
  get unfinished(): Buffer {
    return this.#partial.subarray(0, this.#receivedBytes)
  }

  /** Allocates memory for the whole incomplete frame. */
  reserve(): void {
    if (this.expectedBytes > 0 && this.#partial.length < this.#totalBytes)
      this.#grow(this.#totalBytes)
  }

  /**
   * Consumes the next chunk of the stream, and calls `onFrame` for each frame that it completes.
   *
   * @throws FrameError
   */
  push(chunk: Buffer, onFrame: (frame: Buffer) => void): void {
    let at = this.#receivedBytes > 0 ? this.#complete(chunk, onFrame) : 0
    while (chunk.length - at >= SIZE_BYTES) {
      const end = at + SIZE_BYTES + this.#sizeAt(chunk, at)
      if (end > chunk.length) {
        this.#totalBytes = end - at
        break
      }
      onFrame(this.#frameIn(chunk, at + SIZE_BYTES, end))
      at = end
    }
    if (at < chunk.length) this.#append(chunk, at, chunk.length)
  }

  /** Appends to the incomplete frame, and returns the number of bytes consumed. */
  #complete(chunk: Buffer, onFrame: (frame: Buffer) => void): number {
    let at = 0
    if (this.#receivedBytes < SIZE_BYTES) {
      at = Math.min(SIZE_BYTES - this.#receivedBytes, chunk.length)
      this.#append(chunk, 0, at)
      if (this.#receivedBytes < SIZE_BYTES) return at
      this.#totalBytes = SIZE_BYTES + this.#sizeAt(this.#partial, 0)
    }
    const end = Math.min(chunk.length, at + this.#totalBytes - this.#receivedBytes)
    this.#append(chunk, at, end)
    if (this.#receivedBytes === this.#totalBytes) onFrame(this.#take())
    return end
  }

  #frameIn(chunk: Buffer, from: number, to: number): Buffer {
    if (this.memory === undefined) return chunk.subarray(from, to)
    const frame = this.memory.allocate(to - from)
    chunk.copy(frame, 0, from, to)
    return frame
  }

  #append(chunk: Buffer, from: number, to: number): void {
    const received = this.#receivedBytes + to - from
    if (received > this.#partial.length) {
      this.#grow(Math.min(this.#totalBytes, Math.max(GROWTH * received, MIN_PARTIAL_BYTES)))
    }
    chunk.copy(this.#partial, this.#receivedBytes, from, to)
    this.#receivedBytes = received
  }

  #grow(bytes: number): void {
    const smaller = this.#partial
    this.#partial = this.memory?.allocate(bytes) ?? Buffer.allocUnsafe(bytes)
    smaller.copy(this.#partial, 0, 0, this.#receivedBytes)
    this.memory?.release(smaller)
  }

  /** Removes the completed frame and returns it without its size prefix. */
  #take(): Buffer {
    const whole = this.#partial
    this.#partial = NOTHING
    this.#receivedBytes = 0
    this.#totalBytes = SIZE_BYTES
    return whole.subarray(SIZE_BYTES)
  }

  #sizeAt(bytes: Buffer, at: number): number {
    const size = readInt32(bytes, at)
    if (size < 0 || size > this.maxFrameBytes) {
      const invalidSize = looksLikeToken(bytes.subarray(at))
        ? 'a raw SASL token has no size prefix'
        : `Invalid receive (size = ${size}, expected 0 to ${this.maxFrameBytes})`
      const reason = foreignProtocol(bytes.subarray(at, at + SIZE_BYTES)) ?? invalidSize
      throw new FrameError(reason, Buffer.from(bytes.subarray(at)))
    }
    return size
  }
}
