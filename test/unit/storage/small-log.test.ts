import fs from 'node:fs'
import { t } from '#tap'
import { absolutePath } from '../../../src/env/disk/absolute-path.ts'
import { NodeDisk } from '../../../src/env/disk/node-disk.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { completed } from '../../../src/util/completed.ts'
import { SimulatedMachine } from '../../support/storage/simulated-machine.ts'
import {
  append,
  batchOf,
  logConfig,
  managerOptions,
  START_MS,
  startManager,
  TOPIC_ID,
} from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const OPTIONS = { topicId: TOPIC_ID, config: logConfig() }
const PARTITIONS = 10

t.test('a shutdown syncs only the records of the small logs that changed', async (t) => {
  const directories = [absolutePath(temporaryDirectory(t))]
  const spies = (['fsync', 'fsyncSync', 'fdatasync', 'fdatasyncSync'] as const).map((name) =>
    t.capture(fs, name, fs[name] as (...args: unknown[]) => unknown),
  )
  const takeSyncCount = (): number => spies.reduce((sum, spy) => sum + spy.args().length, 0)
  const syncsAfterWriting = async (partitions: number): Promise<number> => {
    const manager = await startManager(managerOptions({ disk: new NodeDisk(), directories }))
    for (let partition = 0; partition < partitions; partition++) {
      await append(manager.getOrCreateLog({ topic: 'orders', partition }, OPTIONS), batchOf(['v']))
    }
    takeSyncCount()
    await manager.close()
    return takeSyncCount()
  }
  await syncsAfterWriting(PARTITIONS)
  t.equal(await syncsAfterWriting(0), 2, 'the clean shutdown marker and its directory')
  const forOne = await syncsAfterWriting(1)
  t.equal(await syncsAfterWriting(PARTITIONS), forOne + PARTITIONS - 1)
})

t.test('a small log keeps its timestamps and epochs if power fails after a shutdown', async (t) => {
  const failures: string[] = []
  for (let seed = 1; seed <= 60; seed++) {
    const machine = new SimulatedMachine(seededRandom(seed))
    const boot = async () => {
      const { manager } = await machine.boot({})
      return { manager, log: manager.getOrCreateLog({ topic: 'orders', partition: 0 }, OPTIONS) }
    }
    for (const epoch of [3, 5]) {
      const { manager, log } = await boot()
      const batch = batchOf(Array(12).fill('v'), { timestamp: START_MS + epoch })
      await machine.finish(append(log, batch, epoch))
      await machine.finish(manager.close())
      if (machine.random.int(2) === 0) machine.kill()
    }
    // Later startups trust the files of a rolled segment.
    if (seed % 2 === 0) {
      const { log } = await boot()
      log.roll()
      await machine.finish(completed((done) => log.flush(done)))
      await machine.wait(120_000)
    }
    const { log } = await boot()
    const max = await machine.finish(log.offsetForMaxTimestamp())
    const found = [max?.timestamp, log.endOffsetForEpoch(3).endOffset, log.latestEpoch]
    if (`${found}` !== `${[START_MS + 5, 12, 5]}`) failures.push(`seed ${seed}: ${found}`)
  }
  t.strictSame(failures, [])
})
