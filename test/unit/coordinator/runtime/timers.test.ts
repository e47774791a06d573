import { t } from '#tap'
import { EMPTY_OUTCOME, type Operation } from '../../../../src/coordinator/runtime/state-machine.ts'
import { PartitionTimers } from '../../../../src/coordinator/runtime/timers.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

const SESSION = { kind: 'classic', name: 'session', key: 'group', memberId: 'member' }

function createFixture() {
  const clock = new ManualClock()
  const fired: number[] = []
  const timers = new PartitionTimers((_key, _name, operation) => operation())
  const startMs = clock.now()
  const schedule = (delayMs: number) =>
    timers.set(SESSION, clock, delayMs, () => {
      fired.push(clock.now() - startMs)
      return EMPTY_OUTCOME
    })
  return { clock, fired, timers, schedule }
}

t.test('a repeatedly set timer fires once, at the last deadline', async (t) => {
  const { clock, fired, timers, schedule } = createFixture()
  for (let beat = 0; beat < 10; beat++) {
    schedule(45_000)
    t.equal(clock.pendingTimers, 1)
    clock.advance(3000)
  }
  clock.advance(41_999)
  t.strictSame(fired, [])
  clock.advance(1)
  t.strictSame(fired, [27_000 + 45_000])
  t.equal(timers.isEmpty, true)
  t.equal(clock.pendingTimers, 0)
})

t.test('a timer can be set to an earlier time than before', async (t) => {
  const { clock, fired, schedule } = createFixture()
  schedule(45_000)
  schedule(10_000)
  t.equal(clock.pendingTimers, 1)
  clock.advance(10_000)
  t.strictSame(fired, [10_000])
  clock.advance(60_000)
  t.strictSame(fired, [10_000])
})

t.test('a timer that was reset and cancelled never fires', async (t) => {
  const { clock, fired, timers, schedule } = createFixture()
  schedule(10_000)
  clock.advance(5000)
  schedule(10_000)
  clock.advance(6000)
  timers.cancel(SESSION)
  t.equal(clock.pendingTimers, 0)
  clock.advance(60_000)
  t.strictSame(fired, [])
})

t.test('a timer cancelled while its operation is queued does nothing', async (t) => {
  const clock = new ManualClock()
  const waiting: Operation<void>[] = []
  const timers = new PartitionTimers((_key, _name, operation) => waiting.push(operation))
  let hasRun = false
  timers.set(SESSION, clock, 1, () => {
    hasRun = true
    return EMPTY_OUTCOME
  })
  clock.advance(1)
  timers.cancel(SESSION)
  for (const operation of waiting) operation()
  t.equal(hasRun, false)
})

t.test('clock lateness does not accumulate', async (t) => {
  const clock = new ManualClock()
  // Timers fire late, as on a busy machine.
  const late = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs: number, callback: () => void) => clock.after(delayMs + 10, callback),
  }
  const timers = new PartitionTimers((_key, _name, operation) => operation())
  let firedMs = 0
  const schedule = () =>
    timers.set(SESSION, late, 6000, () => {
      firedMs = clock.now()
      return EMPTY_OUTCOME
    })
  for (let beat = 0; beat < 5000; beat++) {
    schedule()
    clock.advance(3000)
  }
  const lastMs = clock.now() - 3000
  clock.advance(60_000)
  t.ok(firedMs - lastMs >= 6000)
  t.ok(firedMs - lastMs <= 6020, `after ${firedMs - lastMs} ms`)
})

t.test('timers with different ids fire and are cancelled independently', async (t) => {
  const { clock, timers } = createFixture()
  const ids = [
    SESSION,
    { ...SESSION, kind: 'consumer' },
    { ...SESSION, name: 'join' },
    { ...SESSION, key: 'other' },
    { ...SESSION, memberId: '' },
    { ...SESSION, memberId: undefined },
  ]
  for (const cancelled of ids) {
    const fired: object[] = []
    for (const id of ids) {
      timers.set(id, clock, 1000, () => {
        fired.push(id)
        return EMPTY_OUTCOME
      })
    }
    timers.cancel({ ...cancelled })
    clock.advance(1000)
    t.strictSame(
      fired,
      ids.filter((id) => id !== cancelled),
    )
    t.ok(timers.isEmpty, 'no timers remain')
  }
})

t.test('a renewed timer fires at the last deadline and can then be set again', async (t) => {
  const { clock, timers } = createFixture()
  let fireCount = 0
  const renew = (delayMs: number) =>
    timers.set(SESSION, clock, delayMs, () => {
      fireCount++
      return EMPTY_OUTCOME
    })
  for (const [round, lastMs] of [45_000, 1000].entries()) {
    renew(45_000)
    clock.advance(3000)
    renew(lastMs)
    clock.advance(lastMs - 1)
    t.equal(fireCount, round)
    clock.advance(1)
    t.strictSame([fireCount, clock.pendingTimers], [round + 1, 0])
  }
})

t.test('a postponed timer fires later with its original operation', async (t) => {
  const { clock, fired, timers, schedule } = createFixture()
  schedule(10_000)
  clock.advance(4000)
  t.equal(timers.postpone(SESSION, clock, 10_000), true)
  clock.advance(9999)
  t.strictSame(fired, [])
  clock.advance(1)
  t.strictSame(fired, [14_000])
})

t.test(
  'a timer cannot be postponed to an earlier time, to another clock, or after firing',
  async (t) => {
    const { clock, fired, timers, schedule } = createFixture()
    t.equal(timers.postpone(SESSION, clock, 10_000), false)
    schedule(10_000)
    t.equal(timers.postpone(SESSION, clock, 9999), false)
    t.equal(timers.postpone(SESSION, new ManualClock(), 20_000), false)
    clock.advance(10_000)
    t.strictSame(fired, [10_000])

    const waiting = new PartitionTimers(() => {})
    waiting.set(SESSION, clock, 1, () => EMPTY_OUTCOME)
    clock.advance(1)
    t.equal(waiting.postpone(SESSION, clock, 10_000), false, 'the operation is already queued')
  },
)
