import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const fields = [
  { name: 'id', type: 'int' },
  { name: 'email', type: 'string' },
]
const avroRecord = (name: string, field: string, type: string) =>
  JSON.stringify({ type: 'record', name, fields: [{ name: field, type }] })
const jsonObject = (field: string, schema: object) =>
  JSON.stringify({ type: 'object', properties: { [field]: schema }, required: [field] })
const FILES = {
  'order.avsc': JSON.stringify({ type: 'record', name: 'Order', fields }),
  'order.proto': 'syntax = "proto3"; message Order { int32 id = 1; string email = 2; }',
  'order.json': JSON.stringify({
    type: 'object',
    properties: { id: { type: 'integer' }, email: { type: 'string' } },
    required: ['id', 'email'],
  }),
  'importing.proto': 'syntax = "proto3"; import "money.proto"; message A { Money a = 1; }',
  'invoice.proto': 'syntax = "proto3"; import "total.proto"; message Invoice { Total total = 1; }',
  'total.proto': 'syntax = "proto3"; import "cents.proto"; message Total { Cents cents = 1; }',
  'cents.proto': 'syntax = "proto3"; message Cents { int32 count = 1; }',
  'invoice.avsc': avroRecord('Invoice', 'total', 'Total'),
  'total.avsc': avroRecord('Total', 'cents', 'Cents'),
  'cents.avsc': avroRecord('Cents', 'count', 'int'),
  'invoice.json': jsonObject('total', { $ref: 'total.json' }),
  'total.json': jsonObject('cents', { $ref: 'cents.json' }),
  'cents.json': jsonObject('count', { type: 'integer' }),
  'remote.json': jsonObject('a', { $ref: 'https://example.com/a.json' }),
  'rows.csv': 'id,name\n1,a\n',
  'click.json': '{"id": "{{counter}}", "user": "{{person.fullName}}"}',
}
const directory = temporaryDirectory(t)
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text)
const versions = (schema: string) => ({ versions: [{ schema }] })
const schema = versions(FILES['order.avsc'])
const KEY_RECORD = '{"type":"record","name":"Key","fields":[{"name":"vendor","type":"int"}]}'
const broker = await startBroker({
  schemaRegistry: true,
  seed: {
    schemas: {
      'orders-value': schema,
      'paced-value': schema,
      'keyed-key': versions(KEY_RECORD),
      text: versions('"string"'),
      long: versions('"long"'),
    },
    topics: { compacted: { configs: { 'cleanup.policy': 'compact' } } },
  },
})
t.teardown(() => broker.close())

async function samsa(line: string, host: Parameters<typeof runCommand>[4] = {}) {
  const [name, ...args] = line.replaceAll('FILE:', `${directory}/`).split(' ')
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const overrides = { printStderr: () => {}, ...host }
  const [json] = await runCommand(name!, [...args, '--json'], environment, undefined, overrides)
  return JSON.parse(json!)
}

interface Shown {
  readonly key: string | null
  readonly value: string
  readonly decodedValue?: string | { id: number; email: string }
}

const recordsIn = async (topic: string): Promise<Shown[]> =>
  (await samsa(`records ${topic}`)).records
const decoded = ({ decodedValue }: Shown) =>
  typeof decodedValue === 'string' ? JSON.parse(decodedValue) : decodedValue

t.test("the topic's subject is the default, also for a template", async (t) => {
  t.equal((await samsa('generate orders')).generated, 10)
  await samsa('generate orders --template={"id":-1} -n 1')
  await samsa('generate orders --template={"id":-2} -n 1 --skip-schemas')
  const records = await recordsIn('orders')
  t.equal(records.pop()!.value, '{"id":-2}')
  t.equal(decoded(records.at(-1)!).id, -1)
  t.ok(records.every((each) => decoded(each).email.includes('@')))
})

for (const file of ['order.avsc', 'order.proto', 'order.json']) {
  t.test(`${file} is registered, except in a dry run, which shows the same records`, async (t) => {
    const line = `generate ${file} --schema=FILE:${file} --key-field=id --keys=3 --random-seed=1`
    const preview = await samsa(`${line} --dry-run`)
    await t.rejects(samsa(`schemas show ${file}-value`))
    await t.rejects(samsa(`topics describe ${file}`))
    await samsa(line)
    const records = await recordsIn(file)
    const previewed = preview.records.map(({ value }: Shown) => JSON.parse(value))
    t.strictSame(records.slice(0, 5).map(decoded), previewed)
    t.strictSame([...new Set(records.map(({ key }) => key))].sort(), ['1', '2', '3'])
  })
}

