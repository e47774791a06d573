import { t } from '#tap'
import { FAKER_METHODS } from '../../../../../src/tools/record-io/generate/templates/method-list.ts'
import { avroRecord, distinct, NOW_MS, schemaOf, texts, values } from './generated.ts'

const field = (a: unknown) => ({ template: JSON.stringify({ a }) })
const column = async (a: unknown, count: number) =>
  (await values(field(a), count)).map(({ a }) => a)

t.test('a whole placeholder keeps its type, and other text stays unchanged', async (t) => {
  const template = String.raw`{"n":"{{counter}}","s":"#{{ counter({\"start\":10,\"step\":-5}) }}","exact":1.10,"big":9007199254740993,
    "list":["{{now(\"ms\")}}","{{now}}"],"quoted":"<{{helpers.arrayElement([\"a\\\"})}}\"])}}>","braces":"{{text(\"{{\")}}x}} {{{counter}}}"}`
  const [, second] = await texts({ template }, 2)
  t.equal(
    second,
    String.raw`{"n":2,"s":"#5","exact":1.10,"big":9007199254740993,"list":[${NOW_MS},"2026-06-15T10:30:00.000Z"],"quoted":"<a\"})}}>","braces":"{{x}} {2}"}`,
  )
})

t.test('a template that is one string gives plain text, unless it has a schema', async (t) => {
  const template = '"{{counter}} \\"GET\\""'
  t.strictSame(await texts({ template }, 1), ['1 "GET"'])
  t.strictSame(await values({ template, schema: schemaOf('AVRO', '"string"') }, 1), ['1 "GET"'])
})

t.test('a template or a sample record is not a JSON Schema', async (t) => {
  const template = schemaOf('JSON', { id: '{{counter}}', items: [{ sku: 'a' }] })
  await t.rejects(texts({ schema: template }, 1), /so it is a template/)
  const sample = schemaOf('JSON', { currency: 'EUR' })
  await t.rejects(texts({ schema: sample }, 1), /describes no values/)
  t.strictSame(await texts({ schema: sample, ...field(1) }, 1), ['{"a":1}'])
  const described = schemaOf('JSON', { description: 'Like {{name}}', const: 1 })
  t.strictSame(await texts({ schema: described }, 1), ['1'])
})

t.test('the items of arrayElements are templates', async (t) => {
  const [, second] = await column(
    '{{helpers.arrayElements(["{{counter}}", "a{{counter}}"], 2)}}',
    2,
  )
  t.strictSame(second.sort(), [2, 'a2'])
})

t.test('arguments', async (t) => {
  t.strictSame(distinct(await column('{{number.int({"max": 2})}}', 50)), [0, 1, 2])
  t.strictSame(distinct(await column('{{helpers.arrayElement([true, false])}}', 50)), [false, true])
  t.strictSame(distinct(await column('{{helpers.fromRegExp("A[12]")}}', 50)), ['A1', 'A2'])
  const weighted = await column(
    '{{helpers.weightedArrayElement([{"weight":9,"value":1},{"weight":1,"value":0}])}}',
    500,
  )
  t.equal(Math.round(weighted.filter(Boolean).length / 50), 9)
  const lists = await column(
    '{{helpers.multiple({"n":"{{counter}}"}, {"count":{"min":0,"max":2}})}}',
    50,
  )
  t.strictSame(distinct(lists.map(({ length }) => length)), [0, 1, 2])
  t.ok(lists.every((list, i) => list.every(({ n }: { n: number }) => n === i + 1)))
  for (const date of await column('{{date.recent}}', 3))
    t.match(date, /^2026-06-1[45]T/, 'relative to the current time')
})

t.test('every listed method works', async (t) => {
  const period = '({"from":"2020-01-01","to":"2021-01-01"})'
  const required: Record<string, string> = {
    'date.between': period,
    'date.betweens': period,
    'string.fromCharacters': '("ab", 3)',
  }
  const names = [...FAKER_METHODS].flatMap(([module, methods]) =>
    methods.map((method) => `${module}.${method}`),
  )
  const template = JSON.stringify(names.map((name) => `{{${name}${required[name] ?? ''}}}`))
  const [first] = await values({ template }, 1)
  t.equal(first.length, names.length)
  t.strictSame(await values({ template }, 1), [first], 'and depends only on the random seed')
})

