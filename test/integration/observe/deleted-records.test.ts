// Kafka Streams and retention can delete records between a query of the offsets and the read that follows it.
import t, { type Test } from 'tap'
import { Admin } from '../../../src/admin/admin.js'
import {
  AbortedPartitions,
  countRecords,
  topicStates,
} from '../../../src/observe/diagnosis/topic-state.js'
import { lagAt } from '../../../src/observe/inspect/lag.js'
import { readRecords } from '../../../src/observe/inspect/records.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { startKafka } from '../../support/client/kafka-fixture.js'

/** Returns the state of a partition with three records, from before `count` of them were deleted. */
async function staleState(t: Test, count: number) {
  const records = ['a', 'b', 'c'].map((value) => ({ value }))
  const { kafka } = await startKafka(t, { seed: { topics: { orders: { records } } } })
  const { brokers } = kafka
  const state = (await topicStates(brokers)).get('orders')![0]!
  await new Admin(() => brokers).deleteRecords('orders', 0, count)
  return { brokers, state }
}

for (const count of [1, 3]) {
  t.test(`diagnoses continue after ${count} of 3 records were deleted`, async (t) => {
    const { brokers, state } = await staleState(t, count)
    t.equal(await new AbortedPartitions().has(brokers, state), false)
    t.equal(await countRecords(brokers, [state]), 3 - count)
    t.equal((await lagAt(brokers, { ...state, offset: 0 }, state)) > 0, count < 3)
  })
}

t.test('an incomplete read of the data, and an offset beyond the log, still fail', async (t) => {
  const { brokers, state } = await staleState(t, 1)
  const outOfRange = { code: ErrorCode.OFFSET_OUT_OF_RANGE }
  const leader = brokers.leader('orders', 0)
  await t.rejects(
    readRecords(leader, { ...state, endOffset: 3 }, () => true),
    outOfRange,
  )
  await t.rejects(
    lagAt(brokers, { ...state, offset: 8 }, { ...state, highWatermark: 9 }),
    outOfRange,
  )
})
