import { t } from '#tap'
import { type Disk, DiskError } from '../../../src/env/disk/disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import { completed } from '../../../src/util/completed.ts'
import {
  append,
  batchOf,
  logConfig,
  MEGABYTE,
  managerOptions,
  startManager,
  TOPIC_ID,
  valuesOf,
} from '../../support/storage/storage-fixture.ts'

const ORDERS = { topic: 'orders', partition: 0 }
const PATH = '/data/orders-0'

async function open(options = managerOptions()) {
  const manager = await startManager(options)
  const log = manager.getOrCreateLog(ORDERS, { topicId: TOPIC_ID, config: logConfig() })
  return { options, disk: options.disk, manager, log }
}

function copyDirectory(disk: Disk, from: string, to: string): void {
  disk.remove(to)
  disk.makeDirectory(to)
  for (const { name } of disk.list(from)!)
    disk.writeFile(`${to}/${name}`, disk.readFile(`${from}/${name}`)!)
}

for (const isOlder of [true, false]) {
  t.test(
    `${isOlder ? 'an older' : 'a current'} copy of an open log is recovered after a clean shutdown`,
    async (t) => {
      const first = await open()
      for (const value of ['a', 'b']) await append(first.log, batchOf([value.repeat(5000)]))
      await first.manager.close()
      const { options, disk, manager, log } = await open(first.options)
      await append(log, batchOf(['c']), 1)
      copyDirectory(disk, PATH, '/backup')
      if (isOlder) await append(log, batchOf(['d']), 1)
      await manager.close()
      copyDirectory(disk, '/backup', PATH)
      t.strictSame((await open(options)).log.endOffsetForEpoch(1), { leaderEpoch: 1, endOffset: 3 })
    },
  )
}

t.test('a stray copy has exactly the batches that the truncation removes', async (t) => {
  const { disk, log } = await open()
  const batches = [...'abcdefg'].map((value) => batchOf([value.repeat(0.7 * MEGABYTE)]))
  for (const [index, batch] of batches.entries()) {
    if (index === 1 || index === 5) log.roll()
    await append(log, batch)
  }
  const copied = new Promise<string>((resolve) => log.copyToStrayLog(2, resolve))
  await completed((done) => log.truncateTo(2, done))
  const stray = await copied
  const names = disk.list(stray)!.map(({ name }) => name)
  const segments = names.filter((name) => name.endsWith('.log')).sort()
  const bytes = Buffer.concat(segments.map((name) => disk.readFile(`${stray}/${name}`)!))
  t.ok(bytes.equals(Buffer.concat(batches.slice(2))))
  t.equal(log.logEndOffset, 2)
})

t.test('a log is not truncated if its stray copy fails', async (t) => {
  const { options, disk, manager, log } = await open()
  await append(log, batchOf(['a']))
  const rename = t.capture(disk, 'rename', () => {
    throw new DiskError('ENOSPC', 'No space left on device')
  })
  log.copyToStrayLog(0, () => t.fail('a failed copy is reported as kept'))
  await t.rejects(
    completed((done) => log.truncateTo(0, done)),
    { code: ErrorCode.KAFKA_STORAGE_ERROR },
  )
  rename.restore()
  await manager.close()
  t.strictSame(await valuesOf((await open(options)).log), ['a'])
  t.strictSame(
    disk.list('/data')!.filter(({ name }) => name.startsWith('orders-0.')),
    [],
  )
})

t.test(
  'an empty log has no segment until its first append, and its directory is deleted with it',
  async (t) => {
    const first = await open()
    first.manager.createDirectory(first.log)
    await first.manager.close()
    const { disk, manager } = await open(first.options)
    t.strictSame(disk.list(PATH), [{ name: 'partition.metadata', isDirectory: false }])
    manager.deleteLog(ORDERS.topic, ORDERS.partition)
    await manager.close()
    t.equal(disk.stat(PATH), undefined)
  },
)

t.test('a copy of a truncated log does not keep the index of its former records', async (t) => {
  const fill = async ({ log }: Awaited<ReturnType<typeof open>>) => {
    for (const value of 'abc') await append(log, batchOf([value.repeat(5000)]))
  }
  const first = await open()
  await fill(first)
  await first.manager.close()
  first.disk.writeFile(`${PATH}/${'0'.repeat(20)}.log`, Buffer.alloc(0))
  await t.resolves(fill(await open(first.options)))
})

t.test('only a log that the broker has not removed itself counts as deleted', async (t) => {
  const first = await open()
  await append(first.log, batchOf(['a']))
  await first.manager.close()
  const { options, disk, manager, log } = await open(first.options)
  manager.deleteLog(log.topic, log.partition)
  const recreated = manager.getOrCreateLog(log, { topicId: log.topicId!, config: log.config })
  t.equal(disk.stat(log.directory), undefined)
  t.equal(manager.takeInventory().deleted.size, 0, 'before the next checkpoint')

  await append(recreated, batchOf(['b']))
  await manager.close()
  disk.remove(recreated.directory)
  const restarted = await openLogManager(options)
  t.strictSame([...restarted.takeInventory().deleted.keys()], ['orders-0'])
})

t.test(
  'the deletion of a copied log is detected before the first periodic checkpoint',
  async (t) => {
    const { options, disk, manager, log } = await open()
    await append(log, batchOf(['a']))
    await manager.close()
    disk.remove('/data/replication-offset-checkpoint')
    const restarted = await startManager(options)
    disk.remove(PATH)
    t.strictSame([...restarted.takeInventory().deleted.keys()], ['orders-0'])
  },
)

t.test('the warning about a stray log gives its reason, size and remedies', async (t) => {
  const { options, manager, log } = await open()
  const batch = batchOf(['a'])
  await append(log, batch)
  await manager.close()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => warnings.push(text) }
  const restarted = await openLogManager({ ...options, logger })
  await restarted.start(() => undefined)
  t.match(`${warnings}`, new RegExp(`because the metadata does not assign.* ${batch.length} bytes`))
  t.match(`${warnings}`, /delete its directory.*samsa decode \/data\/orders-0\.\w+-stray$/)
})
