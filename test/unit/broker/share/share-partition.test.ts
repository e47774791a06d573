import { t } from '#tap'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { acks, acquire, batchesFrom, SETTINGS, shareFixture } from './share-fixture.ts'

const { ACCEPT, GAP, REJECT, RELEASE, RENEW } = AcknowledgeType

t.test('members share a partition, and the start offset follows completed records', async (t) => {
  const fixture = await shareFixture()
  const { partition, persister } = fixture
  t.strictSame(acquire(fixture, 'a', batchesFrom(0, 5)), [[0, 4, 1]])
  t.strictSame(acquire(fixture, 'b', batchesFrom(0, 5)), [], 'already acquired')
  t.strictSame(acquire(fixture, 'b', batchesFrom(5, 5)), [[5, 9, 1]])
  await partition.acknowledge('b', acks(5, 9, ACCEPT))
  t.equal(partition.startOffset, 0)
  await partition.acknowledge('a', acks(0, 4, ACCEPT))
  t.equal(partition.startOffset, 10)
  t.equal(partition.fetchOffset, 10)
  assertMatch(t, persister.writes, [
    { startOffset: 0, deliveryCompleteCount: 5, stateBatches: [{ firstOffset: 5, lastOffset: 9 }] },
    { startOffset: 0, deliveryCompleteCount: 10, leaderEpoch: 0, stateEpoch: 1 },
  ])
})

t.test('each record of a batch has its own delivery state', async (t) => {
  const fixture = await shareFixture()
  const { partition, persister } = fixture
  acquire(fixture, 'a', batchesFrom(0, 5))
  await partition.acknowledge('a', acks(0, 4, ACCEPT, RELEASE, REJECT, GAP, RELEASE))
  t.strictSame(
    persister.writes[0]?.stateBatches.map((batch) => Object.values(batch)),
    [
      [0, 0, 2, 1],
      [1, 1, 0, 1],
      [2, 2, 4, 1],
      [3, 3, 4, 1],
      [4, 4, 0, 1],
    ],
  )
  t.equal(partition.startOffset, 1)
  t.equal(partition.fetchOffset, 1)
  t.strictSame(acquire(fixture, 'b', batchesFrom(0, 5, 2)), [
    [1, 1, 2],
    [4, 4, 2],
    [5, 6, 1],
  ])
})

t.test('only the owner of a record can acknowledge it, and only once', async (t) => {
  const fixture = await shareFixture()
  const { partition, persister } = fixture
  const { INVALID_RECORD_STATE, INVALID_REQUEST } = ErrorCode
  await t.rejects(partition.acknowledge('a', acks(0, 1, ACCEPT)), { code: INVALID_RECORD_STATE })
  acquire(fixture, 'a', batchesFrom(0, 5))
  await t.rejects(partition.acknowledge('b', acks(0, 4, ACCEPT)), { code: INVALID_RECORD_STATE })
  await t.rejects(partition.acknowledge('a', acks(3, 5, ACCEPT)), { code: INVALID_REQUEST })
  await partition.acknowledge('a', acks(2, 2, ACCEPT))
  const both = [...acks(0, 1, ACCEPT), ...acks(2, 4, ACCEPT)]
  await t.rejects(partition.acknowledge('a', both), { code: INVALID_RECORD_STATE })
  t.equal(partition.startOffset, 0, 'a rejected request has no partial effect')
  await partition.acknowledge('a', [...acks(0, 1, ACCEPT), ...acks(3, 4, ACCEPT)])
  t.equal(partition.startOffset, 5)
  await partition.acknowledge('a', acks(0, 4, ACCEPT))
  t.equal(persister.writes.length, 2, 'completed records are not written again')
})

t.test('acquisition locks expire, and their member can renew them', async (t) => {
  const fixture = await shareFixture()
  const { partition, clock, persister } = fixture
  acquire(fixture, 'a', batchesFrom(0, 2, 2))
  clock.advance(20_000)
  await partition.acknowledge('a', acks(2, 3, RENEW))
  clock.advance(10_000)
  t.strictSame(acquire(fixture, 'b', batchesFrom(0, 2, 2)), [[0, 1, 2]])
  assertMatch(t, persister.writes, [{ stateBatches: [{ lastOffset: 1, deliveryState: 0 }] }])
  clock.advance(20_000)
  t.strictSame(acquire(fixture, 'b', batchesFrom(2, 2)), [[2, 3, 2]])
  clock.advance(30_000)
  t.equal(clock.pendingTimers, 0)
})

