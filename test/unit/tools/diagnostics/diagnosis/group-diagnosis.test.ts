import { t } from '#tap'
import { ApiKey, type ApiName } from '../../../../../src/protocol/api-keys.ts'
import type { Exchange } from '../../../../../src/tools/capture/exchange.ts'
import { diagnoseGroup } from '../../../../../src/tools/diagnostics/diagnosis/checks/group-diagnosis.ts'
import type {
  GroupDetail,
  ReadPartition,
} from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { GroupTraffic } from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-traffic.ts'
import type { ShareState } from '../../../../../src/tools/diagnostics/diagnosis/evidence/share-state.ts'
import { requestFrame } from '../../../../support/network/server-fixture.ts'

const NOW_MS = 100_000

const member = (clientId: string, partitions: readonly number[] = []) => ({
  memberId: `${clientId}-id`,
  instanceId: null,
  clientId,
  clientHost: '/127.0.0.1',
  subscription: ['orders'],
  assignment: partitions.length === 0 ? [] : [{ topic: 'orders', partitions }],
})

const partition = (index: number, more: Partial<ReadPartition> = {}): ReadPartition => ({
  topic: 'orders',
  partition: index,
  leader: 1,
  owner: 'packer-id',
  committed: 5,
  metadata: '',
  lag: 0,
  logStartOffset: 0,
  highWatermark: 5,
  lastStableOffset: 5,
  ...more,
})

const group = (more: Partial<GroupDetail> = {}): GroupDetail => ({
  groupId: 'packing',
  type: 'classic',
  state: 'Stable',
  members: [member('packer', [0])],
  partitions: [partition(0)],
  ...more,
})

function frameOf(api: ApiName, memberId = 'packer-id', partition = 0) {
  const topics = [{ topic: 'orders', partitions: [{ partition }] }]
  const body = {
    groupId: 'packing',
    memberId,
    protocolType: '',
    protocols: [],
    topics,
    forgottenTopicsData: [],
  }
  const bytes = requestFrame(ApiKey[api], 4, 1, body).subarray(4)
  return { bytes, length: bytes.length }
}

let number = 0
const exchange = (api: ApiName, atMs: number, more: object = {}) =>
  ({
    number: ++number,
    api,
    atMs,
    version: 4,
    connection: { id: api },
    request: frameOf(api),
    clientId: 'packer',
    outcome: 'answered',
    errors: [],
    groups: api === 'Fetch' ? [] : ['packing'],
    ...more,
  }) as unknown as Exchange

const traffic = (exchanges: readonly Exchange[], nowMs = NOW_MS, completeSinceMs = 0) =>
  new GroupTraffic({ exchanges, nowMs, completeSinceMs }, [])

/** Returns one line for each finding. */
const diagnose = (detail: GroupDetail, exchanges: readonly Exchange[] = []) =>
  diagnoseGroup(detail, traffic(exchanges))
    .map(({ rule, text }) => `${rule}: ${text}`)
    .join('\n')

const behind = [partition(0, { lag: 3, highWatermark: 8, lastStableOffset: 8 })]

t.test('a healthy group has no findings', async (t) => {
  t.equal(diagnose(group(), [exchange('Fetch', 0), exchange('Heartbeat', 99_000)]), '')
})

t.test(
  'a member that does not fetch is reported only for the time that was captured',
  async (t) => {
    const lagging = group({ partitions: behind })
    const heartbeat = exchange('Heartbeat', 99_000)
    const stopped = [exchange('Heartbeat', 0), exchange('Fetch', 70_000), heartbeat]
    t.equal(
      diagnose(lagging, stopped),
      'not-fetching: packer has not fetched in the last 30 s, and its group has not committed the end of orders-0 (committed offset 5). Its last heartbeat was 1 s ago.',
    )
    t.equal(diagnose(lagging, [...stopped, exchange('Fetch', 80_000, { outcome: 'waiting' })]), '')
    t.equal(diagnose(lagging, [heartbeat]), '', 'a new member')
    t.strictSame(
      diagnoseGroup(lagging, traffic(stopped, NOW_MS, 95_000)),
      [],
      'an incomplete capture',
    )
  },
)

t.test('open transactions and missing members are reported', async (t) => {
  const open = [partition(0, { highWatermark: 9, lastStableOffset: 5 })]
  t.match(diagnose(group({ partitions: open })), /^open-transaction: .* open in orders-0.*$/)
  t.equal(
    diagnose(group({ members: [], state: 'Empty', partitions: behind }), [
      exchange('Heartbeat', 60_000),
    ]),
    'no-members: The group has no members, and a lag of 3. Its last captured request was Heartbeat from packer, 40 s ago.',
  )
})

