import { t } from '#tap'
import { emptyPartition } from '../../../../src/broker/fetch/fetch-partition.ts'
import { ElectionHistory } from '../../../../src/broker/replication/election-history.ts'
import {
  type FetchPosition,
  FollowedPartition,
  type LeaderResponse,
} from '../../../../src/broker/replication/followed-partition.ts'
import { TruncationGuard } from '../../../../src/broker/replication/truncation-guard.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { setBaseOffset, setPartitionLeaderEpoch } from '../../../../src/protocol/records/batch.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { batchOf } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { ReplicaCluster } from './replica-cluster.ts'

/** Creates an isolated follower whose leader responses the test supplies. */
async function followerFor(t: Teardown) {
  const cluster = await ReplicaCluster.start(t, 2)
  cluster.isolate(2)
  const broker = cluster.brokers[1]!
  const followed = new FollowedPartition(broker.partition, broker.guard)
  const applyBatches = (requested: FetchPosition, ...batches: Buffer[]) =>
    cluster.world.run(followed.applyResponse(requested, responseOf(...batches)))
  return { cluster, broker, followed, applyBatches }
}

function batchAt(offset: number, epoch: number, ...values: string[]): Buffer {
  const batch = batchOf(values)
  setBaseOffset(batch, 0, offset)
  setPartitionLeaderEpoch(batch, 0, epoch)
  return batch
}

function responseOf(...batches: Buffer[]): LeaderResponse {
  const response = { ...emptyPartition(0), highWatermark: 2, logStartOffset: 0 }
  return { ...response, records: Buffer.concat(batches) } as unknown as LeaderResponse
}

t.test('records from a later epoch than the requested one are rejected', async (t) => {
  const { broker, followed, applyBatches } = await followerFor(t)
  const batches = [batchAt(0, 0, 'a'), batchAt(1, 1, 'b'), batchAt(2, 0, 'c')]
  await applyBatches(followed.position, ...batches)
  t.strictSame(await broker.values, ['a'])
  t.equal(broker.partition.highWatermark, 1, 'capped at the log end offset')
  t.match(followed.position, { fetchOffset: 1, lastFetchedEpoch: 0, currentLeaderEpoch: 0 })
})

t.test('records corrupted in transit are rejected', async (t) => {
  const { broker, followed, applyBatches } = await followerFor(t)
  const damaged = batchAt(0, 0, 'a')
  damaged[damaged.length - 2]! ^= 1
  const applied = applyBatches(followed.position, damaged)
  await t.rejects(applied, { code: ErrorCode.CORRUPT_MESSAGE })
  t.strictSame(await broker.values, [])
})

t.test('a stale response is ignored after the log has changed', async (t) => {
  const { broker, followed, applyBatches } = await followerFor(t)
  const { position } = followed
  await applyBatches(position, batchAt(0, 0, 'a'))
  await applyBatches(position, batchAt(0, 0, 'a'), batchAt(1, 0, 'b'))
  t.strictSame(await broker.values, ['a'])
})

/** Gives a follower two uncommitted records of epoch 0, and a leader of epoch 1 whose log starts after them. */
async function followerAtLeaderStart(t: Teardown, isr: number[]) {
  const { cluster, broker } = await followerFor(t)
  await cluster.world.run(broker.partition.appendFetched(batchAt(0, 0, 'old-0', 'old-1')))
  cluster.elect(1, isr)
  cluster.resumeMetadata(broker)
  const followed = new FollowedPartition(broker.partition, broker.guard)
  const applyBatches = (...batches: Buffer[]) =>
    cluster.world.run(
      followed.applyResponse(followed.position, { ...responseOf(...batches), logStartOffset: 2 }),
    )
  return { log: broker.partition.log, applyBatches }
}

t.test(
  "a diverged tail that ends at the leader's log start offset does not block replication",
  async (t) => {
    const { log, applyBatches } = await followerAtLeaderStart(t, [1])
    const overlapping = batchAt(1, 1, 'deleted', 'retained')
    await applyBatches(overlapping)
    await applyBatches(overlapping)
    t.strictSame([log.logStartOffset, log.logEndOffset, log.size], [2, 3, overlapping.length])
  },
)

t.test(
  'only a follower outside the ISR discards a tail that the leader cannot verify',
  async (t) => {
    for (const isr of [[1], [1, 2]]) {
      const { log, applyBatches } = await followerAtLeaderStart(t, isr)
      await applyBatches()
      t.equal(log.size > 0, isr.includes(2))
    }
  },
)

/** Creates a restarted follower outside the ISR. Its only batch has offsets 0 and 1, and its log starts at 1. */
async function followerStartingInLastBatch(t: Teardown) {
  const { cluster, broker } = await followerFor(t)
  await cluster.world.run(broker.partition.appendFetched(batchAt(0, 0, 'deleted', 'retained')))
  broker.partition.followLeader(2, 1)
  cluster.elect(1, [1])
  cluster.resumeMetadata(broker)
  const errors: object[] = []
  const logger = { ...silentLogger, error: (fields: object) => void errors.push(fields) }
  const guard = new TruncationGuard({ elections: new ElectionHistory(), logger, isInMemory: false })
  const followed = new FollowedPartition(broker.partition, guard)
  const applyBatches = (...batches: Buffer[]) =>
    cluster.world.run(followed.applyResponse(followed.position, responseOf(...batches)))
  const epochEnd = { ...responseOf(), divergingEpoch: { epoch: 0, endOffset: 2 } }
  await cluster.world.run(followed.applyResponse(followed.position, epochEnd))
  return { log: broker.partition.log, followed, errors, applyBatches }
}

