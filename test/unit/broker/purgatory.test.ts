import { t } from '#tap'
import { type DelayedOperation, Purgatory } from '../../../src/broker/purgatory.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'

/** An operation that can complete once `isReady` is set. */
class ManualOperation implements DelayedOperation {
  isReady = false
  readonly outcomes: string[] = []

  tryComplete(): boolean {
    if (this.isReady) this.outcomes.push('completed')
    return this.isReady
  }

  onExpiration(): void {
    this.outcomes.push('expired')
  }
}

function createFixture() {
  const clock = new ManualClock()
  return { clock, purgatory: new Purgatory<string>(clock), operation: new ManualOperation() }
}

t.test('an operation that can be completed does not wait', async (t) => {
  const { clock, purgatory, operation } = createFixture()
  operation.isReady = true
  purgatory.tryCompleteElseWatch(operation, ['a'], 100)
  t.strictSame(operation.outcomes, ['completed'])
  t.equal(purgatory.size, 0)
  t.equal(clock.pendingTimers, 0)
})

t.test('a delayed operation completes once, through any of its keys', async (t) => {
  const { clock, purgatory, operation } = createFixture()
  purgatory.tryCompleteElseWatch(operation, ['a', 'b'], 100)
  purgatory.checkAndComplete('b')
  t.strictSame(operation.outcomes, [])
  operation.isReady = true
  purgatory.checkAndComplete('c')
  t.strictSame(operation.outcomes, [])
  purgatory.checkAndComplete('b')
  purgatory.checkAndComplete('a')
  clock.advance(1000)
  t.strictSame(operation.outcomes, ['completed'])
  t.equal(purgatory.size, 0)
  t.equal(clock.pendingTimers, 0)
})

t.test('an operation is notified of the key that changed', async (t) => {
  const { purgatory } = createFixture()
  const changedKeys: (string | undefined)[] = []
  const operation: DelayedOperation<string> = {
    tryComplete: (changed) => changedKeys.push(changed) === 3,
    onExpiration: () => {},
  }
  purgatory.tryCompleteElseWatch(operation, ['a', 'b'], 100)
  purgatory.checkAndComplete('b')
  purgatory.checkAndComplete('a')
  purgatory.checkAndComplete('a')
  t.strictSame(changedKeys, [undefined, 'b', 'a'])
})

t.test('an operation expires after its timeout', async (t) => {
  const { clock, purgatory, operation } = createFixture()
  purgatory.tryCompleteElseWatch(operation, ['a'], 100)
  clock.advance(99)
  t.strictSame(operation.outcomes, [])
  clock.advance(1)
  operation.isReady = true
  purgatory.checkAndComplete('a')
  t.strictSame(operation.outcomes, ['expired'])
  t.equal(purgatory.size, 0)
})

t.test('a cancelled operation never completes', async (t) => {
  const { clock, purgatory, operation } = createFixture()
  const cancel = purgatory.tryCompleteElseWatch(operation, ['a'], 100)
  cancel()
  cancel()
  operation.isReady = true
  purgatory.checkAndComplete('a')
  clock.advance(1000)
  t.strictSame(operation.outcomes, [])
  t.equal(clock.pendingTimers, 0)
})

t.test('an operation may complete while another is completing', async (t) => {
  const { purgatory, operation } = createFixture()
  const second = new ManualOperation()
  const first: DelayedOperation = {
    tryComplete: () => operation.isReady,
    onExpiration: () => {},
  }
  purgatory.tryCompleteElseWatch(first, ['a'], 100)
  purgatory.tryCompleteElseWatch(second, ['a'], 100)
  operation.isReady = true
  second.isReady = true
  purgatory.checkAndComplete('a')
  t.strictSame(second.outcomes, ['completed'])
  t.equal(purgatory.size, 0)
})

t.test('no operation waits after close', async (t) => {
  const { clock, purgatory, operation } = createFixture()
  purgatory.tryCompleteElseWatch(operation, ['a'], 100)
  purgatory.close()
  t.strictSame(operation.outcomes, ['expired'])
  const late = new ManualOperation()
  purgatory.tryCompleteElseWatch(late, ['a'], 100)
  t.strictSame(late.outcomes, ['expired'])
  t.equal(clock.pendingTimers, 0)
})
