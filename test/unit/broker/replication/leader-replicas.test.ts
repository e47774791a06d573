import t from 'tap'
import {
  type IsrChange,
  LeaderReplicas,
} from '../../../../src/broker/replication/leader-replicas.js'
import type { BrokerRegistration } from '../../../../src/metadata/cluster.js'
import type { PartitionImage } from '../../../../src/metadata/topic.js'
import { ErrorCode } from '../../../../src/protocol/errors.js'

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

/** Broker 1 leads; each event is followed by what is then committed. */
class Story {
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

  /** A follower asks for what comes after its log's end. */
  fetch(id: number, fetchOffset: number, brokerEpoch = 100 + id): number {
    const { endOffset: leaderEndOffset, nowMs } = this
    const logStartOffset = 5 + id
    const fetch = { fetchOffset, logStartOffset, brokerEpoch, leaderEndOffset, nowMs }
    this.replicas.fetched(id, fetch)
    this.change = this.replicas.expandIsr(id, this.highWatermark, 0) ?? this.change
    return this.#commit()
  }

  pass(ms: number): number {
    this.nowMs += ms
    this.change = this.replicas.shrinkIsr(this.endOffset, this.nowMs) ?? this.change
    return this.#commit()
  }

  /** The controller does what it was asked for. */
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
  const story = new Story()
  t.equal(story.fetch(2, 15), 15)
  t.equal(story.fetch(3, 12), 15, 'who is out of sync and far behind is not waited for')
  t.equal(story.append(5), 15)
  t.equal(story.fetch(2, 25), 25)
  t.equal(story.fetch(2, 22), 25, 'it never goes back')
  t.strictSame(story.isr, [
    [1, 2],
    [1, 2],
  ])
})

t.test('a sole replica commits its own records', async (t) => {
  const story = new Story({ replicas: [1], isr: [1] })
  story.minInsyncReplicas = 3
  t.equal(story.append(1), 21, 'a partition needs no more replicas than it has')
})

t.test('nothing is committed below min.insync.replicas', async (t) => {
  const story = new Story()
  story.minInsyncReplicas = 3
  t.equal(story.fetch(2, 20), 10)
  story.minInsyncReplicas = 2
  t.equal(story.append(1), 20)
})

t.test('a joining replica holds back the high watermark immediately', async (t) => {
  const story = new Story({ isr: [1] })
  t.equal(story.append(0), 20)
  t.equal(story.fetch(2, 19), 20)
  t.equal(story.change, undefined, 'it is behind the high watermark')
  t.equal(story.fetch(2, 20), 20)
  t.strictSame(story.change, {
    leaderEpoch: 4,
    partitionEpoch: 7,
    isr: [
      { brokerId: 1, brokerEpoch: 101 },
      { brokerId: 2, brokerEpoch: 102 },
    ],
  })
  t.strictSame(story.isr, [[1], [1, 2]])
  t.equal(story.append(3), 20)
  t.equal(story.pass(2 * MAX_LAG_MS), 20, 'however long it takes')
  t.equal(story.confirm(), 20)
  t.strictSame(story.isr, [
    [1, 2],
    [1, 2],
  ])
  t.equal(story.replicas.partitionEpoch, 8)
})

t.test('the leader waits for a replica that is about to join', async (t) => {
  const story = new Story({ isr: [1] }, 10)
  t.equal(story.fetch(3, 10), 10)
  t.ok(story.change)
  t.equal(story.append(5), 10)
  story.refuse(ErrorCode.INELIGIBLE_REPLICA)
  t.equal(story.append(1), 10, 'it had everything a moment ago')
  story.brokers.set(3, { ...registration(3), fenced: true })
  t.equal(story.append(1), 17, 'but may not join now')
})

t.test('a lagging replica leaves the ISR once the controller agrees', async (t) => {
  const story = new Story({ isr: [1, 2, 3] })
  story.fetch(2, 20)
  story.fetch(3, 18)
  t.equal(story.pass(MAX_LAG_MS), 18)
  t.equal(story.change, undefined)
  t.equal(story.pass(1), 18)
  t.strictSame(
    story.change?.isr.map(({ brokerId }) => brokerId),
    [1, 2],
    'one that has everything may be silent',
  )
  t.strictSame(story.isr, [
    [1, 2, 3],
    [1, 2, 3],
  ])
  t.equal(story.append(2), 18)
  t.equal(story.fetch(2, 22), 18, 'the high watermark waits for the controller')
  t.equal(story.confirm(), 22)
})

t.test('a follower that is always slightly behind stays in the ISR', async (t) => {
  const story = new Story()
  for (let round = 0; round < 5; round++) {
    story.fetch(2, story.endOffset)
    story.append(10)
    story.pass(MAX_LAG_MS - 1)
    t.equal(story.change, undefined)
  }
})

