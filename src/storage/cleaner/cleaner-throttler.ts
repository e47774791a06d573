import type { Disk } from '../../env/disk/disk.ts'
import type { Clock } from '../../env/time/clock.ts'
import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { CleanerConfig } from './cleaner-config.ts'

/** Interval in ms at which the I/O rate is checked. */
const THROTTLE_CHECK_MS = 300

/** A cleaning stopped without an error, because the log changed or the cleaner is shutting down. */
export class CleaningAborted extends Error {
  constructor() {
    super('the cleaning was aborted')
    this.name = 'CleaningAborted'
  }
}

/** Yields to the event loop during a cleaning, and enforces `log.cleaner.io.max.bytes.per.second`. */
export class CleanerThrottler {
  #periodStartMs: number
  #periodBytes = 0
  #isStopped = false
  #endWait: (() => void) | undefined
  private readonly disk: Disk
  private readonly clock: Clock
  private readonly config: () => CleanerConfig

  constructor(disk: Disk, clock: Clock, config: () => CleanerConfig) {
    this.disk = disk
    this.clock = clock
    this.config = config
    this.#periodStartMs = clock.monotonicMs()
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Aborts the current cleaning when it next yields. */
  stop(): void {
    this.#isStopped = true
    this.#endWait?.()
  }

  /**
   * Accounts for I/O, waits if the rate is too high, and yields to the event loop.
   *
   * @throws CleaningAborted if the cleaner has been stopped
   */
  async afterBytes(bytes: number): Promise<void> {
    this.#periodBytes += bytes
    const elapsedMs = this.clock.monotonicMs() - this.#periodStartMs
    if (elapsedMs >= THROTTLE_CHECK_MS) {
      const dueMs = (this.#periodBytes * 1000) / this.config().maxIoBytesPerSecond
      this.#periodBytes = 0
      if (dueMs > elapsedMs) {
        await this.#wait(Math.ceil(dueMs - elapsedMs))
      }
      this.#periodStartMs = this.clock.monotonicMs()
    }
    await yieldToEventLoop(this.disk)
    if (this.#isStopped) throw new CleaningAborted()
  }

  #wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.after(delayMs, resolve)
      this.#endWait = () => {
        timer.cancel()
        resolve()
      }
    })
  }
}
