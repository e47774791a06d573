import { t } from '#tap'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import type { OffsetRange } from '../../../../src/broker/share/run-list.ts'
import { type Random, seededRandom } from '../../../../src/env/random.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { type Fixture, MemoryPersister, SETTINGS, shareFixture } from './share-fixture.ts'

const RUNS = 60
const STEPS = 120
const MEMBERS = ['a', 'b', 'c']
const LOCK_MS = 1000
const { ACCEPT, RELEASE, REJECT, RENEW } = AcknowledgeType
const KINDS = [ACCEPT, RELEASE, REJECT, RENEW]

interface Lock {
  readonly memberId: string
  untilMs: number
  /** Whether an acknowledgement is in flight. */
  isAcknowledging: boolean
}

interface Acknowledgement {
  readonly offset: number
  readonly lock: Lock
  readonly type: number
}

/** The members' view of the records. Checks the invariants on each delivery. */
class History {
  readonly held = new Map<number, Lock>()
  /** The offsets whose acceptance or rejection was confirmed. */
  readonly done = new Set<number>()
  readonly delivered = new Set<number>()
  private readonly maxDeliveryCount: number

  constructor(maxDeliveryCount: number) {
    this.maxDeliveryCount = maxDeliveryCount
  }

  deliver(offset: number, count: number, memberId: string, nowMs: number): void {
    const holder = this.held.get(offset)
    if (holder !== undefined && (holder.untilMs > nowMs || holder.isAcknowledging)) {
      throw new Error(`${memberId} gets ${offset}, which ${holder.memberId} has`)
    }
    if (this.done.has(offset)) throw new Error(`${offset} was redelivered after completion`)
    if (count > this.maxDeliveryCount) throw new Error(`${offset} is above its limit: ${count}`)
    this.delivered.add(offset)
    this.held.set(offset, { memberId, untilMs: nowMs + LOCK_MS, isAcknowledging: false })
  }
}

