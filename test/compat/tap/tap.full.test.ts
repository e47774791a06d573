// @tools jdk kafka kcat confluent-kafka
// @timeout 600

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { preciseNow, systemClock } from '../../../src/env/time/clock.ts'
import { Capture } from '../../../src/tools/capture/capture.ts'
import { Tap } from '../../../src/tools/capture/tap/tap.ts'
import { type ApacheKafka, launchApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { compileJava, Scenarios } from '../../support/clients/java.ts'
import { clientOf, producerOf, readAll, unique } from '../../support/clients/kafkajs.ts'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { EXPECTED } from '../java-client/expected.ts'
import { SHORT_TIMEOUTS } from '../java-client/short-timeouts.ts'

const NODES = [1, 2, 3]
const READY_WITHIN_MS = 240_000
/** Java client scenarios that involve several brokers. */
const SCENARIOS = [
  'copy_in_a_classic_group',
  'copy_in_a_consumer_group',
  'classic_CooperativeSticky',
  'uniform',
]
const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const scenarios = fileURLToPath(new URL('../confluent/scenarios.py', import.meta.url))

/** Three nodes of Apache Kafka, as one cluster. */
async function startNodes(): Promise<ApacheKafka[]> {
  const directory = temporaryDirectory(t)
  const ports = await freePorts(2 * NODES.length)
  const voters = NODES.map((id) => `${id}@127.0.0.1:${ports[2 * id - 1]}`).join(',')
  const launched = NODES.map((id) =>
    launchApacheKafka({
      directory: join(directory, String(id)),
      port: ports[2 * id - 2]!,
      controllerPort: ports[2 * id - 1]!,
      heap: '512m',
      properties: {
        ...SHORT_TIMEOUTS,
        'node.id': id,
        'controller.quorum.voters': voters,
        'offsets.topic.num.partitions': 3,
        'transaction.state.log.num.partitions': 3,
      },
    }),
  )
  const nodes = await Promise.all(launched)
  t.teardown(() => Promise.all(nodes.map((node) => node.stop('SIGKILL'))))
  const isUp = async () => {
    const admin = clientOf(nodes[0]!.bootstrapServers).admin()
    try {
      await admin.connect()
      return (await admin.describeCluster()).brokers.length === NODES.length
    } catch {
      return false
    } finally {
      await admin.disconnect()
    }
  }
  await until(isUp, 'three brokers', READY_WITHIN_MS)
  return nodes
}

const capture = new Capture({ clock: systemClock, nowMs: preciseNow() })
let bootstrap = ''
let nodes: ApacheKafka[] = []

t.before(async () => {
  nodes = await startNodes()
  const tap = await Tap.open({
    network: systemNetwork,
    clock: systemClock,
    logger: silentLogger,
    upstream: [{ host: '127.0.0.1', port: nodes[0]!.port }],
    host: '127.0.0.1',
    port: 0,
    frameListenerFor: (broker) => capture.listener(broker),
  })
  t.teardown(() => tap.close())
  bootstrap = `127.0.0.1:${tap.address.port}`
})

/** Creates a topic and waits until all brokers know it, which kafkajs requires. */
async function knownTopic(numPartitions: number): Promise<string> {
  const topic = unique('topic')
  const admin = clientOf(bootstrap).admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions }], waitForLeaders: false })
  await admin.disconnect()
  for (const { bootstrapServers } of nodes) {
    const listed = () => run('kcat', ['-L', '-b', bootstrapServers])
    await until(async () => (await listed()).stdout.includes(topic), `${topic} at each broker`)
  }
  return topic
}

t.test('kafkajs: records, a group and a transaction', async (t) => {
  const kafka = clientOf(bootstrap, 20)
  const topic = await knownTopic(6)
  const producer = producerOf(kafka, {
    transactionalId: unique('transaction'),
    maxInFlightRequests: 1,
    idempotent: true,
  })
  await producer.connect()
  const transaction = await producer.transaction()
  const messages = Array.from({ length: 60 }, (_, i) => ({ value: `${i}`, partition: i % 6 }))
  await transaction.send({ topic, messages })
  await transaction.commit()
  await producer.disconnect()
  t.equal((await readAll(kafka, topic, 60, 60_000)).length, 60)
  const requests = capture.exchanges.filter(({ api }) => api === 'Produce')
  const brokerIds = new Set(requests.map(({ connection }) => connection.broker))
  t.strictSame([...brokerIds].sort(), NODES, 'each broker received requests through the tap')
})

t.test('librdkafka: producers and groups of either protocol', async (t) => {
  for (const scenario of ['group_of_two', 'cooperative', 'consumer_protocol']) {
    const args = [scenarios, bootstrap, scenario, unique('topic')]
    const { code, stdout, stderr } = await run(python, args, { timeoutMs: 90_000 })
    if (code !== 0) throw new Error(`${scenario} exited with ${code}: ${stderr}${stdout}`)
    assertMatch(t, JSON.parse(stdout), { shared: [0, 1, 2, 3], read: 40, committed: 40 }, scenario)
  }
})

t.test('kcat: every acks setting', async (t) => {
  const topic = await knownTopic(3)
  const count = 500
  for (const acks of ['all', '1', '0']) {
    const produce = `seq ${count} | kcat -P -b ${bootstrap} -t ${topic} -X acks=${acks}`
    t.equal((await run('bash', ['-c', produce])).code, 0, `acks=${acks}`)
  }
  const { stdout } = await run('kcat', ['-C', '-e', '-q', '-b', bootstrap, '-t', topic])
  t.equal(stdout.trim().split('\n').length, 3 * count)
})

t.test('Java clients: producers, groups and transactions', async (t) => {
  const java = new Scenarios(t, await compileJava(t), bootstrap)
  for (const name of SCENARIOS) {
    t.strictSame(await java.run(name, unique('java')), EXPECTED[name], name)
  }
})
