// The actions of the console's pages, by the route that each one calls.

import type { Locator, Page } from 'playwright-core'
import type { startBroker, startCluster } from '../../../src/index.ts'
import type { Teardown } from '../../support/teardown.ts'
import { joinBilling, kafkaOf, nextTransaction, openTransaction } from './scene.ts'

export interface Scene {
  readonly t: Teardown
  readonly page: Page
  readonly broker: Awaited<ReturnType<typeof startBroker | typeof startCluster>>
}

/** Changes the target of an open dialog. Returns a description of the state that the action must not change. */
type Change = () => Promise<() => Promise<unknown>>

export interface Action {
  readonly path: string
  readonly needsCluster?: boolean
  readonly setUp?: (scene: Scene) => unknown
  /** Prepares an action whose target another one can replace. Brokers, faults and snapshots keep their IDs. */
  readonly prepare?: (scene: Scene) => Promise<Change>
  /** Fills in the page, and returns the button that sends the request. */
  readonly open: (page: Page) => Promise<Locator>
}

const button = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole('button', { name, exact: true }).first()
const submit = (page: Page): Locator => page.locator('dialog button[type="submit"]').first()
const oneClick = (name: string | RegExp) => async (page: Page) => button(page, name)

const dialog =
  (name: string | RegExp, fields: Readonly<Record<string, string>> = {}) =>
  async (page: Page): Promise<Locator> => {
    await button(page, name).click()
    for (const [label, text] of Object.entries(fields))
      await page.getByRole('dialog').getByLabel(label, { exact: true }).fill(text)
    await submit(page).waitFor()
    return submit(page)
  }

