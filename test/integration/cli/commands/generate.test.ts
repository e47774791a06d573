import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runCommand } from '../../../../src/cli/run.js'
import { startBroker } from '../../../../src/index.js'
import { temporaryDirectory } from '../../../support/teardown.js'
import { until } from '../../../support/until.js'

const fields = [
  { name: 'id', type: 'int' },
  { name: 'email', type: 'string' },
]
const FILES = {
  'order.avsc': JSON.stringify({ type: 'record', name: 'Order', fields }),
  'order.proto': 'syntax = "proto3"; message Order { int32 id = 1; string email = 2; }',
  'order.json': JSON.stringify({
    type: 'object',
    properties: { id: { type: 'integer' }, email: { type: 'string' } },
    required: ['id', 'email'],
  }),
  'importing.proto': 'syntax = "proto3"; import "money.proto"; message A { Money a = 1; }',
  'click.json': '{"id": "{{counter}}", "user": "{{person.fullName}}"}',
}
const directory = temporaryDirectory(t)
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text)
const schema = { versions: [{ schema: FILES['order.avsc'] }] }
const broker = await startBroker({
  schemaRegistry: true,
  seed: {
    schemas: { 'orders-value': schema, 'paced-value': schema },
    topics: { compacted: { configs: { 'cleanup.policy': 'compact' } } },
  },
})
t.teardown(() => broker.close())

async function samsa(line: string, host: Parameters<typeof runCommand>[4] = {}) {
  const [name, ...args] = line.replaceAll('FILE:', `${directory}/`).split(' ')
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const overrides = { printStderr: () => {}, ...host }
  const [json] = await runCommand(name!, [...args, '--json'], environment, () => {}, overrides)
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

t.test('invalid input writes nothing', async (t) => {
  const cases = {
    invalid: /no subject invalid-value .* add --template FILE/,
    'invalid --template=FILE:absent.json': /absent\.json: no such file/,
    'invalid --template={"a":"{{person.nmae}}"}': /person\.nmae/,
    'invalid --template={"id":"x"} --value-subject=orders-value': /id/,
    'invalid --schema=FILE:importing.proto': /samsa schemas register invalid-value/,
    'invalid --schema=FILE:order.avsc --value-version=1': /cannot be used with --schema/,
    'invalid --schema=FILE:order.avsc --keys=3': /--keys requires --key-field/,
    'invalid --skip-schemas': /requires --template/,
    'compacted --template=FILE:click.json': /without a key/,
  }
  for (const [args, message] of Object.entries(cases)) {
    await t.rejects(samsa(`generate ${args}`), message, args)
  }
  await t.rejects(samsa('topics describe invalid'))
})
