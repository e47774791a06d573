import { t } from '#tap'
import { DiskError } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import type { LogManagerOptions } from '../../../src/storage/directories/log-manager.ts'
import { assertMatch, containing } from '../../support/assert-match.ts'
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
} from '../../support/storage/storage-fixture.ts'

const config = logConfig({ segmentBytes: 500 })
const created = { topicId: TOPIC_ID, config }
const pets = (partition: number) => ({ topic: 'pets', partition })

/** A disk that returns EIO for the operations that `fails` selects. */
class FailingDisk extends MemoryDisk {
  fails: (operation: string, path: string) => boolean = () => false
  readonly opened: string[] = []

  #check(operation: string, path: string): void {
    if (this.fails(operation, path)) throw new DiskError('EIO', `${operation} ${path}: I/O error`)
  }
  override makeDirectory(path: string): void {
    this.#check('makeDirectory', path)
    super.makeDirectory(path)
  }
  override readFile(path: string) {
    this.#check('readFile', path)
    return super.readFile(path)
  }
  override list(path: string) {
    this.#check('list', path)
    return super.list(path)
  }
  override replaceFile(...args: Parameters<MemoryDisk['replaceFile']>): void {
    const [path, , done] = args
    if (this.fails('replaceFile', path)) done(new DiskError('EIO', `${path}: I/O error`))
    else super.replaceFile(...args)
  }
  override open(...args: Parameters<MemoryDisk['open']>) {
    this.opened.push(args[0])
    return super.open(...args)
  }
}

function optionsWith(changes: Partial<LogManagerOptions> = {}) {
  const disk = new FailingDisk(64 * MEGABYTE)
  return { disk, options: managerOptions({ disk, ...changes }) }
}

t.test('a foreign directory is rejected and left unchanged', async (t) => {
  const { disk, options } = optionsWith()
  disk.makeDirectory('/data')
  disk.writeFile('/data/thesis.tex', Buffer.from('ten years of work'))
  const rejection = await errorOf(() => openLogManager(options))
  t.match(
    rejection.message,
    /contains thesis.tex but no meta.properties, so it is not a data directory/,
  )
  t.strictSame(namesIn(disk, '/data'), ['thesis.tex'])
  disk.remove('/data/thesis.tex')
  disk.makeDirectory('/data/lost+found')
  disk.writeFile('/data/.gitkeep', Buffer.alloc(0))
  disk.writeFile('/data/meta.properties.tmp', Buffer.from('half'))
  await (await startManager(options)).close()
  t.ok(disk.stat('/data/meta.properties'))
})

t.test('a directory of a broker in ZooKeeper mode is rejected before it is locked', async (t) => {
  const { disk, options } = optionsWith({ directories: ['/data'] })
  disk.makeDirectory('/data')
  disk.writeFile('/data/meta.properties', Buffer.from('version=0\nbroker.id=1\ncluster.id=x\n'))
  disk.lock = () => Promise.reject(new Error('locked'))
  const { message } = await errorOf(() => openLogManager(options))
  t.match(message, /ZooKeeper mode.*Start with an empty directory/)
  t.strictSame(namesIn(disk, '/data'), ['meta.properties'])
})

t.test('meta.properties is validated, and no lock remains after a rejection', async (t) => {
  const { disk, options } = optionsWith({ directories: ['/a', '/b'] })
  const content = (fields: string) => Buffer.from(`version=1\n${fields}`)
  disk.makeDirectory('/a')
  disk.makeDirectory('/b')
  disk.writeFile('/a/meta.properties', Buffer.from('version=7\nnode.id=1\ncluster.id=x\n'))
  const openError = async () => (await errorOf(() => openLogManager(options))).message
  t.match(await openError(), /^\/a\/meta.properties has version 7; only version 1 is supported/)
  disk.writeFile('/a/meta.properties', content('node.id=1\ncluster.id=x\n'))
  disk.writeFile('/b/meta.properties', content('node.id=1\ncluster.id=y\n'))
  t.match(await openError(), /^\/b belongs to the cluster y, but this node belongs to x/)
  const same = 'node.id=1\ncluster.id=x\ndirectory.id=eQBNvAxX6qKBprrVVUCtmA\n'
  disk.writeFile('/a/meta.properties', content(same))
  disk.writeFile('/b/meta.properties', content(same))
  t.match(await openError(), /^\/a and \/b have the same directory ID eQBNvAxX6qKBprrVVUCtmA/)
  disk.writeFile('/b/meta.properties', content('node.id=1\ncluster.id=x\n'))
  const manager = await openLogManager(options)
  t.equal(manager.clusterId, 'x')
  t.match(disk.readFile('/b/meta.properties')!.toString(), /^directory.id=[\w-]{22}$/m)
  await manager.close()
  t.match(
    (await errorOf(() => openLogManager({ ...options, directories: ['/a', '/a'] }))).message,
    /contains a duplicate directory/,
  )
})

