import t from 'tap'
import { fillEntropyPool, secureBytes, secureInt } from '../../../src/env/entropy.js'

// These tests use the pool of 4096 bytes in order, and the last one exhausts it.
fillEntropyPool()

t.test('an invalid bound is rejected', async (t) => {
  for (const bound of [0, -1, 1.5, 2 ** 48, Number.NaN]) {
    t.throws(() => secureInt(bound), { message: /"max"|"max - min"/ }, `${bound}`)
  }
})

t.test('integers are below their bound', async (t) => {
  const all = Array.from({ length: 300 }, () => secureInt(3))
  t.strictSame([...new Set(all)].sort(), [0, 1, 2])
})

t.test('no bytes are returned twice', async (t) => {
  const all = Array.from({ length: 300 }, () => secureBytes(16))
  t.ok(all.every(({ buffer }) => buffer.byteLength === 16))
  t.equal(new Set(all.map((bytes) => bytes.toString('hex'))).size, all.length)
})
