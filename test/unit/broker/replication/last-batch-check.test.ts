import { t } from '#tap'
import { hasOtherLastBatch } from '../../../../src/broker/replication/last-batch-check.ts'
import { setPartitionLeaderEpoch } from '../../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import { completed } from '../../../../src/util/completed.ts'
import {
  logConfig,
  managerOptions,
  START_MS,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'

function tombstone(
  fields: { timestamp?: number; deleteHorizonMs?: number; producerId?: number } = {},
): Buffer {
  const records = [{ key: Buffer.from('key'), value: null }]
  const batch = buildBatch({ records, timestamp: START_MS, ...fields })
  setPartitionLeaderEpoch(batch, 0, 0)
  return batch
}

t.test('a delete horizon in the last batch is no divergence under any policy', async (t) => {
  for (const compact of [true, false]) {
    const manager = await startManager(managerOptions())
    t.teardown(() => manager.close())
    const options = { topicId: TOPIC_ID, config: logConfig({ compact }) }
    const log = manager.getOrCreateLog({ topic: 'pets', partition: 0 }, options)
    await completed((done) => log.appendAsFollower(tombstone(), done))
    t.equal(await hasOtherLastBatch(log, tombstone()), false)
    t.equal(await hasOtherLastBatch(log, tombstone({ deleteHorizonMs: START_MS + 1000 })), false)
    t.equal(await hasOtherLastBatch(log, tombstone({ producerId: 7 })), !compact)
    t.equal(await hasOtherLastBatch(log, tombstone({ timestamp: START_MS + 1 })), true)
  }
})
