// One handler per disturbance that starts at a request. Each owns its state.
import { CLOSE_CONNECTION, type HandlerResponse } from '../network/handler.js'
import type { Exchange } from '../network/interceptor.js'
import type { HeldPartitions } from './held-partitions.js'
import type { Members } from './members.js'
import { errorOf, isCommit, type RequestDisturbance } from './plan.js'
import type { Step, Traffic } from './traffic.js'
import type { TrialClock } from './trial-clock.js'

/** Slightly more than the default heartbeat interval of all common clients, in ms. */
export const HEARTBEAT_WAIT_MS = 3200
/** Time that a client gets to react to one response before it receives the next, in ms. */
const REACTION_MS = 100
/** Delay of a single error, in ms, so that a client has sent further requests by then. */
const PIPELINE_MS = 250

type Response = HandlerResponse<unknown>

/** A step in flight. */
export interface Call {
  readonly exchange: Exchange
  readonly step: Step
  /** Passes the request to the broker, unless its client is disconnected. */
  readonly apply: () => Promise<Response>
}

export interface DisturbanceContext {
  readonly clock: Pick<TrialClock, 'wait'>
  readonly traffic: Pick<Traffic, 'numberOf'>
  readonly members: Pick<Members, 'rebalance' | 'evictAll'>
  readonly held: Pick<HeldPartitions, 'withhold'>
  /** Kills the service. Requests that it has already sent are lost. */
  kill(): Promise<Response>
  refuse(call: Call, error: ReturnType<typeof errorOf>): Response
  startOutage(ms: number): void
  /** Calls `onInterrupt` of the disturbances that have fired. */
  interrupt(): void
  /** Routes all steps to `handle` until `end` resolves. No other disturbance fires in that time. */
  divertUntil(end: Promise<unknown>, handle: (call: Call) => Promise<Response>): void
  /** Fires the next disturbance if it is due at this step, and otherwise applies the step. */
  next(call: Call): Promise<Response>
}

export interface DisturbanceHandler {
  /** Called before each Produce step while this disturbance is the next to fire. */
  beforeProduce?(): Promise<void>
  fire(call: Call): Promise<Response>
  /** Called after firing, when the broker has accepted a commit. */
  onCommit?(): void
  /** Called after firing. The heartbeat waits for the result. */
  onHeartbeat?(): Promise<void>
  /** Called after firing, when the service is killed, rejoins or receives an injected error. */
  onInterrupt?(): void
}

type Factory = (disturbance: RequestDisturbance, context: DisturbanceContext) => DisturbanceHandler

/** Holds all requests of the step's API for `ms` or until a commit overtakes them, and then kills. */
const killBefore: Factory = ({ api, ms }, { clock, divertUntil, kill }) => {
  const commit = signal()
  return {
    onCommit: commit.resolve,
    async fire() {
      if (ms === 0) return kill()
      const over = Promise.race([commit.promise, clock.wait(ms)])
      const stalled = over.then(() => CLOSE_CONNECTION)
      divertUntil(over, (each) => (each.step.api === api ? stalled : each.apply()))
      await over
      return kill()
    },
  }
}

const killAfter: Factory = ({ api, topic, nth }, { clock, traffic, divertUntil, kill }) => {
  let hasDelayed = false
  return {
    // Delay one write before a crash at a commit, so that their race always ends the same way.
    async beforeProduce() {
      if (api !== 'OffsetCommit' || hasDelayed || traffic.numberOf(api, topic) + 1 < nth) return
      hasDelayed = true
      await clock.wait(2 * PIPELINE_MS)
    },
    fire(call) {
      // Requests that arrive in the meantime are lost with the service.
      const killed = call.apply().then(kill)
      divertUntil(killed, (each) => killed.then(each.apply))
      return killed
    },
  }
}

const killDuring: Factory = ({ ms }, { clock, kill }) => ({
  fire(call) {
    void clock.wait(ms).then(kill)
    return call.apply()
  },
})

/**
 * Withholds the remaining records until the service is interrupted. The test then has to wait for the
 * recovery, even if the service usually does all its work before its first commit.
 */
const split: Factory = ({ topic, ms }, { clock, held, next }) => {
  let release: () => void
  return {
    onInterrupt: () => release(),
    fire(call) {
      release = held.withhold((each) => topic === '' || each === topic)
      void clock.wait(ms).then(release)
      return next(call)
    },
  }
}

const loseResponse: Factory = () => ({ fire: (call) => call.apply().then(() => CLOSE_CONNECTION) })

const error: Factory = (disturbance, { clock, divertUntil, interrupt, refuse }) => ({
  async fire(call) {
    const { api, ms } = disturbance
    const fail = async (each: Call) => refuse(each, errorOf(disturbance))
    // Clients need not repeat a failed commit, which is harmless, but a test may wait for the last one.
    if (api === 'OffsetCommit') await call.apply()
    interrupt()
    if (ms === 0) await clock.wait(PIPELINE_MS)
    else divertUntil(clock.wait(ms), (each) => (each.step.api === api ? fail(each) : each.apply()))
    return fail(call)
  },
})

const errorAfter: Factory = (disturbance, { refuse }) => ({
  fire: (call) => call.apply().then(() => refuse(call, errorOf(disturbance))),
})

const outage: Factory = ({ ms }, { startOutage }) => ({
  async fire() {
    startOutage(ms)
    return CLOSE_CONNECTION
  },
})

/**
 * Aligns a step with the heartbeat that reports a rebalance or eviction. A short test would otherwise
 * end first. Fetched records arrive just before it, and a write completes just after it.
 */
const rebalance: Factory = ({ kind, api }, { clock, members }) => {
  const heartbeat = signal()
  let isWaiting = false
  return {
    async onHeartbeat() {
      if (!isWaiting) return
      heartbeat.resolve()
      await clock.wait(api === 'Fetch' ? REACTION_MS : 0)
    },
    async fire({ apply }) {
      await (kind === 'evict' ? members.evictAll() : members.rebalance())
      if (isCommit(api)) return apply()
      isWaiting = true
      await Promise.race([heartbeat.promise, clock.wait(HEARTBEAT_WAIT_MS)])
      isWaiting = false
      if (api !== 'Fetch') await clock.wait(REACTION_MS)
      return apply()
    },
  }
}

const pause: Factory = ({ ms }, { clock, divertUntil }) => ({
  fire(call) {
    const paused = clock.wait(ms)
    divertUntil(paused, (each) => paused.then(each.apply))
    return paused.then(call.apply)
  },
})

const FACTORIES: Record<RequestDisturbance['kind'], Factory> = {
  'kill-before': killBefore,
  'kill-after': killAfter,
  'kill-during': killDuring,
  split,
  'lose-response': loseResponse,
  error,
  'error-after': errorAfter,
  outage,
  rebalance,
  evict: rebalance,
  pause,
}

export const createHandler: Factory = (disturbance, context) =>
  FACTORIES[disturbance.kind](disturbance, context)

function signal(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let resolve!: () => void
  const promise = new Promise<void>((settle) => {
    resolve = settle
  })
  return { promise, resolve }
}
