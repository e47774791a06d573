import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { imageDifference } from '../../../src/metadata/image-difference.ts'
import { decodeRecord, encodeRecord } from '../../../src/metadata/record.ts'
import { SnapshotGenerator } from '../../../src/metadata/snapshot-generator.ts'
import { snapshotRecords } from '../../../src/metadata/snapshot-records.ts'
import { assertMatch } from '../../support/assert-match.ts'
import {
  abort,
  begin,
  change,
  config,
  contents,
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

t.test('a snapshot restores the original image', async (t) => {
  const image = stateOf(...sampleRecords)
  const again = stateOf(...snapshotRecords(image))
  t.strictSame(contents(again), contents(image))
  assertMatch(t, again.topicsByName.get('orders')!.partitions.get(0), {
    elr: [1],
    lastKnownElr: [1],
  })
  t.equal(again.brokers.get(1)!.fenced, false)
  t.equal(again.nextProducerId, 2000)
  t.equal(again.security.acls.size, 1)
  t.equal(again.security.clientQuotas.size, 1)
  t.strictSame([...snapshotRecords(image)][0]!.data, { name: 'metadata.version', featureLevel: 30 })
})

t.test('loading a snapshot publishes the resulting delta', async (t) => {
  const { commit, loader, deltas } = load()
  commit(...sampleRecords)
  const newer = stateOf(
    ...sampleRecords,
    removeTopic(ORDERS),
    topic('payments', PAYMENTS),
    partition(PAYMENTS, 0),
    feature('group.version', 0),
  )
  loader.handleLoadSnapshot({
    id: { offset: 50, epoch: 3 },
    lastContainedLogTimestamp: 99,
    batches: () => [[...snapshotRecords(newer)].map(encodeRecord)],
  })
  t.strictSame(loader.image.provenance, { offset: 49, epoch: 3, timestampMs: 99 })
  const delta = deltas[1]!
  t.strictSame(
    delta.createdTopics.map(({ name }) => name),
    ['payments'],
  )
  t.strictSame(
    delta.deletedTopics.map(({ name }) => name),
    ['orders'],
  )
  t.strictSame(
    delta.partitions.map(({ topicName, partition: id, after }) => [topicName, id, after?.leader]),
    [
      ['orders', 0, undefined],
      ['orders', 1, undefined],
      ['payments', 0, 1],
    ],
  )
  t.strictSame(delta.configs, [{ type: ConfigResourceType.TOPIC, name: 'orders' }])
  t.equal(delta.featuresChanged, true)
  t.equal(delta.brokers.size, 0)
})

t.test('computes the delta between two images', async (t) => {
  const before = stateOf(...sampleRecords)
  const nothing = imageDifference(before, stateOf(...sampleRecords))
  assertMatch(t, nothing, {
    createdTopics: [],
    deletedTopics: [],
    partitions: [],
    configs: [],
    featuresChanged: false,
    quotasChanged: false,
  })
  t.equal(nothing.brokers.size, 0)
  const after = stateOf(...sampleRecords, change(ORDERS, 1, { leader: 2 }), {
    type: 'UnregisterBrokerRecord',
    version: 0,
    data: { brokerId: 2, brokerEpoch: 7 },
  })
  const { partitions, brokers } = imageDifference(before, after)
  t.strictSame(
    partitions.map(({ partition: id, before: b, after: a }) => [id, b?.leader, a?.leader]),
    [[1, 1, 2]],
  )
  t.strictSame([...brokers], [2])
})

t.test('writes a snapshot at the size or time threshold', async (t) => {
  const clock = new VirtualClock(0)
  const { commit, loader, raft } = load()
  const generator = new SnapshotGenerator({
    raft,
    clock,
    logger: silentLogger,
    maxRecordBytes: 500,
    maxIntervalMs: 3_600_000,
  })
  loader.install(generator)
  commit(feature('metadata.version', 30))
  t.equal(raft.snapshots.length, 0)
  commit(
    ...sampleRecords.slice(1),
    ...Array.from({ length: 100 }, (_, i) => config('retention.ms', `${i}`)),
  )
  await generator.close()
  t.strictSame(
    raft.snapshots.map(({ id }) => id),
    [{ offset: sampleRecords.length + 100, epoch: 0 }],
  )
  const [snapshot] = raft.snapshots
  const restored = stateOf()
  for (const record of snapshot!.batches.flat()) restored.replay(decodeRecord(record))
  t.strictSame(contents(restored), contents(loader.image))

  const timed = new SnapshotGenerator({
    raft,
    clock,
    logger: silentLogger,
    maxRecordBytes: 1_000_000,
    maxIntervalMs: 1000,
  })
  loader.install(timed)
  commit(begin, config('retention.ms', '7'))
  clock.runNext()
  clock.runNext()
  commit(abort)
  while (raft.snapshots.length < 2 && clock.now() < 10_000) {
    clock.runNext()
    await new Promise((resolve) => setImmediate(resolve))
  }
  await timed.close()
  t.equal(raft.snapshots[1]!.id.offset, raft.logEndOffset, 'no snapshot ends within a transaction')
})

t.test('a no-op record counts with its batch, as 72 bytes', async (t) => {
  const { commit, loader, raft } = load()
  commit(feature('metadata.version', 30))
  const options = { raft, logger: silentLogger, maxRecordBytes: 720, maxIntervalMs: 0 }
  const generator = new SnapshotGenerator({ ...options, clock: new VirtualClock(0) })
  loader.install(generator)
  for (let i = 0; i < 12; i++) commit({ type: 'NoOpRecord', version: 0, data: {} })
  await generator.close()
  t.equal(raft.snapshots[0]?.id.offset, 11)
})

t.test('replay continues while a large snapshot is written', async (t) => {
  const clock = new VirtualClock(0)
  const { commit, loader, raft } = load()
  const options = { raft, clock, logger: silentLogger, maxRecordBytes: 10_000, maxIntervalMs: 0 }
  const generator = new SnapshotGenerator(options)
  loader.install(generator)
  const partitions = Array.from({ length: 3000 }, (_, id) => partition(PAYMENTS, id))
  commit(...sampleRecords, topic('payments', PAYMENTS), ...partitions)
  const before = contents(stateOf(...snapshotRecords(loader.image)))
  commit(removeTopic(ORDERS), change(PAYMENTS, 2999, { leader: 2 }))
  let isWritten = false
  const written = generator.close().then(() => {
    isWritten = true
  })
  let iterations = 0
  for (; !isWritten; iterations++) {
    clock.runNext()
    await new Promise((resolve) => setImmediate(resolve))
  }
  await written
  t.ok(iterations > 10, 'the write spans many event-loop iterations')
  const restored = stateOf()
  for (const record of raft.snapshots[0]!.batches.flat()) restored.replay(decodeRecord(record))
  t.strictSame(contents(restored), before)
})
