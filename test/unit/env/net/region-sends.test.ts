import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import fs, { mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import { Worker } from 'node:worker_threads'
import { type Test, t } from '#tap'
import { type Chunk, DiskError, type FileRegion } from '../../../../src/env/disk/disk.ts'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { NodeSocket } from '../../../../src/env/net/node-socket.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { type DiskFault, FaultyDisk } from '../../../../src/tools/embedded/faults/faulty-disk.ts'
import { completed } from '../../../../src/util/completed.ts'
import { skipOnWindows } from '../../../support/platform.ts'
import {
  append,
  logConfig,
  MEGABYTE,
  managerOptions,
  startManager,
  TOPIC_ID,
} from '../../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const BATCH_BYTES = 50_000
/** More than the buffers of a connection hold. */
const STALLING_BATCHES = 400
const HEADER = Buffer.from('header')
const withRegions = skipOnWindows('no regions')
const EXT4 = 0xef53
const hasFfi = process.platform === 'linux'
const withSendfile = {
  skip: !(hasFfi && statfsSync(tmpdir()).type === EXT4) && 'needs Linux and ext4',
}
const warnings: Error[] = []
process.on('warning', (warning) => warnings.push(warning))

async function appendBatches(log: Log, count: number): Promise<void> {
  const batch = () => buildBatch({ records: [{ value: randomBytes(BATCH_BYTES) }] })
  await Promise.all(Array.from({ length: count }, () => append(log, batch())))
}

/** Returns a log on the real disk, and a connection whose client does not read yet. */
async function setUp(t: Test, batches: number) {
  const directories = [temporaryDirectory(t)]
  const disk = new FaultyDisk(new NodeDisk())
  const logged: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => logged.push(message) }
  const manager = await startManager(managerOptions({ disk, directories, logger }))
  const log = manager.getOrCreateLog(
    { topic: 'a', partition: 0 },
    { topicId: TOPIC_ID, config: logConfig() },
  )
  await appendBatches(log, batches)
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1').pause()
  const socket = new NodeSocket((await once(server, 'connection'))[0])
  const failures: DiskError[] = []
  const ignore = (): void => {}
  socket.start({
    onData: ignore,
    onDrain: ignore,
    onEnd: ignore,
    onClose: ignore,
    onRegionFailed: (error) => failures.push(error),
  })
  t.teardown(async () => {
    client.destroy()
    socket.destroy()
    server.close()
    await manager.close()
  })
  const receive = async (): Promise<Buffer> => {
    socket.end()
    return Buffer.concat(await client.toArray())
  }
  return { disk, logged, log, client, socket, failures, receive }
}

/** Returns a region and its bytes. Reading them restores the estimate of the page cache, which a busy machine resets. */
function openRegion(
  log: Log,
  offset: number,
  maxBytes: number,
): Promise<{ region: FileRegion; bytes: Buffer }> {
  return until(async () => {
    ;(await log.read(0, 100 * MEGABYTE, log.logEndOffset, true)).release()
    const { records } = await log.read(offset, maxBytes, log.logEndOffset, true)
    const slice = log.readRegion({
      offset,
      maxBytes,
      upToOffset: log.logEndOffset,
      isCommitted: false,
      precedingBytes: 10 * MEGABYTE,
    })
    return slice && { region: slice.records.region, bytes: records }
  })
}

t.test('regions and buffers arrive in order', withRegions, async (t) => {
  const { log, socket, receive } = await setUp(t, STALLING_BATCHES)
  const expected: Buffer[] = []
  const completions: number[] = []
  for (const [index, maxBytes] of [140_000, 256 * 1024, 12 * MEGABYTE, 999_999].entries()) {
    const [one, other] = [
      await openRegion(log, index, maxBytes),
      await openRegion(log, 0, maxBytes),
    ]
    const chunks: Chunk[] = [HEADER, one.region, other.region, ...(index % 2 ? [HEADER] : [])]
    socket.writeRegions(chunks, () => completions.push(index))
    socket.write([HEADER])
    expected.push(HEADER, one.bytes, other.bytes, ...(index % 2 ? [HEADER] : []), HEADER)
  }
  const received = await receive()
  t.ok(received.equals(Buffer.concat(expected)))
  t.same(completions, [0, 1, 2, 3])
  t.same([socket.queuedBytes, socket.sentBytes], [0, received.length])
})

t.test('a truncation during a send closes the connection', withRegions, async (t) => {
  const { log, socket, failures, receive } = await setUp(t, STALLING_BATCHES)
  const { region, bytes } = await openRegion(log, 0, 100 * MEGABYTE)
  let isDone = false
  socket.writeRegions([region, HEADER], () => {
    isDone = true
  })
  await until(() => socket.sentBytes > 0)
  await completed((done) => log.truncateTo(1, done))
  await appendBatches(log, STALLING_BATCHES)
  const received = await receive()
  t.ok(received.length < bytes.length)
  t.ok(received.equals(bytes.subarray(0, received.length)), 'the start has the old bytes')
  await until(() => isDone)
  t.same([failures.map(({ code }) => code), socket.queuedBytes], [['ESTALE'], 0])
})

