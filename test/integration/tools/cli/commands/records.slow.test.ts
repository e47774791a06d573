import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import {
  JoinGroupRequest,
  JoinGroupResponse,
} from '../../../../../src/protocol/schema/join-group.ts'
import { LazyConnections } from '../../../../../src/tools/cli/context/connections.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { parseAge } from '../../../../../src/util/age.ts'
import { assertMatch, containing } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const ORDER = { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'long' }] }
const PROTO = `syntax = "proto3"; package shop;
message Order { int32 total = 1; message Line { string sku = 1; } }`

/** Runs a command. `out` is everything that it writes to stdout, as Latin-1. */
async function run(broker: RunningBroker, command: string, ...args: string[]) {
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const chunks: Buffer[] = []
  const notices: string[] = []
  const print = (line: string) => void chunks.push(Buffer.from(`${line}\n`))
  const lines = await runCommand(command, args, environment, print, {
    write: async (data) => void chunks.push(Buffer.from(data)),
    notify: (message) => notices.push(message),
  })
  lines.forEach(print)
  return { out: Buffer.concat(chunks).toString('latin1'), notices }
}

const values = async (broker: RunningBroker, ...args: string[]) =>
  (await run(broker, 'records', ...args, '-f', '%s ')).out.trim()

t.test('--last and relative times select the newest records', async (t) => {
  const nowMs = Date.now()
  const records = Array.from({ length: 60 }, (_, n) => {
    return {
      partition: n < 57 ? n % 3 : 1,
      value: `${n}`,
      timestamp: nowMs - (59.5 - n) * 3_600_000,
    }
  })
  await using broker = await startBroker({ seed: { topics: { a: { partitions: 4, records } } } })
  t.equal(await values(broker, 'a', '--last', '5'), '55 56 57 58 59')
  t.equal(await values(broker, 'a', '--last', '2', '--partition', '0'), '51 54')
  t.equal(await values(broker, 'a', '--last', '3', '--filter', '$<10'), '7 8 9')
  t.equal(await values(broker, 'a', '--last', '9', '--from', '2 hours ago'), '58 59')
  t.equal(await values(broker, 'a', '--last', '0'), '')
  t.equal(await values(broker, 'a', '--from', '1h ago'), '59')
  await t.rejects(values(broker, 'a', '--from', '2026-02-30'), /this date does not exist/)

  let out = ''
  const args = ['a', '--last', '2', '--follow', '--max', '3', '-f', '%s ']
  await runCommand('records', args, { SAMSA_BOOTSTRAP: broker.bootstrapServers }, () => {}, {
    write: async (data) => {
      if (out === '') await broker.topic('a').produce({ partition: 3, value: 'new' })
      out += data
    },
    notify: t.fail,
  })
  t.equal(out, '58 59 new ')

  t.strictSame(['90s', '1h30m ago', '1.5 Days ago'].map(parseAge), [90_000, 5_400_000, 129_600_000])
  for (const text of ['', 'ago', '5', '1 year', '1h x', '-1h']) t.equal(parseAge(text), undefined)
})

t.test('format strings print what kcat prints', async (t) => {
  const headers = { a: '1', n: null, e: '' }
  const records = [
    { key: 'k', value: Buffer.of(0xff), headers, timestamp: 17e11 },
    { value: null, timestamp: 17e11 },
  ]
  await using broker = await startBroker({ seed: { topics: { t: { records } } } })
  const { out } = await run(
    broker,
    'records',
    't',
    '-f',
    '%k|%K|%s|%S|%h|%R|%%|%t%p%o|%T\\x41\\\\\\t\\n',
  )
  t.strictSame(out.split('\n'), [
    'k|1|\xff|1|a=1,n=NULL,e=|\0\0\0\x01|%|t00|1700000000000A\\\t',
    '|-1||-1||\xff\xff\xff\xff|%|t01|1700000000000A\\\t',
    '',
  ])
  for (const format of ['%z', 'a%']) {
    await t.rejects(run(broker, 'records', 't', '-f', format), /--format: unknown token %/)
  }
})

