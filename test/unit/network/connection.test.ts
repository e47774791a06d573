import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import { SLICE_MS } from '../../../src/env/time/scheduler.ts'
import { CLOSE_CONNECTION, handler, NO_RESPONSE } from '../../../src/network/handler.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { assertMatch } from '../../support/assert-match.ts'
import {
  type RawClient,
  requestFrame,
  serverWith,
  sized,
} from '../../support/network/server-fixture.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { until } from '../../support/until.ts'
import { heartbeat, produce, ScriptedHandlers } from './scripted-handlers.ts'

t.test('responses are sent in request order', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const c = await client()
  c.send(produce(1, 'a'), produce(2, 'b'), produce(3, 'c'))
  await until(() => script.started.length === 3, 'all three requests to start')
  script.settle('c')
  script.settle('b')
  script.settle('a')
  t.strictSame(await c.waitForResponses(3), [1, 2, 3])
})

t.test('a request that depends on those before it waits for them', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const c = await client()
  c.send(produce(1, 'a'), heartbeat(2, 'b'), produce(3, 'c'))
  await until(() => script.started.length === 1, 'the first request to start')
  script.settle('a')
  await until(() => script.started.length === 2, 'the second request')
  t.strictSame(script.started, ['a', 'b'], 'the third request waits although it can overlap')
  script.settle('b')
  await until(() => script.started.length === 3, 'the third request')
  script.settle('c')
  t.strictSame(await c.waitForResponses(3), [1, 2, 3])
})

t.test('connections do not wait for each other', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const [slow, quick] = [await client(), await client()]
  slow.send(heartbeat(1, 'slow'))
  quick.send(heartbeat(7, 'quick'))
  await until(() => script.started.length === 2, 'both requests to start')
  script.settle('quick')
  t.strictSame(await quick.waitForResponses(1), [7])
  t.strictSame(slow.frames, [])
})

t.test(
  'many clients that send concurrently and half-close get all responses in order',
  async (t) => {
    const script = new ScriptedHandlers()
    const { server, client } = await serverWith(t, script.all, {}, new ManualClock())
    const clients = await Promise.all(Array.from({ length: 48 }, client))
    await until(() => server.connectionCount === clients.length, 'all to be connected')
    for (const [at, c] of clients.entries()) {
      c.send(produce(1, `a${at}`), produce(2, `b${at}`))
      c.socket.end()
    }
    await until(() => script.started.length === 2 * clients.length, 'all requests to start')
    for (const name of script.started.toReversed()) script.settle(name)
    for (const c of clients) t.strictSame(await c.waitForResponses(2), [1, 2])
  },
)

t.test('a client with many pipelined requests does not starve others', async (t) => {
  let spentMs = 0
  const timers = new ManualClock()
  const clock: Clock = {
    now: () => timers.now(),
    monotonicMs: () => spentMs,
    after: (delayMs, callback) => timers.after(delayMs, callback),
  }
  const started: string[] = []
  const slow = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: (_, { groupId }) => {
      started.push(groupId)
      spentMs += 2 * SLICE_MS
      return { errorCode: 0 }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  const { client } = await serverWith(t, [slow], {}, clock)
  const [much, little] = [await client(), await client()]
  much.send(...[1, 2, 3, 4, 5].map((id) => heartbeat(id, 'much')))
  little.send(heartbeat(7, 'little'))
  t.strictSame(await little.waitForResponses(1), [7])
  t.strictSame(await much.waitForResponses(5), [1, 2, 3, 4, 5])
  t.ok(started.indexOf('little') < 5, started.join(' '))
})

t.test('a request without a response does not block the next one', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const c = await client()
  c.send(produce(1, 'silent'), produce(2, 'loud'))
  await until(() => script.started.length === 2, 'both requests to start')
  script.settle('silent', NO_RESPONSE)
  script.settle('loud')
  t.strictSame(await c.waitForResponses(1), [2])
})

