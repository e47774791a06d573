import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { CompressionType } from '../../../src/protocol/records/batch.ts'
import {
  COMPRESSION_NAMES,
  compress,
  decompress,
} from '../../../src/protocol/records/compression.ts'
import { xxHash32 } from '../../../src/protocol/records/lz4.ts'
import { TooLargeError } from '../../../src/protocol/records/record-error.ts'
import { ciOrSoak } from '../../support/soak.ts'

const CORRUPT = { code: ErrorCode.CORRUPT_MESSAGE }
const MEGABYTE = 1024 * 1024
const codecs = COMPRESSION_NAMES.map((name, type) => ({ name, type: type as CompressionType }))

/** Bytes that compress to about half. */
function halfRandom(length: number): Buffer {
  let state = 12345
  const out = Buffer.alloc(length)
  for (let i = 0; i < length; i++) {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0
    out[i] = (state >>> 24) & 0x0f
  }
  return out
}

const samples: Record<string, Buffer> = {
  nothing: Buffer.alloc(0),
  'one byte': Buffer.from('x'),
  text: Buffer.from('the quick brown fox jumps over the lazy dog. '.repeat(50)),
  zeros: Buffer.alloc(3 * MEGABYTE),
  'half random': halfRandom(300_000),
}

t.test('every codec round-trips', async (t) => {
  for (const { name, type } of codecs) {
    for (const [sample, bytes] of Object.entries(samples)) {
      t.ok(decompress(type, compress(type, bytes)).equals(bytes), `${sample} by ${name}`)
    }
  }
  for (const level of [1, 9]) {
    const bytes = samples.text!
    const small = compress(CompressionType.GZIP, bytes, level)
    t.ok(decompress(CompressionType.GZIP, small).equals(bytes))
    t.ok(
      decompress(CompressionType.ZSTD, compress(CompressionType.ZSTD, bytes, level)).equals(bytes),
    )
  }
})

t.test('no codec exceeds the output limit', async (t) => {
  const bomb = Buffer.alloc(8 * MEGABYTE)
  for (const { name, type } of codecs.filter(({ type }) => type !== CompressionType.NONE)) {
    const small = compress(type, bomb)
    t.ok(small.length < MEGABYTE, name)
    t.throws(
      () => decompress(type, small, 5 * MEGABYTE),
      { code: ErrorCode.MESSAGE_TOO_LARGE, message: /more than 5242880/ },
      name,
    )
    t.equal(decompress(type, small, 8 * MEGABYTE).length, 8 * MEGABYTE)
  }
})

t.test('input truncated at any point is rejected', async (t) => {
  const text = samples.text!
  for (const { name, type } of codecs.filter(({ type }) => type !== CompressionType.NONE)) {
    const intact = compress(type, text)
    for (let length = 1; length < intact.length; length++) {
      // A snappy framing header is a valid empty stream, even with a partial chunk length after it.
      if (type === CompressionType.SNAPPY && length >= 16 && length < 20) continue
      t.throws(() => decompress(type, intact.subarray(0, length)), CORRUPT, `${name} ${length}`)
    }
  }
})

t.test('input corrupted at any byte is rejected or decodes safely', async (t) => {
  const text = samples.text!
  for (const { name, type } of codecs.filter(({ type }) => type !== CompressionType.NONE)) {
    const intact = compress(type, text)
    for (let at = 0; at < intact.length; at++) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const damaged = Buffer.from(intact)
        damaged[at]! ^= flip
        try {
          decompress(type, damaged, MEGABYTE)
        } catch (error) {
          t.match(error, CORRUPT, `${name} byte ${at}`)
        }
      }
    }
  }
})

