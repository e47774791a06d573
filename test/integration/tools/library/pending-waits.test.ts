import { type Test, t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { type RunningBrokers, WaitTimeoutError } from '../../../../src/index.ts'
import type { InternalTestOptions } from '../../../../src/tools/embedded/api/test-scopes.ts'
import { Fixture } from '../../../support/broker-fixture.ts'

const seed = { topics: { orders: { records: [{ value: 'tea' }] } } }

async function start(t: Test) {
  const { broker } = await Fixture.start(t, { seed, logger: silentLogger })
  const begin = (options: InternalTestOptions) => broker.beginTest(options)
  return { broker, begin }
}

/** Starts one wait of each kind. None can succeed. */
function startWaits(broker: RunningBrokers, timeoutMs: number): Promise<Error[]> {
  const options = { timeoutMs }
  const fault = broker.faults.drop('Fetch')
  const waits = [
    broker.waitForMessages('orders', 2, options),
    broker.waitForGroup('billing', options),
    broker.waitForAssignment('billing', options),
    broker.waitForCommit('billing', { topic: 'orders', ...options }),
    broker.waitForProcessed('billing', options),
    broker.waitForIdle({ groups: ['billing'], ...options }),
    broker.waitForShareRecords('workers', 1, options),
    broker.waitForRequest('Fetch', undefined, options),
    fault.waitForHits(1, options),
  ]
  void fault.stop()
  return Promise.all(
    waits.map((each) =>
      each.then(
        () => new Error('resolved'),
        (error) => error,
      ),
    ),
  )
}

const withoutTimes = (text: string): string => text.replace(/\d+ ms/g, 'N ms')

t.test('the report explains each pending wait as its timeout does', async (t) => {
  const { broker } = await start(t)
  const timeouts = await startWaits(broker, 0)
  t.notMatch(await broker.report(), /Pending waits/)
  const pending = startWaits(broker, 60_000)
  const lines = timeouts.map(({ message }) => `  ${message.replace('Fault 1', 'Fault 2')}\n`)
  const [section = ''] = (await broker.report()).split(/^(?=\S)/m)
  t.equal(withoutTimes(section), withoutTimes(`Pending waits:\n${lines.join('')}`))
  await broker.beginTest({ reset: 'none' })
  t.notMatch(await broker.report(), /Pending waits/, 'those of an earlier test')
  await broker.close()
  for (const { message } of await pending) t.match(message, /^The broker was closed while waiting/)
})

t.test('every wait ends by the deadline of its test', async (t) => {
  const { broker, begin } = await start(t)
  const outer = await begin({ deadline: () => 20.5 })
  const inner = await begin({ reset: 'none' })
  for (const error of await startWaits(broker, 60_000)) {
    t.ok(error instanceof WaitTimeoutError)
    t.match(error.message, /\b20 ms.*\n.*the test is about to time out/)
  }
  await t.rejects(broker.waitForIdle({ settleMs: 30_000 }), /idle for less than settleMs/)
  await t.rejects(broker.waitForGroup('billing', { timeoutMs: 5 }), /^waited 5 ms.*exist$/)
  await inner.end()
  await outer.end()
  await t.rejects(broker.waitForGroup('billing', { timeoutMs: 30 }), /^waited 30 ms/)
})

t.test('a wait checks its condition once after the deadline', async (t) => {
  const { broker, begin } = await start(t)
  await begin({ deadline: () => -100 })
  await t.resolves(broker.waitForMessages('orders'))
  await t.rejects(broker.waitForMessages('orders', 2), /^waited 0 ms/)
})
