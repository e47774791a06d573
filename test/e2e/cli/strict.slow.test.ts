import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body } from '../../support/requests/session.ts'
import { run } from '../../support/run.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'

t.test(
  '--profile strict fails a careless client, but not the console tools',
  { timeout: 180_000 },
  async (t) => {
    // The kits pass their default before the user's options.
    const args = ['start', '--memory', '--port', '0', '--profile', 'test', '--profile', 'strict']
    const { port } = await new Samsa(t, temporaryDirectory(t), args).ready()
    const address = `localhost:${port}`
    const consumer = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING }).consumer({
      groupId: 'billing',
    })
    await consumer.connect()
    await t.rejects(consumer.subscribe({ topic: 'orders' }), /does not host this topic-partition/)
    await consumer.disconnect()

    const tool = (name: string, ...more: string[]) =>
      run(
        process.execPath,
        [MAIN, 'tool', name, '--bootstrap-server', address, '--topic', 'payments', ...more],
        { input: 'paid\n' },
      )
    t.match(await tool('kafka-console-producer'), { code: 0 })
    const consumed = await tool(
      'kafka-console-consumer',
      '--group',
      'audit',
      '--from-beginning',
      '--max-messages',
      '1',
    )
    t.match(consumed, { code: 0, stdout: 'paid\n' })
  },
)

t.test(
  'with --processes, a broker advertises itself as the others do',
  { timeout: 180_000 },
  async (t) => {
    const args = 'start --memory --port 0 --profile strict --brokers 2 --processes'.split(' ')
    const { port } = await new Samsa(t, temporaryDirectory(t), args).ready()
    const client = WireClient.to(`127.0.0.1:${port}`)
    t.teardown(() => client.close())
    const hosts = async (): Promise<string[]> => {
      const { body } = (await client.send(ApiKey.Metadata, 1, { topics: [] })) as Body
      return body.brokers.map(({ host }: Body) => host)
    }
    await until(async () => (await hosts()).length === 2)
    t.strictSame(await hosts(), ['localhost', 'localhost'])
  },
)
