// Kills the service after an automatic commit of records that it has only just received.
import {
  type Call,
  type DisturbanceContext,
  type DisturbanceHandler,
  type Factory,
  type Response,
  signal,
} from './disturbance.ts'

/**
 * The times before the commit at which records are delivered, in ms. The first tolerates an inexact
 * prediction, and the last catches short work. Some clients commit a poll only after the next one.
 */
const LEADS_MS = [600, 250, 70] as const
/** The number of deliveries before the kill. The first is not delayed. */
export const DELIVERIES = 1 + LEADS_MS.length
/** Two deliveries measure the work, and the third meets the automatic commit. */
export const DELIVERIES_BESIDE_MANUAL_COMMITS = 3
/** Time for which an overdue commit is awaited, in ms. */
const OVERDUE_MS = 1000

/** A commit that precedes the periodic one by this time in ms may be a manual one. */
export const MANUAL_COMMIT_LEAD_MS = 1500
/** Beside manual commits, the lead of the last delivery: a fraction of the work on it, with a maximum in ms. */
const LEAD_SHARE = 0.55
const MAX_LEAD_MS = 250
/** A commit within this fraction of the usual work has interrupted it. */
const EARLY_SHARE = 0.9

export const killAtCommit: Factory = ({ nth, ms }, context) => new KillAtCommit(nth, ms, context)

/** Delivers a few records at a time just before the next multiple of the period, and the rest after the kill. */
class KillAtCommit implements DisturbanceHandler {
  #allowedRecords = 0
  #isFinished = false
  /** The commit that follows a delivery. */
  #commit = signal()
  readonly #firstCommit = signal()
  private readonly recordsPerDelivery: number
  private readonly periodMs: number
  private readonly context: DisturbanceContext

  constructor(recordsPerDelivery: number, periodMs: number, context: DisturbanceContext) {
    this.recordsPerDelivery = recordsPerDelivery
    this.periodMs = periodMs
    this.context = context
  }

  fire(call: Call): Promise<Response> {
    void this.context.clock.during(this.#run())
    return call.apply()
  }

  maxRecords(): number | undefined {
    return this.#isFinished ? undefined : this.#undelivered
  }

  onCommit(): void {
    this.#firstCommit.resolve()
    if (this.context.traffic.numberOf('Fetch', '') > 0) this.#commit.resolve()
  }

  get #undelivered(): number {
    return this.#allowedRecords - this.context.traffic.numberOf('Fetch', '')
  }

  async #run(): Promise<void> {
    const { clock, held, traffic, kill } = this.context
    const release = held.withhold(() => this.#undelivered <= 0)
    const { startMs, runsInBackground } = traffic.commitTimer
    const firedMs = clock.nowMs()
    const dueMs = startMs + this.periodMs * Math.ceil((firedMs - startMs) / this.periodMs)
    const hasCommitted = await this.#occursBy(
      this.#firstCommit.promise,
      dueMs - MANUAL_COMMIT_LEAD_MS,
    )
    let shouldKill = true
    if (hasCommitted && runsInBackground) {
      shouldKill = await this.#deliverBesideManualCommits(dueMs, clock.nowMs() - firedMs)
    } else {
      await this.#deliverAtFixedLeads(dueMs)
    }
    if (clock.isOver) return
    this.#isFinished = true
    if (shouldKill) {
      clock.note('DISTURBANCE: SIGKILL to the service', 'disturbance')
      await kill()
    } else {
      clock.note('no automatic commit interrupted the work, so the service is not killed')
    }
    release()
  }

  async #deliverAtFixedLeads(dueMs: number): Promise<void> {
    for (const leadMs of LEADS_MS) void this.#waitUntil(dueMs - leadMs).then(() => this.#deliver())
    await this.#occursBy(this.#commit.promise, dueMs + OVERDUE_MS)
  }

  /**
   * Times a delivery so that its work is in progress at `dueMs`. At any other time, manual commits leave
   * the timer nothing to commit.
   * @param firstWorkMs the time from the first delivery to its commit, which includes any warm-up
   * @returns whether a commit has interrupted the work
   */
  async #deliverBesideManualCommits(dueMs: number, firstWorkMs: number): Promise<boolean> {
    const { clock } = this.context
    const deliveredMs = clock.nowMs()
    this.#deliver()
    await this.#occursBy(this.#commit.promise, dueMs - MAX_LEAD_MS)
    const workMs = clock.nowMs() - deliveredMs

    const leadMs = Math.min(MAX_LEAD_MS, LEAD_SHARE * Math.min(firstWorkMs, workMs))
    await this.#waitUntil(dueMs - leadMs)
    this.#commit = signal()
    this.#deliver()
    return this.#occursBy(this.#commit.promise, clock.nowMs() + EARLY_SHARE * workMs)
  }

  #deliver(): void {
    this.#allowedRecords += this.recordsPerDelivery
    this.context.held.wake()
  }

  #occursBy(event: Promise<void>, deadlineMs: number): Promise<boolean> {
    return Promise.race([event.then(() => true), this.#waitUntil(deadlineMs).then(() => false)])
  }

  #waitUntil(atMs: number): Promise<void> {
    const { clock } = this.context
    return clock.wait(Math.max(0, atMs - clock.nowMs()))
  }
}
