import { pause, systemClock } from '../../../env/time/clock.ts'
import type { Settings, Step } from '../../labs/lab.ts'
import type { Stage } from '../../labs/stage.ts'
import type { LabState, Publish } from '../messages.ts'
import { describeError } from './describe-error.ts'
import type { Player } from './player.ts'

/** Time for the requests in flight to arrive before the clock stops. */
const SETTLE_MS = 10

/** Runs a lab's steps on request. The clock stops between them, so the diagram keeps showing each result. */
export class LabRun {
  #state: LabState
  /** The number of steps and edited requests in flight. */
  #running = 0
  private readonly stage: Stage
  private readonly steps: readonly Step[]
  private readonly player: Player
  private readonly publish: Publish

  constructor(
    stage: Stage,
    steps: readonly Step[],
    settings: Settings,
    player: Player,
    publish: Publish,
  ) {
    this.stage = stage
    this.steps = steps
    this.player = player
    this.publish = publish
    const outlines = steps.map(({ run: _, ...outline }) => outline)
    this.#state = {
      settings,
      overrides: stage.readOverrides(),
      steps: outlines,
      results: [],
      status: 'ready',
    }
    player.endLabStep()
    publish({ lab: this.#state })
  }

  /** @param byRequest pauses at the step's first request */
  async runStep(byRequest: boolean): Promise<void> {
    const { status, results } = this.#state
    if (status !== 'ready') return
    this.#update({ status: 'running' })
    await this.withClock(async () => {
      try {
        const findings = await this.steps[results.length]!.run()
        await pause(systemClock, SETTLE_MS)
        const holds = findings.every((each) => !('claim' in each) || each.holds)
        const next = results.length + 1 < this.steps.length ? 'ready' : 'passed'
        this.#update({ results: [...results, findings], status: holds ? next : 'failed' })
      } catch (error) {
        this.#update({ status: 'failed', error: describeError(error) })
      }
    }, byRequest)
  }

  /** Runs the clock until the work is complete. */
  async withClock<T>(work: () => Promise<T>, byRequest = false): Promise<T> {
    this.#running++
    this.player.startLabStep(byRequest)
    try {
      return await work()
    } finally {
      if (--this.#running === 0) this.player.endLabStep()
    }
  }

  #update(change: Partial<LabState>): void {
    this.#state = { ...this.#state, ...change, overrides: this.stage.readOverrides() }
    this.publish({ lab: this.#state })
  }
}
