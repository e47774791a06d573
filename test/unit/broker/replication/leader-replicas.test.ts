import { t } from '#tap'
import {
  type IsrChange,
  LeaderReplicas,
} from '../../../../src/broker/replication/leader-replicas.ts'
import type { BrokerRegistration } from '../../../../src/metadata/cluster.ts'
import type { PartitionImage } from '../../../../src/metadata/topic.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'

const MAX_LAG_MS = 30_000
const IMAGE: PartitionImage = {
  replicas: [1, 2, 3],
  directories: [],
  isr: [1, 2],
  removingReplicas: [],
  addingReplicas: [],
  elr: [],
  lastKnownElr: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 4,
  partitionEpoch: 7,
}

/** The replica state on leader 1. Event methods return the resulting high watermark. */
class Leader {
  readonly brokers = new Map([1, 2, 3].map((id) => [id, registration(id)]))
  readonly replicas = new LeaderReplicas({
    nodeId: 1,
    maxLagMs: MAX_LAG_MS,
    brokers: () => this.brokers,
  })
  nowMs = 1_000_000
  endOffset: number
  highWatermark = 10
  minInsyncReplicas = 1
  change: IsrChange | undefined

  constructor(image: Partial<PartitionImage> = {}, endOffset = 20) {
    this.endOffset = endOffset
    this.image(image)
  }

  image(more: Partial<PartitionImage>): number {
    this.replicas.update({ ...IMAGE, ...more }, this.endOffset, this.nowMs)
    return this.#commit()
  }

  append(records: number): number {
    this.endOffset += records
    return this.#commit()
  }

  /** Simulates a follower fetch. */
  fetch(id: number, fetchOffset: number, brokerEpoch = 100 + id): number {
    const { endOffset: leaderEndOffset, nowMs } = this
    const logStartOffset = 5 + id
    const fetch = { fetchOffset, logStartOffset, brokerEpoch, leaderEndOffset, nowMs }
    this.replicas.fetched(id, fetch)
    this.change = this.replicas.expandIsr(id, this.highWatermark, 0) ?? this.change
    return this.#commit()
  }

  advance(ms: number): number {
    this.nowMs += ms
    this.change = this.replicas.shrinkIsr(this.endOffset, this.nowMs) ?? this.change
    return this.#commit()
  }

  /** Confirms the pending ISR change, as the controller would. */
  confirm(): number {
    const { leaderEpoch, partitionEpoch, isr } = this.change!
    const ids = isr.map(({ brokerId }) => brokerId)
    const confirmed = { leaderEpoch, partitionEpoch: partitionEpoch + 1, isr: ids }
    this.replicas.confirm(this.change!, confirmed)
    return this.#commit()
  }

  refuse(errorCode: ErrorCode): boolean {
    return this.replicas.refuse(this.change!, errorCode)
  }

  get isr(): readonly (readonly number[])[] {
    return [this.replicas.isr, this.replicas.maximalIsr]
  }

  #commit(): number {
    const { endOffset, minInsyncReplicas, nowMs } = this
    const committed = this.replicas.committedOffset(endOffset, minInsyncReplicas, nowMs)
    this.highWatermark = Math.max(this.highWatermark, committed ?? 0)
    return this.highWatermark
  }
}

function registration(id: number): BrokerRegistration {
  return {
    id,
    epoch: 100 + id,
    incarnationId: `${id}`,
    listeners: [],
    supportedFeatures: new Map(),
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    isMigratingZkBroker: false,
    directories: [],
    cordonedDirectories: null,
  }
}

t.test('records on all in-sync replicas are committed', async (t) => {
  const leader = new Leader()
  t.equal(leader.fetch(2, 15), 15)
  t.equal(leader.fetch(3, 12), 15, 'a lagging replica outside the ISR is ignored')
  t.equal(leader.append(5), 15)
  t.equal(leader.fetch(2, 25), 25)
  t.equal(leader.fetch(2, 22), 25, 'the high watermark never decreases')
  t.strictSame(leader.isr, [
    [1, 2],
    [1, 2],
  ])
})

t.test('a sole replica commits its own records', async (t) => {
  const leader = new Leader({ replicas: [1], isr: [1] })
  leader.minInsyncReplicas = 3
  t.equal(leader.append(1), 21, 'the minimum ISR is capped at the replica count')
})

t.test('nothing is committed below min.insync.replicas', async (t) => {
  const leader = new Leader()
  leader.minInsyncReplicas = 3
  t.equal(leader.fetch(2, 20), 10)
  leader.minInsyncReplicas = 2
  t.equal(leader.append(1), 20)
})

