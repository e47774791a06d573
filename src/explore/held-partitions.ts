import type { HandlerResponse } from '../network/handler.js'
import type { Exchange, Proceed } from '../network/interceptor.js'
import type { Running } from '../observe/running-server.js'
import type { ControlledFetch } from '../runtime/faults/fetch-controls.js'
import type { Hold } from './plan.js'
import type { Traffic } from './traffic.js'
import type { TrialClock } from './trial-clock.js'

/** Maximum duration of a hold, in ms. */
export const MAX_HOLD_MS = 4000
/** Time that the service gets for the records of other partitions, in ms. */
const HEAD_START_MS = 1500
const POLL_MS = 20

type Selector = (topic: string, partition: number) => boolean

/** Withholds the records of some partitions from the service. */
export class HeldPartitions {
  readonly #selectors = new Set<Selector>()
  readonly #fetches = new Set<ControlledFetch>()

  constructor(
    private readonly traffic: Traffic,
    private readonly clock: TrialClock,
  ) {}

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
      for (const control of this.#fetches) control.respond()
    }
  }

  /** Withholds partitions until others have overtaken them. It fires when the service misses a record. */
  async run(hold: Hold, running: () => Running): Promise<void> {
    const { clock, traffic } = this
    const selects: Selector = (topic, partition) =>
      topic === hold.topic && partition === (hold.partition ?? partition)
    const release = this.withhold(selects)
    const isMissing = (): boolean =>
      [...(traffic.positions.get(hold.topic) ?? [])].some(
        ([partition, offset]) =>
          selects(hold.topic, partition) &&
          (running().log(hold.topic, partition)?.highWatermark ?? 0) > offset,
      )
    while (!clock.isOver && !isMissing()) await clock.wait(POLL_MS)
    if (clock.isOver) return
    clock.fire(hold)
    const startMs = clock.nowMs()
    const endMs = (): number => {
      const lastMs = traffic.steps.findLast(({ api }) => api === 'Fetch')?.atMs ?? Infinity
      return Math.min(startMs + MAX_HOLD_MS, Math.max(startMs, lastMs) + HEAD_START_MS)
    }
    while (!clock.isOver && clock.nowMs() < endMs()) await clock.wait(POLL_MS)
    release()
  }
}
