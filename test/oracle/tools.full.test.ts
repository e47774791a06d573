// @tools jdk kafka
// @timeout 600

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { parseAddress } from '../../src/env/net/address-text.ts'
import { systemNetwork } from '../../src/env/net/node-network.ts'
import { systemRandom } from '../../src/env/random.ts'
import { systemClock } from '../../src/env/time/clock.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../src/protocol/schema/consumer-group-heartbeat.ts'
import { ClusterClient } from '../../src/tools/cluster-client/cluster-client.ts'
import { installApacheKafka, type Tool } from '../support/apache-kafka/apache-kafka.ts'
import { runToolInSharedJvm } from '../support/apache-kafka/shared-jvm.ts'
import { startBroker, startCluster } from '../support/full-waits.ts'
import { runOwnTool, type ToolRun } from '../support/own-tool.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'
import { BINARY_VALUES, CASES, FILES, REASSIGNMENT_ERRORS, REASSIGNMENTS } from './tools/cases.ts'

// Runs the same command lines with Apache Kafka's tools and with samsa's, each against a broker of its
// own, and compares stdout and the exit codes.

installApacheKafka()
const directory = temporaryDirectory(t)
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text)

const runKafkaTool = (tool: string, args: readonly string[], stdin = ''): Promise<ToolRun> =>
  runToolInSharedJvm(tool as Tool, args, stdin, 'latin1')

const config = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  // The records of the topic `binary` have timestamps in 1970.
  'log.retention.ms': '-1',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
const theirs = await startBroker({ profile: 'kafka', config })
const ours = await startBroker({ profile: 'kafka', config })
t.teardown(() => Promise.all([theirs.close(), ours.close()]))

