// The scenarios for applications on the Confluent client and on NestJS, with their default settings.
const assert = require('node:assert/strict')

const brokers = [process.env.KAFKA_BOOTSTRAP_SERVERS]

async function startConfluent() {
  const { KafkaJS } = require('@confluentinc/kafka-javascript')
  const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers, logLevel: 0 } })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ kafkaJS: { groupId: 'billing' } })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({
    eachMessage: ({ message: { value } }) =>
      producer.send({ topic: 'invoices', messages: [{ value }] }),
  })
  return async () => {
    await consumer.disconnect()
    await producer.disconnect()
  }
}

/** The decorators are applied by hand, so that this needs no compiler. */
async function startNest() {
  const { Controller, Inject, Module } = await import('@nestjs/common')
  const { NestFactory } = await import('@nestjs/core')
  const { ClientsModule, EventPattern, Transport } = await import('@nestjs/microservices')
  const { lastValueFrom } = await import('rxjs')
  class Billing {
    constructor(kafka) {
      this.kafka = kafka
    }
    order(value) {
      return lastValueFrom(this.kafka.emit('invoices', value))
    }
  }
  const { prototype } = Billing
  EventPattern('orders')(prototype, 'order', Object.getOwnPropertyDescriptor(prototype, 'order'))
  Inject('KAFKA')(Billing, undefined, 0)
  Controller()(Billing)
  const transport = Transport.KAFKA
  const client = { brokers, logLevel: 0 }
  const imports = [ClientsModule.register([{ name: 'KAFKA', transport, options: { client } }])]
  class App {}
  Module({ imports, controllers: [Billing] })(App)
  const options = { client, consumer: { groupId: 'billing' }, postfixId: '' }
  const app = await NestFactory.createMicroservice(App, { transport, options, logger: false })
  await app.listen()
  return () => app.close()
}

module.exports = ({ useBroker, test }) => {
  const broker = useBroker({ seed: { topics: { orders: {}, invoices: {} } } })
  for (const start of [startConfluent, startNest]) {
    test(start.name, async () => {
      broker.defer(await start())
      await broker.waitForAssignment('billing')
      await broker.topic('orders').produce('tea')
      await broker.waitForIdle({ groups: ['billing'] })
      assert.equal(await broker.topic('invoices').count(), 1)
      await broker.faults.blackhole().waitForHits()
    })
  }
}