t.test(
  'corrupt input is rejected or decodes differently, and the codec stays usable',
  async (t) => {
    const random = seededRandom(2)
    const text = readFileSync('docs/protocol/error-codes.md')
    for (const { name, type } of codecs.slice(1)) {
      const intact = [200, 5000, 70_000].map((size) => compress(type, text.subarray(0, size)))
      let refused = 0
      for (let attempt = 0; attempt < ciOrSoak(400, 1500); attempt++) {
        const damaged = Buffer.from(intact[attempt % intact.length]!)
        // Headers and tables are at the front.
        const end = random.int(2) === 0 ? 60 : damaged.length
        damaged[random.int(end)] = random.int(256)
        try {
          decompress(type, damaged, MEGABYTE)
        } catch (error) {
          if (!(error instanceof KafkaError) && !(error instanceof TooLargeError)) throw error
          refused++
        }
      }
      t.ok(refused > 0, name)
      t.ok(decompress(type, intact[2]!).equals(text.subarray(0, 70_000)), `${name} still works`)
    }
  },
)

t.test('matches of every distance and length round-trip', async (t) => {
  const random = randomBytes(5000)
  for (const name of ['snappy', 'lz4'] as const) {
    const type = COMPRESSION_NAMES.indexOf(name) as CompressionType
    const roundTrips = (bytes: Buffer) => decompress(type, compress(type, bytes)).equals(bytes)
    for (let distance = 1; distance < 40; distance++) {
      for (let length = 0; length < 600; length += 7) {
        const bytes = Buffer.concat([Buffer.alloc(length, random.subarray(0, distance)), random])
        if (!roundTrips(bytes)) t.fail(`${name}: ${length} bytes that repeat after ${distance}`)
      }
    }
    // A few short matches produce the largest snappy output.
    const words = Array.from({ length: 8000 }, (_, index) => {
      const at = (index * 61) % 4900
      return random.subarray(at, at + 4 + (index % 70))
    })
    t.ok(roundTrips(Buffer.concat(words)), name)
  }
})

t.test('an unknown compression type is reported', async (t) => {
  t.throws(() => decompress(5, Buffer.alloc(1)), {
    code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
    message: 'Unknown compression type id: 5',
  })
})

t.test('all members of a gzip stream are read', async (t) => {
  const two = Buffer.concat([gzipSync('first '), gzipSync('second')])
  t.equal(decompress(CompressionType.GZIP, two).toString(), 'first second')
})

t.test('snappy', async (t) => {
  const decode = (bytes: Buffer) => decompress(CompressionType.SNAPPY, bytes).toString()
  const raw = Buffer.concat([Buffer.from([11, 10 << 2]), Buffer.from('hello world')])
  const header = Buffer.from('82534e4150505900' + '00000001' + '00000001', 'hex')
  const chunk = (block: Buffer) => {
    const size = Buffer.alloc(4)
    size.writeInt32BE(block.length)
    return Buffer.concat([size, block])
  }
  t.test('is read without framing, as librdkafka writes it', async (t) => {
    t.equal(decode(raw), 'hello world')
    // A literal 'ab', and a copy of 8 bytes from 2 before with an offset of each size.
    const abab = 'ababababab'
    for (const copy of ['1102', '1e0200', '1f02000000']) {
      t.equal(decode(Buffer.from(`0a046162${copy}`, 'hex')), abab, copy)
    }
  })
  t.test('is read in snappy-java framing, with several chunks and streams', async (t) => {
    t.equal(decode(Buffer.concat([header, chunk(raw), chunk(raw)])), 'hello worldhello world')
    const streams = Buffer.concat([header, chunk(raw), header, chunk(raw)])
    t.equal(decode(streams), 'hello worldhello world')
    const written = compress(CompressionType.SNAPPY, samples['half random']!)
    t.ok(written.subarray(0, 16).equals(header))
  })
  t.test('with out-of-bounds copies is rejected', async (t) => {
    for (const bad of [
      '0a0461621103',
      '0a0461621100',
      '030461621102',
      '0a04616211',
      'ffffffff7f',
    ]) {
      t.throws(() => decode(Buffer.from(bad, 'hex')), CORRUPT, bad)
    }
    const negative = Buffer.concat([header, Buffer.from('ffffffff', 'hex'), raw])
    t.throws(() => decode(negative), CORRUPT)
  })
})

