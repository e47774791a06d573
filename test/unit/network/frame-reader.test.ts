import * as fc from 'fast-check'
import { t } from '#tap'
import { FrameError, FrameReader } from '../../../src/network/frame-reader.ts'
import { BufferPool } from '../../../src/util/buffer-pool.ts'
import { sized } from '../../support/network/server-fixture.ts'

const MAX_BYTES = 100_000

const read = (reader: FrameReader, chunk: Buffer): Buffer[] => {
  const frames: Buffer[] = []
  reader.push(chunk, (frame) => frames.push(Buffer.from(frame)))
  return frames
}

t.test('frames are independent of chunk boundaries', async (t) => {
  const bodies = fc.array(fc.uint8Array({ maxLength: 5000 }), { minLength: 1, maxLength: 8 })
  const chunkSizes = fc.array(fc.nat(3000), { maxLength: 40 })
  await fc.assert(
    fc.property(bodies, chunkSizes, (arrays, lengths) => {
      const sent = arrays.map((array) => Buffer.from(array))
      const stream = Buffer.concat(sent.map(sized))
      const reader = new FrameReader(MAX_BYTES)
      const frames: Buffer[] = []
      let at = 0
      for (const length of [...lengths, stream.length]) {
        frames.push(...read(reader, stream.subarray(at, at + length)))
        at = Math.min(stream.length, at + length)
      }
      return (
        reader.expectedBytes === 0 &&
        frames.length === sent.length &&
        frames.every((frame, i) => frame.equals(sent[i]!))
      )
    }),
    { seed: 1 },
  )
  t.pass('for random frames and chunk sizes')
})

t.test('frames are assembled one byte at a time', async (t) => {
  const reader = new FrameReader(MAX_BYTES)
  const stream = Buffer.concat([sized(Buffer.from('one')), sized(Buffer.alloc(0))])
  const frames = [...stream].flatMap((byte) => read(reader, Buffer.from([byte])))
  t.strictSame(frames.map(String), ['one', ''])
})

t.test('an invalid size is rejected as soon as it is read', async (t) => {
  for (const size of [-1, -(2 ** 31), MAX_BYTES + 1, 2 ** 31 - 1]) {
    const head = Buffer.alloc(4)
    head.writeInt32BE(size)
    t.throws(() => read(new FrameReader(MAX_BYTES), head), FrameError, `${size} in one piece`)
    const reader = new FrameReader(MAX_BYTES)
    read(reader, head.subarray(0, 2))
    t.throws(() => read(reader, head.subarray(2)), FrameError, `${size} in two`)
  }
})

t.test('other protocols are distinguished from malformed requests', async (t) => {
  const errorOf = (start: Buffer | string) => {
    try {
      return read(new FrameReader(MAX_BYTES), Buffer.from(start)).length
    } catch (error) {
      return (error as Error).message
    }
  }
  t.match(errorOf('GET / HTTP/1.1\r\n'), /^an HTTP request.*control API/)
  t.match(errorOf('PUT /topics HTTP/1.1\r\n'), /^an HTTP request/)
  t.match(errorOf(Buffer.from('16030100f5010000f1', 'hex')), /^a TLS handshake.*PLAINTEXT/)
  t.match(errorOf('SSH-2.0-OpenSSH'), /^Invalid receive \(size = 1397966893,/)
})

t.test('a large frame uses memory for received bytes, not for its declared size', async (t) => {
  const reader = new FrameReader(64 * 1024 * 1024)
  const head = Buffer.alloc(4)
  head.writeInt32BE(50 * 1024 * 1024)
  read(reader, Buffer.concat([head, Buffer.alloc(1000)]))
  t.equal(reader.expectedBytes, 50 * 1024 * 1024)
  const before = process.memoryUsage().arrayBuffers
  const readers = Array.from({ length: 100 }, () => new FrameReader(64 * 1024 * 1024))
  for (const each of readers) read(each, Buffer.concat([head, Buffer.alloc(10_000)]))
  t.ok(
    process.memoryUsage().arrayBuffers - before < 10_000_000,
    '100 partial frames use little memory',
  )
  t.equal(readers.length, 100)
})

t.test('a reserved large frame is assembled from its chunks', async (t) => {
  const reader = new FrameReader(MAX_BYTES * 10, new BufferPool())
  const body = Buffer.alloc(5 * MAX_BYTES, 'abc')
  const stream = Buffer.concat([sized(body), sized(Buffer.from('next'))])
  t.strictSame(read(reader, stream.subarray(0, 1000)), [])
  reader.reserve()
  t.strictSame(read(reader, stream.subarray(1000, 200_000)), [])
  t.strictSame(read(reader, stream.subarray(200_000)), [body, Buffer.from('next')])
})

t.test('the frames of a pooled reader outlive their chunks', async (t) => {
  const reader = new FrameReader(MAX_BYTES, new BufferPool())
  const chunk = Buffer.concat([sized(Buffer.from('one')), sized(Buffer.alloc(9000, 'two'))])
  const frames: Buffer[] = []
  reader.push(chunk, (frame) => frames.push(frame))
  chunk.fill(0)
  t.strictSame(frames, [Buffer.from('one'), Buffer.alloc(9000, 'two')])
})

/** Pushes `bytes` in chunks through the reused buffer `shared`, and returns the frames without copying them. */
function readAsSocket(reader: FrameReader, bytes: Buffer, shared: Buffer): Buffer[] {
  const frames: Buffer[] = []
  for (let at = 0; at < bytes.length;) {
    const length = bytes.copy(shared, 0, at)
    reader.push(shared.subarray(0, length), (frame) => frames.push(frame))
    reader.reserve()
    at += length
  }
  return frames
}

const SHARED = Buffer.alloc(128 * 1024)
const streamOf = (bodies: readonly Buffer[]) => Buffer.concat(bodies.map(sized))

t.test('no frame is overwritten before it is released', async (t) => {
  const connection = fc.nat(2)
  const sizes = fc.array(fc.constantFrom(10, 4095, 4096, 16_000, 40_000, 90_000), { maxLength: 9 })
  const step = fc.record({ connection, sizes, rest: fc.nat(3), releases: fc.array(fc.nat()) })
  let reused = 0
  const seen = new WeakSet<ArrayBufferLike>()
  await fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 25 }), (steps) => {
      const memory = new BufferPool()
      const connections = [0, 1, 2].map(() => ({
        reader: new FrameReader(MAX_BYTES, memory),
        unsent: Buffer.alloc(0),
        expected: [] as Buffer[],
      }))
      const held: { frame: Buffer; body: Buffer }[] = []
      let count = 0
      for (const { connection, sizes, rest, releases } of steps) {
        const own = connections[connection]!
        const bodies = sizes.map((size) => Buffer.alloc(size, `${count++} `))
        own.expected.push(...bodies)
        const bytes = Buffer.concat([own.unsent, streamOf(bodies)])
        const end = Math.max(0, bytes.length - rest * 3001)
        own.unsent = bytes.subarray(end)
        for (const frame of readAsSocket(own.reader, bytes.subarray(0, end), SHARED)) {
          held.push({ frame, body: own.expected.shift()! })
          if (frame.length >= 4096 && seen.has(frame.buffer)) reused++
          seen.add(frame.buffer)
        }
        if (!held.every(({ frame, body }) => frame.equals(body))) return false
        for (const at of releases) {
          for (const { frame } of held.splice(at % held.length, 1)) memory.release(frame)
        }
      }
      return true
    }),
    { seed: 1, numRuns: 40 },
  )
  t.ok(reused > 100, `${reused} frames reused a buffer`)
})
