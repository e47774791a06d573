import { test } from 'tap'
import { EMPTY_OUTCOME, type Operation } from '../../../../src/coordinator/runtime/state-machine.js'
import { PartitionTimers } from '../../../../src/coordinator/runtime/timers.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'

const SESSION = { kind: 'classic', name: 'session', key: 'group', memberId: 'member' }

function timersOf() {
  const clock = new ManualClock()
  const ended: number[] = []
  const timers = new PartitionTimers((_key, _name, operation) => operation())
  const startMs = clock.now()
  const begin = (delayMs: number) =>
    timers.set(SESSION, clock, delayMs, () => {
      ended.push(clock.now() - startMs)
      return EMPTY_OUTCOME
    })
  return { clock, ended, timers, begin }
}

test('a repeatedly set timer fires once, at the last deadline', async (t) => {
  const { clock, ended, timers, begin } = timersOf()
  for (let beat = 0; beat < 10; beat++) {
    begin(45_000)
    t.equal(clock.pendingTimers, 1)
    clock.advance(3000)
  }
  clock.advance(41_999)
  t.strictSame(ended, [])
  clock.advance(1)
  t.strictSame(ended, [27_000 + 45_000])
  t.equal(timers.isEmpty, true)
  t.equal(clock.pendingTimers, 0)
})

test('a timer can be set to an earlier time than before', async (t) => {
  const { clock, ended, begin } = timersOf()
  begin(45_000)
  begin(10_000)
  t.equal(clock.pendingTimers, 1)
  clock.advance(10_000)
  t.strictSame(ended, [10_000])
  clock.advance(60_000)
  t.strictSame(ended, [10_000])
})

test('a timer that was reset and cancelled never fires', async (t) => {
  const { clock, ended, timers, begin } = timersOf()
  begin(10_000)
  clock.advance(5000)
  begin(10_000)
  clock.advance(6000)
  timers.cancel(SESSION)
  t.equal(clock.pendingTimers, 0)
  clock.advance(60_000)
  t.strictSame(ended, [])
})

test('a timer cancelled while its operation is queued does nothing', async (t) => {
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

test('clock lateness does not accumulate', async (t) => {
  const clock = new ManualClock()
  // As on a machine that is busy.
  const late = {
    now: () => clock.now(),
    monotonicMs: () => clock.monotonicMs(),
    after: (delayMs: number, callback: () => void) => clock.after(delayMs + 10, callback),
  }
  const timers = new PartitionTimers((_key, _name, operation) => operation())
  let endedMs = 0
  const begin = () =>
    timers.set(SESSION, late, 6000, () => {
      endedMs = clock.now()
      return EMPTY_OUTCOME
    })
  for (let beat = 0; beat < 5000; beat++) {
    begin()
    clock.advance(3000)
  }
  const lastMs = clock.now() - 3000
  clock.advance(60_000)
  t.ok(endedMs - lastMs >= 6000)
  t.ok(endedMs - lastMs <= 6020, `after ${endedMs - lastMs} ms`)
})

test('timers with different ids fire and are cancelled independently', async (t) => {
  const { clock, timers } = timersOf()
  const ids = [
    SESSION,
    { ...SESSION, kind: 'consumer' },
    { ...SESSION, name: 'join' },
    { ...SESSION, key: 'other' },
    { ...SESSION, memberId: '' },
    { ...SESSION, memberId: undefined },
  ]
  for (const cancelled of ids) {
    const ended: object[] = []
    for (const id of ids) {
      timers.set(id, clock, 1000, () => {
        ended.push(id)
        return EMPTY_OUTCOME
      })
    }
    timers.cancel({ ...cancelled })
    clock.advance(1000)
    t.strictSame(
      ended,
      ids.filter((id) => id !== cancelled),
    )
    t.ok(timers.isEmpty, 'nothing is kept of them')
  }
})

test('a postponed timer fires at the last deadline and can then be set again', async (t) => {
  const { clock, timers } = timersOf()
  let ends = 0
  const renew = (delayMs: number) =>
    timers.set(SESSION, clock, delayMs, () => {
      ends++
      return EMPTY_OUTCOME
    })
  for (const [round, lastMs] of [45_000, 1000].entries()) {
    renew(45_000)
    clock.advance(3000)
    renew(lastMs)
    clock.advance(lastMs - 1)
    t.equal(ends, round)
    clock.advance(1)
    t.strictSame([ends, clock.pendingTimers], [round + 1, 0])
  }
})

test('a timer that is postponed goes off later, with the operation that it had', async (t) => {
  const { clock, ended, timers, begin } = timersOf()
  begin(10_000)
  clock.advance(4000)
  t.equal(timers.postpone(SESSION, clock, 10_000), true)
  clock.advance(9999)
  t.strictSame(ended, [])
  clock.advance(1)
  t.strictSame(ended, [14_000])
})

test('a timer is not postponed to an earlier time, to another clock, or when it is over', async (t) => {
  const { clock, ended, timers, begin } = timersOf()
  t.equal(timers.postpone(SESSION, clock, 10_000), false)
  begin(10_000)
  t.equal(timers.postpone(SESSION, clock, 9999), false)
  t.equal(timers.postpone(SESSION, new ManualClock(), 20_000), false)
  clock.advance(10_000)
  t.strictSame(ended, [10_000])

  const waiting = new PartitionTimers(() => {})
  waiting.set(SESSION, clock, 1, () => EMPTY_OUTCOME)
  clock.advance(1)
  t.equal(waiting.postpone(SESSION, clock, 10_000), false, 'its operation waits for its turn')
})
