// A client on an overloaded machine, or with a slow handler, takes seconds for each step of its rejoin.

import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import type { Clock } from '../../../../../src/env/time/clock.ts'
import type { Exchange } from '../../../../../src/network/interceptor.ts'
import { ApiKey, type ApiName } from '../../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../../src/protocol/codec/index.ts'
import type { GroupDescription } from '../../../../../src/tools/admin/views.ts'
import {
  ControlledFetch,
  type FetchControls,
} from '../../../../../src/tools/embedded/faults/fetch-controls.ts'
import { RemovedMembers } from '../../../../../src/tools/embedded/nodes/removed-members.ts'
import { StandaloneWatch } from '../../../../support/standalone-watch.ts'

const fetchAt = (fetchOffset: number) => ({
  sessionEpoch: -1,
  topics: [{ topic: 'orders', topicId: ZERO_UUID, partitions: [{ partition: 0, fetchOffset }] }],
  forgottenTopicsData: [],
})
const FETCH = fetchAt(1)
const offsetFetchOf = (name: string) => ({ topics: [{ name, partitionIndexes: [0] }], groups: [] })

function watchedBroker() {
  const time = { ms: 0 }
  // As after a stall, every timer is due in the next event-loop iteration.
  const after = (_: number, callback: () => void) => globalThis.setImmediate(callback)
  const clock = { monotonicMs: () => time.ms, after } as unknown as Clock
  const watch = new StandaloneWatch(clock)
  const removed = new RemovedMembers(
    watch,
    { inFlight: new Map() } as unknown as FetchControls,
    clock,
  )
  /** Opens a connection. Its function sends a request, and returns whether records are withheld from it. */
  const connect = () => {
    const peer = { closeListeners: new Set() }
    return (api: ApiName, request: object): boolean => {
      const fetchControl = Object.assign(Object.create(ControlledFetch.prototype), { withheld: [] })
      const context = { peer, apiKey: ApiKey[api], clientId: 'c', fetchControl }
      const exchange = { context, request: { groupId: 'g', ...request } } as unknown as Exchange
      watch.intercept(exchange, () => removed.intercept(exchange, () => ({})))
      return fetchControl.withholds('orders', 0)
    }
  }
  const remove = (groupId: string, memberId: string): void => {
    const assignment = [{ topic: 'orders', partitions: [0] }]
    const members = [{ memberId, clientId: 'c', subscription: ['orders'], assignment }]
    removed.add({ groupId, type: 'classic', members } as unknown as GroupDescription)
  }
  return { time, removed, connect, remove }
}

/** Returns a consumer that a reset has removed, and whose heartbeat has failed since. */
function removedConsumer({ setsOwnOffsets = false } = {}) {
  const { time, removed, connect, remove } = watchedBroker()
  const [coordinator, reader] = [connect(), connect()]
  const bystander = connect()
  bystander('Fetch', FETCH)
  coordinator('SyncGroup', { memberId: 'old' })
  if (setsOwnOffsets) reader('Fetch', FETCH)
  coordinator('OffsetFetch', offsetFetchOf('orders'))
  reader('Fetch', FETCH)
  const laterBystander = connect()
  laterBystander('Fetch', FETCH)
  remove('g', 'old')
  coordinator('Heartbeat', { memberId: 'old' })
  return { time, removed, connect, coordinator, reader, bystander, laterBystander }
}

/** Returns the readers of two removed consumers that started together, so that their groups are unknown. */
function twoRemovedConsumers() {
  const { time, removed, connect, remove } = watchedBroker()
  const coordinator = connect()
  coordinator('SyncGroup', { groupId: 'billing', memberId: 'b' })
  connect()('SyncGroup', { groupId: 'mailer', memberId: 'm' })
  const [billing, mailer] = [connect(), connect()]
  billing('Fetch', FETCH)
  mailer('Fetch', FETCH)
  remove('billing', 'b')
  remove('mailer', 'm')
  const rejoinBilling = async (topic = 'orders'): Promise<void> => {
    coordinator('SyncGroup', { groupId: 'billing', memberId: 'b2' })
    coordinator('OffsetFetch', offsetFetchOf(topic))
    while (removed.isRejoining('b2')) await setImmediate()
  }
  return { time, removed, remove, billing, mailer, rejoinBilling }
}

