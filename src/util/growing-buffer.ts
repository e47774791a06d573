/** `Buffer.copy` has a fixed cost of about 75 ns, in which a loop copies this number of bytes. */
const MIN_NATIVE_COPY = 384
/** A shorter buffer is copied byte by byte. */
const MIN_WHOLE_COPY = 16
const MAX_ESTIMATED_TEXT = 64 * 1024
const WORD_BYTES = 8
const ZERO = 0x30

/** Untouched memory costs nothing, so a buffer of moderate size grows in large steps. */
const growthOf = (size: number): number => size * (size < 4 * 1024 * 1024 ? 8 : 2)

const viewOf = ({ buffer, byteOffset, length }: Buffer): DataView =>
  new DataView(buffer, byteOffset, length)

/** Copies ranges of bytes. It allocates only when the source or the target changes. */
export class RangeCopier {
  #source: Buffer | undefined
  #target: Buffer | undefined
  #sourceView: DataView | undefined
  #targetView: DataView | undefined

  /** @returns the position after the copy */
  copy(source: Buffer, start: number, end: number, target: Buffer, targetStart: number): number {
    if (end - start >= MIN_NATIVE_COPY)
      return targetStart + source.copy(target, targetStart, start, end)
    if (source !== this.#source) {
      this.#source = source
      this.#sourceView = viewOf(source)
    }
    if (target !== this.#target) {
      this.#target = target
      this.#targetView = viewOf(target)
    }
    const sourceView = this.#sourceView!
    const targetView = this.#targetView!
    const shift = targetStart - start
    if (end - start < WORD_BYTES) {
      for (let at = start; at < end; at++) target[at + shift] = source[at]!
      return end + shift
    }
    // Optimized code moves these words without creating a BigInt. The last one can overlap the one before it.
    const last = end - WORD_BYTES
    for (let at = start; at < last; at += WORD_BYTES)
      targetView.setBigInt64(at + shift, sourceView.getBigInt64(at, true), true)
    targetView.setBigInt64(last + shift, sourceView.getBigInt64(last, true), true)
    return end + shift
  }
}

/** Collects bytes in one buffer. */
export class GrowingBuffer {
  /** Valid up to {@link length}. It is replaced when it grows. */
  bytes: Buffer = Buffer.alloc(0)
  length = 0
  readonly #copier = new RangeCopier()

  /** Makes space for a number of further bytes. @returns {@link bytes} */
  reserve(count: number): Buffer {
    if (this.length + count <= this.bytes.length) return this.bytes
    const larger = Buffer.allocUnsafe(Math.max(this.length + count, growthOf(this.bytes.length)))
    this.bytes.copy(larger, 0, 0, this.length)
    this.bytes = larger
    return larger
  }

  append(source: Uint8Array): void {
    const { length } = source
    const bytes = this.reserve(length)
    if (length >= MIN_WHOLE_COPY) bytes.set(source, this.length)
    else for (let i = 0; i < length; i++) bytes[this.length + i] = source[i]!
    this.length += length
  }

  appendRange(source: Buffer, start: number, end: number): void {
    this.length = this.#copier.copy(source, start, end, this.reserve(end - start), this.length)
  }

  appendText(text: string): void {
    const maxBytes = text.length > MAX_ESTIMATED_TEXT ? Buffer.byteLength(text) : 3 * text.length
    this.length += this.reserve(maxBytes).write(text, this.length)
  }

  /** Appends the decimal digits of a safe integer. */
  appendInteger(value: number): void {
    if (value < 0) {
      this.appendText(String(value))
      return
    }
    let digits = 1
    for (let limit = 10; limit <= value; limit *= 10) digits++
    const bytes = this.reserve(digits)
    let rest = value
    for (let at = this.length + digits - 1; at >= this.length; at--) {
      const tens = Math.floor(rest / 10)
      bytes[at] = ZERO + (rest - 10 * tens)
      rest = tens
    }
    this.length += digits
  }

  /** Returns the bytes and empties the buffer. The next append overwrites them. */
  take(): Buffer {
    const bytes = this.bytes.subarray(0, this.length)
    this.length = 0
    return bytes
  }
}
