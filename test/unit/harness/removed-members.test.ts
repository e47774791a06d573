// A client on an overloaded machine, or with a slow handler, takes seconds for each step of its rejoin.
import t from 'tap'
import type { GroupDescription } from '../../../src/admin/views.js'
import type { Clock } from '../../../src/env/time/clock.js'
import { ControlledFetch, type FetchControls } from '../../../src/harness/faults/fetch-controls.js'
import { RemovedMembers } from '../../../src/harness/instruments/removed-members.js'
import type { Exchange } from '../../../src/network/interceptor.js'
import { FetchWatch } from '../../../src/observe/fetch-watch.js'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.js'
import { ZERO_UUID } from '../../../src/protocol/codec/index.js'

const FETCH = {
  sessionEpoch: -1,
  topics: [{ topic: 'orders', topicId: ZERO_UUID, partitions: [{ partition: 0, fetchOffset: 1 }] }],
  forgottenTopicsData: [],
}

/** Returns a consumer that a reset has removed, and whose heartbeat has failed since. */
function removedConsumer({ setsOwnOffsets = false } = {}) {
  const time = { ms: 0 }
  const clock = { monotonicMs: () => time.ms } as Clock
  const watch = new FetchWatch(clock)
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
      return fetchControl.withheld.length > 0
    }
  }
  const [coordinator, reader] = [connect(), connect()]
  const bystander = connect()
  bystander('Fetch', FETCH)
  coordinator('SyncGroup', { memberId: 'old' })
  if (setsOwnOffsets) reader('Fetch', FETCH)
  coordinator('OffsetFetch', { topics: [{ name: 'orders', partitionIndexes: [0] }], groups: [] })
  reader('Fetch', FETCH)
  const assignment = [{ topic: 'orders', partitions: [0] }]
  const members = [{ memberId: 'old', clientId: 'c', subscription: ['orders'], assignment }]
  removed.add({ groupId: 'g', type: 'classic', members } as unknown as GroupDescription)
  coordinator('Heartbeat', { memberId: 'old' })
  return { time, removed, connect, coordinator, reader, bystander }
}

t.test('a connected member that is slow to rejoin is still awaited', async (t) => {
  const { time, removed, reader } = removedConsumer()
  time.ms += 20_000
  t.notOk(reader('Fetch', FETCH), 'it may have switched to assign()')
  t.strictSame(removed.rejoiningGroups(), { expected: [], overdue: ['g'] })
  time.ms += 60_000
  t.strictSame(removed.rejoiningGroups(), { expected: [], overdue: [] })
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

t.test('a member that sets its own offsets is not expected to request them', async (t) => {
  const { time, coordinator, reader } = removedConsumer({ setsOwnOffsets: true })
  coordinator('SyncGroup', { memberId: 'new' })
  time.ms += 1000
  t.notOk(reader('Fetch', FETCH))
})

t.test('consumers without a group that share the client id are not fenced', async (t) => {
  const { connect, reader, bystander } = removedConsumer()
  t.ok(reader('Fetch', FETCH))
  t.notOk(bystander('Fetch', FETCH))
  t.notOk(connect()('Fetch', FETCH))
})
