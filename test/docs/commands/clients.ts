// Usage: node clients.js NAME [ARGUMENT...]
// The applications that the documented commands inspect. Each prints `ready`, and then stays connected.
import { Kafka, logLevel } from 'kafkajs'
import { FixtureClient } from '../../support/broker-fixture.ts'
import { ShareMember } from '../../support/share-member.ts'
import { WireClient } from '../../support/wire-client.ts'

const RELEASE = 2
const brokers = ['localhost:9092']
const kafka = (clientId = 'shop') => new Kafka({ brokers, clientId, logLevel: logLevel.ERROR })
const wireClient = () => new FixtureClient(new WireClient('localhost', 9092), 'shop')

const clients: Record<string, (...args: string[]) => Promise<unknown>> = {
  async consumers(...clientIds) {
    for (const clientId of clientIds) {
      const consumer = kafka(clientId).consumer({
        groupId: 'billing',
        heartbeatInterval: 200,
        maxWaitTimeInMs: 200,
      })
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({ eachMessage: async () => {} })
    }
  },
  async producer() {
    const producer = kafka().producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] })
  },
  transaction: () => kafka().producer({ transactionalId: 'shop-1' }).transaction(),
  /** Fills the journal. */
  async requests() {
    const client = wireClient()
    for (let count = 0; count < 120; count++) await client.request('ApiVersions', 0, {})
  },
  /** Acquires every job for the second time. */
  async 'share-consumer'() {
    const member = new ShareMember(wireClient(), 'workers', 'worker', ['jobs'])
    await member.join()
    const offsets = await member.fetch({ maxWaitMs: 10_000 })
    await member.acknowledge({ topic: 'jobs', first: 0, last: offsets.at(-1)!, type: RELEASE })
    await member.fetch({ maxWaitMs: 10_000 })
  },
}

const [name, ...args] = process.argv.slice(2)
await clients[name!]!(...args)
console.log('ready')
