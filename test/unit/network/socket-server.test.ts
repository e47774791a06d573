import t from 'tap'
import { CLOSE_CONNECTION, handler } from '../../../src/network/handler.js'
import { LargeRequests } from '../../../src/network/large-requests.js'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.js'
import { dispatchers, serverWith } from '../../support/network/server-fixture.js'
import { ManualClock } from '../../support/storage/storage-fixture.js'
import { until } from '../../support/until.js'
import { heartbeat, produce, Script } from './script.js'

t.test('requests wait until the server is ready', async (t) => {
  const script = new Script()
  const { server, client } = await serverWith(t, [])
  const c = await client()
  c.send(produce(1, 'early'))
  await until(() => server.connectionCount === 1, 'the connection')
  server.enableRequests(dispatchers(script.all))
  await until(() => script.begun.length === 1, 'the early one')
  script.settle('early')
  t.strictSame(await c.waitForResponses(1), [1])
})

t.test('an idle connection is closed after its timeout', async (t) => {
  const script = new Script()
  const clock = new ManualClock()
  const { server, client } = await serverWith(t, script.all, { maxIdleMs: 5000 }, clock)
  const [silent, busy] = [await client(), await client()]
  await until(() => server.connectionCount === 2, 'both connections')
  clock.advance(4000)
  busy.send(heartbeat(1, 'busy'))
  await until(() => script.begun.length === 1, 'the busy one')
  clock.advance(1001)
  await silent.closed()
  t.equal(busy.isClosed, false)
  script.settle('busy')
  await busy.waitForResponses(1)
  clock.advance(5001)
  await busy.closed()
  t.equal(server.connectionCount, 0)
})

t.test('a client that does not read cannot make the server accumulate responses', async (t) => {
  let begun = 0
  const large = { responses: [{ name: 'x'.repeat(30_000), partitionResponses: [] }] }
  const eager = handler(ProduceRequest, ProduceResponse, {
    overlaps: true,
    handle: () => {
      begun++
      return large
    },
    refuse: () => CLOSE_CONNECTION,
  })
  const { client } = await serverWith(t, [eager], { maxUnsentBytes: 200_000 })
  const deaf = await client()
  deaf.socket.pause()
  const requests = Array.from({ length: 2000 }, (_, i) => produce(i, 'x'))
  deaf.send(...requests)
  await until(() => begun > 5, 'some to be begun')
  const other = await client()
  other.send(produce(1, 'y'))
  await other.waitForResponses(1)
  // What the two systems' buffers take is beyond us; 60 MB of answers are not in them.
  t.ok(begun < 1500, `${begun} of 2000 begun`)
  deaf.socket.resume()
  await deaf.waitForResponses(2000)
  t.strictSame(
    deaf.correlationIds,
    requests.map((_, i) => i),
  )
})

t.test('requests wait while too many request bytes are in flight', async (t) => {
  const script = new Script()
  const { client } = await serverWith(t, script.all, { queuedMaxRequestBytes: 100 })
  const [first, second] = [await client(), await client()]
  first.send(heartbeat(1, 'x'.repeat(150)))
  await until(() => script.begun.length === 1, 'the first')
  second.send(heartbeat(2, 'second'))
  const third = await client()
  third.send(heartbeat(3, 'third'))
  await until(() => third.socket.bytesWritten > 0 && second.socket.bytesWritten > 0)
  t.equal(script.begun.length, 1)
  script.settle('x'.repeat(150))
  await until(() => script.begun.length === 3, 'the others')
  script.settle('second')
  script.settle('third')
  t.strictSame(await second.waitForResponses(1), [2])
  t.strictSame(await third.waitForResponses(1), [3])
})

t.test('large requests that do not fit into memory together are read in sequence', async (t) => {
  const script = new Script()
  const { client } = await serverWith(t, script.all, { queuedMaxRequestBytes: 300_000 })
  const names = ['a', 'b', 'c', 'd', 'e']
  const uploads = await Promise.all(
    names.map(async (name) => ({ c: await client(), request: produce(1, name, 200_000) })),
  )
  for (const { c, request } of uploads) c.send(request.subarray(0, 100_000))
  const small = await client()
  small.send(heartbeat(7, 'small'))
  await until(() => script.begun.includes('small'), 'a small one, which does not wait')
  script.settle('small')
  for (const { c, request } of uploads.reverse()) c.send(request.subarray(100_000))
  for (let answered = 0; answered < names.length; answered++) {
    const name = await until(() => script.begun[answered + 1], `upload ${answered}`)
    script.settle(name)
  }
  for (const { c } of uploads) t.strictSame(await c.waitForResponses(1), [1])
})

