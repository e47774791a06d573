// @tools chromium kcat
// @weight 2
// @timeout 900

import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { openTap } from '../../../src/tools/cli/commands/traffic/open-tap.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { startCluster } from '../../support/full-waits.ts'
import { bytesOf } from '../../support/protocol/mistaken-frames.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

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
    await page.getByText('Written by unknown').waitFor()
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

t.test('the inspector shows a response that arrives out of order', async (t) => {
  const heartbeat = (id: number) =>
    `00000016 000c 0000 0000000${id} 0002 6d65 0001 67 00000001 0001 6d`
  const requests = bytesOf(heartbeat(1), heartbeat(2))
  const server = createServer((socket) => {
    let received = Buffer.alloc(0)
    socket.on('error', () => {})
    socket.on('data', (data: Buffer) => {
      received = Buffer.concat([received, data])
      if (received.equals(requests))
        socket.write(bytesOf('00000006 00000002 0000 00000006 00000001 0000'))
      // The console also connects, to request metadata.
      else if (requests.indexOf(received) !== 0) socket.destroy()
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  const tap = await openTap({
    upstream: [{ host: '127.0.0.1', port: (server.address() as AddressInfo).port }],
    properties: new Map(),
    listen: { host: '127.0.0.1', port: 0 },
    consolePort: 0,
    logger: silentLogger,
  })
  t.teardown(() => tap.close())
  const client = connect(tap.address.port, '127.0.0.1').resume()
  t.teardown(() => void client.destroy())
  client.write(requests)

  const page = await openPage(t, new URL(tap.consoleUrl).origin, 'inspector')
  await page.getByRole('row', { name: /correlation id 1 is out of order/ }).click()
  await page
    .getByText(/responses must follow the order of the requests/)
    .first()
    .waitFor()
  t.equal(await page.getByRole('tab', { name: /^Response/ }).textContent(), 'Response · 6 bytes')
  await screenshot(page, 'out-of-order')
})
