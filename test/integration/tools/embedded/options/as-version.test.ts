import { readFileSync } from 'node:fs'
import { Kafka, logLevel } from 'kafkajs'
import { expectWarning, t } from '#tap'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../../../../src/index.ts'
import { ApiKey, type ApiName } from '../../../../../src/protocol/api-keys.ts'
import { errorsIn } from '../../../../../src/tools/cluster-client/response-errors.ts'
import { startWithKafkaDefaults } from '../../../../support/kafka-defaults.ts'
import { type ReleaseView, releaseView } from '../../../../support/release-view.ts'
import type { Body } from '../../../../support/requests/session.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

/** The differences that docs/reference/testing/older-versions.md lists. */
const WITHOUT_VERSION_0 = /DelegationToken$|^(AlterReplicaLogDirs|WriteTxnMarkers)$/
const AS_IN_KAFKA_4 =
  /^(group\.(coordinator|share)\.|group\.consumer\.assignors|remote\.log\.manager\.|sasl\.oauthbearer\.expected\.audience)/
const IGNORED_FORMAT = /^samsa does not act on: message\.format\.version \(set on topic orders\)$/
const SOFTWARE = { clientSoftwareName: 'a', clientSoftwareVersion: '1' }
const DAY_MS = 86_400_000

async function send(
  { bootstrapServers }: { bootstrapServers: string },
  api: ApiName,
  version: number,
  body: object,
): Promise<Body> {
  const client = WireClient.to(bootstrapServers.split(',')[0]!)
  const outcome: Body = await client.send(ApiKey[api], version, body)
  client.close()
  return outcome.body
}

for (const asVersion of ['3.7.0', '3.9.1']) {
  t.test(`a client sees the recorded Apache Kafka ${asVersion}`, async (t) => {
    const path = `test/golden/kafka-3/${asVersion}.golden.json`
    const { apis, broker: defaults, ...kafka }: ReleaseView = JSON.parse(readFileSync(path, 'utf8'))
    await using broker = await startWithKafkaDefaults({ asVersion })
    const { broker: ownDefaults, ...samsa } = await releaseView(broker.bootstrapServers)
    for (const name in apis)
      if (WITHOUT_VERSION_0.test(name)) apis[name] = apis[name]!.replace(/^0/, '1')
    t.strictSame(samsa, { apis, ...kafka })
    const compared = Object.keys(defaults).filter(
      (name) => name in ownDefaults && !AS_IN_KAFKA_4.test(name),
    )
    t.ok(compared.includes('inter.broker.protocol.version'))
    t.strictSame(
      compared.filter((name) => ownDefaults[name] !== defaults[name]),
      [],
    )
  })
}

for (const asVersion of ['1.0', '3.7']) {
  t.test(`a cluster as ${asVersion} replicates transactions, and resets`, async (t) => {
    expectWarning(t, IGNORED_FORMAT)
    const configs = { 'segment.bytes': 200, 'message.format.version': '2.8' }
    const seed = { topics: { orders: { partitions: 2, configs } } }
    await using cluster = await startCluster({ brokers: 2, asVersion, seed })
    const { apiKeys } = await send(cluster, 'ApiVersions', 0, {})
    t.match(apiKeys[ApiKey.Fetch], { minVersion: 0, maxVersion: asVersion === '1.0' ? 6 : 16 })
    const kafka = new Kafka({ ...cluster.clients.kafkajs(), logLevel: logLevel.NOTHING })
    const producer = kafka.producer({ transactionalId: 'tx' })
    await producer.connect()
    const transaction = await producer.transaction()
    const messages = [0, 1].map((partition) => ({ partition, value: 'a' }))
    await transaction.send({ topic: 'orders', messages })
    await transaction.commit()
    await producer.disconnect()
    t.equal((await cluster.waitForMessages('orders', 2)).length, 2)
    await cluster.reset()
    const resources = [{ resourceType: 2, resourceName: 'orders', configurationKeys: null }]
    const { results } = await send(cluster, 'DescribeConfigs', 0, { resources })
    for (const [name, value] of Object.entries(configs))
      t.equal(results[0].configs.find((each: Body) => each.name === name).value, `${value}`)
  })
}