t.test('a handler may close the connection after earlier responses are sent', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const c = await client()
  c.send(produce(1, 'fine'), produce(2, 'wrong'), produce(3, 'lost'))
  await until(() => script.started.length === 3, 'all three requests to start')
  script.settle('lost')
  script.settle('wrong', CLOSE_CONNECTION)
  script.settle('fine')
  await c.closed()
  t.strictSame(c.correlationIds, [1])
})

t.test('a failing handler produces an error response, and the connection stays open', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const c = await client()
  const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  c.send(requestFrame(ApiKey.ApiVersions, 3, 1, software), heartbeat(2, 'after'))
  await until(() => script.started.length === 1 && c.frames[0], 'the next request to start')
  t.equal(c.frames[0]!.readInt16BE(4), -1, 'UNKNOWN_SERVER_ERROR')
  script.settle('after')
  t.strictSame(await c.waitForResponses(2), [1, 2])
})

t.test('an unsupported API or version closes the connection', async (t) => {
  const { client } = await serverWith(t, new ScriptedHandlers().all)
  const ofVersion = heartbeat(1, 'g')
  ofVersion.writeInt16BE(99, 6)
  const ofKey = heartbeat(1, 'g')
  ofKey.writeInt16BE(9999, 4)
  for (const request of [ofVersion, ofKey, requestFrame(ApiKey.Metadata, 9, 1, { topics: null })]) {
    const c = await client()
    c.send(request)
    await c.closed()
    t.strictSame(c.frames, [])
  }
})

t.test('an outdated client is identified in the log, with a remedy', async (t) => {
  const reasons: unknown[] = []
  const logger = { ...silentLogger, warn: (fields: object) => reasons.push(fields) }
  const { all } = new ScriptedHandlers()
  const { client } = await serverWith(t, all, {}, undefined, undefined, logger as never)
  for (const version of [2, 99]) {
    const request = produce(1, 'x')
    request.writeInt16BE(version, 6)
    const c = await client()
    c.send(request)
    await c.closed()
  }
  assertMatch(t, reasons, [
    { reason: 'Produce v2 is not served; enable it with samsa.legacy.api.versions.enable=true' },
    { reason: 'Produce v99 is not served; use a version from the ApiVersions response' },
  ])
})

t.test('only ApiVersions reports an unsupported version with a version 0 response', async (t) => {
  const { client } = await serverWith(t, new ScriptedHandlers().all)
  const request = requestFrame(ApiKey.ApiVersions, 3, 5, {
    clientSoftwareName: 'test',
    clientSoftwareVersion: '1',
  })
  request.writeInt16BE(99, 6)
  const c = await client()
  c.send(request)
  t.strictSame(await c.waitForResponses(1), [5])
  t.equal(c.frames[0]!.readInt16BE(4), 35, 'UNSUPPORTED_VERSION')
  t.equal(c.isClosed, false)
})

t.test('malformed bytes close only their own connection', async (t) => {
  const script = new ScriptedHandlers()
  const { client } = await serverWith(t, script.all)
  const other = await client()
  other.send(heartbeat(1, 'other'))
  await until(() => script.started.length === 1, 'the other request to start')
  const truncated = heartbeat(1, 'group')
  const giant = Buffer.from([0x7f, 0xff, 0xff, 0xff])
  const negative = Buffer.from([0xff, 0xff, 0xff, 0xff])
  for (const bytes of [sized(truncated.subarray(4, 20)), giant, negative, sized(Buffer.alloc(3))]) {
    const c = await client()
    c.send(bytes)
    await c.closed()
  }
  script.settle('other')
  t.strictSame(await other.waitForResponses(1), [1])
  const late = await client()
  late.send(heartbeat(1, 'before'), giant, heartbeat(2, 'behind'))
  await until(() => script.started.includes('before'), 'the request before the malformed bytes')
  script.settle('before')
  await late.closed()
  t.strictSame(late.correlationIds, [1])
})

