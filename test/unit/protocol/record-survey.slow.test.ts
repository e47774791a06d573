import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { HEADER_SIZE } from '../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { emptyOutline, readOutline } from '../../../src/protocol/records/record-scan.ts'
import { surveyRecords } from '../../../src/protocol/records/record-survey.ts'
import { VarintReader } from '../../../src/protocol/records/varint.ts'
import { ciOrSoak } from '../../support/soak.ts'

const NOW = 1_700_000_000_000
const random = seededRandom(18)
const pick = <T>(values: readonly T[]): T => values[random.int(values.length)]!
/** Values at the boundaries of varint lengths. */
const SIZES = [0, 1, 63, 64, 8191, 8192]
const DELTAS = [0, 63, -64, 64, 8192, -8193, 2 ** 20, 2 ** 27 - 1, -(2 ** 27)]

function records(count: number, sizes: readonly number[]): Buffer {
  const bytes = () => (random.int(4) === 0 ? null : random.bytes(pick(sizes)))
  const header = () => ({ key: 'h'.repeat(pick(sizes)), value: bytes() })
  return buildBatch({
    records: Array.from({ length: count }, (_, index) => ({
      key: bytes(),
      value: bytes(),
      headers: Array.from({ length: random.int(3) }, header),
      timestamp: NOW + (index === 0 ? 0 : pick(DELTAS)),
    })),
  }).subarray(HEADER_SIZE)
}

/** Computes a survey with the full reader. Returns undefined for malformed records or offset gaps. */
function readFully(bytes: Buffer, count: number) {
  const reader = new VarintReader(bytes)
  reader.reset(bytes, 0, bytes.length)
  const outline = emptyOutline()
  const deltas: number[] = []
  let allHaveKeys = true
  for (let index = 0; index < count; index++) {
    try {
      readOutline(reader, outline)
    } catch {
      return undefined
    }
    if (outline.offsetDelta !== index) return undefined
    deltas.push(outline.timestampDelta)
    allHaveKeys &&= outline.keySize >= 0
  }
  if (reader.position !== bytes.length) return undefined
  return {
    minTimestampDelta: Math.min(...deltas),
    maxTimestampDelta: Math.max(...deltas),
    allHaveKeys,
  }
}

t.test('typical producer records are surveyed', async (t) => {
  const batches = Array.from({ length: ciOrSoak(70, 200) }, (_, index) => {
    const count = 1 + (index % 70)
    return { count, bytes: records(count, SIZES) }
  })
  batches.push({ count: 2, bytes: records(2, [2 ** 20]) })
  const surveys = batches.map(({ bytes, count }) => surveyRecords(bytes, count))
  t.notOk(surveys.includes(undefined))
  t.strictSame(
    surveys,
    batches.map(({ bytes, count }) => readFully(bytes, count)),
  )
})

t.test('a survey of corrupt records never disagrees with the full reader', async (t) => {
  const mismatches: string[] = []
  let surveyed = 0
  for (let round = 0; round < 20_000; round++) {
    const written = 1 + random.int(3)
    const whole = records(written, [0, 1, 2])
    for (let left = 1 + random.int(2); left > 0; left--) {
      whole[random.int(whole.length)] = pick([0, 1, 2, 3, 0x7f, 0x80, 0xff, random.int(256)])
    }
    const bytes = whole.subarray(0, whole.length - pick([0, 0, 0, 1, 2]))
    const count = written + pick([0, 0, 0, 1, -1])
    const survey = surveyRecords(bytes, count)
    if (survey === undefined) continue
    surveyed++
    if (JSON.stringify(survey) !== JSON.stringify(readFully(bytes, count))) {
      mismatches.push(`${count} in ${bytes.toString('hex')}`)
    }
  }
  t.strictSame(mismatches, [])
  t.ok(surveyed > 1000, 'many corrupted records are still well-formed')
})

t.test('unusual records fall back to the full reader', async (t) => {
  const days = [NOW, NOW + 2 ** 27].map((timestamp) => ({ key: null, value: null, timestamp }))
  const apart = buildBatch({ records: days }).subarray(HEADER_SIZE)
  t.equal(surveyRecords(apart, 2), undefined, 'a five-byte timestamp delta')
  t.equal(readFully(apart, 2)?.maxTimestampDelta, 2 ** 27)
  t.equal(surveyRecords(Buffer.alloc(0), 0), undefined, 'no records')
  t.equal(surveyRecords(records(1, [1]), 2 ** 31 - 1), undefined, 'an excessive record count')
  const headers = Buffer.from('120000000101feffff7f', 'hex')
  t.equal(surveyRecords(headers, 1), undefined, 'an excessive header count')
})
