// The decoder warns about exactly the batches that a broker rejects whatever its topic configs are.

import { t } from '#tap'
import { encodeRequestFrame } from '../../../../../src/protocol/codec/headers.ts'
import { setBaseOffset, updateChecksum } from '../../../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../../../src/protocol/records/builder.ts'
import { ProduceRequest } from '../../../../../src/protocol/schema/produce.ts'
import { decodeBytes } from '../../../../../src/tools/capture/decode/decode.ts'
import type { Section } from '../../../../../src/tools/capture/decode/section.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const LAST_OFFSET_DELTA_AT = 23

const batch = (fields: object = {}): Buffer =>
  buildBatch({ timestamp: 1, records: [{ value: Buffer.from('x') }], ...fields })

function edited(edit: (bytes: Buffer) => void): Buffer {
  const bytes = batch()
  edit(bytes)
  updateChecksum(bytes, 0)
  return bytes
}

function produce(batches: readonly (Buffer | null)[], version = 12): Buffer {
  const partitionData = batches.map((records, index) => ({ index, records }))
  const body = { acks: -1, timeoutMs: 1000, topicData: [{ name: 'orders', partitionData }] }
  const header = { correlationId: 1, clientId: 'shop' }
  return Buffer.concat(encodeRequestFrame(ProduceRequest, version, header, body))
}

async function decode(bytes: Buffer): Promise<Section> {
  for await (const section of decodeBytes(bytes, {})) return section
  throw new Error('No section')
}

const withBaseOffset = edited((bytes) => setBaseOffset(bytes, 0, 5))
const REJECTED: [records: Buffer | null, error: string, reason: RegExp, version?: number][] = [
  [withBaseOffset, 'INVALID_RECORD', /should be 0, but it is 5/],
  [
    edited((bytes) => bytes.writeInt32BE(1, LAST_OFFSET_DELTA_AT)),
    'INVALID_RECORD',
    /range \[0, 1\] and count of records 1/,
  ],
  [batch({ producerId: 1, producerEpoch: 0, baseSequence: -1 }), 'INVALID_RECORD', /sequence/],
  [Buffer.concat([batch(), batch()]), 'INVALID_RECORD', /exactly one record batch/],
  [null, 'INVALID_RECORD', /at least one record batch/],
  [batch().fill(0, 17, 21), 'CORRUPT_MESSAGE', /corrupt/],
  [batch({ compression: 4 }), 'UNSUPPORTED_COMPRESSION_TYPE', /ZStandard/, 6],
]

t.test('names the partition, the error and the reason of a rejected batch', async (t) => {
  for (const [records, error, reason, version] of REJECTED) {
    const { rejections, notes } = await decode(produce([batch(), records], version))
    assertMatch(t, rejections, [{ topic: 'orders', partition: 1, error, reason }])
    t.match(notes.at(-1), new RegExp(`^warning: .* orders-1 with ${error}: .*${reason.source}`))
  }
})

t.test('accepts what a topic config can allow, and changes no bytes', async (t) => {
  const large = { records: [{ value: Buffer.alloc(2_000_000) }] }
  const batches = [batch({ timestamp: 9e15 }), batch(large), batch({ ...large, compression: 1 })]
  const maxTimestampAt = 35
  const frame = produce([...batches, edited((bytes) => bytes.writeInt32BE(7, maxTimestampAt))])
  const original = Buffer.from(frame)
  const section = await decode(frame)
  t.strictSame([section.notes, section.rejections], [[], undefined])
  t.ok(frame.equals(original))
})

t.test('a stored batch and a truncated request get no warning', async (t) => {
  t.equal((await decode(withBaseOffset)).rejections, undefined)
  t.equal((await decode(produce([batch()]).subarray(0, -10))).rejections, undefined)
})
