import { t } from '#tap'
import { WritePace } from '../../../src/env/disk/node-file.ts'

const QUICK_MS = 1
const SLOW_MS = 6

/** Simulates writes that take `writeMs` each, and counts those that run on the event loop. */
function countSyncWrites(pace: WritePace, fromMs: number, toMs: number, writeMs: number): number {
  let count = 0
  for (let nowMs = fromMs; nowMs < toMs; nowMs++) {
    if (pace.mayWait(100, nowMs)) continue
    count++
    pace.note(nowMs, nowMs + writeMs)
    nowMs += writeMs
  }
  return count
}

t.test('fast writes run synchronously, and large ones never do', async (t) => {
  const pace = new WritePace()
  t.equal(countSyncWrites(pace, 0, 1000, QUICK_MS), 500)
  t.notOk(pace.mayWait(512 * 1024, 1000))
  t.ok(pace.mayWait(512 * 1024 + 1, 1000))
})

t.test('one slow write moves writes off the event loop only briefly', async (t) => {
  const pace = new WritePace()
  pace.note(1000, 1000 + SLOW_MS)
  t.ok(pace.mayWait(100, 1010))
  t.notOk(pace.mayWait(100, 1050))
  t.test('the same holds for the next slow write after fast ones', async (t) => {
    countSyncWrites(pace, 1050, 2000, QUICK_MS)
    pace.note(2000, 2000 + SLOW_MS)
    t.notOk(pace.mayWait(100, 2050))
  })
})

t.test('while all writes are slow, about one per second runs on the event loop', async (t) => {
  const pace = new WritePace()
  t.ok(countSyncWrites(pace, 0, 1000, SLOW_MS) <= 4)
  const perMinute = countSyncWrites(pace, 1000, 61_000, SLOW_MS)
  t.ok(perMinute >= 55 && perMinute <= 60)
})
