import { t } from '#tap'
import { preciseNow } from '../../../../src/env/time/clock.ts'

t.test('the precise time follows a step of the wall clock, but not its rounding', async (t) => {
  let [wallMs, elapsedMs] = [1e12, 10]
  const now = preciseNow(
    () => wallMs,
    () => elapsedMs,
  )
  for (const stepMs of [0, 8 * 3_600_000, -60_000]) {
    wallMs += stepMs
    t.equal(now(), wallMs)
    elapsedMs += 0.25
    t.equal(now(), wallMs + 0.25)
  }
})
