import { gzipSync } from 'node:zlib'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  CompressionType,
  compress,
  HEADER_SIZE,
  LOG_OVERHEAD,
  updateChecksum,
} from '../../../src/protocol/records/index.ts'
import { xxHash32 } from '../../../src/protocol/records/lz4.ts'
import { batchOf, createTopic, WITHOUT_RETENTION } from '../../support/requests/fixtures.ts'
import type { RequestOptions, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

type Bytes = readonly (number | Buffer)[]

/** Concatenates buffers and single bytes. */
const join = (...parts: Bytes): Buffer =>
  Buffer.concat(parts.map((part) => (typeof part === 'number' ? Buffer.from([part]) : part)))

function withBytes(bytes: Buffer, at: number, ...values: number[]): Buffer {
  const copy = Buffer.from(bytes)
  copy.set(values, at < 0 ? bytes.length + at : at)
  return copy
}

/** Two records: size, attributes, timestamp, offset, key's size, key (2), value's size, value, headers. */
const RECORDS = batchOf(['a', 'b']).subarray(HEADER_SIZE)
const SECOND = 10

/** Uncompressed payloads. All but the first are unusual, malformed, or contradict the batch header. */
const records: Readonly<Record<string, Buffer>> = {
  'valid records [NONE]': RECORDS,
  'a size that is too small': withBytes(RECORDS, 0, 0x10),
  'a size that is too large': withBytes(RECORDS, 0, 0x14),
  'a last size that is too small': withBytes(RECORDS, SECOND, 0x10),
  'a last size that is too large': withBytes(RECORDS, SECOND, 0x14),
  'a size beyond the end': join(0x7e, RECORDS.subarray(1)),
  'a negative size [ANY_ERROR]': withBytes(RECORDS, 0, 0x01),
  'a size of 0': withBytes(RECORDS, 0, 0),
  attributes: withBytes(RECORDS, 1, 0xff),
  'an offset that skips one': withBytes(RECORDS, SECOND + 3, 0x04),
  'a key beyond the end [ANY_ERROR]': withBytes(RECORDS, 4, 0x7e),
  'a key size of -5 [ANY_ERROR]': withBytes(RECORDS, 4, 0x09),
  'a value beyond the end [ANY_ERROR]': withBytes(RECORDS, SECOND + 7, 0x7e),
  'a value size of -5': join(0x10, RECORDS.subarray(1, 7), 0x09, RECORDS.subarray(9)),
  'a negative number of headers [ANY_ERROR]': withBytes(RECORDS, 9, 0x01),
  'a missing header [ANY_ERROR]': withBytes(RECORDS, -1, 0x02),
  'a header without a key [ANY_ERROR]': join(
    0x16,
    RECORDS.subarray(1, 9),
    2,
    1,
    1,
    RECORDS.subarray(SECOND),
  ),
  'an offset of 6 bytes [ANY_ERROR]': join(
    RECORDS.subarray(0, 3),
    Buffer.alloc(5, 0x80),
    RECORDS.subarray(3),
  ),
  'a timestamp of 11 bytes [ANY_ERROR]': join(
    RECORDS.subarray(0, 2),
    Buffer.alloc(10, 0x80),
    RECORDS.subarray(2),
  ),
  'a byte after the last record [ANY_ERROR]': join(RECORDS, 0),
  'a third record [ANY_ERROR]': join(RECORDS, RECORDS.subarray(SECOND)),
  'one record of two [ANY_ERROR]': RECORDS.subarray(0, SECOND),
  'half of the last record [ANY_ERROR]': RECORDS.subarray(0, SECOND + 5),
  'no bytes at all [ANY_ERROR]': Buffer.alloc(0),
}

/** Returns variants of a compressed stream with trailing, missing or corrupt bytes. */
function damagedStreams(stream: Buffer): Readonly<Record<string, Buffer>> {
  return {
    'a byte after the stream': join(stream, 0),
    'eight bytes after the stream': join(stream, Buffer.alloc(8)),
    'text after the stream': join(stream, Buffer.from('not compressed at all')),
    'the stream twice': join(stream, stream),
    'no stream [ANY_ERROR]': Buffer.alloc(0),
    'text instead of a stream [ANY_ERROR]': Buffer.from('this has never been compressed'),
    'without its last byte [ANY_ERROR]': stream.subarray(0, -1),
    'without its last 4 bytes [ANY_ERROR]': stream.subarray(0, -4),
    'without its last 8 bytes [ANY_ERROR]': stream.subarray(0, -8),
    'half of the stream [ANY_ERROR]': stream.subarray(0, stream.length >> 1),
    'a corrupt first byte [ANY_ERROR]': withBytes(stream, 0, stream[0]! ^ 1),
    'a corrupt last byte [ANY_ERROR]': withBytes(stream, -1, stream.at(-1)! ^ 1),
    'a corrupt eighth byte from the end': withBytes(stream, -8, stream.at(-8)! ^ 1),
  }
}

const GZIPPED = gzipSync(RECORDS)
const gzip = {
  'a trailing empty member': join(GZIPPED, gzipSync('')),
  'in two members': join(gzipSync(RECORDS.subarray(0, 9)), gzipSync(RECORDS.subarray(9))),
  'with a file name': join(
    withBytes(GZIPPED.subarray(0, 10), 3, 8),
    Buffer.from('name\0'),
    GZIPPED.subarray(10),
  ),
  'a reserved flag': withBytes(GZIPPED, 3, 0x80),
  'an unknown compression method [ANY_ERROR]': withBytes(GZIPPED, 2, 7),
}

const int32 = (value: number): Buffer => {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(value | 0)
  return bytes
}
const bigEndian = (value: number): Buffer => int32(value).reverse()

/** Encodes bytes as one literal in Snappy's raw format. */
const rawSnappy = (bytes: Buffer): Buffer => join(bytes.length, (bytes.length - 1) << 2, bytes)
const xerial = (...chunks: Buffer[]): Buffer =>
  join(
    Buffer.from('82534e4150505900', 'hex'),
    bigEndian(1),
    bigEndian(1),
    ...chunks.flatMap((chunk) => [bigEndian(chunk.length), chunk]),
  )
const snappy = {
  'the raw format': rawSnappy(RECORDS),
  'a raw length that is too small [ANY_ERROR]': withBytes(
    rawSnappy(RECORDS),
    0,
    RECORDS.length - 1,
  ),
  'a raw length that is too large [ANY_ERROR]': withBytes(
    rawSnappy(RECORDS),
    0,
    RECORDS.length + 1,
  ),
  'two chunks': xerial(rawSnappy(RECORDS.subarray(0, 9)), rawSnappy(RECORDS.subarray(9))),
  'a chunk without content first': xerial(Buffer.from([0]), rawSnappy(RECORDS)),
  'a chunk without content last': xerial(rawSnappy(RECORDS), Buffer.from([0])),
  'an empty chunk last [ANY_ERROR]': xerial(rawSnappy(RECORDS), Buffer.alloc(0)),
  'a chunk of a negative size [ANY_ERROR]': join(xerial(rawSnappy(RECORDS)), int32(-1)),
  'a damaged chunk last [ANY_ERROR]': xerial(rawSnappy(RECORDS), Buffer.from([9, 9, 9])),
  'a header alone [ANY_ERROR]': xerial(),
  'another version': withBytes(xerial(rawSnappy(RECORDS)), 11, 2),
  'a newer compatible version': withBytes(xerial(rawSnappy(RECORDS)), 15, 2),
  'a copy from before the beginning [ANY_ERROR]': xerial(Buffer.from([16, 0x3d, 1])),
}

interface Lz4Options {
  readonly flags?: number
  readonly descriptor?: number
  /** Optional header fields after the descriptor, which the header checksum covers. */
  readonly extra?: Buffer
  readonly headerChecksum?: number
  /** The bytes after the blocks (default: the end mark). */
  readonly end?: Buffer
}
const storedBlock = (bytes: Buffer): Buffer => join(int32(0x80000000 | bytes.length), bytes)
function lz4Frame(blocks: Buffer, options: Lz4Options = {}): Buffer {
  const { flags = 0x60, descriptor = 0x40, extra = Buffer.alloc(0) } = options
  const header = join(flags, descriptor, extra)
  const checksum = options.headerChecksum ?? (xxHash32(header, 0, header.length) >>> 8) & 0xff
  const end = options.end ?? int32(0)
  return join(int32(0x184d2204), header, checksum, blocks, end)
}
const hashOf = (bytes: Buffer): Buffer => int32(xxHash32(bytes, 0, bytes.length))
const SKIPPABLE = join(int32(0x184d2a50), int32(3), Buffer.from('any'))
const lz4 = {
  'a stored block': lz4Frame(storedBlock(RECORDS)),
  'two blocks': lz4Frame(
    join(storedBlock(RECORDS.subarray(0, 9)), storedBlock(RECORDS.subarray(9))),
  ),
  'a wrong header checksum [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { headerChecksum: 0 }),
  'the content checksum': lz4Frame(storedBlock(RECORDS), {
    flags: 0x64,
    end: join(int32(0), hashOf(RECORDS)),
  }),
  'a wrong content checksum [NONE]': lz4Frame(storedBlock(RECORDS), {
    flags: 0x64,
    end: join(int32(0), int32(1)),
  }),
  'a missing content checksum [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { flags: 0x64 }),
  'a block checksum': lz4Frame(join(storedBlock(RECORDS), hashOf(RECORDS)), { flags: 0x70 }),
  'a wrong block checksum [ANY_ERROR]': lz4Frame(join(storedBlock(RECORDS), int32(1)), {
    flags: 0x70,
  }),
  'a content size': lz4Frame(storedBlock(RECORDS), {
    flags: 0x68,
    extra: join(int32(RECORDS.length), int32(0)),
  }),
  'a wrong content size': lz4Frame(storedBlock(RECORDS), {
    flags: 0x68,
    extra: join(int32(3), int32(0)),
  }),
  'dependent blocks [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { flags: 0x40 }),
  'another version [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { flags: 0xa0 }),
  'reserved flags [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { flags: 0x62 }),
  'a dictionary [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { flags: 0x61, extra: int32(1) }),
  'a reserved block size [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { descriptor: 0x30 }),
  'reserved bits of the descriptor [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), {
    descriptor: 0x41,
  }),
  'a block that is too large [ANY_ERROR]': lz4Frame(storedBlock(Buffer.alloc(65_537))),
  'a block with only a token [ANY_ERROR]': lz4Frame(join(int32(1), 0)),
  'a block that begins with a match [ANY_ERROR]': lz4Frame(join(int32(4), 0, 1, 0, 0)),
  'without an end mark [ANY_ERROR]': lz4Frame(storedBlock(RECORDS), { end: Buffer.alloc(0) }),
  'a skippable frame first [ANY_ERROR]': join(SKIPPABLE, lz4Frame(storedBlock(RECORDS))),
  'a skippable frame last': join(lz4Frame(storedBlock(RECORDS)), SKIPPABLE),
  'in two frames': join(
    lz4Frame(storedBlock(RECORDS.subarray(0, SECOND))),
    lz4Frame(storedBlock(RECORDS.subarray(SECOND))),
  ),
}

