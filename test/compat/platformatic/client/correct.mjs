// A consumer for ../../diagnoses/correct-clients.full.test.ts, which commits automatically.
import { createInterface } from 'node:readline'
import { Consumer } from '@platformatic/kafka'

const instances = []
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'stop') {
    await instances.shift().close(true)
    continue
  }
  const consumer = new Consumer({
    clientId: 'platformatic',
    bootstrapBrokers: process.argv[2].split(','),
    groupId: 'platformatic',
    maxWaitTime: 500,
    retries: true,
    retryDelay: 200,
    heartbeatInterval: 500,
  })
  const options = { topics: ['orders'], mode: 'committed', fallbackMode: 'earliest' }
  const stream = await consumer.consume(options)
  stream.on('error', (error) => console.error(error)).resume()
  instances.push(consumer)
}
process.exit()
