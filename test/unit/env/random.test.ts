import { t } from '#tap'
import { systemRandom } from '../../../src/env/random.ts'

t.test('random buffers are distinct and independent', async (t) => {
  const all = Array.from({ length: 1000 }, () => systemRandom.bytes(16))
  t.ok(all.every(({ length }) => length === 16))
  t.equal(new Set(all.map((bytes) => bytes.toString('hex'))).size, all.length)
  const [first, second] = all as [Buffer, Buffer]
  const before = Buffer.from(second)
  first.fill(0)
  t.strictSame(second, before)
  t.equal(systemRandom.bytes(10_000).length, 10_000)
  t.equal(systemRandom.bytes(0).length, 0)
})

t.test('a buffer reveals no other random bytes, and has no erased ones', async (t) => {
  // This length does not divide the size of the pool.
  const all = Array.from({ length: 1000 }, () => systemRandom.bytes(100))
  t.ok(all.every(({ buffer }) => buffer.byteLength === 100))
  t.notOk(Buffer.concat(all).includes(Buffer.alloc(8)))
})

t.test('integers are uniform below the bound', async (t) => {
  const draw = (bound: number) => Array.from({ length: 1000 }, () => systemRandom.int(bound))
  t.strictSame([...new Set(draw(7))].sort(), [0, 1, 2, 3, 4, 5, 6])
  t.equal(systemRandom.int(1), 0)
  // Modulo bias would put two thirds of the values in the lower half.
  const bound = Math.floor((2 ** 48 * 2) / 3)
  const many = Array.from({ length: 10 }, () => draw(bound)).flat()
  t.ok(many.every((int) => int < bound))
  const low = many.filter((int) => int < bound / 2).length
  t.ok(low > 4500 && low < 5500, `${low} of 10,000 are in the lower half`)
  for (const wrong of [0, -1, 1.5, 2 ** 48, Number.NaN]) {
    t.throws(() => systemRandom.int(wrong), { message: /must be from 1 to/ }, `${wrong}`)
  }
})
