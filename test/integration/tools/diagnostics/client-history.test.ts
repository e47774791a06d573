import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { isMisspelling } from '../../../../src/tools/diagnostics/diagnosis/evidence/spelling.ts'
import type { Rule } from '../../../../src/tools/diagnostics/diagnosis/rules/rule.ts'
import { RULES } from '../../../../src/tools/diagnostics/diagnosis/rules/rules.ts'
import { ConnectionHistory } from '../../../../src/tools/diagnostics/history/connection-history.ts'
import { MAX_FAILURES, RecentFailures } from '../../../../src/tools/diagnostics/history/failures.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'

const records = [{ value: 'a' }, { value: 'b' }]

t.test('a failure outlasts its client, without its payload, until a reset', async (t) => {
  const topics = { images: { configs: { 'max.message.bytes': '200' } } }
  await using broker = await startBroker({ seed: { topics } })
  const producer = new Kafka({
    ...broker.clients.kafkajs('shop'),
    logLevel: logLevel.NOTHING,
  }).producer()
  await producer.connect()
  await t.rejects(producer.send({ topic: 'images', messages: [{ value: 'private'.repeat(50) }] }))
  await producer.send({ topic: 'images', messages: records })
  await producer.disconnect()
  await until(async () => !(await diagnoseLater(broker)).recentFailures[0]!.isConnected)
  const diagnosis = await diagnoseLater(broker)
  assertMatch(t, diagnosis.problems, [{ id: 'record-too-large:topic:images' }])
  t.notMatch(JSON.stringify(diagnosis), /private/)
  t.match(await broker.report(), /Record is too large \(topic images\).*max.message.bytes=512/)
  assertMatch(t, await diagnoseLater(broker, 3_600_000), {
    problems: [],
    recentFailures: [{ client: 'shop', error: 'MESSAGE_TOO_LARGE' }],
  })
  await broker.reset()
  assertMatch(t, await diagnoseLater(broker), { problems: [], recentFailures: [] })
})

t.test('the report and lag() both count a partition without an owner', async (t) => {
  const broker = await startBroker({ seed: { topics: { emails: {}, texts: { records } } } })
  t.teardown(() => broker.close())
  const kafka = new Kafka({ ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING })
  for (const topic of ['emails', 'texts']) {
    const consumer = kafka.consumer({
      groupId: 'shared',
      maxWaitTimeInMs: 20,
      heartbeatInterval: 20,
    })
    t.teardown(() => consumer.disconnect())
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async () => {} })
  }
  t.equal(await broker.group('shared').lag(), 2)
  t.match(await broker.report(), /lag 2 in emails and texts\. No subscriber is assigned texts-0/)
})

t.test('a client with many failures evicts only its own', async (t) => {
  const failures = new RecentFailures()
  const client = (clientId: string) =>
    Object.assign(new ConnectionHistory(1, newPeer(), 0), { clientId })
  failures.add(client('quiet'), { detail: 'once' })
  for (let i = 0; i < 3 * MAX_FAILURES; i++) failures.add(client('noisy'), { topic: `topic-${i}` })
  t.equal(failures.all.length, MAX_FAILURES)
  t.equal(failures.all[0]!.detail, 'once')
})

t.test('variants of a topic name are not misspellings', async (t) => {
  const matches = (pair: string) => isMisspelling(...(pair.split(' ') as [string, string]))
  for (const pair of ['order orders', 'Orders orders', 'user_events user-events', 'ordres orders'])
    t.ok(matches(pair), pair)
  for (const pair of [
    'orders-v1 orders-v2',
    'orders-eu orders-us',
    'topicA topicB',
    'orders orders.DLT',
  ])
    t.notOk(matches(pair), pair)
})

t.test('a rule absorbs only known rules, which do not absorb it', async (t) => {
  const rules: Record<string, Rule> = RULES
  const wrong = Object.entries(rules).flatMap(([name, { absorbs = [] }]) =>
    absorbs.filter((other) => !rules[other] || rules[other].absorbs?.includes(name)),
  )
  t.strictSame(wrong, [])
})