t.test('JSON is produced through a schema, and filtered by its decoded fields', async (t) => {
  const schemas = {
    avro: { versions: [{ schema: ORDER }] },
    proto: { versions: [{ schema: PROTO, schemaType: 'PROTOBUF' as const }] },
    json: {
      versions: [
        { schema: { properties: { total: { type: 'integer' } } }, schemaType: 'JSON' as const },
      ],
    },
    name: { versions: [{ schema: '"string"' }] },
  }
  await using broker = await startBroker({ schemaRegistry: true, seed: { schemas } })
  const produce = (...args: string[]) => run(broker, 'produce', ...args)
  for (const type of ['avro', 'proto', 'json']) {
    const options = ['--value-subject', type, '--key-subject', 'name', '--key', '"k"']
    await t.rejects(
      produce(type, '{"total":1}', '{"total":"x"}', ...options),
      /value 2: .*nothing was produced/,
    )
    await produce(type, '{"total":7}', '{"total":\n4711}', ...options)
    t.equal(await values(broker, type), '{"total":7} {"total":4711}', type)
    t.equal(await values(broker, type, '--search', '471', '--key', 'k'), '{"total":4711}')
    t.equal(
      await values(broker, type, '--filter', 'total<10', '--key-filter', '$=k'),
      '{"total":7}',
    )
    t.match(await values(broker, type, '--raw'), /^\0/)
  }
  const remote = ['--schema-registry', broker.schemaRegistry!.url, '--value-version', '1']
  await produce(
    'line',
    '{"sku":"a"}',
    '--value-subject',
    'proto',
    '--value-message',
    'Order.Line',
    ...remote,
  )
  t.equal(await values(broker, 'line'), '{"sku":"a"}')
  await t.rejects(produce('line', '1', '--value-version', '1'), /line-value' not found/)

  await produce(
    'long',
    '{"total": 1234567890123456789, "a": "\u202e b"}',
    '--value-subject',
    'json',
  )
  for (const more of [[], ['--json'], ['--json', '--all']]) {
    const { out } = await run(broker, 'records', 'long', ...more)
    t.match(out, containing('{"total":1234567890123456789,"a":"\\u202e b"}'))
  }
})

t.test('local schema files decode plain and prefixed data', async (t) => {
  const directory = temporaryDirectory(t)
  mkdirSync(join(directory, 'lib'))
  const file = (name: string, text: string) => {
    writeFileSync(join(directory, name), text)
    return join(directory, name)
  }
  const hex = (...texts: string[]) => ({
    records: texts.map((text) => ({ value: Buffer.from(text, 'hex') })),
  })
  const topics = {
    avro: hex('0e', '00000000090e', '0e0e'),
    proto: hex('0a020807', '0000000009000a020807'),
    line: hex('0a0161', '00000000090400000a0161'),
  }
  await using broker = await startBroker({ seed: { topics } })
  const avro = await run(
    broker,
    'records',
    'avro',
    '-f',
    '%s ',
    '--value-schema',
    file('o.avsc', JSON.stringify(ORDER)),
  )
  t.equal(avro.out, '{"total":7} {"total":7} \x0e\x0e ')
  assertMatch(t, avro.notices, [
    /read as if .*o.avsc had written them/,
    /cannot decode the value at partition 0, offset 2/,
  ])
  const filtered = await run(
    broker,
    'records',
    'avro',
    '--filter=total=7',
    '--value-schema',
    file('o.avsc', JSON.stringify(ORDER)),
  )
  t.match(filtered.notices.join(), /skipped 1 record .*partition 0, offset 2/)

  const order = ['--value-schema', file('lib/order.proto', PROTO)]
  t.equal(
    await values(broker, 'line', ...order, '--value-message', 'Order.Line'),
    '{"sku":"a"} {"sku":"a"}',
  )
  await t.rejects(
    values(broker, 'line', ...order, '--value-message', 'X'),
    /its messages are shop.Order/,
  )
  const cart = [
    '--value-schema',
    file('c.proto', 'syntax = "proto3"; import "order.proto"; message Cart { shop.Order o = 1; }'),
  ]
  await t.rejects(values(broker, 'proto', ...cart), /c.proto imports order.proto.*--proto-path/)
  t.equal(
    await values(broker, 'proto', ...cart, '--proto-path', join(directory, 'lib')),
    '{"o":{"total":7}} {"o":{"total":7}}',
  )
  await t.rejects(values(broker, 'avro', '--value-schema', file('bad.avsc', '{')), /bad.avsc: /)
})

t.test('schemas are listed, registered, checked and deleted', async (t) => {
  const directory = temporaryDirectory(t)
  const file = (name: string, schema: object | string) => {
    writeFileSync(
      join(directory, name),
      typeof schema === 'string' ? schema : JSON.stringify(schema),
    )
    return join(directory, name)
  }
  const withNote = (more: object) => ({
    ...ORDER,
    fields: [...ORDER.fields, { name: 'note', type: 'string', ...more }],
  })
  const [first, second, bad] = [
    file('1.avsc', ORDER),
    file('2.json', withNote({ default: '' })),
    file('3.avsc', withNote({})),
  ]
  const cart = file(
    'c.proto',
    'syntax = "proto3"; import "o.proto"; message Cart { shop.Order o = 1; }',
  )
  for (const isRemote of [false, true]) {
    await using broker = await startBroker({ schemaRegistry: isRemote })
    const more = isRemote ? ['--schema-registry', broker.schemaRegistry!.url] : []
    const schemas = async (...args: string[]) =>
      (await run(broker, 'schemas', ...args, ...more)).out
    t.equal(await schemas('list', '--json'), '{"subjects":[]}\n')
    t.equal(await schemas('register', 'a/b', first), 'registered a/b version 1 with id 1\n')
    t.match(await schemas('check', 'a/b', bad), /3.avsc is not compatible with version 1 of a\/b/)
    await t.rejects(schemas('register', 'a/b', bad), /The field note is missing in old records/)
    t.match(await schemas('check', 'a/b', second, '1'), /is compatible/)
    await schemas('register', 'a/b', second)
    t.strictSame(JSON.parse(await schemas('show', 'a/b', '1')), ORDER)
    await schemas('register', 'order', file('o.txt', PROTO), '--type', 'protobuf')
    await schemas('register', 'cart', cart, '--reference', 'o.proto=order:1')
    t.match(await schemas(), /^SUBJECT.*\na\/b +2 +2 +AVRO\ncart +1 +4 +PROTOBUF\norder /)
    t.equal(await schemas('delete', 'a/b', 'latest'), 'soft-deleted a/b version 2\n')
    t.match(await schemas('versions', 'a/b', '--deleted'), /1 +AVRO\n.*AVRO \(deleted\)\n$/)
    t.equal(
      await schemas('delete', 'a/b', '--permanent'),
      'permanently deleted a/b versions 1, 2\n',
    )
    await t.rejects(schemas('show', 'a/b', '--deleted'), /not found/)
  }
})

t.test('the _schemas topic is not written while Confluent Schema Registry runs', async (t) => {
  await using broker = await startBroker({
    seed: { topics: { a: {} }, groups: { other: { offsets: { a: 0 } } } },
  })
  const connections = new LazyConnections(() => undefined, {
    SAMSA_BOOTSTRAP: broker.bootstrapServers,
  })
  const { brokers } = await connections.kafka()
  await brokers
    .coordinator('group', 'schema-registry')
    .send(JoinGroupRequest, JoinGroupResponse, 2, {
      groupId: 'schema-registry',
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      memberId: '',
      protocolType: 'sr',
      protocols: [{ name: 'v0', metadata: Buffer.alloc(0) }],
    })
  await connections.close()
  await t.rejects(
    run(broker, 'schemas', 'delete', 'a'),
    /Another schema registry \(group schema-registry\)/,
  )
})

t.test('groups reset reports each offset that it clamps', async (t) => {
  const records = [0, 0, 0, 1].map((partition) => ({ partition, value: 'a' }))
  await using broker = await startBroker({
    seed: { topics: { orders: { partitions: 2, records } } },
  })
  const notices = async (to: string) =>
    (await run(broker, 'groups', 'reset', 'billing', '--topic', 'orders', '--to', to)).notices
  t.strictSame(await notices('3'), ['offset 3 is outside orders-1; using 1'])
  t.strictSame(await notices('1'), [])
  t.strictSame(await notices('latest'), [])
})
