import { t } from '#tap'
import { alterReplicaLogDirs } from '../../../../src/broker/api/alter-replica-log-dirs.ts'
import { describeLogDirs } from '../../../../src/broker/api/describe-log-dirs.ts'
import { produce } from '../../../../src/broker/api/produce.ts'
import type { DirectoryAssignment } from '../../../../src/broker/cluster/directory-assignments.ts'
import { PartitionCoordinatorLog } from '../../../../src/broker/partition-coordinator-log.ts'
import { DiskError, type DiskFile } from '../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { DirectoryId } from '../../../../src/metadata/partition-record.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../../src/protocol/records/batch.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane } from '../../../support/broker/data-plane-fixture.ts'
import { batchOf } from '../../../support/broker/fetch-fixture.ts'
import { MEGABYTE, namesIn, valuesOf } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'

const DIRECTORIES = ['/a', '/b']
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** A disk on which writes under one path can fail. */
class FailingDisk extends MemoryDisk {
  failing: string | undefined

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    const file = super.open(path, options)
    const write = file.write.bind(file)
    file.write = (buffers, position, done) => {
      if (this.failing === undefined || !path.startsWith(this.failing)) {
        write(buffers, position, done)
      } else done(new DiskError('EIO', `${path}: I/O error`))
    }
    return file
  }
}

/** Records the directory assignments of single-replica partitions in the metadata. */
class TestController {
  #waiting: DirectoryAssignment[] = []
  #isPaused = false
  private readonly plane: DataPlane

  constructor(plane: DataPlane) {
    this.plane = plane
    plane.onPlaced = (placed) => {
      this.#waiting.push(placed)
      setImmediate(() => this.#applyAssignments())
    }
  }

  set isPaused(isPaused: boolean) {
    this.#isPaused = isPaused
    this.#applyAssignments()
  }

  #applyAssignments(): void {
    if (this.#isPaused) return
    for (const { topicId, partition, directoryId } of this.#waiting.splice(0)) {
      if (!this.plane.metadata.topicsById.has(topicId)) continue
      this.plane.changePartition(topicId, partition, { directories: [directoryId] })
    }
  }
}

/** A broker with two log directories; its first topic is in `/a`. */
async function createFixture(t: Teardown, disk = new MemoryDisk(64 * MEGABYTE)) {
  const plane = await DataPlane.start(t, {}, disk, DIRECTORIES)
  const controller = new TestController(plane)
  const alterHandler = alterReplicaLogDirs(plane)
  const describeHandler = describeLogDirs(plane)
  const move = async (path: string, topic = 'pets', partition = 0) => {
    const dirs = [{ path, topics: [{ name: topic, partitions: [partition] }] }]
    const response = (await plane.request(alterHandler, 2, { dirs })) as Body
    return response.results[0].partitions[0].errorCode
  }
  const describe = async () => {
    const response = (await plane.request(describeHandler, 4, { topics: null })) as Body
    return response.results.flatMap(({ logDir, topics }: Body) =>
      topics.flatMap(({ partitions }: Body) =>
        partitions.map((each: Body) => [logDir, each.offsetLag, each.isFutureKey]),
      ),
    )
  }
  const isIn = (path: string) => plane.partition('pets').log.directory.startsWith(`${path}/`)
  const waitForMove = async (path: string) => {
    for (let i = 0; i < 1000 && !isIn(path); i++) {
      plane.clock.advance(10)
      await settled()
    }
    if (!isIn(path)) throw new Error(`the partition is not in ${path}`)
  }
  /** Limits the move rate, in bytes per second. */
  const throttle = (rate: string) => {
    const name = 'replica.alter.log.dirs.io.max.bytes.per.second'
    const data = { resourceType: ConfigResourceType.BROKER, resourceName: '', name, value: rate }
    plane.replay({ type: 'ConfigRecord', data })
    plane.config.update(plane.metadata)
  }
  const advance = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 10) {
      plane.clock.advance(10)
      await settled()
    }
  }
  return { plane, controller, disk, move, describe, waitForMove, throttle, advance }
}

