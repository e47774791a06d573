import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { systemClock } from '../../../../src/env/time/clock.ts'
import { TopicRecords } from '../../../../src/tools/admin/inspect/topic-records.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'

t.test('a transaction that commits during a read is included', async (t) => {
  const { broker, kafka } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const producer = new Kafka(broker.clients.kafkajs()).producer({
    transactionalId: 'tx',
    idempotent: true,
    maxInFlightRequests: 1,
  })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] })
  const views = broker.topic('orders').partitions()
  await transaction.commit()

  let lookups = 0
  const partitions = () => {
    lookups++
    return views
  }
  const records = new TopicRecords({ name: 'orders', partitions }, () => kafka.brokers, systemClock)
  assertMatch(t, await records.all(), [{ value: 'a' }])
  t.equal(lookups, 1)
})