class Run {
  readonly clock = new ManualClock()
  readonly persister = new MemoryPersister()
  readonly log: OffsetRange[] = []
  readonly settings: typeof SETTINGS
  readonly history: History
  fixture!: Fixture
  leaderEpoch = 0
  #firstRecord = 0
  /** Releases the persister's held responses. */
  #release = (): void => {}
  /** The acknowledgements in flight. */
  readonly #waiting: Promise<void>[] = []
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
    const maxDeliveryCount = 2 + random.int(5)
    const maxRecordLocks = 5 + random.int(40)
    this.settings = { ...SETTINGS, maxDeliveryCount, maxRecordLocks, recordLockMs: LOCK_MS }
    this.history = new History(maxDeliveryCount)
    let next = 0
    while (next < 100) {
      const lastOffset = next + random.int(8)
      this.log.push({ firstOffset: next, lastOffset })
      // Leave occasional gaps, as compaction does.
      next = lastOffset + 1 + (random.int(5) === 0 ? random.int(6) : 0)
    }
  }

  /** Elects a new leader and checks that it recovers the state of the previous one. */
  async elect(): Promise<void> {
    await this.releaseResponses()
    const before = this.fixture && this.states()
    const { settings, clock, persister } = this
    this.fixture?.partition.close()
    this.fixture = await shareFixture({
      settings,
      clock,
      persister,
      leaderEpoch: this.leaderEpoch++,
    })
    this.history.held.clear()
    if (before === undefined) return
    const after = this.states()
    for (const [offset, { isDone, count }] of before) {
      const now = after.get(offset) ?? { isDone: false, count: 0 }
      // An unacknowledged delivery is not persisted.
      const isSame = now.isDone === isDone && (isDone || [count, count - 1].includes(now.count))
      if (!isSame)
        throw new Error(`${offset} was ${isDone}, ${count}, and is ${Object.values(now)}`)
    }
  }

  /** Returns the completion state and delivery count of each fetched record. */
  states(): Map<number, { readonly isDone: boolean; readonly count: number }> {
    const { startOffset, progress } = this.fixture.partition
    // A new leader may start earlier within a compaction gap.
    const next = this.log.find(({ lastOffset }) => lastOffset >= startOffset)
    const firstRecord = Math.max(startOffset, next?.firstOffset ?? 0)
    if (firstRecord < this.#firstRecord)
      throw new Error(`the start offset decreased to ${firstRecord}`)
    this.#firstRecord = firstRecord
    const states = new Map<number, { isDone: boolean; count: number }>()
    for (const { firstOffset, lastOffset } of this.log) {
      for (let offset = firstOffset; offset <= Math.min(lastOffset, startOffset - 1); offset++) {
        states.set(offset, { isDone: true, count: 0 })
      }
    }
    const known = [...progress]
    for (const { firstOffset, lastOffset } of this.log) {
      for (let offset = Math.max(firstOffset, startOffset); offset <= lastOffset; offset++) {
        const run = known.find((each) => each.firstOffset <= offset && offset <= each.lastOffset)
        if (run !== undefined)
          states.set(offset, { isDone: run.isComplete, count: run.deliveryCount })
      }
    }
    return states
  }

  async step(): Promise<void> {
    const action = this.random.int(20)
    if (action < 8) this.fetch(this.anyMember())
    else if (action < 14) await this.acknowledge(this.anyMember())
    else if (action === 14) this.holdResponses()
    else if (action === 15) await this.releaseResponses()
    else if (action === 16) this.clock.advance(this.random.int(LOCK_MS))
    else if (action === 17) await this.leave(this.anyMember())
    else if (action === 18 && this.random.int(4) === 0) await this.elect()
  }

  holdResponses(): void {
    this.persister.hold ??= new Promise((resolve) => {
      this.#release = resolve
    })
  }

  async releaseResponses(): Promise<void> {
    this.#release()
    this.persister.hold = undefined
    await Promise.all(this.#waiting.splice(0))
  }

  anyMember(): string {
    return MEMBERS[this.random.int(MEMBERS.length)]!
  }

  fetch(memberId: string): number {
    const { partition } = this.fixture
    const { fetchOffset } = partition
    if (fetchOffset === undefined) return 0
    const from = this.log.findIndex(({ lastOffset }) => lastOffset >= fetchOffset)
    if (from < 0) return 0
    const acquired = partition.acquire({
      memberId,
      fetchOffset,
      batches: this.log.slice(from, from + 1 + this.random.int(6)),
      maxRecords: 1 + this.random.int(20),
      batchSize: 1 + this.random.int(10),
      isExact: this.random.int(2) === 0,
    })
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        this.history.deliver(offset, deliveryCount, memberId, this.clock.now())
      }
    }
    return acquired.length
  }

  /** Acknowledges random records of a member with random types, or all of them with type `only`. */
  async acknowledge(memberId: string, only?: number): Promise<void> {
    const nowMs = this.clock.now()
    const owned = [...this.history.held].filter(
      ([, lock]) => lock.memberId === memberId && lock.untilMs > nowMs && !lock.isAcknowledging,
    )
    const chosen = owned.filter(() => only !== undefined || this.random.int(3) > 0)
    if (chosen.length === 0) return
    const acks = chosen
      .sort(([one], [other]) => one - other)
      .map(([offset, lock]) => ({
        offset,
        lock,
        type: only ?? KINDS[this.random.int(KINDS.length)]!,
      }))
    this.persister.errorCode = this.random.int(8) === 0 ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE
    const batches = acks.map(({ offset, type }) => ({
      firstOffset: offset,
      lastOffset: offset,
      acknowledgeTypes: [type],
    }))
    const acknowledged = this.fixture.partition.acknowledge(memberId, batches).then(
      () => this.recordAcknowledged(acks),
      (error) => {
        if (error.code !== ErrorCode.COORDINATOR_NOT_AVAILABLE) throw error
        for (const { lock } of acks) lock.isAcknowledging = false
      },
    )
    this.persister.errorCode = ErrorCode.NONE
    for (const { lock, type } of acks) {
      if (type === RENEW) lock.untilMs = nowMs + LOCK_MS
      else lock.isAcknowledging = true
    }
    if (this.persister.hold === undefined) await acknowledged
    else this.#waiting.push(acknowledged)
  }

  recordAcknowledged(acks: readonly Acknowledgement[]): void {
    const { held, done } = this.history
    for (const { offset, lock, type } of acks) {
      if (type !== RENEW && held.get(offset) === lock) held.delete(offset)
      if (type === ACCEPT || type === REJECT) done.add(offset)
    }
  }

  async leave(memberId: string): Promise<void> {
    await this.releaseResponses()
    await this.fixture.partition.release(memberId)
    for (const [offset, lock] of this.history.held) {
      if (lock.memberId === memberId) this.history.held.delete(offset)
    }
  }

  /** Consumes all remaining records and checks that each was delivered. */
  async drain(): Promise<void> {
    await this.releaseResponses()
    const end = this.log.at(-1)!.lastOffset + 1
    for (let turn = 0; this.fixture.partition.startOffset < end; turn++) {
      if (turn > 2000)
        throw new Error(`the start offset is stuck at ${this.fixture.partition.startOffset}`)
      if (this.fetch('a') === 0) this.clock.advance(LOCK_MS)
      await this.acknowledge('a', ACCEPT)
    }
    for (const { firstOffset, lastOffset } of this.log) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        if (!this.history.delivered.has(offset)) throw new Error(`${offset} was never delivered`)
      }
    }
  }
}

t.test('every record is delivered, none above its limit, and none to two members', async (t) => {
  for (let seed = 0; seed < RUNS; seed++) {
    const run = new Run(seededRandom(seed))
    try {
      await run.elect()
      for (let step = 0; step < STEPS; step++) {
        await run.step()
        run.states()
      }
      await run.drain()
    } catch (error) {
      t.fail(`seed ${seed}: ${error}`)
      return
    }
  }
  t.pass(`${RUNS} random histories`)
})
