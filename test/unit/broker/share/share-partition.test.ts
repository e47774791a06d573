import t from 'tap'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.js'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import { assertMatch } from '../../../support/assert-match.js'
import { acquire, batchesFrom, SETTINGS, said, shareRig } from './share-fixture.js'

const { ACCEPT, GAP, REJECT, RELEASE, RENEW } = AcknowledgeType

t.test('members share a partition, and the start offset follows completed records', async (t) => {
  const rig = await shareRig()
  const { partition, persister } = rig
  t.strictSame(acquire(rig, 'a', batchesFrom(0, 5)), [[0, 4, 1]])
  t.strictSame(acquire(rig, 'b', batchesFrom(0, 5)), [], 'somebody has them')
  t.strictSame(acquire(rig, 'b', batchesFrom(5, 5)), [[5, 9, 1]])
  await partition.acknowledge('b', said(5, 9, ACCEPT))
  t.equal(partition.startOffset, 0)
  await partition.acknowledge('a', said(0, 4, ACCEPT))
  t.equal(partition.startOffset, 10)
  t.equal(partition.fetchOffset, 10)
  assertMatch(t, persister.writes, [
    { startOffset: 0, deliveryCompleteCount: 5, stateBatches: [{ firstOffset: 5, lastOffset: 9 }] },
    { startOffset: 0, deliveryCompleteCount: 10, leaderEpoch: 0, stateEpoch: 1 },
  ])
})

t.test('each record of a batch has its own delivery state', async (t) => {
  const rig = await shareRig()
  const { partition, persister } = rig
  acquire(rig, 'a', batchesFrom(0, 5))
  await partition.acknowledge('a', said(0, 4, ACCEPT, RELEASE, REJECT, GAP, RELEASE))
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
  t.strictSame(acquire(rig, 'b', batchesFrom(0, 5, 2)), [
    [1, 1, 2],
    [4, 4, 2],
    [5, 6, 1],
  ])
})

t.test('only the owner of a record can acknowledge it, and only once', async (t) => {
  const rig = await shareRig()
  const { partition, persister } = rig
  const { INVALID_RECORD_STATE, INVALID_REQUEST } = ErrorCode
  await t.rejects(partition.acknowledge('a', said(0, 1, ACCEPT)), { code: INVALID_RECORD_STATE })
  acquire(rig, 'a', batchesFrom(0, 5))
  await t.rejects(partition.acknowledge('b', said(0, 4, ACCEPT)), { code: INVALID_RECORD_STATE })
  await t.rejects(partition.acknowledge('a', said(3, 5, ACCEPT)), { code: INVALID_REQUEST })
  await partition.acknowledge('a', said(2, 2, ACCEPT))
  const both = [...said(0, 1, ACCEPT), ...said(2, 4, ACCEPT)]
  await t.rejects(partition.acknowledge('a', both), { code: INVALID_RECORD_STATE })
  t.equal(partition.startOffset, 0, 'nothing of a request that is refused holds')
  await partition.acknowledge('a', [...said(0, 1, ACCEPT), ...said(3, 4, ACCEPT)])
  t.equal(partition.startOffset, 5)
  await partition.acknowledge('a', said(0, 4, ACCEPT))
  t.equal(persister.writes.length, 2, 'what is long complete is nothing to say')
})

t.test('acquisition locks expire, and their member can renew them', async (t) => {
  const rig = await shareRig()
  const { partition, clock, persister } = rig
  acquire(rig, 'a', batchesFrom(0, 2, 2))
  clock.advance(20_000)
  await partition.acknowledge('a', said(2, 3, RENEW))
  clock.advance(10_000)
  t.strictSame(acquire(rig, 'b', batchesFrom(0, 2, 2)), [[0, 1, 2]])
  assertMatch(t, persister.writes, [{ stateBatches: [{ lastOffset: 1, deliveryState: 0 }] }])
  clock.advance(20_000)
  t.strictSame(acquire(rig, 'b', batchesFrom(2, 2)), [[2, 3, 2]])
  clock.advance(30_000)
  t.equal(clock.pendingTimers, 0)
})

t.test('a group can disable lock renewal', async (t) => {
  const rig = await shareRig({ settings: { ...SETTINGS, mayRenew: false } })
  acquire(rig, 'a', batchesFrom(0, 2))
  const renewed = rig.partition.acknowledge('a', said(0, 1, RENEW))
  await t.rejects(renewed, { code: ErrorCode.INVALID_RECORD_STATE })
})

