import type { Logger } from '../env/logger.ts'
import type { Clock } from '../env/time/clock.ts'

/**
 * Time in ms after which a stopping node no longer waits for peers and clients. It leaves time to flush the logs
 * within the 10 s after which Docker kills a process.
 */
const SHUTDOWN_DEADLINE_MS = 7000
/** Time in ms that a step gets after the deadline, so that responsive peers still receive its last messages. */
const MIN_WAIT_MS = 100

/** Stops a node's components in the reverse order of their start. */
export class ShutdownHooks {
  readonly #hooks: (() => void | Promise<void>)[] = []
  #closing: Promise<void> | undefined
  #deadlineMs = Number.POSITIVE_INFINITY
  private readonly logger: Logger
  private readonly clock: Clock

  constructor(logger: Logger, clock: Clock) {
    this.logger = logger
    this.clock = clock
  }

  add(hook: () => void | Promise<void>): void {
    this.#hooks.push(hook)
  }

  /** Shortens the timeout of a wait for peers or clients to the shared deadline. Disk writes have no timeout. */
  limitWait(timeoutMs: number): number {
    const remainingMs = Math.ceil(this.#deadlineMs - this.clock.monotonicMs())
    return Math.min(timeoutMs, Math.max(MIN_WAIT_MS, remainingMs))
  }

  /** Runs every hook once, even if some fail. */
  run(): Promise<void> {
    this.#closing ??= this.#run()
    return this.#closing
  }

  async #run(): Promise<void> {
    this.#deadlineMs = this.clock.monotonicMs() + SHUTDOWN_DEADLINE_MS
    for (const hook of this.#hooks.splice(0).reverse()) {
      try {
        await hook()
      } catch (error) {
        this.logger.error({ err: error }, 'Error while shutting down a node component')
      }
    }
  }
}
