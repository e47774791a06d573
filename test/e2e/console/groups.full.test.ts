// @tools chromium kcat
// @weight 2
// @timeout 900

import { Kafka } from 'kafkajs'
import { t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { startBroker } from '../../support/full-waits.ts'
import { run } from '../../support/run.ts'
import type { Teardown } from '../../support/teardown.ts'
import { closeBrowser, openPage } from './browser.ts'

t.teardown(closeBrowser)

async function start(t: Teardown): Promise<RunningBroker> {
  const records = Array.from({ length: 8 }, (_, i) => ({ value: `${i}`, partition: i % 4 }))
  const broker = await startBroker({
    controlPort: 0,
    seed: {
      topics: { orders: { partitions: 4, records } },
      groups: { idle: { offsets: { orders: 1 } } },
    },
  })
  t.teardown(() => broker.close())
  return broker
}

async function join(t: Teardown, broker: RunningBroker, clientId: string) {
  const consumer = new Kafka(broker.clients.kafkajs(clientId)).consumer({
    groupId: 'billing',
    heartbeatInterval: 50,
    maxWaitTimeInMs: 50,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage: async () => {} })
  return consumer
}

t.test('shows the partition assignment and rebalances of a group', async (t) => {
  const broker = await start(t)
  const page = await openPage(t, broker.controlUrl!, 'groups')
  await page.getByRole('link', { name: 'idle' }).waitFor()
  await join(t, broker, 'first')
  await page.getByRole('link', { name: 'billing' }).click()
  const owners = page.getByRole('list', { name: 'Partition assignment' })
  await owners.getByText('orders').waitFor()

  await page.getByRole('tab', { name: 'Rebalances' }).click()
  await join(t, broker, 'second')
  await page.getByRole('heading', { name: 'Generation 2' }).waitFor()
  t.match(await page.getByText('second joined.').first().textContent(), /second joined/)
  const sequence = page.getByRole('list', { name: 'Request sequence' })
  await sequence.getByText('second is assigned orders-').waitFor()
  t.match(await page.getByRole('row', { name: /^first/ }).textContent(), /orders-\d, orders-\d/)

  const link = sequence.getByRole('link', { name: /first .*must rejoin/ }).first()
  t.match(await link.getAttribute('href'), /^#\/inspector\/\d+$/)
  await page.getByRole('tab', { name: 'Rebalances' }).press('ArrowLeft')
  await owners.getByText('second').waitFor()
})

t.test('explains the lag of a group', async (t) => {
  const page = await openPage(t, (await start(t)).controlUrl!, 'groups/idle')
  const answers = page.getByRole('region', { name: 'About the lag' })
  t.match(
    await answers.textContent(),
    /Age: The oldest unread record.*Cause: The group has no members/,
  )
})

t.test('resets offsets once the group is empty', async (t) => {
  const broker = await start(t)
  const consumer = await join(t, broker, 'biller')
  await broker.waitForAssignment('billing')
  const to = ['-b', broker.bootstrapServers, '-t', 'orders', '-p', '0']
  const { code, stderr } = await run('kcat', ['-P', ...to], { input: 'from kcat' })
  t.equal(code, 0, stderr)
  await broker.waitForProcessed('billing', 'orders')
  const page = await openPage(t, broker.controlUrl!, 'groups/billing')
  await page.getByRole('button', { name: 'Reset offsets' }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('button', { name: 'Preview changes' }).press('Enter')
  await dialog.getByRole('button', { name: 'Reset offsets' }).click()
  await dialog.getByText('NON_EMPTY_GROUP').waitFor()
  await dialog.getByText('Stop them first: biller').waitFor()

  await consumer.disconnect()
  await dialog.getByRole('button', { name: 'Reset offsets' }).click()
  await dialog.waitFor({ state: 'detached' })
  assertMatch(
    t,
    await broker.group('billing').offsets(),
    [0, 1, 2, 3].map(() => ({ offset: 0 })),
  )

  await page.getByRole('button', { name: 'Delete group' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete group' }).click()
  await page.getByRole('link', { name: 'idle' }).waitFor()
  t.strictSame(await broker.groups(), ['idle'])
})

t.test('does not delete a group that a consumer has joined since the last poll', async (t) => {
  const broker = await start(t)
  await broker.group('billing').commit({ orders: 2 })
  const page = await openPage(t, broker.controlUrl!, 'groups/billing')
  await page.getByRole('button', { name: 'Delete group' }).waitFor()
  await page.route('**/api/groups/billing', (route) =>
    route.request().method() === 'GET' ? undefined : route.fallback(),
  )
  await page.getByRole('button', { name: 'Delete group' }).click()
  await join(t, broker, 'biller')
  await page.getByRole('dialog').getByRole('button', { name: 'Delete group' }).click()
  t.match(await page.getByRole('dialog').getByRole('alert').textContent(), /has active members/)
})