t.test('a group can disable lock renewal', async (t) => {
  const fixture = await shareFixture({ settings: { ...SETTINGS, mayRenew: false } })
  acquire(fixture, 'a', batchesFrom(0, 2))
  const renewed = fixture.partition.acknowledge('a', acks(0, 1, RENEW))
  await t.rejects(renewed, { code: ErrorCode.INVALID_RECORD_STATE })
})

t.test('a record is redelivered up to its limit, the last time on its own', async (t) => {
  const fixture = await shareFixture()
  const deliveries = []
  for (;;) {
    const acquired = acquire(fixture, 'a', batchesFrom(0, 8))
    if (acquired.length === 0) break
    deliveries.push(acquired)
    for (const [first, last] of acquired) {
      await fixture.partition.acknowledge('a', acks(first!, last!, RELEASE))
    }
  }
  t.strictSame(deliveries.slice(0, 7), [
    [[0, 7, 1]],
    [[0, 7, 2]],
    [[0, 7, 3]],
    [[0, 3, 4]],
    [[0, 0, 5]],
    [[1, 1, 5]],
    [[2, 2, 5]],
  ])
  t.strictSame(deliveries.at(-1), [[7, 7, 5]])
  t.equal(fixture.partition.startOffset, 8)
})

t.test('a leaving member releases all its records', async (t) => {
  const fixture = await shareFixture()
  acquire(fixture, 'a', batchesFrom(0, 2))
  acquire(fixture, 'b', batchesFrom(2, 2))
  acquire(fixture, 'a', batchesFrom(4, 2))
  await fixture.partition.release('a')
  t.strictSame(acquire(fixture, 'c', batchesFrom(0, 6)), [
    [0, 1, 2],
    [4, 5, 2],
  ])
})

t.test('new records are acquired in whole batches or up to an exact limit', async (t) => {
  const batches = batchesFrom(0, 4, 4, 4)
  const many = await shareFixture()
  t.strictSame(acquire(many, 'a', batches, { maxRecords: 5 }), [[0, 7, 1]])
  t.strictSame(acquire(many, 'a', batches, { maxRecords: 5 }), [[8, 11, 1]])
  const split = await shareFixture()
  t.strictSame(acquire(split, 'a', batches, { batchSize: 2 }), [
    [0, 3, 1],
    [4, 7, 1],
    [8, 11, 1],
  ])
  const exact = await shareFixture()
  t.strictSame(acquire(exact, 'a', batches, { maxRecords: 5, isExact: true }), [[0, 4, 1]])
  t.equal(exact.partition.fetchOffset, 5)
  await exact.partition.acknowledge('a', acks(0, 4, RELEASE))
  t.strictSame(acquire(exact, 'a', batches, { maxRecords: 6, isExact: true }), [
    [0, 4, 2],
    [5, 5, 1],
  ])
})

t.test('the number of in-flight records is limited', async (t) => {
  const fixture = await shareFixture({ settings: { ...SETTINGS, maxRecordLocks: 6 } })
  t.strictSame(acquire(fixture, 'a', batchesFrom(0, 3, 3, 3)), [[0, 5, 1]])
  t.equal(fixture.partition.fetchOffset, undefined)
  await fixture.partition.acknowledge('a', acks(4, 4, RELEASE))
  t.equal(fixture.partition.fetchOffset, 4, 'a released record is available')
  t.strictSame(acquire(fixture, 'b', batchesFrom(3, 3, 3)), [[4, 4, 2]])
})

