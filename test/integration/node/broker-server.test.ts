import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { bootstrapRecords } from '../../../src/metadata/bootstrap.ts'
import { DirectoryId } from '../../../src/metadata/partition-record.ts'
import { encodeRecord } from '../../../src/metadata/record.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { formatMetadataDirectory } from '../../../src/raft/format.ts'
import { METADATA_DIRECTORY } from '../../../src/raft/quorum.ts'
import { CLEAN_SHUTDOWN_FILE } from '../../../src/storage/file-names.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { DIRECTORY, optionsOf } from './broker-options.ts'

const MEGABYTE = 1024 * 1024
/** 3.3-IV3 */
const OLDEST_METADATA_VERSION = 7

function clientOf(server: BrokerServer): WireClient {
  return new WireClient('127.0.0.1', server.endpoints[0]!.port)
}

/** @returns the error code */
async function produce(client: WireClient, valueBytes: number): Promise<number> {
  const records = buildBatch({ records: [{ key: null, value: Buffer.alloc(valueBytes) }] })
  const response = await client.send(ApiKey.Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: 'full', partitionData: [{ index: 0, records }] }],
  })
  if (response.kind !== 'response') throw new Error(response.kind)
  const [topic] = response.body.responses as { partitionResponses: { errorCode: number }[] }[]
  return topic!.partitionResponses[0]!.errorCode
}

t.test('a full disk is reported to producers and the owner, and the broker closes', async (t) => {
  const disk = new MemoryDisk(4 * MEGABYTE)
  let fault: Error | undefined
  const server = await BrokerServer.start({
    ...optionsOf(disk),
    onFault: (error) => {
      fault = error
    },
  })
  const client = clientOf(server)
  await client.send(ApiKey.Metadata, 9, {
    topics: [{ name: 'full' }],
    allowAutoTopicCreation: true,
  })
  const codes: number[] = []
  while (!codes.includes(ErrorCode.KAFKA_STORAGE_ERROR) && codes.length < 20) {
    codes.push(await produce(client, MEGABYTE / 2))
  }
  t.equal(codes[0], ErrorCode.NONE)
  t.equal(codes.at(-1), ErrorCode.KAFKA_STORAGE_ERROR)
  await until(() => fault, 'the owner to be notified')
  t.match(fault, { message: /directories have failed/ })
  client.close()
  await server.close()
})

t.test('advertised addresses are derived from the listeners', async (t) => {
  const cases: [properties: Record<string, string>, endpoint: object][] = [
    [
      { listeners: 'PLAINTEXT://:0,CONTROLLER://localhost:9093' },
      { name: 'PLAINTEXT', host: 'here.example' },
    ],
    [
      { listeners: 'PLAINTEXT://localhost:0,CONTROLLER://localhost:9093' },
      { name: 'PLAINTEXT', host: 'localhost' },
    ],
    [
      {
        listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://localhost:9093',
        'advertised.listeners': 'PLAINTEXT://proxy.example:1234',
      },
      { name: 'PLAINTEXT', host: 'proxy.example', port: 1234 },
    ],
    [
      {
        listeners: 'INSIDE://127.0.0.1:0,CONTROLLER://localhost:9093',
        'listener.security.protocol.map': 'INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'INSIDE',
      },
      { name: 'INSIDE', host: '127.0.0.1', securityProtocol: 0 },
    ],
  ]
  for (const [properties, endpoint] of cases) {
    const server = await BrokerServer.start(optionsOf(new MemoryDisk(MEGABYTE), properties))
    assertMatch(t, server.endpoints, [endpoint])
    t.ok(server.endpoints[0]!.port > 0)
    await server.close()
  }
})

t.test('each listener advertises its own address', async (t) => {
  const properties = {
    listeners: 'A://127.0.0.1:0,B://127.0.0.1:0,CONTROLLER://localhost:9093',
    'listener.security.protocol.map': 'A:PLAINTEXT,B:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'A',
  }
  const server = await BrokerServer.start(optionsOf(new MemoryDisk(MEGABYTE), properties))
  t.teardown(() => server.close())
  t.equal(server.endpoints.length, 2)
  for (const { port } of server.endpoints) {
    const client = new WireClient('127.0.0.1', port)
    const response = await client.send(ApiKey.Metadata, 9, { topics: [] })
    client.close()
    assertMatch(t, response, { body: { brokers: [{ port }] } })
  }
})

