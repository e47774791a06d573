import { t } from '#tap'
import { EventLoopDelay } from '../../../../src/env/time/event-loop-delay.ts'
import { until } from '../../../support/until.ts'

const STALL_MS = 300

t.test('event-loop stalls appear in the histogram', async (t) => {
  const delay = new EventLoopDelay()
  delay.watch()
  const sampleCount = () => delay.counts.reduce((sum, count) => sum + count, 0)
  await until(() => sampleCount() > 0)
  const before = delay.sum
  // Block the event loop.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS)
  const countBefore = sampleCount()
  await until(() => sampleCount() > countBefore)
  t.ok(delay.sum - before > 0.2, 'the stall minus the sampling interval')
  const from = EventLoopDelay.limits.indexOf(0.2) + 1
  t.ok(delay.counts.slice(from).some((count) => count > 0))
})