t.test('received requests are executed even if the connection closes', async (t) => {
  const leave = {
    close: (c: RawClient) => c.close(),
    'half-close': (c: RawClient) => c.socket.end(),
    reset: (c: RawClient) => c.socket.resetAndDestroy(),
  }
  for (const [how, disconnect] of Object.entries(leave)) {
    const script = new ScriptedHandlers()
    const { server, client } = await serverWith(t, script.all)
    const c = await client()
    c.send(heartbeat(1, 'first'), heartbeat(2, 'second'), produce(3, 'third'))
    await until(() => script.started.length === 1, 'the first request')
    disconnect(c)
    await until(() => script.peer?.hasEnded, 'the server to detect the disconnect')
    for (const [at, name] of ['first', 'second', 'third'].entries()) {
      await until(() => script.started[at] === name, `${name} after a ${how}`)
      script.settle(name)
    }
    await until(() => server.connectionCount === 0, 'the connection to close')
    t.strictSame(c.correlationIds, how === 'half-close' ? [1, 2, 3] : [], how)
  }
})

t.test('simultaneous disconnects are processed over several iterations', async (t) => {
  let nowMs = 0
  const timers = new ManualClock()
  const clock: Clock = {
    now: () => timers.now(),
    monotonicMs: () => nowMs++,
    after: (delayMs, callback) => timers.after(delayMs, callback),
  }
  const { server, client } = await serverWith(t, new ScriptedHandlers().all, {}, clock)
  const clients = await Promise.all(Array.from({ length: 20 }, client))
  for (const { socket } of clients) socket.end()
  for (const each of clients) await each.closed()
  await until(() => server.connectionCount === 0, 'all connections to close')
})

t.test('a connection stays open while its response is being read', async (t) => {
  const topic = { name: 'x'.repeat(30_000), partitionResponses: [] }
  const large = { responses: Array.from({ length: 1000 }, () => topic) }
  const handle = handler(ProduceRequest, ProduceResponse, {
    handle: () => large,
    refuse: () => CLOSE_CONNECTION,
  })
  const clock = new ManualClock()
  const { server, sockets, client } = await serverWith(t, [handle], { maxIdleMs: 5000 }, clock)
  const slow = await client()
  slow.socket.pause()
  slow.send(produce(1, 'x'))
  const sent = () => sockets[0]!.sentBytes
  await until(() => sent() > 0, 'the response to start')
  for (let round = 0; round < 3; round++) {
    const before = sent()
    slow.socket.resume()
    await until(() => sent() > before, 'part of the response to be read')
    slow.socket.pause()
    clock.advance(5001)
    t.equal(server.connectionCount, 1, `after ${5 * (round + 1)} s`)
  }
})

t.test('a waiting handler is notified when the client half-closes', async (t) => {
  const events: string[] = []
  const waiting = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: ({ peer }, { groupId }) =>
      new Promise((resolve) => {
        events.push(`${groupId} began`)
        const onEnd = (): void => {
          peer.endListeners.delete(onEnd)
          events.push(`${groupId} ended`)
          resolve(NO_RESPONSE)
        }
        peer.endListeners.add(onEnd)
      }),
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  const { client } = await serverWith(t, [waiting])
  const c = await client()
  c.send(heartbeat(1, 'one'))
  await until(() => events.length === 1, 'the handler to start')
  c.close()
  await until(() => events.length === 2, 'the handler to finish')
  t.strictSame(events, ['one began', 'one ended'])
  const busy = await client()
  busy.send(heartbeat(1, 'two'))
  await until(() => events.length === 3, 'the handler to start')
  for (let i = 2; i < 5; i++) {
    const sent = busy.socket.bytesWritten
    busy.send(heartbeat(i, 'waits'))
    await until(() => busy.socket.bytesWritten > sent)
  }
  busy.close()
  await until(() => events.length >= 4, 'the handler to finish despite queued requests')
  t.strictSame(events.slice(2, 4), ['two began', 'two ended'])
})
