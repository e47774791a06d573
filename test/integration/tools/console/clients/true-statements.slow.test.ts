import { type Consumer, Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import type { BrokerDiagnosis } from '../../../../../src/tools/console/clients/routes.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { safeDisconnect } from '../../../../support/clients/kafkajs.ts'
import { findExchanges } from '../../../../support/find-exchanges.ts'
import { startBroker, startCluster } from '../../../../support/full-waits.ts'
import { joinBody } from '../../../../support/requests/group-requests.ts'
import { until } from '../../../../support/until.ts'
import { Client } from '../../diagnostics/scripted-client.ts'

/** Exceeds the time after which a sentence mentions that a consumer has not fetched. */
const PAUSE_MS = 4000

interface Target {
  readonly bootstrapServers: string
  readonly controlUrl: string | undefined
}

const kafkaOf = ({ bootstrapServers }: Target, clientId: string, retries = 20): Kafka =>
  new Kafka({
    clientId,
    brokers: bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    retry: { retries, maxRetryTime: 500 },
  })

const get = async <T>({ controlUrl }: Target, path: string): Promise<T> =>
  (await (await fetch(`${controlUrl}/console/api/${path}`)).json()) as T
const diagnosisOf = (target: Target) => get<BrokerDiagnosis>(target, 'diagnosis')

async function consume(
  t: Test,
  target: Target,
  topic: string,
  values: string[] = [],
): Promise<Consumer> {
  const consumer = kafkaOf(target, 'reader').consumer({ groupId: 'g', maxWaitTimeInMs: 100 })
  t.teardown(safeDisconnect(consumer))
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => void values.push(String(message.value)),
  })
  return consumer
}

t.test('does not accuse a consumer after a leader change', async (t) => {
  const cluster = await startCluster({ controlPort: 0 })
  t.teardown(() => cluster.close())
  const topic = await cluster.createTopic('orders', { partitions: 3, replicas: 3 })
  const produce = () => topic.produce(...[0, 1, 2].map((partition) => ({ value: 'x', partition })))
  await produce()
  const values: string[] = []
  await consume(t, cluster, 'orders', values)
  await cluster.waitForProcessed('g')
  await cluster.leaderOf('orders', 2)!.stop()
  await produce()
  await until(() => values.length >= 6)
  const texts = new Set<string>()
  const endMs = (await diagnosisOf(cluster)).activity[0]!.durationMs + PAUSE_MS
  await until(async () => {
    const { activity } = await diagnosisOf(cluster)
    for (const { client, text } of activity) if (client === 'reader') texts.add(text)
    return activity.some(({ durationMs }) => durationMs > endMs)
  })
  for (const text of texts)
    t.notMatch(
      text,
      /started at offset|has not fetched|stopped fetching|after its position|fetched only/,
    )
})

for (const hasJournal of [false, true]) {
  t.test(
    `blames a fault only for its own error, ${hasJournal ? 'with' : 'without'} the journal`,
    async (t) => {
      const broker = await startBroker({ controlPort: 0 })
      t.teardown(() => broker.close())
      await broker.createTopic('orders', { configs: { 'max.message.bytes': 1000 } })
      if (hasJournal) await get(broker, 'exchanges')
      const fail = async (clientId: string, value: string) => {
        const producer = kafkaOf(broker, clientId, 0).producer()
        t.teardown(() => producer.disconnect())
        await producer.connect()
        await t.rejects(producer.send({ topic: 'orders', messages: [{ value }] }))
      }
      await fail('large', 'x'.repeat(2000))
      await broker.faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { clientId: 'other' }).ready
      await fail('other', 'x')
      if (!hasJournal) broker.journal.clear()
      const { problems } = await diagnosisOf(broker)
      t.strictSame(
        problems
          .map(({ rule, findings }) => [rule, findings.some(({ text }) => /injected/.test(text))])
          .sort(),
        [
          ['failed-request', true],
          ['record-too-large', false],
        ],
      )
      if (!hasJournal) return
      const exchanges = await findExchanges(
        (path) => get(broker, path),
        'filter=client:other,none+error:NOT_LEADER_OR_FOLLOWER',
      )
      const { story } = await get<{ story: { causes: string[] } }>(
        broker,
        `exchanges/${exchanges[0]!.number}`,
      )
      t.strictSame(story.causes, ['An injected fault affected this request (fault 1).'])
    },
  )
}

t.test('does not report uncommitted records after a reset of the offsets', async (t) => {
  const broker = await startBroker({ controlPort: 0 })
  t.teardown(() => broker.close())
  await (await broker.createTopic('orders')).produce('a', 'b')
  const consumer = await consume(t, broker, 'orders')
  await broker.waitForProcessed('g')
  await consumer.disconnect()
  await broker.group('g').commit({ orders: 0 })
  const { notes, problems } = await diagnosisOf(broker)
  t.strictSame(
    [...problems, ...notes].map(({ rule }) => rule),
    ['no-members'],
  )
})

t.test('names a similar topic in which another group has offsets', async (t) => {
  const seed = {
    topics: { payments: { records: [{ value: 'a' }] }, paymnets: {} },
    groups: { old: { offsets: { payments: 1 } } },
  }
  const broker = await startBroker({ controlPort: 0, seed })
  t.teardown(() => broker.close())
  await consume(t, broker, 'paymnets')
  await until(async () =>
    (await diagnosisOf(broker)).activity.some(({ text }) =>
      text.includes('the similar topic payments has records'),
    ),
  )
  assertMatch(t, (await diagnosisOf(broker)).problems, [{ rule: 'misspelled-topic' }])
})

t.test('a member that is silent after a restart is a note until it reconnects', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: { topics: { a: {} } } })
  t.teardown(() => broker.close())
  const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 }
  await new Client(broker, 'g').join(timeouts)
  const { memberId } = (await broker.group('g').describe()).members[0]!
  await broker.restart()
  const second = new Client(broker, 'g')
  const secondId = await until(
    async () => (await second.send(ApiKey.JoinGroup, 4, joinBody('g', timeouts))).memberId,
  )
  const joining = second.send(
    ApiKey.JoinGroup,
    4,
    joinBody('g', { ...timeouts, memberId: secondId }),
  )
  const isAbsent = async () =>
    (await diagnosisOf(broker)).notes.some(({ rule }) => rule === 'absent-member')
  await until(isAbsent, 'the note', 14_000)
  t.strictSame((await diagnosisOf(broker)).problems, [])
  await Promise.all([joining, new Client(broker, 'g').join({ ...timeouts, memberId })])
  t.notOk(await isAbsent())
})
