import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { t } from '#tap'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'
import { nearestFloat } from '../../../../../src/tools/schema-registry/decoding/numbers.ts'
import { valueJob } from '../../../../../src/tools/schema-registry/decoding/value-job.ts'
import { JsonError, JsonNumber, parseJson, printJson } from '../../../../../src/util/json.ts'

const sourceOf = (schema: unknown) => ({ schema: JSON.stringify(schema), references: [] })
const recordOf = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })

/** Returns the hex of the last value, or the problem. */
async function encoded(schema: unknown, values: readonly string[] | Buffer): Promise<string> {
  const { data, ends, problem } = await valueJob.run({
    type: 'AVRO',
    source: sourceOf(schema),
    values,
  })
  return problem ?? data.toString('hex', ends.at(-2), ends.at(-1))
}

const ORDER = recordOf(
  'Order',
  { name: 'id', type: 'long' },
  { name: 'note', type: ['null', 'string'], default: null },
  { name: 'tags', type: { type: 'map', values: ['int', 'double', 'string'] }, default: { a: 1 } },
)
const scalar = fc.constantFrom(
  ...String.raw`1 -7 2.5 1e2 9007199254740993 null "é" "\u00e9" "a\"b" "\/" "\ud800"`.split(' '),
  '"\ud800"',
  '{"string": "x"}',
  '1'.repeat(1001),
)
const order = fc
  .tuple(
    fc.oneof(fc.constant('5'), scalar),
    scalar,
    scalar,
    fc.constantFrom('b', 'b', 'a', '\\u0061'),
  )
  .chain(([id, note, tag, name]) =>
    fc.shuffledSubarray([`"id":${id}`, `"note": ${note}`, `"tags":{"a":2,"${name}":${tag}}`], {
      minLength: 1,
    }),
  )
  .chain((members) => fc.constantFrom(',', ' , ', ',\n').map((comma) => `{${members.join(comma)}}`))

t.test('a scanned text gives the bytes and errors of a parsed one', async (t) => {
  let valid = 0
  const property = fc.property(order, async (text) => {
    let expected: string
    try {
      const value = parseJson(text, { rejectDuplicateKeys: true, maxNumberLength: 1000 })
      expected = avro.encode(sourceOf(ORDER), value).toString('hex')
      assert.equal(await encoded(ORDER, Buffer.from(`{"id":0}\n${printJson(value)}\n`)), expected)
      valid++
    } catch (error) {
      if (error instanceof assert.AssertionError) throw error
      expected = (error instanceof JsonError ? 'invalid JSON: ' : '') + (error as Error).message
    }
    assert.equal(await encoded(ORDER, ['{"id":0}', text]), expected)
  })
  await fc.assert(property, { seed: 1, numRuns: 400 })
  t.ok(valid > 50, `${valid} texts are valid`)
})

t.test('lines have the limits of texts', async (t) => {
  t.match(
    await encoded('double', Buffer.from(`0.${'1'.repeat(999)}\n`)),
    /a number has 1001 characters/,
  )
  t.equal(await encoded('double', Buffer.from(`0.5${'0'.repeat(997)}\n`)), '000000000000e03f')
  const nested = `${'['.repeat(1002)}${']'.repeat(1002)}\n`
  t.match(await encoded('int', Buffer.from(nested)), /nesting exceeds 1000 levels/)
})

t.test('a payload of the schema bytes has no length', async (t) => {
  t.equal(await encoded('bytes', ['"a"', `"${'b'.repeat(64)}"`]), '62'.repeat(64))
})

t.test('a float accepts the numbers that it can hold', async (t) => {
  for (const text of ['16777216', '16777217', '-16777217', '16777218', '16777216.5', '0.1', '-0']) {
    const nearest = nearestFloat(new JsonNumber(text), 'float')
    const expected =
      nearest === undefined
        ? `${text} does not match the type float (at /)`
        : Buffer.from(Float32Array.of(nearest).buffer).toString('hex')
    t.equal(await encoded('float', [text]), expected, text)
  }
})

t.test('a long number has the bytes or the error of its text', async (t) => {
  const middles = fc.integer({ min: 0x3000_0000, max: 0x4c00_0000 }).map((bits) => {
    const [low, high] = new Float32Array(Uint32Array.of(bits, bits + 1).buffer)
    return (low! + high!) / 2
  })
  const nearMiddles = fc
    .tuple(middles, fc.integer({ min: 12, max: 28 }))
    .map(([middle, digits]) => middle.toFixed(digits))
  const others = fc.stringMatching(/^-?(0|[1-9]\d{0,18})(\.\d{1,20})?(e-?\d\d?)?$/)
  const limits = ['1e-999', '1e999', '0e5', `0.${'0'.repeat(50)}1`, '9007199254740993']
  const texts = [
    ...limits,
    ...(await fc.sample(fc.oneof(nearMiddles, others), { seed: 1, numRuns: 1000 })),
  ]
  for (const type of ['float', 'double'] as const) {
    for (const text of texts) {
      const nearest = nearestFloat(new JsonNumber(text), type)
      const expected =
        nearest === undefined
          ? `${text} does not match the type ${type} (at /)`
          : Buffer.from(
              (type === 'float' ? Float32Array : Float64Array).of(nearest).buffer,
            ).toString('hex')
      assert.equal(await encoded(type, [text]), expected, text)
    }
    t.pass(type)
  }
})

t.test('jobs with equal sources parse the schema once', async (t) => {
  const reads = [0, 0]
  for (const i of reads.keys()) {
    const source = {
      references: [],
      get schema() {
        reads[i]!++
        return '{"type":"fixed","name":"Once","size":1}'
      },
    }
    t.equal((await valueJob.run({ type: 'AVRO', source, values: ['"a"'] })).data.toString(), 'a')
  }
  t.ok(reads[1]! < reads[0]!, `the sources were read ${reads.join(' and ')} times`)
})

t.test('an error has the path of its value', async (t) => {
  const numbers = { type: 'map', values: { type: 'array', items: ['null', 'int'] } }
  const schema = recordOf('Row', { name: 'm', type: numbers, default: { d: [1, 'x'] } })
  const problem = '"x" does not match the type int'
  t.equal(
    await encoded(schema, ['{"m":{"a":[],"é":[null,{"int":"x"}]}}']),
    `${problem} (at /m/é/1)`,
  )
  t.equal(await encoded(schema, ['{}']), `${problem} (at /m/d/1)`)
  t.equal(await encoded(schema, ['{"z":1,"m":{}}']), 'Row has no field z (at /)')
  t.equal(await encoded(ORDER, ['{}']), 'the required long field /id is missing')
})

t.test('a union reports the mismatch of a branch only if no other can be meant', async (t) => {
  const cat = recordOf('Cat', { name: 'a', type: 'int' })
  const dog = recordOf('Dog', { name: 'a', type: 'long' })
  t.equal(
    await encoded(['null', cat, 'int'], ['{"a":"x"}']),
    '"x" does not match the type int (at /a)',
  )
  t.equal(
    await encoded([cat, dog], ['{"a":"x"}']),
    '{"a":"x"} does not match the type union (at /)',
  )
  t.match(await encoded([cat, dog], ['{"a":1}']), /^the value at \/ fits both Cat and Dog/)
  t.equal(await encoded([cat, dog], ['{"Cat":{"a":1}}']), '0002')
  t.equal(await encoded([cat, dog], ['{"a":2147483648}']), '028080808010')
})
