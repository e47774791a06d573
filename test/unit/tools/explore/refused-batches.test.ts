import { t } from '#tap'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import type { ProduceRequest } from '../../../../src/protocol/schema/produce.ts'
import { RefusedBatches } from '../../../../src/tools/explore/disturbances/refused-batches.ts'

function produce(baseSequence: number, producerId = 7): ProduceRequest {
  const records = buildBatch({ records: [{}], producerId, producerEpoch: 0, baseSequence })
  const topicData = [{ name: 'orders', topicId: '', partitionData: [{ index: 0, records }] }]
  return { transactionalId: null, acks: -1, timeoutMs: 0, topicData }
}

t.test("no batch overtakes an idempotent producer's first one", async (t) => {
  let nowMs = 0
  const refused = new RefusedBatches(() => nowMs)
  refused.add(produce(0))
  refused.add(produce(0, -1))
  t.equal(refused.isOvertakenBy(produce(1)), true)
  t.equal(refused.isOvertakenBy(produce(1, 8)), false, 'another producer')
  t.equal(refused.isOvertakenBy(produce(1, -1)), false, 'a producer without idempotence')
  t.equal(refused.isOvertakenBy(produce(0)), false, 'the retry')
  t.equal(refused.isOvertakenBy(produce(1)), false, 'after the retry')

  refused.add(produce(0))
  nowMs += 60_000
  t.equal(refused.isOvertakenBy(produce(1)), false, 'the producer has given up')
})
