import kafkajs from 'kafkajs'
import { t } from '#tap'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { startKafka } from '../../../../support/client/kafka-fixture.ts'

t.test('the request count for group offsets does not grow with the partition count', async (t) => {
  const records = Array.from({ length: 5 }, (_, partition) => ({ partition, value: 'x' }))
  const topic = { partitions: records.length, records }
  const { broker, kafka } = await startKafka(t, {
    seed: {
      topics: { orders: topic, payments: topic },
      groups: { billing: { offsets: { orders: 0, payments: { 0: 0 } } } },
    },
  })
  const { offsets, lag } = await kafka.offsets('billing')
  t.equal(offsets.length, 6)
  t.equal(lag, 10)
  const apis = broker.journal.entries().map(({ api }) => api)
  for (const api of ['OffsetFetch', 'ConsumerGroupDescribe', 'OffsetForLeaderEpoch'] as const) {
    t.equal(apis.filter((each) => each === api).length, 1, api)
  }
})

t.test('refuses to change a group with members, and names them', async (t) => {
  const { broker } = await startKafka(t, { seed: { topics: { orders: {} } } })
  const kafka = new kafkajs.Kafka(broker.clients.kafkajs('shop'))
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  await broker.waitForAssignment('billing')
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  for (const args of [
    ['reset', 'billing', '--to', 'earliest', '--topic', 'orders'],
    ['commit', 'billing', 'orders=0'],
    ['delete', 'billing'],
  ]) {
    await t.rejects(runCommand('groups', args, environment), {
      message: 'Group billing has active members. Stop them first: shop',
    })
  }
})
