import { readdirSync } from 'node:fs'
import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { errorOf } from '../../support/clients/kafkajs.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { ClientFixture, send } from './clients.ts'

const NO_RETRIES = { retry: { retries: 0 } }

t.test('a topic is not usable right after its creation', async (t) => {
  const fixture = await ClientFixture.start(t)
  const { broker } = fixture
  const noRetries = fixture.kafka(NO_RETRIES)
  const admin = await fixture.admin(noRetries)
  const producer = await fixture.producer(noRetries)

  await t.test('the symptom can be reproduced', async (t) => {
    // In a cluster, brokers learn of a topic after the controller creates it.
    const fault = broker.faults.error('Metadata', 'LEADER_NOT_AVAILABLE', { topic: 'slow' })
    await admin.createTopics({ topics: [{ topic: 'slow' }], waitForLeaders: false })
    const { message } = await errorOf(send(producer, 'slow', 'a'))
    t.match(message, /no leader/)
    await fault.stop()
  })

  await t.test('samsa serves the topic from the first request', async (t) => {
    const after = broker.journal.lastNumber
    for (let n = 0; n < 25; n++) {
      const topic = `created-${n}`
      await admin.createTopics({ topics: [{ topic, numPartitions: 3 }], waitForLeaders: false })
      const [{ baseOffset } = {}] = await send(producer, topic, 'a')
      t.equal(baseOffset, '0')
    }
    const failed = broker.journal.entries({ after }).filter(({ errors }) => errors.length > 0)
    t.strictSame(failed, [])
  })
})

t.test('a topic cannot be recreated after its deletion', async (t) => {
  const directory = temporaryDirectory(t)
  const fixture = await ClientFixture.start(t, { directory })
  const { broker } = fixture
  const noRetries = fixture.kafka(NO_RETRIES)
  const admin = await fixture.admin(noRetries)

  await t.test('the symptom can be reproduced', async (t) => {
    const fault = broker.faults.error('CreateTopics', 'TOPIC_ALREADY_EXISTS', { topic: 'marked' })
    await admin.createTopics({ topics: [{ topic: 'other' }] })
    t.notOk(await admin.createTopics({ topics: [{ topic: 'marked' }] }))
    t.notOk(broker.topic('marked').exists())
    await fault.stop()
  })

  await t.test('samsa recreates the topic without its old data', async (t) => {
    const after = broker.journal.lastNumber
    for (let round = 1; round <= 10; round++) {
      await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: round }] })
      // Use a new producer, because producers cache metadata.
      const producer = await fixture.producer(fixture.kafka(NO_RETRIES))
      const message = { value: `round ${round}`, partition: round - 1 }
      const [{ baseOffset } = {}] = await producer.send({ topic: 'orders', messages: [message] })
      t.equal(baseOffset, '0')
      assertMatch(t, await broker.topic('orders').records(), [
        { value: `round ${round}`, offset: 0 },
      ])
      t.equal(broker.topic('orders').partitions().length, round)
      await admin.deleteTopics({ topics: ['orders'] })
      t.notOk(broker.topic('orders').exists())
    }
    const failed = broker.journal.entries({ after }).filter(({ errors }) => errors.length > 0)
    t.strictSame(failed, [])
    const left = () => readdirSync(directory).filter((name) => name.startsWith('orders'))
    await until(() => left().length === 0, 'the files of deleted topics to go')
  })
})

t.test('an auto-created topic returns UNKNOWN_TOPIC_OR_PARTITION', async (t) => {
  const fixture = await ClientFixture.start(t)
  const { broker } = fixture

  await t.test('the symptom can be reproduced', async (t) => {
    const fault = broker.faults.error('Metadata', 'UNKNOWN_TOPIC_OR_PARTITION', { topic: 'slow' })
    const producer = await fixture.producer(fixture.kafka(NO_RETRIES))
    const { message } = await errorOf(send(producer, 'slow', 'a'))
    t.match(message, /does not host this topic-partition/)
    await fault.stop()
  })

  await t.test('samsa creates the topic before the first response', async (t) => {
    const after = broker.journal.lastNumber
    const kafka = fixture.kafka(NO_RETRIES)
    await Promise.all(
      Array.from({ length: 10 }, async (_, n) => {
        // Two concurrent producers per topic.
        const producers = await Promise.all([fixture.producer(kafka), fixture.producer(kafka)])
        await Promise.all(producers.map((producer) => send(producer, `auto-${n}`, 'a')))
        t.equal(await broker.topic(`auto-${n}`).count(), 2)
      }),
    )
    t.strictSame(broker.journal.entries({ after, error: 'UNKNOWN_TOPIC_OR_PARTITION' }), [])
    t.strictSame(broker.journal.entries({ after, error: 'LEADER_NOT_AVAILABLE' }), [])
  })

  await t.test(
    'the topic is also created for a consumer that starts before the producer',
    async () => {
      const collector = await fixture.consume('later', { kafka: fixture.kafka(NO_RETRIES) })
      await broker.waitForAssignment('billing', { topics: ['later'] })
      await send(await fixture.producer(), 'later', 'a')
      await collector.until('a')
    },
  )
})
