import t from 'tap'
import type { GroupDetail, ReadPartition } from '../../../../src/observe/diagnosis/group-detail.js'
import {
  type ClusterState,
  diagnoseIdleConsumer,
  type FetchPosition,
  type Reader,
} from '../../../../src/observe/diagnosis/idle-consumer.js'
import type { PartitionState } from '../../../../src/observe/diagnosis/topic-state.js'
import { assertMatch } from '../../../support/assert-match.js'

const at = (fetchOffset: number, more: Partial<FetchPosition> = {}): FetchPosition => ({
  topic: 'orders',
  partition: 0,
  fetchOffset,
  hasReceived: false,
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

const supply = (
  all: readonly PartitionState[],
  more: Partial<ClusterState> = {},
): ClusterState => ({
  topics: new Map(
    all.map(({ topic }) => [topic, all.filter((each) => each.topic === topic)] as const),
  ),
  heldBack: [],
  aborted: [],
  nowMs: 10_000,
  ...more,
})

const reader = (partitions: readonly FetchPosition[], more: Partial<Reader> = {}): Reader => ({
  partitions,
  isCommittedOnly: true,
  groups: [],
  ...more,
})

/** One that has committed so far in orders-0, and whose member `m` reads it. */
const group = (committed: number | null, index = 0): GroupDetail => ({
  groupId: 'billing',
  type: 'classic',
  state: 'Stable',
  members: [],
  partitions: [{ topic: 'orders', partition: index, owner: 'm', committed } as ReadPartition],
})

const first = (who: Reader, what: ClusterState) => diagnoseIdleConsumer(who, what)[0]

t.test('a consumer with records to read has no findings', async (t) => {
  const there = supply([partition('orders', 20)])
  t.strictSame(diagnoseIdleConsumer(reader([at(3)]), there), [])
  t.strictSame(diagnoseIdleConsumer(reader([]), there), [])
  t.strictSame(diagnoseIdleConsumer(reader([at(0, { topic: 'gone' })]), there), [])
})

t.test('an empty topic suggests a mistaken name', async (t) => {
  const empty = at(0, { topic: 'order' })
  const found = first(reader([empty]), supply([partition('order', 0), partition('orders', 20)]))
  t.match(found, {
    text: /^No records have been produced to `order` yet\. Did you mean `orders`\?/,
  })
  t.strictSame(found!.see, ['topics', 'orders'])
  const alone = first(reader([empty]), supply([partition('order', 0), partition('bills', 20)]))
  assertMatch(t, alone, { text: /^No records .* check the topic name/, see: ['topics', 'order'] })
})

t.test('a topic whose records were all deleted is reported', async (t) => {
  const gone = supply([partition('orders', 20, { logStartOffset: 20 })])
  t.match(first(reader([at(20)]), gone), { text: /^All records of `orders` were deleted/ })
})

t.test('records in another partition are reported', async (t) => {
  const others = supply([partition('orders', 0), partition('orders', 9, { partition: 1 })])
  t.match(first(reader([at(0)]), others), {
    tone: 'bad',
    text: /^`orders-0` is empty: .* are in `orders-1`\. This client uses manual assignment/,
  })
  t.match(first(reader([at(0)], { groups: [group(null, 1)] }), others), {
    tone: 'info',
    text: /Those are assigned to other members of its group\.$/,
  })
})

t.test('an open transaction that blocks a consumer is reported', async (t) => {
  const places = [partition('orders', 9, { lastStableOffset: 5 })]
  const by = { transactionalId: 'shop', lastTimestampMs: 4000, isHanging: false }
  const held = [{ topic: 'orders', partition: 0, by }] as unknown as ClusterState['heldBack']
  const waiting = first(reader([at(5)]), supply(places, { heldBack: held }))
  assertMatch(t, waiting, {
    text: /from offset 5, but the transaction of `shop` is still open .* written 6 s ago/,
    see: ['transactions'],
  })
  t.match(first(reader([at(5)]), supply(places)), { text: /but a transaction is still open/ })
  t.strictSame(
    diagnoseIdleConsumer(reader([at(5)], { isCommittedOnly: false }), supply(places)),
    [],
  )
})

t.test('skipped records of aborted transactions are reported', async (t) => {
  const what = supply([partition('orders', 9)], { aborted: [{ topic: 'orders', partition: 0 }] })
  t.match(first(reader([at(9)]), what), { text: /^All records .* aborted transactions/ })
})

t.test('committed offsets explain how a consumer reached the log end', async (t) => {
  const texts = (committed: number | null, standing: FetchPosition, logStartOffset = 0) =>
    diagnoseIdleConsumer(
      reader([standing], { groups: [group(committed)] }),
      supply([partition('orders', 20, { logStartOffset })]),
    ).map(({ text }) => text)
  assertMatch(t, texts(null, at(20)), [/^The client started at the end .* the 20 records there/])
  assertMatch(t, texts(20, at(20)), [
    /^Group `billing` has read all .* committed offset 20, the end/,
  ])
  assertMatch(t, texts(5, at(20), 10), [/^Group `billing` committed offset 5 .* starts at 10/])
  assertMatch(t, texts(5, at(20)), [
    /^The client has fetched all .* not committed the last 15 records/,
  ])
  assertMatch(t, texts(null, at(20, { hasReceived: true })), [/^The client has read all records/])
})

t.test('a consumer without a group has no stored position', async (t) => {
  const what = supply([partition('orders', 20)])
  t.match(first(reader([at(20)]), what), { text: /has no group with committed offsets/ })
  const done = first(reader([at(20, { hasReceived: true })]), what)
  t.match(done, { text: /^The client has read all records in `orders-0`/ })
})