t.test('a joining replica holds back the high watermark immediately', async (t) => {
  const leader = new Leader({ isr: [1] })
  t.equal(leader.append(0), 20)
  t.equal(leader.fetch(2, 19), 20)
  t.equal(leader.change, undefined, 'it is behind the high watermark')
  t.equal(leader.fetch(2, 20), 20)
  t.strictSame(leader.change, {
    leaderEpoch: 4,
    partitionEpoch: 7,
    isr: [
      { brokerId: 1, brokerEpoch: 101 },
      { brokerId: 2, brokerEpoch: 102 },
    ],
  })
  t.strictSame(leader.isr, [[1], [1, 2]])
  t.equal(leader.append(3), 20)
  t.equal(leader.advance(2 * MAX_LAG_MS), 20, 'even after the maximum lag')
  t.equal(leader.confirm(), 20)
  t.strictSame(leader.isr, [
    [1, 2],
    [1, 2],
  ])
  t.equal(leader.replicas.partitionEpoch, 8)
})

t.test('the leader waits for a replica that is about to join', async (t) => {
  const leader = new Leader({ isr: [1] }, 10)
  t.equal(leader.fetch(3, 10), 10)
  t.ok(leader.change)
  t.equal(leader.append(5), 10)
  leader.refuse(ErrorCode.INELIGIBLE_REPLICA)
  t.equal(leader.append(1), 10, 'the replica was recently caught up')
  leader.brokers.set(3, { ...registration(3), fenced: true })
  t.equal(leader.append(1), 17, 'a fenced replica cannot join')
})

t.test('a lagging replica leaves the ISR once the controller agrees', async (t) => {
  const leader = new Leader({ isr: [1, 2, 3] })
  leader.fetch(2, 20)
  leader.fetch(3, 18)
  t.equal(leader.advance(MAX_LAG_MS), 18)
  t.equal(leader.change, undefined)
  t.equal(leader.advance(1), 18)
  t.strictSame(
    leader.change?.isr.map(({ brokerId }) => brokerId),
    [1, 2],
    'a caught-up replica stays without fetching',
  )
  t.strictSame(leader.isr, [
    [1, 2, 3],
    [1, 2, 3],
  ])
  t.equal(leader.append(2), 18)
  t.equal(leader.fetch(2, 22), 18, 'the high watermark waits for the controller')
  t.equal(leader.confirm(), 22)
})

t.test('a follower that is always slightly behind stays in the ISR', async (t) => {
  const leader = new Leader()
  for (let round = 0; round < 5; round++) {
    leader.fetch(2, leader.endOffset)
    leader.append(10)
    leader.advance(MAX_LAG_MS - 1)
    t.equal(leader.change, undefined)
  }
})

t.test('ineligible replicas cannot join the ISR', async (t) => {
  const mayJoin = (more: Partial<BrokerRegistration>, offset = 20, brokerEpoch = 103): boolean => {
    const leader = new Leader()
    leader.brokers.set(3, { ...registration(3), ...more })
    leader.fetch(3, offset, brokerEpoch)
    return leader.change !== undefined
  }
  t.equal(mayJoin({}), true)
  t.equal(mayJoin({ fenced: true }), false)
  t.equal(mayJoin({ inControlledShutdown: true }), false)
  t.equal(mayJoin({ epoch: 104 }), false, 'the broker restarted after its fetch')
  t.equal(mayJoin({ epoch: 104 }, 20, -1), true, 'an old broker sends no epoch')
  t.equal(mayJoin({}, 19), false, 'the replica is behind the epoch start offset')
})

t.test('ISR changes that the controller rejects are handled by error code', async (t) => {
  const rejectWith = (errorCode: ErrorCode) => {
    const leader = new Leader()
    leader.fetch(3, 20)
    return [leader.refuse(errorCode), leader.isr[1]!.length]
  }
  t.strictSame(rejectWith(ErrorCode.INELIGIBLE_REPLICA), [false, 2], 'the change is reverted')
  t.strictSame(rejectWith(ErrorCode.OPERATION_NOT_ATTEMPTED), [false, 2])
  t.strictSame(
    rejectWith(ErrorCode.INVALID_UPDATE_VERSION),
    [false, 3],
    'waits for a metadata update',
  )
  t.strictSame(rejectWith(ErrorCode.FENCED_LEADER_EPOCH), [false, 3])
  t.strictSame(rejectWith(ErrorCode.NEW_LEADER_ELECTED), [false, 3])
  t.strictSame(rejectWith(ErrorCode.NOT_CONTROLLER), [true, 3], 'the change is retried')
})

