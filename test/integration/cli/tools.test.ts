import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runTool } from '../../../src/cli/tools/run.js'
import { startBroker } from '../../../src/index.js'
import { propertiesText } from '../../../src/protocol/java/properties.js'
import { temporaryDirectory } from '../../support/teardown.js'

// What is expected here is what Apache Kafka's own tools print.

const broker = await startBroker({ profile: 'kafka' })
t.teardown(() => broker.close())

interface Ran {
  readonly code: number
  readonly out: string
  /** For people. */
  readonly told: string
}

async function ran(tool: string, ...args: string[]): Promise<Ran> {
  const [out, told]: string[][] = [[], []]
  const code = await runTool(`kafka-${tool}`, args, {
    print: (line) => out!.push(line),
    printStderr: (line) => told!.push(line),
    write: async (bytes) => out!.push(...bytes.toString().split('\n').slice(0, -1)) >= 0,
    onStopSignal: () => {},
  })
  return { code, out: out!.join('\n'), told: told!.join('\n') }
}

const servers = ['--bootstrap-server', broker.bootstrapServers]
const topics = (...args: string[]) => ran('topics', ...servers, ...args)
const configs = (...args: string[]) => ran('configs', ...servers, ...args)

t.test('kafka-topics', async (t) => {
  const create = ['--create', '--topic', 'orders']
  const created = { code: 0, out: 'Created topic orders.', told: '' }
  t.strictSame(await topics(...create, '--partitions=2', '--replication-factor', '1'), created)
  t.match(await topics(...create), {
    code: 1,
    out: "Error while executing topic command : Topic 'orders' already exists.",
  })
  t.match(await topics(...create, '--if-not-exists'), { code: 0, out: '' })
  const set = ['--config', 'retention.ms=1000', '--config', 'cleanup.policy=compact']
  t.match(await topics('--create', '--topic', 'a.b', ...set), {
    out: /^WARNING: Due to limitations in metric names.*\nCreated topic a\.b\.$/,
  })
  t.match(await topics('--list'), { code: 0, out: 'a.b\norders' })
  t.match(await topics('--list', '--topic', 'o.*'), { out: 'orders' })
  const line = (partition: number) =>
    `\tTopic: orders\tPartition: ${partition}\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: `
  const { out } = await topics('--describe', '--topic', 'orders')
  const [head, ...lines] = out.split('\n')
  t.match(
    head,
    /^Topic: orders\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: min\.insync\.replicas=1$/,
  )
  t.strictSame(lines, [line(0), line(1)])
  t.match(await topics('--describe', '--topic', 'a.b'), {
    out: /Configs: min\.insync\.replicas=1,cleanup\.policy=compact,retention\.ms=1000\n/,
  })
  t.match(await topics('--alter', '--topic', 'orders', '--partitions', '3'), { code: 0, out: '' })
  t.match(await topics('--describe', '--topic', 'orders'), { out: 'PartitionCount: 3' })
  t.match(await topics('--delete', '--topic', 'missing'), {
    code: 1,
    out: "Error while executing topic command : Topic 'missing' does not exist as expected",
  })
  t.match(await topics('--delete', '--topic', 'missing', '--if-exists'), { code: 0, out: '' })
  t.match(await topics('--delete', '--topic', 'a.b'), { code: 0, out: '' })
  t.match(await topics('--list'), { out: 'orders' })
})

t.test('unsupported operations are rejected', async (t) => {
  t.match(await ran('topics', '--list'), { code: 1, told: /--bootstrap-server must be specified/ })
  t.match(await topics(), { code: 1, told: /Command must include exactly one action/ })
  t.match(await topics('--zookeeper', 'a'), {
    code: 1,
    told: /--zookeeper is not supported by samsa/,
  })
  t.match(await topics('--create'), { code: 1, told: /Missing required argument "\[topic\]"/ })
  t.match(await ran('delegation-tokens', ...servers), {
    code: 1,
    told: /is not supported by samsa/,
  })
})

