// One handler per disturbance that starts at a request. Each owns its state.
import { CLOSE_CONNECTION } from '../../../network/handler.ts'
import { errorOf, isCommit, isSetup, type RequestDisturbance } from '../planning/plan.ts'
import { killAtCommit } from './auto-commit.ts'
import { secondInstance, sigterm } from './deployment.ts'
import { type Call, type Factory, signal } from './disturbance.ts'

/** Slightly more than the default heartbeat interval of all common clients, in ms. */
export const HEARTBEAT_WAIT_MS = 3200
/** Time that a client gets to react to one response before it receives the next, in ms. */
const REACTION_MS = 100
/** Delay of a single error, in ms, so that a client has sent further requests by then. */
const PIPELINE_MS = 250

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
    void clock.during(clock.wait(ms).then(kill))
    return call.apply()
  },
})

/**
 * Withholds the remaining records until the service is interrupted. The test then has to wait for the
 * recovery, even if the service usually does all its work before its first commit.
 */
const split: Factory = ({ topic, ms }, { clock, held, next }) => {
  const interrupted = signal()
  return {
    onInterrupt: interrupted.resolve,
    fire(call) {
      const release = held.withhold((each) => topic === '' || each === topic)
      void clock.during(Promise.race([interrupted.promise, clock.wait(ms)]).then(release))
      return next(call)
    },
  }
}

const loseResponse: Factory = () => ({ fire: (call) => call.apply().then(() => CLOSE_CONNECTION) })

const error: Factory = (disturbance, { clock, divertUntil, interrupt }) => ({
  async fire(call) {
    const { api, ms } = disturbance
    const fail = (each: Call) => each.refuse(errorOf(disturbance))
    // Clients need not repeat a failed commit, which is harmless, but a test may wait for the last one.
    if (api === 'OffsetCommit') await call.apply()
    if (!isSetup(api)) interrupt()
    if (ms === 0) await clock.wait(PIPELINE_MS)
    else divertUntil(clock.wait(ms), (each) => (each.step.api === api ? fail(each) : each.apply()))
    return fail(call)
  },
})

const errorAfter: Factory = (disturbance) => ({
  fire: (call) => call.apply().then(() => call.refuse(errorOf(disturbance))),
})

const outage: Factory = ({ ms }, { clock, startOutage }) => ({
  async fire() {
    startOutage(ms)
    void clock.during(clock.wait(ms))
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
      if (isCommit(api) || isSetup(api)) return apply()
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
    divertUntil(paused, (each) => (isSetup(each.step.api) ? each.apply() : paused.then(each.apply)))
    return paused.then(call.apply)
  },
})

const slow: Factory = ({ ms }, { clock }) => ({ fire: (call) => clock.wait(ms).then(call.apply) })

/** Holds all requests during the change, so that each client finds its metadata out of date. */
const changeBroker: Factory = ({ kind }, { leadership, divertUntil, interrupt, skip }) => ({
  fire(call) {
    const role = kind.endsWith('leader') ? 'leader' : 'coordinator'
    const change = kind.startsWith('stop') ? leadership!.stop(role) : leadership!.move(role)
    const changed = change.then(interrupt, (error: Error) => skip(error.message))
    const resume = async ({ exchange, apply }: Call) => {
      await changed
      return exchange.nodeId === leadership!.stoppedNode ? CLOSE_CONNECTION : apply()
    }
    divertUntil(changed, resume)
    return resume(call)
  },
})

const FACTORIES: Record<RequestDisturbance['kind'], Factory> = {
  'kill-before': killBefore,
  'kill-after': killAfter,
  'kill-during': killDuring,
  'kill-at-commit': killAtCommit,
  split,
  'lose-response': loseResponse,
  error,
  'error-after': errorAfter,
  outage,
  rebalance,
  evict: rebalance,
  pause,
  slow,
  sigterm,
  'second-instance': secondInstance,
  handover: secondInstance,
  'move-leader': changeBroker,
  'move-coordinator': changeBroker,
  'stop-leader': changeBroker,
  'stop-coordinator': changeBroker,
}

export const createHandler: Factory = (disturbance, context) =>
  FACTORIES[disturbance.kind](disturbance, context)
