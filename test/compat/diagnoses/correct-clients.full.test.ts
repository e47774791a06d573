// @tools jdk kafka go confluent-kafka aiokafka kafka-python confluent-javascript platformatic
// @weight 6
// @timeout 900

// The negative control: no diagnosis may accuse a correct application.
// It needs the whole machine, because a starved broker makes the clients' heartbeats time out.
// Each application reads commands: `start` adds an instance, and `stop` closes the oldest one.

import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { type ClientWarning, startCluster } from '../../../src/index.ts'
import type { ClientsOverview } from '../../../src/tools/console/clients/clients.ts'
import type { DiagnosedGroup } from '../../../src/tools/console/groups/routes.ts'
import { describeWarning } from '../../../src/tools/diagnostics/diagnosis/checks/warnings/client-warning.ts'
import type { Rebalance } from '../../../src/tools/diagnostics/diagnosis/evidence/rebalance.ts'
import type { Finding } from '../../../src/tools/diagnostics/diagnosis/rules/finding.ts'
import { RULES, type RuleName } from '../../../src/tools/diagnostics/diagnosis/rules/rules.ts'
import { compileJava, javaCommand, kill } from '../../support/clients/java.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const SOURCES = 'test/compat/diagnoses'
const TIMEOUT_MS = 180_000
const POLL_MS = 1000
/** Longer than the time after which any rule reports inactivity. */
const IDLE_MS = 11_000
/** The input topic of each group. Only `orders` has aborted transactions. */
const INPUTS = {
  kafkajs: 'orders',
  'kafkajs-slow': 'ledger',
  librdkafka: 'orders',
  java: 'orders',
  'java-classic': 'ledger',
  'franz-go': 'orders',
  streams: 'orders',
  'java-share': 'ledger',
  sarama: 'orders',
  'kafka-go': 'ledger',
  aiokafka: 'orders',
  'kafka-python': 'orders',
  'confluent-node': 'orders',
  platformatic: 'orders',
}
const GROUPS = Object.keys(INPUTS)
/** A guess, blame or advice. */
const ACCUSATION =
  /\b(probably|likely|may be|either|stuck|is slow|stalled|crash\w*|did you mean|you must|should)\b|[.:] (set|use|fix|increase|check|commit) /i
/** The problems of the brokers, which are true after one has been stopped. */
const OUTAGE_RULES: readonly RuleName[] = [
  'broker-down',
  'no-leader',
  'failed-request',
  'no-coordinator',
  'not-enough-replicas',
]
/** The notes that can be true of these applications. A busy machine also delays responses. */
const POSSIBLE_RULES: readonly RuleName[] = [
  'absent-member',
  'all-acquired',
  'at-end',
  'committed-to-end',
  'empty-topic',
  'fetched-uncommitted',
  'long-rebalance',
  'no-assignment',
  'no-members',
  'no-response',
  'open-transaction',
  'rebalancing',
  'records-elsewhere',
  'still-processing',
]
/** The applications read everything from the start, and the capture is complete. */
const UNTRUE_FOR_INPUTS: readonly RuleName[] = ['started-at-end', 'only-aborted', 'records-deleted']

const copier = join(temporaryDirectory(t), 'copier')
const [classes, built] = await Promise.all([
  compileJava(t, SOURCES),
  run('go', ['build', '-o', copier, './copier'], { cwd: 'test/compat/go', timeoutMs: 400_000 }),
])
if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)

const cluster = await startCluster({
  controlPort: 0,
  config: {
    'broker.session.timeout.ms': '30000',
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '500',
  },
  seed: {
    topics: { orders: { partitions: 2 }, ledger: {}, copies: {} },
    shareGroups: { 'java-share': { configs: { 'share.auto.offset.reset': 'earliest' } } },
  },
})
t.teardown(() => cluster.close())
const { bootstrapServers } = cluster
const applications = [
  { command: process.execPath, args: [`${SOURCES}/kafkajs.mjs`, bootstrapServers] },
  { command: process.env.SAMSA_TEST_PYTHON!, args: [`${SOURCES}/librdkafka.py`, bootstrapServers] },
  {
    command: process.env.SAMSA_TEST_PYTHON!,
    args: [`${SOURCES}/with_aiokafka.py`, bootstrapServers],
  },
  {
    command: process.env.SAMSA_TEST_KAFKA_PYTHON!,
    args: [`${SOURCES}/with_kafka_python.py`, bootstrapServers],
  },
  { command: process.execPath, args: [`${SOURCES}/confluent.mjs`, bootstrapServers] },
  {
    command: process.execPath,
    args: ['test/compat/platformatic/client/correct.mjs', bootstrapServers],
  },
  { command: copier, args: [bootstrapServers] },
  javaCommand(classes, 'CorrectApplications', [bootstrapServers]),
].map(({ command, args }) => spawn(command, args, { stdio: ['pipe', 'ignore', 'inherit'] }))
t.teardown(() => Promise.all(applications.map(kill)))

