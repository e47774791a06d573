import { t } from '#tap'
import { hasMissingReplicas } from '../../../src/broker/log-placement.ts'
import { DiskError } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { DirectoryId } from '../../../src/metadata/partition-record.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { isAnyFormatted } from '../../../src/storage/directories/meta-properties.ts'
import { DataPlane } from '../../support/broker/data-plane-fixture.ts'

const OTHER_DIRECTORY = 'EAAAAAAAQACAAAAAAAAAAQ'

class PartlyFailedDisk extends MemoryDisk {
  override stat(path: string) {
    if (path.startsWith('/failed')) throw new DiskError('EIO', 'I/O error')
    return super.stat(path)
  }
}

t.test('with a directory that is offline at startup', async (t) => {
  const disk = new PartlyFailedDisk(1024 * 1024)
  const plane = await DataPlane.start(t, {}, disk, ['/a', '/failed'])
  const reported: string[] = []
  plane.onPlaced = ({ directoryId }) => reported.push(directoryId)
  // The first update is the metadata at startup.
  plane.createTopic('old')
  plane.createTopic('new')
  t.strictSame(reported, [DirectoryId.LOST, plane.logs.directories[0]!.directoryId])
  t.throws(
    () => plane.partition('old'),
    { code: ErrorCode.KAFKA_STORAGE_ERROR },
    'an unassigned replica is not recreated',
  )
  t.ok(isAnyFormatted(disk, ['/failed', '/a']), 'the other directory identifies the cluster')
  t.throws(() => isAnyFormatted(disk, ['/failed', '/empty']), { code: 'EIO' })
})

t.test(
  'a replica that is assigned to an unknown directory is missing, and is reported again',
  async (t) => {
    const plane = await DataPlane.start(t)
    const reported: string[] = []
    plane.onPlaced = ({ directoryId }) => reported.push(directoryId)
    const directories = [OTHER_DIRECTORY]
    plane.changePartition(plane.createTopic('remote', 1, {}, 2), 0, { directories })
    const topicId = plane.createTopic('local')
    t.notOk(hasMissingReplicas(plane.metadata, plane.logs))
    for (const state of ['unopened', 'open']) {
      plane.changePartition(topicId, 0, { directories })
      t.strictSame(reported.splice(0), [plane.logs.directories[0]!.directoryId], state)
    }
    t.ok(hasMissingReplicas(plane.metadata, plane.logs))
  },
)
