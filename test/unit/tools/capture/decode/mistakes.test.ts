import { t } from '#tap'
import { computeChecksum } from '../../../../../src/protocol/records/batch.ts'
import { type DecodeOptions, decodeBytes } from '../../../../../src/tools/capture/decode/decode.ts'
import { bytesOfText } from '../../../../../src/tools/capture/decode/text-bytes.ts'
import { sectionLines } from '../../../../../src/tools/cli/commands/traffic/decode/lines.ts'
import {
  batch,
  batches,
  bytesOf,
  PLAIN_TOKEN,
  produce,
  requests,
  responses,
  sized,
  VERSIONS_REQUEST,
} from '../../../../support/protocol/mistaken-frames.ts'

async function decode(bytes: Buffer, options: DecodeOptions = {}) {
  const sections = []
  for await (const section of decodeBytes(bytes, options)) sections.push(section)
  const text = sections.flatMap((each) => [...sectionLines(each)]).join('\n')
  return { text, kind: sections.at(-1)!.diagnosis?.mistake?.kind }
}

t.test('names the mistake in a request, a batch and a response', async (t) => {
  const requestVersion = { api: 'ApiVersions', version: 4 } as const
  for (const [frames, options] of [
    [requests, {}],
    [batches, {}],
    [responses, { requestVersion }],
  ] as const) {
    for (const [kind, bytes] of Object.entries(frames)) {
      // The size prefix is optional here.
      t.equal((await decode(bytes, options)).kind, kind === 'size-missing' ? undefined : kind)
    }
  }
  for (const kind of ['header-version', 'size-includes-itself'] as const) {
    t.equal(
      (await decode(bytesOf(VERSIONS_REQUEST, responses[kind]))).kind,
      kind,
      'after its request',
    )
  }
})

t.test('states the encoding of compact lengths and varints', async (t) => {
  t.match((await decode(VERSIONS_REQUEST)).text, /"app" +compact: length 3 \+ 1/)
  t.match((await decode(produce())).text, /zigzag: 16 means 8/)
})

t.test('hides a raw token, and the credential in a malformed request', async (t) => {
  for (const header of ['', '0024 0001 00000002 0002 6d65 00000005', '2400 0100 02000000 0000']) {
    t.notMatch((await decode(sized(header, PLAIN_TOKEN))).text, /hunt|68 75|75 73|117/)
  }
})

t.test('reads a dump with columns, a heading and a prefix on each line', async (t) => {
  const rows = [
    'Idx  | Hex         | ASCII',
    '-----+-------------+------',
    '0000 | 00 00 00 13 | ....',
    '0004 | 61 62 7c    | ab|',
  ]
  for (const prefix of [
    '',
    'remote: [tester::#AB1] ',
    '\x1b[33m[stage-4] \x1b[0m',
    '12:00:01 | ',
  ]) {
    t.equal(
      bytesOfText(rows.map((row) => prefix + row).join('\r\n')).toString('hex'),
      '0000001361627c',
    )
  }
  t.throws(() => bytesOfText(`${rows[2]}\n0008 | 00 | .`), /line 2: .* offset 0004/)
  t.equal(bytesOfText('0000 | 00 03').length, 4, 'hexadecimal with separators')
})

t.test('reads array literals', async (t) => {
  for (const text of [
    '{0, 18, 0, -1}',
    '[]byte{0, 18, 0, 255}',
    'new byte[] {0, 18, 0, -1};',
    'vec![0, 18, 0, 255]',
    '0, 18, 0, -1',
    '[]byte{0x0, 0x12, 0x0, 0xff}',
    '{00, 12, 00, ff}',
  ])
    t.equal(bytesOfText(text).toString('hex'), '001200ff', text)
})

t.test('recognizes the contents of a bytes field without their frame', async (t) => {
  for (const [hex, expected] of [
    [
      '0001 00000001 0001 74 00000001 00000002 ffffffff',
      /^ConsumerProtocolAssignment v1.*guessed.*userData +null\n$/s,
    ],
    ['0000 00000001 0001 74 ffffffff', /^ConsumerProtocolSubscription v0/],
    [
      '82534e4150505900 01000000 00000001 00000001 00',
      /^snappy-java.*version .*little-endian.*blocks.0..data/s,
    ],
  ] as const)
    t.match((await decode(bytesOf(hex))).text, expected)
})

t.test('marks offset deltas that repeat or leave the batch, but not gaps', async (t) => {
  const notes = async (lastOffsetDelta: number, ...zigzagDeltas: string[]) => {
    const bytes = batch(zigzagDeltas.map((delta) => `0c 00 00 ${delta} 01 01 00`).join(''))
    bytes.writeInt32BE(lastOffsetDelta, 23)
    bytes.writeInt32BE(zigzagDeltas.length, 57)
    bytes.writeUInt32BE(computeChecksum(bytes, 0), 17)
    return (await decode(bytes)).text.match(/(?<=\.offsetDelta .*)offset -?\d(; should[^;\n]*)?/g)
  }
  t.strictSame(await notes(5, '02', '06'), ['offset 1', 'offset 3'])
  t.strictSame(await notes(1, '00', '00'), [
    'offset 0',
    'offset 0; should exceed the earlier offsetDelta 0',
  ])
  t.strictSame(await notes(2, '01', '06', '04'), [
    'offset -1; should be between 0 and lastOffsetDelta (2)',
    'offset 3; should be between 0 and lastOffsetDelta (2)',
    'offset 2',
  ])
})

t.test('explains why an assignment without a protocol type is not expanded', async (t) => {
  const requestVersion = { api: 'SyncGroup', version: 0 } as const
  const text = async (hex: string) =>
    (await decode(sized('00000007 0000', sized(hex)), { requestVersion })).text
  const partitions = '0000 00000001 0001 74 00000001 00000002'
  t.match(
    await text(partitions),
    /type is not stated. Read as ConsumerProtocolAssignment v0: userData/,
  )
  t.match(await text(`${partitions} ffffffff 00`), /ends after 21 of 22 bytes/)
  t.match(await text(`${partitions} ffffffff`), /ConsumerProtocolAssignment v0 +guessed/)
  for (const valid of ['', `${partitions} ffffffff`]) t.notMatch(await text(valid), /not expanded/)
})

t.test('the length of a bytes field excludes its prefix', async (t) => {
  for (const length of [0, 3, 256, 300]) {
    const { text } = await decode(bytesOf('0000 00000001 0001 74', sized('00'.repeat(length))), {
      structure: 'subscription',
    })
    t.match(text, new RegExp(`userData +${length} bytes`))
  }
})

t.test('marks a guessed structure, and decodes a selected one', async (t) => {
  const bytes = bytesOf('0001 00000001 0001 74 00000000')
  t.match((await decode(bytes)).text, /guessed.*--as/)
  t.match((await decode(sized(PLAIN_TOKEN))).text, /guessed/)
  t.notMatch((await decode(VERSIONS_REQUEST)).text, /guessed/)
  for (const [structure, expected] of [
    ['subscription', /^ConsumerProtocolSubscription v1.*ownedPartitions \(malformed\)/s],
    ['assignment', /^ConsumerProtocolAssignment v1/],
    ['request', /^Fetch request v0/],
  ] as const) {
    const { text } = await decode(bytes, { structure })
    t.match(text, expected)
    t.notMatch(text, /guessed/)
  }
})
