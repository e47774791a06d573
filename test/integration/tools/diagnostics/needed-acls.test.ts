import kafkajs, { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import { parse } from 'yaml'
import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { type BrokerOptions, startBroker, startCluster } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { producerOf } from '../../../support/clients/kafkajs.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { Client } from './scripted-client.ts'

const seed = { topics: { orders: {}, other: {} }, groups: { unrelated: { offsets: { other: 0 } } } }
const users = { app: 'secret' }
const kafkaOf = (config: KafkaConfig) =>
  new Kafka({ ...config, logLevel: logLevel.NOTHING, retry: { retries: 5, initialRetryTime: 10 } })

async function runService(config: KafkaConfig): Promise<void> {
  const kafka = kafkaOf(config)
  const admin = kafka.admin()
  const producer = producerOf(kafka, { idempotent: true })
  try {
    await admin.listTopics()
    await admin.listGroups()
    await admin.fetchOffsets({ groupId: 'unrelated' })
    await admin.createTopics({ topics: [{ topic: 'audit' }], waitForLeaders: false })
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'x' }] })
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()])
  }
}

const neededBy = (user: string) => [
  { user, allow: 'create', topic: 'audit' },
  { user, allow: 'write', topic: 'orders' },
  { user, allow: 'describe', topic: 'other' },
  { user, allow: 'describe', group: 'unrelated' },
]

t.test(
  'the printed ACLs omit listings and alternatives, outlast a reset, and suffice',
  async (t) => {
    await using open = await startBroker({ seed, users, controlPort: 0 })
    await runService(open.clients.kafkajs())
    await open.reset()
    const { environment } = commandLine(t)
    const lines = await runCommand('acls', ['needed', '--control', open.controlUrl!], {
      ...environment,
      SAMSA_CONTROL_TOKEN: open.controlToken!,
    })
    t.match(lines[0], /^# This list covers only what the clients did/)
    const { acls } = parse(lines.join('\n'))
    t.strictSame(acls, neededBy('app'))
    t.strictSame(open.acls.needed().acls, acls)
    await using secured = await startBroker({ seed, users, acls })
    await runService(secured.clients.kafkajs())
    t.strictSame(secured.acls.needed(), open.acls.needed())
  },
)

t.test(
  'a cluster lists anonymous clients by id, without its nodes and the samsa command',
  async (t) => {
    await using cluster = await startCluster({ brokers: 2, seed })
    await runService(cluster.clients.kafkajs('shop-1'))
    await commandLine(t).run(['topics', 'describe', 'other', '-b', cluster.bootstrapServers])
    t.strictSame(cluster.acls.needed().acls, neededBy('ANONYMOUS'))
    const admin = kafkaOf(cluster.clients.kafkajs('cleaner')).admin()
    await admin.deleteTopics({ topics: ['other'] }).finally(() => admin.disconnect())
    t.strictSame(cluster.acls.needed({ client: 'shop', as: 'shop' }).acls, neededBy('shop'))
    assertMatch(t, cluster.acls.needed({ client: 'cleaner' }).resources, [
      { operations: ['DELETE'], resourceName: 'other', clientIds: ['cleaner'] },
    ])
    t.throws(
      () => cluster.acls.needed({ user: 'shop' }),
      /Client ids without a login: cleaner and shop-1/,
    )
  },
)

t.test('the list includes isolated brokers, and the script omits the registry', async (t) => {
  await using broker = await startBroker({ seed, controlPort: 0, schemaRegistry: true })
  const response = await fetch(`${broker.controlUrl}/isolated-brokers`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{}',
  })
  const { bootstrapServers } = (await response.json()) as { bootstrapServers: string }
  await runService({ brokers: [bootstrapServers] })
  await (await fetch(`${broker.schemaRegistry!.url}/subjects`)).text()
  t.strictSame(broker.acls.needed({ as: 'a' }).acls, [
    { user: 'a', allow: 'read', topic: '_schemas' },
    ...neededBy('a'),
  ])
  const args = ['needed', '--format', 'kafka-acls', '--control', broker.controlUrl!]
  const lines = await runCommand('acls', args, commandLine(t).environment)
  t.equal(lines.filter((line) => line.startsWith('kafka-acls.sh')).length, 4)
})

async function denyConfigs(options: BrokerOptions) {
  await using broker = await startBroker({ seed, users, ...options })
  const admin = kafkaOf(broker.clients.kafkajs()).admin()
  const resources = ['orders', 'other'].map((name) => ({
    type: kafkajs.ConfigResourceTypes.TOPIC,
    name,
  }))
  await admin.describeConfigs({ resources, includeSynonyms: false }).catch(() => {})
  const { problems } = await diagnoseLater(broker)
  await admin.disconnect()
  return { problems, notes: broker.acls.needed().notes }
}

