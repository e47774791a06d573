// @tools confluent-kafka kafka
// @weight 2
// @timeout 900

import { type Test, t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { type MemberCommand as Client, Member } from '../support/clients/group-member.ts'
import { NODES } from '../support/node-processes.ts'
import { request } from '../support/samsa-command.ts'
import { ciOrSoak } from '../support/soak.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'
import { Writer } from './rolling/writer.ts'
import { type Kind, MixedNodes } from './support/mixed-nodes.ts'

const missing = missingForApacheKafka()
const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const PROPERTIES = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'min.insync.replicas': 2,
  'group.initial.rebalance.delay.ms': 0,
}
const TOPIC = 'orders'
const PARTITIONS = 6
const PROTOCOLS = ['classic', 'consumer']
const WITHIN_MS = 90_000

type Partition = { leaderId: number; isrNodes: number[] }

async function partitionsOf(port: number): Promise<Partition[]> {
  const { topics } = await request(port, ApiKey.Metadata, 12, { topics: null })
  return (topics as { partitions: Partition[] }[]).flatMap(({ partitions }) => partitions)
}

const memberOf = (bootstrap: string, protocol: string): Client => ({
  command: python,
  args: [
    'test/compat/confluent/member.py',
    bootstrap,
    `${protocol} readers`,
    TOPIC,
    `group.protocol=${protocol}`,
  ],
})

async function restartEach(t: Test, kinds: readonly Kind[]): Promise<void> {
  const nodes = await MixedNodes.start(temporaryDirectory(t), t, kinds, PROPERTIES)
  const bootstrap = nodes.bootstrap.join()
  const [anyPort] = nodes.bootstrap.map((address) => Number(address.split(':')[1]))
  const topic = { name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3 }
  const topics = [{ ...topic, assignments: [], configs: [] }]
  const isCreated = async () => {
    const response = await request(anyPort!, ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 })
    return (response.topics as { errorCode: number }[])[0]!.errorCode === 0
  }
  await until(isCreated, 'three brokers for a topic', WITHIN_MS)
  const writer = new Writer(t, python, bootstrap, TOPIC)
  const groups = PROTOCOLS.map((protocol) =>
    [1, 2].map((n) => new Member(t, `${protocol} ${n}`, memberOf(bootstrap, protocol))),
  )
  const members = groups.flat()
  const haveAll = () => {
    for (const member of members) member.check()
    return members.every(({ assigned }) => assigned.length === PARTITIONS / 2)
  }
  await until(haveAll, 'the groups to have their partitions', WITHIN_MS)

  for (const id of NODES) {
    const startedMs = Date.now()
    await nodes.stop(id)
    const other = NODES.find((each) => each !== id)!
    t.notOk(
      (await partitionsOf(nodes.port(other))).some(({ leaderId }) => leaderId === id),
      `node ${id} no longer leads any partition`,
    )
    t.comment(`node ${id} (${nodes.kindOf(id)}) stopped after ${Date.now() - startedMs} ms`)
    await nodes.start(id)
    const inSync = async () =>
      (await partitionsOf(nodes.port(id))).every(({ isrNodes }) => isrNodes.length === 3)
    await until(inSync, 'all replicas to be in sync', WITHIN_MS)
    for (const member of members) member.check()
  }

  const { count, errors, slowestMs } = await writer.end()
  t.comment(`${count} records, the slowest took ${slowestMs} ms`)
  t.strictSame(errors, [])
  const expected = Array.from({ length: count }, (_, n) => `${n}`)
  for (const group of groups) {
    const read = () => group.flatMap((member) => member.read)
    const hasAll = () => {
      for (const member of group) member.check()
      return new Set(read()).size >= count
    }
    await until(hasAll, 'the groups to read all records', WITHIN_MS).catch((error) => {
      const seen = new Set(read())
      const missed = expected.filter((value) => !seen.has(value))
      const each = group.map(({ name, assigned }) => `${name} (${assigned.join()})`)
      throw new Error(`${each.join(' and ')} have not read ${missed.join()}`, { cause: error })
    })
    t.strictSame(
      read().sort((a, b) => Number(a) - Number(b)),
      expected,
    )
  }
  for (const member of members) await member.leave()
}

const wanted = process.env.ROLLING?.split(',') as Kind[] | undefined
const clusters: readonly (readonly Kind[])[] = wanted
  ? [wanted]
  : [
      ['samsa', 'samsa', 'samsa'],
      ['samsa', 'kafka', 'samsa'],
    ]
for (const kinds of ciOrSoak(clusters.slice(-1), clusters)) {
  t.test(
    `${kinds.join(', ')}: a rolling restart does not affect clients`,
    { skip: missing && `needs ${missing}`, timeout: 400_000 },
    async (t) => {
      installApacheKafka()
      await restartEach(t, kinds)
    },
  )
}