t.test('a directory keeps its feature levels, and opens without the option', async (t) => {
  expectWarning(t, IGNORED_FORMAT)
  const level = async (options: object): Promise<number> => {
    await using broker = await startBroker(options)
    const { finalizedFeatures } = await send(broker, 'ApiVersions', 3, SOFTWARE)
    return finalizedFeatures.find(({ name }: Body) => name === 'metadata.version').maxVersionLevel
  }
  const configs = { 'segment.bytes': 200, 'message.format.version': '2.8' }
  const old = { asVersion: '3.7', seed: { topics: { orders: { configs } } } }
  for (const [expected, ...runs] of [
    [19, old, {}],
    [30, {}, old],
  ] as const) {
    const directory = temporaryDirectory(t)
    for (const options of runs) t.equal(await level({ directory, ...options }), expected)
  }
})

t.test('a future timestamp is accepted, unless an explicit setting limits it', async (t) => {
  const produce = async (config: Record<string, string>): Promise<void> => {
    await using broker = await startBroker({ asVersion: '3.9', config })
    await broker.seed({
      topics: { a: { records: [{ value: 'a', timestamp: Date.now() + DAY_MS }] } },
    })
  }
  await t.resolves(produce({}))
  for (const kind of ['after', 'difference'])
    await t.rejects(produce({ [`log.message.timestamp.${kind}.max.ms`]: '1000' }), /timestamp/i)
})

t.test('the consumer protocol and newer topic configs remain available', async (t) => {
  const seed = { topics: { a: { configs: { 'compression.gzip.level': 1 } } } }
  await using broker = await startBroker({ asVersion: '3.7', seed })
  await until(
    async () =>
      (await send(broker, 'FindCoordinator', 3, { key: 'g', keyType: 0 })).errorCode === 0,
  )
  const join = {
    groupId: 'g',
    memberId: '',
    memberEpoch: 0,
    rebalanceTimeoutMs: 1000,
    subscribedTopicNames: ['a'],
    topicPartitions: [],
  }
  t.strictSame(errorsIn(await send(broker, 'ConsumerGroupHeartbeat', 0, join)), [])
  t.match(await broker.report(), /g: \w+, 1 member/)
})

t.test('features that a directory of Kafka 3 lacks cause warnings', async (t) => {
  const directory = temporaryDirectory(t)
  const warningsOf = async (options: object): Promise<string> => {
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
    await using broker = await startBroker({ directory, logger, ...options })
    t.equal((await broker.topic('jobs').records()).length, 1)
    return warnings.join('\n')
  }
  const topics = { jobs: { records: [{ value: 'a' }] } }
  const seed = { topics, shareGroups: { workers: { offsets: { jobs: 0 } } } }
  t.match(await warningsOf({ asVersion: '3.9', seed }), /^Skipped the share groups workers.*$/)
  t.match(await warningsOf({}), /Kafka 3\.9.*kafka-features .* upgrade --release-version 4\.3$/)
})

t.test('Kafka 3 restores a snapshot without its share groups', async (t) => {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  const topics = { jobs: { records: [{ value: 'a' }] } }
  const seed = { topics, shareGroups: { workers: { offsets: { jobs: 0 } } } }
  await using source = await startBroker({ seed, logger })
  const snapshot = await source.snapshot()
  await source.restore(snapshot)
  await using broker = await startBroker({ asVersion: '3.9', logger })
  await broker.reset()
  t.strictSame(warnings, [])
  await broker.restore(snapshot)
  t.equal(await broker.topic('jobs').count(), 1)
  t.strictSame(warnings, [
    'Skipped the share groups workers, because the feature share.version is 0',
  ])
})
