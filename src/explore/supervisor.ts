import type { ProcessTree } from '../env/process/process-tree.js'
import type { TrialClock } from './trial-clock.js'

/** Delay before a restart, in ms. It doubles while the service keeps exiting by itself. */
const FIRST_BACKOFF_MS = 50
const MAX_BACKOFF_MS = 1000

export const describeExit = (status: number | string): string =>
  typeof status === 'number' ? `exit code ${status}` : status

/** Runs the service, and restarts it whenever it exits. */
export class Supervisor {
  /** The number of times that the service exited by itself. */
  exits = 0
  /** Resolves when the trial has ended and the service is dead. */
  readonly done: Promise<void>
  #current: ProcessTree | undefined
  #isKilled = false

  /** @param beforeRestart called when all processes of the service are dead */
  constructor(
    private readonly launch: () => ProcessTree,
    private readonly clock: TrialClock,
    private readonly beforeRestart: () => Promise<void>,
  ) {
    this.done = this.#supervise()
  }

  /** Kills the service. It restarts unless the trial has ended. */
  async kill(): Promise<void> {
    this.#isKilled = true
    await this.#current?.kill()
  }

  async #supervise(): Promise<void> {
    const { clock } = this
    while (!clock.isOver) {
      this.#isKilled = false
      this.#current = this.launch()
      const status = await this.#current.exited
      await this.#current.kill()
      if (clock.isOver) return
      if (this.#isKilled) clock.note('service killed; restarting it')
      else {
        clock.note(`service exited (${describeExit(status)}); restarting it`)
        await clock.wait(Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** this.exits++))
      }
      await this.beforeRestart()
    }
  }
}
