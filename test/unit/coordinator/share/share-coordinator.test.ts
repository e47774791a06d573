import { t } from '#tap'
import type { ShareStateBatch } from '../../../../src/coordinator/share/persister.ts'
import { ShareCoordinator } from '../../../../src/coordinator/share/share-coordinator.ts'
import type { ShareCoordinatorConfig } from '../../../../src/coordinator/share/share-coordinator-config.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { shareStateRecords } from '../../../../src/protocol/record-types.ts'
import type {
  ShareSnapshotKey,
  ShareSnapshotValue,
} from '../../../../src/protocol/schema/share-state-records.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { MemoryCoordinatorLog } from '../runtime/memory-coordinator-log.ts'
import { settle } from '../tracked-request.ts'

const TOPIC = 'ESIzRFVmd4iZqrvM3e7_AA'
const OTHER = 'ESIzRFVmd4iZqrvM3e7_BA'
const MINUTE_MS = 60_000
const SNAPSHOT = 0
const UPDATE = 1

const CONFIG: ShareCoordinatorConfig = {
  coldPartitionSnapshotIntervalMs: 5 * MINUTE_MS,
  loadBufferSize: 5_242_880,
  snapshotUpdateRecordsPerSnapshot: 2,
  stateTopicCompressionCodec: 0,
  stateTopicNumPartitions: 1,
  stateTopicPruneIntervalMs: 7 * MINUTE_MS,
  writeTimeoutMs: 5000,
}

/** A share coordinator with one in-memory partition. */
class TestShares {
  readonly logical = new ManualClock()
  readonly coordinator: ShareCoordinator
  readonly log

  constructor(log = new MemoryCoordinatorLog(shareStateRecords)) {
    this.log = log
    this.coordinator = new ShareCoordinator({
      clocks: { logical: this.logical, pacing: new ManualClock() },
      logger: silentLogger,
      config: CONFIG,
      partitionCountOf: (topicId) => (topicId === TOPIC || topicId === OTHER ? 4 : undefined),
      isEnabled: () => true,
    })
    this.coordinator.onElection(0, log.leaderEpoch, log)
  }

  async initialize(partition = 0, topicId = TOPIC, stateEpoch = 0) {
    const partitions = [{ partition, stateEpoch, startOffset: 0 }]
    const { results } = await this.coordinator.initialize(ofGroup(topicId, partitions))
    return results[0]!.partitions[0]!
  }

  async write(
    stateBatches: ShareStateBatch[],
    partition = 0,
    leaderEpoch = 0,
    { stateEpoch = 0, startOffset = -1 } = {},
  ) {
    const more = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount: 0 }
    const partitions = [{ partition, ...more, stateBatches }]
    const { results } = await this.coordinator.write(ofGroup(TOPIC, partitions))
    return results[0]!.partitions[0]!
  }

  async read(partition = 0, leaderEpoch = 0) {
    const { results } = await this.coordinator.read(ofGroup(TOPIC, [{ partition, leaderEpoch }]))
    return results[0]!.partitions[0]!
  }

  /** The partition and type of each log record. A tombstone has the type `null`. */
  get written(): [number, number | null][] {
    return this.log.records.map(({ key, type, value }) => [
      (key as ShareSnapshotKey).partition,
      value === null ? null : type,
    ])
  }

  async advanceMinutes(minutes: number): Promise<void> {
    this.logical.advance(minutes * MINUTE_MS)
    await settle()
  }
}

function ofGroup<P>(topicId: string, partitions: P[]) {
  return { groupId: 'g', topics: [{ topicId, partitions }] }
}

const acknowledged = (offset: number): ShareStateBatch => ({
  firstOffset: offset,
  lastOffset: offset,
  deliveryState: 2,
  deliveryCount: 1,
})

t.test('replaying the log restores the same state', async (t) => {
  const before = new TestShares()
  await settle()
  await before.initialize()
  await before.read(0, 3)
  for (const offset of [0, 1, 2, 3, 7]) await before.write([acknowledged(offset)], 0, 3)
  t.strictSame(
    before.written.map(([, type]) => type),
    [SNAPSHOT, UPDATE, UPDATE, SNAPSHOT, UPDATE, UPDATE, SNAPSHOT],
    'a snapshot replaces many updates',
  )
  const state = await before.read(0, 3)
  assertMatch(t, state.stateBatches, [
    { firstOffset: 0, lastOffset: 3 },
    { firstOffset: 7, lastOffset: 7 },
  ])
  before.coordinator.close()
  before.log.leaderEpoch++
  const after = new TestShares(before.log)
  await settle()
  t.strictSame(await after.read(0, 3), state)
  t.equal((await after.read(0, 2)).errorCode, ErrorCode.FENCED_LEADER_EPOCH)
  t.equal((await after.write([], 0, 2)).errorCode, ErrorCode.FENCED_LEADER_EPOCH)
  after.coordinator.close()
  t.equal(after.logical.pendingTimers, 0)
})

