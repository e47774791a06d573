import { t } from '#tap'
import type { Clock } from '../../../../src/env/time/clock.ts'
import type { Peer, RequestContext } from '../../../../src/network/handler.ts'
import type { Exchange } from '../../../../src/network/interceptor.ts'
import { ApiKey, type ApiName } from '../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import type { FetchWatch } from '../../../../src/tools/diagnostics/watch/fetch-watch.ts'
import { memberStart } from '../../../../src/tools/diagnostics/watch/member-start.ts'
import { StandaloneWatch } from '../../../support/standalone-watch.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

let nowMs = 0
const clock = { monotonicMs: () => nowMs } as Clock

/** A fake client connection with only the fields that FetchWatch uses. */
class Client {
  readonly #peer = { closeListeners: new Set<() => void>() } as unknown as Peer
  readonly watch: FetchWatch
  readonly clientId: string

  constructor(watch: FetchWatch, clientId: string) {
    this.watch = watch
    this.clientId = clientId
  }

  request(api: ApiName, request: object, response: object = {}): void {
    const context = { peer: this.#peer, apiKey: ApiKey[api], clientId: this.clientId }
    const exchange = { context: context as RequestContext, request } as Exchange
    this.watch.intercept(exchange, () => response)
    this.watch.responded(exchange, { response, frame: [] })
  }

  get senders() {
    return this.watch.sendersOf(this.#peer)!
  }

  fetch(
    sessionEpoch: number,
    partitions: readonly number[],
    forgotten: readonly number[] = [],
    fetchOffset = 0,
  ) {
    const named = { topic: '', topicId: TOPIC_ID }
    this.request('Fetch', {
      sessionEpoch,
      topics: [
        { ...named, partitions: partitions.map((partition) => ({ partition, fetchOffset })) },
      ],
      forgottenTopicsData: [{ ...named, partitions: forgotten }],
    })
  }

  close(): void {
    for (const closed of this.#peer.closeListeners) closed()
  }
}

const member = { groupId: 'g', memberId: 'm', clientId: 'c' }
const partition = { topic: 'orders', topicId: TOPIC_ID }
const isFetching = (watch: FetchWatch, partition: number, groupId = 'g') =>
  memberStart(watch, { ...member, groupId }, { topic: 'orders', topicId: TOPIC_ID, partition }) !==
  undefined

t.test('a member counts as fetching once it has requested a partition after joining', async (t) => {
  const watch = new StandaloneWatch(clock)
  const client = new Client(watch, 'c')
  client.fetch(-1, [0])
  client.request('SyncGroup', { groupId: 'g', memberId: 'm' })
  t.notOk(isFetching(watch, 0), 'a fetch before the join does not count')
  client.fetch(-1, [0])
  t.ok(isFetching(watch, 0))
  t.notOk(isFetching(watch, 1))
  client.request('SyncGroup', { groupId: 'g', memberId: 'm' })
  t.ok(isFetching(watch, 0), 'the state survives a rebalance')
  client.request('ConsumerGroupHeartbeat', { groupId: 'g', memberId: 'm', memberEpoch: 0 })
  t.notOk(isFetching(watch, 0), 'a rejoin resets the state')
})

t.test('fetches by topic name are tracked too', async (t) => {
  const watch = new StandaloneWatch(clock)
  const partitions = [{ partition: 0, fetchOffset: 0 }]
  const topics = [{ topic: 'orders', topicId: ZERO_UUID, partitions }]
  new Client(watch, 'c').request('Fetch', { sessionEpoch: -1, topics, forgottenTopicsData: [] })
  t.ok(isFetching(watch, 0))
})

t.test('partitions of a fetch session count without being repeated', async (t) => {
  const watch = new StandaloneWatch(clock)
  const [coordinator, leader] = [new Client(watch, 'c'), new Client(watch, 'c')]
  coordinator.request('SyncGroup', { groupId: 'g', memberId: 'earlier' })
  leader.fetch(0, [0, 1])
  coordinator.request('SyncGroup', { groupId: 'g', memberId: 'm' })
  t.notOk(isFetching(watch, 0))
  leader.fetch(1, [], [1])
  t.ok(isFetching(watch, 0))
  t.notOk(isFetching(watch, 1), 'forgotten')
  leader.fetch(0, [2])
  coordinator.request('ConsumerGroupHeartbeat', { groupId: 'g', memberId: 'm', memberEpoch: 0 })
  leader.fetch(1, [])
  t.ok(isFetching(watch, 2))
  t.notOk(isFetching(watch, 0), 'another session')
})

t.test('other clients, other groups and closed connections do not count', async (t) => {
  const watch = new StandaloneWatch(clock)
  new Client(watch, 'other').request('SyncGroup', { groupId: 'i', memberId: 'o' })
  new Client(watch, 'other').fetch(-1, [0])
  const client = new Client(watch, 'c')
  client.request('SyncGroup', { groupId: 'h', memberId: 'n' })
  client.fetch(-1, [0])
  t.notOk(isFetching(watch, 0))
  t.equal(
    memberStart(
      watch,
      { groupId: 'h', memberId: 'n', clientId: 'c' },
      { ...partition, partition: 0 },
    ),
    0,
  )
  const gone = new Client(watch, 'c')
  gone.fetch(-1, [0])
  t.ok(isFetching(watch, 0))
  gone.close()
  t.notOk(isFetching(watch, 0))
})

t.test('the start offset of each member is tracked', async (t) => {
  const watch = new StandaloneWatch(clock)
  const client = new Client(watch, 'c')
  const start = (memberId: string) =>
    memberStart(watch, { ...member, memberId }, { ...partition, partition: 0 })
  client.request('SyncGroup', { groupId: 'g', memberId: 'm' })
  t.equal(start('m'), undefined)
  client.fetch(0, [0], [], 5)
  client.fetch(1, [0], [], 9)
  t.equal(start('m'), 5)
  client.request('SyncGroup', { groupId: 'g', memberId: 'n' })
  t.equal(start('n'), undefined)
  client.fetch(2, [])
  client.fetch(3, [0], [], 12)
  t.equal(start('n'), 9, 'the session continues at its last offset')
  t.equal(start('m'), 5)
})

t.test('a connection with more partitions than are tracked may fetch any', async (t) => {
  const watch = new StandaloneWatch(clock)
  watch.tracking.maxPartitions = 1
  const client = new Client(watch, 'c')
  client.fetch(0, [1])
  t.notOk(isFetching(watch, 0))
  client.fetch(1, [0])
  t.ok(isFetching(watch, 0))
})

t.test('an unmatched reader counts only if the member has none after a time', async (t) => {
  const watch = new StandaloneWatch(clock)
  new Client(watch, 'earlier').fetch(-1, [0, 1])
  join(watch, 'g', 'm')
  new Client(watch, 'later').fetch(-1, [0])
  t.notOk(isFetching(watch, 0))
  nowMs += 2000
  t.ok(isFetching(watch, 0))
  t.notOk(isFetching(watch, 1), 'a reader from before the join is not its own')
})

/** Joins a group with the shared client id, and returns a separate connection for fetches. */
function join(watch: FetchWatch, groupId: string, memberId: string): Client {
  const coordinator = new Client(watch, 'c')
  coordinator.request('SyncGroup', { groupId, memberId })
  coordinator.request('OffsetFetch', {
    topics: [{ name: 'orders', partitionIndexes: [0] }],
    groups: [],
  })
  return new Client(watch, 'c')
}

t.test('an earlier consumer with the same client id does not count', async (t) => {
  const watch = new StandaloneWatch(clock)
  const other = new Client(watch, 'c')
  other.fetch(-1, [0], [], 2)
  const own = join(watch, 'g', 'm')
  other.fetch(-1, [0], [], 2)
  t.notOk(isFetching(watch, 0))
  own.fetch(-1, [0], [], 5)
  join(watch, 'later', 'n').fetch(-1, [0], [], 0)
  t.equal(memberStart(watch, member, { ...partition, partition: 0 }), 5)
})

t.test('groups that start together with one client id must both fetch', async (t) => {
  const watch = new StandaloneWatch(clock)
  const [own, other] = [join(watch, 'g', 'm'), join(watch, 'h', 'n')]
  other.fetch(-1, [0], [], 8)
  t.notOk(isFetching(watch, 0))
  own.fetch(-1, [0], [], 0)
  t.equal(memberStart(watch, member, { ...partition, partition: 0 }), 0)
})

t.test('a paused consumer with the same client id only delays the result', async (t) => {
  const watch = new StandaloneWatch(clock)
  join(watch, 'paused', 'n')
  join(watch, 'g', 'm').fetch(-1, [0])
  t.notOk(isFetching(watch, 0))
  nowMs += 2000
  t.ok(isFetching(watch, 0))
})

t.test('a member can fetch on the connection to its former coordinator', async (t) => {
  const watch = new StandaloneWatch(clock)
  const former = new Client(watch, 'c')
  former.request('SyncGroup', { groupId: 'g', memberId: 'expired' })
  join(watch, 'g', 'm')
  former.fetch(-1, [0])
  t.ok(isFetching(watch, 0))
})

t.test('a reader of a deleted topic keeps its group, so a newcomer is attributed', async (t) => {
  const watch = new StandaloneWatch(clock)
  const connect = () => new Client(watch, 'c')
  const [coordinator, reader, otherCoordinator, otherReader] = [1, 2, 3, 4].map(connect)
  coordinator!.request('SyncGroup', { groupId: 'g', memberId: 'before the reset' })
  const deleted = {
    topic: '',
    topicId: 'AAAAAAAAAAAAAAAAAAAAAg',
    partitions: [{ partition: 0, fetchOffset: 0 }],
  }
  reader!.request('Fetch', { sessionEpoch: -1, topics: [deleted], forgottenTopicsData: [] })
  otherCoordinator!.request('SyncGroup', { groupId: 'h', memberId: 'n' })
  otherReader!.fetch(-1, [0], [], 0)

  coordinator!.request('SyncGroup', { groupId: 'g', memberId: 'm' })
  otherReader!.fetch(-1, [0], [], 0)
  t.notOk(isFetching(watch, 0), "the other group's fetch does not count")
  reader!.fetch(-1, [0], [], 4)
  t.equal(memberStart(watch, member, { ...partition, partition: 0 }), 4)
})

t.test('assignments and the order of connections attribute readers', async (t) => {
  const watch = new StandaloneWatch(clock, (id) => (id === TOPIC_ID ? 'orders' : undefined))
  const assign = (groupId: string, partitions: readonly number[]): void =>
    new Client(watch, 'c').request(
      'ConsumerGroupHeartbeat',
      { groupId, memberId: groupId, memberEpoch: 0 },
      { assignment: { topicPartitions: [{ topicId: TOPIC_ID, partitions }] } },
    )
  const read = (partition: number): Client => {
    const reader = new Client(watch, 'c')
    reader.fetch(-1, [partition])
    return reader
  }
  assign('first', [0])
  const first = read(0)
  assign('g', [0, 1])
  assign('h', [0, 2])
  t.strictSame(first.senders.groupIds, ['first'], 'by order')
  t.equal(read(1).senders.certain?.groupId, 'g', 'by assignment')
  t.equal(read(1).senders.certain, undefined, 'two readers compete for one member')
  t.strictSame(read(0).senders.groupIds, ['first', 'g', 'h'])
  t.strictSame(read(3).senders.possible, [], 'a consumer without a group')
})

t.test('a member with an unreadable assignment may own any partition', async (t) => {
  const watch = new StandaloneWatch(clock)
  for (const assignment of [Buffer.from('{"leader":1}'), Buffer.of(1), Buffer.of(255, 255, 1)]) {
    new Client(watch, 'c').request('SyncGroup', { groupId: 'g', memberId: 'm' }, { assignment })
  }
  const reader = new Client(watch, 'c')
  reader.fetch(-1, [0])
  t.equal(reader.senders.certain?.memberId, 'm')
})