for (const file of ['invoice.avsc', 'invoice.proto', 'invoice.json']) {
  t.test(`the imports of ${file} are found, and registered once`, async (t) => {
    const line = `generate ${file} --schema=FILE:${file} -n 1`
    const before = await samsa('schemas')
    await samsa(`${line} --dry-run`)
    await samsa(`generate plain-${file} --schema=FILE:${file} --skip-schemas`)
    t.strictSame(await samsa('schemas'), before)
    await samsa(line)
    const registered = await samsa('schemas')
    await samsa(line)
    t.strictSame(await samsa('schemas'), registered)
    const invoice = { total: { cents: { count: Number } } }
    assertMatch(t, (await recordsIn(file)).map(decoded), [invoice, invoice])
  })
}

t.test('the reported random seed repeats the records, at any rate', async (t) => {
  const { randomSeed } = await samsa('generate first --template=FILE:click.json -n 30')
  const input = async function* () {
    yield Buffer.from(FILES['click.json'])
  }
  await samsa(`generate second --template=- -n 30 --rate=1000 --random-seed=${randomSeed}`, {
    input,
  })
  const values = async (topic: string) => (await recordsIn(topic)).map(({ value }) => value)
  t.strictSame(await values('second'), await values('first'))
})

t.test('a serialized record does not wait for the next, and Ctrl-C ends the wait', async (t) => {
  const listeners: ((exitCode: number) => void)[] = []
  await samsa('topics create paced')
  const running = samsa('generate paced --rate=0.0001', {
    onStopSignal: (listener) => listeners.push(listener),
  })
  await until(async () => (await recordsIn('paced')).length === 1)
  for (const listener of listeners) listener(130)
  t.equal((await running).generated, 1)
})

for (const command of ['generate TOPIC --template=FILE:click.json', 'import TOPIC FILE:rows.csv']) {
  const name = command.split(' ')[0]
  t.test(`${name} serializes keys as a record, a string or a number`, async (t) => {
    const run = (topic: string, options: string) =>
      samsa(`${command.replace('TOPIC', topic)} -n 1 ${options}`)
    const payloads = { 'keyed-key': '02', text: '0231', long: '02' }
    for (const [subject, hex] of Object.entries(payloads)) {
      await run(`${name}-${subject}`, `--key-field=id --key-subject=${subject}`)
      const [record] = await broker.topic(`${name}-${subject}`).records()
      const id = (await samsa(`schemas show ${subject}`)).id.toString(16).padStart(10, '0')
      t.equal(Buffer.from(record!.keyBytes!).toString('hex'), id + hex, subject)
    }
    await run('keyed', '--key-field=id')
    const keys = (await broker.topic('keyed').records()).map(({ decodedKey }) => decodedKey)
    t.strictSame(keys.at(-1), { vendor: 1 }, 'the subject of the topic is the default')
    const text = name === 'import' ? 'name' : 'user'
    await t.rejects(run('keyed', `--key-field=${text} --key-subject=long`), /key does not match/)
  })
}

t.test('import does not serialize a key twice', async (t) => {
  await samsa('import once FILE:rows.csv --key-field=id --key-subject=text')
  await samsa('export once FILE:once.jsonl')
  await t.rejects(samsa('import twice FILE:once.jsonl --key-subject=text'), /already serialized/)
})

t.test('a schema file without a registry gives the plain encoding', async (t) => {
  const expected = {
    'order.avsc': '020261',
    'order.proto': '0801120161',
    'order.json': Buffer.from('{"id":1,"email":"a"}').toString('hex'),
  }
  for (const [file, hex] of Object.entries(expected)) {
    const options = `--schema=FILE:${file} --skip-schemas --template={"id":1,"email":"a"} -n 1`
    await samsa(`generate plain-${file} ${options}`)
    const [record] = await broker.topic(`plain-${file}`).records()
    t.equal(Buffer.from(record!.valueBytes!).toString('hex'), hex, file)
    await t.rejects(samsa(`schemas show plain-${file}-value`))
  }
})

t.test('invalid input writes nothing', async (t) => {
  const cases = {
    invalid: /no subject invalid-value .* add --template FILE/,
    'invalid --template=FILE:absent.json': /absent\.json: no such file/,
    'invalid --template={"a":"{{person.nmae}}"}': /person\.nmae/,
    'invalid --template={"id":"x"} --value-subject=orders-value': /id/,
    'invalid --schema=FILE:importing.proto': /imports money\.proto, but none of these files exists/,
    'invalid --schema=FILE:remote.json': /by its relative path$/,
    'invalid --schema=FILE:remote.json --skip-schemas': /one of its references/,
    'invalid --schema=FILE:order.avsc --value-version=1': /cannot be used with --schema/,
    'invalid --schema=FILE:order.avsc --keys=3': /--keys requires --key-field/,
    'invalid click.json': /too many arguments.*--template FILE/,
    'invalid --skip-schemas': /requires --template/,
    'compacted --template=FILE:click.json': /without a key/,
  }
  for (const [args, message] of Object.entries(cases)) {
    await t.rejects(samsa(`generate ${args}`), message, args)
  }
  await t.rejects(samsa('topics describe invalid'))
})
