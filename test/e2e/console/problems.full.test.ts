// @tools chromium kcat
// @weight 2
// @timeout 900

import { type EachMessageHandler, Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { closeBrowser, openPage, screenshot } from './browser.ts'

t.teardown(closeBrowser)

const records = Array.from({ length: 9 }, (_, i) => ({ value: `email ${i}` }))

/** All clients have the default client id. */
const kafkaOf = (broker: RunningBroker): Kafka =>
  new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })

async function consume(
  t: Teardown,
  broker: RunningBroker,
  groupId: string,
  topic: string,
  eachMessage: EachMessageHandler = async () => {},
  sessionTimeout = 600_000,
): Promise<void> {
  const retry = { initialRetryTime: 100, maxRetryTime: 200, retries: 10_000 }
  const consumer = kafkaOf(broker).consumer({
    groupId,
    maxWaitTimeInMs: 200,
    sessionTimeout,
    retry,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage })
}

t.test('problems come first, link to their evidence, and end with their cause', async (t) => {
  const topics = {
    emails: { records },
    paid: {},
    audit: {},
    images: { configs: { 'max.message.bytes': '200' } },
  }
  const config = { 'offsets.retention.check.interval.ms': '1000' }
  const broker = await startBroker({ controlPort: 0, clock: 'virtual', config, seed: { topics } })
  t.teardown(() => broker.close())
  let isFixed = false
  await consume(t, broker, 'archive', 'emails')
  await consume(t, broker, 'billing', 'paid')
  await consume(t, broker, 'mailer', 'emails', async ({ message }) => {
    if (message.offset === '7' && !isFixed) throw new Error('Poison record')
  })
  let isHung = false
  const hang = async (): Promise<void> => {
    isHung = true
    await until(() => isFixed, 'the fix', 300_000)
  }
  await consume(t, broker, 'search', 'emails', hang, 30_000)
  const kafka = kafkaOf(broker)
  const [failing, healthy] = [kafka.producer(), kafka.producer()]
  const payer = kafka.producer({ transactionalId: 'payer' })
  t.teardown(async () => {
    isFixed = true
    await Promise.all([failing, healthy, payer].map((each) => each.disconnect()))
  })
  await Promise.all([failing, healthy, payer].map((each) => each.connect()))
  await t.rejects(failing.send({ topic: 'images', messages: [{ value: 'x'.repeat(500) }] }))
  await healthy.send({ topic: 'audit', messages: records })
  const transaction = await payer.transaction()
  await transaction.send({ topic: 'paid', messages: records })
  await until(() => isHung)
  await broker.clock.advance('40s')

  const page = await openPage(t, broker.controlUrl!)
  const problems = page.getByRole('region', { name: 'Problems' })
  await problems.getByRole('heading', { name: '4 problems' }).waitFor()
  t.strictSame(await problems.getByRole('heading', { level: 2 }).allTextContents(), [
    'Record is too large',
    'Open transaction blocks consumers',
    'Consumer receives the same record repeatedly',
    'Session of a connected member expired',
  ])
  const lines = page.getByRole('table', { name: 'Clients' }).locator('tr:not(.sentences)')
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 })
    for (const hasText of ['archive', 'billing']) {
      const line = lines.filter({ hasText })
      t.ok((await line.boundingBox())!.height < 36, `${hasText} takes one line`)
      t.notMatch(await line.textContent(), /problem/)
    }
    t.ok(await page.locator('main').evaluate((main) => main.scrollWidth <= main.clientWidth))
  }
  t.ok(
    (await problems.getByRole('article').last().boundingBox())!.y < 800,
    'on the first wide screen',
  )
  await screenshot(page, 'problems')
  await problems.getByRole('button', { name: /^Dismiss: Record/ }).click()
  await page.reload()
  const restore = problems.getByRole('button', { name: 'Show 1 dismissed' })
  await restore.waitFor()
  t.equal(await problems.getByRole('article').count(), 3)
  await restore.click()

  await problems.getByRole('link', { name: 'Group search' }).click()
  await page.getByRole('heading', { name: 'search', exact: true }).waitFor()
  await page.getByText('Its client is still connected, and has not rejoined.').waitFor()
  t.equal((await broker.group('search').describe()).state, 'Dead', 'the finding outlasts its group')
  await page.goBack()
  await problems.getByRole('link', { name: 'Group mailer' }).click()
  t.match(await page.getByRole('img', { name: /^Lag/ }).getAttribute('aria-label'), / ago: 2$/)
  await page.getByText(/fetched offset 7 of emails-0 repeatedly \(\d+ times/).waitFor()
  const committed = page.getByRole('link', { name: '7', exact: true })
  t.equal(await committed.getAttribute('href'), '#/topics/emails?partition=0&offset=7')
  await page.getByRole('link', { name: 'View record' }).click()
  await page.getByRole('heading', { name: 'Offset 7' }).waitFor()

  isFixed = true
  await transaction.commit()
  await failing.disconnect()
  await failing.connect()
  await failing.send({ topic: 'images', messages: [{ value: 'small' }] })
  await page.getByRole('link', { name: 'Clients', exact: true }).click()
  await page.getByRole('heading', { name: 'No problems found' }).waitFor()
  await page.getByText('Recent failures').click()
  await page.getByRole('cell', { name: /^MESSAGE_TOO_LARGE/ }).waitFor()
  await screenshot(page, 'no-problems')
})

t.test('a partition without a leader is a problem, even without clients', async (t) => {
  const config = { 'default.replication.factor': '1' }
  const cluster = await startCluster({ controlPort: 0, config, seed: { topics: { orders: {} } } })
  t.teardown(() => cluster.close())
  await (await cluster.waitForLeader('orders')).stop()
  const page = await openPage(t, cluster.controlUrl!)
  await page.getByText('No leader is available for orders-0').getByRole('link').click()
  await page.getByRole('tab', { name: 'Partitions', selected: true }).waitFor()
})

t.test('the inspector hides routine requests, and reports their eviction', async (t) => {
  const broker = await startBroker({ controlPort: 0, seed: { topics: { emails: { records } } } })
  t.teardown(() => broker.close())
  await consume(t, broker, 'archive', 'emails')
  await until(() => broker.journal.entries({ api: 'Fetch' }).length > 2)
  const page = await openPage(t, broker.controlUrl!, 'inspector')
  await page.getByText('fetches emails-0 from offset 0').waitFor()
  const empty = page.getByText('fetches emails-0 from offset 9')
  t.equal(await empty.count(), 0)
  await page.getByRole('button', { name: 'Routine', pressed: false }).click()
  await empty.first().waitFor()

  // The rate limit of the capture makes a real eviction too slow for this test.
  await page.route(
    '**/api/exchanges?*absent*',
    (route) => {
      const evictions = { othersUntilMs: 1 }
      return route.fulfill({
        json: { revision: 1, exchanges: [], goOnBefore: null, onlyCounted: 0, gaps: [], evictions },
      })
    },
    { times: 1 },
  )
  await page.route('**/api/exchanges?*absent*after=*', () => {})
  await page.goto(`${broker.controlUrl}/console/#/inspector?filter=client:absent`)
  await page.getByText(/The capture is full: requests up to .* were evicted/).waitFor()
  await page.getByText('Empty fetches and successful heartbeats are hidden.').waitFor()
})
