import { t } from '#tap'
import { LogBytes } from '../../../../src/broker/partition.ts'

t.test('bytes are committed with the high watermark', async (t) => {
  const bytes = new LogBytes()
  for (const [endOffset, size] of [
    [3, 100],
    [5, 50],
    [6, 10],
  ] as const) {
    bytes.append(endOffset, size)
  }
  t.equal(bytes.appended, 160)
  const committedAt = (highWatermark: number) => {
    bytes.commit(highWatermark)
    return bytes.committed
  }
  t.strictSame([2, 3, 4, 6, 6].map(committedAt), [0, 100, 100, 160, 160])
})

t.test('pending entries are bounded, and their bytes are still counted', async (t) => {
  const bytes = new LogBytes()
  for (let offset = 1; offset <= 5000; offset++) bytes.append(offset, 1)
  bytes.commit(2000)
  t.equal(bytes.committed, 999)
  bytes.commit(5000)
  t.equal(bytes.committed, 5000)
})