t.test('a partition moves to another directory with all its data', async (t) => {
  const { plane, disk, move, describe, waitForMove } = await createFixture(t)
  plane.createTopic('pets')
  for (const value of ['x', 'y', 'z']) await plane.append('pets', batchOf(value))
  t.equal(await move('/b'), ErrorCode.NONE)
  assertMatch(t, await describe(), [
    ['/a', 0, false],
    ['/b', 3, true],
  ])
  await waitForMove('/b')
  t.strictSame(await valuesOf(plane.partition('pets').log), ['x', 'y', 'z'])
  t.equal(plane.partition('pets').highWatermark, 3)
  await plane.append('pets', batchOf('after'))
  t.strictSame((await valuesOf(plane.partition('pets').log)).length, 4)
  t.strictSame(await describe(), [['/b', 0, false]])
  t.notOk(namesIn(disk, '/b').some((name) => name.endsWith('-future')))
})

t.test('a move continues when records are deleted while it reads them', async (t) => {
  const { plane, move, waitForMove } = await createFixture(t)
  plane.createTopic('pets')
  for (const value of ['x', 'y', 'z']) await plane.append('pets', batchOf(value))
  const { log } = plane.partition('pets')
  const read = log.read.bind(log)
  log.read = async (...range) => {
    log.advanceLogStartOffset(2)
    return read(...range)
  }
  await move('/b')
  await waitForMove('/b')
  t.strictSame(await valuesOf(plane.partition('pets').log), ['z'])
})

t.test('a move does not affect producers', async (t) => {
  const { plane, move, waitForMove } = await createFixture(t)
  plane.createTopic('pets')
  const produceHandler = produce(plane)
  const offsets: number[] = []
  let isStopped = false
  const run = async (): Promise<void> => {
    while (!isStopped) {
      const partitionData = [{ index: 0, records: batchOf('x') }]
      const body = { acks: -1, timeoutMs: 1000, topicData: [{ name: 'pets', partitionData }] }
      const response = (await plane.request(produceHandler, 12, body)) as Body
      const { errorCode, baseOffset } = response.responses[0].partitionResponses[0]
      if (errorCode !== ErrorCode.NONE) t.equal(errorCode, ErrorCode.NONE)
      offsets.push(baseOffset)
    }
  }
  const producers = [run(), run(), run()]
  t.teardown(() => {
    isStopped = true
  })
  for (const path of ['/b', '/a', '/b']) {
    t.equal(await move(path), ErrorCode.NONE)
    await waitForMove(path)
  }
  isStopped = true
  await Promise.all(producers)
  t.strictSame(
    offsets.sort((a, b) => a - b),
    [...offsets.keys()],
    'offsets are unique and consecutive',
  )
  t.equal((await valuesOf(plane.partition('pets').log)).length, offsets.length)
})

t.test('a throttled move resumes after a restart', async (t) => {
  const { plane, disk, move, describe, throttle, advance } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  for (const value of ['x', 'y']) await plane.append('pets', batchOf(value.repeat(700_000)))
  throttle('1000')
  t.equal(await move('/b'), ErrorCode.NONE)
  await advance(5000)
  assertMatch(t, await describe(), [
    ['/a', 0, false],
    ['/b', 1, true],
  ])
  plane.replicas.close()
  await plane.logs.close()
  const restarted = await createFixture(t, disk)
  t.equal(restarted.plane.createTopic('pets'), topicId)
  assertMatch(t, await restarted.describe(), [
    ['/a', 0, false],
    ['/b', 1, true],
  ])
  await restarted.waitForMove('/b')
  t.equal((await valuesOf(restarted.plane.partition('pets').log)).length, 2)
  await restarted.advance(100)
  const { directories } = restarted.plane.metadata.topicsById.get(topicId)!.partitions.get(0)!
  t.strictSame(directories, [restarted.plane.logs.directories[1]!.directoryId])
})

t.test('a future log that was about to be promoted is promoted at the next startup', async (t) => {
  const { plane, controller, disk, move, advance } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('x'))
  controller.isPaused = true
  await move('/b')
  await advance(1000)
  plane.replicas.close()
  await plane.logs.close()
  disk.remove('/a/pets-0')
  const restarted = await createFixture(t, disk)
  t.equal(restarted.plane.createTopic('pets'), topicId)
  t.strictSame(await restarted.describe(), [['/b', 0, false]])
  t.strictSame(await valuesOf(restarted.plane.partition('pets').log), ['x'])
})

