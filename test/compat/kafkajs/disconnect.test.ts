import { t } from '#tap'
import { run } from '../../support/run.ts'

const moduleUrl = (path: string) => JSON.stringify(new URL(path, import.meta.url))

t.test('a test process exits if its consumer crashes after disconnectPermanently()', async (t) => {
  const script = `
    import kafkajs from 'kafkajs'
    import { startBroker } from ${moduleUrl('../../../src/index.ts')}
    import { disconnectPermanently } from ${moduleUrl('../../support/clients/kafkajs.ts')}
    const broker = await startBroker()
    const retry = { retries: 1, initialRetryTime: 10 }
    const kafka = new kafkajs.Kafka({ brokers: [broker.bootstrapServers], logLevel: 0, retry })
    const consumer = kafka.consumer({ groupId: 'g', retry })
    consumer.on(consumer.events.CRASH, ({ payload }) => console.log('restart:', payload.restart))
    await broker.close()
    await Promise.all([consumer.run({ eachMessage() {} }), disconnectPermanently(consumer)])`
  const args = ['--input-type=module', '-e', script]
  t.match(await run(process.execPath, args, { timeoutMs: 60_000 }), {
    code: 0,
    stdout: 'restart: true\n',
  })
})
