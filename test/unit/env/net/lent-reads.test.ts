import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { t } from '#tap'
import { NodeSocket } from '../../../../src/env/net/node-socket.ts'
import { seededRandom } from '../../../../src/env/random.ts'
import { FrameReader } from '../../../../src/network/frame-reader.ts'
import { BufferPool } from '../../../../src/util/buffer-pool.ts'
import { sized } from '../../../support/network/server-fixture.ts'
import { skipUnlessLinux } from '../../../support/platform.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const MAX_FRAME_BYTES = 1024 * 1024
const FRAME_SIZES = [10, 5000, 70_000, MAX_FRAME_BYTES]
const NOISE = seededRandom(1).bytes(2 * MAX_FRAME_BYTES)

/** Makes a socket look like one of a runtime that cannot read into a given buffer. */
function withoutUserBuffers(socket: Socket): void {
  const { _handle: handle } = socket as unknown as { _handle: object }
  Object.defineProperty(handle, 'useUserBuffer', { value: undefined })
}

/** Connects a client to a listener that borrows its bytes and reads frames, as a broker's connection does. */
async function borrowing(t: Teardown, prepare: (socket: Socket) => void = () => {}) {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay()
  const [accepted] = (await once(server, 'connection')) as [Socket]
  server.close()
  prepare(accepted)
  const socket = new NodeSocket(accepted)
  t.teardown(() => {
    client.destroy()
    socket.destroy()
  })
  const pool = new BufferPool()
  const reader = new FrameReader(MAX_FRAME_BYTES, pool)
  const seen = {
    frames: [] as Buffer[],
    events: [] as string[],
    memory: new Set<ArrayBufferLike>(),
    afterData: (): void => {},
  }
  socket.start({
    onData: (bytes) => {
      seen.memory.add(bytes.buffer)
      reader.push(bytes, (frame) => {
        seen.frames.push(Buffer.from(frame))
        pool.release(frame)
      })
      reader.reserve()
      seen.afterData()
    },
    borrowsBytes: true,
    onDrain: () => {},
    onEnd: () => void seen.events.push('end'),
    onClose: () => void seen.events.push('close'),
  })
  return { client, accepted, socket, seen }
}

for (const [way, prepare] of [
  ['reused buffers', undefined],
  ['the stream', withoutUserBuffers],
] as const) {
  t.test(`concurrent sockets that pause at random deliver their frames by ${way}`, async (t) => {
    const run = async (seed: number): Promise<void> => {
      const random = seededRandom(seed)
      const { client, socket, seen } = await borrowing(t, prepare)
      seen.afterData = () => {
        if (random.int(4) > 0) return
        socket.pause()
        if (random.int(2) === 0) socket.resume()
        else setTimeout(() => socket.resume(), random.int(3))
      }
      const sent = Array.from({ length: 16 }, () => {
        const start = random.int(MAX_FRAME_BYTES)
        return NOISE.subarray(start, start + random.int(FRAME_SIZES[random.int(4)]!))
      })
      const stream = Buffer.concat(sent.map(sized))
      for (let at = 0; at < stream.length;) {
        const end = at + 1 + random.int(FRAME_SIZES[random.int(4)]!)
        await new Promise((resolve) => client.write(stream.subarray(at, end), resolve))
        if (random.int(2) === 0) await new Promise((resolve) => setImmediate(resolve))
        at = end
      }
      client.end()
      await until(() => seen.events.includes('end'))
      t.ok(Buffer.concat(seen.frames.map(sized)).equals(stream), `seed ${seed}`)
    }
    await Promise.all([1, 2, 3, 4, 5, 6].map(run))
  })

  t.test(`a paused socket reports a reset, after its data, by ${way}`, async (t) => {
    const { client, accepted, socket, seen } = await borrowing(t, prepare)
    socket.pause()
    client.write(sized(Buffer.from('last')))
    await until(() => accepted.readableLength > 0)
    t.same(seen.frames, [])
    client.resetAndDestroy()
    await until(() => seen.events.includes('close'))
    t.same(seen.frames.map(String), ['last'])
  })

  t.test(`another 'data' listener may keep every chunk, by ${way}`, async (t) => {
    const { client, accepted, seen } = await borrowing(t, prepare)
    const chunks: Buffer[] = []
    accepted.on('data', (chunk: Buffer) => chunks.push(chunk))
    const stream = sized(NOISE.subarray(0, MAX_FRAME_BYTES))
    client.end(stream)
    await until(() => seen.events.includes('end'))
    t.ok(Buffer.concat(chunks).equals(stream))
    t.ok(sized(seen.frames[0]!).equals(stream))
  })
}

for (const method of ['emit', 'push'] as const) {
  t.test(`a wrapper of ${method} sees the data`, async (t) => {
    const { client, accepted, seen } = await borrowing(t)
    const original = accepted[method]
    let bytes = 0
    accepted[method] = (...args: unknown[]): boolean => {
      bytes += args.find(Buffer.isBuffer)?.length ?? 0
      return Reflect.apply(original, accepted, args)
    }
    client.write(sized(Buffer.from('seen')))
    await until(() => seen.frames.length === 1)
    t.equal(bytes, 8)
  })
}

t.test('a socket with an idle timeout reads through the stream, which restarts it', async (t) => {
  const { client, seen } = await borrowing(t, (socket) => socket.setTimeout(600_000))
  for (const count of [1, 2]) {
    client.write(sized(Buffer.from('active')))
    await until(() => seen.frames.length === count)
  }
  t.equal(seen.memory.size, 2)
})

t.test('a paused socket stops reading', async (t) => {
  const { client, accepted, socket } = await borrowing(t)
  socket.pause()
  client.on('error', () => {}).write(sized(NOISE.subarray(0, MAX_FRAME_BYTES)))
  await until(() => accepted.readableLength >= accepted.readableHighWaterMark)
  const { bytesRead } = accepted
  for (let i = 0; i < 20; i++) {
    socket.resume()
    socket.pause()
    await new Promise((resolve) => setImmediate(resolve))
  }
  t.equal(accepted.bytesRead, bytesRead)
})

t.test('this version of Node reuses buffers', skipUnlessLinux('uses the stream'), async (t) => {
  const { client, seen } = await borrowing(t)
  for (const count of [1, 2, 3]) {
    client.write(sized(Buffer.from('small')))
    await until(() => seen.frames.length === count)
  }
  client.write(sized(NOISE.subarray(0, MAX_FRAME_BYTES)))
  await until(() => seen.frames.length === 4)
  t.equal(seen.memory.size, 1, 'all frames arrive in one buffer')
})
