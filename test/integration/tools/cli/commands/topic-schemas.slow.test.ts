import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import {
  fileWriter,
  record,
  samsa,
  shownValues,
} from '../../../../support/schema-registry/schema-commands.ts'

const file = fileWriter(t)
const PAYMENT = record('Payment', { amount: 'int' })
const schemas = {
  'payments-value': { versions: [{ schema: PAYMENT }] },
  'payments-key': { versions: [{ schema: '"string"' }] },
}

async function stored(broker: Awaited<ReturnType<typeof startBroker>>, part: 'key' | 'value') {
  const records = await broker.topic('payments').records()
  return records.map((each) => Buffer.from(each[`${part}Bytes`] ?? []).toString('latin1'))
}

t.test("every entry point serializes with the topic's schemas", async (t) => {
  const topics = { payments: { records: [{ key: 'a', value: { amount: 1 } }] } }
  await using broker = await startBroker({ seed: { schemas, topics }, controlPort: 0 })
  const rows = file('rows.csv', 'amount\n1\n')
  const line = file('line.jsonl', '{"key":"a","value":{"amount":1}}\n')
  await broker.topic('payments').produce({ key: 'a', value: { amount: 1 } })
  await samsa(broker, 'produce', 'payments', '{"amount":1}', '--key', 'a')
  await samsa(broker, 'produce', 'payments', '{"amount":1}', '--key', '"a"')
  await samsa(broker, 'import', 'payments', line)
  await broker.seed({ topics: { payments: { file: line } } })
  await samsa(
    broker,
    'generate',
    'payments',
    '-n1',
    '--record-template',
    '{"key":"a","value":{"amount":1}}',
  )
  const response = await fetch(`${broker.controlUrl}/console/api/topics/payments/import-file`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'a.jsonl', base64: btoa('{"key":"a","value":{"amount":1}}') }),
  })
  t.equal(response.status, 200)
  t.strictSame(await stored(broker, 'key'), Array(8).fill('\0\0\0\0\x02\x02a'))
  await samsa(broker, 'import', 'payments', rows)
  await samsa(broker, 'import', 'payments', rows, '--template', '{"amount":1}')
  t.strictSame(await stored(broker, 'value'), Array(10).fill('\0\0\0\0\x01\x02'))
})

t.test('a value that does not match is refused, and bytes and the option write it', async (t) => {
  await using broker = await startBroker({
    seed: { schemas, topics: { plain: { records: [{ value: 'x' }] } } },
  })
  const topic = broker.topic('payments')
  const bad = file('bad.jsonl', '{"amount":1}\n{"amount":"x"}\n')
  await t.rejects(
    samsa(broker, 'produce', 'payments', '{"amount":1}', 'x'),
    /payments-value.*--skip-schemas/,
  )
  await t.rejects(
    samsa(broker, 'import', 'payments', bad),
    /line 2.*payments-value.*--skip-schemas/,
  )
  await t.rejects(topic.produce('x'), /payments-value.*pass bytes/)
  await t.rejects(
    broker.seed({ topics: { payments: { records: [{ value: 'x' }] } } }),
    /valueSchema to null/,
  )
  t.notOk(topic.exists())

  const exported = file('export.jsonl', '')
  await samsa(broker, 'export', 'plain', exported)
  await samsa(broker, 'import', 'payments', exported, '--skip-schemas')
  await samsa(
    broker,
    'import',
    'payments',
    file('bytes.jsonl', '{"key":null,"value":{"base64":"eA=="}}'),
  )
  await samsa(broker, 'import', 'payments', file('x.txt', 'x\n'), '--skip-schemas')
  await samsa(broker, 'produce', 'payments', 'x', '--skip-schemas')
  await samsa(broker, 'produce', 'payments', '--file', file('x.txt', 'x\n'), '--raw')
  await topic.produce({ value: Buffer.from('x') })
  await broker.seed({ topics: { payments: { records: [{ value: 'x' }], valueSchema: null } } })
  await broker.topic('payments').produce('x')
  t.strictSame(await stored(broker, 'value'), Array(8).fill('x'))
})