t.test('a disconnect completes the writes, and is no failure', withRegions, async (t) => {
  const { log, client, socket, failures } = await setUp(t, STALLING_BATCHES)
  let completions = 0
  for (let count = 0; count < 2; count++) {
    const { region } = await openRegion(log, 0, 100 * MEGABYTE)
    socket.writeRegions([HEADER, region], () => completions++)
  }
  await until(() => socket.sentBytes > 0)
  client.resetAndDestroy()
  await until(() => completions === 2)
  t.same([failures, socket.queuedBytes], [[], 0])
})

t.test('an injected read fault fires for a region', withRegions, async (t) => {
  const { disk, log } = await setUp(t, 5)
  await until(async () => {
    ;(await openRegion(log, 0, MEGABYTE)).region.release()
    const fault: DiskFault = (operation) =>
      operation === 'read' ? new DiskError('EIO', 'injected') : undefined
    const remove = disk.add(fault)
    const request = {
      offset: 0,
      maxBytes: MEGABYTE,
      upToOffset: 5,
      isCommitted: false,
      precedingBytes: 10 * MEGABYTE,
    }
    try {
      t.equal(log.readRegion(request), undefined, 'the estimate of the page cache has been reset')
      return false
    } catch (error) {
      return t.match(error, { code: ErrorCode.KAFKA_STORAGE_ERROR, message: /injected/ })
    } finally {
      remove()
    }
  })
  t.ok(log.offline)
})

t.test('a segment that another program has shortened gets no region', withRegions, async (t) => {
  const { log } = await setUp(t, 5)
  const { region } = await openRegion(log, 0, MEGABYTE)
  region.release()
  fs.truncateSync(`${log.directory}/${'0'.repeat(20)}.log`, region.length - 100)
  const limits = { offset: 0, maxBytes: MEGABYTE, upToOffset: 5 }
  t.equal(
    log.readRegion({ ...limits, isCommitted: false, precedingBytes: 10 * MEGABYTE }),
    undefined,
  )
  await t.rejects(async () => log.read(0, MEGABYTE, 5, true), { code: ErrorCode.CORRUPT_MESSAGE })
})

t.test('the probe causes no warning in a worker thread', withSendfile, async (t) => {
  const diskUrl = new URL('../../../../src/env/disk/node-disk.ts', import.meta.url)
  const script = `process.on('warning', (warning) => { throw warning })
    import(${JSON.stringify(diskUrl)}).then(({ NodeDisk }) => {
      const file = new NodeDisk().open(require('node:worker_threads').workerData, { create: true })
      file.regions.prepareTruncation(1, () => file.close())
    })`
  const worker = new Worker(script, { eval: true, workerData: `${temporaryDirectory(t)}/a.log` })
  t.strictSame(await once(worker, 'exit'), [0])
})

/** Returns a region after the probe of its file system has enabled sendfile. */
function openSendableRegion(log: Log, maxBytes: number): ReturnType<typeof openRegion> {
  return until(async () => {
    const opened = await openRegion(log, 0, maxBytes)
    if (opened.region.sendableBytes > 0) return opened
    opened.region.release()
    return undefined
  }, 'sendfile')
}

t.test('sendfile is used without a warning', withSendfile, async (t) => {
  const { log, socket, receive } = await setUp(t, STALLING_BATCHES)
  const { region, bytes } = await openSendableRegion(log, 100 * MEGABYTE)
  const read = t.capture(region, 'read', region.read)
  socket.writeRegions([region])
  t.ok((await receive()).equals(bytes))
  const copied = read().reduce((sum, { args }) => sum + args[0].length, 0)
  t.ok(copied < bytes.length)
  t.ok((log as PartitionLog).files.segments.active!.file.regions!.isWorthwhile(MEGABYTE, 0))
  t.same(warnings, [])
})

t.test(
  'a truncation does not change the bytes that the kernel has queued',
  withSendfile,
  async (t) => {
    for (const offset of [0, 1, 2]) {
      const { log, socket, receive } = await setUp(t, 3)
      const { region, bytes } = await openSendableRegion(log, MEGABYTE)
      await new Promise<void>((resolve) => socket.writeRegions([region], resolve))
      await completed((done) => log.truncateTo(offset, done))
      await appendBatches(log, 3)
      t.ok((await receive()).equals(bytes), `at offset ${offset}`)
    }
  },
)

t.test(
  'tmpfs, whose queued bytes a truncation would change, gets no sendfile',
  withSendfile,
  async (t) => {
    const directory = mkdtempSync('/dev/shm/samsa-')
    const file = new NodeDisk().open(`${directory}/a`, { create: true })
    t.teardown(() => rmSync(directory, { recursive: true }))
    await completed((done) => file.write([randomBytes(MEGABYTE)], 0, done))
    // This waits for the probe.
    await completed((done) => file.regions!.prepareTruncation(MEGABYTE, done))
    const region = file.regions!.open(0, MEGABYTE)!
    t.equal(region.sendableBytes, 0)
    t.notOk(file.regions!.isWorthwhile(MEGABYTE, 0))
    t.same(readdirSync(directory), ['a'])
    region.release()
    file.close()
  },
)

t.test(
  'a failed direct write disables sendfile, and the log is still truncated',
  withSendfile,
  async (t) => {
    const { log, logged } = await setUp(t, 5)
    const { region } = await openSendableRegion(log, 140_000)
    t.capture(fs.promises, 'open', () =>
      Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' })),
    )
    await completed((done) => log.truncateTo(4, done))
    t.same([log.offline, log.logEndOffset, region.sendableBytes], [false, 4, 0])
    t.match(logged.join(), /^Disabled sendfile/)
    region.release()
  },
)
