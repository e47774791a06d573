import { t } from '#tap'
import { RecordState, Run } from '../../../../src/broker/share/run-list.ts'
import { ShareHistory } from '../../../../src/tools/diagnostics/share-history.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const { ACKNOWLEDGED, ARCHIVED } = RecordState
const id = (partition: number) => ({ topic: 'orders', topicId: 'id', partition })
const one = (offset: number, state: RecordState = offset % 2 ? ACKNOWLEDGED : ARCHIVED) =>
  new Run(offset, offset, state, 1)

t.test('records with the same outcome form one range until they are redelivered', async (t) => {
  const history = new ShareHistory()
  for (let offset = 0; offset < 5; offset++) history.add('group', id(0), one(offset, ACKNOWLEDGED))
  assertMatch(t, history.of('group', id(0)), [
    { firstOffset: 0, lastOffset: 4, state: ACKNOWLEDGED },
  ])
  history.add('group', id(0), one(2, ARCHIVED))
  const ranges = history.of('group', id(0)).map((run) => [run.firstOffset, run.lastOffset])
  t.strictSame(ranges, [
    [0, 1],
    [2, 2],
  ])
  t.strictSame(history.of('other', id(0)), [])
})

t.test('the history of inactive partitions is evicted first', async (t) => {
  const history = new ShareHistory()
  for (let offset = 0; offset < 60_000; offset++) {
    history.add('group', id(0), one(offset))
    if (offset < 10) history.add('group', id(1), one(offset))
  }
  for (let offset = 0; offset < 60_000; offset++) history.add('group', id(2), one(offset))
  const counts = [0, 1, 2].map((partition) => history.of('group', id(partition)).length)
  t.strictSame(counts, [0, 0, 60_000])
  t.strictSame(
    [0, 1, 2].map((partition) => history.hasEvicted('group', id(partition))),
    [true, true, false],
  )
  for (let offset = 60_000; offset < 110_000; offset++) history.add('group', id(2), one(offset))
  const left = history.of('group', id(2))
  t.ok(left.length >= 50_000 && left.length < 100_000, 'the only remaining history is halved')
  t.equal(left.at(-1)?.lastOffset, 109_999)
  t.ok(history.hasEvicted('group', id(2)))
  history.clear()
  t.notOk(history.hasEvicted('group', id(2)))
})