t.test('ineligible replicas cannot join the ISR', async (t) => {
  const mayJoin = (more: Partial<BrokerRegistration>, offset = 20, brokerEpoch = 103): boolean => {
    const story = new Story()
    story.brokers.set(3, { ...registration(3), ...more })
    story.fetch(3, offset, brokerEpoch)
    return story.change !== undefined
  }
  t.equal(mayJoin({}), true)
  t.equal(mayJoin({ fenced: true }), false)
  t.equal(mayJoin({ inControlledShutdown: true }), false)
  t.equal(mayJoin({ epoch: 104 }), false, 'it has started again since it fetched')
  t.equal(mayJoin({ epoch: 104 }, 20, -1), true, 'an old one that tells no epoch')
  t.equal(mayJoin({}, 19), false, 'it has to have what was there when the epoch began')
})

t.test('ISR changes that the controller rejects are handled by error code', async (t) => {
  const story = (errorCode: ErrorCode) => {
    const story = new Story()
    story.fetch(3, 20)
    return [story.refuse(errorCode), story.isr[1]!.length]
  }
  t.strictSame(story(ErrorCode.INELIGIBLE_REPLICA), [false, 2], 'as before')
  t.strictSame(story(ErrorCode.OPERATION_NOT_ATTEMPTED), [false, 2])
  t.strictSame(story(ErrorCode.INVALID_UPDATE_VERSION), [false, 3], 'the metadata log will tell')
  t.strictSame(story(ErrorCode.FENCED_LEADER_EPOCH), [false, 3])
  t.strictSame(story(ErrorCode.NEW_LEADER_ELECTED), [false, 3])
  t.strictSame(story(ErrorCode.NOT_CONTROLLER), [true, 3], 'again')
})

t.test('the response and the metadata update may arrive in either order', async (t) => {
  const story = new Story()
  story.fetch(3, 20)
  const { change } = story
  story.confirm()
  story.pass(MAX_LAG_MS + 1)
  t.not(story.change, change, 'the next change is under way')
  story.image({ isr: [1, 2, 3], partitionEpoch: 8 })
  t.strictSame(story.replicas.maximalIsr, [1, 2, 3], 'what is known already changes nothing')
  story.image({ isr: [1], partitionEpoch: 9 })
  t.strictSame(story.isr, [[1], [1]])
  story.confirm()
  t.equal(story.refuse(ErrorCode.NOT_CONTROLLER), false, 'that is settled')
  t.strictSame(story.isr, [[1], [1]])
})

t.test(
  'an epoch bump with the same leader keeps follower state and restarts the lag timer',
  async (t) => {
    const story = new Story()
    story.fetch(2, 20)
    story.append(5)
    story.pass(MAX_LAG_MS)
    t.equal(story.image({ leaderEpoch: 5, partitionEpoch: 8 }), 20)
    t.equal(story.replicas.epochStartOffset, 25)
    story.pass(MAX_LAG_MS)
    t.equal(story.change, undefined)
    story.pass(1)
    t.equal(story.change?.leaderEpoch, 5)
  },
)

t.test('the low watermark covers all live replicas', async (t) => {
  const story = new Story()
  const low = () => story.replicas.lowWatermark(9)
  t.equal(low(), -1, 'nobody has said')
  story.fetch(2, 20)
  story.fetch(3, 20)
  t.equal(low(), 7)
  story.brokers.set(2, { ...registration(2), fenced: true })
  t.equal(low(), 8)
  story.brokers.delete(3)
  t.equal(low(), 9)
})

t.test('a follower that ends at the log start offset joins only after adopting it', async (t) => {
  const { replicas, nowMs } = new Story()
  const expandAfterFetch = (logStartOffset: number) => {
    const fetch = { fetchOffset: 20, logStartOffset, brokerEpoch: 103, leaderEndOffset: 20, nowMs }
    replicas.fetched(3, fetch)
    return replicas.expandIsr(3, 20, 20)?.isr.map(({ brokerId }) => brokerId)
  }
  t.equal(expandAfterFetch(12), undefined, 'the leader cannot verify offsets 12 to 19')
  t.strictSame(expandAfterFetch(20), [1, 2, 3])
})

t.test('a decreasing leader epoch violates an invariant', async (t) => {
  t.throws(() => new Story().image({ leaderEpoch: 3 }), /Invariant violated: the leader epoch/)
})

t.test('invalid follower fetches and inconsistent metadata violate no invariant', async (t) => {
  const story = new Story({ isr: [1, 2, 9] })
  for (const id of [-1, 1, 2, 3, 9]) {
    for (const offset of [-5, 2 ** 53 - 1, 0]) t.ok(story.fetch(id, offset) <= story.endOffset)
  }
  story.confirm()
  story.pass(2 * MAX_LAG_MS)
  story.confirm()
  t.strictSame(story.replicas.isr, [1])
})