t.test('unsupported configurations are rejected', async (t) => {
  const cases: [properties: Record<string, string>, message: RegExp][] = [
    [
      { 'controller.quorum.voters': '1@localhost:9093,2@localhost:9094' },
      /multi-node cluster needs a cluster ID/,
    ],
    [{ 'replica.selector.class': 'x.Y' }, /replica.selector.class names x.Y/],
    [
      { 'authorizer.class.name': 'x.Y' },
      /Unsupported authorizer.class.name x.Y: samsa cannot load Java classes/,
    ],
    [
      { 'principal.builder.class': 'x.Y' },
      /principal.builder.class names x.Y, but samsa cannot load Java/,
    ],
    [
      { 'ssl.engine.factory.class': 'x.Y' },
      /ssl.engine.factory.class names x.Y, but samsa cannot load Java/,
    ],
  ]
  for (const [properties, message] of cases) {
    const disk = new MemoryDisk(MEGABYTE)
    await t.rejects(BrokerServer.start(optionsOf(disk, properties)), { message })
  }
})

t.test('topics are spread over several directories', async (t) => {
  const disk = new MemoryDisk(100 * MEGABYTE)
  const server = await BrokerServer.start(optionsOf(disk, { 'log.dirs': '/a,/b' }))
  const client = clientOf(server)
  await client.send(ApiKey.CreateTopics, 7, {
    topics: [
      { name: 'full', numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] },
    ],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  t.equal(await produce(client, 10), ErrorCode.NONE)
  client.close()
  await server.close()
  t.ok(disk.stat('/a/meta.properties') && disk.stat('/b/meta.properties'))
  const restarted = await BrokerServer.start(optionsOf(disk, { 'log.dirs': '/a,/b' }))
  const second = clientOf(restarted)
  t.equal(await produce(second, 10), ErrorCode.NONE, 'the partition is found after a restart')
  second.close()
  await restarted.close()
})

t.test('threads stay available to the cleaner until the logs are closed', async (t) => {
  const disk = new MemoryDisk(4 * MEGABYTE)
  let areLogsClosed: boolean | undefined
  const executor = {
    ...inlineExecutor,
    close: async () => {
      areLogsClosed = disk.stat(`${DIRECTORY}/${CLEAN_SHUTDOWN_FILE}`) !== undefined
    },
  }
  await (await BrokerServer.start({ ...optionsOf(disk), executor })).close()
  t.equal(areLogsClosed, true)
})

t.test('a directory of the oldest metadata.version is served', async (t) => {
  const disk = new MemoryDisk(4 * MEGABYTE)
  await (await BrokerServer.start(optionsOf(disk))).close()
  disk.remove(`${DIRECTORY}/${METADATA_DIRECTORY}`)
  const levels = new Map([['metadata.version', OLDEST_METADATA_VERSION]])
  const bootstrap = bootstrapRecords(levels).map(encodeRecord)
  formatMetadataDirectory(disk, { logDirectory: DIRECTORY, bootstrap, nowMs: 0 })

  const server = await BrokerServer.start(optionsOf(disk))
  t.teardown(() => server.close())
  const client = clientOf(server)
  t.teardown(() => client.close())
  const versions = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  assertMatch(t, await client.send(ApiKey.ApiVersions, 3, versions), {
    body: {
      finalizedFeatures: [{ name: 'metadata.version', maxVersionLevel: OLDEST_METADATA_VERSION }],
    },
  })
  const topics = [{ name: 'full' }]
  await client.send(ApiKey.Metadata, 9, { topics, allowAutoTopicCreation: true })
  t.equal(await produce(client, 100), ErrorCode.NONE)

  const { metadata } = server.services
  const directories = () => [
    metadata.brokers.get(1)!.directories,
    metadata.topicsByName.get('full')!.partitions.get(0)!.directories,
  ]
  t.strictSame([...directories(), metadata.controllers.size], [[], [DirectoryId.MIGRATING], 0])
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: 30 }]
  const upgrade = { timeoutMs: 10_000, featureUpdates }
  t.match(await client.send(ApiKey.UpdateFeatures, 2, upgrade), { body: { errorCode: 0 } })
  const directoryId = server.services.logs.directories[0]?.directoryId
  await until(
    () => directories().every(([id]) => id === directoryId) && metadata.controllers.has(1),
    'the directories and the controller to be registered',
  )
})
