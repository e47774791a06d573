import type { Machine } from './machine.ts'

export type Crash = 'kill' | 'power failure'

/**
 * Limits crashes to the combinations in which Kafka guarantees that no committed record is lost.
 *
 * A kill loses no writes, so any number of brokers may be killed. A power failure loses unflushed writes.
 * The controller cannot distinguish the two, so with `min.insync.replicas=2` a power failure must not
 * overlap with a crash of another broker (KIP-966). Controllers flush before they respond.
 */
export class CrashBudget {
  /** The worst crash of each broker since it was last in sync. */
  readonly #recovering = new Map<Machine, Crash>()
  #reserved: Machine | undefined
  private readonly isInSync: (machine: Machine) => boolean
  /** With `flush.messages=1` on every topic, all brokers may lose power at the same time. */
  private readonly flushesEveryAppend: boolean

  constructor(isInSync: (machine: Machine) => boolean, flushesEveryAppend: boolean) {
    this.isInSync = isInSync
    this.flushesEveryAppend = flushesEveryAppend
  }

  allows(machine: Machine, crash: Crash): boolean {
    if (!machine.hasBroker) return true
    // After a kill, recovery accepts a batch whose flush had not completed.
    if (this.flushesEveryAppend) return crash === 'power failure'
    for (const other of this.#recovering.keys()) {
      if (other !== this.#reserved && other.isUp && this.isInSync(other))
        this.#recovering.delete(other)
    }
    const others = [...this.#recovering].filter(([other]) => other !== machine)
    return others.every(([, earlier]) => earlier === 'kill' && crash === 'kill')
  }

  /**
   * Lets a broker lose any data until the returned function is called. The caller has checked that
   * {@link allows} permits a power failure.
   */
  reserve(machine: Machine): () => void {
    this.#reserved = machine
    this.#recovering.set(machine, 'power failure')
    return () => {
      this.#reserved = undefined
    }
  }

  /** Crashes a machine. The caller has checked {@link allows}. */
  crash(machine: Machine, crash: Crash): void {
    if (machine.hasBroker && this.#recovering.get(machine) !== 'power failure') {
      this.#recovering.set(machine, crash)
    }
    if (crash === 'kill') machine.kill()
    else machine.crash()
  }
}
