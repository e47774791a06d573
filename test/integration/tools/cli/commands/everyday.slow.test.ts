import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { completion } from '../../../../../src/tools/cli/completion.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { testCommonCommands } from '../../../../support/everyday.ts'

t.test('the client commands work against samsa', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  await testCommonCommands(t, broker.bootstrapServers)
})

t.test('groups are listed on a broker that supports only one group type', async (t) => {
  const broker = await startBroker({ asVersion: '3.0', seed: { topics: { orders: {} } } })
  t.teardown(() => broker.close())
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  await runCommand('groups', ['commit', 'billing', 'orders=0'], environment)
  assertMatch(t, await runCommand('groups', [], environment), [
    /^GROUP/,
    /^billing +classic +Empty/,
  ])
})

t.test('the offsets of a share group can be reset like those of other groups', async (t) => {
  const records = [{ value: 'a' }, { value: 'b' }]
  const broker = await startBroker({
    seed: { topics: { jobs: { records } }, shareGroups: { workers: { offsets: { jobs: 2 } } } },
  })
  t.teardown(() => broker.close())
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const run = (...words: string[]) => runCommand('groups', words, environment)
  assertMatch(t, await run(), [/^GROUP/, /^workers +share +Empty/])
  assertMatch(t, await run('offsets', 'workers'), [/^TOPIC/, /^jobs +0 +2 +0$/])
  assertMatch(t, await run('reset', 'workers', '--to', 'earliest'), [/^TOPIC/, /^jobs +0 +0 +2$/])
  assertMatch(t, await run('commit', 'workers', 'jobs=1'), [/^TOPIC/, /^jobs +0 +1 +1$/])
  assertMatch(t, await broker.shareGroup('workers').records(), [{ value: 'b', state: 'available' }])
  await broker.group('workers').commit({ jobs: 0 })
  t.equal(await broker.group('workers').lag(), 2)
})

t.test('records whose response was lost are written once', async (t) => {
  const broker = await startBroker({ seed: { topics: { orders: { partitions: 2 } } } })
  t.teardown(() => broker.close())
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const fault = broker.faults.disconnect('Produce', 'after', { times: 2 })
  const [produced] = await runCommand('produce', ['orders', 'a', 'b', 'c'], environment)
  t.match(produced, /^produced 3 records to orders/)
  t.equal(fault.hits, 2)
  const records = await broker.topic('orders').records()
  t.strictSame(records.map(({ value }) => value).sort(), ['a', 'b', 'c'])
})

t.test('shell completion suggests matching words', async (t) => {
  const broker = await startBroker({ seed: { topics: { orders: {}, other: {}, payments: {} } } })
  t.teardown(() => broker.close())
  await broker.group('billing').commit({ orders: 0 })
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const words = (text: string) => completion(['line', `samsa ${text}`], environment)
  t.strictSame(await words('to'), ['topics', 'tool'])
  t.strictSame(await words('start --ba'), ['--background'])
  t.strictSame(await words('topics d'), ['describe', 'delete'])
  t.strictSame(await words('topics describe o'), ['orders', 'other'])
  t.strictSame(await words('topics create '), ['orders', 'other', 'payments'])
  t.strictSame(await words('records pa'), ['payments'])
  t.strictSame(await words('groups reset billing --topic o'), ['orders', 'other'])
  t.strictSame(await words('groups reset '), ['billing'])
  t.strictSame(await words('configs t'), ['topic'])
  t.strictSame(await words('configs topic o'), ['orders', 'other'])
  t.strictSame(await words('configs set broker '), ['1'])
  t.strictSame(await words('groups reset billing --t'), ['--to', '--topic'])
  t.strictSame(await words('groups --json reset --to latest '), ['billing'])
  assertMatch(t, await completion(['bash'], {}), [/complete -o default -F _samsa samsa/])
  await t.rejects(completion([], {}), { message: /expected one of bash, zsh, fish/ })
})
