import { t } from '#tap'
import type { ShareStateBatch } from '../../../../src/coordinator/share/persister.ts'
import { combineBatches } from '../../../../src/coordinator/share/state-batches.ts'
import { seededRandom } from '../../../../src/env/random.ts'

const batch = (
  firstOffset: number,
  lastOffset: number,
  deliveryState = 0,
  deliveryCount = 1,
): ShareStateBatch => ({ firstOffset, lastOffset, deliveryState, deliveryCount })

t.test('the higher delivery count, then the higher state, wins where ranges overlap', async (t) => {
  t.strictSame(combineBatches([batch(0, 9)], [batch(3, 5, 2)], -1), [
    batch(0, 2),
    batch(3, 5, 2),
    batch(6, 9),
  ])
  t.strictSame(combineBatches([batch(0, 9, 0, 2)], [batch(3, 12, 4, 1)], -1), [
    batch(0, 9, 0, 2),
    batch(10, 12, 4, 1),
  ])
  t.strictSame(combineBatches([batch(0, 4)], [batch(5, 9)], -1), [batch(0, 9)])
})

t.test('offsets before the start offset are dropped', async (t) => {
  t.strictSame(combineBatches([batch(0, 4), batch(5, 9, 2)], [], 7), [batch(7, 9, 2)])
  t.strictSame(combineBatches([batch(0, 4)], [], 5), [])
})

t.test('a range that ends before it starts is empty', async (t) => {
  t.strictSame(combineBatches([batch(5, 10), batch(7, 3, 2)], [batch(4, 10)], -1), [batch(4, 10)])
})

t.test('each offset gets its highest delivery count and state', async (t) => {
  const random = seededRandom(17)
  const randomInt = (limit: number) => Math.floor(random.fraction() * limit)
  const randomBatches = () =>
    Array.from({ length: randomInt(8) }, () => {
      const first = randomInt(40)
      return batch(first, first + randomInt(12), [0, 2, 4][randomInt(3)], 1 + randomInt(3))
    })
  const highest = (batches: readonly ShareStateBatch[], offset: number) =>
    Math.max(
      -1,
      ...batches
        .filter(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset)
        .map(({ deliveryCount, deliveryState }) => 10 * deliveryCount + deliveryState),
    )
  const mismatches: unknown[] = []
  for (let round = 0; round < 2000; round++) {
    const [known, changed, start] = [randomBatches(), randomBatches(), randomInt(20) - 1]
    const combined = combineBatches(known, changed, start)
    const isInOrder = combined.every(
      ({ firstOffset }, index) => index === 0 || firstOffset > combined[index - 1]!.lastOffset,
    )
    if (!isInOrder) mismatches.push({ known, changed, start, combined })
    for (let offset = 0; offset < 60; offset++) {
      const expected = offset < start ? -1 : highest([...known, ...changed], offset)
      if (highest(combined, offset) !== expected) mismatches.push({ known, changed, start, offset })
    }
  }
  t.strictSame(mismatches, [])
})
