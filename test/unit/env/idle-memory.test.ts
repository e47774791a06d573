import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { IdleMemory } from '../../../src/env/idle-memory.js'
import { until } from '../../support/until.js'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

let collected = 0
const registry = new FinalizationRegistry(() => collected++)

const pieces = (count: number) => Array.from({ length: count }, () => new ArrayBuffer(100))

function takeAll(idle: IdleMemory<ArrayBuffer>): ArrayBuffer[] {
  const taken: ArrayBuffer[] = []
  for (let next = idle.take(100); next !== undefined; next = idle.take(100)) taken.push(next)
  return taken
}

t.test('each piece is had once, in its own size, those beyond the bound too', async (t) => {
  const idle = new IdleMemory<ArrayBuffer>(250)
  const given = pieces(5)
  for (const memory of given) idle.give(memory)
  t.equal(idle.keptBytes, 200)
  t.equal(idle.take(99), undefined)
  const places = takeAll(idle).map((memory) => given.indexOf(memory))
  t.strictSame(places.sort(), [0, 1, 2, 3, 4])
  t.equal(idle.keptBytes, 0)
})

t.test('the garbage collector takes what is beyond the bound', async (t) => {
  const idle = new IdleMemory<ArrayBuffer>(250)
  pieces(5).forEach((memory) => {
    registry.register(memory, undefined)
    idle.give(memory)
  })
  await until(() => {
    collect()
    return collected === 3
  }, 'three to be collected')
  t.equal(takeAll(idle).length, 2)
})
