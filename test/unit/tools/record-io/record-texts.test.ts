import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import { buildBatch, shownRecords } from '../../../../src/protocol/records/index.ts'
import {
  byteConditionsOf,
  byteFilter,
} from '../../../../src/tools/record-io/display/byte-filter.ts'
import {
  type Condition,
  parseCondition,
  type RecordData,
  recordFilter,
  TypeMismatches,
} from '../../../../src/tools/record-io/display/record-filter.ts'
import { matchFinder } from '../../../../src/tools/record-io/display/record-matches.ts'
import { unicodeEscape } from '../../../../src/util/bidi.ts'
import { readableJson } from '../../../../src/util/json-escapes.ts'
import { ciOrSoak } from '../../../support/soak.ts'

const NOT_ASCII = /[\x80-\uffff]/g
const upperEscape = (unit: string) => `\\u${unicodeEscape(unit).slice(2).toUpperCase()}`

/** The escapes of each library's default output. */
const WRITERS: Record<string, (value: unknown) => string> = {
  javascript: (value) => JSON.stringify(value),
  python: (value) => JSON.stringify(value).replace(NOT_ASCII, unicodeEscape),
  go: (value) => JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, unicodeEscape),
  php: (value) => WRITERS.python!(value).replaceAll('/', '\\/'),
  gson: (value) => JSON.stringify(value).replace(/[<>&=']/g, unicodeEscape),
  'jackson, ESCAPE_NON_ASCII': (value) => JSON.stringify(value).replace(NOT_ASCII, upperEscape),
}

const record = (parts: Partial<RecordData>) => ({ key: null, value: null, headers: [], ...parts })

/** Filters as a command does: on the bytes first. The preceding record is one that the prefilter rejects. */
function finds(condition: Condition, data: RecordData): boolean {
  const records = [record({ value: Buffer.from('~') }), data].map((each) => ({
    ...each,
    timestamp: 0,
  }))
  const mismatches = new TypeMismatches()
  const filter = recordFilter([condition], mismatches)
  const skips = byteFilter(byteConditionsOf([condition], mismatches))
  const found = [...shownRecords(buildBatch({ records }), 0, skips)].filter((each) => filter(each))
  const isFound = found.some(({ offset }) => offset === 1)
  assert.equal(isFound, recordFilter([condition])(data), 'the prefilter has changed the result')
  return isFound
}

const search = (text: string): Condition => ({ place: 'any', operator: 'contains', text })
const keyIs = (text: string): Condition => ({ place: 'key', operator: 'is', text })
const character = fc.constantFrom(...'aZ7 é김😀/<&=\'"\\\n\t\u2028\u202eun')
const word = fc.array(character, { minLength: 1, maxLength: 6 })
const writer = fc.constantFrom(...Object.values(WRITERS))

t.test('a search finds each part of a string, whichever library wrote it', async () => {
  const property = fc.property(word, word, writer, writer, (first, second, write, writeAgain) => {
    const [part, text] = [second.join(''), [...first, ...second].join('')]
    const json = Buffer.from(write({ name: text, n: 1 }))
    assert.ok(finds(search(part), record({ value: json })))
    assert.ok(finds(search(part), record({ key: json })))
    assert.ok(finds(search(part), record({ headers: [{ key: 'h', value: json }] })))
    assert.ok(
      finds(search(part), record({ value: Buffer.from(writeAgain({ payload: `${json}` })) })),
    )
    assert.ok(finds(search(readableJson(`${json}`)), record({ value: json })), 'the shown text')
    assert.ok(finds(search(`${json}`), record({ value: json })), 'the stored text')
    assert.ok(finds(keyIs(text), record({ key: Buffer.from(write(text)) })))
    assert.ok(finds(keyIs(text), record({ key: Buffer.from(write({ id: text })) })))
    assert.ok(!finds(keyIs(`${text}x`), record({ key: Buffer.from(write({ id: text })) })))
    assert.ok(!finds(search(`${part}ß`), record({ value: json })))
    assert.ok(
      finds(
        { place: 'json', name: 'name', operator: 'is', text, isQuoted: true },
        record({ value: json }),
      ),
    )
  })
  await fc.assert(property, { seed: 1, numRuns: ciOrSoak(400, 20_000) })
})

t.test('readable JSON keeps its meaning, and hides no control character', async (t) => {
  const property = fc.property(word, writer, (characters, write) => {
    const text = characters.join('')
    assert.equal(JSON.parse(readableJson(write(text))), text)
  })
  await fc.assert(property, { seed: 1, numRuns: 400 })
  t.equal(
    readableJson(String.raw`{"a":"\uae40 \ud83d\ude00 \/ \u00`),
    String.raw`{"a":"김 😀 / \u00`,
  )
  for (const kept of [String.raw`"\u202e\u001b\u0085\ud83d\\u00e9\u0022"`, String.raw`C:\u00e9`]) {
    t.equal(readableJson(kept), kept)
  }
})

t.test('a key matches in each of its forms, and the match names the form', async (t) => {
  const uuid = '123e4567-e89b-12d3-a456-426614174000'
  const hex = (text: string) => Buffer.from(text, 'hex')
  for (const [key, text, form] of [
    [Buffer.from('42'), '42', undefined],
    [Buffer.from('"42"'), '42', 'json'],
    [Buffer.from('{"id": 42}'), '42', 'field'],
    [Buffer.from('{"id":{"long":9007199254740993}}'), '9007199254740993', 'field'],
    [Buffer.from('{"schema":{"type":"struct"},"payload":{"id":42}}'), '42', 'field'],
    [Buffer.from('{"tenant":1,"id":42}'), '42', 'part'],
    [hex('002a'), '42', 'integer'],
    [hex('ffffffd6'), '-42', 'integer'],
    [Buffer.from('abcd'), '1633837924', 'integer'],
    [hex('7fffffffffffff01'), '9223372036854775553', 'integer'],
    [hex(uuid.replaceAll('-', '')), uuid, 'uuid'],
  ] as const) {
    t.ok(finds(keyIs(text), record({ key })), `${text} as ${form}`)
    t.ok(finds(search(text), record({ key })))
    t.equal(matchFinder([keyIs(text)])(record({ key }))[0]!.form, form)
  }
  for (const [key, text] of [
    ['12', '12594'],
    ['1.1', '1.10'],
    ['042', '42'],
    ['{"id":[42]}', '42'],
    ['{"id":42', '42'],
  ] as const) {
    t.notOk(finds(keyIs(text), record({ key: Buffer.from(key) })), `${key} is not ${text}`)
  }
  const value = Buffer.from('{"tenant":1,"id":42}')
  t.notOk(
    finds({ place: 'value', operator: 'is', text: '42' }, record({ value })),
    'only keys have parts',
  )
  const above = (key: Buffer) =>
    finds({ place: 'key', operator: 'greater than', text: '50' }, record({ key }))
  t.strictSame([hex('00000033'), hex('00000032'), Buffer.from('0049')].map(above), [
    true,
    false,
    false,
  ])
  const paid = record({ value: Buffer.from('paid') })
  t.notOk(finds(search('1885'), paid), 'a number has no parts')
  t.notOk(finds({ place: 'value', operator: 'matches', text: '\\d' }, paid))
  t.ok(recordFilter([keyIs('42')])(record({ key: hex('000000000154') }), { key: '{"id":42}' }))
})

t.test('a header is compared as text, and a decoded number as a number', async (t) => {
  const version = (text: string) => record({ headers: [{ key: 'v', value: Buffer.from(text) }] })
  const condition: Condition = { place: 'header', name: 'v', operator: 'is', text: '1.10' }
  t.ok(finds(condition, version('1.10')))
  t.notOk(finds(condition, version('1.1')))
  const isValue = recordFilter([{ place: 'value', operator: 'is', text: '1.10' }])
  t.ok(isValue(record({ value: Buffer.alloc(8) }), { value: '1.1' }))
})

t.test('conditions select tombstones', async (t) => {
  const values = [null, 'null', '', '{"a":null}'].map((text) => {
    return record({ value: text === null ? null : Buffer.from(text) })
  })
  const found = (condition: Condition) =>
    values.flatMap((each, i) => (finds(condition, each) ? i : []))
  t.strictSame(found({ place: 'value', operator: 'is null' }), [0])
  t.strictSame(found({ place: 'value', operator: 'is', text: 'null' }), [0, 1])
  t.strictSame(found({ place: 'value', operator: 'exists' }), [1, 2, 3])
  t.strictSame(found(parseCondition('json', '$=null')), [0, 1])
  t.strictSame(found(parseCondition('json', '$!=null')), [2, 3])
  t.strictSame(found(parseCondition('json', '$="null"')), [])
  t.strictSame(found({ place: 'json', name: 'a', operator: 'is null' }), [3])
  const headers = [
    { key: 'a', value: null },
    { key: 'b', value: Buffer.of() },
  ]
  t.ok(finds({ place: 'header', name: 'a', operator: 'is null' }, record({ headers })))
  t.notOk(finds({ place: 'header', name: 'b', operator: 'is null' }, record({ headers })))
  t.throws(() => recordFilter([{ place: 'any', operator: 'is null' }]), /needs the key/)
})

t.test('a nested escape is found even if its own characters are escaped', async (t) => {
  for (const nested of [
    String.raw`\\\u007500e9`,
    String.raw`\\u00\u00659`,
    String.raw`\\ \u005Cu00e9`,
  ]) {
    t.ok(finds(search('é'), record({ value: Buffer.from(`"${nested}"`) })), nested)
  }
})

t.test('an unrelated escape does not defeat the prefilter', async (t) => {
  const value = Buffer.from(String.raw`{"path":"C:\\temp\n\u00e9\u003c"}`)
  const skips = byteFilter(byteConditionsOf([search('zebra')], new TypeMismatches()))
  t.strictSame([...shownRecords(buildBatch({ records: [{ value, timestamp: 0 }] }), 0, skips)], [])
})
