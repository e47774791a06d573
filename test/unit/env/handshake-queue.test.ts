import t from 'tap'
import {
  HandshakeQueue,
  MAX_ACTIVE_HANDSHAKES as MAX,
} from '../../../src/env/net/handshake-queue.js'
import { VirtualClock } from '../../../src/env/time/virtual-clock.js'

function queueOf(length: number) {
  const clock = new VirtualClock(0)
  const tasks: (() => void)[] = []
  const queue = new HandshakeQueue(clock, { defer: (task) => tasks.push(task) })
  const started: number[] = []
  const aborted: number[] = []
  const handshakes = Array.from({ length }, (_, index) => ({
    start: () => started.push(index),
    abort: () => aborted.push(index),
  }))
  for (const handshake of handshakes) queue.add(handshake)
  const runTasks = () => {
    for (const task of tasks.splice(0)) task()
  }
  const remove = (index: number) => queue.remove(handshakes[index]!)
  return { clock, started, aborted, runTasks, remove }
}

t.test('handshakes beyond the limit wait for a free slot, in order', async (t) => {
  const { clock, started, runTasks, remove } = queueOf(MAX + 3)
  runTasks()
  t.equal(started.length, MAX)
  for (const index of [MAX, 7, 7]) remove(index)
  runTasks()
  t.strictSame(started.slice(MAX), [MAX + 1], 'a disconnected client is skipped')
  remove(8)
  runTasks()
  t.strictSame(started.slice(MAX), [MAX + 1, MAX + 2])
  t.notOk(clock.runNext(), 'no timeout applies once no client is waiting')
})

t.test('each waiting client replaces one stalled handshake after 5 s', async (t) => {
  const { clock, started, aborted, runTasks, remove } = queueOf(MAX + 3)
  clock.advanceTo(10_000)
  runTasks()
  remove(0)
  t.ok(clock.runNext())
  t.equal(clock.now(), 15_000, 'the time in the queue does not count')
  t.strictSame(aborted, [1, 2])
  runTasks()
  t.equal(started.length, MAX + 3)
  t.notOk(clock.runNext())
})

t.test('a handshake that started later gets its whole timeout', async (t) => {
  const { clock, aborted, runTasks, remove } = queueOf(3 * MAX)
  runTasks()
  remove(0)
  clock.advanceTo(1000)
  runTasks()
  clock.runNext()
  t.strictSame([clock.now(), aborted.at(-1)], [5000, MAX - 1])
  clock.runNext()
  t.strictSame([clock.now(), aborted.at(-1)], [6000, MAX])
})

t.test('a completed handshake does not extend the timeout of the others', async (t) => {
  const { clock, runTasks, remove } = queueOf(2 * MAX)
  runTasks()
  clock.advanceTo(4000)
  remove(7)
  clock.runNext()
  t.equal(clock.now(), 5000)
})