t.test('new logs go to the directory with the fewest logs, or to the specified one', async (t) => {
  const { disk, options } = optionsWith({ directories: ['/a', '/b', '/c'] })
  const manager = await startManager(options)
  const [a] = manager.directories
  for (let i = 0; i < 4; i++) {
    manager.getOrCreateLog(pets(i), { ...created, directoryId: a!.directoryId })
  }
  for (let i = 4; i < 12; i++) {
    await append(manager.getOrCreateLog(pets(i), created), batchOf([`${i}`]))
  }
  const count = (path: string) =>
    [...manager.logs()].filter((log) => manager.directoryOf(log).path === path).length
  t.strictSame(['/a', '/b', '/c'].map(count), [4, 4, 4])
  const unknown = { ...created, directoryId: 'AAAAAAAAAAAAAAAAAAAAAQ' }
  t.ok(manager.getOrCreateLog(pets(20), unknown))
  await manager.close()
  const again = await startManager(options)
  t.equal([...again.logs()].length, 8)
  for (let i = 4; i < 12; i++) t.strictSame(await valuesOf(again.log('pets', i)!), [`${i}`])
  await again.close()
  // A partition that exists in several directories is ambiguous.
  disk.makeDirectory('/a/pets-4')
  disk.makeDirectory('/b/pets-4')
  disk.makeDirectory('/c/pets-4')
  const twice = await openLogManager(options)
  await t.rejects(
    twice.start(),
    /pets-4 and \/.\/pets-4 are duplicate log directories for one partition/,
  )
  await twice.close()
})

t.test('new logs avoid cordoned directories while there are others', async (t) => {
  const cordoned = new Set(['/a'])
  const { options } = optionsWith({
    directories: ['/a', '/b'],
    isCordoned: (path) => cordoned.has(path),
  })
  const manager = await startManager(options)
  const directoryOf = (partition: number) =>
    manager.directoryOf(manager.getOrCreateLog(pets(partition), created)).path
  t.strictSame([0, 1, 2].map(directoryOf), ['/b', '/b', '/b'])
  cordoned.add('/b')
  t.equal(directoryOf(3), '/a')
  await manager.close()
})

t.test('a log stays bound to its topic id', async (t) => {
  const { disk, options } = optionsWith()
  const manager = await startManager(options)
  const log = manager.getOrCreateLog(pets(0), created)
  await append(log, batchOf(['a']))
  const other = 'TF-LcwAlSwySI-sjCnxBzw'
  const rejection = await errorOf(() => manager.getOrCreateLog(pets(0), { config, topicId: other }))
  t.equal(rejection.code, ErrorCode.INCONSISTENT_TOPIC_ID)
  const changed = logConfig({ retentionMs: 5 })
  t.equal(manager.getOrCreateLog(pets(0), { topicId: TOPIC_ID, config: changed }), log)
  t.equal(log.config, changed)
  await manager.close()
  disk.remove('/data/pets-0/partition.metadata')
  const again = await startManager(options)
  t.equal(again.log('pets', 0)!.topicId, undefined)
  again.getOrCreateLog(pets(0), { topicId: other, config })
  t.match(disk.readFile('/data/pets-0/partition.metadata')!.toString(), containing(other))
  await again.close()
})