t.test('a pending rebalance names the members that it waits for', async (t) => {
  const join = (atMs: number) => [
    exchange('JoinGroup', atMs, {
      clientId: 'other',
      request: frameOf('JoinGroup', 'other-id'),
      outcome: 'waiting',
    }),
  ]
  const rebalancing = group({
    state: 'PreparingRebalance',
    members: [member('packer'), member('other')],
  })
  t.match(diagnose(rebalancing, join(90_000)), /^long-rebalance: .* waited 10 s .* from packer\.$/)
  t.match(diagnose(rebalancing, join(99_000)), /^rebalancing: .* waited 1 s .*$/)
})

t.test('members without partitions and partitions without commits are reported', async (t) => {
  const members = [member('packer', [0]), member('idle')]
  t.match(diagnose(group({ members })), /^no-assignment: idle .* 2 members share one partition.*$/)
  t.match(
    diagnose(group({ members: [member('idle')], partitions: [] })),
    /^missing-topic: .* orders\.$/,
  )
  const worker = { ...member('worker'), subscription: [] }
  t.equal(diagnose(group({ members: [worker], partitions: [] })), '', 'a Kafka Connect worker')
  const fresh = group({ partitions: [partition(0, { committed: null, lag: null })] })
  t.match(diagnose(fresh, [exchange('Fetch', 99_000)]), /^no-committed-offset: .*$/)
})

t.test('a partition that has most of the offsets is reported', async (t) => {
  const sized = (sizes: readonly number[]) =>
    group({
      partitions: sizes.map((highWatermark, i) =>
        partition(i, { highWatermark, lastStableOffset: highWatermark }),
      ),
    })
  t.equal(
    diagnose(sized([3, 190, 4, 3])),
    'skewed-partitions: orders-1 has 95 % of the offsets of orders.',
  )
  t.match(diagnose(sized([499, 70, 150, 70, 141, 70])), /orders-0 has 50 %/)
  t.equal(diagnose(sized([450, 70, 200, 70, 140, 70])), '')
  t.equal(diagnose(sized([60, 50, 40, 50])), '')
  t.equal(diagnose(sized([1, 90])), '', 'too few records')
})

t.test('the delivery state of a share group is reported', async (t) => {
  const sharing: ShareState = {
    holdings: [{ memberId: 'packer-id', records: 2, forMs: 12_000, leftMs: 18_000 }],
    available: 0,
    givenUp: 1,
    maxDeliveries: 5,
    passedOver: [{ topic: 'orders', partition: 1 }],
  }
  const shared = group({ type: 'share', sharing, members: [member('packer'), member('idle')] })
  t.strictSame(
    diagnoseGroup(shared, traffic([])).map(({ rule }) => rule),
    ['delivery-limit', 'records-held', 'all-acquired', 'share-at-end'],
  )
})

t.test('different subscriptions in one group are reported', async (t) => {
  const other = { ...member('shipper'), subscription: ['parcels'] }
  const partitions = [partition(0), partition(0, { topic: 'parcels', owner: null })]
  const mixed = group({ members: [member('packer', [0]), other], partitions })
  t.match(diagnose(mixed), /^no-assignment: shipper .* different topics \(orders and parcels\)\.$/)
})

t.test('members that share a client id are distinguished', async (t) => {
  const members = [member('packer', [0]), { ...member('packer', [1]), memberId: 'twin' }]
  const pending = (api: ApiName) =>
    exchange(api, 99_000, { request: frameOf(api, 'twin', 1), outcome: 'waiting' })
  t.match(
    diagnose(group({ members, state: 'PreparingRebalance' }), [pending('JoinGroup')]),
    /no pending JoinGroup request from packer …r-id\.$/,
  )
  t.match(
    diagnose(group({ members, partitions: behind }), [pending('Fetch'), pending('Heartbeat')]),
    /^not-fetching: packer …r-id .* It sent no heartbeat in that time\.$/,
  )
})

t.test('an idle connection with a shared client id is reported as unknown', async (t) => {
  const fetches = [70_000, 99_000].map((atMs, id) =>
    exchange('Fetch', atMs, {
      request: frameOf('Fetch', '', 0),
      connection: { id, broker: 1 } as never,
    }),
  )
  t.match(diagnose(group({ partitions: behind }), fetches), /^shared-client-id: It is unknown .*$/)
  t.equal(diagnose(group(), fetches), '', 'without lag')
})