async function control(
  { broker }: Pick<Scene, 'broker'>,
  method: string,
  path: string,
  body?: object,
) {
  const response = await fetch(`${broker.controlUrl}${path}`, {
    method,
    ...(body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  })
  if (method !== 'GET' && !response.ok) throw new Error(await response.text())
  return (await response.json()) as Record<string, unknown>
}

/** Replaces `orders` with a topic that has as many records. */
const recreatingOrders =
  async (scene: Scene): Promise<Change> =>
  async () => {
    await control(scene, 'DELETE', '/console/api/topics/orders')
    const topic = await scene.broker.createTopic('orders', { partitions: 3 })
    await topic.produce(...[0, 1, 2, 0, 1, 2].map((partition) => ({ value: 'new', partition })))
    return async () => {
      const { messages, partitions, configs } = await control(
        scene,
        'GET',
        '/console/api/topics/orders',
      )
      const copies = await scene.broker.topic('copies').count()
      return { messages, partitions: (partitions as unknown[])?.length, configs, copies }
    }
  }

const membersOf = (scene: Scene) => async () =>
  (
    (await control(scene, 'GET', '/console/api/groups/billing')).members as { memberId: string }[]
  ).map(({ memberId }) => memberId)

const importing = (content: string) => async (page: Page) => {
  await button(page, 'Import').click()
  const file = { name: 'a.jsonl', mimeType: 'text/plain', buffer: Buffer.from(content) }
  await page.locator('dialog input[type="file"]').setInputFiles(file)
  await button(page, 'Preview').click()
  await button(page, 'Produce all').waitFor()
  return submit(page)
}

const inDiagram = (name: string) => async (page: Page) => {
  await button(page, /^Controller 3000/).click()
  return button(page.getByRole('dialog'), name)
}

const brokers = { path: 'faults/brokers', needsCluster: true }
const diagram = { path: 'diagram', needsCluster: true }
const withFault = ({ broker }: Scene) => broker.faults.delay('Fetch', 1)
const withSnapshot = (scene: Scene) => control(scene, 'POST', '/snapshots')
const NEW_SCHEMA =
  '{"type":"record","name":"Order","fields":[{"name":"id","type":"long","doc":"x"}]}'

export const ACTIONS: Readonly<Record<string, Action>> = {
  'POST /console/api/topics': { path: 'topics', open: dialog('New topic', { Name: 'new' }) },
  'DELETE /console/api/topics/{topic}': {
    path: 'topics/orders/partitions',
    prepare: recreatingOrders,
    open: dialog('Delete topic'),
  },
  'POST /console/api/topics/{topic}/purge': {
    path: 'topics/orders/partitions',
    prepare: recreatingOrders,
    open: dialog('Delete all records'),
  },
  'POST /console/api/topics/{topic}/partitions': {
    path: 'topics/orders/partitions',
    prepare: recreatingOrders,
    open: dialog('Add partitions'),
  },
  'POST /console/api/topics/{topic}/configs': {
    path: 'topics/orders/configuration',
    prepare: recreatingOrders,
    open: async (page) => {
      await page.getByRole('searchbox').fill('max.message.bytes')
      await page.getByRole('row', { name: /^max.message.bytes/ }).click()
      return dialog(/^Change/, { Value: '2000' })(page)
    },
  },
  'POST /console/api/topics/{topic}/records': { path: 'topics/copies', open: dialog('Produce') },
  'POST /console/api/topics/{topic}/resend': {
    path: 'topics/orders',
    prepare: recreatingOrders,
    open: dialog('Resend all', { 'Target topic': 'copies' }),
  },
  'POST /console/api/topics/{topic}/import-file': {
    path: 'topics/copies',
    open: importing('{"key":"a","value":"b"}\n'),
  },
  'POST /console/api/topics/{topic}/import': {
    path: 'topics/copies',
    open: importing(`{"key":"a","value":"${'b'.repeat(100_000)}"}\n`.repeat(110)),
  },
  'DELETE /console/api/groups/{groupId}': {
    path: 'groups/billing',
    prepare: async (scene) => async () => {
      await control(scene, 'DELETE', '/groups/billing')
      await scene.broker.group('billing').commit({ orders: 2 })
      return () => scene.broker.group('billing').offsets()
    },
    open: dialog('Delete group'),
  },
  'POST /console/api/groups/{groupId}/reset': {
    path: 'groups/billing',
    prepare:
      async ({ broker }) =>
      async () => {
        await broker.group('billing').commit({ orders: 2 })
        return () => broker.group('billing').offsets()
      },
    open: async (page) => {
      await (await dialog('Reset offsets')(page)).click()
      await page.getByText('New offset').waitFor()
      return submit(page)
    },
  },
  'DELETE /console/api/groups/{groupId}/members/{memberId}': {
    path: 'groups/billing',
    prepare: async (scene) => {
      const first = await joinBilling(scene)
      return async () => {
        await first.disconnect()
        await joinBilling(scene)
        return membersOf(scene)
      }
    },
    open: dialog(/^Remove: /),
  },
  'POST /console/api/transactions/abort': {
    path: 'transactions',
    prepare: async ({ t, broker }) => {
      const { producer, transaction } = await openTransaction(t, kafkaOf(broker, 'a'), 'first')
      await openTransaction(t, kafkaOf(broker, 'b'), 'second')
      return async () => {
        await transaction.commit()
        await nextTransaction(producer)
        return async () =>
          (await control({ broker }, 'GET', '/console/api/transactions')).transactions
      }
    },
    open: dialog('Abort transaction: first'),
  },
  'POST /console/api/transactions/fence': {
    path: 'transactions',
    prepare: async ({ t, broker }) => {
      await (await openTransaction(t, kafkaOf(broker, 'a'), 'first')).transaction.commit()
      return async () => {
        await openTransaction(t, kafkaOf(broker, 'b'), 'first')
        return async () =>
          (await control({ broker }, 'GET', '/console/api/transactions')).transactions
      }
    },
    open: dialog('Fence: first'),
  },
  'POST /console/api/schemas/{subject}/register': {
    path: 'schemas',
    open: dialog('New schema', { Subject: 'new', Schema: '"string"' }),
  },
  'POST /console/api/schemas/{subject}/delete': {
    path: 'schemas/payments-value',
    prepare: async (scene) => async () => {
      const path = '/console/api/schemas/payments-value'
      await control(scene, 'POST', `${path}/register`, {
        schemaType: 'AVRO',
        schema: NEW_SCHEMA,
        references: '',
      })
      return () => control(scene, 'GET', path)
    },
    open: dialog('Delete subject'),
  },
  'DELETE /console/api/exchanges': { path: 'inspector', open: oneClick('Clear') },
  'POST /console/api/requests': { path: 'inspector/new', open: oneClick('Send Metadata') },
  'POST /console/api/cluster/controllers/{nodeId}/stop': { ...diagram, open: inDiagram('Stop') },
  'POST /console/api/cluster/controllers/{nodeId}/kill': { ...diagram, open: inDiagram('Kill') },
  'POST /console/api/cluster/controllers/{nodeId}/start': {
    ...diagram,
    setUp: (scene) => control(scene, 'POST', '/console/api/cluster/controllers/3000/kill'),
    open: inDiagram('Start'),
  },
  'POST /faults': { path: 'faults', open: oneClick(/^The next Produce fails/) },
  'DELETE /faults': { path: 'faults', setUp: withFault, open: oneClick('Stop all') },
  'DELETE /faults/{id}': { path: 'faults', setUp: withFault, open: oneClick(/^Stop fault/) },
  'POST /clock': { path: 'faults/time', open: dialog('+ 10s') },
  'POST /seed': { path: 'faults/data', open: oneClick('Load') },
  'POST /reset': { path: 'faults/data', open: dialog('Reset') },
  'POST /reset/undo': { path: 'faults/data', open: dialog('Undo the last reset') },
  'POST /snapshots': { path: 'faults/data', open: oneClick('Take a snapshot') },
  'POST /snapshots/{id}/restore': {
    path: 'faults/data',
    setUp: withSnapshot,
    open: dialog(/^Restore/),
  },
  'DELETE /snapshots/{id}': { path: 'faults/data', setUp: withSnapshot, open: dialog(/^Delete/) },
  'POST /restart': { path: 'faults/brokers', open: dialog('Restart broker') },
  'POST /brokers/{id}/stop': { ...brokers, open: dialog('Stop: broker 1') },
  'POST /brokers/{id}/kill': { ...brokers, open: dialog('Kill: broker 1') },
  'POST /brokers/{id}/pause': { ...brokers, open: oneClick('Pause broker 1') },
  'POST /brokers/{id}/resume': {
    ...brokers,
    setUp: (scene) => control(scene, 'POST', '/brokers/1/pause'),
    open: oneClick('Resume broker 1'),
  },
  'POST /brokers/{id}/start': {
    ...brokers,
    setUp: (scene) => control(scene, 'POST', '/brokers/1/kill'),
    open: oneClick('Start broker 1'),
  },
  'POST /network/isolate': { ...brokers, open: oneClick('Isolate broker 1') },
  'POST /network/degrade': { ...brokers, open: oneClick('Degrade the network') },
  'POST /network/heal': { ...brokers, open: oneClick('Heal the network') },
}

/** The routes that take a body, but change no data. */
export const QUERIES: readonly string[] = [
  'bytes',
  'exchanges/open',
  'groups/{groupId}/plan',
  'schemas/{subject}/check',
  'schemas/{subject}/serialize',
  'search/groups',
  'search/records',
  'topics/{topic}/edited-record',
  'topics/{topic}/serialize',
  'topics/{topic}/export',
  'topics/{topic}/last',
  'topics/{topic}/latest-values',
  'topics/{topic}/messages',
  'topics/{topic}/record-states',
  'writes/{writeId}/stop',
].map((path) => `POST /console/api/${path}`)
