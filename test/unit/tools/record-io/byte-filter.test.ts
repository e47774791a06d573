import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import {
  buildBatch,
  type SkipRecord,
  shownRecords,
} from '../../../../src/protocol/records/index.ts'
import { commandFilters } from '../../../../src/tools/cli/commands/records/command-filters.ts'
import { byteFilter } from '../../../../src/tools/record-io/display/byte-filter.ts'
import {
  encodedData,
  framed,
  HEADERS,
} from '../../../../src/tools/schema-registry/decoding/framing.ts'
import { ciOrSoak } from '../../../support/soak.ts'

const NAMES = String.raw`"id" "id" "id" "a" "a" "$x" "é" "0" "\u0069d" "i\u0064" "\u0061" "\"id" "\u00e9"`
const SCALARS = String.raw`7 7 8 -7 0 -0 7.5 7.50 77 7.0 0.7e1 70E-1 1e400 07 "7" "\u0037" "+7" "paid" "p\u0061id" "open"
  "a\/b" "a/b" "é" "\u00e9" "\"id\":7" "\\u0069" "" "2026-01-15T10:00:00Z" true false null`
const OPERANDS = [
  '7',
  '7.0',
  '7.5',
  '0',
  '007',
  '"7"',
  '8',
  'paid',
  'a/b',
  'é',
  '',
  'null',
  'true',
  '2026-01-15',
  '[7]',
]
const PATHS = ['id', 'id', 'id', 'a.id', 'a[*].id', 'id[0]', 'id.0', 'id[*]', '*', '$x', 'é', '$']

const oneOf = (words: string) => fc.constantFrom(...words.split(/\s+/))
const colon = fc.constantFrom(':', ':', ': ', '\t:\r\n ')
const { object } = fc.letrec<{ object: string; value: string }>((tie) => ({
  object: fc
    .array(fc.tuple(oneOf(NAMES), colon, tie('value')), { minLength: 1, maxLength: 3 })
    .map((members) => `{${members.map((member) => member.join(''))}}`),
  value: fc.oneof(
    { maxDepth: 2 },
    { weight: 6, arbitrary: oneOf(SCALARS) },
    tie('object'),
    fc.array(tie('value'), { maxLength: 2 }).map((items) => `[${items}]`),
  ),
}))
const part = fc.oneof(
  { weight: 12, arbitrary: object.map((text) => Buffer.from(text)) },
  fc.tuple(object, fc.nat(20)).map(([text, end]) => Buffer.from(text).subarray(0, end)),
  fc.constantFrom(
    null,
    Buffer.from('7'),
    Buffer.of(0xff),
    Buffer.of(0xff, 0xf9),
    framed(1, Buffer.of(14)),
  ),
)
const header = fc.record({
  key: fc.constantFrom('paid', 'trace', 'é', HEADERS.value),
  value: fc.constantFrom(null, Buffer.from('"id":7'), framed(1, Buffer.of())),
})
const record = fc.record({ key: part, value: part, headers: fc.array(header, { maxLength: 1 }) })
const condition = fc.oneof(fc.constantFrom(...PATHS), {
  weight: 8,
  arbitrary: fc
    .tuple(fc.constantFrom(...PATHS), oneOf('= = = != < >= ~'), fc.constantFrom(...OPERANDS))
    .map((parts) => parts.join('')),
})
const text = fc.constantFrom('7', 'paid', 'é', 'a/b', '"id"', 'i', '-7', '\ufffd', '\ud83d', '')
const option = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(fc.constantFrom('filter', 'filter', 'key-filter'), condition) },
  fc.tuple(fc.constantFrom('key', 'search'), text),
)

let skipped = 0

/** Returns everything that a command reports about some batches. */
function outcomeOf(batches: readonly Buffer[], options: readonly string[][], usesBytes: boolean) {
  const values = (name: string) => options.flatMap(([each, value]) => (each === name ? value! : []))
  const { filter, mismatches, byteConditions } = commandFilters({ values, has: () => false })
  const skipper = byteFilter(byteConditions)
  const skips: SkipRecord = (span) => skipper(span) && ++skipped > 0
  const offsets = batches.map((batch) => {
    const kept: number[] = []
    for (const each of shownRecords(batch, 0, usesBytes ? skips : undefined)) {
      const hasSchema = encodedData(each, 'key') ?? encodedData(each, 'value')
      if (hasSchema || filter(each)) kept.push(each.offset)
    }
    return kept
  })
  let error: unknown
  try {
    mismatches.check()
  } catch (thrown) {
    error = (thrown as Error).message
  }
  return { offsets, error, messages: mismatches.messages, lookups: mismatches.lookups }
}

t.test(
  'rejecting records on their bytes changes neither the results nor the notices',
  async (t) => {
    const pool = (await fc.sample(record, { seed: 1, numRuns: 2000 })).map((each) => ({
      ...each,
      timestamp: 0,
    }))
    const batch = fc
      .array(fc.nat(pool.length - 1), { minLength: 1, maxLength: 10 })
      .map((indexes) => buildBatch({ records: indexes.map((index) => pool[index]!) }))
    const numRuns = ciOrSoak(1000, 20_000)
    const property = fc.property(
      fc.array(batch, { minLength: 1, maxLength: 4 }),
      fc.array(option, { minLength: 1, maxLength: 2 }),
      (batches, options) => {
        assert.deepEqual(outcomeOf(batches, options, true), outcomeOf(batches, options, false))
      },
    )
    await fc.assert(property, { seed: 1, numRuns })
    t.ok(skipped > numRuns / 2, `${skipped} records are skipped`)
  },
)

t.test('every spelling of a number is found', async (t) => {
  const spellings = { 0: ['-0', '0.0', '0e5'], 7.5: ['7.50', '75e-1', '"7.5"', '"7\\u002e5"'] }
  for (const [operand, texts] of Object.entries(spellings)) {
    const values = ['1', '2', ...texts].map((each) => Buffer.from(`{"id":${each}}`))
    const batch = buildBatch({ records: values.map((value) => ({ value, timestamp: 0 })) })
    const { offsets } = outcomeOf([batch], [['filter', `id=${operand}`]], true)
    t.strictSame(offsets, [texts.map((_, i) => i + 2)], operand)
  }
})

t.test('a skipped record is still validated', async (t) => {
  const headers = [{ key: 'a', value: Buffer.from('b') }]
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), headers, timestamp: 0 }]
  const batch = buildBatch({ records })
  const errorOf = (bytes: Buffer, skips?: SkipRecord): string => {
    try {
      Array.from(shownRecords(bytes, 0, skips))
      return 'valid'
    } catch (error) {
      return (error as Error).message
    }
  }
  const errors = new Set<string>()
  for (let at = batch.length - 13; at < batch.length; at++) {
    for (const byte of [0, 1, 3, 4, 0x7e, 0xff]) {
      const damaged = Buffer.from(batch).fill(byte, at, at + 1)
      assert.equal(
        errorOf(damaged, () => true),
        errorOf(damaged),
      )
      errors.add(errorOf(damaged))
    }
  }
  t.ok(errors.size > 4, [...errors].join())
})
