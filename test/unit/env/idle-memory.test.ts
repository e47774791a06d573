import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { IdleMemory } from '../../../src/env/idle-memory.js'
import { until } from '../../support/until.js'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

let collected = 0
const registry = new FinalizationRegistry(() => collected++)

const BYTES = 96
const pieces = (idle: IdleMemory, count: number) =>
  Array.from({ length: count }, () => idle.take(BYTES))

t.test('memory is of few sizes', async (t) => {
  const idle = new IdleMemory()
  const sizes = [4096, 4097, 6144, 6145, 8193].map((bytes) => idle.take(bytes).byteLength)
  t.strictSame(sizes, [4096, 6144, 6144, 8192, 12_288])
})

t.test('each piece is had once, in its own size, those beyond the bound too', async (t) => {
  const idle = new IdleMemory(2.5 * BYTES)
  const given = pieces(idle, 5)
  for (const memory of given) idle.give(memory)
  t.equal(idle.keptBytes, 2 * BYTES)
  t.notOk(given.includes(idle.take(BYTES / 2)))
  const places = pieces(idle, 6).map((memory) => given.indexOf(memory))
  t.strictSame(places.sort(), [-1, 0, 1, 2, 3, 4])
  t.equal(idle.keptBytes, 0)
})

t.test('the garbage collector takes what is beyond the bound', async (t) => {
  const idle = new IdleMemory(2.5 * BYTES)
  const given = new WeakSet()
  pieces(idle, 5).forEach((memory) => {
    registry.register(memory, undefined)
    given.add(memory)
    idle.give(memory)
  })
  await until(() => {
    collect()
    return collected === 3
  }, 'three to be collected')
  t.equal(pieces(idle, 5).filter((memory) => given.has(memory)).length, 2)
})
