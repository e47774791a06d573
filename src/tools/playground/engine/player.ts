import type { Timeline } from '../../../env/browser/time/timeline.ts'
import { wallClockMs } from '../../../env/time/machine-time.ts'
import type { Caption, Publish, Speed } from '../messages.ts'
import type { RequestEvent, RequestFeed } from './request-feed.ts'

/** `rate` is virtual time per real time. The clock stops for `holdMs` at each request that is not routine. */
const SPEEDS: Readonly<Record<Speed, { readonly rate: number; readonly holdMs: number }>> = {
  slow: { rate: 0.25, holdMs: 2000 },
  narrated: { rate: 1, holdMs: 550 },
  real: { rate: 1, holdMs: 0 },
  fast: { rate: 20, holdMs: 0 },
}
/** After this many requests of one API, the holds shrink so that they add up to the same time again. */
const FULL_HOLDS = 4
/** Outside a lab step, the count of holds restarts after this much virtual time. */
const BURST_MS = 1000
/** A step accepts a routine request if no other arrives within this virtual time. */
const MAX_STEP_MS = 3000
/** Virtual time before a caption whose requests are still drawn: one round trip. */
const TRAIL_MS = 2
/** Interval of the clock's display, in ms of real time. */
const REPORT_MS = 100

/** The time controls: decides how fast the timeline runs, and at which requests it stops. */
export class Player {
  #feed: Pick<RequestFeed, 'take'> | undefined
  /** `idle` is the pause between two lab steps. */
  #mode: 'playing' | 'paused' | 'stepping' | 'idle' = 'playing'
  #speed = SPEEDS.narrated
  #isHidden = false
  #isWoken = false
  #caption: Caption | undefined
  /** Requests that occurred together with the last step's request, for the next steps. */
  #backlog: RequestEvent[] = []
  readonly #holdsByApi = new Map<string, number>()
  #burstEndMs = 0
  #stepEndMs = 0
  #arrowsSinceMs = 0
  #labStepStartMs = 0
  #startMs = 0
  #reportedMs = 0
  #onReport = (): void => {}
  private readonly timeline: Timeline
  private readonly publish: Publish

  constructor(timeline: Timeline, publish: Publish) {
    this.timeline = timeline
    this.publish = publish
  }

  /** Takes control of the timeline, which runs at full speed until then. */
  start(feed: Pick<RequestFeed, 'take'>, onReport: () => void): void {
    feed.take()
    this.#feed = feed
    this.#onReport = onReport
    this.#startMs = this.#nowMs
    this.#arrowsSinceMs = wallClockMs() - TRAIL_MS
    this.timeline.onSettled = () => this.#observe(feed.take())
    this.#apply()
  }

  play(): void {
    this.#isWoken = false
    this.#backlog = []
    this.#apply('playing')
  }

  pause(): void {
    this.#apply('paused')
  }

  step(): void {
    this.#stepEndMs = this.#nowMs + MAX_STEP_MS
    this.#apply('stepping')
  }

  wake(): void {
    if (this.#mode !== 'idle') return
    this.play()
    this.#isWoken = true
  }

  /** Stops a clock that runs only because of {@link wake}. */
  rest(): void {
    if (this.#isWoken && this.#mode === 'playing') this.#apply('idle')
  }

  setSpeed(speed: Speed): void {
    this.#speed = SPEEDS[speed]
    this.#apply()
  }

  setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden
    this.#apply()
  }

  startLabStep(byRequest: boolean): void {
    this.#holdsByApi.clear()
    this.#burstEndMs = Number.POSITIVE_INFINITY
    this.#backlog = []
    this.#caption = undefined
    this.#labStepStartMs = wallClockMs()
    if (byRequest) this.step()
    else this.play()
  }

  endLabStep(): void {
    this.#burstEndMs = 0
    this.#arrowsSinceMs = this.#labStepStartMs
    this.#apply('idle')
  }

  get #nowMs(): number {
    return this.timeline.clock.now()
  }

  #observe(events: readonly RequestEvent[]): void {
    const notable = events.filter(({ isRoutine }) => !isRoutine)
    if (this.#mode === 'stepping') this.#stopAt(this.#nowMs < this.#stepEndMs ? notable : events)
    else if (this.#mode !== 'playing') return
    else if (notable.length > 0) this.#holdAt(notable.at(-1)!)
    else if (this.#nowMs - this.#reportedMs >= REPORT_MS * this.#speed.rate) this.#report()
  }

  #stopAt(events: readonly RequestEvent[]): void {
    this.#backlog.push(...events)
    const next = this.#backlog.shift()
    // A cluster whose nodes are all stopped has no requests.
    if (next === undefined && this.#nowMs < this.#stepEndMs + MAX_STEP_MS) return
    this.#caption = next?.caption
    this.#arrowsSinceMs = wallClockMs() - TRAIL_MS
    this.pause()
  }

  #holdAt({ caption }: RequestEvent): void {
    if (this.#nowMs >= this.#burstEndMs) {
      this.#holdsByApi.clear()
      this.#burstEndMs = this.#nowMs + BURST_MS
    }
    const count = (this.#holdsByApi.get(caption.api) ?? 0) + 1
    this.#holdsByApi.set(caption.api, count)
    this.#caption = caption
    const holdMs = this.#speed.holdMs * Math.min(1, (FULL_HOLDS / count) ** 2)
    if (holdMs < REPORT_MS / 2) return
    this.timeline.hold(holdMs)
    this.#arrowsSinceMs = wallClockMs() - TRAIL_MS
    this.#report()
  }

  #apply(mode = this.#mode): void {
    this.#mode = mode
    if (this.#feed === undefined) return
    const rate = mode === 'playing' && !this.#isHidden ? this.#speed.rate : 0
    this.timeline.setRate(mode === 'stepping' ? Number.POSITIVE_INFINITY : rate)
    this.#report()
  }

  #report(): void {
    this.#reportedMs = this.#nowMs
    this.#onReport()
    const elapsedMs = this.#nowMs - this.#startMs
    this.publish({
      time: {
        isPaused: this.#mode !== 'playing',
        elapsedMs,
        caption: this.#caption,
        arrowsSinceMs: this.#arrowsSinceMs,
      },
    })
  }
}