t.test('lz4', async (t) => {
  const uint32 = (value: number) => {
    const out = Buffer.alloc(4)
    out.writeUInt32LE(value >>> 0)
    return out
  }
  interface Block {
    readonly bytes: Buffer
    readonly stored?: boolean
  }
  /** Builds an LZ4 frame. `content` is used for the content size and checksum. */
  const frame = (flags: number, blocks: readonly Block[], content = Buffer.alloc(0), id = 4) => {
    const sizeField = flags & 0x08 ? [uint32(content.length), uint32(0)] : []
    const descriptor = Buffer.concat([Buffer.from([flags, id << 4]), ...sizeField])
    const header = Buffer.from([(xxHash32(descriptor) >>> 8) & 0xff])
    const body = blocks.flatMap(({ bytes, stored }) => [
      uint32(bytes.length + (stored ? 0x80000000 : 0)),
      bytes,
      ...(flags & 0x10 ? [uint32(xxHash32(bytes))] : []),
    ])
    const checksum = flags & 0x04 ? [uint32(xxHash32(content))] : []
    return Buffer.concat([uint32(0x184d2204), descriptor, header, ...body, uint32(0), ...checksum])
  }
  const decode = (bytes: Buffer) => decompress(CompressionType.LZ4, bytes).toString()
  const stored = (text: string): Block => ({ bytes: Buffer.from(text), stored: true })
  // Literals 'ab', a match of 8 bytes from 2 before, then the literals 'cdefg'.
  const matched: Block = { bytes: Buffer.from('24616202005063646566' + '67', 'hex') }
  const text = 'ababababab' + 'cdefg'

  t.test('multi-block frames with checksums and sizes are read', async (t) => {
    const blocks = [matched, stored('stored'), matched]
    const intact = `${text}stored${text}`
    for (const flags of [0x60, 0x70, 0x64, 0x68, 0x7c]) {
      t.equal(decode(frame(flags, blocks, Buffer.from(intact))), intact, flags.toString(16))
    }
    t.equal(decode(frame(0x60, [])), '')
    const followed = Buffer.concat([frame(0x60, [matched]), frame(0x60, [stored('x')])])
    t.equal(decode(followed), text, 'Apache Kafka reads one frame')
  })
  t.test('incompressible data is stored uncompressed', async (t) => {
    const text = compress(CompressionType.LZ4, samples.text!)
    t.ok(text.length < 100)
    const random = compress(CompressionType.LZ4, randomBytes(100_000))
    t.equal(random.length, 100_000 + 7 + 3 * 4, 'stored as it is')
  })
  t.test('blocks of up to 4 MiB are supported', async (t) => {
    const large = 'x'.repeat(4 * MEGABYTE)
    t.equal(decode(frame(0x60, [stored(large)], undefined, 7)), large)
    const refused = () => decode(frame(0x60, [stored(large)], undefined, 6))
    t.throws(refused, { ...CORRUPT, message: /more than 1048576/ })
  })
  t.test('linked blocks are rejected, as in Apache Kafka', async (t) => {
    t.throws(() => decode(frame(0x40, [matched])), { ...CORRUPT, message: /dependent blocks/ })
  })
  t.test('wrong checksums, versions and sizes are rejected', async (t) => {
    const content = Buffer.from('other than what is there')
    t.equal(decode(frame(0x64, [matched], content)), text, 'the content checksum is not verified')
    const block = frame(0x70, [matched])
    block[block.length - 5]! ^= 1
    t.throws(() => decode(block), { ...CORRUPT, message: /LZ4 block checksum/ })
    const header = frame(0x60, [matched])
    header[6]! ^= 1
    t.throws(() => decode(header), { ...CORRUPT, message: /frame header/ })
    for (const flags of [0xa0, 0x61, 0x62]) t.throws(() => decode(frame(flags, [])), CORRUPT)
    t.throws(() => decode(frame(0x60, [], undefined, 3)), CORRUPT)
    t.throws(() => decode(Buffer.from('not a frame at all')), {
      ...CORRUPT,
      message: /LZ4 frame magic/,
    })
  })
  t.test('blocks that copy out of bounds are rejected', async (t) => {
    for (const hex of [
      '246162030050636465' + '6667',
      '24616200005063646566' + '67',
      '2461620200',
    ]) {
      const block = { bytes: Buffer.from(hex, 'hex') }
      t.throws(() => decode(frame(0x60, [block])), CORRUPT, hex)
    }
  })
})

