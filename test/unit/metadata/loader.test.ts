import { t } from '#tap'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import type { MetadataDelta } from '../../../src/metadata/delta.ts'
import { InvalidMetadataError } from '../../../src/metadata/metadata-state.ts'
import {
  decodeRecord,
  encodeRecord,
  UnsupportedMetadataError,
} from '../../../src/metadata/record.ts'
import { recordVersions } from '../../../src/metadata/record-versions.ts'
import { assertMatch } from '../../support/assert-match.ts'
import {
  abort,
  begin,
  change,
  config,
  end,
  feature,
  load,
  ORDERS,
  PAYMENTS,
  partition,
  removeTopic,
  sampleRecords,
  stateOf,
  topic,
} from './records.ts'

t.test('a batch publishes each change once, however many records it has', async (t) => {
  const { commit, deltas, offsets, loader } = load()
  commit(
    feature('metadata.version', 30),
    topic('orders', ORDERS),
    partition(ORDERS, 0),
    partition(ORDERS, 1),
  )
  t.strictSame(offsets, [3])
  assertMatch(t, deltas[0], { featuresChanged: true, deletedTopics: [] })
  t.strictSame(
    deltas[0]!.createdTopics.map(({ name }) => name),
    ['orders'],
  )
  commit(change(ORDERS, 0, { isr: [1] }), change(ORDERS, 0, { leader: 2, isr: [2] }))
  t.equal(deltas[1]!.partitions.length, 1)
  const [{ before, after }] = deltas[1]!.partitions as [MetadataDelta['partitions'][number]]
  assertMatch(t, before, { leader: 1, isr: [1, 2], leaderEpoch: 0, partitionEpoch: 0 })
  assertMatch(t, after, { leader: 2, isr: [2], leaderEpoch: 1, partitionEpoch: 2 })
  t.equal(loader.image.topicsByName.get('orders')!.partitions.get(0), after)
})

t.test("cached records of this node's appends equal the decoded ones", (t) => {
  const records = [topic('orders', ORDERS), partition(ORDERS, 0), change(ORDERS, 0, { isr: [1] })]
  const batch = records.map(encodeRecord)
  const images = [true, false].map((isExpected) => {
    const { loader } = load()
    if (isExpected) loader.expect(batch, batch.map(decodeRecord))
    loader.handleCommit({ baseOffset: 0, epoch: 1, appendTimestamp: 1, records: batch })
    return loader.image.topicsByName
  })
  t.strictSame(images[0], images[1])
  t.equal(images[0]!.size, 1)
  t.end()
})

t.test('a topic deleted and recreated in one batch is reported as both', async (t) => {
  const { commit, deltas } = load()
  commit(topic('orders', ORDERS), partition(ORDERS, 0))
  commit(removeTopic(ORDERS), topic('orders', PAYMENTS), partition(PAYMENTS, 0))
  t.strictSame(
    deltas[1]!.deletedTopics.map(({ id }) => id),
    [ORDERS],
  )
  t.strictSame(
    deltas[1]!.createdTopics.map(({ id }) => id),
    [PAYMENTS],
  )
  commit(topic('short', ORDERS), partition(ORDERS, 0), removeTopic(ORDERS))
  assertMatch(t, deltas[2], { createdTopics: [], deletedTopics: [], partitions: [] })
})

t.test('image objects are replaced, never mutated', async (t) => {
  const { commit, loader } = load()
  commit(topic('orders', ORDERS), partition(ORDERS, 0))
  const before = loader.image.topicsByName.get('orders')!
  commit(change(ORDERS, 0, { leader: 2 }))
  t.equal(before.partitions.get(0)!.leader, 1)
  t.equal(loader.image.topicsByName.get('orders')!.partitions.get(0)!.leader, 2)
})

t.test(
  'a metadata transaction is published when it ends and discarded when it is aborted',
  async (t) => {
    const { commit, loader, offsets } = load()
    commit(begin, topic('orders', ORDERS))
    t.ok(loader.inTransaction)
    t.notOk(loader.image.topicsByName.has('orders'))
    t.strictSame(offsets, [], 'a partial transaction is not published')
    t.equal(loader.image.provenance.offset, -1)
    commit(partition(ORDERS, 0), end)
    t.notOk(loader.inTransaction)
    t.ok(loader.image.topicsByName.has('orders'))
    t.strictSame(offsets, [3])
    commit(begin, topic('payments', PAYMENTS), abort)
    t.notOk(loader.image.topicsByName.has('payments'))
    t.strictSame(offsets, [3, 6])
  },
)