/** Converts Kafka's output to samsa's expected output: see "Differences from Kafka's tools" in docs/reference/tools.md. */
function withKnownDifferences(run: ToolRun): ToolRun {
  const stdout = run.stdout
    .replace(/^(Warning:|Option) --\S+ is deprecated.*\n/gm, '')
    .replace(/(?<="log_dirs":\[)[^\]]*/g, (paths) => paths.replace(/"[^"]*"/g, '"any"'))
    .replace(/(Error while executing ACL command: .*\n)[\s\S]*/, '$1')
    .replace(
      /Cannot invoke "java\.io\.Console.*/,
      'No confirmation on standard input: pass --force',
    )
  return { ...run, stdout }
}

function comparable(tool: string, { code, stdout, stderr }: ToolRun) {
  if (tool === 'reassign-partitions' && code !== 0) {
    // Kafka prints this tool's errors and their stack traces to stdout.
    const cause =
      REASSIGNMENT_ERRORS.find((each) => each.test(stdout + stderr))?.source ?? stdout + stderr
    return { code, cause, before: stdout.split(/^(?:Error|Cannot execute)/m)[0] }
  }
  const text = stdout
    .replace(/(TopicId|Cluster ID): \S{22}/g, '$1: ID')
    .replace(/(?<=127\.0\.0\.1[: ])\d{4,5} ?/g, 'PORT')
  if (tool !== 'acls') return { code, lines: text.split('\n') }
  // Kafka's order of ACLs depends on the addresses of Java objects.
  const blocks = text.split('\n\n').flatMap((block) => {
    const lines = block.split('\n').map((line) => line.trim())
    const heading = lines.find((line) => line.includes('`ResourcePattern'))
    return lines.map((line) => (line.startsWith('(') ? `${heading} ${line}` : line))
  })
  return { code, lines: blocks.sort() }
}

type Target = { readonly bootstrapServers: string }

async function compare(
  t: Test,
  command: string,
  stdin = '',
  ourBroker: Target = ours,
  theirBroker: Target = theirs,
): Promise<void> {
  const [tool = '', ...words] = command
    .split(' ')
    .map((word) => (word in FILES ? join(directory, word) : word.replaceAll('·', ' ')))
  const argsFor = ({ bootstrapServers }: Target) => [
    ...words,
    '--bootstrap-server',
    bootstrapServers,
  ]
  const [expected, actual] = await Promise.all([
    runKafkaTool(tool, argsFor(theirBroker), stdin),
    runOwnTool(tool, argsFor(ourBroker), { stdin }),
  ])
  t.strictSame(
    comparable(tool, actual),
    comparable(tool, withKnownDifferences(expected)),
    command,
    {
      stderr: { kafka: expected.stderr.slice(0, 300), samsa: actual.stderr },
    },
  )
}

/** Kafka's consumer joins a random group when it is given none. */
async function deleteRandomGroups(): Promise<void> {
  const servers = ['--bootstrap-server', theirs.bootstrapServers]
  const { stdout } = await runOwnTool('consumer-groups', [...servers, '--list'])
  const groups = (stdout.match(/^console-consumer-\d+$/gm) ?? []).map((id) => `--group=${id}`)
  await runOwnTool('consumer-groups', [...servers, '--delete', ...groups])
}

for (const [name, cases] of Object.entries(CASES)) {
  t.test(`kafka-${name}`, async (t) => {
    if (name === 'console-consumer') {
      const records = BINARY_VALUES.map((hex, i) => ({
        value: hex && Buffer.from(hex, 'hex'),
        timestamp: 1000 + i,
      }))
      for (const broker of [theirs, ours]) await broker.topic('binary').produce(...records)
    }
    if (name === 'consumer-groups') await deleteRandomGroups()
    for (const each of cases)
      await (typeof each === 'string' ? compare(t, each) : compare(t, ...each))
  })
}

t.test('kafka-reassign-partitions', async (t) => {
  const start = async () => {
    const cluster = await startCluster({ brokers: 2, profile: 'kafka' })
    t.teardown(() => cluster.close())
    const run = (tool: string, line: string) =>
      runOwnTool(tool, [...line.split(' '), '--bootstrap-server', cluster.bootstrapServers])
    await run('topics', '--create --topic orders --replica-assignment 0,0')
    await run('topics', '--create --topic audit --replica-assignment 0')
    cluster.degrade({ from: 1, to: 0, delayMs: 3_600_000 })
    return { cluster, run }
  }
  const both = [await start(), await start()] as const
  const compareAll = async (commands: readonly string[]) => {
    for (const command of commands) {
      // This also waits until every broker has the current metadata.
      for (const { cluster } of both) await cluster.waitForLeader('orders')
      await compare(t, command, '', both[0].cluster, both[1].cluster)
    }
  }
  await compareAll(REASSIGNMENTS.stalled)
  for (const { cluster, run } of both) {
    const isActive = async () =>
      (await run('reassign-partitions', '--list')).stdout.includes('adding')
    t.ok(await isActive())
    cluster.heal()
    // A restart replaces the delayed connection.
    await cluster.brokers[1]!.stop()
    await cluster.brokers[1]!.start()
    await until(async () => !(await isActive()), 'the reassignments', 120_000)
  }
  await compareAll(REASSIGNMENTS.completed)
})

t.test("samsa's consumer shares a group with Kafka's", async (t) => {
  const args = [
    '--bootstrap-server',
    theirs.bootstrapServers,
    '--topic',
    'orders',
    '--group',
    'mixed',
  ]
  const fast = ['--command-property', 'heartbeat.interval.ms=100']
  let stop = (_: number): void => {}
  const own = runOwnTool('console-consumer', [...args, ...fast], {
    onStopSignal: (listener) => {
      stop = listener
    },
  })
  const describe = async () =>
    (
      await runOwnTool('consumer-groups', [
        args[0]!,
        args[1]!,
        '--describe',
        '--group',
        'mixed',
        '--members',
        '--verbose',
      ])
    ).stdout
  await until(async () => (await describe()).includes('orders:0,1,2,3'))
  for (const command of [
    ...['', ' --members', ' --members --verbose', ' --state'].map(
      (rest) => `--describe --group mixed${rest}`,
    ),
    '--delete --group mixed',
    '--delete-offsets --group mixed --topic orders',
    '--reset-offsets --group mixed --topic orders --to-earliest --execute',
  ]) {
    await compare(t, `consumer-groups ${command}`, '', theirs)
  }
  const kafka = runKafkaTool('console-consumer', [
    ...args,
    ...fast,
    '--max-messages',
    '2',
    '--from-beginning',
  ])
  await until(async () =>
    /orders:0,1 [\s\S]*orders:2,3|orders:2,3[\s\S]*orders:0,1 /.test(await describe()),
  )
  const { stdout } = await runOwnTool(
    'console-producer',
    args
      .slice(0, 4)
      .concat(
        '--command-property',
        'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
      ),
    { stdin: 'w\nx\ny\nz\n' },
  )
  t.equal(stdout, '')
  t.match(await kafka, { code: 0, stdout: /^.\n.\n$/ })
  await until(async () => (await describe()).includes('orders:0,1,2,3'))
  stop(130)
  t.equal((await own).code, 130)
})

t.test('groups that use the consumer protocol', async (t) => {
  const options = {
    network: systemNetwork,
    clock: systemClock,
    random: systemRandom,
    clientId: 'c',
  }
  const brokers = await ClusterClient.connect([parseAddress(theirs.bootstrapServers)], options)
  t.teardown(() => brokers.close())
  const member = { groupId: 'modern', memberId: 'm', memberEpoch: 0, instanceId: 'static' }
  await brokers
    .coordinator('group', 'modern')
    .send(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, 1, {
      ...member,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders', 'letters'],
      topicPartitions: [],
    })
  for (const rest of ['--verbose', '--members --verbose', '--state --verbose']) {
    await compare(t, `consumer-groups --describe --group modern ${rest}`, '', theirs)
  }
  await compare(t, 'consumer-groups --list --type', '', theirs)
})
