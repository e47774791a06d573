import { createHash } from '../../env/crypto.ts'
import {
  ContentReader,
  type RecordOutline,
  scanRecords,
} from '../../protocol/records/record-scan.ts'

/** The MD5 hash of a key that is not held in memory. */
export class KeyDigest {
  /** Makes a digest usable where a key's length is the default end position. */
  readonly length = 0
  readonly md5: Buffer

  constructor(md5: Buffer) {
    this.md5 = md5
  }
}

/** Bytes that contain a key, or the key's digest. */
export type Key = Uint8Array | KeyDigest

/** Yields each record of a large batch with the digest of its key, in bounded memory. */
export async function* scanKeys(batch: Buffer): AsyncGenerator<[RecordOutline, KeyDigest]> {
  const content = new ContentReader(batch)
  try {
    for await (const page of scanRecords(batch)) {
      for (const record of page) {
        const hash = createHash('md5')
        const { keyStart, keySize } = record
        for await (const chunk of content.range(keyStart, keyStart + keySize)) hash.update(chunk)
        yield [record, new KeyDigest(hash.digest())]
      }
    }
  } finally {
    await content.close()
  }
}

const BLOCK_BYTES = 64
const LENGTH_AT = BLOCK_BYTES - 8
const SINES = Int32Array.from({ length: 64 }, (_, i) => Math.abs(Math.sin(i + 1)) * 2 ** 32)

/** MD5 (RFC 1321) for keys. `node:crypto` is ten times slower on short input. */
export class KeyHash {
  /** The last computed hash. */
  readonly words = new Int32Array(4)
  readonly #block = new Int32Array(BLOCK_BYTES / 4)
  readonly #bytes = new Uint8Array(this.#block.buffer)

  /** Hashes the bytes from `start` to `end`. */
  take(bytes: Key, start: number, end: number): void {
    const { words } = this
    if (bytes instanceof KeyDigest) {
      for (let i = 0; i < words.length; i++) words[i] = bytes.md5.readInt32LE(4 * i)
      return
    }
    words[0] = 0x67452301
    words[1] = 0xefcdab89
    words[2] = 0x98badcfe
    words[3] = 0x10325476
    let at = start
    for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
      this.#copy(bytes, at, BLOCK_BYTES)
      this.#mix()
    }
    const left = end - at
    this.#block.fill(0)
    this.#copy(bytes, at, left)
    this.#bytes[left] = 0x80
    if (left >= LENGTH_AT) {
      this.#mix()
      this.#block.fill(0)
    }
    this.#block[14] = (end - start) << 3
    this.#block[15] = (end - start) >>> 29
    this.#mix()
  }

  #copy(bytes: Uint8Array, at: number, length: number): void {
    for (let i = 0; i < length; i++) this.#bytes[i] = bytes[at + i]!
  }

  #mix(): void {
    const { words } = this
    const block = this.#block
    let a = words[0]!
    let b = words[1]!
    let c = words[2]!
    let d = words[3]!
    for (let i = 0; i < 16; i += 4) {
      a = rotateAdd(a + ((b & c) | (~b & d)) + block[i]! + SINES[i]!, 7, b)
      d = rotateAdd(d + ((a & b) | (~a & c)) + block[i + 1]! + SINES[i + 1]!, 12, a)
      c = rotateAdd(c + ((d & a) | (~d & b)) + block[i + 2]! + SINES[i + 2]!, 17, d)
      b = rotateAdd(b + ((c & d) | (~c & a)) + block[i + 3]! + SINES[i + 3]!, 22, c)
    }
    for (let i = 16; i < 32; i += 4) {
      a = rotateAdd(a + ((b & d) | (c & ~d)) + block[(5 * i + 1) & 15]! + SINES[i]!, 5, b)
      d = rotateAdd(d + ((a & c) | (b & ~c)) + block[(5 * i + 6) & 15]! + SINES[i + 1]!, 9, a)
      c = rotateAdd(c + ((d & b) | (a & ~b)) + block[(5 * i + 11) & 15]! + SINES[i + 2]!, 14, d)
      b = rotateAdd(b + ((c & a) | (d & ~a)) + block[(5 * i) & 15]! + SINES[i + 3]!, 20, c)
    }
    for (let i = 32; i < 48; i += 4) {
      a = rotateAdd(a + (b ^ c ^ d) + block[(3 * i + 5) & 15]! + SINES[i]!, 4, b)
      d = rotateAdd(d + (a ^ b ^ c) + block[(3 * i + 8) & 15]! + SINES[i + 1]!, 11, a)
      c = rotateAdd(c + (d ^ a ^ b) + block[(3 * i + 11) & 15]! + SINES[i + 2]!, 16, d)
      b = rotateAdd(b + (c ^ d ^ a) + block[(3 * i + 14) & 15]! + SINES[i + 3]!, 23, c)
    }
    for (let i = 48; i < 64; i += 4) {
      a = rotateAdd(a + (c ^ (b | ~d)) + block[(7 * i) & 15]! + SINES[i]!, 6, b)
      d = rotateAdd(d + (b ^ (a | ~c)) + block[(7 * i + 7) & 15]! + SINES[i + 1]!, 10, a)
      c = rotateAdd(c + (a ^ (d | ~b)) + block[(7 * i + 14) & 15]! + SINES[i + 2]!, 15, d)
      b = rotateAdd(b + (d ^ (c | ~a)) + block[(7 * i + 5) & 15]! + SINES[i + 3]!, 21, c)
    }
    words[0]! += a
    words[1]! += b
    words[2]! += c
    words[3]! += d
  }
}

/** Rotates `sum` to the left and adds `word`. */
function rotateAdd(sum: number, bits: number, word: number): number {
  return (word + ((sum << bits) | ((sum | 0) >>> (32 - bits)))) | 0
}
