// A librdkafka consumer with the consumer protocol, which commits automatically.
import { createInterface } from 'node:readline'
import { kafkaOf } from '../confluent-node/client.mjs'

const instances = []
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'stop') {
    await instances.shift().disconnect()
    continue
  }
  const consumer = kafkaOf(process.argv[2]).consumer({
    kafkaJS: { groupId: 'confluent-node', fromBeginning: true, autoCommitInterval: 1000 },
    'group.protocol': 'consumer',
  })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  instances.push(consumer)
}
process.exit()
