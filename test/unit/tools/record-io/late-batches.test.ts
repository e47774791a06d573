import { t } from '#tap'
import { Fence } from '../../../../src/tools/record-io/write/late-batches.ts'

const producer = { producerId: 7, producerEpoch: 0 }
const attempt = { topic: 't', partition: 0, producer, sequence: 10, timestamp: 0, places: '' }

t.test('a row takes the place of a late single row only if it is the same row', async (t) => {
  const batches = [
    [1, 'first', '0:5'],
    [3, 'second'],
  ] as const
  const same = new Fence([{ ...attempt, batches }])
  t.strictSame(
    ['0:5', '1:8', '1:9'].map((id) => same.claim(id)?.baseSequence),
    [10, 11, undefined],
  )
  same.onAcknowledged()
  t.strictSame(same.open, [{ ...attempt, sequence: 11, batches: [[3, 'second']] }])

  const other = new Fence([{ ...attempt, batches }])
  t.strictSame([other.claim('1:8'), other.claim('0:5'), other.open], [undefined, undefined, []])
})