t.test('kafka-broker-api-versions', async (t) => {
  const { code, out } = await ran('broker-api-versions', ...servers)
  t.equal(code, 0)
  t.match(out, /^\S+:\d+ \(id: 1 rack: null isFenced: false\) -> \(\n\tProduce\(0\): 0 to 13 /)
  t.match(await ran('broker-api-versions', '--bootstrap-server', '127.0.0.1:1'), { code: 1 })
})

t.test('kafka-configs', async (t) => {
  const topic = ['--entity-type', 'topics', '--entity-name', 'orders']
  const updated = { code: 0, out: 'Completed updating config for topic orders.' }
  const both = 'retention.ms=5000,cleanup.policy=[compact,delete]'
  t.match(await configs('--alter', ...topic, '--add-config', both), updated)
  const retention =
    '  retention.ms=5000 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:retention.ms=5000}'
  const policy =
    '  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete, DEFAULT_CONFIG:log.cleanup.policy=delete}'
  const title = 'Dynamic configs for topic orders are:'
  t.equal((await configs('--describe', ...topic)).out, [title, policy, retention].join('\n'))
  t.match(await configs('--alter', '--topic=orders', '--delete-config=cleanup.policy'), updated)
  t.equal((await configs('--describe', '--topic', 'orders')).out, [title, retention].join('\n'))
  t.match(await configs('--describe', '--topic', 'missing'), {
    code: 0,
    out: "The topic 'missing' doesn't exist and doesn't have dynamic config.",
  })
  const ofBroker = await configs('--describe', '--entity-type', 'brokers', '--entity-name', '1')
  t.equal(ofBroker.out, 'Dynamic configs for broker 1 are:')
})

t.test('kafka-console-consumer', async (t) => {
  await broker.topic('records').produce({ key: 'k', value: 'a', timestamp: 5 }, { value: 'b' })
  const consumer = (...args: string[]) =>
    ran('console-consumer', ...servers, '--topic', 'records', ...args)
  const read = await consumer('--from-beginning', '--max-messages', '2')
  t.strictSame(read, { code: 0, out: 'a\nb', told: 'Processed a total of 2 messages' })
  const all = ['key', 'timestamp', 'partition', 'offset', 'headers']
  const properties = all.flatMap((name) => ['--property', `print.${name}=true`])
  const place = ['--partition', '0', '--offset', '0', '--max-messages', '1']
  t.equal(
    (await consumer(...place, ...properties)).out,
    'CreateTime:5\tPartition:0\tOffset:0\tNO_HEADERS\tk\ta',
  )
  t.match(await consumer('--timeout-ms', '1'), { code: 0, out: '' })
})

t.test('kafka-consumer-groups', async (t) => {
  await broker.group('billing').commit({ records: 1 })
  t.match(await ran('consumer-groups', ...servers, '--list'), { code: 0, out: 'billing' })
  const { out } = await ran('consumer-groups', ...servers, '--describe', '--group', 'billing')
  t.strictSame(out.split('\n'), [
    '',
    'GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID',
    'billing         records         0          1               2               1               -               -               -',
  ])
})

t.test('cub kafka-ready', async (t) => {
  t.match(await ran('ready', '-b', broker.bootstrapServers, '1', '9'), { code: 0, told: '' })
  t.match(await ran('ready', '-b', broker.bootstrapServers, '2', '0.1'), {
    code: 1,
    told: /Expected 2 brokers but found only 1/,
  })
})

t.test('kafka-acls, and kafka-configs for users', async (t) => {
  const users = { admin: 'secret' }
  const secured = await startBroker({ users, acls: [{ user: 'admin', allow: 'all' }] })
  t.teardown(() => secured.close())
  const config = join(temporaryDirectory(t), 'client.properties')
  writeFileSync(config, propertiesText(Object.entries(secured.clients.java())))
  const asked = ['--bootstrap-server', secured.bootstrapServers, '--command-config', config]
  const acls = (...args: string[]) => ran('acls', ...asked, ...args)
  const orders = '`ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`'
  const line = (operation: string) =>
    `\t(principal=User:bob, host=*, operation=${operation}, permissionType=ALLOW)`
  const bob = ['--add', '--allow-principal', 'User:bob']
  t.strictSame(await acls(...bob, '--topic', 'orders', '--operation', 'Read'), {
    code: 0,
    out: `Adding ACLs for resource ${orders}: \n ${line('READ')}\n`,
    told: '',
  })
  const listed = `Current ACLs for resource ${orders}:\n${line('READ')}\n`
  t.match(await acls('--list', '--topic', 'orders'), { code: 0, out: listed })
  const producer = ['--producer', '--idempotent', '--topic=a', '--transactional-id=t']
  t.match(await acls(...bob, ...producer), { code: 0 })
  t.equal((await acls('--list', '--principal=User:bob')).out.match(/operation=/g)!.length, 7)
  t.match(await acls('--add', '--topic', 'a'), { code: 1, told: /You must specify one of/ })
  t.match(await acls(...bob), { code: 1, told: /at least one resource/ })
  t.match(await acls('--add', '--allow-principal=bob', '--topic=a'), {
    told: /principalType:principalName but got bob/,
  })

  const user = ['--entity-type', 'users', '--entity-name', 'carol']
  const userConfigs = (...args: string[]) => ran('configs', ...asked, ...user, ...args)
  const set = (text: string) => userConfigs('--alter', '--add-config', text)
  t.strictSame(await set('SCRAM-SHA-512=[password=hushhush]'), {
    code: 0,
    out: 'Completed updating config for user carol.',
    told: '',
  })
  const described =
    "SCRAM credential configs for user-principal 'carol' are SCRAM-SHA-512=iterations=4096"
  t.match(await userConfigs('--describe'), { code: 0, out: described })
  t.match(await set('SCRAM-SHA-512=[pass=hushhush]'), {
    code: 1,
    told: /^(?!.*hush).*must have the form/,
  })
  t.match(await set('producer_byte_rate=1'), { code: 0 })
  t.match(await userConfigs('--describe'), { out: "'carol' are producer_byte_rate=1.0" })
  t.match(await userConfigs('--alter', '--delete-config', 'producer_byte_rate'), { code: 0 })
  t.match(await userConfigs('--alter', '--delete-config', 'SCRAM-SHA-512'), { code: 0 })
  t.match(await userConfigs('--describe'), { code: 0, out: '' })
})
