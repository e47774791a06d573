import type { Clock, Timer } from '../../env/time/clock.ts'
import {
  type CoordinatorTimers,
  EMPTY_OUTCOME,
  type Operation,
  type TimerId,
  type TimerProgress,
} from './state-machine.ts'

/** Queues a timer's operation on its partition. */
export type Schedule = (key: string, name: string, operation: Operation<void>) => void

interface Entry extends TimerId {
  readonly clock: Clock
  operation: Operation<void>
  delayMs: number
  dueMs: number
  /** When the clock timer fires. It is re-armed if that is before `dueMs`. */
  armedMs: number
  /** Undefined after the timer has fired, while its operation is queued. */
  timer: Timer | undefined
}

/**
 * Moves the due time without touching the clock timer. Sessions restart with every heartbeat and
 * rarely expire.
 *
 * @returns false if the clock timer has fired, uses another clock or would fire too late
 */
function extendDeadline(entry: Entry, clock: Clock, delayMs: number): boolean {
  const dueMs = clock.monotonicMs() + delayMs
  if (entry.timer === undefined || entry.clock !== clock || dueMs < entry.armedMs) return false
  entry.delayMs = delayMs
  entry.dueMs = dueMs
  return true
}

/** The timers of one partition. */
export class PartitionTimers implements CoordinatorTimers {
  /** Nested by key and member, to avoid building and hashing a combined key per heartbeat. */
  readonly #entries = new Map<string, Map<string | undefined, Entry[]>>()
  private readonly schedule: Schedule

  constructor(schedule: Schedule) {
    this.schedule = schedule
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  set(
    id: TimerId,
    clock: Clock,
    delayMs: number,
    operation: Operation<void>,
    isIdle?: () => boolean,
  ): void {
    const known = this.#find(id)
    if (known !== undefined && extendDeadline(known, clock, delayMs)) {
      known.operation = operation
      return
    }
    const dueMs = clock.monotonicMs() + delayMs
    const { kind, name, key, memberId } = id
    const entry = {
      kind,
      name,
      key,
      memberId,
      clock,
      operation,
      delayMs,
      dueMs,
      armedMs: dueMs,
      timer: undefined,
    }
    // Add before removing, so that the maps for this key are not deleted and recreated.
    this.#add(entry)
    if (known !== undefined) this.#remove(known)
    this.#arm(entry, delayMs, isIdle)
  }

  postpone(id: TimerId, clock: Clock, delayMs: number): boolean {
    const entry = this.#find(id)
    return entry !== undefined && extendDeadline(entry, clock, delayMs)
  }

  expire(id: TimerId): void {
    const entry = this.#find(id)
    if (entry?.timer === undefined) return
    entry.timer.cancel()
    entry.dueMs = entry.armedMs
    this.#fire(entry)
  }

  cancel(id: TimerId): void {
    const entry = this.#find(id)
    if (entry !== undefined) this.#remove(entry)
  }

  has(id: TimerId): boolean {
    return this.#find(id) !== undefined
  }

  progress(id: TimerId): TimerProgress | undefined {
    const entry = this.#find(id)
    if (entry === undefined) return undefined
    const { clock, delayMs, dueMs } = entry
    return { elapsedMs: clock.monotonicMs() - (dueMs - delayMs), delayMs }
  }

  cancelAll(): void {
    for (const members of this.#entries.values()) {
      for (const { timer } of [...members.values()].flat()) timer?.cancel()
    }
    this.#entries.clear()
  }

  #arm(entry: Entry, delayMs: number, isIdle?: () => boolean): void {
    entry.timer = entry.clock.after(delayMs, () => this.#fire(entry), isIdle)
  }

  #fire(entry: Entry): void {
    if (entry.dueMs > entry.armedMs) {
      // The clock may have been advanced since the timer was armed.
      const remainingMs = Math.min(entry.dueMs - entry.armedMs, entry.delayMs)
      entry.armedMs = entry.clock.monotonicMs() + remainingMs
      this.#arm(entry, remainingMs)
      return
    }
    entry.timer = undefined
    this.schedule(entry.key, `${entry.kind} ${entry.name}`, () => {
      // The timer may have been cancelled or replaced while the operation was queued.
      if (this.#find(entry) !== entry) return EMPTY_OUTCOME
      this.#remove(entry)
      return entry.operation()
    })
  }

  #find({ kind, name, key, memberId }: TimerId): Entry | undefined {
    const entries = this.#entries.get(key)?.get(memberId)
    return entries?.find((entry) => entry.name === name && entry.kind === kind)
  }

  #add(entry: Entry): void {
    const { key, memberId } = entry
    const members = this.#entries.getOrInsertComputed(key, () => new Map())
    members.getOrInsert(memberId, []).push(entry)
  }

  #remove(entry: Entry): void {
    const { key, memberId, timer } = entry
    timer?.cancel()
    const members = this.#entries.get(key)!
    const others = members.get(memberId)!.filter((each) => each !== entry)
    if (others.length > 0) members.set(memberId, others)
    else members.delete(memberId)
    if (members.size === 0) this.#entries.delete(key)
  }
}