t.test('a move to the current directory cancels a pending move', async (t) => {
  const { plane, controller, disk, move, describe, advance } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('x'))
  controller.isPaused = true
  t.equal(await move('/b'), ErrorCode.NONE)
  await advance(1000)
  assertMatch(t, await describe(), [
    ['/a', 0, false],
    ['/b', 0, true],
  ])
  t.equal(await move('/a'), ErrorCode.NONE)
  t.strictSame(await describe(), [['/a', 0, false]])
  t.notOk(namesIn(disk, '/b').some((name) => name.endsWith('-future')))
  t.equal(await move('/b'), ErrorCode.NONE)
  plane.deleteTopic(topicId)
  t.strictSame(await describe(), [])
  t.notOk(namesIn(disk, '/b').some((name) => name.endsWith('-future')))
})

t.test('a truncation during a move also truncates the future log', async (t) => {
  const { plane, controller, move, waitForMove, advance, describe } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  for (const value of ['x', 'y', 'z']) await plane.append('pets', batchOf(value))
  controller.isPaused = true
  await move('/b')
  await advance(200)
  assertMatch(t, (await describe())[1], ['/b', 0, true])
  const partition = plane.partition('pets')
  plane.electLeader(topicId, 0, 2)
  await partition.truncateLog((log, done) => log.truncateTo(1, done))
  plane.electLeader(topicId, 0, plane.nodeId, [plane.nodeId])
  await plane.append('pets', batchOf('other'))
  const reads = t.capture(partition.log, 'read', partition.log.read)
  controller.isPaused = false
  await waitForMove('/b')
  t.equal(reads()[0]!.args[0], 1, 'the records before the truncation are not copied again')
  t.strictSame(await valuesOf(partition.log), ['x', 'other'])
})

// The leader epoch of each record after the first, before and after the truncation.
for (const [name, before, after] of [
  ['to the same length', [0, 0], [1, 1]],
  ['beyond the future log', [0, 0], [1, 1, 1]],
  ['with records of an earlier epoch', [2, 2], [1, 1, 3]],
] as const) {
  t.test(`a move discards truncated records after the log has regrown ${name}`, async (t) => {
    const { plane, controller, move, waitForMove, advance, describe } = await createFixture(t)
    const topicId = plane.createTopic('pets')
    await plane.append('pets', batchOf('x'))
    const partition = plane.partition('pets')
    const replicate = async (value: string, epochs: readonly number[]) => {
      for (const epoch of epochs) {
        const batch = batchOf(value)
        setBaseOffset(batch, 0, partition.log.nextOffset)
        setPartitionLeaderEpoch(batch, 0, epoch)
        await partition.appendFetched(batch)
      }
    }
    while (partition.leaderEpoch < 3) plane.electLeader(topicId, 0, 2)
    await replicate('old', before)
    controller.isPaused = true
    await move('/b')
    await advance(200)
    assertMatch(t, (await describe())[1], ['/b', 0, true])
    await partition.truncateLog((log, done) => log.truncateTo(1, done))
    await replicate('new', after)
    plane.electLeader(topicId, 0, plane.nodeId, [plane.nodeId])
    controller.isPaused = false
    await waitForMove('/b')
    t.strictSame(await valuesOf(partition.log), ['x', ...after.map(() => 'new')])
  })
}

t.test('a move completes after the log restarts at the end of the future log', async (t) => {
  const { plane, controller, move, waitForMove, advance } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('x'))
  const partition = plane.partition('pets')
  plane.electLeader(topicId, 0, 2)
  controller.isPaused = true
  await move('/b')
  await advance(200)
  await partition.truncateLog((log, done) => log.truncateFullyAndStartAt(1, done))
  controller.isPaused = false
  await waitForMove('/b')
  t.strictSame([partition.log.logStartOffset, partition.log.logEndOffset], [1, 1])
})

