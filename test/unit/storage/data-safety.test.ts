import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../src/protocol/records/batch.ts'
import { DEFAULT_CLEANER_CONFIG } from '../../../src/storage/cleaner/cleaner-config.ts'
import type { LogManagerOptions } from '../../../src/storage/directories/log-manager.ts'
import { readIfRetained } from '../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import { completed } from '../../../src/util/completed.ts'
import { endTxn, keyed } from '../../support/storage/cleaner/cleaner-fixture.ts'
import { SimulatedMachine } from '../../support/storage/simulated-machine.ts'
import {
  append,
  errorOf,
  logConfig,
  MEGABYTE,
  TOPIC_ID,
  valuesOf,
} from '../../support/storage/storage-fixture.ts'

const EPOCH_FILE = '/data/pets-0/leader-epoch-checkpoint'
const TRANSACTIONAL = { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true }

async function start(
  changes: Partial<LogConfig> = {},
  options: Partial<LogManagerOptions> = {},
  machine = new SimulatedMachine(seededRandom(1)),
) {
  const cleanerConfig = () => ({ ...DEFAULT_CLEANER_CONFIG, backoffMs: 10 })
  const { manager, disk } = await machine.boot({ cleanerConfig, ...options })
  const created = { topicId: TOPIC_ID, config: logConfig(changes) }
  const log = manager.getOrCreateLog({ topic: 'pets', partition: 0 }, created) as PartitionLog
  return {
    machine,
    manager,
    disk,
    log,
    put: (key: string, epoch = 0) => machine.finish(append(log, keyed([[key, key]]), epoch)),
    /** Appends a leader's batches, each given as its offset and epoch, in one call. */
    replicate(...batches: (readonly [offset: number, epoch: number])[]) {
      const records = batches.map(([offset, epoch]) => {
        const batch = keyed([['a', String(offset)]])
        setBaseOffset(batch, 0, offset)
        setPartitionLeaderEpoch(batch, 0, epoch)
        return batch
      })
      return machine.finish(completed((done) => log.appendAsFollower(Buffer.concat(records), done)))
    },
    truncate: (offset: number) => machine.finish(completed((done) => log.truncateTo(offset, done))),
  }
}

async function killAndRestart(machine: SimulatedMachine): Promise<PartitionLog> {
  machine.kill()
  return (await start({}, {}, machine)).log
}

t.test('recovery keeps the gaps of a log that is no longer compacted', async (t) => {
  const { machine, log, put } = await start({
    compact: true,
    segmentBytes: 150,
    minCleanableDirtyRatio: 0,
  })
  for (const key of 'abbbbbc') await put(key)
  log.updateHighWatermark(7)
  await machine.wait(500)
  const recovered = await killAndRestart(machine)
  t.match(recovered, { logEndOffset: 7, config: { compact: false } })
  t.strictSame(await machine.finish(valuesOf(recovered)), ['a', 'b', 'c'])
})

t.test('a truncation removes its epochs from leader-epoch-checkpoint', async (t) => {
  const { machine, disk, log, put, truncate } = await start()
  await put('a', 0)
  await put('c', 2)
  await machine.finish(completed((done) => log.flush(done)))
  await truncate(1)
  t.equal(String(disk.readFile(EPOCH_FILE)), '0\n1\n0 0\n')
})

for (const [kind, content] of [
  ['stale', '0\n2\n0 0\n2 1\n'],
  ['malformed', '0\n7\n'],
] as const) {
  t.test(`startup corrects a ${kind} leader-epoch-checkpoint`, async (t) => {
    const { machine, manager, disk, put } = await start()
    for (const epoch of [0, 0, 3]) await put('a', epoch)
    if (kind === 'malformed') await machine.finish(manager.close())
    disk.replaceFileSync(EPOCH_FILE, Buffer.from(content))
    const recovered = await killAndRestart(machine)
    t.strictSame(recovered.endOffsetForEpoch(2), { leaderEpoch: 0, endOffset: 2 })
  })
}

for (const [layout, segmentBytes] of [
  ['within a segment', MEGABYTE],
  ['between segments', 100],
] as const) {
  t.test(`an epoch that follows a compacted gap ${layout} starts at the gap`, async (t) => {
    const { machine, manager, disk, log, replicate } = await start({ segmentBytes })
    const expected = { leaderEpoch: 0, endOffset: 1 }
    await replicate([0, 0])
    await replicate([5, 1])
    t.strictSame(log.endOffsetForEpoch(0), expected, 'after replication')

    await machine.finish(completed((done) => log.flush(done)))
    await machine.finish(manager.close())
    disk.remove('/data/.kafka_cleanshutdown')
    disk.replaceFileSync(EPOCH_FILE, Buffer.from('0\n1\n0 0\n'))
    const recovered = await killAndRestart(machine)
    t.strictSame(recovered.endOffsetForEpoch(0), expected, 'after recovery')

    machine.kill()
    const restarted = await start({}, {}, machine)
    await machine.finish(restarted.manager.close())
    restarted.disk.replaceFileSync(EPOCH_FILE, Buffer.from('malformed'))
    const rebuilt = await killAndRestart(machine)
    t.strictSame(rebuilt.endOffsetForEpoch(0), expected, 'after rebuilding the checkpoint')
  })
}