t.test('a template is data, and has limits', async (t) => {
  const cases: [string, RegExp][] = [
    ['{{helpers.fake("x")}}', /unknown method\. The methods of helpers are /],
    ['{{person.constructor}}', /unknown method/],
    ['{{constructor.constructor("return 1")}}', /unknown method/],
    ['{{person.fullName.call}}', /unknown method/],
    ['{{name.firstName}}', /Did you mean person\.firstName\?/],
    ['{{number.int(1 + 1)}}', /the arguments are not valid JSON/],
    ['{{number.int(1, 9)}}', /too many arguments/],
    ['{{number.int({"maximum": 9})}}', /does not use the option maximum; its options are min, max/],
    ['{{number.int({"min": 9, "max": 1})}}', /the arguments are invalid/],
    ['{{person.fullName', /expected \{\{NAME\}\}/],
    ['{{lorem.words(1000000000)}}', /exceeds the limit of 1000/],
    ['{{lorem.words("1000000000")}}', /exceeds the limit of 1000/],
    ['{{string.alpha({"length": {"min": 1, "max": 1e9}})}}', /exceeds the limit of 1000/],
    ['{{date.betweens({"from": 0, "to": 1, "count": 1e9})}}', /exceeds the limit of 1000/],
    ['{{finance.creditCardNumber("#{999999999}")}}', /and no \{/],
    ['{{helpers.multiple(1, {"count": 1001})}}', /from 0 to 1000/],
    [
      '{{helpers.multiple("{{string.alpha(1000)}}{{string.alpha(1000)}}", {"count": 1000})}}',
      /limit of 1 MiB/,
    ],
    ['{{helpers.fromRegExp("(a{9999}){9999}")}}', /limit of 1 MiB/],
  ]
  for (const [placeholder, problem] of cases) {
    const error = await texts(field(placeholder), 1).then(
      () => new Error('no error'),
      (error: Error) => error,
    )
    t.match(error.message, /^cannot generate the field a: /, placeholder)
    t.match(error.message, problem)
  }
  await t.rejects(
    texts({ template: `${'['.repeat(100)}${']'.repeat(100)}` }, 1),
    /nesting exceeds 64 levels/,
  )
  await t.rejects(
    texts({ template: '{"a": {{counter}}}' }, 1),
    /Write each placeholder in a string/,
  )
  await t.rejects(texts({ template: `"${'x'.repeat(2 ** 20)}"` }, 1), /limit of 1 MiB/)
})

t.test('a template sets some fields of a schema', async (t) => {
  const address = {
    type: 'record',
    name: 'Address',
    fields: [
      { name: 'city', type: 'string' },
      { name: 'zip', type: 'string' },
    ],
  }
  const schema = avroRecord({
    id: 'string',
    price: 'double',
    at: 'long',
    day: { type: 'int', logicalType: 'date' },
    address: ['null', address],
    email: 'string',
  })
  const template =
    '{"id":"{{counter}}","price":"{{commerce.price}}","at":"{{now}}","day":"{{now}}","address":{"city":"Prague"}}'
  for (const [i, each] of (await values({ schema, template }, 20)).entries()) {
    t.match(each, {
      id: `${i + 1}`,
      price: Number,
      at: NOW_MS,
      day: Math.floor(NOW_MS / 86_400_000),
      address: { city: 'Prague', zip: /^\d{5}/ },
      email: /@/,
    })
  }
  await t.rejects(
    texts({ schema, template: '{"address":{"town":"x"}}' }, 1),
    /no field address\.town; the fields of address are city, zip/,
  )
})

t.test('a value of a template is never replaced', async (t) => {
  const schema = schemaOf('JSON', {
    properties: { a: { type: 'integer' } },
    not: { properties: { a: { const: 3 } } },
  })
  t.strictSame(await texts({ schema, ...field('{{counter}}') }, 2), ['{"a":1}', '{"a":2}'])
  await t.rejects(
    texts({ schema, ...field('{{counter}}') }, 3),
    /must not match the schema in "not"/,
  )
})
