import t from 'tap'
import { openTap } from '../../../src/cli/tap/open-tap.js'
import { silentLogger } from '../../../src/env/logger.js'
import { startCluster } from '../../../src/index.js'
import { clientOf, producerOf } from '../../support/clients/kafkajs.js'
import { closeBrowser, openPage } from './browser.js'

t.after(closeBrowser)

t.test(
  'the tap console shows the upstream cluster and sends requests to the selected broker',
  async (t) => {
    const cluster = await startCluster({ brokers: 2, seed: { topics: { orders: {} } } })
    t.teardown(() => cluster.close())
    const [host, port] = cluster.bootstrapServers.split(',')[0]!.split(':')
    const tap = await openTap({
      upstream: [{ host: host!, port: Number(port) }],
      properties: new Map(),
      listen: { host: '127.0.0.1', port: 0 },
      consolePort: 0,
      logger: silentLogger,
    })
    t.teardown(() => tap.close())
    const producer = producerOf(clientOf(`127.0.0.1:${tap.address.port}`))
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'beetle' }] })
    await producer.disconnect()

    const page = await openPage(t, new URL(tap.consoleUrl).origin, 'inspector')
    await page.getByRole('row', { name: /Produce/ }).waitFor()
    const open = (name: string) => page.getByRole('link', { name, exact: true }).click()
    t.equal(await page.getByRole('link', { name: /^(Log files|Faults and time)$/ }).count(), 0)
    await open('Topics')
    await open('orders')
    await page.getByRole('row', { name: /beetle/ }).waitFor()
    await open('Cluster')
    await page.getByRole('row', { name: new RegExp(`${host}:${port}`) }).waitFor()

    await page.goto(`${new URL(tap.consoleUrl).origin}/console/#/inspector/new?api=DescribeLogDirs`)
    await page.getByLabel('Broker', { exact: true }).selectOption('1')
    await page.getByRole('button', { name: 'Send DescribeLogDirs' }).click()
    await page.getByRole('tab', { name: /^Response/ }).waitFor()
    await open('Back to requests')
    await page.getByRole('row', { name: /DescribeLogDirs/ }).waitFor()
  },
)
