// The application under test. It reads its address when it is imported, and has kafkajs's default settings.
const { Kafka, logLevel, Partitioners } = require('kafkajs')

const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')
const kafka = new Kafka({ clientId: 'billing', brokers, logLevel: logLevel.NOTHING })

exports.kafka = kafka

exports.startBilling = async ({ fromBeginning = true, handlerMs = 0 } = {}) => {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const consumer = kafka.consumer({ groupId: 'billing' })
  await producer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning })
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (handlerMs > 0) await new Promise((resolve) => setTimeout(resolve, handlerMs))
      await producer.send({ topic: 'invoices', messages: [{ value: message.value }] })
    },
  })
  return async () => {
    await consumer.disconnect()
    await producer.disconnect()
  }
}