t.test('a schema with a rule for writing is refused', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true })
  const register = async (subject: string, rule: object, phase = 'domainRules') => {
    const ruleSet = {
      [phase]: [{ name: 'r', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', ...rule }],
    }
    await fetch(`${broker.schemaRegistry!.url}/subjects/${subject}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: JSON.stringify(PAYMENT), ruleSet }),
    })
  }
  await register('payments-value', {})
  const refusal = /payments-value has the ENCRYPT rule r/
  const value = { amount: 1 }
  await t.rejects(samsa(broker, 'produce', 'payments', '{"amount":1}'), refusal)
  await t.rejects(samsa(broker, 'import', 'payments', file('a.csv', 'amount\n1')), refusal)
  await t.rejects(samsa(broker, 'generate', 'payments'), refusal)
  await t.rejects(
    samsa(broker, 'generate', 'payments', '--schema', file('p.avsc', PAYMENT)),
    refusal,
  )
  await t.rejects(broker.topic('payments').produce({ value }), refusal)
  await t.rejects(broker.seed({ topics: { payments: { records: [{ value }] } } }), refusal)
  t.notOk(broker.topic('payments').exists())
  await register('payloads-value', { type: 'ENCRYPT_PAYLOAD' }, 'encodingRules')
  await t.rejects(samsa(broker, 'produce', 'payloads', '{"amount":1}'), /ENCRYPT_PAYLOAD rule/)
  const harmless = [{ disabled: true }, { mode: 'READ' }, { kind: 'CONDITION', onFailure: 'NONE' }]
  for (const [i, rule] of harmless.entries()) {
    await register(`t${i}-value`, rule)
    await samsa(broker, 'produce', `t${i}`, '{"amount":1}')
    t.strictSame(await shownValues(broker, `t${i}`), ['{"amount":1}'])
  }
})

t.test("a schema file is the reader's schema", async (t) => {
  const user = record('User', { id: 'string', fax: 'string' })
  const topics = { users: { records: [{ value: { id: 'a', fax: 'b' } }] } }
  await using broker = await startBroker({
    seed: { schemas: { 'users-value': { versions: [{ schema: user }] } }, topics },
  })
  const read = (fields: Record<string, unknown>) =>
    samsa(
      broker,
      'records',
      'users',
      '-f',
      '%s',
      '--value-schema',
      file('r.avsc', record('User', fields)),
    )
  const shown = async (fields: Record<string, unknown>) =>
    shownValues(broker, 'users', '--value-schema', file('r.avsc', record('User', fields)))
  t.strictSame(await shown({ fax: 'string', id: 'string' }), ['{"fax":"b","id":"a"}'])
  t.strictSame(await shown({ id: 'string', telefax: { type: 'string', default: '' } }), [
    '{"id":"a","telefax":""}',
  ])
  t.strictSame(await shown({ telefax: { type: 'string', aliases: ['fax'] } }), ['{"telefax":"b"}'])
  t.match(
    (await read({ id: 'string', telefax: 'string' })).notices.join(),
    /telefax was not written, and has no default/,
  )
})

t.test('Protobuf without message indexes keeps its first field', async (t) => {
  const proto = 'syntax = "proto3"; message Customer { string name = 1; int32 age = 2; }'
  const versions = [{ schema: proto, schemaType: 'PROTOBUF' as const }]
  const records = ['0a04416c6578101e', '000a04416c6578101e', '101e', ''].map((hex) => ({
    value: Buffer.from(`0000000001${hex}`, 'hex'),
  }))
  await using broker = await startBroker({
    seed: { schemas: { 'c-value': { versions } }, topics: { c: { records } } },
  })
  const alex = '{"name":"Alex","age":30}'
  const expected = [alex, alex, '{"name":"","age":30}', '{"name":"","age":0}']
  const local = [
    '--value-schema',
    file('c.proto', proto.replace('message', 'message Other {} message')),
  ]
  for (const options of [[], local, [...local, '--value-message', 'Customer']])
    t.strictSame(await shownValues(broker, 'c', ...options), expected, options.join())
  t.strictSame(await shownValues(broker, 'c', '--filter', 'name=Alex'), [alex, alex])
})

t.test('long topics give the same results as records that are decoded one by one', async (t) => {
  const row = record('Row', {
    n: 'long',
    tag: ['null', 'string'],
    at: record('At', { city: 'string' }),
    sizes: { type: 'array', items: 'int' },
    pad: 'string',
  })
  const proto =
    'syntax = "proto3"; message Row { int64 n = 1; optional string tag = 2; At at = 3; repeated int32 sizes = 4; string pad = 5; } message At { string city = 1; }'
  const values = Array.from({ length: 6000 }, (_, i) => ({
    n: i % 1000 === 7 ? '9007199254740993' : i,
    tag: i % 3 === 0 ? null : `é${i % 5}`,
    at: { city: `c${i % 11}` },
    sizes: [i % 13, i % 17],
    pad: 'x'.repeat(600),
  }))
  const records = values.map((value, i) => ({
    key: i === 5800 ? Buffer.from('000000000302', 'hex') : null,
    // The header takes precedence over the prefix, which is then no valid data.
    headers: i === 5950 ? { __value_schema_id: Buffer.from('0000000003', 'hex') } : undefined,
    value: i === 5900 ? Buffer.from('000000000102', 'hex') : value,
  }))
  const subjects = {
    'a-value': { versions: [{ schema: row }] },
    'p-value': { versions: [{ schema: proto, schemaType: 'PROTOBUF' as const }] },
    number: { versions: [{ schema: '"int"' }] },
  }
  await using broker = await startBroker({
    seed: { schemas: subjects, topics: { a: { records }, p: { records } } },
  })
  for (const [topic, path] of [
    ['a', file('row.avsc', row)],
    ['p', file('row.proto', proto)],
  ] as const) {
    for (const filter of [
      undefined,
      'n>5990',
      'n=9007199254740993',
      'tag=é2',
      'tag=null',
      'at.city=c3',
      'n!=5',
      'sizes[*]=12',
      'tag',
    ]) {
      const args = ['records', topic, '--json', ...(filter ? ['--filter', filter] : [])] as [
        string,
        ...string[],
      ]
      const [fast, general] = [
        await samsa(broker, ...args),
        await samsa(broker, ...args, '--value-schema', path),
      ]
      t.ok(fast.out === general.out, `${topic} ${filter}`)
      t.match(fast.notices.join(), /offset 5900/)
    }
    t.notMatch((await shownValues(broker, topic)).join(), /"n":5950/)
  }
})

t.test('a Protobuf consumer takes a value of another wire type for an unknown field', async (t) => {
  const proto = (type: string) =>
    `syntax = "proto3"; message M { string name = 1; ${type} value = 2; }`
  const versions = [{ schema: proto('int64'), schemaType: 'PROTOBUF' as const }]
  const topics = { w: { records: [{ value: { name: 'a', value: 5 } }] } }
  await using broker = await startBroker({ seed: { schemas: { 'w-value': { versions } }, topics } })
  const reader = ['--value-schema', file('w.proto', proto('sfixed64')), '--filter', 'value=0']
  t.strictSame(await shownValues(broker, 'w', ...reader), [
    '{"name":"a","value":0,"@unknown":"EAU="}',
  ])
})

t.test(
  "a seed generates from the topic's subject, and an empty cell is an enum's default",
  async (t) => {
    const state = {
      type: { type: 'enum', name: 'E', symbols: ['A', 'UNKNOWN'] },
      default: 'UNKNOWN',
    }
    const subject = { versions: [{ schema: record('R', { n: 'int', state }) }] }
    const seed = { schemas: { 'g-value': subject }, topics: { g: { generate: { count: 2 } } } }
    await using broker = await startBroker({ seed })
    await samsa(broker, 'import', 'g', file('e.csv', 'n,state\n1,\n'))
    const values = await shownValues(broker, 'g')
    t.equal(values.length, 3)
    t.equal(values[2], '{"n":1,"state":"UNKNOWN"}')
  },
)

t.test('a named subject applies with --skip-schemas, so that a key can stay plain', async (t) => {
  await using broker = await startBroker({ seed: { schemas } })
  const options = ['--skip-schemas', '--value-subject', 'payments-value']
  await samsa(broker, 'produce', 'payments', '{"amount":1}', '--key', '1', ...options)
  await samsa(
    broker,
    'import',
    'payments',
    file('k.csv', 'amount\n1\n'),
    '--key-field=amount',
    ...options,
  )
  await samsa(
    broker,
    'generate',
    'payments',
    '-n1',
    '--template',
    '{"amount":1}',
    '--key-field=amount',
    ...options,
  )
  t.strictSame(await stored(broker, 'key'), ['1', '1', '1'])
  t.strictSame(await stored(broker, 'value'), Array(3).fill('\0\0\0\0\x01\x02'))
})

t.test("a reader's file can rename a message, or have an Avro schema as .json", async (t) => {
  const proto = (name: string, type = 'int32') =>
    `syntax = "proto3"; message ${name} { ${type} n = 1; }`
  const subjects = {
    'p-value': { versions: [{ schema: proto('Old'), schemaType: 'PROTOBUF' as const }] },
    's-value': { versions: [{ schema: '"string"' }] },
  }
  const topics = { p: { records: [{ value: { n: 1 } }] }, s: { records: [{ value: 'a' }] } }
  await using broker = await startBroker({ seed: { schemas: subjects, topics } })
  const renamed = file('new.proto', proto('New'))
  t.strictSame(await shownValues(broker, 'p', '--value-schema', renamed), ['{"n":1}'])
  t.strictSame(await shownValues(broker, 's', '--value-schema', file('s.json', '"string"')), [
    '"a"',
  ])
  const check = async (path: string) =>
    (await samsa(broker, 'schemas', 'check', 'p-value', path)).out
  t.match(await check(renamed), /old records\? Yes, but:\n.*message Old is New/)
  t.match(await check(file('other.proto', proto('New', 'string'))), /old records\? No:/)
})

t.test(
  "a seed's schema keeps its id beside a new subject, and yields it after an edit",
  async (t) => {
    const subjects = {
      added: { versions: [{ schema: '"int"' }] },
      copied: { versions: [{ schema: '"string"', id: 1 }] },
      same: { versions: [{ schema: '"string"', id: 1 }] },
      edited: { versions: [{ schema: '"long"', id: 1 }] },
    }
    await using broker = await startBroker({ seed: { schemas: subjects } })
    const listed = JSON.parse((await samsa(broker, 'schemas', '--json')).out).subjects
    t.strictSame(
      Object.fromEntries(
        listed.map(({ subject, id }: { subject: string; id: number }) => [subject, id]),
      ),
      { added: 3, copied: 1, edited: 2, same: 1 },
    )
  },
)

t.test("keySchema selects the subject for a file's keys, or none", async (t) => {
  const table = file('o.csv', 'id\n1\n')
  const subject = { versions: [{ schema: '"string"' }] }
  const cases = [
    [undefined, '00000000010231'],
    ['other', '0000000002000231'],
    [null, '31'],
  ] as const
  for (const [keySchema, hex] of cases) {
    const schemas = {
      'orders-key': subject,
      other: { versions: [{ schema: '["string","null"]' }] },
    }
    const topics = { orders: { file: table, keyField: 'id', keySchema } }
    await using broker = await startBroker({ seed: { schemas, topics } })
    const [record] = await broker.topic('orders').records()
    t.equal(record!.keyBytes!.toString('hex'), hex, `${keySchema}`)
  }
})
