import { t } from '#tap'
import { PartitionCoordinatorLog } from '../../../src/broker/partition-coordinator-log.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { DataPlane, NODE_ID } from '../../support/broker/data-plane-fixture.ts'
import { batchOf } from '../../support/storage/storage-fixture.ts'

t.test(
  'with too few in-sync replicas, group writes succeed and transaction writes fail',
  async (t) => {
    const plane = await DataPlane.start(t)
    plane.registerOther(2, 9192)
    const configs = { 'min.insync.replicas': '2' }
    const topicId = plane.createTopic('pets', 1, configs, NODE_ID, [NODE_ID, 2])
    plane.electLeader(topicId, 0, NODE_ID, [NODE_ID, 2], [NODE_ID])
    const partition = plane.replicas.partition('pets', 0)
    const logOf = (acks: number) =>
      new PartitionCoordinatorLog(partition, acks, plane.partitionsToTxn)
    const refused = { code: ErrorCode.NOT_ENOUGH_REPLICAS }
    t.throws(() => logOf(-1).append(batchOf(['a']), () => {}), refused)
    const log = logOf(1)
    const error = await new Promise((resolve) => {
      t.equal(log.append(batchOf(['a']), resolve), 1)
    })
    t.equal(error, null)
    t.equal(log.highWatermark, 0, 'the record is not committed')
  },
)
