import { join } from 'node:path'
import { t } from '#tap'
import type { Disk } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { openLogManager } from '../../../../src/storage/directories/disk-log-manager.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  append,
  batchOf,
  errorOf,
  logConfig,
  ManualClock,
  MEGABYTE,
  managerOptions,
  manualClocks,
  namesIn,
  startManager,
  TOPIC_ID,
  valuesOf,
} from '../../../support/storage/storage-fixture.ts'
import { type Teardown, temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

/** A disk and an absent directory on it. */
interface Backend {
  readonly disk: Disk
  readonly root: string
}

const backends: Record<string, (t: Teardown) => Backend> = {
  memory: () => ({ disk: new MemoryDisk(64 * MEGABYTE), root: '/data' }),
  files: (t) => {
    const path = temporaryDirectory(t)
    return { disk: new NodeDisk(), root: join(path, 'data') }
  },
}

const config = logConfig({ segmentBytes: 2000 })
const id = { topic: 'pets', partition: 3 }

for (const [name, createBackend] of Object.entries(backends)) {
  t.test(`a directory on ${name}`, async (t) => {
    t.test('is formatted if absent, and then belongs to its node', async (t) => {
      const { disk, root } = createBackend(t)
      const options = managerOptions({ disk, directories: [root] })
      const first = await startManager(options)
      t.match(first.clusterId, /^[\w-]{22}$/)
      t.match(first.directories[0]!.directoryId, /^[\w-]{22}$/)
      await first.close()
      const properties = disk.readFile(`${root}/meta.properties`)!.toString()
      t.match(properties, new RegExp(`^cluster\\.id=${first.clusterId}$`, 'm'))
      t.match(properties, /^node\.id=1$/m)
      t.match(properties, /^version=1$/m)
      const again = await startManager(options)
      t.equal(again.clusterId, first.clusterId)
      t.equal(again.directories[0]!.directoryId, first.directories[0]!.directoryId)
      await again.close()
      const otherNode = await errorOf(() => openLogManager({ ...options, nodeId: 2 }))
      t.match(otherNode.message, /belongs to node 1, but this is node 2/)
      const otherCluster = await errorOf(() => openLogManager({ ...options, clusterId: 'other' }))
      t.match(
        otherCluster.message,
        /belongs to the cluster [\w-]{22}, but this node belongs to other/,
      )
      await (await openLogManager(options)).close()
    })

    t.test('is locked until it is closed', async (t) => {
      const { disk, root } = createBackend(t)
      const options = managerOptions({ disk, directories: [root] })
      const holder = await openLogManager(options)
      t.match((await errorOf(() => openLogManager(options))).message, /in use by another/)
      await holder.close()
      await (await openLogManager(options)).close()
    })

    t.test('creates no files for a partition until its first append', async (t) => {
      const { disk, root } = createBackend(t)
      const manager = await startManager(managerOptions({ disk, directories: [root] }))
      const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
      t.equal(manager.log('pets', 3), log)
      t.equal(disk.stat(`${root}/pets-3`), undefined)
      await append(log, batchOf(['cat']))
      await until(() => disk.stat(`${root}/pets-3/partition.metadata`))
      t.strictSame(namesIn(disk, `${root}/pets-3`), [
        '00000000000000000000.log',
        'partition.metadata',
      ])
      await manager.close()
    })

    t.test('has all logs after a clean shutdown and after a crash', async (t) => {
      const { disk, root } = createBackend(t)
      const options = managerOptions({ disk, directories: [root] })
      const first = await startManager(options)
      const log = first.getOrCreateLog(id, { topicId: TOPIC_ID, config })
      const values = Array.from({ length: 50 }, (_, i) => `${i}`.padEnd(100, '.'))
      for (const value of values) await append(log, batchOf([value]), 4)
      log.updateHighWatermark(50)
      log.advanceLogStartOffset(7)
      t.ok(log.segmentCount > 2)
      await first.close(123)
      t.strictSame(JSON.parse(disk.readFile(`${root}/.kafka_cleanshutdown`)!.toString()), {
        version: 0,
        brokerEpoch: 123,
      })
      const checkpoint = (file: string) => disk.readFile(`${root}/${file}`)!.toString()
      t.equal(checkpoint('recovery-point-offset-checkpoint'), '0\n1\npets 3 50\n')
      t.equal(checkpoint('log-start-offset-checkpoint'), '0\n1\npets 3 7\n')
      t.equal(checkpoint('replication-offset-checkpoint'), '0\n1\npets 3 50\n')

      const second = await openLogManager(options)
      t.equal(second.previousBrokerEpoch, 123)
      await second.start()
      t.equal(disk.stat(`${root}/.kafka_cleanshutdown`), undefined)
      const clean = second.log('pets', 3)!
      t.match(clean, { logStartOffset: 7, logEndOffset: 50, highWatermark: 50, latestEpoch: 4 })
      t.equal(clean.topicId, TOPIC_ID)
      t.strictSame(await valuesOf(clean), values.slice(7))
      await append(clean, batchOf(['last']), 5)
      const directoryId = second.directories[0]!.directoryId
      await second.close()

      // Simulate a crash: no clean shutdown marker, a stale checkpoint and an incomplete last
      // batch.
      disk.remove(`${root}/.kafka_cleanshutdown`)
      disk.writeFile(`${root}/recovery-point-offset-checkpoint`, Buffer.from('0\n0\n'))
      const active = namesIn(disk, `${root}/pets-3`)
        .filter((n) => n.endsWith('.log'))
        .at(-1)!
      const file = disk.open(`${root}/pets-3/${active}`)
      const torn = batchOf(['torn']).subarray(0, 40)
      await new Promise<void>((resolve) => file.write([torn], file.length, () => resolve()))
      file.close()
      const third = await startManager(options)
      t.equal(third.previousBrokerEpoch, -1)
      t.equal(third.directories[0]!.directoryId, directoryId)
      const recovered = third.log('pets', 3)!
      t.match(recovered, { logStartOffset: 7, logEndOffset: 51, latestEpoch: 5 })
      t.strictSame(await valuesOf(recovered), [...values.slice(7), 'last'])
      await third.close()
    })

    t.test('retains a deleted log for file.delete.delay.ms', async (t) => {
      const { disk, root } = createBackend(t)
      const clock = new ManualClock()
      const options = managerOptions({ disk, directories: [root], clocks: manualClocks(clock) })
      const manager = await startManager(options)
      const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
      await append(log, batchOf(['cat']))
      const lost = errorOf(() => append(log, batchOf(['too late'])))
      manager.deleteLog('pets', 3)
      t.equal((await lost).code, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      t.equal(manager.log('pets', 3), undefined)
      const directories = () => namesIn(disk, root).filter((name) => name.startsWith('pets'))
      assertMatch(t, directories(), [/^pets-3\.\w{32}-delete$/])
      const next = manager.getOrCreateLog(id, { topicId: TOPIC_ID.replace('c', 'd'), config })
      await append(next, batchOf(['dog']))
      clock.advance(59_999)
      t.equal(directories().length, 2)
      clock.advance(1)
      await until(() => directories().length === 1, 'the deleted log to be gone')
      t.strictSame(directories(), ['pets-3'])
      t.strictSame(await valuesOf(next), ['dog'])
      manager.deleteLog('pets', 3)
      await manager.close()
      assertMatch(t, directories(), [/-delete$/])
      await (await startManager(options)).close()
      t.strictSame(directories(), [])
    })

    t.test(
      'removes many deleted logs incrementally, and conflicting ones immediately',
      async (t) => {
        const { disk, root } = createBackend(t)
        const manager = await startManager(managerOptions({ disk, directories: [root] }))
        const partitions = Array.from({ length: 30 }, (_, partition) => partition)
        const logOf = (partition: number, topicId: string) =>
          manager.getOrCreateLog({ topic: 'pets', partition }, { topicId, config })
        for (const partition of partitions)
          await append(logOf(partition, TOPIC_ID), batchOf(['cat']))
        for (const partition of partitions) manager.deleteLog('pets', partition)
        const left = () => namesIn(disk, root).filter((name) => /^pets-\d+$/.test(name))
        t.ok(left().length > 20, 'the deletion yields to other tasks')
        const next = logOf(29, TOPIC_ID.replace('c', 'd'))
        await append(next, batchOf(['dog']))
        t.strictSame(await valuesOf(next), ['dog'])
        await manager.close()
        t.strictSame(left(), ['pets-29'])
      },
    )
  })
}
