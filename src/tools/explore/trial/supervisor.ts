import type { ProcessTree } from '../../../env/process/process-tree.ts'
import type { TrialClock } from './trial-clock.ts'

/** Delay before a restart, in ms. It doubles while the service keeps exiting by itself. */
const FIRST_BACKOFF_MS = 50
const MAX_BACKOFF_MS = 1000

export const describeExit = (status: number | string): string =>
  typeof status === 'number' ? `exit code ${status}` : status

/** The end of an instance. */
export interface ServiceStop {
  readonly atMs: number
  /** The exit code or signal if it exited by itself. */
  readonly status: number | string | undefined
}

/** Runs the service, and restarts it whenever it exits. */
export class Supervisor {
  readonly stops: ServiceStop[] = []
  /** Describes the exit of an instance while two were running. */
  overlapExit: string | undefined
  #current: ProcessTree | undefined
  #second: ProcessTree | undefined
  /** The instances that were signalled, and the end of their grace periods. */
  readonly #stopping = new Map<ProcessTree, Promise<unknown>>()
  private readonly launch: () => ProcessTree
  private readonly clock: TrialClock

  constructor(launch: () => ProcessTree, clock: TrialClock) {
    this.launch = launch
    this.clock = clock
  }

  /**
   * Resolves when the trial has ended and the service is dead.
   * @param beforeRestart called when all processes of the service are dead
   */
  async run(beforeRestart: () => Promise<void>): Promise<void> {
    const { clock } = this
    for (let exits = 0; !clock.isOver;) {
      const instance = this.#second ?? this.launch()
      this.#current = instance
      this.#second = undefined
      const status = await instance.exited
      await this.#stopping.get(instance)
      await instance.kill()
      if (clock.isOver) return
      const isOwn = !this.#stopping.has(instance)
      if (isOwn) this.stops.push({ atMs: clock.nowMs(), status })
      if (this.#second !== undefined) continue
      const event = status === 'SIGKILL' && !isOwn ? 'killed' : `exited (${describeExit(status)})`
      clock.note(`service ${event}; restarting it`, 'restart')
      if (isOwn) await clock.wait(Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** exits++))
      await beforeRestart()
    }
  }

  /** Kills all instances. The service restarts unless the trial has ended. */
  async kill(): Promise<void> {
    await Promise.all(
      [this.#current, this.#second].map((each) => each && this.#stop(each, each.kill())),
    )
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. */
  terminate(graceMs: number, instance = this.#current!): Promise<void> {
    return this.#stop(instance, Promise.race([instance.terminate(), this.clock.wait(graceMs)]))
  }

  startSecond(): void {
    if (this.clock.isOver) return
    this.#second = this.launch()
    for (const [name, each] of Object.entries({ first: this.#current!, second: this.#second })) {
      void each.exited.then((status) => {
        this.overlapExit ??= `the ${name} instance exited (${describeExit(status)}) while two were running; they may share a port or a file`
      })
    }
  }

  /** Stops one of two instances, without a restart. */
  async retire(which: 'first' | 'second', graceMs: number): Promise<void> {
    this.clock.note(`SIGTERM to the ${which} instance`)
    await this.terminate(graceMs, which === 'first' ? this.#current : this.#second)
    if (which === 'second') this.#second = undefined
  }

  async #stop(instance: ProcessTree, grace: Promise<unknown>): Promise<void> {
    this.stops.push({ atMs: this.clock.nowMs(), status: undefined })
    this.#stopping.set(instance, grace)
    await grace
    await instance.kill()
  }
}