const kafka = new Kafka({
  ...cluster.clients.kafkajs('source'),
  logLevel: logLevel.NOTHING,
  retry: { retries: 12 },
})
const producer = kafka.producer()
const transactional = kafka.producer({ transactionalId: 'source', transactionTimeout: TIMEOUT_MS })
t.teardown(() => Promise.all([producer.disconnect(), transactional.disconnect()]))
await Promise.all([producer.connect(), transactional.connect()])

/** The records are identical, so that they resemble duplicates. */
const records = (topic: string, count: number) => ({
  topic,
  messages: Array.from({ length: count }, () => ({ value: 'order' })),
})
const inputs = (orders: number, ledger = 1) => ({
  topicMessages: [records('orders', orders), records('ledger', ledger)],
})

async function get<T>(path: string): Promise<T> {
  const response = await fetch(`${cluster.controlUrl}/${path}`)
  if (!response.ok) throw new Error(`GET ${path}: ${await response.text()}`)
  return (await response.json()) as T
}

const rebalancesOf = async (groupId: string) =>
  (await get<{ rebalances: Rebalance[] }>(`console/api/groups/${groupId}/rebalances`)).rebalances

const accusations = new Map<string, string>()
const examples = new Map<RuleName, string>()

/** The rules that the situations so far have made possible. */
const possible = new Set(POSSIBLE_RULES)

function isWrong({ rule, text }: Finding): boolean {
  if (ACCUSATION.test(text)) return true
  if (UNTRUE_FOR_INPUTS.includes(rule)) return /\b(orders|ledger)-/.test(text)
  return !possible.has(rule)
}

/** Collects the accusations in the console, the warnings and the test report. */
async function inspect(): Promise<readonly DiagnosedGroup[]> {
  const { problems, clients, notes } = await get<ClientsOverview>('console/api/clients')
  // A group is unavailable before its first member joins, and while its coordinator moves.
  const results = await Promise.allSettled(
    GROUPS.map((id) => get<DiagnosedGroup>(`console/api/groups/${id}`)),
  )
  const groups = results.flatMap((each) => (each.status === 'fulfilled' ? each.value : []))
  for (const each of [...problems, ...clients, ...notes, ...groups].flatMap(
    ({ findings }) => findings,
  )) {
    examples.set(each.rule, each.text)
    if (isWrong(each))
      accusations.set(
        `${each.rule} ${each.text.replace(/[\d.]+/g, '')}`,
        `${each.rule}: ${each.text}`,
      )
  }
  const { warnings } = await get<{ warnings: ClientWarning[] }>('journal/warnings')
  for (const each of warnings) accusations.set(each.kind + each.subject, describeWarning(each))
  for (const line of (await cluster.report()).split('\n')) {
    if (line.includes(RULES['no-response'].title)) continue
    if (ACCUSATION.test(line) || line.startsWith('Risky')) accusations.set(line, line)
  }
  return groups
}

/** Inspects repeatedly until every group meets a condition. */
async function inspectUntil(condition: (group: DiagnosedGroup) => boolean): Promise<void> {
  let pending = GROUPS
  const isMet = async () => {
    await sleep(POLL_MS)
    const done = (await inspect()).filter(condition).map(({ groupId }) => groupId)
    pending = GROUPS.filter((id) => !done.includes(id))
    return pending.length === 0
  }
  await until(isMet, 'the groups', TIMEOUT_MS).catch((cause) => {
    throw new Error(
      `${cause.message}; pending: ${pending}\n${[...accusations.values()].join('\n')}`,
      { cause },
    )
  })
}

const caughtUp = (exceptGroupId?: string) =>
  inspectUntil(({ groupId, partitions }) => {
    if (groupId === exceptGroupId) return true
    const input = partitions.filter(({ topic }) => topic === INPUTS[groupId as keyof typeof INPUTS])
    return (
      input.length > 0 && input.every(({ lag, highWatermark }) => lag === 0 || highWatermark === 0)
    )
  })

