import { t } from '#tap'
import {
  type ClusterState,
  diagnoseIdleConsumer,
  type FetchPosition,
  type Reader,
} from '../../../../../src/tools/diagnostics/diagnosis/checks/idle-consumer.ts'
import type {
  GroupDetail,
  ReadPartition,
} from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import type { PartitionState } from '../../../../../src/tools/diagnostics/diagnosis/evidence/topic-state.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const at = (fetchOffset: number, more: Partial<FetchPosition> = {}): FetchPosition => ({
  topic: 'orders',
  partition: 0,
  fetchOffset,
  hasReceived: false,
  isStart: false,
  ...more,
})

const partition = (
  topic: string,
  highWatermark: number,
  more: Partial<PartitionState> = {},
): PartitionState => ({
  topic,
  partition: 0,
  leader: 1,
  logStartOffset: 0,
  highWatermark,
  lastStableOffset: highWatermark,
  ...more,
})

const clusterState = (
  all: readonly PartitionState[],
  more: Partial<ClusterState> = {},
): ClusterState => ({
  topics: new Map(
    all.map(({ topic }) => [topic, all.filter((each) => each.topic === topic)] as const),
  ),
  heldBack: [],
  aborted: [],
  ...more,
})

const reader = (partitions: readonly FetchPosition[], more: Partial<Reader> = {}): Reader => ({
  partitions,
  isCommittedOnly: true,
  groups: [],
  ...more,
})

/** A group whose member reads orders-0. */
const group = (committed: number | null, lag: number | null): GroupDetail => ({
  groupId: 'billing',
  type: 'classic',
  state: 'Stable',
  members: [],
  partitions: [{ topic: 'orders', partition: 0, owner: 'm', committed, lag } as ReadPartition],
})

const first = (consumer: Reader, state: ClusterState) => diagnoseIdleConsumer(consumer, state)[0]

t.test('a consumer with records to read has no findings', async (t) => {
  const withRecords = clusterState([partition('orders', 20)])
  t.strictSame(diagnoseIdleConsumer(reader([at(3)]), withRecords), [])
  t.strictSame(diagnoseIdleConsumer(reader([]), withRecords), [])
  t.strictSame(diagnoseIdleConsumer(reader([at(0, { topic: 'gone' })]), withRecords), [])
})

t.test('an empty topic is reported with a similar one', async (t) => {
  const empty = at(0, { topic: 'order' })
  const found = first(
    reader([empty]),
    clusterState([partition('order', 0), partition('orders', 20)]),
  )
  t.match(found, {
    rule: 'empty-topic',
    text: /^No records .* `order-0` yet\. The similar topic `orders` has records/,
  })
  t.strictSame(found!.see, ['topics', 'orders'])
  const alone = first(
    reader([empty]),
    clusterState([partition('order', 0), partition('bills', 20)]),
  )
  assertMatch(t, alone, { text: /^No records .* yet\.$/, see: ['topics', 'order'] })
})

t.test('a topic whose records were all deleted is reported', async (t) => {
  const gone = clusterState([partition('orders', 20, { logStartOffset: 20 })])
  t.match(first(reader([at(20)]), gone), {
    rule: 'records-deleted',
    text: /^All records of `orders-0` were deleted/,
  })
})

t.test('records in another partition are reported', async (t) => {
  const others = clusterState([partition('orders', 0), partition('orders', 9, { partition: 1 })])
  t.match(first(reader([at(0)]), others), {
    rule: 'records-elsewhere',
    text: /`orders-0`, which is empty\. .* are in `orders-1`\.$/,
  })
})

t.test('an open transaction that blocks a consumer is reported', async (t) => {
  const places = [partition('orders', 9, { lastStableOffset: 5 })]
  const by = { transactionalId: 'shop', lastTimestampMs: 4000, isHanging: false }
  const held = [{ topic: 'orders', partition: 0, by }] as unknown as ClusterState['heldBack']
  const waiting = first(reader([at(5)]), clusterState(places, { heldBack: held }))
  assertMatch(t, waiting, {
    text: /from offset 5, but the transaction of `shop` is still open/,
    rule: 'open-transaction',
    see: ['transactions'],
  })
  by.isHanging = true
  t.equal(
    first(reader([at(5)]), clusterState(places, { heldBack: held }))?.rule,
    'hanging-transaction',
  )
  t.match(first(reader([at(5)]), clusterState(places)), { text: /but a transaction is still open/ })
  t.strictSame(
    diagnoseIdleConsumer(reader([at(5)], { isCommittedOnly: false }), clusterState(places)),
    [],
  )
})

t.test('skipped records of aborted transactions are reported', async (t) => {
  const state = clusterState([partition('orders', 9)], {
    aborted: [{ topic: 'orders', partition: 0 }],
  })
  t.match(first(reader([at(9)]), state), {
    rule: 'only-aborted',
    text: /^All records .* aborted transactions/,
  })
})

t.test('committed offsets explain how a consumer reached the log end', async (t) => {
  const rules = (position: Partial<FetchPosition>, ...groups: GroupDetail[]) =>
    diagnoseIdleConsumer(
      reader([at(20, position)], { groups }),
      clusterState([partition('orders', 20, { logStartOffset: 10 })]),
    ).map(({ rule }) => rule)
  t.strictSame(rules({ isStart: true }, group(null, null)), ['started-at-end'])
  t.strictSame(rules({}, group(null, null)), ['at-end'], 'the start was not captured')
  t.strictSame(rules({}), ['at-end'], 'no group')
  t.strictSame(rules({}, group(20, 0)), ['committed-to-end'])
  t.strictSame(rules({ isStart: true }, group(5, 10)), ['offset-deleted'])
  t.strictSame(rules({}, group(5, 10)), ['fetched-uncommitted'])
  t.strictSame(rules({}, group(19, 0)), [], 'only a marker remains')
  t.strictSame(rules({ hasReceived: true }, group(null, null)), [])
  t.strictSame(rules({}, group(15, 5), group(20, 0)), [], 'two groups share the client id')
})