t.test(
  'a denial names its principal, operation and resource, and the remedy fits the setup',
  async (t) => {
    const { problems, notes } = await denyConfigs({ acls: [] })
    const texts = problems.flatMap(({ findings }) => findings.map(({ text }) => text)).sort()
    assertMatch(t, texts, [
      /for topic orders .*: User:app is denied DESCRIBE_CONFIGS/,
      /for topic other /,
    ])
    t.match(notes[1], /were denied/)
    const { remedy } = problems[0]!
    t.notMatch(remedy, /acls create|idempotent/)
    const acls = parse(remedy.match(/(?<=`)- [^`]+/g)!.join('\n'))
    t.strictSame((await denyConfigs({ acls })).problems, [])
    const config = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    }
    assertMatch(t, (await denyConfigs({ config })).problems, [
      {
        remedy:
          /`samsa acls create --principal User:app --operation describe-configs --topic orders /,
      },
    ])
  },
)

t.test("a selection by client id includes the registry's requests, which have none", async (t) => {
  await using broker = await startBroker({ seed, schemaRegistry: true })
  await runService(broker.clients.kafkajs('shop-1'))
  t.notMatch(broker.acls.needed({ client: 'shop' }).notes.join(), /schema registry/)
  await (await fetch(`${broker.schemaRegistry!.url}/subjects`)).text()
  const { acls, notes } = broker.acls.needed({ client: 'shop', as: 'a' })
  t.strictSame(acls, [{ user: 'a', allow: 'read', topic: '_schemas' }, ...neededBy('a')])
  t.match(notes[1], /schema registry have no client id/)
  t.throws(() => broker.acls.needed({ client: 'typo' }), /No recorded client matches/)
})

t.test('an idempotent producer is logged as denied only if it may write to no topic', async (t) => {
  const denialsWith = async (allow: 'read' | 'write') => {
    const lines: string[] = []
    const record = (_: object, text = '') => void lines.push(text)
    const logger = { ...silentLogger, info: record }
    const acls = [{ user: 'app', allow, topic: 'orders' }]
    await using broker = await startBroker({ seed, users, acls, logger })
    const producer = producerOf(kafkaOf(broker.clients.kafkajs()), { idempotent: true })
    await producer.connect().catch(() => {})
    await producer.disconnect()
    const { notes } = broker.acls.needed()
    return [...lines, ...notes].filter((line) => /denied/i.test(line))
  }
  t.strictSame(await denialsWith('write'), [])
  assertMatch(t, await denialsWith('read'), [/operation = IDEMPOTENT_WRITE/, /were denied/])
})

t.test('the remedy for a random name has a prefix, and never the name', async (t) => {
  const uuid = '9ecff2cb-23e3-490e-bd70-6bf3f2dfe6d8'
  const remedyFor = async (transactionalId: string) => {
    await using broker = await startBroker({ users, acls: [] })
    const config = { ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING }
    const producer = producerOf(new Kafka(config), { transactionalId })
    await t.rejects(producer.transaction().finally(() => producer.disconnect()))
    return (await diagnoseLater(broker)).problems[0]!.remedy
  }
  const remedy = await remedyFor(uuid)
  t.match(remedy, /Give it a fixed prefix in the service, and allow write on that prefix/)
  t.notMatch(remedy, uuid)
  t.match(
    await remedyFor(`shop-${uuid}`),
    /add `- \{ user: app, allow: write, transactionalId: \{ prefix: "?shop-"? \}/,
  )
})

t.test('a subscription to a pattern is covered, or has a note', async (t) => {
  await using broker = await startBroker({ seed: { topics: { 'data.unit1': {}, a: {} } } })
  const subscribe = async (clientId: string, subscribedTopicRegex: string) => {
    const client = new Client(broker, clientId)
    const join = { memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 1000, topicPartitions: [] }
    await client.send(ApiKey.ConsumerGroupHeartbeat, 1, { ...join, subscribedTopicRegex })
    await client.send(ApiKey.Metadata, 9, { topics: [{ name: 'data.unit1' }] })
    await client.disconnect()
    return broker.acls.needed({ client: clientId })
  }
  const covered = await subscribe('units', '(^data\\..*)')
  assertMatch(t, covered.resources, [
    { operations: ['READ'], resourceName: 'data.', patternType: 'PREFIXED' },
    { resourceType: 'GROUP' },
  ])
  t.equal(covered.notes.length, 1)
  t.match(
    (await subscribe('any', '.*unit1')).notes[1],
    /subscription ".\*unit1" has no fixed start/,
  )
  const classic = await new Client(broker, 'classic').join()
  t.equal(broker.acls.needed({ client: 'classic' }).notes.length, 1, 'a list of names has no note')
  await classic.send(ApiKey.Metadata, 9, { topics: null })
  t.match(
    broker.acls.needed({ client: 'classic' }).notes[1],
    /^classic listed all topics .* pattern/,
  )
  await classic.send(ApiKey.CreateTopics, 5, { topics: [] })
  t.match(broker.acls.needed({ client: 'classic' }).notes[2], /add describeConfigs/)
  await classic.disconnect()
})
