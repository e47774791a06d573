import { readdirSync } from 'node:fs'
import { createServer } from 'node:net'
import os from 'node:os'
import { join } from 'node:path'
import { t } from '#tap'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { nodeProperties } from '../../../src/node/node-properties.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { startCliBroker } from '../../support/cli-broker.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { WireClient } from '../../support/wire-client.ts'

async function request(bootstrap: string, apiKey: number, version: number, body: object) {
  const client = WireClient.to(bootstrap)
  try {
    const response = await client.send(apiKey, version, body)
    if (response.kind !== 'response') throw new Error(response.kind)
    return response.body
  } finally {
    client.close()
  }
}

const createTopic = (bootstrap: string, name: string) =>
  request(bootstrap, ApiKey.CreateTopics, 7, {
    topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false,
  })

const METADATA = {
  topics: null,
  allowAutoTopicCreation: false,
  includeClusterAuthorizedOperations: false,
  includeTopicAuthorizedOperations: false,
}

async function topicsOf(bootstrap: string): Promise<unknown[]> {
  const { topics } = await request(bootstrap, ApiKey.Metadata, 9, METADATA)
  return (topics as { name: string; partitions: unknown[] }[]).map(
    ({ name, partitions }) => `${name}: ${partitions.length}`,
  )
}

t.test('concurrently started brokers form separate clusters', async (t) => {
  const brokers = await Promise.all(
    [1, 2, 3, 4, 5].map((n) => startBroker({ config: { 'num.partitions': String(n) } })),
  )
  t.equal(new Set(brokers.map(({ clusterId }) => clusterId)).size, 5)
  t.equal(new Set(brokers.map(({ bootstrapServers }) => bootstrapServers)).size, 5)
  for (const { bootstrapServers } of brokers) {
    t.match(bootstrapServers, /^127\.0\.0\.1:\d+$/)
    assertMatch(t, await createTopic(bootstrapServers, 'mine'), { topics: [{ errorCode: 0 }] })
  }
  const found = await Promise.all(brokers.map((each) => topicsOf(each.bootstrapServers)))
  t.strictSame(found, [['mine: 1'], ['mine: 2'], ['mine: 3'], ['mine: 4'], ['mine: 5']])
  await brokers[0]!.close()
  await t.rejects(topicsOf(brokers[0]!.bootstrapServers), 'the first broker is closed')
  t.strictSame(await topicsOf(brokers[1]!.bootstrapServers), ['mine: 2'], 'the others keep running')
  await Promise.all(brokers.map((broker) => broker.close()))
})

t.test('a lone listener is accepted, and an unknown config name causes a warning', async (t) => {
  // Node's own listener prints them.
  const listeners = process.rawListeners('warning') as (() => void)[]
  process.removeAllListeners('warning')
  t.teardown(() => {
    for (const listener of listeners) process.on('warning', listener)
  })
  const warned = new Promise<Error>((resolve) => process.once('warning', resolve))
  const config = { listeners: 'PLAINTEXT://localhost:0', 'my.plugin.setting': '3' }
  const broker = await startBroker({ config })
  assertMatch(t, await topicsOf(broker.bootstrapServers), [])
  t.match(await warned, {
    message: 'Unknown configuration: my.plugin.setting',
  })
  await broker.close()
})

t.test('a misspelt setting and an invalid option are errors', async (t) => {
  const refusals: [options: object, message: RegExp][] = [
    [
      { config: { 'num.partition': '3' } },
      /^config.num.partition: unknown broker setting; did you mean num.partitions\?$/,
    ],
    [{ schemaRegistry: 'false' }, /^schemaRegistry .*, got "false"$/],
    [{ controlToken: 'x', consolePort: false }, /controlPort/],
  ]
  for (const start of [startBroker, startCluster]) {
    for (const [options, message] of refusals)
      await t.rejects<unknown>(start(options), { name: 'TypeError', message })
  }
})

