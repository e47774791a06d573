import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import type { Timer } from '../../../../src/env/time/clock.ts'
import { VirtualClock } from '../../../../src/env/time/virtual-clock.ts'

/** Multiples of each other, so that many timers are due at the same time. */
const INTERVALS_MS = [1, 2, 2, 3, 4, 6, 6, 12, 50]
const SEEDS = 1500

/** Advances as a broker's clock does. @returns the number of timers that ran */
function advance(clock: VirtualClock, ms: number, skips = true): number {
  const untilMs = clock.now() + ms
  let runs = 0
  for (; ; runs++) {
    if (skips) clock.skipIdleChecks(untilMs)
    if ((clock.nextDueMs ?? Infinity) > untilMs) break
    clock.runNext()
  }
  clock.advanceTo(untilMs)
  return runs
}

function every(clock: VirtualClock, intervalMs: number, task: () => void, isIdle: () => boolean) {
  let timer: Timer
  const arm = (): void => {
    const run = (): void => {
      arm()
      task()
    }
    timer = clock.after(intervalMs, run, isIdle)
  }
  arm()
  return { cancel: () => timer.cancel() }
}

/** Runs random timers and checks. Only work draws random numbers, so any difference spreads. */
function simulate(seed: number, skips: boolean) {
  const random = seededRandom(seed)
  const clock = new VirtualClock(1000)
  const log: string[] = []
  const timers: Timer[] = []
  /** By check, the time at which its data expires. */
  const expiries: number[] = []
  const delayMs = (): number => (random.int(2) === 0 ? random.int(300) : 6 * random.int(10))
  let actionsLeft = 60
  const work = (name: string): void => {
    log.push(`${name} at ${clock.now()}`)
    for (let i = random.int(3); i > 0; i--) act()
  }
  const addCheck = (): void => {
    const id = expiries.push(Infinity) - 1
    const isIdle = (): boolean => clock.now() < expiries[id]!
    const expire = (): void => {
      if (isIdle()) return
      expiries[id] = Infinity
      work(`check ${id}`)
    }
    timers.push(every(clock, INTERVALS_MS[random.int(INTERVALS_MS.length)]!, expire, isIdle))
  }
  const act = (): void => {
    if (actionsLeft-- <= 0) return
    const [kind, id] = [random.int(10), timers.length]
    if (kind === 0) addCheck()
    else if (kind === 1) timers[random.int(timers.length)]!.cancel()
    else if (kind < 5) timers.push(clock.after(delayMs(), () => work(`timer ${id}`)))
    else {
      const expiryMs = clock.now() + delayMs()
      for (const check of expiries.keys()) if (random.int(2) === 0) expiries[check] = expiryMs
    }
  }
  for (let i = random.int(5); i >= 0; i--) addCheck()
  let runs = 0
  for (let step = 0; step < 8; step++) {
    work('the test')
    runs += advance(clock, delayMs(), skips)
    log.push(`the next timer is due at ${clock.nextDueMs}`)
  }
  return { log, runs }
}

t.test('skipping changes neither the runs with work, nor their times and order', async (t) => {
  const runs = { all: 0, unskipped: 0 }
  for (let seed = 1; seed <= SEEDS; seed++) {
    const [expected, found] = [simulate(seed, false), simulate(seed, true)]
    if (found.log.join() !== expected.log.join())
      return void t.strictSame(found.log, expected.log, `seed ${seed}`)
    runs.all += expected.runs
    runs.unskipped += found.runs
  }
  t.ok(runs.unskipped < runs.all / 10, `${runs.unskipped} of ${runs.all} runs remain`)
})

t.test('a long advance runs a check once for its work, and tests it rarely', async (t) => {
  const clock = new VirtualClock(0)
  let [expiryMs, tests] = [1_000_000_005, 0]
  const times: number[] = []
  const expire = (): void => {
    times.push(clock.now())
    expiryMs = Infinity
  }
  every(clock, 10, expire, () => {
    tests++
    return clock.now() < expiryMs
  })
  t.equal(advance(clock, 2 ** 40), 1)
  t.strictSame(times, [1_000_000_010])
  t.ok(tests < 100, `${tests} tests`)
})

t.test('a check whose test throws is not skipped, and sees the right time', async (t) => {
  const clock = new VirtualClock(0)
  const times: number[] = []
  const fail = (): never => {
    throw new Error('The disk has failed')
  }
  every(clock, 10, () => times.push(clock.now()), fail)
  advance(clock, 35)
  t.strictSame(times, [10, 20, 30])
})