t.test('deleted records stay deleted, and offsets continue', async (t) => {
  const { plane, disk, move, waitForMove } = await createFixture(t)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('x', 'y', 'z'))
  const { log } = plane.partition('pets')
  log.advanceLogStartOffset(1)
  await move('/b')
  await waitForMove('/b')
  t.strictSame(await valuesOf(plane.partition('pets').log), ['y', 'z'])
  plane.partition('pets').log.advanceLogStartOffset(3)
  await move('/a')
  await waitForMove('/a')
  plane.replicas.close()
  await plane.logs.close()
  const restarted = await createFixture(t, disk)
  t.equal(restarted.plane.createTopic('pets'), topicId)
  const { logStartOffset, logEndOffset } = restarted.plane.partition('pets').log
  t.strictSame([logStartOffset, logEndOffset], [3, 3])
})

t.test('a partition stays in place when the target disk fails', async (t) => {
  const disk = new FailingDisk(64 * MEGABYTE)
  const { plane, controller, move, describe, advance } = await createFixture(t, disk)
  const topicId = plane.createTopic('pets')
  await plane.append('pets', batchOf('x'))
  controller.isPaused = true
  await move('/b')
  await advance(200)
  assertMatch(t, (await describe())[1], ['/b', 0, true])
  disk.failing = '/b/'
  await plane.append('pets', batchOf('y'))
  await advance(200)
  t.strictSame(await describe(), [['/a', 0, false]])
  controller.isPaused = false
  await advance(100)
  const { directories } = plane.metadata.topicsById.get(topicId)!.partitions.get(0)!
  t.strictSame(directories, [plane.logs.directories[0]!.directoryId])
  await plane.append('pets', batchOf('z'))
  t.strictSame(await valuesOf(plane.partition('pets').log), ['x', 'y', 'z'])
  t.equal(await move('/b'), ErrorCode.KAFKA_STORAGE_ERROR)
})

t.test(
  'a replica whose source disk fails is reported as lost only after its copy has caught up',
  async (t) => {
    for (const hasCaughtUp of [true, false]) {
      const disk = new FailingDisk(64 * MEGABYTE)
      const { plane, controller, move, throttle, advance } = await createFixture(t, disk)
      const topicId = plane.createTopic('pets')
      for (const value of 'xyz') await plane.append('pets', batchOf(value.repeat(700_000)))
      if (!hasCaughtUp) throttle('1000')
      controller.isPaused = true
      await move('/b')
      await advance(300)
      disk.failing = '/a/'
      await t.rejects(plane.append('pets', batchOf('lost')))
      await advance(300)
      controller.isPaused = false
      const { directories } = plane.metadata.topicsById.get(topicId)!.partitions.get(0)!
      const source = plane.logs.directories[0]!.directoryId
      t.strictSame(directories, [hasCaughtUp ? DirectoryId.LOST : source])
    }
  },
)

t.test('invalid moves are rejected', async (t) => {
  const { plane, move, describe } = await createFixture(t)
  plane.createTopic('pets')
  const topicId = plane.createTopic('elsewhere', 1, {}, 2)
  t.equal(await move('/c'), ErrorCode.LOG_DIR_NOT_FOUND)
  t.equal(await move('/b', 'none'), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  t.equal(await move('/b', 'elsewhere'), ErrorCode.REPLICA_NOT_AVAILABLE)
  plane.electLeader(topicId, 0, plane.nodeId, [plane.nodeId, 2])
  t.ok(
    plane.partition('elsewhere').log.directory.startsWith('/b/'),
    'the requested directory is used',
  )
  t.ok((await describe()).length > 0)
})

t.test("a coordinator's read continues in the new directory after a move", async (t) => {
  const { plane, move, waitForMove } = await createFixture(t)
  plane.createTopic('pets')
  await plane.append('pets', batchOf('x'))
  const partition = plane.partition('pets')
  const { log } = partition
  const { size } = log
  const read = log.read.bind(log)
  log.read = async (...args) => {
    log.read = read
    await move('/b')
    await waitForMove('/b')
    return read(...args)
  }
  const slice = await new PartitionCoordinatorLog(partition, 1, plane.partitionsToTxn).read(0, size)
  t.equal(slice.records.length, size)
  slice.release()
})
