import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { propertiesText } from '../../../../../src/protocol/java/properties.ts'
import { runTool } from '../../../../../src/tools/cli/kafka-tools/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

// The expected output is that of Apache Kafka's tools.

const broker = await startBroker({ profile: 'kafka' })
t.teardown(() => broker.close())

interface ToolResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

async function run(tool: string, ...args: string[]): Promise<ToolResult> {
  const [stdout, stderr]: string[][] = [[], []]
  const code = await runTool(`kafka-${tool}`, args, {
    print: (line) => stdout!.push(line),
    printStderr: (line) => stderr!.push(line),
    write: async (bytes) => stdout!.push(...bytes.toString().split('\n').slice(0, -1)) >= 0,
    onStopSignal: () => {},
  })
  return { code, stdout: stdout!.join('\n'), stderr: stderr!.join('\n') }
}

const servers = ['--bootstrap-server', broker.bootstrapServers]
const topics = (...args: string[]) => run('topics', ...servers, ...args)
const configs = (...args: string[]) => run('configs', ...servers, ...args)

t.test('kafka-topics', async (t) => {
  const create = ['--create', '--topic', 'orders']
  const created = { code: 0, stdout: 'Created topic orders.', stderr: '' }
  t.strictSame(await topics(...create, '--partitions=2', '--replication-factor', '1'), created)
  t.match(await topics(...create), {
    code: 1,
    stdout: "Error while executing topic command : Topic 'orders' already exists.",
  })
  t.match(await topics(...create, '--if-not-exists'), { code: 0, stdout: '' })
  const set = ['--config', 'retention.ms=1000', '--config', 'cleanup.policy=compact']
  t.match(await topics('--create', '--topic', 'a.b', ...set), {
    stdout: /^WARNING: Due to limitations in metric names.*\nCreated topic a\.b\.$/,
  })
  t.match(await topics('--list'), { code: 0, stdout: 'a.b\norders' })
  t.match(await topics('--list', '--topic', 'o.*'), { stdout: 'orders' })
  const line = (partition: number) =>
    `\tTopic: orders\tPartition: ${partition}\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: `
  const { stdout } = await topics('--describe', '--topic', 'orders')
  const [head, ...lines] = stdout.split('\n')
  t.match(
    head,
    /^Topic: orders\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: min\.insync\.replicas=1$/,
  )
  t.strictSame(lines, [line(0), line(1)])
  t.match(await topics('--describe', '--topic', 'a.b'), {
    stdout: /Configs: min\.insync\.replicas=1,cleanup\.policy=compact,retention\.ms=1000\n/,
  })
  t.match(await topics('--alter', '--topic', 'orders', '--partitions', '3'), {
    code: 0,
    stdout: '',
  })
  t.match(await topics('--describe', '--topic', 'orders'), { stdout: /PartitionCount: 3/ })
  t.match(await topics('--delete', '--topic', 'missing'), {
    code: 1,
    stdout: "Error while executing topic command : Topic 'missing' does not exist as expected",
  })
  t.match(await topics('--delete', '--topic', 'missing', '--if-exists'), { code: 0, stdout: '' })
  t.match(await topics('--delete', '--topic', 'a.b'), { code: 0, stdout: '' })
  t.match(await topics('--list'), { stdout: 'orders' })
})

t.test('unsupported operations are rejected', async (t) => {
  t.match(await run('topics', '--list'), {
    code: 1,
    stderr: /--bootstrap-server must be specified/,
  })
  t.match(await topics(), { code: 1, stderr: /Command must include exactly one action/ })
  t.match(await topics('--zookeeper', 'a'), {
    code: 1,
    stderr: /--zookeeper is not supported by samsa/,
  })
  t.match(await topics('--create'), { code: 1, stderr: /Missing required argument "\[topic\]"/ })
  t.match(await run('delegation-tokens', ...servers), {
    code: 1,
    stderr: /is not supported by samsa/,
  })
})

