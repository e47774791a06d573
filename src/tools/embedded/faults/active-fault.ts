import { type Random, seededRandom } from '../../../env/random.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { Peer } from '../../../network/handler.ts'
import { WaitTimeoutError } from '../checks/errors.ts'
import type { PendingWaits } from '../checks/pending-waits.ts'
import { DEFAULT_WAIT_MS } from '../checks/wait-timeout.ts'
import { checkFaultSpec } from './check-spec.ts'
import type { FaultSpec, FaultTriggers } from './fault-spec.ts'
import type { Fault } from './faults.ts'

const DEFAULT_SEED = 1

/** How a hold ended. `gone`: the client disconnected. `closed`: the broker must close the connection. */
export type WaitEnd = 'elapsed' | 'stopped' | 'gone' | 'closed'

export interface ActiveFaultOptions {
  readonly id: number
  readonly spec: FaultSpec
  /** The pacing clock. */
  readonly clock: Clock
  readonly waits: PendingWaits
  /** Called when the fault can no longer fire. {@link ActiveFault.stop} may still have effects to undo. */
  readonly onSpent: (fault: ActiveFault) => void
  /** Undoes the fault's effects. */
  readonly onStop?: () => void | Promise<void>
  /** Describes recent requests, for error messages. */
  readonly recentRequests: () => string
  /** Resolves when the fault has taken effect. */
  readonly ready?: Promise<void>
}

/** An injected fault and its state. */
export class ActiveFault implements Fault {
  readonly id: number
  readonly ready: Promise<void>
  calls = 0
  hits = 0
  /** Whether it selects a fetch or a heartbeat that a client will send without any action of the test. */
  selectsPeriodicRequest = false
  #spec: FaultSpec
  #random: Random | undefined
  #isSpent = false
  #stopped: Promise<void> | undefined
  readonly #holds = new Set<(how: WaitEnd) => void>()
  readonly #hitListeners = new Set<() => void>()
  private readonly options: ActiveFaultOptions

  constructor(options: ActiveFaultOptions) {
    this.options = options
    this.id = options.id
    this.#spec = options.spec
    this.ready = options.ready ?? Promise.resolve()
    // Avoid an unhandled rejection: awaiting `ready` is optional.
    this.ready.catch(() => {})
  }

  get spec(): FaultSpec {
    return this.#spec
  }

  get isActive(): boolean {
    return !this.#isSpent
  }

