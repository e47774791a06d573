// Kafka Streams and retention can delete records between a query of the offsets and the read that follows it.

import { type Test, t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import { lagAt, lagsAt } from '../../../../src/tools/admin/inspect/lag.ts'
import { TopicRecords } from '../../../../src/tools/admin/inspect/topic-records.ts'
import { partitionViews } from '../../../../src/tools/admin/partitions.ts'
import {
  AbortedPartitions,
  countRecords,
  topicStates,
} from '../../../../src/tools/diagnostics/diagnosis/evidence/topic-state.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'

/** Returns the state of a partition with three records, from before `count` of them were deleted. */
async function staleState(t: Test, count: number) {
  const records = ['a', 'b', 'c'].map((value) => ({ value }))
  const { kafka } = await startKafka(t, { seed: { topics: { orders: { records } } } })
  const { brokers } = kafka
  const state = (await topicStates(brokers)).get('orders')![0]!
  const views = (await partitionViews(brokers)).get('orders')!
  await new Admin(() => brokers).deleteRecords('orders', 0, count)
  return { brokers, state, views }
}

for (const count of [1, 3]) {
  t.test(`diagnoses continue after ${count} of 3 records were deleted`, async (t) => {
    const { brokers, state } = await staleState(t, count)
    t.equal(await new AbortedPartitions().has(brokers, state), false)
    t.equal(await countRecords(brokers, [state]), 3 - count)
    t.equal((await lagAt(brokers, { place: state, offset: 0 })) > 0, count < 3)
  })

  t.test(
    `records() and count() return what remains after ${count} of 3 were deleted`,
    async (t) => {
      const { brokers, views } = await staleState(t, count)
      const source = { name: 'orders', partitions: () => views }
      const topic = new TopicRecords(source, () => brokers, brokers.clock)
      const values = (await topic.all()).map(({ value }) => value)
      t.strictSame(values, ['a', 'b', 'c'].slice(count))
      t.equal(await topic.count(), 3 - count)
    },
  )
}

t.test('an offset beyond the log fails only a complete search', async (t) => {
  const { brokers, state } = await staleState(t, 1)
  const outOfRange = { code: ErrorCode.OFFSET_OUT_OF_RANGE }
  const position = { place: { ...state, highWatermark: 9 }, offset: 8 }
  await t.rejects(lagAt(brokers, position), outOfRange)
  t.equal((await lagsAt(brokers, [position], 'bounded')).get(position), 1)
})
