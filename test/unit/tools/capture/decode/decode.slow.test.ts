import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import {
  encodeRequestFrame,
  encodeResponseFrame,
} from '../../../../../src/protocol/codec/headers.ts'
import { type BatchInput, buildBatch } from '../../../../../src/protocol/records/index.ts'
import {
  HeartbeatRequest,
  HeartbeatResponse,
} from '../../../../../src/protocol/schema/heartbeat.ts'
import { MetadataRequest, MetadataResponse } from '../../../../../src/protocol/schema/metadata.ts'
import { type DecodeOptions, decodeStream } from '../../../../../src/tools/capture/decode/decode.ts'
import { fileKind } from '../../../../../src/tools/capture/decode/files.ts'
import { parseResponseTo } from '../../../../../src/tools/capture/decode/frames.ts'
import type { Section } from '../../../../../src/tools/capture/decode/section.ts'
import type { Part } from '../../../../../src/tools/capture/explain/explain.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const header = { correlationId: 7, clientId: 'me' }
const heartbeat = Buffer.concat(
  encodeRequestFrame(HeartbeatRequest, 4, header, { groupId: 'g', generationId: 1, memberId: 'm' }),
)

/** Decodes bytes that arrive in chunks of a given length. */
async function decodeChunks(
  bytes: Buffer,
  path?: string,
  options: DecodeOptions = {},
  pieceBytes = 1000,
): Promise<Section[]> {
  async function* pieces(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes)
  }
  const sections: Section[] = []
  for await (const section of decodeStream(pieces(), path, options)) sections.push(section)
  return sections
}

const titles = (sections: readonly Section[]) => sections.map(({ title }) => title)
const hasInvalidPart = (parts: readonly Part[]): boolean =>
  parts.some(({ type, note = '', inside }) => {
    const isInvalid = ['malformed', 'omitted', 'left over'].includes(type) || /^invalid/.test(note)
    return isInvalid || hasInvalidPart(inside?.parts ?? [])
  })

t.test('decodes frames with and without size prefixes', async (t) => {
  t.strictSame(titles(await decodeChunks(heartbeat)), ['Heartbeat request v4'])
  t.strictSame(titles(await decodeChunks(heartbeat.subarray(4))), ['Heartbeat request v4'])
  const two = await decodeChunks(Buffer.concat([heartbeat, heartbeat]))
  t.strictSame(
    two.map(({ offset, title }) => [offset, title]),
    [
      [4, 'Heartbeat request v4'],
      [heartbeat.length + 4, 'Heartbeat request v4'],
    ],
  )
  const [truncated] = await decodeChunks(heartbeat.subarray(0, 20))
  assertMatch(t, truncated, {
    title: 'Heartbeat request v4',
    notes: ['truncated: 7 bytes are missing'],
  })
})