t.test("if the host name does not resolve, the connection's address is advertised", async (t) => {
  const { hostname } = os
  // A malformed name fails without a DNS query.
  os.hostname = () => 'no..where'
  t.teardown(() => {
    os.hostname = hostname
  })
  const config = { listeners: 'PLAINTEXT://:0' }
  const embedded = await startBroker({ config })
  const disk = new MemoryDisk(64 * 1024 * 1024)
  const directories = ['/data']
  const plain = await startCliBroker({
    properties: nodeProperties(new Map(Object.entries(config)), {
      disk,
      directories,
      host: 'localhost',
      port: 0,
    }),
    directories,
    disk,
  })
  for (const address of [embedded.bootstrapServers, `127.0.0.1:${plain.endpoints[0]!.port}`]) {
    const [host, port] = address.split(':')
    const { brokers } = await request(address, ApiKey.Metadata, 9, METADATA)
    assertMatch(t, brokers, [{ host, port: Number(port) }], address)
  }
  await Promise.all([embedded.close(), plain.close()])
})

t.test('a started broker advertises its address and is registered and unfenced', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const [host, port] = broker.bootstrapServers.split(':')
  const metadata = await request(broker.bootstrapServers, ApiKey.Metadata, 9, METADATA)
  assertMatch(t, metadata, {
    brokers: [{ nodeId: broker.nodeId, host, port: Number(port) }],
    clusterId: broker.clusterId,
    controllerId: broker.nodeId,
  })
  const { apiKeys, finalizedFeatures } = await request(
    broker.bootstrapServers,
    ApiKey.ApiVersions,
    3,
    {
      clientSoftwareName: 'test',
      clientSoftwareVersion: '1',
    },
  )
  t.ok((apiKeys as unknown[]).length > 10)
  const levels = finalizedFeatures as { name: string; maxVersionLevel: number }[]
  t.match(
    levels.find(({ name }) => name === 'metadata.version'),
    { maxVersionLevel: 30 },
  )
})

t.test('a data directory persists its data', async (t) => {
  const directory = join(temporaryDirectory(t), 'Data, new')
  const first = await startBroker({ directory })
  await createTopic(first.bootstrapServers, 'kept')
  await t.rejects(startBroker({ directory }), /in use by another/, 'the directory is locked')
  await first.close()
  const second = await startBroker({ directory })
  t.equal(second.clusterId, first.clusterId)
  t.strictSame(await topicsOf(second.bootstrapServers), ['kept: 1'])
  await second.close()
  t.ok(readdirSync(directory).includes('.kafka_cleanshutdown'))
})

t.test('await using closes the broker', async (t) => {
  let bootstrap = ''
  {
    await using broker = await startBroker()
    bootstrap = broker.bootstrapServers
    t.strictSame(await topicsOf(bootstrap), [])
  }
  await t.rejects(topicsOf(bootstrap), 'it is closed')
})

t.test('close works twice and with open connections', async (t) => {
  const broker = await startBroker()
  const client = WireClient.to(broker.bootstrapServers)
  await client.send(ApiKey.ApiVersions, 0, {})
  await Promise.all([broker.close(), broker.close()])
  t.strictSame(await client.readFrame(10_000), { kind: 'closed' })
})

t.test('a custom node id creates a quorum of that node', async (t) => {
  const broker = await startBroker({ config: { 'node.id': '0' } })
  t.teardown(() => broker.close())
  t.equal(broker.nodeId, 0)
  const { brokers, controllerId } = await request(
    broker.bootstrapServers,
    ApiKey.Metadata,
    9,
    METADATA,
  )
  assertMatch(t, brokers, [{ nodeId: 0 }])
  t.equal(controllerId, 0)
})

t.test('a failed start leaks no resources', async (t) => {
  const taken = createServer()
  await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve))
  t.teardown(() => taken.close())
  const { port } = taken.address() as { port: number }
  const directory = join(temporaryDirectory(t), 'data')
  await t.rejects(startBroker({ port, directory }), /cannot listen on .*: port \d+ is in use/)
  await t.rejects(startBroker({ config: { 'num.partitions': 'x' }, directory }), /num.partitions/)
  const config = { 'controller.quorum.voters': '2@localhost:9093' }
  await t.rejects(startBroker({ config, directory }), /voters/)
  const broker = await startBroker({ directory })
  await broker.close()
})