t.test('no memory is reserved for waiting large requests whose clients disconnect', async (t) => {
  const limits = { queuedMaxRequestBytes: 300_000 }
  const { server, client } = await serverWith(t, new Script().all, limits)
  const { memory, largeRequests } = server
  let begun = 0
  const enter = largeRequests.enter.bind(largeRequests)
  largeRequests.enter = (...request) => {
    begun++
    return enter(...request)
  }
  let taken = 0
  const take = memory.allocate.bind(memory)
  memory.allocate = (bytes) => {
    if (bytes > 100_000) taken++
    return take(bytes)
  }
  const clients = await Promise.all(Array.from({ length: 10 }, client))
  const request = produce(1, 'upload', 200_000)
  for (const c of clients) c.send(request.subarray(0, 1000))
  await until(() => begun === clients.length, 'all to begin')
  t.equal(taken, 2, 'two are let in')
  for (const c of clients) c.close()
  await until(() => server.connectionCount === 0, 'the end')
  t.equal(taken, 2)
})

t.test(
  'a client that stalls within a large request is closed when others are waiting',
  async (t) => {
    const clock = new ManualClock()
    const requests = new LargeRequests(clock, () => 100)
    const told: string[] = []
    const readerOf = (name: string) => ({
      lastActiveMs: clock.now(),
      admitted: () => told.push(`${name} admitted`),
      stalled() {
        told.push(`${name} stalled`)
        requests.leave(this)
      },
    })
    const [stalled, busy, next] = [readerOf('stalled'), readerOf('busy'), readerOf('next')]
    t.equal(requests.enter(stalled, 70), true)
    t.equal(requests.enter(busy, 70), true, 'the last one may go beyond')
    clock.advance(60_000)
    t.strictSame(told, [], 'nobody waits')
    t.equal(requests.enter(next, 10), false)
    clock.advance(5000)
    busy.lastActiveMs = clock.now()
    clock.advance(5001)
    t.strictSame(told, ['stalled stalled', 'next admitted'])
    requests.close()
  },
)

t.test('connections above the limit wait for another to close', async (t) => {
  const script = new Script()
  const { server, client } = await serverWith(t, script.all, { maxConnections: 1 })
  const [first, second] = [await client(), await client()]
  second.send(heartbeat(2, 'second'))
  first.send(heartbeat(1, 'first'))
  await until(() => script.begun.length === 1, 'the first')
  t.strictSame(script.begun, ['first'])
  t.equal(server.connectionCount, 1)
  first.socket.resetAndDestroy()
  await until(() => script.begun.length === 2, 'the second')
  script.settle('second')
  t.strictSame(await second.waitForResponses(1), [2])
})

t.test('connections above the per-address limit are closed', async (t) => {
  const script = new Script()
  const { client } = await serverWith(t, script.all, { maxConnectionsPerIp: 1 })
  const first = await client()
  first.send(heartbeat(1, 'first'))
  await until(() => script.begun.length === 1, 'the first')
  const second = await client()
  await second.closed()
  t.equal(first.isClosed, false)
  const overrides = new Map([['127.0.0.1', 2]])
  const generous = await serverWith(t, script.all, {
    maxConnectionsPerIp: 1,
    maxConnectionsPerIpOverrides: overrides,
  })
  const [one, two] = [await generous.client(), await generous.client()]
  two.send(heartbeat(1, 'two'))
  await until(() => script.begun.includes('two'), 'the second of those that may be two')
  t.equal(one.isClosed, false)
})

t.test('data queued behind a request is bounded', async (t) => {
  const script = new Script()
  const { client } = await serverWith(t, script.all, { maxQueuedBytes: 50_000 })
  const c = await client()
  c.send(heartbeat(0, 'first'))
  await until(() => script.begun.length === 1, 'the first')
  for (let i = 1; i <= 1000; i++) c.send(heartbeat(i, `${i}`.padEnd(30_000)))
  const other = await client()
  other.send(heartbeat(1, 'other'))
  await until(() => script.begun.includes('other'), 'another connection')
  // What the two systems' buffers take is beyond us; 30 MB are not in them.
  t.ok(c.socket.writableLength > 0, 'it is not read')
  c.close()
})

t.test('a closing server completes requests in flight', async (t) => {
  const script = new Script()
  const { server, client } = await serverWith(t, script.all)
  const [c, idle] = [await client(), await client()]
  c.send(heartbeat(1, 'begun'), heartbeat(2, 'not begun'))
  await until(() => script.begun.length === 1, 'the first')
  const closed = server.close(60_000)
  await idle.closed()
  script.settle('begun')
  await closed
  await c.closed()
  t.strictSame(c.correlationIds, [1])
  t.strictSame(script.begun, ['begun'])
  await t.rejects(client(), 'nobody gets in')
})

t.test('a closing server does not wait forever', async (t) => {
  const script = new Script()
  const clock = new ManualClock()
  const { server, client } = await serverWith(t, script.all, {}, clock)
  const c = await client()
  c.send(heartbeat(1, 'never answered'))
  await until(() => script.begun.length === 1, 'the request')
  const closed = server.close(5000)
  await new Promise((resolve) => setImmediate(resolve))
  clock.advance(5001)
  await closed
  await c.closed()
})
