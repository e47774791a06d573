import { t } from '#tap'
import { BLOCKING_TIMEOUT_MS, SHARING_TIMEOUT_MS } from '../../../src/env/disk/sharing-retry.ts'
import { seededRandom } from '../../../src/env/random.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../src/storage/log/log.ts'
import { completed } from '../../../src/util/completed.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { SimulatedMachine } from '../../support/storage/simulated-machine.ts'
import {
  append,
  batchOf,
  logConfig,
  namesIn,
  TOPIC_ID,
} from '../../support/storage/storage-fixture.ts'

const ID = { topic: 'orders', partition: 0 }
const OPTIONS = { topicId: TOPIC_ID, config: logConfig({ segmentBytes: 100 }) }
const RECREATED = { ...OPTIONS, topicId: 'YW5vdGhlci10b3BpYy1pZA' }
const SEGMENT = '00000000000000000000.log'
const DIRECTORIES = { directories: ['/a', '/b', '/c'] }
const HOLD_MS = 5000

/** Starts a node on Windows, with one record in a log in `/a`. */
async function boot() {
  const machine = new SimulatedMachine(seededRandom(1), undefined, 'windows')
  const { manager, disk } = await machine.boot(DIRECTORIES)
  const log = manager.getOrCreateLog(ID, OPTIONS)
  await machine.finish(append(log, batchOf(['old'])))
  const hold = ({ directory }: Log, ms = HOLD_MS): void =>
    machine.disk.holdOpen(`${directory}/${SEGMENT}`, 'all', ms)
  const restart = async (): Promise<LogManager> => (await machine.boot(DIRECTORIES)).manager
  const createFuture = (index: number): Log =>
    manager.futures.create(ID, manager.directories[index]!, OPTIONS)
  return { machine, manager, disk, log, hold, restart, createFuture }
}

function recreate(manager: LogManager): Log {
  manager.deleteLog(ID.topic, 0)
  const { directoryId } = manager.directories[0]!
  return manager.getOrCreateLog(ID, { ...RECREATED, directoryId })
}

t.test('the simulated disk has the rules of Windows', async (t) => {
  const { machine, disk } = await boot()
  disk.makeDirectory('/a/folder')
  const file = disk.open('/a/folder/File', { create: true })
  assertMatch(t, disk.list('/A/FOLDER'), [{ name: 'File' }])
  file.write([Buffer.from('x')], 0, () => {})
  t.throws(() => disk.rename('/a/folder', '/a/other', { failIfInUse: true }), { code: 'EBUSY' })
  file.close()
  await machine.wait(1000)
  machine.disk.holdOpen('/a/folder/file', 'none', BLOCKING_TIMEOUT_MS + HOLD_MS)
  t.throws(() => disk.readFile('/a/folder/file'), { code: 'EBUSY' }, 'the wait is bounded')
  t.equal(disk.readFile('/a/folder/file')?.toString(), 'x')
})

t.test('a recreated topic waits until the deleted one is no longer in use', async (t) => {
  const { machine, manager, log, hold, restart } = await boot()
  hold(log)
  const cancelled = t.rejects(append(recreate(manager), batchOf(['deleted again'])))
  const last = recreate(manager)
  const startMs = machine.clock.now()
  await machine.finish(Promise.all(['a', 'b', 'c'].map((value) => append(last, batchOf([value])))))
  await cancelled
  t.ok(machine.clock.now() - startMs >= HOLD_MS)
  await machine.finish(completed((done) => last.flush(done)))
  const found = (await restart()).log(ID.topic, 0)
  t.match(found, { topicId: RECREATED.topicId, logEndOffset: 3, segmentCount: 3 })
})

t.test('a shutdown waits for the rename of a deleted log', async (t) => {
  const { machine, manager, log, hold, restart } = await boot()
  hold(log)
  manager.deleteLog(ID.topic, 0)
  await machine.finish(manager.close())
  t.equal(manager.directories[0]!.offline, false)
  t.equal((await restart()).log(ID.topic, 0), undefined)
})

t.test('a log that stays in use takes its directory offline', async (t) => {
  const { machine, manager, log, hold } = await boot()
  hold(log, 2 * SHARING_TIMEOUT_MS)
  await t.rejects(machine.finish(append(recreate(manager), batchOf(['new']))), /is in use/)
  t.equal(manager.directories[0]!.offline, true)
  await machine.finish(manager.close())
})

t.test('a future log replaces the current one only when that is not in use', async (t) => {
  const { machine, manager, log, hold, restart, createFuture } = await boot()
  const future = createFuture(1)
  for (const each of [log, future]) await machine.finish(append(each, batchOf(['more'])))
  hold(log)
  t.equal(manager.futures.promote(ID.topic, 0), undefined)
  await machine.finish(append(log, batchOf(['the log is still usable'])))
  await machine.finish(append(future, batchOf(['a', 'b'])))
  await machine.finish(completed((done) => future.flush(done)))
  await machine.wait(HOLD_MS)
  hold(future)
  t.equal(manager.futures.promote(ID.topic, 0), future)
  await machine.finish(completed((done) => future.flush(done)))
  t.match((await restart()).log(ID.topic, 0), { directory: '/b/orders-0', logEndOffset: 3 })
})

t.test('a partition never has two future logs on disk', async (t) => {
  const { machine, manager, disk, hold, createFuture } = await boot()
  const futures = () =>
    ['/b', '/c'].filter((path) => namesIn(disk, path).some((name) => name.endsWith('-future')))
  const first = createFuture(1)
  await machine.finish(append(first, batchOf(['old'])))
  hold(first)
  manager.futures.delete(ID.topic, 0)
  const appended = append(createFuture(2), batchOf(['old']))
  await machine.wait(HOLD_MS / 2)
  t.strictSame(futures(), ['/b'])
  await machine.finish(appended)
  t.strictSame(futures(), ['/c'])
})
