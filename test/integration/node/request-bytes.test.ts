import { t } from '#tap'
import type { DiskFile } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  batchSize,
  buildBatch,
  CompressionType,
  isChecksumValid,
  recordsOf,
} from '../../../src/protocol/records/index.ts'
import { BufferPool } from '../../../src/util/buffer-pool.ts'
import { RawClient, requestFrame } from '../../support/network/server-fixture.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { DIRECTORY, optionsOf } from './broker-options.ts'

const POISON = 0xdb
const TOPIC = 'produced'
const PRODUCERS = 6
const BATCHES = 40
/** Value sizes that cover one socket read, several reads, and decompression in a worker thread. */
const SIZES = [10, 3000, 5000, 20_000, 90_000, 700_000]

/** Delays each write, so that a buffer that is released too early corrupts the log. */
class SlowDisk extends MemoryDisk {
  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    const file = super.open(path, options)
    if (!path.includes(`/${TOPIC}-`) || !path.endsWith('.log')) return file
    const write = file.write.bind(file)
    file.write = (...args) => void setTimeout(write, 1, ...args)
    return file
  }
}

/** Overwrites released buffers to expose any use after release. */
function poisonReleasedBuffers(): { readonly reused: number; end(): void } {
  const { allocate, release } = BufferPool.prototype
  const idle = new Set<ArrayBufferLike>()
  const stats = { reused: 0, end: () => Object.assign(BufferPool.prototype, { allocate, release }) }
  BufferPool.prototype.allocate = function (bytes) {
    const taken = allocate.call(this, bytes)
    if (idle.delete(taken.buffer)) stats.reused++
    return taken
  }
  BufferPool.prototype.release = function (frame) {
    if (idle.has(frame.buffer)) throw new Error('buffer released twice')
    frame.fill(POISON)
    const before = this.idleBytes
    release.call(this, frame)
    if (this.idleBytes > before) idle.add(frame.buffer)
  }
  return stats
}

const expectedValue = (producer: number, index: number, bytes: number): Buffer =>
  Buffer.alloc(bytes, `${producer}:${index} `)

function produceFrame(random: Random, producer: number, index: number): Buffer {
  const value = expectedValue(producer, index, SIZES[random.int(SIZES.length)]!)
  const compression = [CompressionType.NONE, CompressionType.NONE, CompressionType.GZIP][
    random.int(3)
  ]!
  return requestFrame(ApiKey.Produce, 9, index, {
    transactionalId: null,
    acks: [-1, 1][random.int(2)],
    timeoutMs: 10_000,
    topicData: [
      {
        name: TOPIC,
        partitionData: [
          { index: producer, records: buildBatch({ records: [{ value }], compression }) },
        ],
      },
    ],
  })
}

function valuesInLog(disk: MemoryDisk, partition: number): Buffer[] {
  const log = disk.readFile(`${DIRECTORY}/${TOPIC}-${partition}/${'0'.repeat(20)}.log`)!
  const values: Buffer[] = []
  for (let at = 0; at < log.length; at += batchSize(log, at)) {
    if (!isChecksumValid(log, at)) throw new Error(`a broken batch at ${at}`)
    for (const { value } of recordsOf(log, at)) values.push(value!)
  }
  return values
}

t.test('a request buffer is reused only after its bytes are in the log', async (t) => {
  const poison = poisonReleasedBuffers()
  t.teardown(poison.end)
  const disk = new SlowDisk(2 ** 30)
  const server = await BrokerServer.start(optionsOf(disk, { 'num.partitions': `${PRODUCERS}` }))
  t.teardown(() => server.close())
  const { port } = server.endpoints[0]!
  const admin = new WireClient('127.0.0.1', port)
  await admin.send(ApiKey.Metadata, 9, { topics: [{ name: TOPIC }], allowAutoTopicCreation: true })
  admin.close()

  const random = seededRandom(1)
  const producers = await Promise.all(
    Array.from({ length: PRODUCERS }, async (_, producer) => {
      const client = await RawClient.connect(port)
      for (let index = 0; index < BATCHES; index++)
        client.send(produceFrame(random, producer, index))
      return client
    }),
  )
  const [leaving, ...staying] = producers
  await until(() => leaving!.frames.length > 5, 'some responses')
  leaving!.socket.resetAndDestroy()
  for (const client of staying) await until(() => client.frames.length === BATCHES, 'all responses')
  for (const client of staying) client.close()
  await until(() => server.sockets.connectionCount === 0, 'the end')

  for (let producer = 0; producer < PRODUCERS; producer++) {
    const values = valuesInLog(disk, producer)
    if (producer > 0) t.equal(values.length, BATCHES)
    const isExpected = (value: Buffer, index: number) =>
      value.equals(expectedValue(producer, index, value.length))
    t.ok(values.every(isExpected), `the values of producer ${producer} are in order`)
  }
  t.ok(poison.reused > BATCHES, `memory was reused ${poison.reused} times`)
})
