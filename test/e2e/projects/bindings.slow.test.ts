import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { FILE, Machine } from './machine.ts'

const FILES = {
  [`a/${FILE}`]: 'port: 0\nseed: [events.jsonl, seeds/topics.yaml]',
  'a/events.jsonl': '{"id":"a"}\n',
  'a/seeds/topics.yaml':
    'topics: { events: { valueSchema: { file: ../event.proto, message: Event, protoPath: ../vendor } } }',
  'a/event.proto':
    'syntax = "proto3"; import "id.proto"; message Meta { bool b = 1; } message Event { string id = 1; }',
  'a/vendor/id.proto': 'syntax = "proto3"; message Id {}',
  'a/later.yaml': 'topics: { later: { valueSchema: { file: event.proto, protoPath: [vendor] } } }',
  'a/src/rows.jsonl': '{"id":"b"}\n',
  'a/src/flags.bin': '\x09abcdefgh\n',
  'a/src/flags.jsonl': '{"b":true}\n',
}
const SILENT = { exitCode: 0, stderr: '' }

const avroRecord = (...names: string[]): string =>
  JSON.stringify({
    type: 'record',
    name: 'R',
    fields: names.map((name) => ({ name, type: 'int' })),
  })

t.test("commands use the schemas of the project's broker, and of its later seeds", async (t) => {
  await using machine = new Machine(t, FILES)
  const run = (line: string) => machine.run('a/src', line)
  t.match(await run('up'), SILENT)
  t.match(await run('produce events --file rows.jsonl'), SILENT)
  t.match(await run('consume events -e'), { ...SILENT, stdout: '{"id":"a"}\n{"id":"b"}\n' })
  t.match(await run('consume events -e --raw'), { stdout: '\n\x01a\n\n\x01b\n' })
  t.match(await run('seed ../later.yaml'), SILENT)
  t.match(await run('produce later --file flags.jsonl'), SILENT)
  t.match(await run('consume later -e --raw'), { stdout: '\x08\x01\n' })
  t.match(await run('produce later --file rows.jsonl'), {
    exitCode: 1,
    stderr: /"id" is unknown. The message Event has these fields.*event.proto .*run samsa up/s,
  })
  await run('produce events --raw --file flags.bin')
  t.match(await run('records events'), {
    stderr: /it does not match the given schema: .*wire type/,
  })
})

t.test(
  "commands for a local broker without a project use the project file's schemas",
  async (t) => {
    await using machine = new Machine(t, { ...FILES, 'b/empty': '' })
    const { stdout } = await machine.run('b', 'start --background --no-project --port 0 --json')
    const run = (line: string) =>
      machine.run('a/src', `${line} --bootstrap ${JSON.parse(stdout).bootstrapServers}`)
    t.match(await run('produce events --file rows.jsonl'), SILENT)
    t.match(await run('consume events -e --raw'), { stdout: '\n\x01b\n' })
  },
)

t.test('commands for another cluster use the schemas of the project file', async (t) => {
  await using machine = new Machine(t, FILES)
  await using other = await startBroker()
  const run = (line: string) =>
    machine.run('a/src', `${line} --bootstrap ${other.bootstrapServers}`)
  t.match(await run('produce events --file rows.jsonl'), SILENT)
  t.equal((await other.topic('events').records())[0]!.value, '\n\x01b')
  t.match(await run('consume events -e'), { ...SILENT, stdout: '{"id":"b"}\n' })
  machine.write({ 'a/event.proto': 'message {' })
  t.match(await run('produce events x'), { exitCode: 1, stderr: /event.proto.*--skip-schemas/s })
  t.match(await run('consume events -e'), {
    exitCode: 0,
    stderr: /warning: cannot read the schemas/,
  })
})

t.test("another cluster's subject or data overrules the project's schema file", async (t) => {
  await using machine = new Machine(t, {
    [`a/${FILE}`]: 'seed: [seeds/topics.yaml]',
    'a/seeds/topics.yaml': `topics: { ${['orders', 'json', 'same'].map((name) => `${name}: { valueSchema: { file: ../id.avsc } }`)} }`,
    'a/id.avsc': avroRecord('id'),
    'a/src/rows.jsonl': '{"id":2,"count":3}\n',
  })
  const value = { id: 1, count: 7 }
  const topics = {
    orders: { records: [{ value }] },
    json: { records: [{ value }, { value }] },
    same: { records: [{ value: Buffer.of(2) }] },
  }
  const schemas = { 'orders-value': { versions: [{ schema: avroRecord('id', 'count') }] } }
  await using other = await startBroker({ seed: { schemas, topics } })
  const run = (line: string) =>
    machine.run('a/src', `${line} --bootstrap ${other.bootstrapServers}`)
  const hasSubject = /id.avsc .* this cluster has the subject orders-value/
  const hasOtherData = /id.avsc .* no recent value on this cluster matches/
  const refused = await run('produce orders {"id":2}')
  t.match(refused, { exitCode: 1, stderr: hasSubject })
  t.match(await run('import json rows.jsonl'), { exitCode: 1, stderr: hasOtherData })
  t.match(await run('resend same --to json'), { exitCode: 1, stderr: hasOtherData })
  t.match(await run('consume orders -e'), { stdout: '{"id":1,"count":7}\n', stderr: hasSubject })
  t.match(await run('consume json -e --num 1'), {
    stdout: '{"id":1,"count":7}\n',
    stderr: hasOtherData,
  })
  t.match(await run('produce same {"id":2}'), SILENT)

  const [withSubject, withFile] = refused.stderr.match(/--value-\w+ \S+/g)!
  t.match(await run(`produce orders --file rows.jsonl ${withSubject}`), SILENT)
  t.match(await run(`produce orders {"id":2} ${withFile}`), SILENT)
  const records = await other.topic('orders').records()
  t.strictSame(
    records.map(({ valueBytes }) => valueBytes!.toString('hex')),
    ['0000000001020e', '00000000010406', '04'],
  )
  t.match(await run('resend json --to same --filter id=1'), { exitCode: 1, stderr: hasOtherData })
  const filtered = await run('export json --filter id=1')
  t.match(filtered, { exitCode: 1, stderr: /outside the project/ })
  t.notMatch(filtered.stdout, /value/)
  t.equal(await other.topic('json').count(), 2)

  for (const topic of ['json', 'orders']) {
    const count = await other.topic(topic).count()
    t.match(await run(`export ${topic} ${topic}.jsonl`), { exitCode: 0 })
    t.match(await run(`import ${topic} ${topic}.jsonl`), { exitCode: 0 })
    t.equal(await other.topic(topic).count(), 2 * count, 'an export needs no schema file')
  }
  t.match(await run('import orders json.jsonl'), {
    exitCode: 1,
    stderr: /No value has a schema id/,
  })
})

