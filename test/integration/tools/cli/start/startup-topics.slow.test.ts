import { t } from '#tap'
import { MemoryStore } from '../../../../../src/env/disk/memory-disk.ts'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import type { DescribeConfigsResponse } from '../../../../../src/protocol/schema/describe-configs.ts'
import type { MetadataResponse } from '../../../../../src/protocol/schema/metadata.ts'
import { type CliBrokerOptions, startCliBroker } from '../../../../support/cli-broker.ts'
import { freePort, freePorts } from '../../../../support/ports.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

const SEED = { topics: { state: {}, orders: { partitions: 3 } } }
const newDisk = () => new MemoryStore(64 * 1024 * 1024)

/** Retries until the port is open, like a client that started before the broker. */
async function send<T>(port: number, api: ApiKey, version: number, body: object): Promise<T> {
  const client = new WireClient('127.0.0.1', port)
  try {
    return await until(async () => {
      const result = await client.send(api, version, body).catch(() => undefined)
      return result?.kind === 'response' ? (result.body as T) : undefined
    }, 'a response')
  } finally {
    client.close()
  }
}

/** Requests the topic with automatic creation, and returns the replica count of each partition. */
async function replicaCounts(port: number, name = 'orders'): Promise<number[]> {
  const request = { topics: [{ name }], allowAutoTopicCreation: true }
  const { topics } = await send<MetadataResponse>(port, ApiKey.Metadata, 4, request)
  return topics[0]!.partitions.map(({ replicaNodes }) => replicaNodes.length)
}

async function cleanupPolicy(port: number): Promise<string | null> {
  const resources = [
    { resourceType: 2, resourceName: 'orders', configurationKeys: ['cleanup.policy'] },
  ]
  const { results } = await send<DescribeConfigsResponse>(port, ApiKey.DescribeConfigs, 1, {
    resources,
  })
  return results[0]!.configs[0]!.value
}

/** Prepares a cluster whose node 0 is also the controller. `port` belongs to that node. */
async function prepareCluster(t: Teardown) {
  const [port, controllerPort] = await freePorts(2)
  const start = async (
    id: number,
    KAFKA_CREATE_TOPICS = '',
    more: Partial<CliBrokerOptions> = {},
  ) => {
    const properties = {
      'node.id': `${id}`,
      'process.roles': id === 0 ? 'broker,controller' : 'broker',
      listeners:
        id === 0
          ? `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`
          : 'PLAINTEXT://127.0.0.1:0',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `0@127.0.0.1:${controllerPort}`,
      'controlled.shutdown.enable': 'false',
    }
    const broker = await startCliBroker({
      properties: new Map(Object.entries(properties)),
      opensControllerListeners: true,
      directories: ['/data'],
      disk: newDisk(),
      clusterId: 'ESIzRFVmd4iZqrvM3e7_AA',
      KAFKA_CREATE_TOPICS,
      ...more,
    })
    t.teardown(() => broker.close())
    return broker
  }
  return { port: port!, start }
}

t.test('a client that is already retrying gets the declared topic', async (t) => {
  const { port, start } = await prepareCluster(t)
  const counts = replicaCounts(port)
  await start(0, 'a,b,c,orders:3:1:compact')
  t.strictSame(await counts, [1, 1, 1])
  t.equal(await cleanupPolicy(port), 'compact')
})

t.test('a client that is already retrying gets the seeded topic', async (t) => {
  const plain = await prepareCluster(t)
  const [port, clusterPort] = [await freePort(), await freePort()]
  const seeds = [{ topics: { a: {} } }, SEED]
  for (const [target, start] of [
    [plain.port, () => plain.start(0, '', { seeds })],
    [port, () => startBroker({ port, seed: seeds })],
    [clusterPort, () => startCluster({ brokers: 1, port: clusterPort, seed: seeds })],
  ] as const) {
    const [counts, started] = await Promise.all([replicaCounts(target), start()])
    t.strictSame(counts, [1, 1, 1])
    await started.close()
  }
})

function collectWarnings() {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  return { logger, text: () => warnings.join('\n') }
}

for (const when of ['before', 'after']) {
  t.test(`a topic that a client creates ${when} the declaration is unchanged`, async (t) => {
    const { port, start } = await prepareCluster(t)
    const { logger, text } = collectWarnings()
    await start(0, when === 'after' ? 'orders:2:3:compact' : '', { logger })
    t.strictSame(await replicaCounts(port), [1])
    if (when === 'before') await start(1, 'orders:2:3:compact', { logger })
    await until(() => text().includes('left it unchanged'), 'the warning')
    t.match(
      text(),
      /partition count 1 instead of 2, replication factor 1 instead of 3, cleanup.policy delete instead of compact/,
    )
    t.strictSame(await replicaCounts(port), [1])
    t.equal(await cleanupPolicy(port), 'delete')
  })
}

t.test('a seed warns when it changes a config of an existing topic', async (t) => {
  const { port, start } = await prepareCluster(t)
  const disk = newDisk()
  await (await start(0, 'orders:1:1', { disk })).close()
  const { logger, text } = collectWarnings()
  const configs = { 'cleanup.policy': 'compact', 'retention.ms': 604_800_000 }
  await start(0, '', { disk, logger, seeds: [{ topics: { orders: { configs } } }] })
  t.equal(await cleanupPolicy(port), 'compact')
  t.strictSame(text().match(/The seed.*/g), [
    'The seed changed cleanup.policy of the existing topic orders from delete to compact',
  ])
})

t.test('a seed warns if a changed config deletes records', async (t) => {
  const { start } = await prepareCluster(t)
  const disk = newDisk()
  const starts: [configs: Record<string, string | number>, warning: RegExp][] = [
    [{}, /^$/],
    [{ 'retention.ms': 3_600_000 }, /to 3600000, so the broker will delete/],
    [{ 'retention.ms': -1 }, /to -1$/],
    [{ 'retention.bytes': 9000 }, /to 9000, so the broker will delete/],
    [{ 'cleanup.policy': 'compact' }, /to compact, so the broker will delete/],
    [{ 'retention.ms': 1000 }, /to 1000$/],
  ]
  for (const [configs, expected] of starts) {
    const { logger, text } = collectWarnings()
    const seeds = [{ topics: { orders: { configs, records: [{ key: 'k', value: 'x' }] } } }]
    await (await start(0, '', { disk, logger, seeds })).close()
    t.match(/The seed.*/.exec(text())?.[0] ?? '', expected)
  }
})
