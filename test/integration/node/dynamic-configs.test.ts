import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { systemClocks } from '../../../src/env/time/clock.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { nodeProperties } from '../../../src/node/node-properties.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { CompressionType, compressionType } from '../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Fixture } from '../../support/broker-fixture.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'

const MEGABYTE = 1024 * 1024
const TOPIC = 'open'
const DAY_MS = 24 * 60 * 60 * 1000

type Settings = Readonly<Record<string, string>>

interface Produced {
  readonly errorCode: number
  readonly logAppendTimeMs: number
}

/** A running broker with a topic that has been written to, so that its log is open. */
class BrokerFixture {
  readonly disk = new MemoryDisk(64 * MEGABYTE)
  #server: BrokerServer | undefined
  #client: WireClient | undefined

  async start(settings: Settings = {}): Promise<this> {
    const { disk } = this
    const properties = nodeProperties(new Map(), {
      disk,
      directories: ['/data'],
      host: '127.0.0.1',
      port: 0,
    })
    this.#server = await BrokerServer.start({
      properties: new Map([...properties, ...Object.entries(settings)]),
      disk,
      network: systemNetwork,
      clocks: systemClocks,
      executor: inlineExecutor,
      random: systemRandom,
      logger: silentLogger,
      hostName: 'here.example',
      onFault: (error) => t.fail(error.message),
    })
    this.#client = new WireClient('127.0.0.1', this.#server.endpoints[0]!.port)
    await this.#request(ApiKey.CreateTopics, 7, {
      topics: [
        { name: TOPIC, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
      ],
      timeoutMs: 10_000,
      validateOnly: false,
    })
    t.match(await this.produce({}), { errorCode: ErrorCode.NONE, logAppendTimeMs: -1 })
    return this
  }

  async close(): Promise<void> {
    this.#client?.close()
    await this.#server?.close()
  }

  async set(resourceType: number, resourceName: string, settings: Settings): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({
      name,
      configOperation: 0,
      value,
    }))
    const { responses } = await this.#request<{ responses: object[] }>(
      ApiKey.IncrementalAlterConfigs,
      1,
      { resources: [{ resourceType, resourceName, configs }], validateOnly: false },
    )
    assertMatch(t, responses, [{ errorCode: ErrorCode.NONE }])
  }

  setTopic(settings: Settings): Promise<void> {
    return this.set(ConfigResourceType.TOPIC, TOPIC, settings)
  }

  /** Sets cluster-wide broker defaults. */
  setBrokers(settings: Settings): Promise<void> {
    return this.set(ConfigResourceType.BROKER, '', settings)
  }

  async produce(options: {
    bytes?: number
    key?: Buffer | null
    ageMs?: number
  }): Promise<Produced> {
    const { bytes = 10, key = Buffer.from('k'), ageMs = 0 } = options
    const timestamp = systemClocks.logical.now() - ageMs
    const records = buildBatch({ records: [{ key, value: Buffer.alloc(bytes), timestamp }] })
    const { responses } = await this.#request<{ responses: { partitionResponses: Produced[] }[] }>(
      ApiKey.Produce,
      9,
      {
        transactionalId: null,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: TOPIC, partitionData: [{ index: 0, records }] }],
      },
    )
    return responses[0]!.partitionResponses[0]!
  }

  async produceErrorCode(options: Parameters<BrokerFixture['produce']>[0]): Promise<number> {
    return (await this.produce(options)).errorCode
  }

  /** @param timestamp -1 for the latest offset, -2 for the earliest */
  async offset(timestamp: bigint): Promise<number> {
    const { topics } = await this.#request<{ topics: { partitions: { offset: number }[] }[] }>(
      ApiKey.ListOffsets,
      5,
      {
        replicaId: -1,
        isolationLevel: 0,
        topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }],
      },
    )
    return topics[0]!.partitions[0]!.offset
  }

  get segments(): number {
    const names = (this.disk.list(`/data/${TOPIC}-0`) ?? []).map(({ name }) => name)
    return names.filter((name) => name.endsWith('.log')).length
  }

  /** Returns the compression type of the last batch in the log. */
  lastCompression(): number {
    const log = this.disk.readFile(`/data/${TOPIC}-0/00000000000000000000.log`)!
    let at = 0
    for (let next = 0; next < log.length; next += 12 + log.readInt32BE(next + 8)) at = next
    return compressionType(log, at)
  }

  async #request<T>(apiKey: number, version: number, body: object): Promise<T> {
    const response = await this.#client!.send(apiKey, version, body)
    if (response.kind !== 'response') throw new Error(response.kind)
    return response.body as T
  }
}