/** Encodes a raw zstd block. Pass 0 as `last` if more blocks follow. */
const rawBlock = (bytes: Buffer, last = 1): Buffer =>
  join(int32((bytes.length << 3) | last).subarray(0, 3), bytes)
const ZSTD_MAGIC = int32(0xfd2fb528)
/** Encodes a zstd frame, by default with a 2 MiB window and no content size, as streaming encoders do. */
const zstdFrame = (blocks: Buffer, descriptor = 0, header: Bytes = [0x58]): Buffer =>
  join(ZSTD_MAGIC, descriptor, ...header, blocks)
const zstd = {
  'a raw block': zstdFrame(rawBlock(RECORDS)),
  'two blocks': zstdFrame(join(rawBlock(RECORDS.subarray(0, 9), 0), rawBlock(RECORDS.subarray(9)))),
  'no last block [ANY_ERROR]': zstdFrame(rawBlock(RECORDS, 0)),
  'a content size': zstdFrame(rawBlock(RECORDS), 0x20, [RECORDS.length]),
  'a content size that is too small [ANY_ERROR]': zstdFrame(rawBlock(RECORDS), 0x20, [
    RECORDS.length - 1,
  ]),
  'a content size that is too large [ANY_ERROR]': zstdFrame(rawBlock(RECORDS), 0x20, [
    RECORDS.length + 1,
  ]),
  'a wrong content checksum [ANY_ERROR]': join(zstdFrame(rawBlock(RECORDS), 4), int32(1)),
  'a dictionary [ANY_ERROR]': zstdFrame(rawBlock(RECORDS), 1, [0x58, 7]),
  'a reserved flag [ANY_ERROR]': zstdFrame(rawBlock(RECORDS), 8),
  'a reserved block [ANY_ERROR]': zstdFrame(join(7, 0, 0)),
  'a window of 128 MiB': zstdFrame(rawBlock(RECORDS), 0, [0x88]),
  'a window of 256 MiB [ANY_ERROR]': zstdFrame(rawBlock(RECORDS), 0, [0x90]),
  'a skippable frame first': join(SKIPPABLE, zstdFrame(rawBlock(RECORDS))),
  'a skippable frame last': join(zstdFrame(rawBlock(RECORDS)), SKIPPABLE),
  'in two frames': join(
    zstdFrame(rawBlock(RECORDS.subarray(0, 9))),
    zstdFrame(rawBlock(RECORDS.subarray(9))),
  ),
  'a frame without content last': join(
    zstdFrame(rawBlock(RECORDS)),
    zstdFrame(rawBlock(Buffer.alloc(0))),
  ),
}