t.test('an inconsistent or unsupported log is fatal', async (t) => {
  const unknown = encodeRecord(end)
  unknown[1] = 99
  const cases: [string, (tools: ReturnType<typeof load>) => void, unknown][] = [
    [
      'a duplicate topic',
      ({ commit }) => commit(topic('a', ORDERS), topic('a', PAYMENTS)),
      InvalidMetadataError,
    ],
    ['an unknown topic', ({ commit }) => commit(removeTopic(ORDERS)), InvalidMetadataError],
    [
      'an unknown partition',
      ({ commit }) => commit(topic('a', ORDERS), change(ORDERS, 5, { leader: 1 })),
      InvalidMetadataError,
    ],
    [
      'an unknown broker',
      ({ commit }) => commit({ type: 'FenceBrokerRecord', version: 0, data: { id: 3, epoch: 1 } }),
      InvalidMetadataError,
    ],
    ['an end without a beginning', ({ commit }) => commit(end), InvalidMetadataError],
    ['a nested transaction', ({ commit }) => commit(begin, begin), InvalidMetadataError],
    [
      'a newer level',
      ({ commit }) => commit(feature('metadata.version', 34)),
      UnsupportedMetadataError,
    ],
    ['an unknown record', ({ raft }) => raft.replicate([unknown]), UnsupportedMetadataError],
  ]
  for (const [label, write, expected] of cases) {
    const tools = load()
    write(tools)
    t.equal(tools.faults.length, 1, label)
    t.type(tools.faults[0], expected as never, label)
    tools.commit(feature('group.version', 1))
    t.strictSame(tools.offsets, [], 'no further updates are published')
  }
})

t.test('a publisher installed late receives the complete state', async (t) => {
  const { commit, loader, raft } = load()
  commit(...sampleRecords)
  raft.elect()
  const seen: [string[], number, number][] = []
  loader.install({
    onMetadataUpdate: ({ createdTopics, brokers }, image) =>
      void seen.push([
        createdTopics.map(({ name }) => name),
        brokers.size,
        image.provenance.offset,
      ]),
    onControllerChange: ({ leaderId }) => void seen.push([[], leaderId, -1]),
  })
  t.strictSame(seen, [
    [['orders'], 2, sampleRecords.length - 1],
    [[], 1, -1],
  ])
})

t.test('a copy is independent of the original', async (t) => {
  const { commit, loader } = load()
  commit(...sampleRecords)
  const copy = loader.copyState()
  copy.replay(decodeRecord(encodeRecord(change(ORDERS, 1, { leader: 2 }))))
  copy.replay(decodeRecord(encodeRecord(config('retention.ms', null))))
  copy.replay(decodeRecord(encodeRecord(topic('payments', PAYMENTS))))
  t.equal(loader.image.topicsById.get(ORDERS)!.partitions.get(1)!.leader, 1)
  t.equal(loader.image.configs(ConfigResourceType.TOPIC, 'orders').get('retention.ms'), '1000')
  t.notOk(loader.image.topicsByName.has('payments'))
})

t.test('clears the ELRs of one topic or of all topics (KIP-966)', async (t) => {
  const before = stateOf(...sampleRecords)
    .topicsByName.get('orders')!
    .partitions.get(0)!
  for (const topicName of ['orders', '']) {
    const image = stateOf(...sampleRecords, {
      type: 'ClearElrRecord',
      version: 0,
      data: { topicName },
    })
    const after = image.topicsByName.get('orders')!.partitions.get(0)!
    const partitionEpoch = before.partitionEpoch + 1
    t.strictSame(after, { ...before, elr: [], lastKnownElr: [], partitionEpoch })
  }
})

t.test('records have the versions that all nodes of the cluster can read', async (t) => {
  const at = (level: number) => recordVersions(new Map([['metadata.version', level]]))
  t.strictSame(at(7), {
    registerBroker: 1,
    partition: 0,
    epochOnIsrShrink: true,
    registerController: false,
    transactions: false,
    unregisterController: false,
    cidrAcls: false,
  })
  t.strictSame(at(30), {
    registerBroker: 4,
    partition: 2,
    epochOnIsrShrink: false,
    registerController: true,
    transactions: true,
    unregisterController: false,
    cidrAcls: false,
  })
})
