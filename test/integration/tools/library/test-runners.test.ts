import { connect } from 'node:net'
import { runInNewContext } from 'node:vm'
import { t } from '#tap'
import { type RunningBroker, startBroker, WaitTimeoutError } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture } from '../../../support/broker-fixture.ts'

/** Installs fake timers that never fire, and freezes `Date.now`. */
function freezeTimers(t: { teardown(end: () => void): void }): void {
  const replaced = {
    setTimeout: () => 0,
    setInterval: () => 0,
    setImmediate: () => 0,
    queueMicrotask: () => {},
  }
  const real = Object.fromEntries(
    Object.keys(replaced).map((name) => [name, Reflect.get(globalThis, name)]),
  )
  const { now } = Date
  Object.assign(globalThis, replaced)
  Date.now = () => Date.UTC(2026, 0, 1, 12)
  t.teardown(() => {
    Object.assign(globalThis, real)
    Date.now = now
  })
}

t.test('a broker starts and runs under fake timers', async (t) => {
  const fixture = await Fixture.start(t)
  const running = fixture.broker
  await fixture.initTransactions('payments')
  freezeTimers(t)
  const another = await startBroker()
  for (const broker of [running, another]) {
    await broker.seed({ topics: { orders: { records: [{ value: 'a' }] } } })
    t.equal((await broker.waitForMessages('orders', 1)).length, 1)
    await t.rejects(broker.waitForMessages('orders', 2, { timeoutMs: 20 }), WaitTimeoutError)
    await t.rejects(
      broker.faults.drop('Fetch').waitForHits(1, { timeoutMs: 20 }),
      /fired 0 of 1 times/,
    )
    if (broker === running) await broker.faults.fenceProducer('payments')
    else await t.rejects(broker.faults.fenceProducer('payments'), /does not exist/)
    await t.rejects(broker.reset(), /never fired/)
    await broker.restart()
    t.strictSame(broker.topics(), ['orders'])
  }
  await another.close()
})

t.test('accepts objects from another realm', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const inOtherRealm = <T>(expression: string): T => runInNewContext(expression) as T
  await broker.seed({
    topics: {
      orders: {
        records: [
          { key: Buffer.from('a'), value: Buffer.from([0, 255]), timestamp: new Date(1) },
          {
            value: inOtherRealm<Uint8Array>('new Uint8Array([7, 8, 9]).subarray(1)'),
            timestamp: inOtherRealm<Date>('new Date(2)'),
          },
        ],
      },
    },
  })
  const records = await broker.topic('orders').records()
  t.strictSame(
    records.map(({ key, valueBytes, timestampMs }) => [key, valueBytes, timestampMs]),
    [
      ['a', Buffer.from([0, 255]), 1],
      [null, Buffer.from([8, 9]), 2],
    ],
  )
  const fault = broker.faults
    .drop('Heartbeat')
    .until(inOtherRealm<Promise<void>>('Promise.resolve()'))
  await new Promise(setImmediate)
  t.equal(fault.isActive, false)
})

const isOpen = (broker: RunningBroker): Promise<boolean> =>
  new Promise((resolve) => {
    const [host, port] = broker.bootstrapServers.split(':')
    const socket = connect(Number(port), host)
    socket.on('connect', () => {
      socket.destroy()
      resolve(true)
    })
    socket.on('error', () => resolve(false))
  })

t.test('a closed broker stays closed, whenever close is called', async (t) => {
  const stages = [
    () => Promise.resolve(),
    () => new Promise((resolve) => setImmediate(resolve)),
    () => new Promise((resolve) => setTimeout(resolve, 5)),
  ]
  for (const stage of stages) {
    const broker = await startBroker()
    const restarted = broker.restart().then(
      () => 'restarted',
      (error: Error) => error.message,
    )
    await stage()
    await broker.close()
    t.equal(await isOpen(broker), false)
    t.match(await restarted, /^restarted$|^the broker is not running$/)
    await t.rejects(broker.restart(), { message: 'the broker is not running' })
    t.equal(await isOpen(broker), false)
  }
})

t.test('concurrent restarts are coalesced', async (t) => {
  const { broker } = await Fixture.start(t)
  await broker.seed({ topics: { orders: { records: [{ value: 'a' }] } } })
  await Promise.all([broker.restart(), broker.restart()])
  t.equal(await broker.topic('orders').count(), 1)
  await broker.restart()
  t.equal(await broker.topic('orders').count(), 1)
})

t.test('the clock rounds fractional milliseconds', async (t) => {
  const { broker } = await Fixture.start(t, { clock: 'virtual' })
  const before = broker.clock.now()
  await broker.clock.advance(0.7)
  await broker.clock.advance('0.0004s')
  t.equal(broker.clock.now(), before + 1)
  await broker.seed({ topics: { orders: { records: [{ value: 'a' }] } } })
  assertMatch(t, await broker.topic('orders').records(), [{ timestampMs: before + 1 }])
})

t.test('rejects unknown options at run time', async (t) => {
  const wrong: [unknown, RegExp][] = [
    [null, /must be an object/],
    ['2.8', /must be an object/],
    [{ prot: 9092 }, /Unknown option prot. Valid options: profile, port, directory/],
    [{ clock: 'fake' }, /clock must be one of system, virtual, got "fake"/],
    [{ memoryBytes: 0 }, /memoryBytes must be positive, got 0/],
  ]
  for (const [options, message] of wrong) {
    await t.rejects(startBroker(options as object), { name: 'TypeError', message })
  }
})