t.test('a follower accepts a fetch that is larger than segment.bytes', async (t) => {
  const { machine, log, replicate } = await start({ segmentBytes: 100 })
  await replicate([0, 0], [1, 0], [2, 1])
  await replicate([3, 1], [7, 2])
  t.strictSame(log.endOffsetForEpoch(1), { leaderEpoch: 1, endOffset: 4 })
  const recovered = await killAndRestart(machine)
  t.strictSame(await machine.finish(valuesOf(recovered)), ['0', '1', '2', '3', '7'])
})

t.test('recovery removes an empty segment that a roll created after lost records', async (t) => {
  const { machine, disk, put } = await start()
  await put('a')
  disk.writeFile('/data/pets-0/00000000000000000005.log', Buffer.alloc(0))
  t.equal((await killAndRestart(machine)).logEndOffset, 1)
})

t.test('a truncation to the high watermark keeps the last stable offset', async (t) => {
  const { machine, log, put, truncate } = await start()
  await machine.finish(append(log, keyed([['a', 'a']], TRANSACTIONAL)))
  await machine.finish(endTxn(log, 'COMMIT', 1))
  log.updateHighWatermark(2)
  await put('b')
  await truncate(2)
  t.equal(log.lastStableOffset, 2)
})

t.test('a committed read fails if retention deletes its aborted transaction', async (t) => {
  const { machine, log } = await start({ retentionBytes: 0 })
  await machine.finish(append(log, keyed([['a', 'a']], TRANSACTIONAL)))
  await machine.finish(endTxn(log, 'ABORT', 1))
  log.roll()
  log.updateHighWatermark(2)
  const read = errorOf(() => log.readCommitted(0, MEGABYTE, 2, true))
  t.equal(log.deleteOldSegments(), 1)
  t.equal((await machine.finish(read)).code, ErrorCode.OFFSET_OUT_OF_RANGE)
})

t.test('a scan learns that retention has overtaken its read', async (t) => {
  const { machine, log, put } = await start({ retentionBytes: 0 })
  await put('a')
  log.roll()
  log.updateHighWatermark(1)
  const read = readIfRetained(log, 0, () => log.read(0, MEGABYTE, 1, true))
  t.equal(log.deleteOldSegments(), 1)
  t.equal(await machine.finish(Promise.resolve(read)), undefined)
})

t.test('deleting a topic during a flushed write fails only that write', async (t) => {
  const { machine, manager, disk, log, put } = await start({ flushMessages: 1 })
  await put('a')
  const failure = errorOf(() => append(log, keyed([['b', 'b']])))
  while (disk.stat('/data/pets-0/00000000000000000000.log')!.size === log.size) await machine.next()
  manager.deleteLog('pets', 0)
  t.equal((await machine.finish(failure)).code, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  t.notOk(manager.directories[0]!.offline)
})

t.test('a read of a file that has become shorter fails instead of looping', async (t) => {
  const { machine, log, put } = await start()
  for (const key of 'ab') await put(key)
  log.roll()
  log.files.segments.first!.file.truncate(log.size / 2)
  const failure = await machine.finish(errorOf(() => log.read(0, MEGABYTE, 2, true)))
  t.equal(failure.code, ErrorCode.CORRUPT_MESSAGE)
})

t.test('each background task follows the initial delay and its own interval', async (t) => {
  const { machine, disk, log, put } = await start(
    { retentionMs: 0 },
    {
      initialTaskDelayMs: 300,
      logStartCheckpointIntervalMs: 400,
      highWatermarkCheckpointIntervalMs: 100,
    },
  )
  const checkpoint = (name: string) => disk.readFile(`/data/${name}-offset-checkpoint`)?.toString()
  await put('a')
  log.updateHighWatermark(1)
  await machine.wait(200)
  t.equal(checkpoint('replication'), '0\n1\npets 0 1\n')
  t.strictSame([log.logStartOffset, checkpoint('log-start')], [0, undefined])
  await machine.wait(200)
  t.equal(log.logStartOffset, 1)
  await put('b')
  log.updateHighWatermark(2)
  log.advanceLogStartOffset(2)
  await machine.wait(400)
  t.equal(checkpoint('log-start'), '0\n1\npets 0 2\n')
})