t.test('decodes text input, including Windows encodings', async (t) => {
  const text = heartbeat.toString('hex')
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}\r\n`, 'utf16le')]) {
    t.strictSame(titles(await decodeChunks(bytes)), ['Heartbeat request v4'])
  }
  await t.rejects(decodeChunks(Buffer.from('dear diary')), /not hexadecimal, base64 or a hex dump/)
})

t.test('decodes a response with a specified or guessed API', async (t) => {
  const frame = Buffer.concat(encodeResponseFrame(HeartbeatResponse, 4, 7, { errorCode: 27 }))
  const requestVersion = parseResponseTo('heartbeat:4')!
  t.strictSame(requestVersion, { api: 'Heartbeat', version: 4 })
  t.strictSame(titles(await decodeChunks(frame, undefined, { requestVersion })), [
    'Heartbeat response v4',
  ])
  const metadata = Buffer.concat(
    encodeResponseFrame(MetadataResponse, 12, 7, {
      brokers: [{ nodeId: 1, host: 'localhost', port: 9092 }],
      clusterId: 'tea',
      controllerId: 1,
      topics: [],
    }),
  )
  const [guessed] = await decodeChunks(metadata)
  assertMatch(t, guessed, { title: /^Metadata response v1\d$/, notes: [/^guessed.*--response-to/] })
  for (const wrong of ['Heartbeat:99', 'Nothing:1', '']) t.equal(parseResponseTo(wrong), undefined)
})

/** Builds a pcap file of one connection from the bytes that each side sends. */
function pcapOf(...turns: readonly (readonly ['client' | 'broker', Buffer])[]): Buffer {
  const pieces: Buffer[] = [Buffer.from('a1b2c3d40002000400000000000000000000ffff00000065', 'hex')]
  const sent = { client: 0, broker: 0 }
  for (const [from, bytes] of turns) {
    for (let at = 0; at < bytes.length; at += 60_000) {
      const payload = bytes.subarray(at, at + 60_000)
      // The packet header, then IPv4 at 16 and TCP at 36.
      const head = Buffer.alloc(56)
      for (const offset of [8, 12]) head.writeUInt32BE(40 + payload.length, offset)
      head.write('4500000000000000400600007f0000017f000001', 16, 'hex')
      head.writeUInt16BE(40 + payload.length, 18)
      head.writeUInt16BE(50_000, from === 'client' ? 36 : 38)
      head.writeUInt16BE(9092, from === 'client' ? 38 : 36)
      head.writeUInt32BE(sent[from], 40)
      head.writeUInt16BE(0x5018, 48)
      sent[from] += payload.length
      pieces.push(head, payload)
    }
  }
  return Buffer.concat(pieces)
}

t.test('decodes large frames in a packet capture completely', async (t) => {
  const names = Array.from({ length: 1500 }, (_, i) => `topic-${i}`.padEnd(200, '_'))
  const request = encodeRequestFrame(MetadataRequest, 1, header, {
    topics: names.map((name) => ({ name })),
  })
  const topics = names.map((name) => ({ errorCode: 0, name, partitions: [] }))
  const response = encodeResponseFrame(MetadataResponse, 1, 7, { brokers: [], topics })
  const file = pcapOf(['client', Buffer.concat(request)], ['broker', Buffer.concat(response)])
  const sections = await decodeChunks(file, undefined, { maxAnnotations: 100_000 }, file.length)
  t.strictSame(
    sections.map(({ parts }) => parts.findLast(({ path }) => path.endsWith('.name'))?.value),
    [names.at(-1), names.at(-1)],
  )
})

t.test('a packet capture keeps a request while many later ones arrive', async (t) => {
  const other = Buffer.concat(encodeRequestFrame(MetadataRequest, 1, header, { topics: [] }))
  const file = pcapOf(['client', heartbeat], ['client', Buffer.alloc(25_000 * other.length, other)])
  const isWanted = ({ api }: { readonly api: string | undefined }) => api === 'Heartbeat'
  t.strictSame(titles(await decodeChunks(file, undefined, { isWanted }, file.length)), [
    '1: Heartbeat request v4',
  ])
})

t.test('decodes every broker file completely', async (t) => {
  // Data written by samsa's first release and by Apache Kafka.
  const roots = ['released/data', 'metadata-log'].map((name) => {
    return join(process.cwd(), 'test/golden', name)
  })
  const files = roots
    .flatMap((root) => readdirSync(root, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
  const kinds = new Set<string>()
  for (const { parentPath, name } of files) {
    const path = join(parentPath, name)
    const kind = fileKind(path)
    if (kind === undefined) continue
    kinds.add(kind.what)
    const bytes = readFileSync(path)
    const sections = await decodeChunks(bytes, path, {}, 50)
    t.equal(
      sections.reduce((sum, section) => sum + section.bytes.length, 0),
      bytes.length,
      path,
    )
    t.notOk(
      sections.some(({ parts }) => hasInvalidPart(parts)),
      `${path} is understood`,
    )
  }
  t.ok(kinds.size >= 12, `${kinds.size} kinds of files`)
})

t.test('handles truncated and invalid log segments', async (t) => {
  const batch = buildBatch({ records: [{ key: null, value: Buffer.from('tea') }], timestamp: 0 })
  const name = '/data/orders-0/00000000000000000000.log'
  const torn = await decodeChunks(Buffer.concat([batch, batch.subarray(0, 30)]), name)
  t.equal(torn.length, 2)
  t.match(torn[1]!.parts.at(-1), { type: 'omitted', value: /30 of 71 bytes/ })
  const [zeros, ...others] = await decodeChunks(Buffer.alloc(10_000), name)
  assertMatch(t, zeros, { notes: ['9936 more unreadable bytes follow'] })
  t.equal(others.length, 0)
})

t.test('explains or cleanly rejects arbitrary input', async (t) => {
  const random = seededRandom(9)
  for (let round = 0; round < 150; round++) {
    const bytes = random.bytes(random.int(300))
    // Often start with a valid API key and version.
    if (bytes.length > 4 && random.int(3) > 0) {
      bytes.writeUInt32BE(random.int(93) * 65_536 + random.int(14), 0)
    }
    const names = [undefined, '00000000000000000000.log', '00000000000000000009.timeindex']
    const name = names[random.int(3)]
    await t.resolves(
      decodeChunks(bytes, name).catch((error: Error) => {
        if (error.name !== 'TextBytesError') throw error
      }),
    )
  }
})

t.test('the unused space of an index is one section', async (t) => {
  const unused = (bytes: number) => new RegExp(`^${bytes} zero bytes: unused.*segment.index.bytes$`)
  const titlesOf = async (name: string, ...suffix: Buffer[]) => {
    const path = `test/golden/orders-0/000000000000000000${name}`
    return titles(await decodeChunks(Buffer.concat([readFileSync(path), ...suffix]), path))
  }
  const zeros = Buffer.alloc(24_000)
  assertMatch(t, await titlesOf('12.index'), [unused(96)])
  assertMatch(t, await titlesOf('12.timeindex', zeros), [unused(24_096)])
  assertMatch(t, await titlesOf('01.index', zeros), ['2 entries', unused(24_000)])
  assertMatch(t, await titlesOf('00.timeindex'), ['1 entry'])
  assertMatch(t, await titlesOf('00.index', zeros, Buffer.alloc(8, 1)), [
    /^24000 .*unexpected/,
    '1 entry',
  ])
  assertMatch(t, await titlesOf('01.txnindex', zeros), ['1 entry', /unexpected/])
  t.strictSame(
    titles(await decodeChunks(Buffer.alloc(12), '00000000000000000000.timeindex')),
    ['1 entry'],
    'a record with timestamp 0',
  )
})

t.test('explains sequence overflows and compacted batches', async (t) => {
  const sectionOf = async (input: Partial<BatchInput>) => {
    const batch = buildBatch({
      records: [{}, {}],
      producerId: 7,
      producerEpoch: 0,
      baseSequence: 0,
      ...input,
    })
    return (await decodeChunks(batch, '00000000000000000000.log'))[0]!
  }
  const noteOf = async (field: string, input: Partial<BatchInput>) =>
    (await sectionOf(input)).parts.find(({ path }) => path === field)!.note
  t.match(
    await noteOf('baseSequence', { baseSequence: -(2 ** 31) }),
    /INVALID_RECORD.*2147483647 is 0/,
  )
  t.match(await noteOf('baseSequence', { baseSequence: 2 ** 31 - 1 }), /next batch starts at 1:/)
  t.equal(await noteOf('baseSequence', { baseSequence: 2 ** 31 - 3 }), undefined)
  t.equal(await noteOf('baseSequence', { baseSequence: -1, producerId: -1 }), undefined)
  t.equal(await noteOf('baseSequence', { baseSequence: -1, control: true }), undefined)

  const compacted = { baseOffset: 10, lastOffsetDelta: 4 }
  const empty = { ...compacted, records: [] }
  t.match(await noteOf('recordsCount', empty), /producer's last batch.*continues at offset 15$/)
  t.match(await noteOf('recordsCount', compacted), /^fewer records.*continues at offset 15$/)
  t.equal(await noteOf('recordsCount', {}), undefined)
  t.equal((await sectionOf(empty)).diagnosis, undefined)
})
