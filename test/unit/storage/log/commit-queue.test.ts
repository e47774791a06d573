import { t } from '#tap'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { CommitQueue } from '../../../../src/storage/log/commit-queue.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

t.test('a waiter may retry after a timeout, and all waiters share one timer', async (t) => {
  const clock = new ManualClock()
  const queue = new CommitQueue(10, { clock, ms: 100 })
  const completions: string[] = []
  queue.add(1, () => {
    completions.push('first')
    queue.add(3, () => completions.push('again'))
  })
  clock.advance(50)
  queue.add(2, () => completions.push('second'))
  clock.advance(50)
  t.strictSame([completions, clock.pendingTimers], [['first'], 1])
  clock.advance(50)
  t.strictSame([completions, clock.pendingTimers], [['first', 'second'], 1])
  clock.advance(50)
  t.strictSame([completions, clock.pendingTimers], [['first', 'second', 'again'], 0])
})

t.test('a waiter that follows a completed one gets its full timeout', async (t) => {
  const clock = new ManualClock()
  const queue = new CommitQueue(10, { clock, ms: 100 })
  const completions: unknown[] = []
  queue.add(1, (error) => completions.push(error))
  queue.advance(1)
  clock.advance(60)
  queue.add(2, (error) => completions.push(error?.code))
  clock.advance(99)
  t.strictSame(completions, [null])
  clock.advance(1)
  t.strictSame([completions, clock.pendingTimers], [[null, ErrorCode.REQUEST_TIMED_OUT], 0])
})

t.test('a failed queue leaves no timer, even without waiters', async (t) => {
  const clock = new ManualClock()
  const queue = new CommitQueue(10, { clock, ms: 100 })
  queue.add(1, () => {})
  queue.advance(1)
  queue.fail(new KafkaError(ErrorCode.NOT_COORDINATOR))
  t.equal(clock.pendingTimers, 0)
})
