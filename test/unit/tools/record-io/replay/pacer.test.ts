import * as fc from 'fast-check'
import { t } from '#tap'
import { Pacer, whenDue } from '../../../../../src/tools/record-io/replay/pacer.ts'

interface Conditions {
  /** The time in ms by which every timer is late. */
  readonly lateMs: number
  /** Returns the time in ms that a batch takes to write. */
  readonly writeMs: (batch: number) => number
}

/** Returns the time at which each record leaves, and the pacer's delay. */
async function pace(rate: number, count: number, { lateMs, writeMs }: Conditions) {
  let nowMs = 0
  const pacer = new Pacer({ now: () => nowMs, monotonicMs: () => nowMs }, async (ms) => {
    nowMs += ms + lateMs
  })
  const items = Array.from({ length: count }, (_, index) => ({ dueMs: (1000 * index) / rate }))
  const times: number[] = []
  let batches = 0
  for (let start = 0; start < count; start += 700) {
    for await (const due of whenDue(items.slice(start, start + 700), pacer)) {
      times.push(...due.map(() => nowMs))
      nowMs += writeMs(batches++)
    }
  }
  return { times, batches, delayMs: pacer.delayMs }
}

t.test('each record leaves when it is due, although timers are late', async (t) => {
  const rates = fc.constantFrom(0.1, 0.7, 3, 150, 1234.5, 20_000)
  const property = fc.property(rates, fc.nat(15), fc.nat(10), async (rate, lateMs, writeMs) => {
    const count = Math.ceil(Math.max(20, 2 * rate))
    const { times, delayMs } = await pace(rate, count, { lateMs, writeMs: () => writeMs })
    const errors = times.map((timeMs, index) => timeMs - (1000 * index) / rate)
    return delayMs === 0 && errors.every((ms) => ms >= 0 && ms <= 6 + lateMs + 2 * writeMs)
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 30 }))
})

t.test('a high rate gives batches', async (t) => {
  const { batches } = await pace(20_000, 20_000, { lateMs: 0, writeMs: () => 0 })
  t.ok(batches <= 240, `${batches} batches in a second`)
})

t.test('a stall is followed by a burst of one second, and postpones the rest', async (t) => {
  const writeMs = (batch: number) => (batch === 0 ? 60_000 : 0)
  const { times, delayMs } = await pace(1000, 5000, { lateMs: 0, writeMs })
  t.equal(times.filter((ms) => ms === 60_000).length, 1001)
  t.equal(delayMs, 58_999)
  t.ok(times.at(-1)! >= 4999 + delayMs)
})
