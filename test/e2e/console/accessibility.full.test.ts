// @tools chromium kcat
// @weight 2
// @timeout 900

import axe from 'axe-core'
import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { closeBrowser, openPage } from './browser.ts'

t.after(closeBrowser)

const SERIOUS = ['serious', 'critical']

/** For each page, a text or label that shows it has loaded. */
const pages = {
  clients: 'billing',
  diagram: 'Legend',
  inspector: 'Requests',
  'inspector/1': 'Fields',
  'inspector/new?api=Fetch': 'Send Fetch',
  topics: 'orders',
  'topics?in0=any&text0=beetle&topic=orders&record=0-0': 'sharers',
  'topics/orders': 'beetle',
  'topics/orders/groups': 'billers',
  schemas: 'orders-value',
  'schemas/orders-value?version=2&since=1': 'Compatibility',
  groups: 'billers',
  'groups/billers': 'orders',
  'groups/sharers': 'orders',
  'groups/sharers/records': 'beetle',
  transactions: 'shop-1',
  cluster: 'Nodes',
  acls: 'Authorization is disabled',
  'log-files': 'orders',
  faults: 'Faults',
  reference: 'ListOffsets',
  'reference/Fetch': 'isolationLevel',
  'reference/errors': 'OFFSET_OUT_OF_RANGE',
}

t.test('axe finds no serious violations in light or dark mode', async (t) => {
  const broker = await startBroker({
    controlPort: 0,
    seed: {
      topics: {
        orders: { partitions: 1, records: [{ key: 'a', value: 'beetle' }], valueSchema: null },
      },
      shareGroups: { sharers: { offsets: { orders: 0 } } },
      schemas: { 'orders-value': { versions: [{ schema: '"int"' }, { schema: '"long"' }] } },
    },
  })
  t.teardown(() => broker.close())
  const kafka = new Kafka(broker.clients.kafkajs('billing'))
  const consumer = kafka.consumer({ groupId: 'billers', maxWaitTimeInMs: 200 })
  await consumer.connect()
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  const producer = kafka.producer({ transactionalId: 'shop-1', maxInFlightRequests: 1 })
  await producer.connect()
  t.teardown(() => producer.disconnect())
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'pending' }] })
  for (const [path, sign] of Object.entries(pages)) {
    // A subtest closes its page. Pages left open would keep polling.
    await t.test(path, async (t) => {
      const page = await openPage(t, broker.controlUrl!, path)
      await page.locator(`main :text("${sign}"), main [aria-label="${sign}"]`).first().waitFor()
      await page.evaluate(axe.source)
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme })
        // Only the colours differ in dark mode.
        const rules = colorScheme === 'dark' ? ['color-contrast'] : []
        const { violations } = await page.evaluate(
          (only) =>
            (globalThis as unknown as { axe: typeof axe }).axe.run({
              resultTypes: ['violations'],
              ...(only.length > 0 && { runOnly: only }),
            }),
          rules,
        )
        const serious = violations.filter(
          ({ id, impact }) =>
            SERIOUS.includes(impact ?? '') ||
            (id === 'page-has-heading-one' && !path.includes('/')),
        )
        t.strictSame(
          serious.map(({ id, nodes }) => [
            id,
            nodes.slice(0, 3).map(({ html }) => html.slice(0, 200)),
          ]),
          [],
          colorScheme,
        )
      }
    })
  }
})
