import { t } from '#tap'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'

const sourceOf = (schema: string, references: { schema: string }[] = []) => ({ schema, references })
const record = (name: string, ...types: string[]) => {
  const fields = types.map((type, index) => `{"name":"f${index}","type":${type}}`)
  return `{"type":"record","name":"${name}","fields":[${fields.join()}]}`
}
const numbers = (count: number) => Array.from({ length: count }, (_, index) => index)

/** Builds a chain of record types, each with `fields` fields of the previous type. */
const chain = (length: number, fields: number, first = '"int"') =>
  numbers(length).map((index) => {
    const types = numbers(fields).map(() => (index === 0 ? first : `"R${index - 1}"`))
    return { schema: record(`R${index}`, ...types) }
  })

t.test('excessive nesting is rejected', async (t) => {
  const tooDeep = new SyntaxError('the schema nests more than 1000 levels deep')
  const array = (depth: number) =>
    `${'{"type":"array","items":'.repeat(depth)}"int"${'}'.repeat(depth)}`
  t.equal(avro.print(sourceOf(array(1000))), array(1000))
  t.throws(() => avro.print(sourceOf(array(10_000))), tooDeep)
  t.throws(() => avro.print(sourceOf('['.repeat(10_000_000))), tooDeep)
  const types = numbers(2000).map((index) =>
    record(`R${index}`, `["null","R${(index + 1) % 400}"]`),
  )
  t.throws(() => avro.print(sourceOf(`[${types.join()}]`)), tooDeep)
  t.throws(() => avro.present(sourceOf('"R499"', chain(500, 1)), 'resolved'), tooDeep)
})

t.test('deep chains of referenced types can be compared', async (t) => {
  const [longs, ints] = [chain(2000, 1, '"long"'), chain(2000, 1)]
  t.strictSame(avro.compare(sourceOf('"R1999"', longs), sourceOf('"R1999"', ints)), [])
  const [found] = avro.compare(sourceOf('"R1999"', ints), sourceOf('"R1999"', longs))
  t.equal(found?.errorType, 'TYPE_MISMATCH')
})

t.test('types that are referenced repeatedly are compared once', async (t) => {
  const [longs, ints] = [chain(100, 3, '"long"'), chain(100, 3)]
  t.strictSame(avro.compare(sourceOf('"R99"', longs), sourceOf('"R99"', ints)), [])
  t.equal(avro.compare(sourceOf('"R99"', ints), sourceOf('"R99"', longs)).length, 1000)
  const cycle = (length: number) =>
    sourceOf(
      `[${numbers(length).map((index) => record(`R${index}`, `["null","R${(index + 1) % length}"]`))}]`,
    )
  t.equal(avro.compare(cycle(31), cycle(32)).length > 0, true)
})

t.test('a default that fits many types of a union is checked once', async (t) => {
  const union = '["A","B","C","null"]'
  const types = ['A', 'B', 'C'].map((name) => record(name, union))
  const value = `${'{"f0":'.repeat(300)}1${'}'.repeat(300)}`
  const field = `{"name":"f","type":[${types}],"default":${value}}`
  const schema = `{"type":"record","name":"R","fields":[${field}]}`
  t.throws(() => avro.print(sourceOf(schema)), { name: 'SyntaxError', message: /default/ })
})
