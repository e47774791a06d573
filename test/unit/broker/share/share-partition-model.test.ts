import t from 'tap'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.js'
import type { OffsetRange } from '../../../../src/broker/share/run-list.js'
import { type Random, seededRandom } from '../../../../src/env/random.js'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'
import { MemoryPersister, type Rig, SETTINGS, shareRig } from './share-fixture.js'

const RUNS = 60
const STEPS = 120
const MEMBERS = ['a', 'b', 'c']
const LOCK_MS = 1000
const { ACCEPT, RELEASE, REJECT, RENEW } = AcknowledgeType
const KINDS = [ACCEPT, RELEASE, REJECT, RENEW]

interface Held {
  readonly memberId: string
  untilMs: number
  /** It has said what it did with it, and waits for an answer. */
  isSaid: boolean
}

interface Said {
  readonly offset: number
  readonly by: Held
  readonly type: number
}

/** What members know, and what has to hold whatever they do. */
class History {
  readonly held = new Map<number, Held>()
  /** Accepted or rejected, and told so. */
  readonly done = new Set<number>()
  readonly delivered = new Set<number>()

  constructor(private readonly maxDeliveryCount: number) {}

  deliver(offset: number, count: number, memberId: string, nowMs: number): void {
    const holder = this.held.get(offset)
    if (holder !== undefined && (holder.untilMs > nowMs || holder.isSaid)) {
      throw new Error(`${memberId} gets ${offset}, which ${holder.memberId} has`)
    }
    if (this.done.has(offset)) throw new Error(`${offset} comes again after it was complete`)
    if (count > this.maxDeliveryCount) throw new Error(`${offset} is above its limit: ${count}`)
    this.delivered.add(offset)
    this.held.set(offset, { memberId, untilMs: nowMs + LOCK_MS, isSaid: false })
  }
}

class Run {
  readonly clock = new ManualClock()
  readonly persister = new MemoryPersister()
  readonly log: OffsetRange[] = []
  readonly settings: typeof SETTINGS
  readonly history: History
  rig!: Rig
  leaderEpoch = 0
  #firstRecord = 0
  /** Lets the persister answer. */
  #answer = (): void => {}
  /** Acknowledgements that nobody has waited for yet. */
  readonly #waiting: Promise<void>[] = []

  constructor(private readonly random: Random) {
    const maxDeliveryCount = 2 + random.int(5)
    const maxRecordLocks = 5 + random.int(40)
    this.settings = { ...SETTINGS, maxDeliveryCount, maxRecordLocks, recordLockMs: LOCK_MS }
    this.history = new History(maxDeliveryCount)
    let next = 0
    while (next < 100) {
      const lastOffset = next + random.int(8)
      this.log.push({ firstOffset: next, lastOffset })
      // Now and then compaction has left a hole.
      next = lastOffset + 1 + (random.int(5) === 0 ? random.int(6) : 0)
    }
  }

  /** A leader comes, the first or another one, and finds what the last one knew. */
  async elect(): Promise<void> {
    await this.hearAnswers()
    const before = this.rig && this.states()
    const { settings, clock, persister } = this
    this.rig?.partition.close()
    this.rig = await shareRig({ settings, clock, persister, leaderEpoch: this.leaderEpoch++ })
    this.history.held.clear()
    if (before === undefined) return
    const after = this.states()
    for (const [offset, { isDone, count }] of before) {
      const now = after.get(offset) ?? { isDone: false, count: 0 }
      // A delivery of which nobody has said anything isn't written down.
      const isSame = now.isDone === isDone && (isDone || [count, count - 1].includes(now.count))
      if (!isSame)
        throw new Error(`${offset} was ${isDone}, ${count}, and is ${Object.values(now)}`)
    }
  }

