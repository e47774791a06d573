import { SIZE_BYTES } from '../../protocol/big-endian.ts'

/** The size of the smallest response. */
const MIN_FRAME_BYTES = 4

export interface SplitFrame {
  /** The frame without its size prefix, truncated at the first gap or at the size limit. */
  readonly bytes: Buffer
  readonly length: number
  /** The times of the first and last byte. */
  readonly fromMs: number
  readonly untilMs: number
}

/** Adds the size prefix, which a `FrameListener` expects on responses. */
export function sized({ bytes, length }: SplitFrame): readonly Buffer[] {
  const size = Buffer.alloc(SIZE_BYTES)
  size.writeInt32BE(length)
  return [Buffer.concat([size, bytes])]
}

/**
 * Splits one direction of a connection into frames, tolerating gaps. Within a frame, the size prefix locates
 * the next one. Otherwise, it resynchronizes at the next packet that looks like the start of a frame.
 */
export class FrameSplitter {
  #isSynchronized = false
  readonly #size = Buffer.alloc(SIZE_BYTES)
  #sizeBytes = 0
  #length = 0
  #seen = 0
  #hasGap = false
  #pieces: Buffer[] = []
  #kept = 0
  #fromMs = 0
  private readonly isFrameStart: (bytes: Buffer) => boolean
  private readonly maxBytes: number
  private readonly onFrame: (frame: SplitFrame) => void

  /**
   * @param isFrameStart whether bytes look like the start of a frame, including its size prefix
   * @param maxBytes the maximum number of bytes retained per frame
   */
  constructor(
    isFrameStart: (bytes: Buffer) => boolean,
    maxBytes: number,
    onFrame: (frame: SplitFrame) => void,
  ) {
    this.isFrameStart = isFrameStart
    this.maxBytes = maxBytes
    this.onFrame = onFrame
  }

  /** The incomplete frame received so far, with its size prefix; empty between frames. */
  get unfinished(): Buffer {
    return Buffer.concat([this.#size.subarray(0, this.#sizeBytes), ...this.#pieces])
  }

  /** The number of bytes received of the incomplete frame, including those that are not retained. */
  get unfinishedBytes(): number {
    return this.#isSynchronized ? this.#sizeBytes + this.#seen : 0
  }

  data(bytes: Buffer, atMs: number): void {
    if (!this.#isSynchronized) {
      if (!this.isFrameStart(bytes)) return
      this.#restart()
    }
    let rest = bytes
    while (rest.length > 0 && this.#isSynchronized) rest = this.#take(rest, atMs)
  }

  /** Skips `length` missing bytes. */
  gap(length: number): void {
    if (!this.#isSynchronized) return
    const isInFrame = this.#sizeBytes === SIZE_BYTES
    const left = this.#length - this.#seen
    this.#hasGap = true
    if (isInFrame && length < left) {
      this.#seen += length
      return
    }
    if (isInFrame) this.#complete(this.#fromMs)
    if (!isInFrame || length > left) this.#isSynchronized = false
  }

  /** @returns the unconsumed bytes */
  #take(bytes: Buffer, atMs: number): Buffer {
    if (this.#sizeBytes < SIZE_BYTES) {
      if (this.#sizeBytes === 0) this.#fromMs = atMs
      const copied = bytes.copy(this.#size, this.#sizeBytes)
      this.#sizeBytes += copied
      if (this.#sizeBytes === SIZE_BYTES) {
        this.#length = this.#size.readInt32BE(0)
        if (this.#length < MIN_FRAME_BYTES) this.#isSynchronized = false
      }
      return bytes.subarray(copied)
    }
    const taken = bytes.subarray(0, this.#length - this.#seen)
    this.#seen += taken.length
    if (!this.#hasGap && this.#kept < this.maxBytes) {
      const piece = taken.subarray(0, this.maxBytes - this.#kept)
      // Copy, because the caller reuses its buffer.
      this.#pieces.push(Buffer.from(piece))
      this.#kept += piece.length
    }
    if (this.#seen === this.#length) this.#complete(atMs)
    return bytes.subarray(taken.length)
  }

  #complete(untilMs: number): void {
    const bytes = Buffer.concat(this.#pieces)
    const frame = { bytes, length: this.#length, fromMs: this.#fromMs, untilMs }
    this.#restart()
    if (bytes.length >= MIN_FRAME_BYTES) this.onFrame(frame)
  }

  #restart(): void {
    this.#isSynchronized = true
    this.#sizeBytes = 0
    this.#seen = 0
    this.#hasGap = false
    this.#pieces = []
    this.#kept = 0
  }
}