t.test('zstd', async (t) => {
  const decode = (bytes: Buffer) => decompress(CompressionType.ZSTD, bytes).toString()
  const MAGIC = '28b52ffd'
  // Block header: bit 0 marks the last block, bits 1 and 2 are the type, and the rest is the size.
  const block = (type: number, size: number, last: boolean) => {
    const header = Buffer.alloc(3)
    header.writeUIntLE((size << 3) | (type << 1) | (last ? 1 : 0), 0, 3)
    return header.toString('hex')
  }
  const hello = Buffer.from('hello').toString('hex')
  t.test('frames without a content size, as from streaming encoders, are read', async (t) => {
    const unsized = `${MAGIC}0058${block(0, 5, false)}${hello}${block(1, 7, true)}21`
    t.equal(decode(Buffer.from(unsized, 'hex')), `hello${'!'.repeat(7)}`)
    const empty = `${MAGIC}0058${block(0, 0, true)}`
    t.equal(decode(Buffer.from(empty, 'hex')), '')
  })
  t.test('multiple frames are read, including skippable ones', async (t) => {
    const sized = `${MAGIC}2005${block(0, 5, true)}${hello}`
    const skippable = '502a4d1803000000aabbcc'
    t.equal(decode(Buffer.from(sized + skippable + sized, 'hex')), 'hellohello')
  })
  t.test('every compression level decodes for varied input', async (t) => {
    const words = readFileSync('docs/protocol/error-codes.md')
    const random = seededRandom(1).bytes(3000)
    const kinds: Record<string, (size: number) => Buffer> = {
      words: (size) => words.subarray(0, size),
      // Codes of many lengths, and few matches.
      'half random': halfRandom,
      'a few values': (size) => halfRandom(size).map((byte) => byte % 3) as Buffer,
      'short-distance matches': (size) => Buffer.alloc(size, random.subarray(0, 7)),
      'long-distance matches': (size) => Buffer.concat([random, words.subarray(0, size), random]),
      'long matches': (size) => Buffer.concat([random, Buffer.alloc(size), random, random]),
    }
    for (const [kind, make] of Object.entries(kinds)) {
      for (const level of [-5, 1, 3, 6, 12, 19]) {
        // The last size exceeds one block of 128 KiB.
        for (const size of [1, 10, 70, 300, 5000, 40_000, ciOrSoak(140_000, 300_000)]) {
          const bytes = make(size)
          const frame = compress(CompressionType.ZSTD, bytes, level)
          const content = decompress(CompressionType.ZSTD, frame)
          if (!content.equals(bytes)) t.fail(`${size} bytes of ${kind} by level ${level}`)
        }
      }
    }
  })
  t.test('frame checksums are verified', async (t) => {
    const frames = {
      '': 'KLUv/SQAAQAAmenYUQ==',
      hello: 'KLUv/SQFKQAAaGVsbG+jbZ+I',
      'samsa samsa samsa ': 'KLUv/SQSZQAAMHNhbXNhIAEA4UoRaOspEA==',
    }
    for (const [content, base64] of Object.entries(frames)) {
      const frame = Buffer.from(base64, 'base64')
      t.equal(decode(frame), content)
      frame[frame.length - 1]! ^= 1
      t.throws(() => decode(frame), CORRUPT)
    }
  })
  t.test('frames that need a dictionary or declare a wrong size are rejected', async (t) => {
    const refused: Record<string, string> = {
      dictionary: `${MAGIC}015807${block(0, 5, true)}${hello}`,
      'size too large': `${MAGIC}2009${block(0, 5, true)}${hello}`,
      'reserved block': `${MAGIC}0058${block(3, 5, true)}${hello}`,
      'reserved flag': `${MAGIC}0858${block(0, 5, true)}${hello}`,
      'no frame': `${'00'.repeat(12)}`,
      'trailing bytes': `${MAGIC}0058${block(0, 5, true)}${hello}aa`,
    }
    for (const [name, hex] of Object.entries(refused)) {
      t.throws(() => decode(Buffer.from(hex, 'hex')), CORRUPT, name)
    }
  })
})
