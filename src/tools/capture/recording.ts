import { type Clock, pause, preciseNow, type Timer } from '../../env/time/clock.ts'
import { monotonicMs } from '../../env/time/machine-time.ts'
import type { FrameListener } from '../../network/frame-listener.ts'
import { Capture } from './capture.ts'

/**
 * Recording stops after this long without an open console. Browsers run the timers of a hidden tab
 * only once a minute, so it must be longer than that.
 */
export const IDLE_MS = 75_000
/** The number of latest exchanges that include routine ones: about 80 s of 20 idle consumers. */
const MAX_RECENT = 3000

/** A broker or controller whose traffic can be captured. */
export interface CaptureSource {
  readonly nodeId: number
  /** @param listener creates a listener now and after each broker restart; undefined stops capturing */
  setFrameListener(listener: (() => FrameListener) | undefined): void
}

/** Records traffic between brokers and clients while the console is being viewed. */
export class Recording {
  readonly capture: Capture
  /** Throttles responses to long polls. */
  readonly pace: Pacer
  readonly closeListeners = new Set<() => void>()
  #isOn = false
  #isPermanent = false
  #idle: Timer | undefined
  private readonly brokers: () => readonly CaptureSource[]
  readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(brokers: () => readonly CaptureSource[], clock: Clock) {
    this.brokers = brokers
    this.clock = clock
    this.capture = new Capture({ clock, nowMs: preciseNow(), limits: { maxRecent: MAX_RECENT } })
    this.pace = new Pacer(clock)
  }

  /** Starts recording, or resets the idle timeout. Has no effect after {@link begin}. */
  keepAlive(): void {
    if (this.#isPermanent) return
    this.#start()
    this.#idle = this.clock.after(IDLE_MS, () => this.#stop())
  }

  /** Records until {@link close} is called. */
  begin(): void {
    this.#isPermanent = true
    this.#start()
  }

  /** Adds a broker to a recording in progress. */
  include(broker: CaptureSource): void {
    if (this.#isOn) broker.setFrameListener(() => this.capture.listener(broker.nodeId))
  }

  /** Stops recording and resolves pending long polls. */
  close(): void {
    this.#stop()
    this.capture.close()
    for (const listener of this.closeListeners) listener()
  }

  #start(): void {
    this.#idle?.cancel()
    if (this.#isOn) return
    this.#isOn = true
    this.capture.markResumed()
    for (const broker of this.brokers()) this.include(broker)
  }

  #stop(): void {
    this.#idle?.cancel()
    this.#isOn = false
    for (const broker of this.brokers()) broker.setFrameListener(undefined)
    this.capture.markStopped()
  }
}

/** Idle time in ms per ms of work. */
const IDLE_RATIO = 100
/** Caps the idle time, because a user is watching. */
const MAX_IDLE_MS = 1000

/** Limits low-priority work to a small share of the time, regardless of demand. */
export class Pacer {
  #idleUntilMs = 0
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  /** Runs the work after the current idle period, but waits at most `maxWaitMs`. */
  async run<T>(work: () => T, maxWaitMs: number): Promise<T> {
    const idleMs = Math.min(this.#idleUntilMs - monotonicMs(), maxWaitMs)
    if (idleMs > 0) await pause(this.clock, idleMs)
    const startMs = monotonicMs()
    const result = work()
    const endMs = monotonicMs()
    this.#idleUntilMs = endMs + Math.min(IDLE_RATIO * (endMs - startMs), MAX_IDLE_MS)
    return result
  }
}
