import { t } from '#tap'
import { diagnoseGroup } from '../../../../../src/tools/diagnostics/diagnosis/checks/group-diagnosis.ts'
import type {
  GroupDetail,
  ReadPartition,
} from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { HistoryView } from '../../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import type { ShareState } from '../../../../../src/tools/diagnostics/diagnosis/evidence/share-state.ts'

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

const evidence = { history: new HistoryView([], String), nowMs: NOW_MS }

/** Returns one line for each finding. */
const diagnose = (detail: GroupDetail) =>
  diagnoseGroup(detail, evidence)
    .map(({ rule, text }) => `${rule}: ${text}`)
    .join('\n')

const behind = [partition(0, { lag: 3, highWatermark: 8, lastStableOffset: 8 })]

t.test('a healthy group has no findings', async (t) => {
  t.equal(diagnose(group()), '')
})

t.test('open transactions and missing members are reported', async (t) => {
  const open = [partition(0, { highWatermark: 9, lastStableOffset: 5 })]
  t.match(diagnose(group({ partitions: open })), /^open-transaction: .* open in orders-0.*$/)
  t.equal(
    diagnose(group({ members: [], state: 'Empty', partitions: behind })),
    'no-members: The group has no members, and a lag of 3.',
  )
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
  t.match(diagnose(fresh), /^no-committed-offset: .*$/)
})

t.test('a partition that has most of the offsets is reported', async (t) => {
  const sized = (sizes: readonly number[]) =>
    group({
      partitions: sizes.map((highWatermark, i) =>
        partition(i, { committed: highWatermark, highWatermark, lastStableOffset: highWatermark }),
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
    diagnoseGroup(shared, evidence).map(({ rule }) => rule),
    ['delivery-limit', 'records-held', 'all-acquired', 'share-at-end'],
  )
})

t.test('different subscriptions in one group are reported', async (t) => {
  const other = { ...member('shipper'), subscription: ['parcels'] }
  const partitions = [partition(0), partition(0, { topic: 'parcels', owner: null })]
  const mixed = group({ members: [member('packer', [0]), other], partitions })
  t.match(diagnose(mixed), /^no-assignment: shipper .* different topics \(orders and parcels\)\.$/)
})

t.test('a commit before the log start is reported only without members', async (t) => {
  const purged = [partition(0, { committed: 3, logStartOffset: 5 })]
  t.equal(diagnose(group({ partitions: purged })), '')
  t.match(diagnose(group({ partitions: purged, members: [] })), /^commit-outside-log: .* 2 unread/)
  const beyond = [partition(0, { committed: 6 })]
  t.match(diagnose(group({ partitions: beyond })), /^commit-outside-log: .* beyond the end/)
})
