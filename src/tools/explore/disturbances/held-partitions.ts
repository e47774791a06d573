import type { HandlerResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed } from '../../../network/interceptor.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { ControlledFetch } from '../../embedded/faults/fetch-controls.ts'
import type { Traffic } from '../evidence/traffic.ts'
import type { Hold } from '../planning/plan.ts'
import type { TrialClock } from '../trial/trial-clock.ts'

/** Maximum duration of a hold, in ms. */
export const MAX_HOLD_MS = 4000
/** Time that the service gets for the records of other partitions, in ms. */
const HEAD_START_MS = 1500

type Selector = (topic: string, partition: number) => boolean

/** Withholds the records of some partitions from the service. */
export class HeldPartitions {
  readonly #selectors = new Set<Selector>()
  readonly #fetches = new Set<ControlledFetch>()
  private readonly traffic: Traffic
  private readonly clock: TrialClock

  constructor(traffic: Traffic, clock: TrialClock) {
    this.traffic = traffic
    this.clock = clock
  }

  /** Runs a fetch without the held partitions. */
  async during({ context }: Exchange, proceed: Proceed): Promise<HandlerResponse<unknown>> {
    const control = context.fetchControl as ControlledFetch
    control.withheld.push((...place) => [...this.#selectors].some((selects) => selects(...place)))
    this.#fetches.add(control)
    try {
      return await proceed()
    } finally {
      this.#fetches.delete(control)
    }
  }

  /** @returns a function that releases the partitions */
  withhold(selects: Selector): () => void {
    this.#selectors.add(selects)
    return () => {
      if (!this.#selectors.delete(selects)) return
      this.clock.note('held records released')
      this.wake()
    }
  }

  /** Makes the waiting fetches read again. */
  wake(): void {
    for (const control of this.#fetches) control.respond()
  }

  /** Withholds partitions until others have overtaken them. It fires when a fetch misses a record. */
  hold(hold: Hold, running: () => LocalBrokers): void {
    const { clock, traffic } = this
    const selects: Selector = (topic, partition) =>
      topic === hold.topic && partition === (hold.partition ?? partition)
    const isOvertaken = (): boolean => {
      const lastMs = traffic.steps.findLast(({ api }) => api === 'Fetch')?.atMs ?? Infinity
      return clock.nowMs() >= Math.max(clock.fired.get(hold)!, lastMs) + HEAD_START_MS
    }
    const release = this.withhold((topic, partition) => {
      if (!selects(topic, partition)) return false
      const position = traffic.positions.get(topic)?.get(partition) ?? Infinity
      const isMissing = (running().log(topic, partition)?.highWatermark ?? 0) > position
      if (isMissing && !clock.fired.has(hold)) {
        clock.fire(hold)
        void clock.during(clock.until(isOvertaken, MAX_HOLD_MS)).then(release)
      }
      return true
    })
  }
}