  /** Of each record that was ever fetched: whether it is done, and how often it was delivered. */
  states(): Map<number, { readonly isDone: boolean; readonly count: number }> {
    const { startOffset, progress } = this.rig.partition
    // Where compaction has left nothing, another leader may begin earlier.
    const next = this.log.find(({ lastOffset }) => lastOffset >= startOffset)
    const firstRecord = Math.max(startOffset, next?.firstOffset ?? 0)
    if (firstRecord < this.#firstRecord) throw new Error(`it goes back to ${firstRecord}`)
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
    const dice = this.random.int(20)
    if (dice < 8) this.fetch(this.anyMember())
    else if (dice < 14) await this.acknowledge(this.anyMember())
    else if (dice === 14) this.holdAnswers()
    else if (dice === 15) await this.hearAnswers()
    else if (dice === 16) this.clock.advance(this.random.int(LOCK_MS))
    else if (dice === 17) await this.leave(this.anyMember())
    else if (dice === 18 && this.random.int(4) === 0) await this.elect()
  }

  holdAnswers(): void {
    this.persister.hold ??= new Promise((resolve) => {
      this.#answer = resolve
    })
  }

  async hearAnswers(): Promise<void> {
    this.#answer()
    this.persister.hold = undefined
    await Promise.all(this.#waiting.splice(0))
  }

  anyMember(): string {
    return MEMBERS[this.random.int(MEMBERS.length)]!
  }

  fetch(memberId: string): number {
    const { partition } = this.rig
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

  /** A member says something of some records that it has, all of one kind or each another. */
  async acknowledge(memberId: string, only?: number): Promise<void> {
    const nowMs = this.clock.now()
    const mine = [...this.history.held].filter(
      ([, by]) => by.memberId === memberId && by.untilMs > nowMs && !by.isSaid,
    )
    const chosen = mine.filter(() => only !== undefined || this.random.int(3) > 0)
    if (chosen.length === 0) return
    const said = chosen
      .sort(([one], [other]) => one - other)
      .map(([offset, by]) => ({ offset, by, type: only ?? KINDS[this.random.int(KINDS.length)]! }))
    this.persister.errorCode = this.random.int(8) === 0 ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE
    const batches = said.map(({ offset, type }) => ({
      firstOffset: offset,
      lastOffset: offset,
      acknowledgeTypes: [type],
    }))
    const heard = this.rig.partition.acknowledge(memberId, batches).then(
      () => this.noteDone(said),
      (error) => {
        if (error.code !== ErrorCode.COORDINATOR_NOT_AVAILABLE) throw error
        for (const { by } of said) by.isSaid = false
      },
    )
    this.persister.errorCode = ErrorCode.NONE
    for (const { by, type } of said) {
      if (type === RENEW) by.untilMs = nowMs + LOCK_MS
      else by.isSaid = true
    }
    if (this.persister.hold === undefined) await heard
    else this.#waiting.push(heard)
  }

  noteDone(said: readonly Said[]): void {
    const { held, done } = this.history
    for (const { offset, by, type } of said) {
      if (type !== RENEW && held.get(offset) === by) held.delete(offset)
      if (type === ACCEPT || type === REJECT) done.add(offset)
    }
  }

  async leave(memberId: string): Promise<void> {
    await this.hearAnswers()
    await this.rig.partition.release(memberId)
    for (const [offset, by] of this.history.held) {
      if (by.memberId === memberId) this.history.held.delete(offset)
    }
  }

  /** Everybody processes what there is, until there is no more. */
  async drain(): Promise<void> {
    await this.hearAnswers()
    const end = this.log.at(-1)!.lastOffset + 1
    for (let turn = 0; this.rig.partition.startOffset < end; turn++) {
      if (turn > 2000) throw new Error(`it stays at ${this.rig.partition.startOffset}`)
      if (this.fetch('a') === 0) this.clock.advance(LOCK_MS)
      await this.acknowledge('a', ACCEPT)
    }
    for (const { firstOffset, lastOffset } of this.log) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        if (!this.history.delivered.has(offset)) throw new Error(`nobody got ${offset}`)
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