t.test('a restarted follower replicates if its log starts inside its last batch', async (t) => {
  const { log, followed, errors, applyBatches } = await followerStartingInLastBatch(t)
  t.equal(followed.position.fetchOffset, 1, 'in range on a leader with the same log start offset')
  await applyBatches(batchAt(0, 0, 'deleted', 'retained'))
  await applyBatches(batchAt(2, 1, 'new'))
  t.strictSame([log.logStartOffset, log.logEndOffset], [1, 3])
  t.strictSame(errors, [])
})

t.test("a partly deleted last batch is set aside if it differs from the leader's", async (t) => {
  const { log, errors, applyBatches } = await followerStartingInLastBatch(t)
  const other = batchAt(0, 0, 'deleted', 'other')
  await applyBatches(other)
  assertMatch(t, errors, [{ firstOffset: 1, lastOffset: 1, strayLog: /-stray$/ }])
  await applyBatches(other)
  t.strictSame([log.logEndOffset, log.size], [2, other.length])
})

t.test('a replica elected during a truncation becomes leader after it', async (t) => {
  const { cluster, broker, followed, applyBatches } = await followerFor(t)
  await applyBatches(followed.position, batchAt(0, 0, 'a'), batchAt(1, 0, 'b'))
  const truncation = broker.partition.truncateLog((log, done) => log.truncateTo(1, done))
  cluster.resumeMetadata(broker)
  cluster.elect(2, [2])
  t.throws(() => broker.partition.leaderLog(), { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  let isNotified = false
  broker.partition.whenLeading(() => {
    isNotified = true
  })
  t.notOk(isNotified)
  await cluster.world.run(truncation)
  t.ok(isNotified)
  t.equal(broker.partition.leadership.epochStartOffset, 1)
  t.notOk(followed.isCurrent)
})

t.test('a replica elected with appends in flight commits them', async (t) => {
  const { cluster, broker, followed, applyBatches } = await followerFor(t)
  const applied = applyBatches(followed.position, batchAt(0, 0, 'a'))
  cluster.resumeMetadata(broker)
  cluster.elect(2, [2])
  t.equal(broker.partition.leadership.epochStartOffset, 1)
  t.equal(broker.partition.highWatermark, 0)
  let readable: number | undefined
  broker.partition.whenLeading(() => {
    readable = broker.partition.log.logEndOffset
  })
  t.equal(readable, undefined, 'the callback waits for the append')
  await applied
  t.equal(broker.partition.highWatermark, 1)
  t.equal(readable, 1)
})

const TRUNCATIONS = [
  { when: 'a clean failover', leaders: [1], highWatermark: 0, isKept: false },
  { when: 'two clean failovers', leaders: [1, 1], highWatermark: 1, isKept: false },
  { when: 'a commit', leaders: [1], highWatermark: 2, isKept: true },
  { when: 'a time without a leader', leaders: [-1, 1], highWatermark: 0, isKept: true },
  { when: 'an earlier time without a leader', leaders: [-1, 1, 1], highWatermark: 0, isKept: true },
]

/** Gives a follower two records of epoch 0, and then applies the elections. */
async function followerAfter(t: Teardown, leaders: readonly number[]) {
  const { cluster, broker } = await followerFor(t)
  const batches = Buffer.concat([batchAt(0, 0, 'a'), batchAt(1, 0, 'b')])
  await cluster.world.run(broker.partition.appendFetched(batches))
  cluster.resumeMetadata(broker)
  for (const leader of leaders) cluster.elect(leader, [1])
  return { world: cluster.world, broker }
}

for (const { when, leaders, highWatermark, isKept } of TRUNCATIONS) {
  t.test(`truncated records are ${isKept ? 'kept' : 'discarded'} after ${when}`, async (t) => {
    const { world, broker } = await followerAfter(t, leaders)
    broker.partition.followLeader(highWatermark, 0)
    await world.run(broker.guard.truncateTo(broker.partition, 1))
    t.strictSame(await broker.values, ['a'])
    const error = { partition: 'pets-0', firstOffset: 1, lastOffset: 1, strayLog: /-stray$/ }
    assertMatch(t, broker.errors, isKept ? [error] : [])
  })
}

t.test("records before the leader's log start offset are discarded", async (t) => {
  const { world, broker } = await followerAfter(t, [-1, 1])
  broker.partition.followLeader(2, 0)
  const followed = new FollowedPartition(broker.partition, broker.guard)
  await world.run(followed.reset({ startOffset: 5, endOffset: 5 }))
  t.equal(broker.partition.log.logStartOffset, 5)
  t.strictSame(broker.errors, [])
})

t.test('with unclean elections enabled, records are discarded with a warning', async (t) => {
  const { world, broker } = await followerAfter(t, [-1, 1])
  broker.partition.settings = { ...broker.partition.settings, allowsUncleanElection: true }
  await world.run(broker.guard.truncateTo(broker.partition, 0))
  t.strictSame(broker.errors, [])
  t.match(broker.warnings.join(), /offsets 0 to 1.*Discarding them/)
})

t.test("the leader's own records are not kept if it truncates them again", async (t) => {
  const { world, broker } = await followerAfter(t, [-1, 1])
  for (const offset of [1, 1, 0]) {
    await world.run(broker.guard.truncateTo(broker.partition, offset))
    await world.run(broker.partition.appendFetched(batchAt(offset, 0, 'again')))
  }
  assertMatch(t, broker.errors, [{ firstOffset: 1 }, { firstOffset: 0 }])
})
