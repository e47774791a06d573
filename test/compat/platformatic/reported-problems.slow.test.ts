// @tools platformatic

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { until } from '../../support/until.ts'

t.test(
  'the first message is not lost, and a reset hides the messages of earlier tests',
  async (t) => {
    const broker = await startBroker({ seed: { topics: { orders: {} } } })
    const producer = new Kafka(broker.clients.kafkajs('producer')).producer()
    t.teardown(async () => {
      await producer.disconnect()
      await broker.close()
    })
    await producer.connect()
    // This client caches topic ids forever, so each reset needs a new consumer.
    for (const round of ['first', 'second']) {
      const args = [broker.bootstrapServers, 'orders', 'billing']
      const consumer = spawn(process.execPath, [
        'test/compat/platformatic/client/consumer.mjs',
        ...args,
      ])
      const [lines, errors]: [string[], string[]] = [[], []]
      consumer.stdout.on('data', (text) => lines.push(...String(text).trim().split('\n')))
      consumer.stderr.on('data', (text) => errors.push(String(text)))
      try {
        await broker.waitForAssignment('billing', { timeoutMs: 60_000 })
        await producer.send({ topic: 'orders', messages: [{ value: round }] })
        await until(() => lines.includes(round), `${round}: ${errors.join('')}`)
        t.strictSame([lines, errors], [[round], []])
      } finally {
        consumer.kill('SIGKILL')
        await once(consumer, 'close')
      }
      await broker.reset()
    }
  },
)
