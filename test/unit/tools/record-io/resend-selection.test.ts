import { t } from '#tap'
import { ResendSelection } from '../../../../src/tools/record-io/write/resend-selection.ts'

const LIMIT = /exceeds the limit of 100000 records or 256 MiB/
const recordOf = (value: Buffer | null) => ({ key: null, value, headers: [] })

t.test('a selection holds 100,000 records, and rejects another', async (t) => {
  const records = new ResendSelection('dead-letters')
  for (let offset = 0; offset < 100_000; offset++) records.add(0, offset, recordOf(null))
  t.throws(() => records.add(0, 100_000, recordOf(null)), LIMIT)
  t.equal(records.count, 100_000)
})

t.test('the size limit applies to the sum of the records', async (t) => {
  const records = new ResendSelection('dead-letters')
  records.add(0, 0, recordOf(Buffer.alloc(2 * 2 ** 20)))
  t.throws(() => records.add(0, 1, recordOf(Buffer.allocUnsafe(255 * 2 ** 20))), LIMIT)
  t.equal(records.count, 1)
})
