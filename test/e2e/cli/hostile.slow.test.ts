import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { frame } from '../../support/wire-client.ts'
import {
  assertSurvives,
  MEGABYTE,
  openRawSocket,
  sizeOnly,
  waitForDrain,
  withHeader,
} from './hostile.ts'

const random = seededRandom(20_251_125)

/** Generates random bytes, truncated frames, and bodies that do not match their headers. */
function* malformedRequests(): Generator<Buffer> {
  for (const size of [-1, -(2 ** 31), 2 ** 31 - 1, 100 * MEGABYTE + 1]) yield sizeOnly(size)
  for (let i = 0; i < 200; i++) yield random.bytes(1 + random.int(300))
  for (let i = 0; i < 200; i++) yield frame([random.bytes(random.int(300))])
  for (const [key, { request }] of apis) {
    for (let version = request.versions.min; version <= request.versions.max; version++) {
      const bytes = random.bytes(random.int(200))
      // Small numbers, so that some get past the first field.
      const small = Buffer.from(bytes.map((byte) => byte & 3))
      yield withHeader(key, version, bytes)
      yield withHeader(key, version, small)
      yield withHeader(key, version, Buffer.alloc(200, 0xff))
    }
  }
}

t.test('the broker survives malformed requests', (t) =>
  assertSurvives(t, async (port) => {
    const BATCH = 50
    const all = [...malformedRequests()]
    for (let at = 0; at < all.length; at += BATCH) {
      const sockets = await Promise.all(
        all.slice(at, at + BATCH).map(async (bytes) => {
          const socket = await openRawSocket(port)
          socket.write(bytes)
          return socket
        }),
      )
      // Disconnect regardless of whether the broker waits, responds or closes.
      await new Promise((resolve) => setTimeout(resolve, 20))
      for (const socket of sockets) socket.destroy()
    }
  }),
)

t.test('the broker survives a thousand connections that stall within a request', (t) =>
  assertSurvives(t, async (port) => {
    const sockets = await Promise.all(
      Array.from({ length: 1000 }, async (_, i) => {
        const socket = await openRawSocket(port)
        socket.write(withHeader(ApiKey.Metadata, 9, Buffer.alloc(1000)).subarray(0, i % 500))
        return socket
      }),
    )
    const open = sockets.filter((socket) => !socket.destroyed).length
    t.equal(open, 1000, 'all connections are accepted')
    for (const socket of sockets) socket.destroy()
  }),
)

t.test('the broker survives fifty half-sent requests of 50 MB', (t) =>
  assertSurvives(t, async (port) => {
    const piece = Buffer.alloc(MEGABYTE)
    const send = async (): Promise<void> => {
      const socket = await openRawSocket(port)
      socket.write(sizeOnly(50 * MEGABYTE))
      for (let i = 0; i < 25 && !socket.destroyed; i++) {
        if (!socket.write(piece)) {
          await waitForDrain(socket)
        }
      }
      await new Promise((resolve) => setTimeout(resolve, 100))
      socket.destroy()
    }
    await Promise.all(Array.from({ length: 50 }, send))
  }),
)
