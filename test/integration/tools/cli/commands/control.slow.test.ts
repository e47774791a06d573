import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type BrokerOptions, startBroker } from '../../../../../src/index.ts'
import { ControlApiError } from '../../../../../src/tools/cli/context/control-client.ts'
import { UsageError } from '../../../../../src/tools/cli/parsing/usage.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch, containing } from '../../../../support/assert-match.ts'
import { metadataBody } from '../../../../support/broker-fixture.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

/** Runs CLI commands against a broker's control API. */
class Commands {
  static async start(t: Test, options: BrokerOptions = {}) {
    return new Commands(await ControlFixture.start(t, options))
  }
  readonly control: ControlFixture

  private constructor(control: ControlFixture) {
    this.control = control
  }

  /** Runs a command and returns its output. */
  async run(command: string, ...args: string[]): Promise<string> {
    const environment = { SAMSA_CONTROL_URL: this.control.url.href }
    return (await runCommand(command, args, environment)).join('\n')
  }

  async json(command: string, ...args: string[]) {
    return JSON.parse(await this.run(command, ...args, '--json'))
  }
}

t.test('commands manage topics and records', async (t) => {
  const commands = await Commands.start(t)
  await commands.run('topics', 'create', 'orders', '--partitions', '2', '--set', 'retention.ms=5')
  const described = await commands.run('topics', 'describe', 'orders')
  t.match(described, /^PARTITION .*\n +0 .*\n +1 .*\nretention\.ms=5$/s)
  const produced = await commands.run(
    ...(['produce', 'orders', 'first', '\u001b[2Jsecond'] as const),
    ...['--partition', '1', '--key', 'k', '--header', 'trace=1'],
  )
  t.equal(produced, 'produced 2 records to orders (partition 1, offsets 0-1)')
  const records = await commands.run('records', 'orders')
  t.match(records, /^PARTITION {2}OFFSET {2}TIME .*\n +1 +0 +\S+Z +k +first +trace=1\n/)
  t.match(records, /\\x1b\[2Jsecond +trace=1$/, 'terminal control characters are escaped')
  assertMatch(t, await commands.json('records', '--from', '1', 'orders'), {
    records: [{ offset: 1, value: '\u001b[2Jsecond', headers: [{ name: 'trace', value: '1' }] }],
  })
  t.match(await commands.run('topics'), /^TOPIC +PARTITIONS +MESSAGES\norders +2 +2$/)
  t.equal(await commands.run('topics', 'delete', 'orders'), 'deleted topic orders')
  t.strictSame(await commands.json('topics'), { topics: [] })
  await t.rejects(commands.run('topics', 'describe', 'orders'), /there is no topic orders/)
})

t.test('commands manage groups and transactions', async (t) => {
  const commands = await Commands.start(t)
  await commands.run('topics', 'create', 'orders', '--partitions', '2')
  await commands.run('produce', 'orders', 'a', 'b', '--partition', '1')
  await commands.run('groups', 'commit', 'a/b', 'orders:1=1')
  t.match(await commands.run('groups'), /^GROUP .*\na\/b +classic +Empty +0$/)
  t.match(await commands.run('groups', 'offsets', 'a/b'), /\norders +1 +1 +1$/)
  await t.rejects(commands.run('groups', 'offsets', 'a/b', '--topic', 'x'), /there is no topic x/)
  t.equal(await commands.run('groups', 'describe', 'a/b'), 'a/b: classic, Empty, 0 members')
  t.equal(await commands.run('groups', 'delete', 'a/b'), 'deleted group a/b')
  t.match(await commands.run('transactions', 'fence', 'payer'), /^payer has epoch \d+ now$/)
  t.match(await commands.run('transactions'), /^TRANSACTIONAL-ID .*\npayer +Empty +\d+ +\d+ +- +-$/)
})

t.test('samsa wait blocks until its condition holds', async (t) => {
  const commands = await Commands.start(t)
  const messages = commands.run('wait', 'messages', 'orders', '2')
  await commands.run('produce', 'orders', 'a', 'b')
  t.match(await messages, /a\n.*b$/)
  const commit = commands.run('wait', 'commit', 'billing', 'orders', '--offset', '2')
  await commands.run('groups', 'commit', 'billing', 'orders=2')
  t.match(await commit, /\norders +0 +2 +0$/)
  t.match(await commands.run('wait', 'group', 'billing', '--state', 'Empty'), /^billing/)
  await commands.control.fixture.client('shop').request('Metadata', 9, metadataBody([]))
  t.match(
    await commands.run('wait', 'request', 'Metadata', '--client', '/^sh/'),
    /Metadata v9 +shop/,
  )
  t.match(await commands.run('wait', 'ready'), /^ok/)
  const timeouts: [args: string[], message: RegExp][] = [
    [
      ['group', 'missing', '--members', '1'],
      /^waited 50 ms for group missing .*the group does not exist$/,
    ],
    [
      ['assignment', 'missing', '--topic', 'orders', '--client', 'x'],
      /assignment of orders to client/,
    ],
  ]
  for (const [args, message] of timeouts) {
    const waiting = commands.run('wait', ...args, '--timeout', '50ms')
    await t.rejects(waiting, { message, code: 'WAIT_TIMEOUT' })
  }
})

t.test('samsa wait can run before the broker has started', async (t) => {
  const first = await startBroker({ controlPort: 0 })
  const controlPort = Number(new URL(first.controlUrl!).port)
  await first.close()
  const args = ['ready', '--control', String(controlPort)]
  const waiting = runCommand('wait', args, {})
  await Commands.start(t, { controlPort })
  assertMatch(t, await waiting, [/^ok: /])
})

t.test('the broker address is accepted in all common forms', async (t) => {
  const { control } = await Commands.start(t)
  const { port, url } = control
  for (const address of [String(port), `localhost:${port}`, url.href, url.origin]) {
    assertMatch(t, await runCommand('health', ['--control', address], {}), [/^ok: /], address)
  }
})

t.test('another service is not mistaken for a broker', async (t) => {
  const server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end('{"status":"UP"}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const address = String((server.address() as AddressInfo).port)
  for (const command of ['topics', 'health', 'wait ready --timeout 1ms', 'reset']) {
    const [name = '', ...rest] = `${command} --control ${address}`.split(' ')
    await t.rejects(runCommand(name, rest, {}), { message: /is not a samsa control API \(status/ })
  }
})

t.test('a broker that never starts is reported', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  await broker.close()
  const environment = { SAMSA_CONTROL_URL: broker.controlUrl! }
  const waiting = runCommand('wait', ['ready', '--timeout', '50ms'], environment)
  await t.rejects(waiting, { message: /^no control API at .*: ECONNREFUSED$/ })
  await t.rejects(runCommand('health', [], environment), ControlApiError)
})

t.test('commands disturb a group and resume a breakpoint', async (t) => {
  const commands = await Commands.start(t)
  const { broker, fixture } = commands.control
  await broker.seed({
    topics: { orders: { records: [{ value: 'a' }, { value: 'b' }] } },
    groups: { billing: { offsets: { orders: 2 } } },
  })
  t.strictSame(await commands.json('faults', 'rebalance', 'billing'), { members: 0 })
  await t.rejects(commands.run('faults', 'evict', 'billing', '--member', 'm'), /No member of/)
  const rewound = await commands.run('faults', 'redeliver', 'billing', '--offset', '1')
  t.equal(rewound, 'rewound 1 partitions')
  t.equal(await broker.group('billing').lag(), 1)
  await t.rejects(commands.run('faults', 'evict', 'missing'), /missing does not exist/)

  const { id } = await commands.json('faults', 'add', 'breakpoint:Produce:before,key=key')
  const produced = fixture.client().produce({ orders: [0] })
  await broker.faults.get(id)!.waitForHits()
  t.match(await commands.json('faults', 'show', `${id}`), { paused: 1 })
  t.match(await commands.json('faults', 'resume', `${id}`), { paused: 0, isActive: true })
  t.equal((await produced).responses[0].partitionResponses[0].baseOffset, 2)
})

t.test('commands manage faults and the journal', async (t) => {
  const commands = await Commands.start(t)
  t.match(await commands.json('faults', 'add', 'error:CreateTopics:41,once'), { id: 1 })
  t.match(
    await commands.run('faults'),
    /\n +1 +error +\{"api":"CreateTopics","error":41,"once":true\}/,
  )
  await t.rejects(commands.control.fixture.createTopic('a'))
  t.match(await commands.run('faults', 'show', '1'), /\n +1 +error .* 1 +1 +no$/)
  await commands.run('faults', 'stop', '1')
  await commands.run('faults', 'add', '{"kind":"drop","api":"*","clientId":"none"}')
  t.equal(await commands.run('faults', 'clear'), 'stopped all faults')
  await commands.control.fixture.createTopic('a')
  const { entries } = await commands.json('journal', '--error', 'NOT_CONTROLLER')
  assertMatch(t, entries, [{ api: 'CreateTopics', faults: [1] }])
  t.match(await commands.run('journal', '--max', '1'), /CreateTopics v7 .*answered/)
  await commands.run('journal', 'clear')
  assertMatch(t, await commands.json('journal'), { entries: [] })
})

t.test('commands manage seeds, resets and snapshots', async (t) => {
  const commands = await Commands.start(t)
  const directory = temporaryDirectory(t)
  const file = (name: string, text: string) => {
    writeFileSync(join(directory, name), text)
    return join(directory, name)
  }
  const yaml = file('seed.yaml', 'topics:\n  orders:\n    records:\n      - value: seeded\n')
  const jsonl = file('payments.jsonl', '{"value":1}\n')
  const values = async (topic: string) =>
    (await commands.json('records', topic)).records.map((r: { value: string }) => r.value)
  t.equal(await commands.run('seed', yaml, jsonl), `seeded ${yaml}\nseeded ${jsonl}`)
  t.strictSame(await values('orders'), ['seeded'])
  t.strictSame(await values('payments'), ['1'])
  await commands.run('seed', '--topic', 'refunds', file('x.csv', 'key,value\nk,v\n'))
  t.strictSame(await values('refunds'), ['v'])
  await commands.run('produce', 'orders', 'later')
  t.match(await commands.run('snapshot'), /^SNAPSHOT .*\n1 +3 +0 +\d+$/)
  await commands.run('topics', 'create', 'other')
  const undoHint = 'run samsa reset --undo to restore the previous state'
  t.equal(
    await commands.run('reset'),
    `reset\ndeleted topics: other\ndeleted records of: orders\n${undoHint}`,
  )
  t.strictSame(await values('orders'), ['seeded'])
  t.equal(await commands.run('reset'), 'reset')
  t.equal(await commands.run('reset', '--undo'), 'undone')
  t.strictSame(await values('orders'), ['seeded', 'later'])
  await t.rejects(commands.run('reset', '--undo'), { message: /Nothing to undo/ })
  t.equal(await commands.run('snapshot', 'restore', '1'), `restored snapshot 1\n${undoHint}`)
  t.strictSame(await values('orders'), ['seeded', 'later'])
  await commands.run('snapshot', 'delete', '1')
  t.strictSame(await commands.json('snapshot', 'list'), { snapshots: [] })
  await commands.run('seed', file('empty.yaml', ''), file('empty.jsonl', ''))
  await commands.run('seed', file('marked.json', '\ufeff{"topics":{"marked":{}}}'))
  t.strictSame(await values('marked'), [])
  const wrong = file('wrong.json', '{"topics":{"a":{"size":1}}}')
  await t.rejects(commands.run('seed', wrong), {
    message: containing(
      `${wrong}: the seed: topics.a has an unknown field size; valid fields: partitions, configs, records`,
    ),
  })
  const latin = file('latin.csv', '')
  writeFileSync(latin, Buffer.from('key,value\n\xe9,x\n', 'latin1'))
  await t.rejects(commands.run('seed', latin), {
    message: /^\S*latin.csv: line \d+ is not valid UTF-8: .*"encoding":"windows-1252"/,
  })
  const none = join(directory, 'none.yaml')
  await t.rejects(commands.run('seed', none), { message: `${none}: no such file` })
})

t.test('commands control the clock, metrics, the advertised address and restarts', async (t) => {
  const commands = await Commands.start(t, { clock: 'virtual' })
  const { nowMs } = await commands.json('clock')
  t.match(await commands.run('clock', 'advance', '1.5h'), /^\S+Z, virtual$/)
  t.equal((await commands.json('clock')).nowMs, nowMs + 5_400_000)
  await commands.control.fixture.client().request('Metadata', 9, metadataBody([]))
  const metrics = await commands.run('metrics')
  t.match(
    metrics,
    /^kafka_network_requestmetrics_requests_total\{request="Metadata",version="9"\} 1$/m,
  )
  t.equal(await commands.run('advertise', 'kafka.test:9'), 'advertised kafka.test:9')
  t.match(await commands.run('health'), /^ok: kafka\.test:9, cluster \S{22}, profile test$/)
  t.equal(await commands.run('advertise', 'none'), 'cleared the advertised address')
  t.equal(await commands.run('restart'), 'restarted')
  t.match(await commands.run('health'), /^ok: 127\.0\.0\.1:/)
})

t.test('invalid arguments are rejected', async (t) => {
  const cases: [args: string[], message: RegExp][] = [
    [['health', '-b', 'a b'], /^a b is neither host:port nor an alias in/],
    [['topics', '--bootstrap', 'a b'], /^a b is neither host:port nor an alias in/],
    [['topics', '--control', '99999'], /^99999 is neither a port nor a URL/],
    [['topics', '--control', 'https://x'], /https:\/\/x is neither a port nor a URL/],
    [['topics', 'create', '--control', '1'], /^missing required argument 'TOPIC'/],
    [['topics', 'describe', 'a', 'b', '--control', '1'], /^too many arguments for 'describe'/],
    [['topics', 'everything', '--control', '1'], /^unknown subcommand 'everything'/],
    [
      ['topics', 'everything', '--control', '1'],
      /expected one of describe, create, alter, add-partitions, trim, purge, delete \(see 'samsa topics/,
    ],
    [['reset', 'x', '--control', '1'], /^too many arguments .*\(see 'samsa reset --help/],
    [
      ['clock', 'advance', '45', '--control', '1'],
      /^invalid duration '45': .*\(see 'samsa clock advance --help/,
    ],
    [
      ['topics', 'create', 'a', '--set', 'b', '--control', '1'],
      /key=value \(see 'samsa topics create --help/,
    ],
    [['topics', '--frobnicate'], /^unknown option '--frobnicate' \(see 'samsa topics --help'\)$/],
    [['topics', 'alter', 'a', '--partition', '2'], /'--partition'; did you mean --partitions\? \(/],
    [['topics', '--bootstrap-server', 'a b'], /^a b is neither host:port nor an alias in/],
    [
      ['topics', 'alter', 'a', '--partitions', '-1'],
      /--partitions -1: expected a non-negative integer/,
    ],
    [['topics', 'create', 'a', '--replicas', '70000'], /integer of at most 32767 \(/],
    [['records', 'a', '--key', '--json'], /--key requires a value; write --key=-VALUE/],
    [['produce', 'a', 'x', '--header', 'b=1', '--header', 'b=2'], /duplicate header names/],
    [['records', 'a', '--from', 'x', '--control', '1'], /--from x: expected an offset/],
    [['wait', '--control', '1'], /^missing subcommand: expected one of ready, messages/],
    [['wait', 'messages', 'a', 'many', '--control', '1'], /invalid COUNT 'many'/],
    [
      ['wait', 'group', 'g', '--timeout', 'x', '--control', '1'],
      /--timeout x: expected a duration/,
    ],
    [
      ['faults', 'add', 'x', '--control', '1'],
      /Invalid fault x: it must be JSON or start with one of/,
    ],
    [['groups', 'commit', 'g', 'x', '--control', '1'], /x: expected key=value/],
    [['groups', 'commit', 'g', 'x=y', '--control', '1'], /x=y: expected TOPIC:PARTITION=OFFSET/],
    [['groups', 'commit', 'g', `x=${10n ** 20n}`], /x=10+: expected TOPIC:PARTITION=OFFSET/],
    [['seed', 'x.xml', '--control', '1'], /x.xml: the name of a seed file must end in/],
  ]
  for (const [[command, ...args], message] of cases) {
    await t.rejects(runCommand(command!, args, {}), message)
    await t.rejects(runCommand(command!, args, {}), UsageError)
  }
})