t.test('kafka-broker-api-versions', async (t) => {
  const { code, stdout } = await run('broker-api-versions', ...servers)
  t.equal(code, 0)
  t.match(stdout, /^\S+:\d+ \(id: 1 rack: null isFenced: false\) -> \(\n\tProduce\(0\): 0 to 13 /)
  t.match(await run('broker-api-versions', '--bootstrap-server', '127.0.0.1:1'), { code: 1 })
})

t.test('kafka-configs', async (t) => {
  const topic = ['--entity-type', 'topics', '--entity-name', 'orders']
  const updated = { code: 0, stdout: 'Completed updating config for topic orders.' }
  const both = 'retention.ms=5000,cleanup.policy=[compact,delete]'
  t.match(await configs('--alter', ...topic, '--add-config', both), updated)
  const retention =
    '  retention.ms=5000 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:retention.ms=5000}'
  const policy =
    '  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete, DEFAULT_CONFIG:log.cleanup.policy=delete}'
  const title = 'Dynamic configs for topic orders are:'
  t.equal((await configs('--describe', ...topic)).stdout, [title, policy, retention].join('\n'))
  t.match(await configs('--alter', '--topic=orders', '--delete-config=cleanup.policy'), updated)
  t.equal((await configs('--describe', '--topic', 'orders')).stdout, [title, retention].join('\n'))
  t.match(await configs('--describe', '--topic', 'missing'), {
    code: 0,
    stdout: "The topic 'missing' doesn't exist and doesn't have dynamic config.",
  })
  const ofBroker = await configs('--describe', '--entity-type', 'brokers', '--entity-name', '1')
  t.equal(ofBroker.stdout, 'Dynamic configs for broker 1 are:')
})

t.test('kafka-console-consumer', async (t) => {
  await broker.topic('records').produce({ key: 'k', value: 'a', timestamp: 5 }, { value: 'b' })
  const consumer = (...args: string[]) =>
    run('console-consumer', ...servers, '--topic', 'records', ...args)
  const read = await consumer('--from-beginning', '--max-messages', '2')
  t.strictSame(read, { code: 0, stdout: 'a\nb', stderr: 'Processed a total of 2 messages' })
  const all = ['key', 'timestamp', 'partition', 'offset', 'headers']
  const properties = all.flatMap((name) => ['--property', `print.${name}=true`])
  const place = ['--partition', '0', '--offset', '0', '--max-messages', '1']
  t.equal(
    (await consumer(...place, ...properties)).stdout,
    'CreateTime:5\tPartition:0\tOffset:0\tNO_HEADERS\tk\ta',
  )
  t.match(await consumer('--timeout-ms', '1'), { code: 0, stdout: '' })
})

t.test('kafka-consumer-groups', async (t) => {
  await broker.group('billing').commit({ records: 1 })
  t.match(await run('consumer-groups', ...servers, '--list'), { code: 0, stdout: 'billing' })
  const { stdout } = await run('consumer-groups', ...servers, '--describe', '--group', 'billing')
  t.strictSame(stdout.split('\n'), [
    '',
    'GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID',
    'billing         records         0          1               2               1               -               -               -',
  ])
})

t.test('cub kafka-ready', async (t) => {
  t.match(await run('ready', '-b', broker.bootstrapServers, '1', '9'), { code: 0, stderr: '' })
  t.match(await run('ready', '-b', broker.bootstrapServers, '2', '0.1'), {
    code: 1,
    stderr: /Expected 2 brokers but found only 1/,
  })
})

t.test('kafka-acls, and kafka-configs for users', async (t) => {
  const users = { admin: 'secret' }
  const secured = await startBroker({ users, acls: [{ user: 'admin', allow: 'all' }] })
  t.teardown(() => secured.close())
  const config = join(temporaryDirectory(t), 'client.properties')
  writeFileSync(config, propertiesText(Object.entries(secured.clients.java())))
  const connectionArgs = [
    '--bootstrap-server',
    secured.bootstrapServers,
    '--command-config',
    config,
  ]
  const acls = (...args: string[]) => run('acls', ...connectionArgs, ...args)
  const orders = '`ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`'
  const line = (operation: string) =>
    `\t(principal=User:bob, host=*, operation=${operation}, permissionType=ALLOW)`
  const bob = ['--add', '--allow-principal', 'User:bob']
  t.strictSame(await acls(...bob, '--topic', 'orders', '--operation', 'Read'), {
    code: 0,
    stdout: `Adding ACLs for resource ${orders}: \n ${line('READ')}\n`,
    stderr: '',
  })
  const listed = `Current ACLs for resource ${orders}:\n${line('READ')}\n`
  t.match(await acls('--list', '--topic', 'orders'), { code: 0, stdout: listed })
  const producer = ['--producer', '--idempotent', '--topic=a', '--transactional-id=t']
  t.match(await acls(...bob, ...producer), { code: 0 })
  t.equal((await acls('--list', '--principal=User:bob')).stdout.match(/operation=/g)!.length, 7)
  t.match(await acls('--add', '--topic', 'a'), { code: 1, stderr: /You must specify one of/ })
  t.match(await acls(...bob), { code: 1, stderr: /at least one resource/ })
  t.match(await acls('--add', '--allow-principal=bob', '--topic=a'), {
    stderr: /principalType:principalName but got bob/,
  })

  const user = ['--entity-type', 'users', '--entity-name', 'carol']
  const userConfigs = (...args: string[]) => run('configs', ...connectionArgs, ...user, ...args)
  const set = (text: string) => userConfigs('--alter', '--add-config', text)
  t.strictSame(await set('SCRAM-SHA-512=[password=hushhush]'), {
    code: 0,
    stdout: 'Completed updating config for user carol.',
    stderr: '',
  })
  const described =
    "SCRAM credential configs for user-principal 'carol' are SCRAM-SHA-512=iterations=4096"
  t.match(await userConfigs('--describe'), { code: 0, stdout: described })
  t.match(await set('SCRAM-SHA-512=[pass=hushhush]'), {
    code: 1,
    stderr: /^(?!.*hush).*must have the form/,
  })
  t.match(await set('producer_byte_rate=1'), { code: 0 })
  t.match(await userConfigs('--describe'), { stdout: /'carol' are producer_byte_rate=1\.0/ })
  t.match(await userConfigs('--alter', '--delete-config', 'producer_byte_rate'), { code: 0 })
  t.match(await userConfigs('--alter', '--delete-config', 'SCRAM-SHA-512'), { code: 0 })
  t.match(await userConfigs('--describe'), { code: 0, stdout: '' })
})
