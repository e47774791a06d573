import { t } from '#tap'
import { CLOSE_CONNECTION, handler } from '../../../src/network/handler.ts'
import { LargeRequests } from '../../../src/network/large-requests.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { dispatchers, serverWith } from '../../support/network/server-fixture.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { until } from '../../support/until.ts'
import { heartbeat, produce, ScriptedHandlers } from './scripted-handlers.ts'

t.test('requests wait until the server is ready', async (t) => {
  const script = new ScriptedHandlers()
  const { server, client } = await serverWith(t, [])
  const c = await client()
  c.send(produce(1, 'early'))
  await until(() => server.connectionCount === 1, 'the connection')
  server.enableRequests(dispatchers(script.all))
  await until(() => script.started.length === 1, 'the early request')
  script.settle('early')
  t.strictSame(await c.waitForResponses(1), [1])
})

t.test('an idle connection is closed after its timeout', async (t) => {
  const script = new ScriptedHandlers()
  const clock = new ManualClock()
  const { server, client } = await serverWith(t, script.all, { maxIdleMs: 5000 }, clock)
  const [silent, busy] = [await client(), await client()]
  await until(() => server.connectionCount === 2, 'both connections')
  clock.advance(4000)
  busy.send(heartbeat(1, 'busy'))
  await until(() => script.started.length === 1, 'the request to start')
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
  let started = 0
  const large = { responses: [{ name: 'x'.repeat(30_000), partitionResponses: [] }] }
  const eager = handler(ProduceRequest, ProduceResponse, {
    overlaps: true,
    handle: () => {
      started++
      return large
    },
    refuse: () => CLOSE_CONNECTION,
  })
  const { client } = await serverWith(t, [eager], { maxUnsentBytes: 200_000 })
  const paused = await client()
  paused.socket.pause()
  const requests = Array.from({ length: 2000 }, (_, i) => produce(i, 'x'))
  paused.send(...requests)
  await until(() => started > 5, 'some requests to start')
  const other = await client()
  other.send(produce(1, 'y'))
  await other.waitForResponses(1)
  // The kernel's socket buffers vary in size, but cannot hold 60 MB of responses.
  t.ok(started < 1500, `${started} of 2000 begun`)
  paused.socket.resume()
  await paused.waitForResponses(2000)
  t.strictSame(
    paused.correlationIds,
    requests.map((_, i) => i),
  )
})

t.test('requests wait while too many request bytes are in flight', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all, { queuedMaxRequestBytes: 100 })
  const [first, second] = [await client(), await client()]
  first.send(heartbeat(1, 'x'.repeat(150)))
  await until(() => script.started.length === 1, 'the first request')
  second.send(heartbeat(2, 'second'))
  const third = await client()
  third.send(heartbeat(3, 'third'))
  await until(() => third.socket.bytesWritten > 0 && second.socket.bytesWritten > 0)
  t.equal(script.started.length, 1)
  script.settle('x'.repeat(150))
  await until(() => script.started.length === 3, 'the other requests')
  script.settle('second')
  script.settle('third')
  t.strictSame(await second.waitForResponses(1), [2])
  t.strictSame(await third.waitForResponses(1), [3])
})

t.test('large requests that do not fit into memory together are read in sequence', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all, { queuedMaxRequestBytes: 300_000 })
  const names = ['a', 'b', 'c', 'd', 'e']
  const uploads = await Promise.all(
    names.map(async (name) => ({ c: await client(), request: produce(1, name, 200_000) })),
  )
  for (const { c, request } of uploads) c.send(request.subarray(0, 100_000))
  const small = await client()
  small.send(heartbeat(7, 'small'))
  await until(() => script.started.includes('small'), 'the small request')
  script.settle('small')
  for (const { c, request } of uploads.reverse()) c.send(request.subarray(100_000))
  for (let completed = 0; completed < names.length; completed++) {
    const name = await until(() => script.started[completed + 1], `upload ${completed}`)
    script.settle(name)
  }
  for (const { c } of uploads) t.strictSame(await c.waitForResponses(1), [1])
})