t.test('cold partitions get a snapshot while others are written to', async (t) => {
  const shares = new TestShares()
  await settle()
  await shares.initialize(0)
  await shares.initialize(1)
  await shares.advanceMinutes(4)
  await shares.initialize(1)
  await shares.advanceMinutes(1)
  t.strictSame(shares.written.at(-1), [0, SNAPSHOT])
  t.equal(shares.log.logEndOffset, 4)
  const { createTimestamp, writeTimestamp, snapshotEpoch } = shares.log.records.at(-1)!
    .value as ShareSnapshotValue
  t.strictSame([writeTimestamp - createTimestamp, snapshotEpoch], [5 * MINUTE_MS, 1])
  await shares.advanceMinutes(5)
  t.equal(shares.log.logEndOffset, 6)
  await shares.advanceMinutes(5)
  t.equal(shares.log.logEndOffset, 6, 'all partitions are idle')
  shares.coordinator.close()
})

t.test('redundant records are pruned from the log', async (t) => {
  const shares = new TestShares()
  await settle()
  await shares.initialize(0)
  for (const offset of [0, 1, 2]) await shares.write([acknowledged(offset)])
  await shares.initialize(1)
  await shares.advanceMinutes(7)
  const { logStartOffset } = shares.log
  t.ok(logStartOffset >= 3, 'up to the last snapshot')
  shares.coordinator.close()
  const after = new TestShares(shares.log)
  await settle()
  assertMatch(t, await after.read(0), {
    errorCode: 0,
    stateBatches: [{ firstOffset: 0, lastOffset: 2 }],
  })
  t.match(await after.read(1), { errorCode: 0, startOffset: 0 })
  after.coordinator.close()
})

t.test('the state of deleted topics is removed', async (t) => {
  const shares = new TestShares()
  await settle()
  await shares.initialize(0)
  await shares.initialize(1)
  await shares.initialize(2, OTHER)
  await shares.coordinator.onTopicsDeleted([{ id: TOPIC }])
  t.strictSame(shares.written.slice(3), [
    [0, null],
    [1, null],
  ])
  t.equal((await shares.initialize(0)).errorCode, ErrorCode.NONE)
  shares.coordinator.close()
})

t.test('an append failure is reported to the client', async (t) => {
  const shares = new TestShares()
  await settle()
  shares.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  t.match(await shares.initialize(), { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
  shares.coordinator.onResignation(0)
  t.match(await shares.initialize(), { errorCode: ErrorCode.NOT_COORDINATOR })
  shares.coordinator.close()
})

t.test('pruning keeps the snapshot that later updates build on', async (t) => {
  const shares = new TestShares()
  await settle()
  await shares.initialize()
  // The next cold snapshot is due only after the pruning.
  await shares.advanceMinutes(6)
  const snapshotOffset = shares.log.logEndOffset - 1
  for (const offset of [3, 7]) await shares.write([acknowledged(offset)])
  await shares.advanceMinutes(1)
  t.equal(shares.log.logStartOffset, snapshotOffset)
  shares.coordinator.close()
  const reloaded = new TestShares(shares.log)
  await settle()
  t.strictSame((await reloaded.read()).stateBatches, [acknowledged(3), acknowledged(7)])
  reloaded.coordinator.close()
})

t.test('earlier epochs stay fenced after a reset and its later records', async (t) => {
  const { NONE, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH } = ErrorCode
  const shares = new TestShares()
  t.teardown(() => shares.coordinator.close())
  await settle()
  await shares.initialize()
  await shares.read(0, 3)
  await shares.initialize(0, TOPIC, 1)
  const write = async (offset: number, leaderEpoch: number, stateEpoch: number) =>
    (await shares.write([acknowledged(offset)], 0, leaderEpoch, { stateEpoch })).errorCode
  for (const offset of [0, 1, 2]) {
    t.equal(await write(offset, 3, 1), NONE)
    t.equal(await write(9, 3, 0), FENCED_STATE_EPOCH)
    t.equal(await write(9, 2, 1), FENCED_LEADER_EPOCH)
    t.equal((await shares.initialize()).errorCode, FENCED_STATE_EPOCH)
  }
  assertMatch(t, (await shares.read(0, 3)).stateBatches, [{ firstOffset: 0, lastOffset: 2 }])
})

t.test('a late write does not lower the start offset', async (t) => {
  const shares = new TestShares()
  t.teardown(() => shares.coordinator.close())
  await settle()
  await shares.initialize()
  for (const startOffset of [5, 3, 2]) {
    await shares.write([], 0, 0, { startOffset })
    t.equal((await shares.read()).startOffset, 5)
  }
})
