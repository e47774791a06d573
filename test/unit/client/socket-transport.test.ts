import t from 'tap'
import { LATEST_VERSION } from '../../../src/client/node-client.js'
import {
  SocketTransport,
  type SocketTransportOptions,
} from '../../../src/client/socket-transport.js'
import { systemNetwork } from '../../../src/env/net/node-network.js'
import { systemRandom } from '../../../src/env/random.js'
import { systemClock } from '../../../src/env/time/clock.js'
import {
  CLOSE_CONNECTION,
  type Handler,
  handler,
  NO_RESPONSE,
} from '../../../src/network/handler.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../src/protocol/schema/api-versions.js'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.js'
import { VoteRequest, VoteResponse } from '../../../src/protocol/schema/vote.js'
import { assertMatch } from '../../support/assert-match.js'
import { serverWith } from '../../support/network/server-fixture.js'
import { VirtualWorld } from '../../support/virtual-world.js'

const TIMEOUT_MS = 2_000
const NEVER = new Promise<never>(() => {})

/** Says which versions of the other API there are, and counts how often it is asked. */
function versions(maxVersion = 4) {
  const asked: number[] = []
  const answering = handler(ApiVersionsRequest, ApiVersionsResponse, {
    handle: ({ apiVersion, apis }) => {
      asked.push(apiVersion)
      const apiKeys = apis.map((api) => ({
        ...api,
        maxVersion: api.apiKey === HeartbeatRequest.key ? maxVersion : api.maxVersion,
      }))
      return { errorCode: ErrorCode.NONE, apiKeys }
    },
    refuse: (_, { code }) => ({ errorCode: code, apiKeys: [] }),
  })
  return { asked, answering }
}

/** Answers with the generation that is asked with; what isn't one says how it goes wrong instead. */
function heartbeats(): { seen: number[]; versions: number[]; answering: Handler } {
  const seen: number[] = []
  const versions: number[] = []
  const answering = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: ({ apiVersion }, { groupId, generationId }) => {
      seen.push(generationId)
      versions.push(apiVersion)
      if (groupId === 'hang') return NEVER
      if (groupId === 'one-way') return NO_RESPONSE
      return groupId === 'close' ? CLOSE_CONNECTION : { errorCode: generationId }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  return { seen, versions, answering }
}

/** Somebody to ask, and a client of theirs. */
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
  const server = await world.serve('there', 9093, [api.answering, other.answering])
  t.strictSame(await world.run(Promise.all([request(1), request(2), request(3)])), [1, 2, 3])
  t.equal(await world.run(request(4)), 4)
  t.strictSame(other.versions, [3, 3, 3, 3])
  t.equal(api.asked.length, 1, 'once a connection')
  t.equal(server.connectionCount, 1)
})

t.test('a request that the peer does not support is rejected locally', async (t) => {
  const { world, client, request } = worldWith()
  const other = heartbeats()
  await world.serve('there', 9093, [versions().answering, other.answering])
  const vote = client.send(VoteRequest, VoteResponse, LATEST_VERSION, { topics: [] })
  await t.rejects(world.run(vote), {
    code: ErrorCode.UNSUPPORTED_VERSION,
    message: 'the remote node supports no version of Vote; this client supports 0 to 2',
  })
  t.equal(await world.run(request(1)), 1, 'and nothing else is')
})

t.test('ApiVersions falls back to version 0 for an older peer', async (t) => {
  const { world, request } = worldWith()
  const { asked, answering } = versions()
  const old = { ...answering.request, versions: { min: 0, max: 2 }, advertised: { min: 0, max: 2 } }
  await world.serve('there', 9093, [{ ...answering, request: old }, heartbeats().answering])
  t.equal(await world.run(request(5)), 5)
  t.strictSame(asked, [0])
})

t.test('a request timeout closes the connection and fails the later requests', async (t) => {
  const { world, request } = worldWith()
  const other = heartbeats()
  const server = await world.serve('there', 9093, [versions().answering, other.answering])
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
  await world.serve('there', 9093, [versions().answering, heartbeats().answering])
  t.equal(await world.run(request(1)), 1)
  await t.rejects(world.run(request(2, 'close')), { code: 'ECONNRESET' })
  const before = world.passedMs
  t.equal(await world.run(request(3)), 3)
  t.ok(world.passedMs - before < 70, 'a connection that was good begins anew')
})

t.test('a malformed response fails its request', async (t) => {
  const { world, request } = worldWith()
  // Whoever listens there answers everything with the same frame.
  await world.network.machine('there').listen('', 9093, (socket) => {
    const response = Buffer.from([0, 0, 0, 6, 0, 0, 0, 99, 0, 0])
    const onData = () => socket.write([response])
    socket.start({ onData, onDrain: () => {}, onEnd: () => socket.end(), onClose: () => {} })
  })
  await t.rejects(world.run(request(1)), { code: 'EPROTO' })
  t.ok(world.passedMs < 100, 'at once')
})

t.test('no memory is allocated for the apparent frame size of another protocol', async (t) => {
  const { world, request } = worldWith()
  await world.network.machine('there').listen('', 9093, (socket) => {
    const onData = () => socket.write([Buffer.from('HTTP/1.1 400 Bad Request')])
    socket.start({ onData, onDrain: () => {}, onEnd: () => socket.end(), onClose: () => {} })
  })
  const before = process.memoryUsage().arrayBuffers
  const asked = request(1)
  await world.pass(1000)
  t.ok(process.memoryUsage().arrayBuffers - before < 1_000_000)
  await t.rejects(world.run(asked), { code: 'ETIMEDOUT' })
})

t.test('an unreachable node costs only one timeout', async (t) => {
  const { world, request } = worldWith({ setupTimeoutMs: 5_000 })
  await world.serve('there', 9093, [versions().answering, heartbeats().answering])
  world.network.cut('here', 'there')
  await t.rejects(world.run(request(1)), { code: 'ETIMEDOUT' })
  t.equal(world.passedMs, TIMEOUT_MS)
  await world.pass(5_000)
  world.network.heal()
  t.equal(await world.run(request(2)), 2)
})

t.test('the request queue is bounded', async (t) => {
  const { world, request } = worldWith({ maxInFlight: 2 })
  await world.serve('there', 9093, [versions().answering, heartbeats().answering])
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
    versions().answering,
    heartbeats().answering,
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
    const { seen, answering } = heartbeats()
    const server = await world.serve('there', 9093, [versions().answering, answering])
    await send('one-way', 1)
    await send('close', 2)
    t.strictSame(seen, [1, 2])
    await world.pass(100)
    t.equal(server.connectionCount, 0)
  },
)

t.test('the transport works over real sockets', async (t) => {
  const { port } = await serverWith(t, [versions().answering, heartbeats().answering])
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
  await world.serve('there', 9093, [versions().answering, heartbeats().answering])
  t.equal(await world.run(request(2)), 2)
  world.clock.now = () => world.clock.monotonicMs() - 60_000
  t.notOk(client.isBackingOff)
  t.equal(await world.run(request(3)), 3)
})
