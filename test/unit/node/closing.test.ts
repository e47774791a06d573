import { once } from 'node:events'
import { connect } from 'node:net'
import { t } from '#tap'
import type { Clock } from '../../../src/env/time/clock.ts'
import { handler } from '../../../src/network/handler.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { requestFrame, serverWith } from '../../support/network/server-fixture.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../support/teardown.ts'

const GRACE_MS = 60_000

const heartbeat = (correlationId: number) =>
  requestFrame(ApiKey.Heartbeat, 4, correlationId, {
    groupId: 'group',
    generationId: 1,
    memberId: 'member',
  })

/** Starts a server and a client that completes one request and does not close automatically. */
async function serverWithHalfOpenClient(t: Teardown, clock?: Clock) {
  const heartbeatHandler = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: () => ({ errorCode: 0 }),
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  const { server, port } = await serverWith(t, [heartbeatHandler], {}, clock)
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
  t.teardown(() => {
    socket.destroy()
  })
  const errors: Error[] = []
  socket.on('error', (error) => errors.push(error))
  await once(socket, 'connect')
  socket.write(heartbeat(1))
  await once(socket, 'data')
  return { server, socket, errors }
}

t.test('a client that is still sending during shutdown is drained, not reset', async (t) => {
  const { server, socket, errors } = await serverWithHalfOpenClient(t)
  const ended = once(socket, 'end')
  const closed = server.close(GRACE_MS)
  await ended
  const requests = Buffer.concat(Array.from({ length: 1000 }, (_, i) => heartbeat(i)))
  for (let i = 0; i < 20; i++) {
    await new Promise<void>((resolve) => socket.write(requests, () => resolve()))
  }
  t.equal(server.connectionCount, 1)
  socket.end()
  await closed
  t.strictSame(errors, [])
})

t.test('a client that does not close in time is disconnected', async (t) => {
  const clock = new ManualClock()
  const { server, socket } = await serverWithHalfOpenClient(t, clock)
  const ended = once(socket, 'end')
  const closed = server.close(GRACE_MS)
  await ended
  clock.advance(499)
  // A destroyed socket reports its close in the next event-loop iteration.
  for (let i = 0; i < 2; i++) await new Promise((resolve) => setImmediate(resolve))
  t.equal(server.connectionCount, 1)
  clock.advance(1)
  await closed
  t.equal(server.connectionCount, 0)
})