t.test('a record is redelivered up to its limit, the last time on its own', async (t) => {
  const rig = await shareRig()
  const deliveries = []
  for (;;) {
    const acquired = acquire(rig, 'a', batchesFrom(0, 8))
    if (acquired.length === 0) break
    deliveries.push(acquired)
    for (const [first, last] of acquired) {
      await rig.partition.acknowledge('a', said(first!, last!, RELEASE))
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
  t.equal(rig.partition.startOffset, 8)
})

t.test('a leaving member releases all its records', async (t) => {
  const rig = await shareRig()
  acquire(rig, 'a', batchesFrom(0, 2))
  acquire(rig, 'b', batchesFrom(2, 2))
  acquire(rig, 'a', batchesFrom(4, 2))
  await rig.partition.release('a')
  t.strictSame(acquire(rig, 'c', batchesFrom(0, 6)), [
    [0, 1, 2],
    [4, 5, 2],
  ])
})

t.test('new records are acquired in whole batches or up to an exact limit', async (t) => {
  const batches = batchesFrom(0, 4, 4, 4)
  const many = await shareRig()
  t.strictSame(acquire(many, 'a', batches, { maxRecords: 5 }), [[0, 7, 1]])
  t.strictSame(acquire(many, 'a', batches, { maxRecords: 5 }), [[8, 11, 1]])
  const split = await shareRig()
  t.strictSame(acquire(split, 'a', batches, { batchSize: 2 }), [
    [0, 3, 1],
    [4, 7, 1],
    [8, 11, 1],
  ])
  const exact = await shareRig()
  t.strictSame(acquire(exact, 'a', batches, { maxRecords: 5, isExact: true }), [[0, 4, 1]])
  t.equal(exact.partition.fetchOffset, 5)
  await exact.partition.acknowledge('a', said(0, 4, RELEASE))
  t.strictSame(acquire(exact, 'a', batches, { maxRecords: 6, isExact: true }), [
    [0, 4, 2],
    [5, 5, 1],
  ])
})

t.test('the number of in-flight records is limited', async (t) => {
  const rig = await shareRig({ settings: { ...SETTINGS, maxRecordLocks: 6 } })
  t.strictSame(acquire(rig, 'a', batchesFrom(0, 3, 3, 3)), [[0, 5, 1]])
  t.equal(rig.partition.fetchOffset, undefined)
  await rig.partition.acknowledge('a', said(4, 4, RELEASE))
  t.equal(rig.partition.fetchOffset, 4, 'what came back can be had')
  t.strictSame(acquire(rig, 'b', batchesFrom(3, 3, 3)), [[4, 4, 2]])
})

t.test('deleted and aborted records do not block progress', async (t) => {
  const rig = await shareRig()
  const { partition } = rig
  const aborted = [{ firstOffset: 2, lastOffset: 3 }]
  t.strictSame(acquire(rig, 'a', batchesFrom(0, 2, 2, 2), { aborted }), [
    [0, 1, 1],
    [4, 5, 1],
  ])
  await partition.acknowledge('a', said(0, 1, ACCEPT))
  t.equal(partition.startOffset, 4)
  await partition.acknowledge('a', said(4, 5, RELEASE))
  t.strictSame(acquire(rig, 'a', batchesFrom(8, 2)), [[8, 9, 1]], 'compacted away')
  t.equal(partition.startOffset, 8)
  partition.moveStart(20)
  t.equal(partition.startOffset, 20)
  t.equal(partition.fetchOffset, 20)
  await partition.acknowledge('a', said(8, 9, ACCEPT))
})

t.test('a state change is rolled back if it cannot be persisted', async (t) => {
  const rig = await shareRig()
  const { partition, persister, clock } = rig
  acquire(rig, 'a', batchesFrom(0, 2))
  persister.errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  const code = ErrorCode.COORDINATOR_NOT_AVAILABLE
  await t.rejects(partition.acknowledge('a', said(0, 1, ACCEPT)), { code })
  t.equal(partition.startOffset, 0)
  persister.errorCode = ErrorCode.NONE
  await partition.acknowledge('a', said(0, 1, ACCEPT))
  t.equal(partition.startOffset, 2)

  acquire(rig, 'a', batchesFrom(2, 2))
  let answer = (): void => {}
  persister.hold = new Promise((resolve) => {
    answer = resolve
  })
  persister.errorCode = ErrorCode.FENCED_STATE_EPOCH
  const failing = partition.acknowledge('a', said(2, 3, ACCEPT))
  clock.advance(SETTINGS.recordLockMs)
  t.strictSame(acquire(rig, 'b', batchesFrom(2, 2)), [], 'not before it is known')
  answer()
  await t.rejects(failing, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  persister.errorCode = ErrorCode.NONE
  clock.advance(0)
  t.strictSame(acquire(rig, 'b', batchesFrom(2, 2)), [[2, 3, 2]], 'the lock has run out')
})

t.test('a new leader resumes from the persisted state', async (t) => {
  const first = await shareRig({ resetOffset: async () => 10 })
  const { persister, clock } = first
  acquire(first, 'a', batchesFrom(10, 5))
  acquire(first, 'a', batchesFrom(15, 5))
  acquire(first, 'b', batchesFrom(20, 5))
  await first.partition.acknowledge('a', said(15, 19, ACCEPT))
  await first.partition.acknowledge('b', said(20, 22, RELEASE))
  const next = await shareRig({ persister, clock, leaderEpoch: 1 })
  t.equal(next.partition.startOffset, 10)
  t.strictSame(acquire(next, 'c', batchesFrom(10, 5, 5, 5, 5), { batchSize: 5 }), [
    [10, 14, 1],
    [20, 20, 2],
    [21, 21, 2],
    [22, 22, 2],
    [23, 29, 1],
  ])
  const late = first.partition.acknowledge('a', said(10, 14, ACCEPT))
  await t.rejects(late, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
})

t.test('a closed partition delivers nothing, and a failed load reports its error', async (t) => {
  const rig = await shareRig()
  acquire(rig, 'a', batchesFrom(0, 2))
  rig.partition.close()
  t.strictSame(acquire(rig, 'b', batchesFrom(2, 2)), [])
  t.equal(rig.clock.pendingTimers, 0)
  rig.persister.errorCode = ErrorCode.GROUP_ID_NOT_FOUND
  const { persister } = rig
  await t.rejects(shareRig({ persister }), { code: ErrorCode.GROUP_ID_NOT_FOUND })
})
