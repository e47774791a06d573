import t from 'tap'
import type { GroupDetail, ReadPartition } from '../../../../src/observe/diagnosis/group-detail.js'
import { diagnoseGroup } from '../../../../src/observe/diagnosis/group-diagnosis.js'
import { GroupTraffic } from '../../../../src/observe/diagnosis/group-traffic.js'
import { ApiKey } from '../../../../src/protocol/api-keys.js'
import { encodeResponseFrame } from '../../../../src/protocol/codec/headers.js'
import { JoinGroupResponse } from '../../../../src/protocol/schema/join-group.js'
import { Capture } from '../../../../src/wire/capture/capture.js'
import type { Exchange } from '../../../../src/wire/capture/exchange.js'
import { assertMatch } from '../../../support/assert-match.js'
import { newPeer } from '../../../support/broker/data-plane-fixture.js'
import { requestFrame } from '../../../support/network/server-fixture.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'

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

let number = 0
const exchange = (api: string, atMs: number, more: object = {}) =>
  ({
    number: ++number,
    api,
    atMs,
    clientId: 'packer',
    outcome: 'answered',
    errors: [],
    groups: api === 'Fetch' ? [] : ['packing'],
    ...more,
  }) as unknown as Exchange

const texts = (seen: GroupDetail, exchanges: readonly Exchange[] = []) =>
  diagnoseGroup(seen, new GroupTraffic(exchanges, NOW_MS)).map(({ text }) => text)

t.test('a healthy group has no findings', async (t) => {
  t.strictSame(texts(group(), [exchange('Fetch', 0), exchange('Heartbeat', 99_000)]), [])
})

t.test('the reasons why a group cannot consume are reported', async (t) => {
  const behind = [partition(0, { lag: 3, highWatermark: 8, lastStableOffset: 8 })]
  const hangs = [exchange('Fetch', 70_000), exchange('Heartbeat', 99_000)]
  assertMatch(t, texts(group({ partitions: behind }), hangs), [
    /^packer has not fetched for 30 s, although records are available in orders-0/,
  ])
  const waits = [...hangs, exchange('Fetch', 80_000, { outcome: 'waiting' })]
  t.strictSame(texts(group({ partitions: behind }), waits), [], 'it does ask')

  const away = [partition(0, { leader: -1, lag: null })]
  assertMatch(t, texts(group({ partitions: away })), [/^No leader is available for orders-0/])

  const open = [partition(0, { highWatermark: 9, lastStableOffset: 5 })]
  assertMatch(t, texts(group({ partitions: open })), [/^A transaction is open in orders-0/])

  const refused = [exchange('Fetch', 99_000, { errors: ['TOPIC_AUTHORIZATION_FAILED'] })]
  assertMatch(t, texts(group(), refused), [
    /^The last Fetch request from packer .* TOPIC_AUTHORIZATION_FAILED/,
  ])

  const left = [exchange('Heartbeat', 60_000)]
  assertMatch(t, texts(group({ members: [], state: 'Empty', partitions: behind }), left), [
    /^The group has no members, .* packer sent its last heartbeat 40 s ago/,
  ])
})

t.test('a pending rebalance names the members that it waits for', async (t) => {
  const joining = exchange('JoinGroup', 90_000, { clientId: 'other', outcome: 'waiting' })
  const rebalancing = group({
    state: 'PreparingRebalance',
    members: [member('packer'), member('other')],
  })
  const [finding] = diagnoseGroup(rebalancing, new GroupTraffic([joining], NOW_MS))
  t.match(finding, { text: /waiting for 10 s for packer to rejoin/, exchange: joining.number })
})

t.test('members without partitions and partitions without commits are reported', async (t) => {
  const members = [member('packer', [0]), member('idle')]
  assertMatch(t, texts(group({ members })), [
    /^idle has no assigned partitions: 2 members share one partition,/,
  ])
  const fresh = [partition(0, { committed: null, lag: null })]
  assertMatch(t, texts(group({ partitions: fresh })), [/auto.offset.reset/])
})

t.test('a partition that has most of the records is reported', async (t) => {
  const sized = (sizes: readonly number[]) =>
    group({
      partitions: sizes.map((highWatermark, i) =>
        partition(i, { highWatermark, lastStableOffset: highWatermark }),
      ),
    })
  assertMatch(t, texts(sized([3, 190, 4, 3])), [/^orders-1 has 95 % of the records of orders/])
  t.strictSame(texts(sized([60, 50, 40, 50])), [])
  t.strictSame(texts(sized([1, 90])), [], 'too few to tell')
})

t.test('a client that keeps rejoining is reported', async (t) => {
  const capture = new Capture({ clock: new ManualClock(), nowMs: () => NOW_MS })
  const listener = capture.listener(1)
  const peer = newPeer()
  for (const id of [1, 2, 3]) {
    const request = {
      groupId: 'packing',
      memberId: `m${id}`,
      protocolType: 'consumer',
      protocols: [],
    }
    listener.requested(peer, requestFrame(ApiKey.JoinGroup, 5, id, request).subarray(4))
    const response = {
      errorCode: 0,
      protocolName: 'range',
      generationId: id,
      leader: `m${id}`,
      memberId: `m${id}`,
      members: [],
    }
    listener.responded(peer, encodeResponseFrame(JoinGroupResponse, 5, id, response))
  }
  const [{ clientId }] = capture.exchanges as [Exchange]
  const elsewhere = exchange('JoinGroup', NOW_MS - 30_000, { groups: ['shipping'] })
  const heard = new GroupTraffic([elsewhere, ...capture.exchanges], NOW_MS + 20_000)
  const found = diagnoseGroup(group(), heard)
  assertMatch(t, found, [
    { text: `${clientId} has joined the group 3 times within 20 s.`, tone: 'bad' },
  ])
  const here = [1, 2].map((id) => ({ ...member(clientId!, [0]), memberId: `m${id}` }))
  t.strictSame(
    diagnoseGroup(group({ members: here }), new GroupTraffic(capture.exchanges, NOW_MS)),
    [],
  )
})

t.test('two applications with the same group id are reported', async (t) => {
  const other = { ...member('shipper'), subscription: ['parcels'] }
  const mixed = group({ members: [member('packer', [0]), other] })
  assertMatch(t, texts(mixed), [
    /^shipper has no assigned .* subscribe to different topics \(orders and parcels\)/,
  ])
  const same = group({ members: [member('packer', [0]), member('shipper')] })
  assertMatch(t, texts(same), [
    /^shipper has .* 2 members share one partition.* different applications/,
  ])
})
