// Compares the lag at every entry point with a model, on generated histories.

import { Kafka, type Producer } from 'kafkajs'
import { type Test, t } from '#tap'
import { type Random, seededRandom } from '../../../../src/env/random.ts'
import type { RunningBroker } from '../../../../src/index.ts'
import { MAX_SEARCHED_BYTES } from '../../../../src/tools/admin/inspect/lag.ts'
import type { GroupReport } from '../../../../src/tools/admin/views.ts'
import type { KafkaOperations } from '../../../../src/tools/cli/context/kafka-operations.ts'
import type { DiagramState } from '../../../../src/tools/console/diagram/model.ts'
import type { GroupsOverview, TopicGroups } from '../../../../src/tools/console/groups/overview.ts'
import {
  type GroupDetail,
  groupDetail,
} from '../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { totalLag } from '../../../../src/tools/diagnostics/diagnosis/evidence/group-lag.ts'
import type { Diagnosis } from '../../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'
import { until } from '../../../support/until.ts'

const SEEDS = Number(process.env.LAG_HISTORIES ?? 10)
const PARTITIONS = 3
const GROUPS = ['a', 'b', 'c']
const topic = 'orders'

class ModelLog {
  startOffset = 0
  /** By offset, whether a consumer receives the record, now or after its transaction commits. */
  readonly isReadable: boolean[] = []

  append(count: number, isReadable: boolean): void {
    this.isReadable.push(...Array<boolean>(count).fill(isReadable))
  }

  lagAt(offset: number): number {
    const rest = this.isReadable.slice(Math.max(offset, this.startOffset))
    return rest.includes(true) ? rest.length : 0
  }
}

const pick = <T>(random: Random, all: readonly T[]): T => all[random.int(all.length)]!
const sum = (all: readonly number[]): number => all.reduce((a, b) => a + b, 0)

async function connect(t: Test, producer: Producer): Promise<Producer> {
  t.teardown(() => producer.disconnect())
  await producer.connect()
  return producer
}

async function writeHistory(t: Test, broker: RunningBroker, random: Random): Promise<ModelLog[]> {
  const client = new Kafka({
    ...broker.clients.kafkajs(),
    retry: { initialRetryTime: 5, retries: 10 },
  })
  const producer = await connect(t, client.producer({ transactionalId: 'tx', idempotent: true }))
  const logs = Array.from({ length: PARTITIONS }, () => new ModelLog())
  const steps = Array.from({ length: 6 }, () => pick(random, ['plain', 'commit', 'abort', 'abort']))
  for (const step of [...steps, pick(random, ['abort', 'open'])]) {
    const partition = random.int(PARTITIONS)
    const value = 'x'.repeat(pick(random, [1, 1, 3000]))
    const messages = Array.from({ length: pick(random, [1, 5, 30]) }, () => ({ partition, value }))
    logs[partition]!.append(messages.length, step !== 'abort')
    if (step === 'plain') {
      await broker.topic(topic).produce(...messages)
      continue
    }
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages })
    if (step === 'open') continue
    await (step === 'commit' ? transaction.commit() : transaction.abort())
    await until(async () => (await broker.transactions())[0]!.state.startsWith('Complete'))
    logs[partition]!.append(1, false)
  }
  const trimmed = logs[0]!
  trimmed.startOffset = random.int(trimmed.isReadable.length + 1)
  const admin = client.admin()
  await admin.fetchTopicOffsets(topic)
  await admin.deleteTopicRecords({
    topic,
    partitions: [{ partition: 0, offset: `${trimmed.startOffset}` }],
  })
  await admin.disconnect()
  return logs
}

/** Returns offsets by partition, often at the last readable record. The last partition may have none. */
function chooseOffsets(logs: readonly ModelLog[], random: Random): number[] {
  return logs.slice(0, PARTITIONS - random.int(2)).map(({ isReadable }) => {
    const drained = isReadable.lastIndexOf(true) + 1
    return pick(random, [
      drained,
      drained,
      Math.max(0, drained - 1),
      random.int(isReadable.length + 1),
    ])
  })
}

const get = async <T>(broker: RunningBroker, path: string): Promise<T> =>
  (await fetch(`${broker.controlUrl}/${path}`)).json() as Promise<T>

type Lags = Readonly<Record<string, number | null | undefined>>

