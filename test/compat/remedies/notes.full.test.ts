// @tools go confluent-kafka kcat
// @timeout 600

// Healthy clients that resemble faulty ones, and the remedies for particular libraries.

import { setTimeout as sleep } from 'node:timers/promises'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { until } from '../../support/until.ts'
import { RECORDS, Stage } from './stage.ts'

t.jobs = 4

t.test('a slow worker is distinguished from a paused consumer', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  await stage.produce({ messages: Array.from({ length: 200 }, () => ({ value: 'x' })) })
  await stage.consume({ groupId: 'slow', eachMessage: () => sleep(500) }, { clientId: 'slow' })
  await stage.consume({ groupId: 'paused', eachMessage: async ({ pause }) => void pause() })
  await stage.find('not-fetching', 'notes')
  const { problems, notes } = await stage.diagnose()
  t.strictSame(
    [...problems, ...notes].map(({ id }) => id),
    ['not-fetching:group:paused', 'still-processing:group:slow'],
  )
  t.notMatch(notes[0]!.remedy, /Java|Spring/)
})

t.test('a consumer that closes normally is not told to look for an error', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  const consumer = await stage.consume({ maxWaitTimeInMs: 10_000 })
  await new Promise((resolve) => consumer.on(consumer.events.END_BATCH_PROCESS, resolve))
  await new Promise((resolve) => consumer.on(consumer.events.FETCH_START, resolve))
  // Its last fetch returns a record, which it no longer processes.
  await Promise.all([consumer.disconnect(), stage.produce()])
  const { cause, remedy } = await stage.find('left-uncommitted', 'notes')
  t.notMatch(`${cause} ${remedy}`, /error|fail/)
})

t.test('a reader that never commits can be interrupted twice', async (t) => {
  const stage = new Stage(t)
  const broker = await stage.start()
  const script = `
    const kafka = new (require('kafkajs').Kafka)({ brokers: ['${stage.address}'], logLevel: 0 })
    const consumer = kafka.consumer({ groupId: 'reader', maxWaitTimeInMs: 100, sessionTimeout: 4000 })
    let fetches = 0
    consumer.on(consumer.events.FETCH, () => ++fetches === 2 && console.log('at the end'))
    consumer.subscribe({ topic: 'orders', fromBeginning: true })
      .then(() => consumer.run({ autoCommit: false, eachMessage: async () => {} }))`
  for (let i = 0; i < 2; i++) {
    const reader = stage.spawn(process.execPath, ['-e', script])
    await reader.printed()
    await reader.stop('SIGINT')
    await broker.waitForGroup('reader', { members: 0 })
  }
  t.match((await stage.find('left-uncommitted', 'notes')).findings[0]!.text, /2 members/)
  t.strictSame((await stage.diagnose()).problems, [])
})

t.test('a record that is retried and then discarded gets a note', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  let attempts = 0
  await stage.consume({ groupId: 'healthy' })
  await stage.consume(
    {
      retry: { retries: 20, maxRetryTime: 20 },
      eachMessage: async ({ message }) => {
        if (message.offset === '2' && ++attempts < 10) throw new Error('Poison record')
      },
    },
    { clientId: 'listener' },
  )
  await stage.follow(await stage.find('retried-record', 'notes'))
  assertMatch(t, await stage.diagnose(), {
    problems: [],
    notes: [
      { name: 'billing', findings: [{ record: { topic: 'orders', partition: 0, offset: 2 } }] },
    ],
  })
})

t.test('another client does not hide a failure', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  let received = 0
  await stage.consume({ eachMessage: async () => void received++ })
  await until(() => received === RECORDS)
  await t.rejects(stage.produce({}, { ssl: true }))
  await stage.produce()
  await stage.samsa('topics')
  assertMatch(t, (await stage.diagnose()).problems, [{ rule: 'tls-not-enabled' }])
  await stage.produce({}, { clientId: 'new' })
  assertMatch(t, (await stage.diagnose()).problems, [{ rule: 'tls-not-enabled' }])
})

t.test('another client with a default client id does not hide a failure', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  await t.rejects(stage.produce({}, { sasl: { mechanism: 'plain', username: 'a', password: 'b' } }))
  await t.rejects(stage.produce({ topic: 'two words' }))
  await stage.produce()
  assertMatch(t, (await stage.diagnose()).problems, [
    { rule: 'invalid-topic' },
    { rule: 'sasl-not-enabled' },
  ])
})

t.test('kafkajs and NestJS are identified with any client id', async (t) => {
  const stage = new Stage(t)
  await stage.start()
  const blocked = { sessionTimeout: 2000, eachMessage: () => sleep(4000) }
  for (const name of ['plain', 'shop-server'])
    await stage.consume({ ...blocked, groupId: name }, { clientId: name })
  await until(async () => (await stage.diagnose()).problems.length === 2)
  assertMatch(t, (await stage.diagnose()).problems, [
    { remedy: /^kafkajs .*`sessionTimeout`/ },
    { remedy: /^NestJS .*`sessionTimeout`/ },
  ])
})

t.test('a member is not blamed for the records of another group with its client id', async (t) => {
  const stage = new Stage(t)
  const broker = await stage.start()
  const idle = stage.kafka().consumer({ groupId: 'latest', maxWaitTimeInMs: 100 })
  await idle.subscribe({ topic: 'orders' })
  await idle.run({ eachMessage: async () => {} })
  await new Promise((resolve) => idle.on(idle.events.FETCH, resolve))
  await stage.consume()
  await broker.waitForCommit('billing', { topic: 'orders', partition: 0, offset: RECORDS })
  await idle.disconnect()
  t.notMatch((await stage.diagnose()).notes.map(({ id }) => id).join(), /left-uncommitted/)
})
