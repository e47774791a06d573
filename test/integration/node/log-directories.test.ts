import { t } from '#tap'
import { DiskError, type DiskFile } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { systemClocks } from '../../../src/env/time/clock.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { nodeProperties } from '../../../src/node/node-properties.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { assertMatch } from '../../support/assert-match.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'

const TOPIC = 'spread'

/** A disk that fails I/O under the path prefix `failing`. */
class FailingDisk extends MemoryDisk {
  failing: string | undefined

  #check(path: string): void {
    if (this.#fails(path)) throw new DiskError('EIO', `${path}: I/O error`)
  }

  #fails(path: string): boolean {
    return this.failing !== undefined && path.startsWith(this.failing)
  }

  override readFile(path: string) {
    this.#check(path)
    return super.readFile(path)
  }

  override stat(path: string) {
    this.#check(path)
    return super.stat(path)
  }

  copyLog(from: string, to: string): void {
    this.makeDirectory(to)
    for (const { name } of this.list(from)!)
      this.writeFile(`${to}/${name}`, this.readFile(`${from}/${name}`)!)
  }

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    this.#check(path)
    return new Proxy(super.open(path, options), {
      get: (file, name) => {
        if (name === 'write' && this.#fails(path)) {
          return ((_buffers, _position, done) =>
            done(new DiskError('EIO', `${path}: I/O error`))) satisfies DiskFile['write']
        }
        const value: unknown = Reflect.get(file, name)
        return typeof value === 'function' ? value.bind(file) : value
      },
    })
  }
}

interface PartitionInfo {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly leaderId: number
  readonly offlineReplicas: readonly number[]
}

interface DirectoryInfo {
  readonly logDir: string
}

/** A broker with two log directories, and a client of it. */
class Broker {
  readonly faults: Error[] = []
  #server: BrokerServer | undefined
  #client: WireClient | undefined
  readonly disk: FailingDisk
  readonly settings

  /** @param settings may change from one start to the next */
  constructor(disk: FailingDisk, settings = new Map<string, string>()) {
    this.disk = disk
    this.settings = settings
  }

