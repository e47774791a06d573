import type { Clock, Timer } from '../../env/time/clock.ts'

/** Changes within this interval are reported together. */
const COALESCE_MS = 50

/** Wakes long polls when the revision changes. Costs almost nothing while there are no waiters. */
export class ChangeNotifier {
  revision = 0
  readonly #waiters = new Set<() => void>()
  #timer: Timer | undefined
  private readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  /** @returns the new revision */
  add(): number {
    this.revision++
    if (this.#waiters.size > 0) this.#timer ??= this.clock.after(COALESCE_MS, () => this.#notify())
    return this.revision
  }

  /** Resolves when there is a change after `revision`, or after `maxWaitMs`. */
  after(revision: number, maxWaitMs: number): Promise<void> {
    if (this.revision > revision || maxWaitMs <= 0) return Promise.resolve()
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel()
        this.#waiters.delete(done)
        resolve()
      }
      const timer = this.clock.after(maxWaitMs, done)
      this.#waiters.add(done)
    })
  }

  /** Resolves all waiters. */
  close(): void {
    this.#timer?.cancel()
    this.#notify()
  }

  #notify(): void {
    this.#timer = undefined
    for (const done of [...this.#waiters]) done()
  }
}
