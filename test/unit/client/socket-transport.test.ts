import { t } from '#tap'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import {
  SocketTransport,
  type SocketTransportOptions,
} from '../../../src/client/socket-transport.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { type Clock, pause, systemClock } from '../../../src/env/time/clock.ts'
import {
  CLOSE_CONNECTION,
  type Handler,
  handler,
  NO_RESPONSE,
} from '../../../src/network/handler.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../src/protocol/schema/api-versions.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { VoteRequest, VoteResponse } from '../../../src/protocol/schema/vote.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { serverWith } from '../../support/network/server-fixture.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

const TIMEOUT_MS = 2_000
const NEVER = new Promise<never>(() => {})

/** Creates an ApiVersions handler that limits Heartbeat to `maxVersion` and records request versions. */
function versions(maxVersion = 4) {
  const requested: number[] = []
  const apiHandler = handler(ApiVersionsRequest, ApiVersionsResponse, {
    handle: ({ apiVersion, apis }) => {
      requested.push(apiVersion)
      const apiKeys = apis.map((api) => ({
        ...api,
        maxVersion: api.apiKey === HeartbeatRequest.key ? maxVersion : api.maxVersion,
      }))
      return { errorCode: ErrorCode.NONE, apiKeys }
    },
    refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
  })
  return { requested, apiHandler }
}

