// A reset, a restore and an undo save the records that exist nowhere else, and otherwise keep the earlier undo.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { type RunningBroker, type RunningCluster, startBroker } from '../../../../../src/index.ts'
import { parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { OwnRecord } from '../../../../../src/tools/cli/start/own-record.ts'
import { Reconciliation } from '../../../../../src/tools/cli/start/reconcile.ts'
import { startNodes } from '../../../../../src/tools/cli/start/start-nodes.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

const UNDO_HINT = 'run samsa reset --undo to restore the previous state'
const NOT_SAVED =
  'the previous state was not saved: samsa reset --undo restores an earlier one, which has your own records'

/** Starts a developer's broker, as samsa start does. */
async function start(t: Test, flags = ['--data-dir', temporaryDirectory(t)]) {
  const invocation = await parseCommandLine(['start', '--no-project', '--port', '0', ...flags])
  if (invocation.kind !== 'start') throw new Error('Expected a start command')
  const { seeds } = (await Reconciliation.prepare(invocation.args)).startArguments
  const args = { ...invocation.args, seeds }
  const started = await startNodes(args, new OwnRecord({}), silentLogger, () => {})
  const broker = started.testBrokers as RunningBroker
  t.teardown(() => broker.close())
  const environment = { SAMSA_CONTROL_URL: started.controlUrl! }
  const run = async (line: string): Promise<string> => {
    const [name, ...words] = line.split(' ')
    return (await runCommand(name!, words, environment)).join('\n')
  }
  const values = async (topic = 'orders') =>
    (await broker.topic(topic).records()).map(({ value }) => value).join()
  const request = async (method: string, path: string) =>
    Object(await (await fetch(started.controlUrl + path, { method })).json())
  return { broker, run, values, request }
}

function fillDisk(broker: RunningBroker): void {
  Reflect.get(broker, 'parts').node.disk.space = () => ({ totalBytes: 1e9, usableBytes: 1000 })
}

t.test('an undo and a restore save the records that a later seed has taken over', async (t) => {
  for (const line of ['reset --undo', 'snapshot restore 1']) {
    const { broker, run, values } = await start(t)
    await run('produce orders monday')
    await run('snapshot')
    await run('reset')
    await run('produce orders tuesday')
    await broker.seed({})
    t.match(await run(line), /deleted records of: orders\nrun samsa reset --undo/, line)
    t.equal(await values(), 'monday')
    await run('reset --undo')
    t.equal(await values(), 'tuesday')
  }
})

t.test('a reset or a restore that removes no own records keeps the undo', async (t) => {
  const { broker, run, values } = await start(t)
  await broker.seed({ topics: { fixtures: { records: [{ value: 'seeded' }] } } })
  await run('topics delete fixtures')
  await run('produce orders before')
  await run('snapshot')
  await run('produce orders work')
  const restored = 'restored snapshot 1'
  t.equal(await run('snapshot restore 1'), `${restored}\ndeleted records of: orders\n${UNDO_HINT}`)
  t.equal(await run('snapshot restore 1'), `${restored}\n${NOT_SAVED}`)
  await run('reset --undo')
  t.equal(await values(), 'before,work')

  await run('reset')
  // A running application does this after each reset.
  await run('topics create orders')
  await broker.group('billing').commit({ fixtures: 1 })
  t.equal(
    await run('reset'),
    `reset\ndeleted topics: orders\ndeleted groups: billing\n${NOT_SAVED}`,
  )
  t.equal(await run('snapshot restore 1'), restored, 'the seed has the removed record')
  await run('reset --undo')
  t.equal(await values(), 'before,work')
})

t.test('registered schemas are saved, unless the undo has own records', async (t) => {
  const flags = ['--memory', '--schema-registry', '0']
  const { broker, run, values, request } = await start(t, flags)
  const register = () =>
    fetch(`${broker.schemaRegistry!.url}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"int"' }),
    })
  await register()
  assertMatch(t, await request('GET', '/reset/preview'), { topics: [], undo: 'kept' })
  await run('reset')
  await run('reset --undo')
  t.strictSame(await (await fetch(`${broker.schemaRegistry!.url}/subjects`)).json(), [
    'orders-value',
  ])

  await broker.topic('work').produce('mine')
  await run('reset')
  t.equal((await request('GET', '/reset/preview')).undo, 'unneeded')
  await register()
  assertMatch(t, await request('GET', '/reset/preview'), { topics: [], undo: 'earlier' })
  assertMatch(t, await request('POST', '/reset'), { topicsWithOwnRecords: [], undo: 'earlier' })
  await run('reset --undo')
  t.equal(await values('work'), 'mine')
})

t.test('the records of a seed that uses the current time are not own records', async (t) => {
  const directory = temporaryDirectory(t)
  const file = join(directory, 'seed.json')
  const startWith = (field: string) => {
    const generate = { count: 5, startTime: 'now', template: { [field]: '{{now}}' } }
    writeFileSync(file, JSON.stringify({ topics: { clicks: { partitions: 2, generate } } }))
    return start(t, ['--data-dir', join(directory, 'data'), '--seed', file])
  }
  let site = await startWith('at')
  const ownTopics = async () => (await site.request('GET', '/reset/preview')).topics
  const restart = async (field = 'at') => {
    await site.broker.close()
    site = await startWith(field)
  }
  t.strictSame(await ownTopics(), [], 'after the first start')
  await site.run('produce orders work')
  t.match(await site.run('reset'), /deleted records of: orders\n/)
  for (const path of ['/reset', '/reset?keepTopics=true', '/reset']) {
    await restart()
    await site.broker.group('billing').commit({ clicks: 1 })
    assertMatch(t, await site.request('POST', path), { topicsWithOwnRecords: [], undo: 'earlier' })
  }
  await restart()
  t.notMatch(await site.run('reset --undo'), /deleted records/)
  t.equal(await site.values(), 'work')
  t.strictSame(await ownTopics(), ['orders'], 'after an undo')

  await site.run('produce clicks mine')
  await site.run('reset')
  await site.run('reset --undo')
  t.strictSame((await ownTopics()).sort(), ['clicks', 'orders'], 'with an added record')
  await site.run('reset')
  await restart('time')
  // Contents that are unchanged since a reset are not compared.
  await site.broker.group('billing').commit({ clicks: 1 })
  t.strictSame(await ownTopics(), ['clicks'], 'with an edited seed')
  site = await start(t, ['--memory', '--seed', file])
  t.strictSame(await ownTopics(), [], 'in memory')
})

t.test("a test's broker undoes the last reset, also one that removed no records", async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  await broker.topic('first').produce('a')
  await broker.reset()
  await broker.createTopic('second')
  await broker.reset()
  await broker.undoReset()
  t.strictSame(broker.topics(), ['second'])
})

t.test('an undo without own records is replaced', async (t) => {
  const { broker, run } = await start(t)
  for (const name of ['first', 'second']) {
    await broker.createTopic(name)
    t.equal(await run('reset'), `reset\ndeleted topics: ${name}\n${UNDO_HINT}`)
  }
  await run('reset --undo')
  t.strictSame(broker.topics(), ['second'])
})

t.test('records are compared by their content, and not by their offsets', async (t) => {
  const a = { key: 'k', value: 'a', headers: { h: '1' } }
  const b = { value: 'b' }
  const seed = { topics: { orders: { records: [a, b] } } }
  const control = await ControlFixture.start(t, { seed })
  const cases = [
    [[], [a, b]],
    [[], [b]],
    [['orders'], [b, a]],
    [['orders'], [a, b, b]],
    [['orders'], [{ ...a, key: 'other' }]],
    [['orders'], [{ ...a, value: null }]],
    [['orders'], [{ ...a, headers: {} }]],
    [['orders'], [{ ...a, headers: { h: '2' } }]],
    [['orders'], [{ ...a, headers: { other: '1' } }]],
  ] as const
  for (const [expected, records] of cases) {
    const environment = { SAMSA_CONTROL_URL: control.broker.controlUrl! }
    await runCommand('topics', ['purge', 'orders'], environment)
    await control.broker.topic('orders').produce(...records)
    const { topicsWithOwnRecords } = await control.post('/reset')
    t.strictSame(topicsWithOwnRecords, expected, JSON.stringify(records))
  }
})

t.test('a snapshot does not have the deleted records of its first batch', async (t) => {
  const { broker, run } = await start(t)
  await broker.topic('orders').produce('a', 'b')
  await run('snapshot')
  await run('topics trim orders --before 1')
  await run('snapshot')
  t.notMatch(await run('snapshot restore 1'), /deleted records/)
  t.match(await run('snapshot restore 2'), /deleted records of: orders/)
  t.notMatch(await run('snapshot restore 2'), /deleted records/)
})

t.test("a developer's broker deletes no records that it has no space to save", async (t) => {
  for (const line of ['reset', 'reset --undo', 'snapshot restore 1']) {
    const { broker, run, values } = await start(t)
    await run('snapshot')
    await run('produce orders older')
    await run('reset')
    await broker.topic('large').produce('x'.repeat(5000))
    fillDisk(broker)
    await t.rejects(run(line), /too little space to save the records of large.*--accept-data-loss/)
    t.equal((await values('large')).length, 5000, line)
    t.match(await run(`${line} --accept-data-loss`), /not kept for --undo/)
    t.notOk(broker.topics().includes('large'))
  }
})

t.test('on a full disk, a reset that removes no own records keeps the undo', async (t) => {
  const { broker, run, values } = await start(t)
  await broker.seed({ topics: { large: { records: [{ value: 'x'.repeat(5000) }] } } })
  await run('produce orders work')
  await run('reset')
  await run('topics create empty')
  fillDisk(broker)
  t.equal(await run('reset'), `reset\ndeleted topics: empty\n${NOT_SAVED}`)
  await run('reset --undo')
  t.equal(await values(), 'work')
})

t.test(
  "a developer's cluster in memory refuses a reset while a partition is offline",
  async (t) => {
    const { broker, run } = await start(t, ['--memory', '--brokers', '3'])
    const topic = await broker.createTopic('orders', { partitions: 3, replicas: 1 })
    await topic.produce(...[0, 1, 2].map((partition) => ({ partition, value: 'mine' })))
    const stopped = (broker as unknown as RunningCluster).brokers[1]!
    await stopped.stop()
    await t.rejects(run('reset'), /Start the stopped brokers first. The data is unchanged/)
    await stopped.start()
    t.equal(await topic.count(), 3)
    t.match(await run('reset'), /deleted records of: orders/)
  },
)
