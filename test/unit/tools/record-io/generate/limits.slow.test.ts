import { t } from '#tap'
import {
  compileGenerator,
  generatedSource,
} from '../../../../../src/tools/record-io/generate/generator.ts'
import { avroRecord, distinct, NOW_MS, schemaOf, texts, values } from './generated.ts'

const json = (schema: unknown) => ({ schema: schemaOf('JSON', schema) })
const placeholder = (text: string) => ({ template: JSON.stringify(`{{${text}}}`) })

async function chunksOf(template: string, count: number): Promise<string[][]> {
  const generator = await compileGenerator({ randomSeed: 1, template })
  const chunks: string[][] = []
  for await (const chunk of generatedSource(generator, 't', count, () => NOW_MS)()) {
    chunks.push(chunk.map(({ record }) => String(record.value)))
  }
  return chunks
}

t.test('a chunk ends after 1000 records or 1 MiB, and the next one continues', async (t) => {
  const small = await chunksOf('"{{counter}}"', 2001)
  t.strictSame(
    small.map(({ length }) => length),
    [1000, 1000, 1],
  )
  t.ok(small.flat().every((text, index) => text === `${index + 1}`))
  const large = await chunksOf(`"${'x'.repeat(400_000)}"`, 4)
  t.strictSame(
    large.map(({ length }) => length),
    [3, 1],
  )
})

t.test("samsa's own methods reject unknown options and wrong arguments", async (t) => {
  const invalid = [
    'counter({"start":5,"stpe":2})',
    'counter({"start":1.5})',
    'counter({}, 1)',
    'now("weeks")',
    'now("ms", 1)',
    'text(1)',
    'text("a", "b")',
    'helpers.arrayElement([])',
    'helpers.arrayElement([1], 2)',
    'helpers.arrayElements([1], 1, 1)',
    'helpers.weightedArrayElement([{"weight":1,"value":1,"vlaue":2}])',
    'helpers.weightedArrayElement([{"weight":0,"value":1}])',
    'helpers.weightedArrayElement([{"weight":1}])',
    'helpers.multiple(1, {"count":1,"cuont":2})',
    'helpers.multiple(1, {}, 3)',
    'helpers.multiple(1, {"count":{"min":1,"max":2,"mxa":3}})',
    'helpers.multiple(1, {"count":{"min":2,"max":1}})',
    'helpers.multiple(1, {"count":{"min":0.5,"max":1}})',
    'helpers.fromRegExp("a", "b")',
  ]
  for (const text of invalid) await t.rejects(texts(placeholder(text), 1), /expected|must be/, text)
})

t.test('the limits of a template allow their own value, and no more', async (t) => {
  const repeated = (count: number) => ({
    template: JSON.stringify(Array(count).fill('{{datatype.boolean}}')),
  })
  t.equal((await values(repeated(10_000), 1))[0].length, 10_000)
  await t.rejects(texts(repeated(10_001), 1), /limit of 10000 placeholders/)
  const subset = (count: number) =>
    placeholder(`helpers.arrayElements([${Array(count).fill(1)}], 2)`)
  t.strictSame(await texts(subset(1000), 1), ['[1,1]'])
  await t.rejects(texts(subset(1001), 1), /exceeds 1000 items/)
  t.equal((await texts(placeholder('string.alpha(1000)'), 1))[0]!.length, 1000)
  await t.rejects(texts(placeholder('string.alpha(1001)'), 1), /exceeds the limit of 1000/)
  await t.rejects(texts(placeholder('number.int(1e16)'), 1), /exceeds 2\^53/)
})

t.test('numbers and sets of keys have limits', async (t) => {
  const bound = (exponent: number) => json(`{"type":"number","maximum":1e${exponent}}`)
  t.equal((await texts(bound(400), 1)).length, 1)
  await t.rejects(texts(bound(401), 1), /limit of 400 for an exponent/)
  const price = { type: 'bytes', logicalType: 'decimal', precision: 400, scale: 301 }
  await t.rejects(texts({ schema: avroRecord({ price }) }, 1), /scale exceeds the limit of 300/)
  const template = JSON.stringify({ id: `{{counter}}${'x'.repeat(500_000)}` })
  await t.rejects(texts({ template, keyField: 'id', keys: 100 }, 1), /exceed the limit of 32 MiB/)
})

t.test('a template adds a field only to an object that allows it', async (t) => {
  const closed = { properties: { a: { const: 1 } }, required: ['a'], additionalProperties: false }
  const template = '{"extra":2}'
  await t.rejects(texts({ ...json(closed), template }, 1), /no field extra/)
  for (const more of [{ additionalProperties: true }, { patternProperties: { '^e': {} } }]) {
    const [value] = await values({ ...json({ ...closed, ...more }), template }, 1)
    t.strictSame(value, { a: 1, extra: 2 })
  }
})

t.test('numbers cover narrow bounds, and stay near the usual range within wide ones', async (t) => {
  const rangeOf = async (bounds: object) => {
    const numbers: number[] = await values(json({ type: 'integer', ...bounds }), 200)
    return { min: Math.min(...numbers), max: Math.max(...numbers) }
  }
  t.strictSame(await rangeOf({ minimum: -2, exclusiveMaximum: 3 }), { min: -2, max: 2 })
  t.ok((await rangeOf({ minimum: 0, maximum: 10_000_000 })).max > 5_000_000)
  const wide = await rangeOf({ minimum: 0, maximum: 10_000_001 })
  t.ok(wide.min >= 0 && wide.max > 500 && wide.max <= 1000)
  const negative = await rangeOf({ maximum: -5000 })
  t.ok(negative.min >= -6000 && negative.min < -5500 && negative.max <= -5000)
  const large = await rangeOf({ minimum: 5000 })
  t.ok(large.min >= 5000 && large.max > 5500 && large.max <= 6000)
})

t.test('text covers a range of lengths that no word has', async (t) => {
  const all: string[] = await values(json({ type: 'string', minLength: 40, maxLength: 42 }), 50)
  t.strictSame(distinct(all.map(({ length }) => length)), [40, 41, 42])
})
