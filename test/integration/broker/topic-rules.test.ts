import { join } from 'node:path'
import { t } from '#tap'
import { parseRules } from '../../../src/controller/rules/rules-file.ts'
import { topicConfigs } from '../../../src/metadata/config/topic-configs.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { setConfig } from '../../support/set-config.ts'
import { warningLog } from '../../support/warning-log.ts'

// test/oracle/scripts/topic-rules.ts compares the responses with Apache Kafka's.

const REDUCE = { 'samsa.reduce.replication.factor': 'true' }
const CLOUD = { 'samsa.topic.rules': 'confluent-cloud', ...REDUCE }
const TOPIC = 2

for (const brokers of [1, 2]) {
  t.test(`a production topic works on ${brokers} broker(s)`, async (t) => {
    const options = { config: { ...CLOUD, 'transaction.state.log.replication.factor': '3' } }
    const broker = await (brokers === 1
      ? startBroker(options)
      : startCluster({ ...options, brokers }))
    const kafka = clientOf(broker.bootstrapServers)
    const [admin, producer] = [kafka.admin(), producerOf(kafka, { transactionalId: 'shop' })]
    t.teardown(async () => {
      await Promise.all([admin.disconnect(), producer.disconnect()])
      await broker.close()
    })
    for (const replicas of [1, 2, 4]) {
      await t.rejects(broker.createTopic('orders', { replicas }), /factor must be 3, not/)
    }
    const configs = {
      'min.insync.replicas': '2',
      'confluent.topic.type': 'standard',
      'confluent.schema.validation.context.name': 'default',
      'flush.ms': '1',
    }
    await broker.createTopic('orders', { replicas: 3, configs })
    await Promise.all([admin.connect(), producer.connect()])
    const transaction = await producer.transaction()
    for (const topic of ['orders', 'automatic']) {
      const [result] = await transaction.send({ topic, acks: -1, messages: [{ value: 'a' }] })
      t.equal(result!.baseOffset, '0')
    }
    await transaction.commit()
    const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] })
    t.equal(topics[0]!.partitions[0]!.replicas.length, brokers)
    const { resources } = await admin.describeConfigs({
      resources: [{ type: TOPIC, name: 'orders' }],
      includeSynonyms: false,
    })
    const stored = resources[0]!.configEntries.filter(({ configSource }) => configSource === 1)
    t.strictSame(
      stored.map(({ configName }) => configName),
      ['min.insync.replicas'],
    )
  })
}

t.test('the log names the setting that reduces the replication factor, once', async (t) => {
  const { logger, warnings } = warningLog()
  const broker = await startBroker({ logger })
  t.teardown(() => broker.close())
  await t.rejects(broker.createTopic('orders', { replicas: 3 }), /only 1 broker/)
  await t.rejects(broker.createTopic('orders', { replicas: 3 }), /only 1 broker/)
  t.equal(warnings.length, 1)
  t.match(warnings[0], /set samsa\.reduce\.replication\.factor=true/)
})

for (const start of [startBroker, startCluster]) {
  t.test(`${start.name}: existing topics, internal topics and defaults are exempt`, async (t) => {
    const root = t.testdir({
      'rules.yaml': 'names: [shop-.+]\npartitions: {min: 2}\nconfigs: {retention.ms: {max: 1000}}',
    })
    const directory = join(root, 'data')
    const unlimited = { configs: { 'retention.ms': '-1' } }
    const before = await start({
      directory,
      seed: { topics: { old: { ...unlimited, records: [{ value: 'a' }] } } },
    })
    await before.close()
    const broker = await start({
      directory,
      config: { 'samsa.topic.rules': join(root, 'rules.yaml') },
    })
    try {
      await broker.seed({
        topics: { old: unlimited, 'shop-default': {} },
        schemas: { 'old-value': { versions: [{ schema: '"string"' }] } },
      })
      await t.rejects(broker.createTopic('new'), /rule names/)
      await t.rejects(broker.createTopic('shop-a', { partitions: 1 }), /at least 2, not 1/)
      await t.rejects(broker.createTopic('shop-a', unlimited), /at most 1000, not -1/)
      await broker.restore(await broker.snapshot())
      t.equal((await broker.topic('old').records()).length, 1, 'a restore recreates the topic')
    } finally {
      await broker.close()
    }
  })

  t.test(`${start.name}: a missing rules file fails the start`, async (t) => {
    const config = { 'samsa.topic.rules': 'confluent' }
    await t.rejects(
      async () => start({ config }),
      /no such file; specify a rules file or confluent-cloud/,
    )
  })
}