t.test('a failed disk', async (t) => {
  t.test('at startup does not affect the other directories', async (t) => {
    const { disk, options } = optionsWith({ directories: ['/a', '/b'] })
    disk.fails = (operation, path) => operation === 'readFile' && path.startsWith('/b')
    const manager = await startManager(options)
    assertMatch(t, manager.directories, [{ offline: false }, { offline: true, path: '/b' }])
    await append(manager.getOrCreateLog(pets(0), created), batchOf(['a']))
    t.ok(disk.stat('/a/pets-0'))
    await manager.close()
    disk.fails = (operation, path) => operation === 'makeDirectory' && path.startsWith('/a')
    t.match((await errorOf(() => openLogManager(options))).message, /^\/a can't be used: .*I\/O/)
  })

  t.test('during loading or checkpointing takes its directory offline once', async (t) => {
    for (const broken of ['list', 'replaceFile']) {
      const clock = new ManualClock()
      const offline: string[] = []
      const { disk, options } = optionsWith({
        directories: ['/a', '/b'],
        clocks: manualClocks(clock),
        onDirectoryOffline: ({ path }, cause) => offline.push(`${path} ${cause.message}`),
      })
      const first = await startManager(options)
      for (const partition of [0, 1]) {
        await append(first.getOrCreateLog(pets(partition), created), batchOf(['x']))
      }
      await first.close()
      disk.fails = (operation, path) => operation === broken && path.startsWith('/b')
      const manager = await startManager(options)
      if (broken === 'replaceFile') {
        await append(manager.log('pets', 1)!, batchOf(['y']))
        manager.log('pets', 1)!.updateHighWatermark(2)
        clock.advance(5000)
        await new Promise((resolve) => setImmediate(resolve))
        t.ok(manager.log('pets', 1)!.offline)
      }
      t.equal(offline.length, 1, broken)
      t.match(offline[0], /^\/b .*I\/O error/)
      t.notOk(manager.log('pets', 0)!.offline)
      clock.advance(120_000)
      await manager.close()
      t.equal(offline.length, 1)
      disk.fails = () => false
      const marked = (path: string) => namesIn(disk, path).includes('.kafka_cleanshutdown')
      // Nothing was written to a directory that could not even be listed.
      t.strictSame([marked('/a'), marked('/b')], [true, false])
    }
  })

  t.test('is reported by lookups', async (t) => {
    const { disk, options } = optionsWith()
    const first = await startManager(options)
    await append(first.getOrCreateLog(pets(0), created), batchOf(['x']))
    first.log('pets', 0)!.roll()
    await first.close()
    const manager = await startManager(options)
    disk.fails = (operation, path) => operation === 'readFile' && path.endsWith('.timeindex')
    const failed = await errorOf(() => manager.log('pets', 0)!.offsetForTimestamp(0))
    t.equal(failed.code, ErrorCode.KAFKA_STORAGE_ERROR)
    await manager.close()
  })

  t.test('under every directory prevents the creation of logs', async (t) => {
    const { disk, options } = optionsWith()
    const manager = await startManager(options)
    disk.fails = () => true
    const log = manager.getOrCreateLog(pets(0), created)
    const failed = await errorOf(() => append(log, batchOf(['x'])))
    t.equal(failed.code, ErrorCode.KAFKA_STORAGE_ERROR)
    const creationError = await errorOf(() => manager.getOrCreateLog(pets(1), created))
    t.equal(creationError.code, ErrorCode.KAFKA_STORAGE_ERROR)
    await manager.close()
  })
})

t.test('checkpoints are written while the broker runs', async (t) => {
  const clock = new ManualClock()
  const { disk, options } = optionsWith({ clocks: manualClocks(clock) })
  const manager = await startManager(options)
  const log = manager.getOrCreateLog(pets(0), created)
  manager.getOrCreateLog(pets(1), created)
  for (let i = 0; i < 12; i++) await append(log, batchOf([`${i}`.padEnd(100)]))
  log.updateHighWatermark(7)
  log.advanceLogStartOffset(1)
  const read = (name: string) => disk.readFile(`/data/${name}-offset-checkpoint`)?.toString()
  clock.advance(5000)
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(read('replication'), '0\n1\npets 0 7\n')
  clock.advance(55_000)
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(read('recovery-point'), `0\n1\npets 0 ${log.recoveryPoint}\n`)
  t.ok(log.recoveryPoint > 0 && log.recoveryPoint < 12)
  t.equal(read('log-start'), '0\n1\npets 0 1\n')
  manager.deleteLog('pets', 0)
  await new Promise((resolve) => setImmediate(resolve))
  t.equal(read('log-start'), '0\n0\n')
  t.equal(read('recovery-point'), '0\n0\n')
  await manager.close()
})

t.test('after a clean shutdown, startup reads only the end of a log', async (t) => {
  const { disk, options } = optionsWith()
  const manager = await startManager(options)
  const log = manager.getOrCreateLog(pets(0), created)
  for (let i = 0; i < 30; i++) await append(log, batchOf([`${i}`.padEnd(100)]))
  await manager.close()
  disk.opened.length = 0
  const again = await startManager(options)
  t.equal(again.log('pets', 0)!.logEndOffset, 30)
  const names = namesIn(disk, '/data/pets-0').filter((name) => name.endsWith('.log'))
  t.strictSame(disk.opened, [`/data/pets-0/${names.at(-1)}`])
  await again.close()
})

t.test('an interrupted startup leaves no clean shutdown marker', async (t) => {
  const { disk, options } = optionsWith()
  const manager = await startManager(options)
  for (let i = 0; i < 5; i++) {
    await append(manager.getOrCreateLog(pets(i), created), batchOf(['x']))
  }
  await manager.close()
  const again = await openLogManager(options)
  const starting = again.start()
  await again.close()
  await starting
  t.notOk(namesIn(disk, '/data').includes('.kafka_cleanshutdown'))
  t.match(disk.readFile('/data/recovery-point-offset-checkpoint')!.toString(), /^0\n5\n/)
  const third = await startManager(options)
  t.equal([...third.logs()].length, 5)
  await third.close()
})

t.test('externally managed logs are opened and recovered from their start', async (t) => {
  const { disk, options } = optionsWith()
  const id = { topic: '__cluster_metadata', partition: 0 }
  const manager = await openLogManager(options)
  const log = await manager.openLog(id, config)
  t.equal(disk.stat('/data/__cluster_metadata-0'), undefined)
  await append(log, batchOf(['a']), 1)
  await new Promise<void>((resolve) => log.close(() => resolve()))
  await manager.start()
  t.strictSame([...manager.logs()], [])
  await manager.close()
  t.match(
    disk.readFile('/data/__cluster_metadata-0/partition.metadata')!.toString(),
    /topic_id: AAAAAAAAAAAAAAAAAAAAAQ/,
  )
  const again = await openLogManager(options)
  const reopened = await again.openLog(id, config)
  t.strictSame(await valuesOf(reopened), ['a'])
  await new Promise<void>((resolve) => reopened.close(() => resolve()))
  await again.close()
})

t.test('a dedicated metadata directory', async (t) => {
  const directories = { directories: ['/a', '/b'], metadataDirectory: '/meta' }
  const metadata = { topic: '__cluster_metadata', partition: 0 }

  t.test('holds the metadata log and no partition', async (t) => {
    const { disk, options } = optionsWith(directories)
    const manager = await startManager(options)
    const log = await manager.openLog(metadata, config)
    await append(log, batchOf(['a']), 1)
    t.equal(manager.directoryOf(log), manager.metadataDirectory)
    const { directoryId } = manager.metadataDirectory
    t.strictSame(
      manager.directories.map(({ path }) => path),
      ['/a', '/b'],
    )
    for (let i = 0; i < 4; i++) {
      await append(manager.getOrCreateLog(pets(i), { ...created, directoryId }), batchOf(['x']))
    }
    const holder = await errorOf(() => openLogManager({ ...options, directories: ['/c'] }))
    t.match(holder.message, /^\/meta is in use by another/)
    await new Promise<void>((resolve) => log.close(() => resolve()))
    await manager.close(5)
    t.strictSame(namesIn(disk, '/meta').sort(), ['__cluster_metadata-0', 'meta.properties'])
    const again = await openLogManager(options)
    t.match(again, { previousBrokerEpoch: 5, metadataDirectory: { directoryId, path: '/meta' } })
    await again.close()
  })

  t.test('is required, as is one data directory', async (t) => {
    const { disk, options } = optionsWith(directories)
    let failing = ['/a']
    disk.fails = (operation, path) =>
      operation === 'readFile' && failing.some((each) => path.startsWith(`${each}/`))
    const manager = await startManager(options)
    assertMatch(t, manager.directories, [{ offline: true }, { offline: false }])
    await manager.close()
    failing = ['/meta']
    t.match((await errorOf(() => openLogManager(options))).message, /^\/meta can't be used: .*I\/O/)
    failing = ['/a', '/b']
    t.match((await errorOf(() => openLogManager(options))).message, /^none of log.dirs can be used/)
    failing = []
    await (await openLogManager(options)).close()
  })
})

t.test('a long recovery logs its progress', async (t) => {
  const clock = new ManualClock()
  const { options } = optionsWith({ clocks: manualClocks(clock) })
  const manager = await startManager(options)
  for (let i = 0; i < 4; i++) {
    await append(manager.getOrCreateLog(pets(i), created), batchOf(['x']))
  }
  await manager.close()
  const logged: object[] = []
  const logger: Logger = {
    ...silentLogger,
    info: (fields, message) => {
      logged.push({ ...fields, message })
    },
  }
  // Each log requests its config while loading, so each load takes 3 s.
  const configOf = () => {
    clock.advance(3000)
    return config
  }
  const again = await startManager({ ...options, logger, configOf })
  assertMatch(t, logged, [
    { message: 'Loading logs', done: 2, of: 4, hadCleanShutdown: true },
    { message: 'Loading logs', done: 4, of: 4 },
    { message: 'Loaded logs', logs: 4, tookMs: 12_000 },
  ])
  await again.close()
})