t.test('no memory is reserved for waiting large requests whose clients disconnect', async (t) => {
  const limits = { queuedMaxRequestBytes: 300_000 }
  const { server, client } = await serverWith(t, new ScriptedHandlers().all, limits)
  const { memory, largeRequests } = server
  let started = 0
  const enter = largeRequests.enter.bind(largeRequests)
  largeRequests.enter = (...request) => {
    started++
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
  await until(() => started === clients.length, 'all uploads to start')
  t.equal(taken, 2, 'two requests are admitted')
  for (const c of clients) c.close()
  await until(() => server.connectionCount === 0, 'all connections to close')
  t.equal(taken, 2)
})

t.test(
  'a client that stalls within a large request is closed when others are waiting',
  async (t) => {
    const clock = new ManualClock()
    const requests = new LargeRequests(clock, () => 100)
    const events: string[] = []
    const readerOf = (name: string) => ({
      lastActiveMs: clock.now(),
      admitted: () => events.push(`${name} admitted`),
      stalled() {
        events.push(`${name} stalled`)
        requests.leave(this)
      },
    })
    const [stalled, busy, next] = [readerOf('stalled'), readerOf('busy'), readerOf('next')]
    t.equal(requests.enter(stalled, 70), true)
    t.equal(requests.enter(busy, 70), true, 'the last request may exceed the limit')
    clock.advance(60_000)
    t.strictSame(events, [], 'no request is waiting')
    t.equal(requests.enter(next, 10), false)
    clock.advance(5000)
    busy.lastActiveMs = clock.now()
    clock.advance(5001)
    t.strictSame(events, ['stalled stalled', 'next admitted'])
    requests.close()
  },
)

t.test('connections above the limit wait for another to close', async (t) => {
  const script = new ScriptedHandlers()
  const { server, client } = await serverWith(t, script.all, { maxConnections: 1 })
  const [first, second] = [await client(), await client()]
  second.send(heartbeat(2, 'second'))
  first.send(heartbeat(1, 'first'))
  await until(() => script.started.length === 1, 'the first request')
  t.strictSame(script.started, ['first'])
  t.equal(server.connectionCount, 1)
  first.socket.resetAndDestroy()
  await until(() => script.started.length === 2, 'the second request')
  script.settle('second')
  t.strictSame(await second.waitForResponses(1), [2])
})

t.test('connections above the per-address limit are closed', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all, { maxConnectionsPerIp: 1 })
  const first = await client()
  first.send(heartbeat(1, 'first'))
  await until(() => script.started.length === 1, 'the first request')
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
  await until(() => script.started.includes('two'), 'the request on the second connection')
  t.equal(one.isClosed, false)
})

t.test('data queued behind a request is bounded', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all, { maxQueuedBytes: 50_000 })
  const c = await client()
  c.send(heartbeat(0, 'first'))
  await until(() => script.started.length === 1, 'the first request')
  for (let i = 1; i <= 1000; i++) c.send(heartbeat(i, `${i}`.padEnd(30_000)))
  const other = await client()
  other.send(heartbeat(1, 'other'))
  await until(() => script.started.includes('other'), 'another connection')
  // The kernel's socket buffers vary in size, but cannot hold 30 MB.
  t.ok(c.socket.writableLength > 0, 'the server stops reading')
  c.close()
})

t.test('a closing server completes requests in flight', async (t) => {
  const script = new ScriptedHandlers()
  const { server, client } = await serverWith(t, script.all)
  const [c, idle] = [await client(), await client()]
  c.send(heartbeat(1, 'begun'), heartbeat(2, 'not begun'))
  await until(() => script.started.length === 1, 'the first request')
  const closed = server.close(60_000)
  await idle.closed()
  script.settle('begun')
  await closed
  await c.closed()
  t.strictSame(c.correlationIds, [1])
  t.strictSame(script.started, ['begun'])
  await t.rejects(client(), 'new connections are refused')
})

t.test('a closing server does not wait forever', async (t) => {
  const script = new ScriptedHandlers()
  const clock = new ManualClock()
  const { server, client } = await serverWith(t, script.all, {}, clock)
  const c = await client()
  c.send(heartbeat(1, 'never answered'))
  await until(() => script.started.length === 1, 'the request')
  const closed = server.close(5000)
  await new Promise((resolve) => setImmediate(resolve))
  clock.advance(5001)
  await closed
  await c.closed()
})