async function scale(command: 'start' | 'stop', count: number): Promise<void> {
  for (const { stdin } of applications) stdin.write(`${command}\n`)
  await inspectUntil(
    ({ members, state }) =>
      members.length === count && state === (count === 0 ? 'Empty' : 'Stable'),
  )
}

const SITUATIONS: Record<string, () => Promise<unknown>> = {
  'empty topics': () => scale('start', 1),
  'single records': async () => {
    for (let i = 0; i < 6; i++) {
      await producer.sendBatch(inputs(1))
      await inspect()
    }
  },
  'a backlog': () => producer.sendBatch(inputs(50, 8)),
  transactions: async () => {
    const committed = await transactional.transaction()
    await committed.sendBatch(inputs(4))
    await inspect()
    await committed.commit()
    const aborted = await transactional.transaction()
    await aborted.send(records('orders', 2))
    await inspect()
    await aborted.abort()
  },
  'an idle period after transaction markers': () => {
    const endMs = performance.now() + IDLE_MS
    return inspectUntil(() => performance.now() > endMs)
  },
  rebalances: async () => {
    await Promise.all([scale('start', 2), producer.sendBatch(inputs(20))])
    // The last fetch of a closing consumer can return records, which the next owner processes.
    possible.add('left-uncommitted')
    await Promise.all([scale('stop', 1), producer.sendBatch(inputs(20))])
    await caughtUp()
    possible.delete('left-uncommitted')
  },
  'a restart with one unread record': async () => {
    await scale('stop', 0)
    await producer.sendBatch(inputs(1))
    await inspect()
    await scale('start', 1)
  },
  'a leader change': async () => {
    const leader = await cluster.waitForLeader('orders')
    for (const rule of OUTAGE_RULES) possible.add(rule)
    // A member that lost its coordinator can join again, within a minute of the restarts above.
    possible.add('repeated-joins')
    await leader.stop()
    await producer.sendBatch(inputs(20))
    // @platformatic/kafka 2.20 does not look for another coordinator while its own is stopped.
    await caughtUp('platformatic')
    await leader.start()
    await producer.sendBatch(inputs(2))
  },
  'a restart of each broker, which moves every coordinator': async () => {
    for (const broker of cluster.brokers) {
      await broker.stop()
      await broker.start()
      await producer.sendBatch(inputs(2))
      await caughtUp()
    }
  },
  'a stop of all applications after the restarts': () => scale('stop', 0),
}

for (const [name, situation] of Object.entries(SITUATIONS)) {
  t.test(name, { timeout: 2 * TIMEOUT_MS }, async (t) => {
    accusations.clear()
    await situation()
    await caughtUp()
    t.strictSame([...accusations.values()], [])
  })
}

t.test('rebalances have observed causes, and only eager members revoke everything', async (t) => {
  for (const groupId of [
    'kafkajs',
    'kafkajs-slow',
    'librdkafka',
    'java',
    'java-classic',
    'franz-go',
  ]) {
    const rebalances = await rebalancesOf(groupId)
    const causes = rebalances.flatMap((each) => each.causes)
    t.comment(`${groupId}: ${causes.join(' ')}`)
    t.strictSame(
      causes.filter((each) => ACCUSATION.test(each) || /changed its/.test(each)),
      [],
      groupId,
    )
    const isCooperative = groupId === 'librdkafka' || groupId === 'franz-go'
    t.equal(
      causes.some((each) => each.startsWith('Second round')),
      isCooperative,
      groupId,
    )
    const hasRetained = rebalances.some(({ members }) =>
      members.some(({ retained }) => retained?.length),
    )
    t.equal(hasRetained, isCooperative || groupId === 'java', groupId)
  }
})

t.test('the rules saw the applications, and brokers are listed separately', async (t) => {
  for (const [rule, text] of examples) t.comment(`${rule}: ${text}`)
  for (const rule of ['empty-topic', 'open-transaction', 'no-assignment', 'no-members'] as const) {
    t.ok(examples.has(rule), rule)
  }
  const { clients, brokers } = await get<ClientsOverview>('console/api/clients')
  t.strictSame(
    clients.filter(({ name }) => name.startsWith('broker-')),
    [],
  )
  t.ok(brokers.length > 0)
})