t.test('the response and the metadata update may arrive in either order', async (t) => {
  const leader = new Leader()
  leader.fetch(3, 20)
  const { change } = leader
  leader.confirm()
  leader.advance(MAX_LAG_MS + 1)
  t.not(leader.change, change, 'the next change is in flight')
  leader.image({ isr: [1, 2, 3], partitionEpoch: 8 })
  t.strictSame(leader.replicas.maximalIsr, [1, 2, 3], 'a known update has no effect')
  leader.image({ isr: [1], partitionEpoch: 9 })
  t.strictSame(leader.isr, [[1], [1]])
  leader.confirm()
  t.equal(leader.refuse(ErrorCode.NOT_CONTROLLER), false, 'an obsolete change is not retried')
  t.strictSame(leader.isr, [[1], [1]])
})

t.test(
  'an epoch bump with the same leader keeps follower state and restarts the lag timer',
  async (t) => {
    const leader = new Leader()
    leader.fetch(2, 20)
    leader.append(5)
    leader.advance(MAX_LAG_MS)
    t.equal(leader.image({ leaderEpoch: 5, partitionEpoch: 8 }), 20)
    t.equal(leader.replicas.epochStartOffset, 25)
    leader.advance(MAX_LAG_MS)
    t.equal(leader.change, undefined)
    leader.advance(1)
    t.equal(leader.change?.leaderEpoch, 5)
  },
)

t.test('the low watermark covers all live replicas', async (t) => {
  const leader = new Leader()
  const low = () => leader.replicas.lowWatermark(9)
  t.equal(low(), -1, 'no follower has fetched')
  leader.fetch(2, 20)
  leader.fetch(3, 20)
  t.equal(low(), 7)
  leader.brokers.set(2, { ...registration(2), fenced: true })
  t.equal(low(), 8)
  leader.brokers.delete(3)
  t.equal(low(), 9)
})

t.test('a follower that ends at the log start offset joins only after adopting it', async (t) => {
  const { replicas, nowMs } = new Leader()
  const expandAfterFetch = (logStartOffset: number) => {
    const fetch = { fetchOffset: 20, logStartOffset, brokerEpoch: 103, leaderEndOffset: 20, nowMs }
    replicas.fetched(3, fetch)
    return replicas.expandIsr(3, 20, 20)?.isr.map(({ brokerId }) => brokerId)
  }
  t.equal(expandAfterFetch(12), undefined, 'the leader cannot verify offsets 12 to 19')
  t.strictSame(expandAfterFetch(20), [1, 2, 3])
})

t.test('a decreasing leader epoch violates an invariant', async (t) => {
  t.throws(() => new Leader().image({ leaderEpoch: 3 }), /Invariant violated: the leader epoch/)
})

t.test('invalid follower fetches and inconsistent metadata violate no invariant', async (t) => {
  const leader = new Leader({ isr: [1, 2, 9] })
  for (const id of [-1, 1, 2, 3, 9]) {
    for (const offset of [-5, 2 ** 53 - 1, 0]) t.ok(leader.fetch(id, offset) <= leader.endOffset)
  }
  leader.confirm()
  leader.advance(2 * MAX_LAG_MS)
  leader.confirm()
  t.strictSame(leader.replicas.isr, [1])
})

t.test('a skipped leader epoch invalidates the positions of the followers', async (t) => {
  for (const [leaderEpoch, highWatermark, firstEpoch] of [
    [5, 20, 4],
    [6, 10, 6],
  ] as const) {
    const isr = [1, 2, 3]
    const leader = new Leader({ isr })
    leader.fetch(2, 20)
    leader.image({ isr, leaderEpoch, partitionEpoch: 9 })
    t.equal(leader.fetch(3, 20), highWatermark, 'follower 2 may have truncated for another leader')
    t.equal(leader.replicas.firstEpoch, firstEpoch)
    t.equal(leader.fetch(2, 20), 20)
  }
})

t.test('late results of an ISR change do not cancel the next expansion', async (t) => {
  const applied = { isr: [1, 2], leaderEpoch: 4, partitionEpoch: 8 }
  const results: Record<string, (leader: Leader, change: IsrChange) => void> = {
    'metadata update': (leader) => leader.image(applied),
    response: ({ replicas }, change) => replicas.confirm(change, applied),
    rejection: ({ replicas }, change) => replicas.refuse(change, ErrorCode.INELIGIBLE_REPLICA),
  }
  for (const [name, deliver] of Object.entries(results)) {
    const leader = new Leader({ isr: [1] })
    leader.fetch(2, 20)
    const first = leader.change!
    leader.confirm()
    leader.fetch(3, 20)
    deliver(leader, first)
    leader.append(5)
    // Past the maximum lag, only the pending expansion makes the leader wait for replica 3.
    leader.nowMs += MAX_LAG_MS + 1
    t.equal(leader.fetch(2, 25), 20, `replica 3 holds back the high watermark after a late ${name}`)
    t.equal(leader.fetch(3, 25), 25)
  }
})
