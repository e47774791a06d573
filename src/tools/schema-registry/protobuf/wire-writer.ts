import type { WireType } from '@bufbuild/protobuf/wire'
import { GrowingBuffer } from '../../../util/growing-buffer.ts'

const MAX_VARINT_BYTES = 10
const TWO_TO_32 = 2 ** 32

/** A signed or unsigned 64-bit integer. As a number, it is less than 2^52 in magnitude. */
export type Integer = number | bigint

const lowBitsOf = (value: Integer): number =>
  typeof value === 'number' ? value >>> 0 : Number(BigInt.asUintN(32, value))

const highBitsOf = (value: Integer): number =>
  lowBitsOf(typeof value === 'number' ? Math.floor(value / TWO_TO_32) : value >> 32n)

/** Writes the primitives of Protobuf's wire format. */
export class WireWriter extends GrowingBuffer {
  tag(number: number, wireType: WireType): void {
    this.varint(8 * number + wireType)
  }

  varint(value: Integer): void {
    const bytes = this.reserve(MAX_VARINT_BYTES)
    let low = lowBitsOf(value)
    let high = highBitsOf(value)
    while (high > 0 || low > 0x7f) {
      bytes[this.length++] = (low & 0x7f) | 0x80
      low = ((low >>> 7) | (high << 25)) >>> 0
      high >>>= 7
    }
    bytes[this.length++] = low
  }

  zigZag(value: Integer): void {
    if (typeof value === 'number') this.varint(value < 0 ? -2 * value - 1 : 2 * value)
    else this.varint((value << 1n) ^ (value >> 63n))
  }

  fixed32(value: Integer): void {
    this.length = this.reserve(4).writeUInt32LE(lowBitsOf(value), this.length)
  }

  fixed64(value: Integer): void {
    this.fixed32(value)
    this.fixed32(highBitsOf(value))
  }

  float(value: number): void {
    this.length = this.reserve(4).writeFloatLE(value, this.length)
  }

  double(value: number): void {
    this.length = this.reserve(8).writeDoubleLE(value, this.length)
  }

  sized(bytes: Uint8Array): void {
    this.varint(bytes.length)
    this.append(bytes)
  }

  /** Starts a value whose length is not yet known. @returns the argument of {@link endSized} */
  startSized(): number {
    this.reserve(1)
    return ++this.length
  }

  /** Writes the length before the value, and moves the value if the length has several bytes. */
  endSized(start: number): void {
    const end = this.length
    let extraBytes = 0
    for (let left = end - start; left > 0x7f; left >>>= 7) extraBytes++
    // The varint must not cause a growth, which would discard the bytes after it.
    const bytes = this.reserve(MAX_VARINT_BYTES)
    if (extraBytes > 0) bytes.copyWithin(start + extraBytes, start, end)
    this.length = start - 1
    this.varint(end - start)
    this.length = end + extraBytes
  }

  /** Tests whether only zeros follow a position, which is the encoding of every scalar's default. */
  isZeroFrom(start: number): boolean {
    for (let at = start; at < this.length; at++) if (this.bytes[at] !== 0) return false
    return true
  }
}