t.test('deleted and aborted records do not block progress', async (t) => {
  const fixture = await shareFixture()
  const { partition } = fixture
  const aborted = [{ firstOffset: 2, lastOffset: 3 }]
  t.strictSame(acquire(fixture, 'a', batchesFrom(0, 2, 2, 2), { aborted }), [
    [0, 1, 1],
    [4, 5, 1],
  ])
  await partition.acknowledge('a', acks(0, 1, ACCEPT))
  t.equal(partition.startOffset, 4)
  await partition.acknowledge('a', acks(4, 5, RELEASE))
  t.strictSame(acquire(fixture, 'a', batchesFrom(8, 2)), [[8, 9, 1]], 'compacted away')
  t.equal(partition.startOffset, 8)
  partition.moveStart(20)
  t.equal(partition.startOffset, 20)
  t.equal(partition.fetchOffset, 20)
  await partition.acknowledge('a', acks(8, 9, ACCEPT))
})

t.test('an unreachable share coordinator causes a retriable error', async (t) => {
  const fixture = await shareFixture()
  acquire(fixture, 'a', batchesFrom(0, 2))
  fixture.persister.errorCode = ErrorCode.NETWORK_EXCEPTION
  const code = ErrorCode.COORDINATOR_NOT_AVAILABLE
  await t.rejects(fixture.partition.acknowledge('a', acks(0, 1, ACCEPT)), { code })
})

t.test('a state change is rolled back if it cannot be persisted', async (t) => {
  const fixture = await shareFixture()
  const { partition, persister, clock } = fixture
  acquire(fixture, 'a', batchesFrom(0, 2))
  persister.errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  const code = ErrorCode.COORDINATOR_NOT_AVAILABLE
  await t.rejects(partition.acknowledge('a', acks(0, 1, ACCEPT)), { code })
  t.equal(partition.startOffset, 0)
  persister.errorCode = ErrorCode.NONE
  await partition.acknowledge('a', acks(0, 1, ACCEPT))
  t.equal(partition.startOffset, 2)

  acquire(fixture, 'a', batchesFrom(2, 2))
  let release = (): void => {}
  persister.hold = new Promise((resolve) => {
    release = resolve
  })
  persister.errorCode = ErrorCode.FENCED_STATE_EPOCH
  const failing = partition.acknowledge('a', acks(2, 3, ACCEPT))
  clock.advance(SETTINGS.recordLockMs)
  t.strictSame(
    acquire(fixture, 'b', batchesFrom(2, 2)),
    [],
    'unavailable while the write is in flight',
  )
  release()
  await t.rejects(failing, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  persister.errorCode = ErrorCode.NONE
  clock.advance(0)
  t.strictSame(acquire(fixture, 'b', batchesFrom(2, 2)), [[2, 3, 2]], 'the lock has expired')
})

t.test('a new leader resumes from the persisted state', async (t) => {
  const first = await shareFixture({ resetOffset: async () => 10 })
  const { persister, clock } = first
  acquire(first, 'a', batchesFrom(10, 5))
  acquire(first, 'a', batchesFrom(15, 5))
  acquire(first, 'b', batchesFrom(20, 5))
  await first.partition.acknowledge('a', acks(15, 19, ACCEPT))
  await first.partition.acknowledge('b', acks(20, 22, RELEASE))
  const next = await shareFixture({ persister, clock, leaderEpoch: 1 })
  t.equal(next.partition.startOffset, 10)
  t.strictSame(acquire(next, 'c', batchesFrom(10, 5, 5, 5, 5), { batchSize: 5 }), [
    [10, 14, 1],
    [20, 20, 2],
    [21, 21, 2],
    [22, 22, 2],
    [23, 29, 1],
  ])
  const late = first.partition.acknowledge('a', acks(10, 14, ACCEPT))
  await t.rejects(late, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
})

t.test('a closed partition delivers nothing, and a failed load reports its error', async (t) => {
  const fixture = await shareFixture()
  acquire(fixture, 'a', batchesFrom(0, 2))
  fixture.partition.close()
  t.strictSame(acquire(fixture, 'b', batchesFrom(2, 2)), [])
  t.equal(fixture.clock.pendingTimers, 0)
  fixture.persister.errorCode = ErrorCode.GROUP_ID_NOT_FOUND
  const { persister } = fixture
  await t.rejects(shareFixture({ persister }), { code: ErrorCode.GROUP_ID_NOT_FOUND })
})