t.test('a connected member that is slow to rejoin is still awaited', async (t) => {
  const { time, removed, reader } = removedConsumer()
  time.ms += 20_000
  t.notOk(reader('Fetch', FETCH), 'it may have switched to assign()')
  t.equal(removed.absences()[0]?.state, 'overdue')
  time.ms += 60_000
  t.equal(removed.absences()[0]?.state, 'lost')
})

t.test('a member that is slow to request its offsets stays fenced', async (t) => {
  const { time, removed, coordinator, reader } = removedConsumer()
  coordinator('SyncGroup', { memberId: 'new' })
  time.ms += 4000
  t.ok(reader('Fetch', FETCH))
  t.ok(removed.isRejoining('new'))
  time.ms += 20_000
  t.notOk(reader('Fetch', FETCH), 'it may have set its position itself')
})

t.test('a fetch that arrives during a stall at the end of a rejoin is withheld', async (t) => {
  const { removed, coordinator, reader } = removedConsumer()
  coordinator('SyncGroup', { memberId: 'new' })
  coordinator('OffsetFetch', offsetFetchOf('orders'))
  await setImmediate()
  t.ok(reader('Fetch', FETCH))
  while (removed.isRejoining('new')) await setImmediate()
  t.notOk(reader('Fetch', FETCH))
})

t.test('a member that sets its own offsets is not expected to request them', async (t) => {
  const { time, coordinator, reader } = removedConsumer({ setsOwnOffsets: true })
  coordinator('SyncGroup', { memberId: 'new' })
  time.ms += 1000
  t.notOk(reader('Fetch', FETCH))
})

t.test('consumers without a group that share the client id are not fenced', async (t) => {
  const { connect, reader, bystander, laterBystander } = removedConsumer()
  t.ok(reader('Fetch', FETCH))
  t.notOk(bystander('Fetch', FETCH))
  t.notOk(laterBystander('Fetch', FETCH))
  t.notOk(connect()('Fetch', FETCH))
})

t.test('the connection that rewinds after a rejoin is served', async (t) => {
  const { remove, billing, mailer, rejoinBilling } = twoRemovedConsumers()
  await rejoinBilling()
  t.ok(mailer('Fetch', fetchAt(2)))
  t.notOk(billing('Fetch', fetchAt(0)))
  t.notOk(billing('Fetch', fetchAt(5)))
  t.ok(mailer('Fetch', fetchAt(2)))
  remove('billing', 'b2')
  t.ok(billing('Fetch', fetchAt(5)), 'until the next reset')
})

t.test('a removed member that seeks back stays fenced', async (t) => {
  const { billing, mailer, rejoinBilling } = twoRemovedConsumers()
  t.ok(mailer('Fetch', fetchAt(0)))
  await rejoinBilling()
  t.ok(mailer('Fetch', FETCH))
  billing('Fetch', fetchAt(0))
  t.ok(mailer('Fetch', fetchAt(0)))
})

t.test('a rejoined member with an unchanged position is served if no other fetches', async (t) => {
  const { time, billing, mailer, rejoinBilling } = twoRemovedConsumers()
  await rejoinBilling()
  t.ok(billing('Fetch', FETCH), 'the rejoined member may not have fetched yet')
  time.ms += 2000
  t.notOk(billing('Fetch', FETCH))
  t.ok(mailer('Fetch', FETCH))
})

t.test('the rejoin of a consumer of another topic releases no connection', async (t) => {
  const { time, mailer, rejoinBilling } = twoRemovedConsumers()
  await rejoinBilling('payments')
  time.ms += 2000
  t.ok(mailer('Fetch', fetchAt(0)))
})

t.test('withholding is reported only while it lasts', async (t) => {
  const { removed, billing, rejoinBilling } = twoRemovedConsumers()
  t.strictSame(removed.describeWithholding(), [])
  await rejoinBilling()
  billing('Fetch', FETCH)
  t.match(removed.describeWithholding().join(), /client id c until its member of group mailer/)
  billing('Fetch', fetchAt(0))
  t.strictSame(removed.describeWithholding(), [])
})

t.test(
  'a member with a connection for each partition stays fenced when it reconnects',
  async (t) => {
    const { connect, remove } = watchedBroker()
    connect()('SyncGroup', { memberId: 'old' })
    connect()('Fetch', FETCH)
    remove('g', 'old')
    const partitions = [{ partition: 1, fetchOffset: 1 }]
    t.ok(connect()('Fetch', { ...FETCH, topics: [{ ...FETCH.topics[0], partitions }] }))
  },
)