t.test("one invalid record does not overrule the project's schema file", async (t) => {
  await using machine = new Machine(t, {
    [`a/${FILE}`]: 'seed: { topics: { orders: { valueSchema: { file: id.avsc } } } }',
    'a/id.avsc': avroRecord('id'),
  })
  const records = [{ value: Buffer.of(2) }, { value: Buffer.of(4) }, { value: 'garbage' }]
  await using other = await startBroker({ seed: { topics: { orders: { records }, retry: {} } } })
  const run = (line: string) => machine.run('a', `${line} --bootstrap ${other.bootstrapServers}`)
  await run('resend orders --to retry --filter id!=2')
  const resent = (await other.topic('retry').records()).map(({ value }) => value)
  t.notOk(resent.includes('\x04'))
  t.match(await run('consume orders -e --filter id=2'), { stdout: '{"id":2}\n' })
  t.match(await run('produce orders {"id":3}'), SILENT)
})

t.test("accidental matches do not confirm the project's schema file", async (t) => {
  const topics = ['texts', 'digits', 'framed'].map(
    (topic) => `${topic}: { valueSchema: { file: long.avsc } }`,
  )
  await using machine = new Machine(t, {
    [`a/${FILE}`]: `seed: { topics: { ${topics.join(', ')} } }`,
    'a/long.avsc': '"long"',
  })
  const withValues = (...values: (string | Buffer)[]) => ({
    records: values.map((value) => ({ value })),
  })
  await using other = await startBroker({
    seed: {
      topics: {
        texts: withValues('7', '8', '9', '10', '11'),
        digits: withValues('7', '8', 'garbage'),
        framed: withValues(Buffer.of(0, 0, 0, 0, 1, 4)),
      },
    },
  })
  const produce = (topic: string) =>
    machine.run('a', `produce ${topic} 12 --bootstrap ${other.bootstrapServers}`)
  t.match(await produce('texts'), { exitCode: 1, stderr: /not all recent values .* match/ })
  t.match(await produce('framed'), { exitCode: 1, stderr: /no recent value .* matches/ })
  t.match(await produce('digits'), SILENT, 'one faulty record among printable ones')
})

t.test("a minority of faulty records does not overrule the project's schema file", async (t) => {
  const topics = ['half', 'most'].map((topic) => `${topic}: { valueSchema: { file: text.avsc } }`)
  await using machine = new Machine(t, {
    [`a/${FILE}`]: `seed: { topics: { ${topics.join(', ')} } }`,
    'a/text.avsc': '"string"',
  })
  // The character H is the Avro length 36, so a serialized UUID is printable.
  const [valid, faulty] = [{ value: `H${'0'.repeat(36)}` }, { value: 'garbage' }]
  const half = [valid, valid, faulty, faulty]
  await using other = await startBroker({
    seed: { topics: { half: { records: half }, most: { records: [...half, faulty] } } },
  })
  const produce = (topic: string) =>
    machine.run('a', `produce ${topic} text --bootstrap ${other.bootstrapServers}`)
  t.match(await produce('half'), SILENT)
  t.match(await produce('most'), { exitCode: 1, stderr: /not all recent values .* match/ })
})

t.test("advice names a local broker's schema file by a path that works", async (t) => {
  const exported = '{"partition":0,"key":null,"value":"{\\"id\\":\\"b\\"}","partitionCount":1}\n'
  await using machine = new Machine(t, {
    [`a/${FILE}`]: 'port: 0\nseed: [seeds/topics.yaml]',
    'a/seeds/topics.yaml': 'topics: { first: { valueSchema: { file: id.proto } } }',
    'a/seeds/later.yaml': 'topics: { later: { valueSchema: { file: id.proto } } }',
    'a/seeds/id.proto': 'syntax = "proto3"; message Event { string id = 1; }',
    'a/src/plain.jsonl': exported,
  })
  await machine.run('a', 'up')
  await machine.run('a/src', 'seed ../seeds/later.yaml')
  for (const topic of ['first', 'later']) {
    const line = `import ${topic} plain.jsonl`
    const [option] = (await machine.run('a/src', line)).stderr.match(/--value-schema \S+/)!
    t.match(await machine.run('a/src', `${line} ${option}`), { exitCode: 0 })
  }
})