/** Creates a handler that echoes the generation as the error code. The group id can select a failure. */
function heartbeats(): { seen: number[]; versions: number[]; apiHandler: Handler } {
  const seen: number[] = []
  const versions: number[] = []
  const apiHandler = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: ({ apiVersion }, { groupId, generationId }) => {
      seen.push(generationId)
      versions.push(apiVersion)
      if (groupId === 'hang') return NEVER
      if (groupId === 'one-way') return NO_RESPONSE
      return groupId === 'close' ? CLOSE_CONNECTION : { errorCode: generationId }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  return { seen, versions, apiHandler }
}

/** Creates a virtual network and a client. */
function worldWith(options: Partial<SocketTransportOptions> = {}) {
  const world = new VirtualWorld()
  const client = new SocketTransport(
    {
      network: world.network.machine('here'),
      clock: world.clock,
      random: world.random,
      clientId: 'test',
      requestTimeoutMs: TIMEOUT_MS,
      ...options,
    },
    { host: 'there', port: 9093 },
  )
  const request = (generationId: number, groupId = 'g') =>
    client
      .send(HeartbeatRequest, HeartbeatResponse, LATEST_VERSION, {
        groupId,
        generationId,
        memberId: 'm',
      })
      .then(({ errorCode }) => errorCode)
  return { world, client, request }
}

t.test('responses are matched to requests, in a negotiated version', async (t) => {
  const { world, request } = worldWith()
  const api = versions(3)
  const other = heartbeats()
  const server = await world.serve('there', 9093, [api.apiHandler, other.apiHandler])
  t.strictSame(await world.run(Promise.all([request(1), request(2), request(3)])), [1, 2, 3])
  t.equal(await world.run(request(4)), 4)
  t.strictSame(other.versions, [3, 3, 3, 3])
  t.equal(api.requested.length, 1, 'once per connection')
  t.equal(server.connectionCount, 1)
})

t.test('a request that the peer does not support is rejected locally', async (t) => {
  const { world, client, request } = worldWith()
  const other = heartbeats()
  await world.serve('there', 9093, [versions().apiHandler, other.apiHandler])
  const vote = client.send(VoteRequest, VoteResponse, LATEST_VERSION, { topics: [] })
  await t.rejects(world.run(vote), {
    code: ErrorCode.UNSUPPORTED_VERSION,
    message: 'the remote node supports no version of Vote; this client supports 0 to 2',
  })
  t.equal(await world.run(request(1)), 1, 'other requests succeed')
})

t.test('ApiVersions falls back to version 0 for an older peer', async (t) => {
  const { world, request } = worldWith()
  const { requested, apiHandler } = versions()
  const old = {
    ...apiHandler.request,
    versions: { min: 0, max: 2 },
    advertised: { min: 0, max: 2 },
  }
  await world.serve('there', 9093, [{ ...apiHandler, request: old }, heartbeats().apiHandler])
  t.equal(await world.run(request(5)), 5)
  t.strictSame(requested, [0])
})

t.test('a request timeout closes the connection and fails the later requests', async (t) => {
  const { world, request } = worldWith()
  const other = heartbeats()
  const server = await world.serve('there', 9093, [versions().apiHandler, other.apiHandler])
  const hanging = request(1, 'hang')
  await world.pass(TIMEOUT_MS / 2)
  const behind = request(2)
  assertMatch(t, await world.run(Promise.allSettled([hanging, behind])), [
    { reason: { name: 'NetworkError', code: 'ETIMEDOUT' } },
    { reason: { name: 'NetworkError', code: 'ETIMEDOUT' } },
  ])
  t.equal(world.passedMs, TIMEOUT_MS)
  t.equal(await world.run(request(3)), 3, 'over another connection')
  t.ok(server.connectionCount <= 2)
})

t.test('a response that arrives during a pause of the process is no timeout', async (t) => {
  const world = new VirtualWorld()
  let pausedMs = 0
  const clock: Clock = {
    now: () => world.clock.now(),
    monotonicMs: () => world.clock.monotonicMs() + pausedMs,
    after: (delayMs, callback) => world.clock.after(delayMs, callback),
  }
  // The process resumes with its overdue timer, and reads the response afterwards.
  const late = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: async () => {
      pausedMs += 60_000
      await pause(world.clock, TIMEOUT_MS)
      return { errorCode: ErrorCode.NONE }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  await world.serve('there', 9093, [versions().apiHandler, late])
  const options = {
    network: world.network.machine('here'),
    clock,
    random: systemRandom,
    clientId: 'c',
    requestTimeoutMs: TIMEOUT_MS,
  }
  const client = new SocketTransport(options, { host: 'there', port: 9093 })
  const body = { groupId: 'g', generationId: 0, memberId: '' }
  const response = client.send(HeartbeatRequest, HeartbeatResponse, LATEST_VERSION, body)
  t.match(await world.run(response), { errorCode: ErrorCode.NONE })
})

t.test('a lost connection is reestablished with increasing backoff', async (t) => {
  const { world, request } = worldWith({ reconnectBackoffMaxMs: 400 })
  const waits: number[] = []
  for (let i = 0; i < 6; i++) {
    const before = world.passedMs
    await t.rejects(world.run(request(i)), { name: 'NetworkError', code: 'ECONNREFUSED' })
    waits.push(world.passedMs - before)
  }
  const expected = [0, 50, 100, 200, 400, 400]
  for (const [i, waitedMs] of waits.entries()) {
    t.ok(Math.abs(waitedMs - expected[i]!) <= 0.2 * expected[i]! + 3, `${waitedMs} ms`)
  }
  await world.serve('there', 9093, [versions().apiHandler, heartbeats().apiHandler])
  t.equal(await world.run(request(1)), 1)
  await t.rejects(world.run(request(2, 'close')), { code: 'ECONNRESET' })
  const before = world.passedMs
  t.equal(await world.run(request(3)), 3)
  t.ok(world.passedMs - before < 70, 'a successful connection resets the backoff')
})

t.test('a malformed response fails its request', async (t) => {
  const { world, request } = worldWith()
  // The server responds to every request with the same frame.
  await world.network.machine('there').listen('', 9093, (socket) => {
    const response = Buffer.from([0, 0, 0, 6, 0, 0, 0, 99, 0, 0])
    const onData = () => socket.write([response])
    socket.start({ onData, onDrain: () => {}, onEnd: () => socket.end(), onClose: () => {} })
  })
  await t.rejects(world.run(request(1)), { code: 'EPROTO' })
  t.ok(world.passedMs < 100, 'fails immediately')
})

t.test('no memory is allocated for the apparent frame size of another protocol', async (t) => {
  const { world, request } = worldWith()
  await world.network.machine('there').listen('', 9093, (socket) => {
    const onData = () => socket.write([Buffer.from('HTTP/1.1 400 Bad Request')])
    socket.start({ onData, onDrain: () => {}, onEnd: () => socket.end(), onClose: () => {} })
  })
  const before = process.memoryUsage().arrayBuffers
  const pending = request(1)
  await world.pass(1000)
  t.ok(process.memoryUsage().arrayBuffers - before < 1_000_000)
  await t.rejects(world.run(pending), { code: 'ETIMEDOUT' })
})

t.test('a timeout reports whether the connection was established', async (t) => {
  const { world, request } = worldWith()
  await world.network.machine('there').listen('', 9093, () => {})
  await t.rejects(world.run(request(1)), /timed out after 2000 ms$/)
  await world.pass(60_000)
  world.network.cut('here', 'there')
  await t.rejects(world.run(request(2)), /timed out.*without a TCP connection; check.*DNS/)
})

t.test('an unreachable node costs only one timeout', async (t) => {
  const { world, request } = worldWith({ setupTimeoutMs: 5_000 })
  await world.serve('there', 9093, [versions().apiHandler, heartbeats().apiHandler])
  world.network.cut('here', 'there')
  await t.rejects(world.run(request(1)), { code: 'ETIMEDOUT' })
  t.equal(world.passedMs, TIMEOUT_MS)
  await world.pass(5_000)
  world.network.heal()
  t.equal(await world.run(request(2)), 2)
})

t.test('the request queue is bounded', async (t) => {
  const { world, request } = worldWith({ maxInFlight: 2 })
  await world.serve('there', 9093, [versions().apiHandler, heartbeats().apiHandler])
  const two = [request(1), request(2)]
  await t.rejects(request(3), { code: 'EBUSY' })
  t.strictSame(await world.run(Promise.all(two)), [1, 2])
  t.equal(await world.run(request(4)), 4)
})

t.test('a closed client releases its resources', async (t) => {
  const { world, client, request } = worldWith()
  await t.rejects(world.run(request(0)), { code: 'ECONNREFUSED' })
  const waiting = request(1)
  client.close()
  await t.rejects(waiting, { code: 'ECANCELED' })
  await t.rejects(request(2), { code: 'ECANCELED' })
  t.equal(world.clock.nextDueMs, undefined, 'no timer')

  const other = worldWith()
  const server = await other.world.serve('there', 9093, [
    versions().apiHandler,
    heartbeats().apiHandler,
  ])
  await other.world.run(other.request(1))
  const hanging = other.request(1, 'hang')
  await other.world.pass(10)
  other.client.close()
  await t.rejects(hanging, { code: 'ECANCELED' })
  await other.world.run(server.close(100))
  t.equal(server.connectionCount, 0)
})

t.test(
  'a one-way request resolves when the node has read it or has closed the connection',
  async (t) => {
    const { world, client } = worldWith()
    const send = (groupId: string, generationId: number) =>
      world.run(client.sendOneWay(HeartbeatRequest, 4, { groupId, generationId, memberId: 'm' }))
    await t.rejects(send('one-way', 0), { code: 'ECONNREFUSED' })
    const { seen, apiHandler } = heartbeats()
    const server = await world.serve('there', 9093, [versions().apiHandler, apiHandler])
    await send('one-way', 1)
    await send('close', 2)
    t.strictSame(seen, [1, 2])
    await world.pass(100)
    t.equal(server.connectionCount, 0)
  },
)

t.test('the transport works over real sockets', async (t) => {
  const { port } = await serverWith(t, [versions().apiHandler, heartbeats().apiHandler])
  const client = new SocketTransport(
    {
      network: systemNetwork,
      clock: systemClock,
      random: systemRandom,
      clientId: 'test',
      requestTimeoutMs: 10_000,
    },
    { host: '127.0.0.1', port },
  )
  t.teardown(() => client.close())
  const request = (generationId: number, groupId = 'g') =>
    client.send(HeartbeatRequest, HeartbeatResponse, LATEST_VERSION, {
      groupId,
      generationId,
      memberId: 'm',
    })
  assertMatch(t, await Promise.all([request(1), request(2)]), [{ errorCode: 1 }, { errorCode: 2 }])
  await t.rejects(request(1, 'close'), { code: 'ECONNRESET' })
  t.match(await request(3), { errorCode: 3 })
})

t.test('a backward step of the wall clock delays neither reconnection nor delivery', async (t) => {
  const { world, client, request } = worldWith()
  await t.rejects(world.run(request(1)))
  await world.serve('there', 9093, [versions().apiHandler, heartbeats().apiHandler])
  t.equal(await world.run(request(2)), 2)
  world.clock.now = () => world.clock.monotonicMs() - 60_000
  t.notOk(client.isBackingOff)
  t.equal(await world.run(request(3)), 3)
})
