import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import {
  type EventLoop,
  runInSlices,
  runToCompletion,
  Scheduler,
  SLICE_MS,
  type Slices,
  WorkBudget,
} from '../../../../src/env/time/scheduler.ts'

class ManualLoop implements EventLoop {
  readonly pending: (() => void)[] = []

  atTurnEnd(task: () => void): void {
    this.pending.push(task)
  }

  iterate(): void {
    for (const task of this.pending.splice(0)) task()
  }
}

/** `add` submits a task that takes 1 ms, the way a connection submits a request. */
function timedTasks() {
  let nowMs = 0
  const loop = new ManualLoop()
  const scheduler = new Scheduler({ loop, clock: { monotonicMs: () => nowMs } })
  const ran: string[] = []
  const add = (name: string): void => {
    if (!scheduler.tryReserve()) {
      scheduler.defer(() => add(name))
      return
    }
    ran.push(name)
    nowMs++
  }
  return { loop, ran, add }
}

t.test('tasks run in order, one slice per iteration', async (t) => {
  const { loop, ran, add } = timedTasks()
  const names = Array.from({ length: 3 * SLICE_MS }, (_, i) => `${i}`)
  names.forEach(add)
  // The first slice is already used up when the first iteration ends.
  for (const slices of [1, 1, 2, 3]) {
    t.equal(ran.length, slices * SLICE_MS)
    loop.iterate()
  }
  t.strictSame(ran, names)
  t.equal(loop.pending.length, 0, 'an idle scheduler schedules nothing')
})

t.test('a new task does not overtake the backlog', async (t) => {
  const { loop, ran, add } = timedTasks()
  for (let i = 0; i < 2 * SLICE_MS + 1; i++) add('early')
  loop.iterate()
  add('late')
  while (loop.pending.length > 0) loop.iterate()
  t.equal(ran.indexOf('late'), 2 * SLICE_MS + 1)
})

t.test('estimated costs count against the slice', async (t) => {
  const loop = new ManualLoop()
  const scheduler = new Scheduler({ loop })
  t.strictSame(
    [11, 8, 3, 2].map((ms) => scheduler.tryReserve(ms)),
    [false, true, false, true],
  )
  let ran = 0
  for (const ms of [5, 5, 100, 5]) scheduler.defer(() => ran++, ms)
  for (const expected of [0, 2, 3, 4]) {
    loop.iterate()
    t.equal(ran, expected)
  }
})

t.test('deferred tasks share a callback, and tasks they add get the next one', async (t) => {
  const loop = new ManualLoop()
  const scheduler = new Scheduler({ loop })
  const ran: string[] = []
  scheduler.defer(() => {
    ran.push('first')
    scheduler.defer(() => ran.push('third'))
  })
  scheduler.defer(() => ran.push('second'))
  t.equal(loop.pending.length, 1)
  loop.iterate()
  t.strictSame(ran, ['first', 'second'])
  loop.iterate()
  t.strictSame(ran, ['first', 'second', 'third'])
})

for (const queued of [[], ['queued']]) {
  t.test(`a task that throws blocks no others (${queued.length} queued)`, async (t) => {
    const loop = new ManualLoop()
    const scheduler = new Scheduler({ loop })
    const ran: string[] = []
    scheduler.defer(() => {
      throw new Error('failed')
    })
    for (const name of queued) scheduler.defer(() => ran.push(name))
    t.throws(() => loop.iterate(), /failed/)
    scheduler.defer(() => ran.push('later'))
    t.equal(loop.pending.length, 1)
    loop.iterate()
    t.strictSame(ran, [...queued, 'later'])
  })
}

t.test('a work budget yields each time it is used up', async (t) => {
  const loop = new ManualLoop()
  let visited = 0
  const mapped = new WorkBudget(3, loop).map([1, 2, 3, 4, 5, 6, 7], (n) => n + visited++)
  for (const expected of [2, 5, 7]) {
    await setImmediate()
    t.equal(visited, expected)
    loop.iterate()
  }
  t.strictSame(await mapped, [1, 3, 5, 7, 9, 11, 13])
})

t.test('a generator runs one slice per iteration, or all at once', async (t) => {
  let slices = 0
  function* job(fails: boolean): Slices<string> {
    for (slices = 1; slices < 3; slices++) yield
    if (fails) throw new Error('failed')
    return 'done'
  }
  const loop = new ManualLoop()
  const result = runInSlices(loop, job(false))
  for (const expected of [1, 2, 3]) {
    t.equal(slices, expected)
    loop.iterate()
  }
  t.equal(await result, 'done')
  t.equal(runToCompletion(job(false)), 'done')
  await t.rejects(runInSlices({ atTurnEnd: queueMicrotask }, job(true)), /failed/)
})