const CODECS = [
  { name: 'gzip', type: CompressionType.GZIP, cases: gzip, otherCodec: 'lz4' },
  { name: 'snappy', type: CompressionType.SNAPPY, cases: snappy, otherCodec: 'gzip' },
  { name: 'lz4', type: CompressionType.LZ4, cases: lz4, otherCodec: 'snappy' },
  { name: 'zstd', type: CompressionType.ZSTD, cases: zstd, otherCodec: 'uncompressed' },
]

const { GZIP } = CompressionType
/** The gzip cases that Apache Kafka accepts and samsa rejects. */
const REJECTED_BY_SAMSA = ['text after the stream', 'a reserved flag']

/** Which malformed compressed batches a broker rejects, and which it accepts. */
export const compressed: Script = {
  name: 'compressed',
  config: WITHOUT_RETENTION,
  async run(t) {
    for (const { name, type, cases, otherCodec } of CODECS) {
      const stream = compress(type, RECORDS)
      const contents = Object.entries(records).map(
        ([label, bytes]) => [label, compress(type, bytes)] as const,
      )
      const payloads = [...contents, ...Object.entries({ ...damagedStreams(stream), ...cases })]
      // Send these last, because later offsets depend on whether the broker accepts them.
      const rejected = payloads.filter(
        ([label]) => type === GZIP && REJECTED_BY_SAMSA.includes(label),
      )
      const others = payloads.filter((payload) => !rejected.includes(payload))
      for (const topicCodec of ['producer', otherCodec]) {
        const topic = `${name}-${topicCodec}`
        await createTopic(t, topic, 1, { 'compression.type': topicCodec })
        const request = (label: string, payload: Buffer, deviation?: string) => {
          const title = `${name}, ${label}, compression.type=${topicCodec}`
          return produce(t, title, topic, type, payload, deviation ? { deviation } : {})
        }
        for (const [label, payload] of others) await request(label, payload)
        for (const [label, payload] of rejected) await request(label, payload, 'after-gzip')
      }
    }
  },
}

/** Produces a payload under a batch header that declares two records. */
async function produce(
  t: Session,
  label: string,
  name: string,
  compression: CompressionType,
  payload: Buffer,
  options: RequestOptions = {},
): Promise<void> {
  const batch = join(batchOf(['a', 'b'], { compression }).subarray(0, HEADER_SIZE), payload)
  batch.writeInt32BE(batch.length - LOG_OVERHEAD, 8)
  updateChecksum(batch, 0)
  const body = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name, partitionData: [{ index: 0, records: batch }] }],
  }
  await t.request(label, ApiKey.Produce, 11, body, options)
}
