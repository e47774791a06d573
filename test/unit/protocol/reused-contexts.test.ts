import { readFileSync } from 'node:fs'
import zlib from 'node:zlib'
import { t } from '#tap'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { reusingContext } from '../../../src/env/reused-zlib.ts'
import type { Codec } from '../../../src/protocol/records/codec.ts'
import { gzip } from '../../../src/protocol/records/gzip.ts'
import { zstd, zstdCodec } from '../../../src/protocol/records/zstd.ts'
import { zstdFrames } from '../../../src/protocol/records/zstd-frame.ts'
import { wasmZstd } from '../../../src/protocol/records/zstd-wasm.ts'

const INPUTS = Number(process.env.COMPRESSED_INPUTS ?? 400)
const output = Buffer.alloc(16 * 1024)
const text = readFileSync('LICENSE')

/** Returns up to 20 KB, so that some contents do not fit the output. */
function contentOf(random: Random): Buffer {
  const size = [0, 20, 3000, 20_000, output.length][random.int(5)]!
  const length = size === output.length ? size - 1 + random.int(3) : random.int(size + 1)
  const pattern = random.int(2) === 0 ? text.subarray(random.int(9000)) : random.bytes(2000)
  return Buffer.alloc(length, pattern)
}

/** Replaces a zstd frame's content size with a window size, as a streaming encoder writes it. */
function streamed(frame: Buffer, windowLog: number): Buffer {
  const blocksAt = 5 + (1 << (frame[4]! >>> 6))
  const header = Buffer.of(0, (windowLog - 10) << 3)
  return Buffer.concat([frame.subarray(0, 4), header, frame.subarray(blocksAt)])
}

function damage(bytes: Buffer, random: Random): Buffer {
  const damaged = Buffer.from(bytes)
  switch (random.int(6)) {
    case 0:
      return bytes.subarray(0, random.int(bytes.length))
    case 1:
      return Buffer.concat([bytes, Buffer.alloc(1 + random.int(9), random.int(2) * 0x1f)])
    case 2:
      return Buffer.concat([bytes, bytes.subarray(0, bytes.length - random.int(3))])
    case 3:
      damaged[random.int(Math.min(12, bytes.length))]! ^= 1 << random.int(8)
      return damaged
    default:
      damaged[random.int(bytes.length)] = random.int(256)
      return damaged
  }
}

/** Returns whether the reused context took the input. If so, its result must be that of a new context. */
function isDecompressedInto(codec: Codec, bytes: Buffer): boolean {
  const size = codec.decompressInto!(bytes, output)
  if (size === undefined) return false
  if (codec.decompress(bytes, output.length).equals(output.subarray(0, size))) return true
  throw new Error(`The results differ for ${bytes.toString('hex')}`)
}

for (const [name, codec] of [
  ['gzip', gzip],
  ['zstd', zstd],
  ['zstd in WebAssembly', zstdCodec(wasmZstd)],
] as const) {
  t.test(`${name}: a reused context agrees with a new one, whatever came before`, async (t) => {
    const random = seededRandom(1)
    const missed: number[] = []
    let declined = 0
    for (let index = 0; index < INPUTS; index++) {
      const content = contentOf(random)
      const whole = codec.compress(content, 1 + random.int(5))
      const bytes = codec !== gzip && random.int(2) === 0 ? streamed(whole, 21) : whole
      if (!isDecompressedInto(codec, bytes) && content.length < output.length) missed.push(index)
      if (!isDecompressedInto(codec, damage(bytes, random))) declined++
    }
    t.same(missed, [], 'this version of Node takes the fast path for every valid input that fits')
    t.ok(declined > INPUTS / 2)
  })
}

t.test('a zstd frame cannot use the larger window of the frame before it', async (t) => {
  const noise = seededRandom(2).bytes(300_000)
  const frame = zstd.compress(Buffer.concat([noise, noise.subarray(0, 1000)]), 3)
  const large = Buffer.alloc(1024 * 1024)
  t.equal(zstd.decompressInto!(streamed(frame, 21), large), 301_000)
  const narrow = streamed(frame, 17)
  t.equal(zstdFrames(narrow)[0]!.windowSize, 128 * 1024)
  t.equal(zstd.decompressInto!(narrow, large), undefined)
})

t.test('a runtime without the undocumented members gets the fallback', async (t) => {
  let created = 0
  const decompressInto = reusingContext(() => {
    created++
    return Object.assign(zlib.createGunzip(), { _writeState: undefined })
  }, true)
  const bytes = gzip.compress(text, 1)
  t.same([decompressInto(bytes, output), decompressInto(bytes, output)], [undefined, undefined])
  t.equal(created, 1)
})
