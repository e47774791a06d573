import type { Clock } from '../../../env/time/clock.ts'

/** The Java consumer's default `heartbeat.interval.ms`. */
const HEARTBEAT_MS = 3000

/** Schedules the members of a group, so that a lab can skip waits and stop a rebalance halfway. */
export class MemberPacer {
  readonly #idle = new Set<() => void>()
  #held: (() => void)[] | undefined
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  /** The number of members that are idle or held. */
  get waiting(): number {
    return this.#idle.size + this.held
  }

  get held(): number {
    return this.#held?.length ?? 0
  }

  /** Resolves when a member's next heartbeat is due, or on {@link wake}. */
  idle(intervalMs = HEARTBEAT_MS): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel()
        this.#idle.delete(wake)
        resolve()
      }
      const timer = this.clock.after(intervalMs, wake)
      this.#idle.add(wake)
    })
  }

  wake(): void {
    for (const wake of this.#idle) wake()
  }

  /** Called between revocation and assignment. After {@link hold}, it waits for {@link release}. */
  halfway(): Promise<void> {
    return new Promise((resolve) => (this.#held ? this.#held.push(resolve) : resolve()))
  }

  hold(): void {
    this.#held = []
  }

  release(): void {
    for (const resume of this.#held ?? []) resume()
    this.#held = undefined
  }
}