  async start(): Promise<this> {
    const { disk } = this
    const properties = nodeProperties(this.settings, {
      disk,
      directories: ['/a', '/b'],
      host: '127.0.0.1',
      port: 0,
    })
    this.#server = await BrokerServer.start({
      properties: properties,
      disk,
      network: systemNetwork,
      clocks: systemClocks,
      executor: inlineExecutor,
      random: systemRandom,
      logger: silentLogger,
      hostName: 'here.example',
      onFault: (error) => this.faults.push(error),
    })
    this.#client = new WireClient('127.0.0.1', this.#server.endpoints[0]!.port)
    return this
  }

  async close(): Promise<void> {
    this.#client?.close()
    await this.#server?.close()
  }

  /** The number of directories in the broker's registration. */
  get registeredDirectories(): number {
    const { metadata, nodeId } = this.#server!.services
    return metadata.brokers.get(nodeId)!.directories.length
  }

  async request<T>(apiKey: number, version: number, body: object): Promise<T> {
    const response = await this.#client!.send(apiKey, version, body)
    if (response.kind !== 'response') throw new Error(response.kind)
    return response.body as T
  }

  async partitions(): Promise<PartitionInfo[]> {
    const { topics } = await this.request<{ topics: { partitions: PartitionInfo[] }[] }>(
      ApiKey.Metadata,
      9,
      { topics: [{ name: TOPIC }], allowAutoTopicCreation: false },
    )
    return [...topics[0]!.partitions].sort((a, b) => a.partitionIndex - b.partitionIndex)
  }

  async produce(index: number): Promise<number> {
    const records = buildBatch({ records: [{ key: null, value: Buffer.from('v') }] })
    const { responses } = await this.request<{
      responses: { partitionResponses: { errorCode: number }[] }[]
    }>(ApiKey.Produce, 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: TOPIC, partitionData: [{ index, records }] }],
    })
    return responses[0]!.partitionResponses[0]!.errorCode
  }

  /** Returns the end offset of a partition, or an error code. */
  async endOf(partitionIndex: number): Promise<{ errorCode: number; offset: number }> {
    const { topics } = await this.request<{
      topics: { partitions: { errorCode: number; offset: number }[] }[]
    }>(ApiKey.ListOffsets, 5, {
      replicaId: -1,
      isolationLevel: 0,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex, timestamp: -1n }] }],
    })
    return topics[0]!.partitions[0]!
  }

  async createTopic(numPartitions: number): Promise<void> {
    await this.request(ApiKey.CreateTopics, 7, {
      topics: [{ name: TOPIC, numPartitions, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs: 10_000,
      validateOnly: false,
    })
  }

  async move(partition: number, path: string): Promise<number> {
    const { results } = await this.request<{ results: { partitions: PartitionInfo[] }[] }>(
      ApiKey.AlterReplicaLogDirs,
      2,
      { dirs: [{ path, topics: [{ name: TOPIC, partitions: [partition] }] }] },
    )
    return results[0]!.partitions[0]!.errorCode
  }

  /** Returns the partitions in each directory, according to DescribeLogDirs. */
  async placement(): Promise<number[][]> {
    const { results } = await this.request<{
      results: { topics: { partitions: PartitionInfo[] }[] }[]
    }>(ApiKey.DescribeLogDirs, 4, { topics: null })
    return results.map(
      ({ topics }) => topics[0]?.partitions.map((each) => each.partitionIndex) ?? [],
    )
  }

  /** Returns the path of each partition's directory, according to the metadata. */
  get assignedPaths(): (string | undefined)[] {
    const { metadata, logs } = this.#server!.services
    return [...metadata.topicsByName.get(TOPIC)!.partitions.values()].map(
      ({ directories }) =>
        logs.directories.find(({ directoryId }) => directoryId === directories[0])?.path,
    )
  }

  /** Waits until the partition has a leader, and returns its end offset. */
  async servedEndOf(partition: number): Promise<number> {
    await until(async () => (await this.endOf(partition)).errorCode === 0, 'a leader')
    return (await this.endOf(partition)).offset
  }

  countIn(directory: string, suffix: string): number {
    return this.disk.list(directory)!.filter(({ name }) => name.endsWith(suffix)).length
  }

  /** The partition that has its log in the directory. */
  partitionIn(directory: string): number {
    const entries = this.disk.list(directory) ?? []
    const { name } = entries.find((entry) => entry.name.startsWith(`${TOPIC}-`))!
    return Number(name.slice(TOPIC.length + 1))
  }
}

/** Starts a broker with one record in each directory, and returns the partition in each. */
async function startWithRecords(disk: FailingDisk, settings?: Map<string, string>) {
  const broker = await new Broker(disk, settings).start()
  await broker.createTopic(2)
  for (const index of [0, 1]) t.equal(await broker.produce(index), ErrorCode.NONE)
  return { broker, inA: broker.partitionIn('/a'), inB: broker.partitionIn('/b') }
}

const isOffline = ({ leaderId, offlineReplicas, errorCode }: PartitionInfo): boolean =>
  leaderId === -1 && offlineReplicas.length === 1 && errorCode === ErrorCode.LEADER_NOT_AVAILABLE

t.test('a directory failure affects only its own partitions', async (t) => {
  const { broker, inA, inB } = await startWithRecords(new FailingDisk(64 * 1024 * 1024))
  broker.disk.failing = '/b'
  t.equal(await broker.produce(inB), ErrorCode.KAFKA_STORAGE_ERROR)
  await until(
    async () => isOffline((await broker.partitions())[inB]!),
    'the partition to be offline',
  )
  assertMatch(t, (await broker.partitions())[inA], {
    errorCode: 0,
    leaderId: 1,
    offlineReplicas: [],
  })
  t.equal(await broker.produce(inA), ErrorCode.NONE)
  t.strictSame(broker.faults, [], 'the broker keeps running')
  await broker.close()
})

t.test('starting without a directory does not recreate its logs', async (t) => {
  const { broker, inA, inB } = await startWithRecords(new FailingDisk(64 * 1024 * 1024))
  await broker.close()
  broker.disk.failing = '/b'
  await broker.start()
  t.ok(isOffline((await broker.partitions())[inB]!), 'it has no leader')
  t.not(await broker.produce(inB), ErrorCode.NONE)
  t.not((await broker.endOf(inB)).errorCode, ErrorCode.NONE)
  t.equal(await broker.produce(inA), ErrorCode.NONE)
  await broker.close()
  broker.disk.failing = undefined
  await broker.start()
  t.match(
    await broker.endOf(inB),
    { errorCode: 0, offset: 1 },
    'the log returns with its directory',
  )
  t.match(await broker.endOf(inA), { errorCode: 0, offset: 2 })
  t.equal(await broker.produce(inB), ErrorCode.NONE)
  await broker.close()
})

t.test('a directory that returns empty is a new directory without the old logs', async (t) => {
  const { broker, inA, inB } = await startWithRecords(new FailingDisk(64 * 1024 * 1024))
  await broker.close()
  broker.disk.remove('/b')
  broker.settings.set('samsa.lost.log.dirs', '*')
  await broker.start()
  await until(async () => (await broker.partitions())[inB]!.leaderId === 1, 'a leader')
  t.match(await broker.endOf(inB), { errorCode: 0, offset: 0 })
  t.equal(await broker.produce(inB), ErrorCode.NONE)
  t.equal(await broker.produce(inA), ErrorCode.NONE)
  await broker.close()
})

t.test('a new partition gets its directory before its first use', async (t) => {
  const broker = await new Broker(new FailingDisk(64 * 1024 * 1024)).start()
  t.teardown(() => broker.close())
  t.equal(await broker.move(0, '/b'), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  await broker.createTopic(4)
  const expected = [
    [1, 2],
    [0, 3],
  ]
  t.strictSame(await broker.placement(), expected)
  await until(() => broker.assignedPaths.join() === '/b,/a,/a,/b', 'the assignments')
  await broker.close()
  await broker.start()
  for (const partition of [3, 2, 1, 0]) await broker.produce(partition)
  t.strictSame(await broker.placement(), expected)
})

/** Returns a stopped broker whose partition 1 has two records in `/b`, and `/old` with a copy of the first. */
async function withOldCopy(t: Teardown): Promise<Broker> {
  const { broker } = await startWithRecords(new FailingDisk(64 * 1024 * 1024))
  t.teardown(() => broker.close())
  broker.disk.copyLog('/b/spread-1', '/old')
  await broker.produce(1)
  await broker.close()
  return broker
}

for (const file of ['meta.properties', 'spread-1/partition.metadata', 'spread-1/leader-epoch']) {
  t.test(`an unfinished move does not replace a log with an unreadable ${file}`, async (t) => {
    const broker = await withOldCopy(t)
    broker.disk.copyLog('/old', '/a/spread-1.0123-future')
    broker.disk.failing = `/b/${file}`
    await broker.start()
    t.ok(isOffline((await broker.partitions())[1]!))
    t.equal(await broker.produce(1), ErrorCode.KAFKA_STORAGE_ERROR)
    t.equal(broker.countIn('/a', '-future'), 1)
    await broker.close()
    broker.disk.failing = undefined
    await broker.start()
    t.equal(await broker.servedEndOf(1), 2)
  })
}

t.test('a copy in the assigned directory waits for its offline source', async (t) => {
  const { broker } = await startWithRecords(new FailingDisk(64 * 1024 * 1024))
  t.teardown(() => broker.close())
  broker.disk.copyLog('/a/spread-0', '/a/spread-0.0123-future')
  await broker.produce(0)
  await broker.close()
  broker.disk.copyLog('/a/spread-0', '/b/spread-0')
  broker.disk.remove('/a/spread-0')
  broker.disk.failing = '/b'
  await broker.start()
  await until(async () => isOffline((await broker.partitions())[0]!), 'the replica to be offline')
  await broker.close()
  broker.disk.failing = undefined
  await broker.start()
  t.equal(await broker.servedEndOf(0), 2)
})

t.test('an unfinished copy from a replaced disk becomes stray', async (t) => {
  const broker = await withOldCopy(t)
  broker.disk.copyLog('/old', '/a/spread-1.0123-future')
  broker.disk.remove('/b')
  broker.settings.set('samsa.lost.log.dirs', '*')
  await broker.start()
  t.equal(await broker.servedEndOf(1), 0)
  t.equal(broker.countIn('/a', '-stray'), 1)
})

t.test('unknown and duplicate logs are kept as stray logs', async (t) => {
  const broker = await withOldCopy(t)
  for (const name of ['spread-1', 'spread-7', 'unknown-0', 'do-not-delete']) {
    broker.disk.copyLog('/old', `/a/${name}`)
  }
  for (let starts = 0; starts < 2; starts++) {
    await broker.start()
    t.equal(await broker.servedEndOf(1), 2)
    await broker.close()
    t.equal(broker.countIn('/a', '-stray'), 3)
    t.equal(broker.countIn('/a', 'do-not-delete'), 1)
  }
})

t.test('a returning directory may hold a topic that has been recreated', async (t) => {
  const broker = await withOldCopy(t)
  broker.disk.failing = '/b'
  await broker.start()
  await broker.request(ApiKey.DeleteTopics, 5, { topicNames: [TOPIC], timeoutMs: 10_000 })
  await broker.createTopic(2)
  await broker.produce(1)
  await broker.close()
  broker.disk.failing = undefined
  await broker.start()
  t.equal(await broker.servedEndOf(1), 1)
  t.equal(broker.countIn('/b', '-stray'), 1)
})

t.test('the first append does not overwrite a log that was copied to its path', async (t) => {
  const broker = await new Broker(new FailingDisk(64 * 1024 * 1024)).start()
  t.teardown(() => broker.close())
  await broker.createTopic(2)
  await broker.produce(0)
  broker.disk.copyLog('/a/spread-0', '/b/spread-1')
  t.equal(await broker.produce(1), ErrorCode.NONE)
  t.equal(broker.countIn('/b', '-stray'), 1)
})

t.test('the metadata log can have its own directory', async (t) => {
  const withMetadata = new Map([['metadata.log.dir', '/meta']])
  const startWithMetadataDir = () =>
    startWithRecords(new FailingDisk(64 * 1024 * 1024), new Map(withMetadata))

  t.test("the metadata directory is not one of the broker's log directories", async (t) => {
    const { broker, inA } = await startWithMetadataDir()
    const { results } = await broker.request<{ results: DirectoryInfo[] }>(
      ApiKey.DescribeLogDirs,
      4,
      {
        topics: null,
      },
    )
    t.strictSame(results.map(({ logDir }) => logDir).sort(), ['/a', '/b'])
    t.equal(broker.registeredDirectories, 2)
    t.ok(broker.disk.stat('/meta/__cluster_metadata-0'))
    t.notOk(broker.disk.stat('/a/__cluster_metadata-0'))
    await broker.close()
    await broker.start()
    t.match(await broker.endOf(inA), { errorCode: 0, offset: 1 }, 'the data survives a restart')
    await broker.close()
  })

  t.test('a failed metadata directory is fatal', async (t) => {
    const { broker } = await startWithMetadataDir()
    broker.disk.failing = '/meta'
    await until(() => broker.faults[0], 'its owner to be notified')
    assertMatch(t, broker.faults, [{ message: 'The metadata log directory /meta has failed' }])
    await broker.close()
    await t.rejects(broker.start(), { message: /^\/meta can't be used: .*I\/O error/ })
  })

  t.test('startup fails if partitions exist but the metadata log is missing', async (t) => {
    const { broker, inA } = await startWithMetadataDir()
    await broker.close()
    broker.settings.set('metadata.log.dir', '/new')
    await t.rejects(broker.start(), {
      message: /^\/new has no metadata log, but \/a\/spread-\d holds partition data/,
    })
    broker.settings.set('metadata.log.dir', '/meta')
    await broker.start()
    t.match(await broker.endOf(inA), { errorCode: 0, offset: 1 })
    await broker.close()
  })

  t.test('startup fails if the metadata log is outside metadata.log.dir', async (t) => {
    const { broker, inA } = await startWithRecords(new FailingDisk(64 * 1024 * 1024), new Map())
    await broker.close()
    broker.settings.set('metadata.log.dir', '/meta')
    await t.rejects(broker.start(), {
      message: /^\/a\/__cluster_metadata-0 is outside the metadata log directory \/meta: /,
    })
    broker.settings.delete('metadata.log.dir')
    await broker.start()
    t.match(await broker.endOf(inA), { errorCode: 0, offset: 1 })
    await broker.close()
  })
})
