import { type Test, t } from '#tap'
import { finishesWithin } from '../../../src/env/time/time-limit.ts'

/** Long enough for the work to start on a busy machine. */
const LIMIT_MS = 150

/** Runs work that blocks a number of times, while the process reports the given CPU time. */
function run(t: Test, blocks: number, cpuMs: number): [isFinished: boolean, retries: boolean[]] {
  t.capture(process, 'cpuUsage', () => ({ user: 1000 * cpuMs, system: 0 }))
  const retries: boolean[] = []
  const isFinished = finishesWithin(LIMIT_MS, (isRetry) => {
    retries.push(isRetry)
    if (retries.length <= blocks) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })
  return [isFinished, retries]
}

t.test('work that a pause interrupts runs again', async (t) => {
  t.same(run(t, 1, 0), [true, [false, true]])
})

t.test('work that has used its CPU time does not', async (t) => {
  t.same(run(t, 1, LIMIT_MS), [false, [false]])
})

t.test('the attempts are limited', async (t) => {
  t.same(run(t, 9, 0), [false, [false, true, true]])
})
