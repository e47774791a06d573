import { Ajv2020 } from 'ajv/dist/2020.js'
import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { ciOrSoak } from '../../../../support/soak.ts'
import { distinct, schemaOf, texts, values } from './generated.ts'
import { randomJsonSchema } from './random-json-schema.ts'

const json = (schema: unknown) => ({ schema: schemaOf('JSON', schema) })
const required = (properties: object) =>
  json({ type: 'object', properties, required: Object.keys(properties) })

t.test('ajv accepts the records of random schemas', async (t) => {
  const seeds = process.env.RANDOM_RECORDS_SEEDS ?? ciOrSoak('1-15', '1-300')
  const [first, last = first] = seeds.split('-').map(Number)
  const failures: string[] = []
  const ajv = new Ajv2020({ strict: false, validateSchema: false })
  for (let seed = first!; seed <= last!; seed++) {
    const { schema, witness } = randomJsonSchema(seededRandom(seed))
    const validate = ajv.compile(schema)
    if (!validate(witness)) failures.push(`seed ${seed}: the schema rejects its witness`)
    try {
      const invalid = (await values(json(schema), 20)).find((value) => !validate(value))
      if (invalid) failures.push(`seed ${seed}: ${ajv.errorsText(validate.errors)}`)
    } catch (error) {
      failures.push(`seed ${seed}: ${(error as Error).message}`)
    }
  }
  t.strictSame(failures, [])
})

t.test('formats', async (t) => {
  const formats = {
    'date-time': /^2026-06-15T10:30:00\.000Z$/,
    date: /^2026-06-15$/,
    time: /^10:30:00Z$/,
    duration: /^PT\d+M$/,
    email: /^[\w.-]+@example\.\w+$/,
    hostname: /^[a-z.]+$/,
    ipv4: /^\d+(\.\d+){3}$/,
    ipv6: /^[\da-f]+(:[\da-f]+){7}$/,
    uri: /^https:\/\/example\.com\/\w*$/,
    uuid: /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/,
  }
  const properties = Object.keys(formats).map((format) => [format, { type: 'string', format }])
  for (const value of await values(required(Object.fromEntries(properties)), 5))
    t.match(value, formats)
  const short = await values(json({ type: 'string', format: 'email', maxLength: 15 }), 20)
  t.ok(
    short.every((each) => /^\w+@example\.com$/.test(each)),
    'a format with a length',
  )
})

t.test('a realistic value is used if it matches the pattern', async (t) => {
  const properties = {
    email: { type: 'string', pattern: '^\\S+@\\S+$' },
    city: { type: 'string', pattern: '^\\d$' },
  }
  for (const each of await values(required(properties), 5))
    t.match(each, { email: /@example\./, city: /^\d$/ })
})

t.test('numbers are exact', async (t) => {
  const big = '{"type":"integer","minimum":9007199254740993,"maximum":9007199254740995}'
  t.strictSame(distinct(await texts(json(big), 50)), [
    '9007199254740993',
    '9007199254740994',
    '9007199254740995',
  ])
  const tenths = { multipleOf: 0.1, exclusiveMinimum: 0, maximum: 0.3 }
  t.strictSame(distinct(await texts(json(tenths), 50)), ['0.1', '0.2', '0.3'])
  const narrow = { type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1e-9 }
  t.ok(distinct(await texts(json(narrow), 50)).length > 10)
})

t.test('unique items, maps and tuples', async (t) => {
  const all = { type: 'array', items: { enum: [1, 2, 3, 4, 5] }, uniqueItems: true, minItems: 5 }
  for (const each of await values(json(all), 5)) t.strictSame(each.sort(), [1, 2, 3, 4, 5])
  const map = {
    patternProperties: { '^x-\\d$': { const: 1 } },
    additionalProperties: false,
    minProperties: 2,
  }
  for (const each of await texts(json(map), 5)) t.match(each, /^\{"x-\d":1(,"x-\d":1)+\}$/)
  const tuple = { type: 'array', items: [{ const: 'a' }, { const: 2 }] }
  t.strictSame(distinct(await texts(json(tuple), 10)), ['["a",2]'])
})

t.test('a constraint that cannot be met names its field', async (t) => {
  const cases: [object, RegExp][] = [
    [{ type: 'integer', minimum: 1.2, maximum: 1.8 }, /no integer is >= 1.2 and <= 1.8/],
    [{ type: 'string', minLength: 3, maxLength: 2 }, /at least 3 and at most 2 characters/],
    [{ type: 'string', pattern: '^a{5}$', maxLength: 3 }, /no text was found for the pattern/],
    [{ type: 'string', format: 'uuid', maxLength: 5 }, /no text was found for the format uuid/],
    [{ type: 'string', enum: [1] }, /must have the type string/],
    [
      { type: 'array', items: { type: 'boolean' }, uniqueItems: true, minItems: 3 },
      /at least 3 items/,
    ],
    [{ type: 'string', minLength: 1e9 }, /exceeds the limit of 1 MiB/],
    [{ type: 'string', pattern: '^((a{1000}){1000}){1000}$' }, /exceeds the limit of 1 MiB/],
    [{ type: 'array', minItems: 1e9 }, /exceeds the limit of 1 MiB/],
    [{ $ref: '#' }, /must contain itself/],
  ]
  for (const [field, problem] of cases) {
    const inner = { type: 'object', properties: { b: field }, required: ['b'] }
    const error = await texts(required({ a: inner }), 1).then(
      () => new Error('no error'),
      (error: Error) => error,
    )
    t.match(error.message, /^cannot generate the field a\.b: /)
    t.match(error.message, problem)
    const optional = json({
      type: 'object',
      properties: { a: inner, c: { const: 1 } },
      required: ['c'],
    })
    if (!('$ref' in field))
      t.strictSame(await texts(optional, 1), ['{"c":1}'], 'unless it is optional')
  }
})

t.test('a pattern that backtracks is interrupted', async (t) => {
  const slow = json({ type: 'string', pattern: '^(?=(a+)+b)a{60}$' })
  await t.rejects(texts({ ...slow, timeoutMs: 100 }, 1), /take more than 100 ms/)
})