/** Returns the results of the entry points that run in the broker's process. */
async function localLags(broker: RunningBroker, groupId: string): Promise<Lags> {
  const lagIn = ({ groups }: GroupsOverview | TopicGroups) =>
    groups.find((each) => each.groupId === groupId)?.lag
  const line = new RegExp(`^  ${groupId}: \\w+, .*`, 'm').exec(await broker.report())![0]
  return {
    'lag()': await broker.group(groupId).lag(),
    'report()': Number(/, lag (\w+)/.exec(line)?.[1] ?? 0),
    'control API': (await get<GroupReport>(broker, `groups/${groupId}/offsets`)).lag,
    'list of groups': lagIn(await get(broker, 'console/api/groups')),
    'topic page': lagIn(await get(broker, `console/api/topics/${topic}/groups`)),
    'group page': totalLag(
      (await get<GroupDetail>(broker, `console/api/groups/${groupId}`)).partitions,
    ),
  }
}

/** Returns the results of the entry points that use only Kafka requests. */
async function remoteLags(kafka: KafkaOperations, groupId: string): Promise<Lags> {
  return {
    'samsa groups': (await kafka.offsets(groupId)).lag,
    'remote console': totalLag((await groupDetail(kafka.brokers, groupId)).partitions),
  }
}

function assertAll(t: Test, lags: Lags, expected: number | null): void {
  t.strictSame(lags, Object.fromEntries(Object.keys(lags).map((name) => [name, expected])))
}

for (let seed = 1; seed <= SEEDS; seed++) {
  t.test(`every entry point has the model's lag, seed ${seed}`, async (t) => {
    const random = seededRandom(seed)
    const topics = { [topic]: { partitions: PARTITIONS } }
    const { broker, kafka } = await startKafka(t, { controlPort: 0, seed: { topics } })
    const logs = await writeHistory(t, broker, random)
    const committed = new Map(GROUPS.map((groupId) => [groupId, chooseOffsets(logs, random)]))
    for (const [groupId, offsets] of committed) {
      await broker.group(groupId).commit({ [topic]: Object.fromEntries(offsets.entries()) })
    }
    const diagram = await get<DiagramState>(broker, `console/api/diagram?topics=${topic}`)
    const { notes } = await get<Diagnosis>(broker, 'console/api/diagnosis')
    for (const [groupId, offsets] of committed) {
      const lags = logs.map((log, partition) => log.lagAt(offsets[partition] ?? 0))
      const note = notes.find(({ id }) => id === `no-members:group:${groupId}`)?.findings[0]?.text
      const doctor = Number(/a lag of (\d+)/.exec(note ?? '')?.[1] ?? 0)
      assertAll(t, { ...(await localLags(broker, groupId)), doctor }, sum(lags))
      assertAll(t, await remoteLags(kafka, groupId), sum(lags))
      const { progress } = diagram.groups.find((each) => each.groupId === groupId)!
      t.strictSame(
        progress.map(({ lag }) => lag),
        lags.slice(0, offsets.length),
        'diagram',
      )
    }
  })
}

for (const fromBeginning of [false, true]) {
  t.test(
    `only the broker knows the lag without commits, fromBeginning: ${fromBeginning}`,
    async (t) => {
      const records = Array.from({ length: 100 }, () => ({ value: 'x', partition: 0 }))
      const seed = { topics: { [topic]: { partitions: 2, records } } }
      const { broker, kafka } = await startKafka(t, { controlPort: 0, seed })
      const consumer = new Kafka(broker.clients.kafkajs()).consumer({
        groupId: 'a',
        maxWaitTimeInMs: 20,
      })
      t.teardown(() => consumer.disconnect())
      await consumer.subscribe({ topic, fromBeginning })
      await consumer.run({ autoCommit: false, eachMessage: async () => {} })
      await broker.waitForAssignment('a')
      await until(() => broker.journal.entries({ api: 'Fetch' }).length > 1)
      assertAll(t, await localLags(broker, 'a'), fromBeginning ? 100 : 0)
      t.strictSame(await remoteLags(kafka, 'a'), { 'samsa groups': 100, 'remote console': null })
      const { uncommitted } = await kafka.offsets('a')
      t.strictSame(
        uncommitted.map(({ lag }) => lag),
        [100, 0],
        'an empty partition has no lag',
      )
    },
  )
}

t.test('only the views of many groups limit their search', async (t) => {
  const seed = { topics: { [topic]: {} }, groups: { a: { offsets: { [topic]: 0 } } } }
  const { broker, kafka } = await startKafka(t, { seed })
  const client = new Kafka(broker.clients.kafkajs())
  const producer = await connect(t, client.producer({ transactionalId: 'tx', idempotent: true }))
  const transaction = await producer.transaction()
  const messages = [{ value: Buffer.alloc(MAX_SEARCHED_BYTES / 8) }]
  for (let i = 0; i < 16; i++) await transaction.send({ topic, messages })
  await transaction.abort()
  t.equal(await broker.group('a').lag(), 0)
  t.strictSame(await remoteLags(kafka, 'a'), { 'samsa groups': 0, 'remote console': 17 })
})
