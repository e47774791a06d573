import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { t } from '#tap'
import { BufferPool } from '../../../src/util/buffer-pool.ts'
import { until } from '../../support/until.ts'

const MEGABYTE = 1024 * 1024
const BYTES = 8192

const allocate = (pool: BufferPool, count: number): Buffer[] =>
  Array.from({ length: count }, () => pool.allocate(BYTES))

t.test('capacities are rounded up to size classes', async (t) => {
  const pool = new BufferPool()
  const sizes = [4096, 4097, 6144, 6145, 8193].map((n) => pool.allocate(n).buffer.byteLength)
  t.strictSame(sizes, [4096, 6144, 6144, 8192, 12_288])
})

t.test('released memory goes to one new owner, even for the largest fetch', async (t) => {
  const pool = new BufferPool()
  for (const bytes of [4096, 100_000, MEGABYTE + 4096, 9 * MEGABYTE, 55 * MEGABYTE]) {
    const buffer = pool.allocate(bytes)
    t.equal(buffer.length, bytes)
    t.ok(buffer.buffer.byteLength < 1.5 * bytes)
    pool.release(buffer)
    t.ok(pool.allocate(bytes).buffer === buffer.buffer, `${bytes} bytes are reused`)
    t.ok(pool.allocate(bytes).buffer !== buffer.buffer, 'only once')
  }
})

t.test('releasing a view releases the whole buffer', async (t) => {
  const pool = new BufferPool()
  const buffer = pool.allocate(10_000)
  pool.release(buffer.subarray(4))
  t.equal(pool.idleBytes, 12 * 1024)
  t.ok(pool.allocate(9000).buffer === buffer.buffer)
  t.equal(pool.idleBytes, 0)
})

t.test('small buffers are not pooled', async (t) => {
  const pool = new BufferPool()
  pool.release(pool.allocate(100))
  t.equal(pool.idleBytes, 0)
})

t.test('the test build poisons released buffers', async (t) => {
  const pool = new BufferPool()
  for (const bytes of [100, BYTES]) {
    const buffer = pool.allocate(bytes).fill(1)
    pool.release(buffer)
    t.ok(buffer.equals(Buffer.alloc(bytes, 0xdb)))
  }
})

t.test('a second release or a foreign buffer is rejected', async (t) => {
  const pool = new BufferPool()
  const buffer = pool.allocate(BYTES)
  pool.release(buffer)
  t.throws(() => pool.release(buffer), /Invariant violated/)
  t.throws(() => pool.release(Buffer.alloc(BYTES)), /Invariant violated/)
  t.equal(pool.idleBytes, BYTES)
})

t.test('idle memory is limited to 32 MB by default', async (t) => {
  const pool = new BufferPool()
  const buffers = Array.from({ length: 40 }, () => pool.allocate(MEGABYTE))
  for (const buffer of buffers) pool.release(buffer)
  t.equal(pool.idleBytes, 32 * MEGABYTE)
})

t.test('memory beyond the idle limit is reusable until it is collected', async (t) => {
  const pool = new BufferPool(2.5 * BYTES)
  const buffers = allocate(pool, 5)
  for (const buffer of buffers) pool.release(buffer)
  t.equal(pool.idleBytes, 2 * BYTES)
  const released = buffers.map(({ buffer }) => buffer)
  t.notOk(released.includes(pool.allocate(BYTES / 2).buffer))
  const indexes = allocate(pool, 6).map(({ buffer }) => released.indexOf(buffer))
  t.strictSame(indexes.sort(), [-1, 0, 1, 2, 3, 4])
  t.equal(pool.idleBytes, 0)
})

t.test('memory beyond the idle limit is garbage collected', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  let collected = 0
  const registry = new FinalizationRegistry(() => collected++)
  const pool = new BufferPool(2.5 * BYTES)
  const released = new WeakSet()
  allocate(pool, 5).forEach((buffer) => {
    registry.register(buffer.buffer, undefined)
    released.add(buffer.buffer)
    pool.release(buffer)
  })
  await until(() => {
    collect()
    return collected === 3
  }, 'three buffers to be collected')
  // Also keeps the registry alive until here.
  registry.unregister(released)
  t.equal(allocate(pool, 5).filter(({ buffer }) => released.has(buffer)).length, 2)
})