t.test('a mistake in a rules file is named', async (t) => {
  const mistakes = {
    '': /the file must be a YAML or JSON mapping/,
    'replicationFactor: 3':
      /unknown key replicationFactor in the file; expected replicationFactors/,
    'replicationFactors: 3': /replicationFactors must be a list/,
    'replicationFactors: [0]': /0 is not a positive integer/,
    'names: []': /names is empty/,
    'names: ["*"]': /\* is not in RE2 syntax/,
    'names: [a]\nnames: [b]': /must be unique at line 2/,
    'partitions: {min: 3, max: 2}': /min 3 is greater than max 2/,
    'configs: {segment.byte: {min: 1}}': /did you mean segment.bytes/,
    'configs: {segment.bytes: {min: 50MB}}': /50MB .*configs.segment.bytes.min/,
    'configs: {retention.ms: {max: -1}}': /omit it for no limit/,
    'configs: {cleanup.policy: {min: 1}}': /unknown key min .* expected values/,
    'configs: {cleanup.policy: {values: [compacted]}}': /Invalid value compacted/,
    'forbiddenConfigs: [constructor]': /unknown topic config constructor/,
    'forbiddenConfigs: [flush.ms]\nignoredConfigs: [flush.ms]': /flush.ms is in more than one/,
  }
  for (const [text, message] of Object.entries(mistakes)) {
    t.throws(() => parseRules(Buffer.from(text), topicConfigs), message, text)
  }
})

t.test('JSON in UTF-16 keeps a 64-bit limit exact', async (t) => {
  const text = '\ufeff{"configs": {"flush.ms": {"max": 9223372036854775806}}}'
  const { configs } = parseRules(Buffer.from(text, 'utf16le'), topicConfigs)
  t.equal(configs!.get('flush.ms')!.max, 9223372036854775806n)
})

t.test('a rules file can have any line ends', async (t) => {
  for (const end of ['\r\n', '\r']) {
    const text = ['configs:', '  flush.ms:', '    max: 5'].join(end)
    t.equal(parseRules(Buffer.from(text), topicConfigs).configs!.get('flush.ms')!.max, 5n)
  }
})

t.test('confluent-cloud rejects only the change from delete to both policies', async (t) => {
  const { logger, warnings } = warningLog()
  await using broker = await startBroker({ config: CLOUD, logger })
  const both = { configs: { 'cleanup.policy': 'compact,delete' } }
  await broker.seed({ topics: { orders: {}, created: both } })
  for (const [policy, expected] of [
    ['compact,delete', 'INVALID_CONFIG'],
    ['compact', 'NONE'],
    ['compact,delete', 'NONE'],
    ['compact', 'NONE'],
    ['delete', 'NONE'],
    ['delete, compact', 'INVALID_CONFIG'],
  ] as const) {
    t.equal(await setConfig(broker, [TOPIC, 'orders'], 'cleanup.policy', policy), expected, policy)
  }
  t.equal(await setConfig(broker, [TOPIC, 'created'], 'cleanup.policy', 'delete'), 'NONE')
  warnings.length = 0
  await broker.seed({ topics: { created: both } })
  t.match(warnings.join(), /cannot change from delete to compact,delete/, 'a seed only warns')
})

t.test('confluent-cloud raises the default limits, unless they are set', async (t) => {
  const large = { value: 'x'.repeat(1_500_000) }
  const future = { value: 'a', timestamp: Date.now() + 7_200_000 }
  const limits = { 'message.max.bytes': '1000', 'log.message.timestamp.after.max.ms': '1000' }
  await using cloud = await startBroker({ config: CLOUD })
  await using limited = await startBroker({ config: { ...CLOUD, ...limits } })
  for (const [record, error] of [
    [large, /MESSAGE_TOO_LARGE|max\.message\.bytes/],
    [future, /timestamp/i],
  ] as const) {
    const seed = { topics: { orders: { records: [record] } } }
    await t.resolves(cloud.seed(seed))
    await t.rejects(limited.seed(seed), error)
  }
})