  /**
   * Whether a test relies on its firing. A fault without a count on a periodic request describes a state instead,
   * and one with a probability only has to match a request.
   */
  get mustFire(): boolean {
    if (this.#isSpent || (this.#spec.probability !== undefined && this.calls > 0)) return false
    return !this.selectsPeriodicRequest || Number.isFinite(this.#maxHits)
  }

  get paused(): number {
    return this.#holds.size
  }

  resume(): number {
    const { paused } = this
    this.release('elapsed')
    return paused
  }

  once(): Fault {
    return this.times(1)
  }

  times(n: number): Fault {
    return this.#retrigger({ times: n })
  }

  onCall(n: number): Fault {
    return this.#retrigger({ onCall: n })
  }

  probability(p: number, seed = DEFAULT_SEED): Fault {
    return this.#retrigger({ probability: p, seed })
  }

  until(stop: AbortSignal | Promise<unknown>): Fault {
    const end = (): void => void this.stop()
    // Not instanceof: test runners that isolate modules create promises in other realms.
    if (typeof (stop as Promise<unknown>)?.then === 'function') {
      ;(stop as Promise<unknown>).then(end, end)
      return this
    }
    const signal = stop as AbortSignal
    if (typeof signal?.addEventListener !== 'function') {
      this.#reject(new TypeError('until must be an AbortSignal or a promise'))
    }
    if (signal.aborted) end()
    else signal.addEventListener('abort', end, { once: true })
    return this
  }

  /** Counts a matching call. @returns whether the fault fires */
  draw(): boolean {
    if (this.#isSpent) return false
    this.calls++
    const { onCall, probability, seed = DEFAULT_SEED } = this.#spec as FaultTriggers
    if (onCall !== undefined && this.calls < onCall) return false
    if (probability !== undefined) {
      this.#random ??= seededRandom(seed)
      if (this.#random.fraction() >= probability) return false
    }
    this.hits++
    if (this.hits >= this.#maxHits) this.#spend()
    for (const listener of [...this.#hitListeners]) listener()
    return true
  }

  waitForHits(n = 1, { timeoutMs = DEFAULT_WAIT_MS } = {}): Promise<void> {
    if (this.hits >= n) return Promise.resolve()
    const { clock, waits, recentRequests } = this.options
    const limit = waits.limit(timeoutMs)
    const startMs = clock.monotonicMs()
    const name = (): string => `${this.id} (${describeFault(this.#spec)})`
    const explain = (ms: number): string =>
      `Fault ${name()} fired ${this.hits} of ${n} times in ${ms} ms (matching requests: ${this.calls}); recent requests: ${recentRequests()}`
    return new Promise((resolve, reject) => {
      const end = (error?: Error): void => {
        timer.cancel()
        remove()
        this.#hitListeners.delete(listener)
        if (error === undefined) resolve()
        else reject(error)
      }
      const listener = (): void => {
        if (this.hits >= n) end()
      }
      const timer = clock.after(limit.timeoutMs, () => {
        const message = [explain(limit.timeoutMs), ...limit.notes].join('\n')
        end(new WaitTimeoutError(message, recentRequests()))
      })
      const remove = waits.add({
        explain: () => explain(Math.round(clock.monotonicMs() - startMs)),
        abort: () => end(new Error(`The broker was closed while waiting for fault ${name()}`)),
      })
      this.#hitListeners.add(listener)
    })
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#end()
    return this.#stopped
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  /** Waits for `ms`, or indefinitely without it. Ends early if the client disconnects or the fault stops. */
  wait(peer: Pick<Peer, 'hasEnded' | 'endListeners'>, ms?: number): Promise<WaitEnd> {
    if (this.#stopped !== undefined) return Promise.resolve('stopped')
    if (peer.hasEnded) return Promise.resolve('gone')
    return new Promise((resolve) => {
      const end = (how: WaitEnd): void => {
        timer?.cancel()
        peer.endListeners.delete(onEnd)
        this.#holds.delete(end)
        resolve(how)
      }
      const onEnd = (): void => end('gone')
      const timer =
        ms === undefined ? undefined : this.options.clock.after(ms, () => end('elapsed'))
      peer.endListeners.add(onEnd)
      this.#holds.add(end)
    })
  }

  get #maxHits(): number {
    const { once, times, onCall } = this.#spec as FaultTriggers
    return times ?? (once === true || onCall !== undefined ? 1 : Number.POSITIVE_INFINITY)
  }

  #retrigger(change: FaultTriggers): Fault {
    try {
      this.#spec = checkFaultSpec({ ...this.#spec, ...change } as FaultSpec)
    } catch (error) {
      this.#reject(error)
    }
    if (this.hits >= this.#maxHits) this.#spend()
    return this
  }

  /** Throws the error of an invalid trigger. The fault stops, because it would otherwise fire without a limit. */
  #reject(error: unknown): never {
    this.stop().catch(() => {})
    throw error
  }

  #spend(): void {
    if (this.#isSpent) return
    this.#isSpent = true
    this.options.onSpent(this)
  }

  async #end(): Promise<void> {
    this.#spend()
    this.release('stopped')
    await this.options.onStop?.()
  }

  /** Ends all waits. */
  release(how: WaitEnd): void {
    for (const release of [...this.#holds]) release(how)
  }
}

/** Formats a fault for a message. */
export function describeFault({ kind, ...spec }: FaultSpec): string {
  const given = Object.entries(spec).filter(([, value]) => value !== undefined)
  return [kind, ...given.map(([name, value]) => `${name}=${String(value)}`)].join(' ')
}
