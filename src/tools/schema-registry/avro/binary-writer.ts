import { RangeCopier } from '../../../util/growing-buffer.ts'

const INITIAL_BYTES = 256
/** A varint carries seven bits per byte. */
const MAX_LONG_BYTES = 10

/** Writes the primitives of Avro's binary encoding. The methods return true, for chains of conditions. */
export class BinaryWriter {
  /** The number of bytes written. Lowering it discards the last ones. */
  length = 0
  #buffer = Buffer.allocUnsafe(INITIAL_BYTES)
  readonly #copier = new RangeCopier()

  /** The memory, which is valid up to {@link length}. */
  get buffer(): Buffer {
    return this.#buffer
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.length)
  }

  /** @param value as a number, less than 2^52 in magnitude */
  long(value: number | bigint): true {
    const buffer = this.#reserve(MAX_LONG_BYTES)
    if (typeof value === 'bigint') {
      let left = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n))
      for (; left > 0x7fn; left >>= 7n) buffer[this.length++] = Number(left & 0x7fn) | 0x80
      return this.byte(Number(left))
    }
    let left = value < 0 ? -2 * value - 1 : 2 * value
    for (; left > 0x7f; left = Math.floor(left / 0x80)) buffer[this.length++] = (left & 0x7f) | 0x80
    return this.byte(left)
  }

  byte(value: number): true {
    this.#reserve(1)[this.length++] = value
    return true
  }

  float(value: number, type: 'float' | 'double'): true {
    const buffer = this.#reserve(Float64Array.BYTES_PER_ELEMENT)
    this.length =
      type === 'float'
        ? buffer.writeFloatLE(value, this.length)
        : buffer.writeDoubleLE(value, this.length)
    return true
  }

  /** Returns false for an unpaired surrogate, which UTF-8 cannot represent. */
  string(text: string): boolean {
    return text.isWellFormed() && this.sized(Buffer.from(text))
  }

  sizedRange(bytes: Buffer, start: number, end: number): true {
    this.long(end - start)
    this.length = this.#copier.copy(bytes, start, end, this.#reserve(end - start), this.length)
    return true
  }

  sized(bytes: Buffer): true {
    return this.long(bytes.length) && this.fixed(bytes)
  }

  fixed(bytes: Buffer): true {
    this.#reserve(bytes.length).set(bytes, this.length)
    this.length += bytes.length
    return true
  }

  #reserve(count: number): Buffer {
    const end = this.length + count
    if (end > this.#buffer.length) this.#buffer = Buffer.concat([this.bytes], 2 * end)
    return this.#buffer
  }
}