t.test('a topic config change applies to its open log immediately', async (t) => {
  const broker = await new BrokerFixture().start({ 'log.retention.check.interval.ms': '20' })
  t.teardown(() => broker.close())

  await broker.setTopic({ 'max.message.bytes': '1000' })
  t.equal(await broker.produceErrorCode({ bytes: 2000 }), ErrorCode.MESSAGE_TOO_LARGE)
  await broker.setTopic({ 'max.message.bytes': String(2 * MEGABYTE) })
  t.equal(await broker.produceErrorCode({ bytes: 2000 }), ErrorCode.NONE)

  await broker.setTopic({ 'message.timestamp.before.max.ms': '1000' })
  t.equal(await broker.produceErrorCode({ ageMs: DAY_MS }), ErrorCode.INVALID_TIMESTAMP)
  await broker.setTopic({ 'message.timestamp.type': 'LogAppendTime' })
  const { errorCode, logAppendTimeMs } = await broker.produce({ ageMs: DAY_MS })
  t.equal(errorCode, ErrorCode.NONE)
  t.ok(logAppendTimeMs > 0)

  for (const type of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
    await broker.setTopic({ 'compression.type': type })
    t.equal(await broker.produceErrorCode({ bytes: 1000 }), ErrorCode.NONE)
    const name = type.toUpperCase() as Uppercase<typeof type>
    t.equal(broker.lastCompression(), CompressionType[name], type)
  }
  await broker.setTopic({ 'compression.type': 'producer' })

  await broker.setTopic({ 'cleanup.policy': 'compact' })
  t.equal(await broker.produceErrorCode({ key: null }), ErrorCode.INVALID_RECORD)
  await broker.setTopic({ 'cleanup.policy': 'delete' })
  t.equal(await broker.produceErrorCode({ key: null }), ErrorCode.NONE)

  await broker.setTopic({ 'segment.bytes': String(MEGABYTE) })
  const { segments } = broker
  for (let i = 0; i < 3; i++)
    t.equal(await broker.produceErrorCode({ bytes: 600_000 }), ErrorCode.NONE)
  t.ok(broker.segments >= segments + 2, 'segments roll earlier')

  t.equal(await broker.offset(-2n), 0)
  await broker.setTopic({ 'retention.bytes': '1' })
  await until(async () => (await broker.offset(-2n)) > 0, 'retention by size')
  await broker.setTopic({ 'retention.ms': '1' })
  const end = await broker.offset(-1n)
  await until(async () => (await broker.offset(-2n)) === end, 'retention by time')
})

t.test('a broker default applies to open logs without an override', async (t) => {
  const broker = await new BrokerFixture().start({ 'log.retention.check.interval.ms': '20' })
  t.teardown(() => broker.close())

  await broker.setBrokers({ 'message.max.bytes': '1000' })
  t.equal(await broker.produceErrorCode({ bytes: 2000 }), ErrorCode.MESSAGE_TOO_LARGE)
  await broker.setTopic({ 'max.message.bytes': '5000' })
  t.equal(
    await broker.produceErrorCode({ bytes: 2000 }),
    ErrorCode.NONE,
    'the topic config takes precedence',
  )

  await broker.setBrokers({ 'log.message.timestamp.type': 'LogAppendTime' })
  t.ok((await broker.produce({})).logAppendTimeMs > 0)

  await broker.setBrokers({ 'compression.type': 'lz4' })
  t.equal(await broker.produceErrorCode({ bytes: 1000 }), ErrorCode.NONE)
  t.equal(broker.lastCompression(), CompressionType.LZ4)

  t.equal(await broker.offset(-2n), 0)
  const end = await broker.offset(-1n)
  await broker.setBrokers({ 'log.retention.ms': '1' })
  await until(async () => (await broker.offset(-2n)) === end, 'retention by time')
})

t.test('APPEND rejects a value that is too long for the metadata log', async (t) => {
  const client = (await Fixture.start(t)).client()
  const append = async (value: string): Promise<number> => {
    const configs = [{ name: 'ssl.cipher.suites', configOperation: 2, value }]
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '1', configs }]
    const { responses } = await client.request('IncrementalAlterConfigs', 1, {
      resources,
      validateOnly: false,
    })
    return responses[0].errorCode
  }
  t.equal(await append('a'.repeat(32_765)), ErrorCode.NONE)
  t.equal(await append('é'), ErrorCode.INVALID_CONFIG)
  t.equal(await append('b'), ErrorCode.NONE)
})
