import type { Clock, Timer } from '../../env/time/clock.ts'

/** Runs a coordinator's periodic tasks. */
export class PeriodicTasks {
  readonly #timers = new Set<Timer>()
  private readonly clock: Clock

  /** @param clock the logical clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  /**
   * Runs a task at an interval. A run is skipped if the previous one is still in progress.
   *
   * @param task must not reject
   * @param isIdle tests whether the task would do nothing
   */
  every(intervalMs: number, task: () => Promise<void>, isIdle: () => boolean): void {
    let isBusy = false
    const arm = (): void => {
      const run = (): void => {
        this.#timers.delete(timer)
        arm()
        if (isBusy) return
        isBusy = true
        void task().finally(() => {
          isBusy = false
        })
      }
      const timer = this.clock.after(intervalMs, run, () => !isBusy && isIdle())
      this.#timers.add(timer)
    }
    arm()
  }

  close(): void {
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }
}
