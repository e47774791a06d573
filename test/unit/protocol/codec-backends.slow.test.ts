import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import * as fc from 'fast-check'
import { t } from '#tap'
import { loadAddon } from '../../../src/env/process/native-addon.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { nativeCrc32c } from '../../../src/env/zlib.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Chunks } from '../../../src/protocol/records/codec.ts'
import { crc32c } from '../../../src/protocol/records/crc32c.ts'
import { nativeLz4, portableLz4 } from '../../../src/protocol/records/lz4-block.ts'
import { nativeSnappy, portableSnappy } from '../../../src/protocol/records/snappy.ts'
import { zstd, zstdCodec } from '../../../src/protocol/records/zstd.ts'
import { wasmZstd } from '../../../src/protocol/records/zstd-wasm.ts'

const CORRUPT = { code: ErrorCode.CORRUPT_MESSAGE }
const BLOCK_BYTES = 64 * 1024
const random = seededRandom(5)
const text = readFileSync('LICENSE')
const noise = random.bytes(3000)
const samples = [
  Buffer.alloc(0),
  text.subarray(0, 13),
  text.subarray(0, 300),
  text,
  noise,
  Buffer.alloc(BLOCK_BYTES),
  ...[1, 7, 100, 3000].map((period) => Buffer.alloc(20_000, noise.subarray(0, period))),
]

/** Truncates the bytes or overwrites one of them. */
function damage(bytes: Buffer): Buffer {
  if (random.int(4) === 0) return bytes.subarray(0, random.int(bytes.length))
  const damaged = Buffer.from(bytes)
  damaged[random.int(bytes.length)] = random.int(256)
  return damaged
}

async function collect(chunks: Chunks): Promise<Buffer> {
  const parts: Buffer[] = []
  for await (const chunk of chunks) parts.push(chunk)
  return Buffer.concat(parts)
}

t.test('a missing addon is reported as undefined', async (t) => {
  t.equal(loadAddon('no-such-package'), undefined)
})

t.test("Node's CRC-32C equals the portable one", async (t) => {
  const { buf } = createRequire(import.meta.url)('crc-32/crc32c')
  const expected = (bytes: Uint8Array): number => buf(bytes) >>> 0
  const bytes = Buffer.alloc(2 * 1024 * 1024, noise)
  t.equal(crc32c(bytes, 3, 1000), expected(bytes.subarray(3, 1000)))
  t.ok(nativeCrc32c)
  t.equal(crc32c(bytes), expected(bytes))
  t.equal(
    crc32c(bytes, 1000, bytes.length, crc32c(bytes, 0, 1000)),
    expected(bytes),
    'in two parts',
  )
  t.equal(crc32c(Buffer.alloc(0), 0, 0, 0xffffffff), 0xffffffff, 'an empty part changes nothing')
  await fc.assert(
    fc.property(
      fc.nat(64),
      fc.oneof(fc.nat(64), fc.nat(100_000)),
      (start, size) =>
        crc32c(bytes, start, start + size) === expected(bytes.subarray(start, start + size)),
    ),
    { seed: 1 },
  )
})

t.test('native and portable LZ4 read the same blocks and reject the same damage', async (t) => {
  const codecs = [nativeLz4()!, portableLz4]
  for (const sample of samples) {
    for (const block of codecs.map((codec) => codec.compress(sample))) {
      for (const codec of codecs) {
        t.ok(codec.decompress(block, BLOCK_BYTES)?.equals(sample))
        if (sample.length > 0) t.equal(codec.decompress(block, sample.length - 1), undefined)
      }
      const disagreements = Array.from({ length: 200 }, () => damage(block)).filter((damaged) => {
        const [native, portable] = codecs.map((codec) => codec.decompress(damaged, BLOCK_BYTES))
        return native && portable ? !native.equals(portable) : native !== portable
      })
      t.equal(disagreements.length, 0)
    }
  }
})

t.test('native and portable snappy read the same blocks and reject the same damage', async (t) => {
  const codecs = [nativeSnappy()!, portableSnappy]
  const outcomes = (block: Buffer) =>
    codecs.map((codec) => {
      try {
        return codec.decompress(block).toString('latin1')
      } catch (error) {
        return (error as typeof CORRUPT).code
      }
    })
  for (const sample of samples) {
    for (const block of codecs.map((codec) => codec.compress(sample))) {
      t.ok(outcomes(block).every((outcome) => outcome === sample.toString('latin1')))
      const damaged = Array.from({ length: 200 }, () => outcomes(damage(block)))
      t.ok(damaged.every(([native, portable]) => native === portable))
    }
  }
  t.strictSame(outcomes(Buffer.from('01f00061', 'hex')), ['a', 'a'], 'a long-form short literal')
  t.strictSame(outcomes(Buffer.from('0a046162', 'hex')), [CORRUPT.code, CORRUPT.code], 'truncated')
})

for (const [name, codec] of Object.entries({ default: zstd, WebAssembly: zstdCodec(wasmZstd) })) {
  t.test(`the ${name} zstd backend`, async (t) => {
    const large = Buffer.alloc(9 * 1024 * 1024, text)
    const stream = (bytes: Buffer) => collect(codec.decompressStream(bytes, 2 ** 31))
    const streamed = await collect(codec.compressStream([large, text], undefined))
    const frames = Buffer.concat([codec.compress(text, 19), streamed, codec.compress(noise, -5)])
    const expected = Buffer.concat([text, large, text, noise])
    t.ok(codec.decompress(frames, expected.length).equals(expected))
    t.ok((await stream(frames)).equals(expected), 'streams all frames')
    t.throws(() => codec.decompress(frames, expected.length - 1), { name: 'TooLargeError' })

    const wrongChecksum = Buffer.from('28b52ffd240529000068656c6c6fa36d9f89', 'hex')
    // One RLE block of 5 bytes, in a frame that declares a window of 256 MiB.
    const hugeWindow = Buffer.from('28b52ffd00902b000021', 'hex')
    // 2049 RLE blocks of 128 KiB in a single segment, whose window is its whole content.
    const blocks = `${'02001000'.repeat(2048)}03001000`
    const hugeSegment = Buffer.from(`28b52ffda000000210${blocks}`, 'hex')
    for (const frame of [wrongChecksum, hugeWindow, hugeSegment]) {
      t.throws(() => codec.decompress(frame, 2 ** 31), CORRUPT)
      await t.rejects(stream(frame), CORRUPT)
    }
    t.equal(String(await stream(Buffer.from('28b52ffd00882b000021', 'hex'))), '!!!!!', '128 MiB')
  })
}
