import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  type Peer,
  releaseResponse,
} from '../network/handler.js'
import type { Exchange, Proceed, RequestInterceptor } from '../network/interceptor.js'
import { ApiKey } from '../protocol/api-keys.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'
import type { InitProducerIdRequest } from '../protocol/schema/init-producer-id.js'
import type { ProduceRequest } from '../protocol/schema/produce.js'
import { FETCHES } from '../runtime/faults/request-matcher.js'
import type { HeldPartitions } from './held-partitions.js'
import { HEARTBEATS, Members } from './members.js'
import { limitRecords } from './partial-delivery.js'
import { errorOf, isCommit, type RequestDisturbance } from './plan.js'
import { RefusedBatches } from './refused-batches.js'
import type { StuckProducer } from './stuck-producer.js'
import { problemOf, type Step, type Traffic } from './traffic.js'
import type { TrialClock } from './trial-clock.js'

/** Slightly more than the default heartbeat interval of all common clients, in ms. */
export const HEARTBEAT_WAIT_MS = 3200
/** Time that a client gets to react to one response before it receives the next, in ms. */
const REACTION_MS = 100
/** Delay of a single error, in ms, so that a client has sent further requests by then. */
const PIPELINE_MS = 250

type Response = HandlerResponse<unknown>

export interface DisturberOptions {
  /** Fired one after the other. */
  readonly disturbances: readonly RequestDisturbance[]
  /** Whether a request comes from a client that may be disturbed. */
  readonly isTarget: (exchange: Exchange) => boolean
  readonly clock: TrialClock
  readonly traffic: Traffic
  readonly members: Members
  readonly held: HeldPartitions
  readonly stuck: StuckProducer
  readonly killService: () => Promise<void>
  /** Called for each step that the broker has accepted. */
  readonly onProgress: (step: Step) => void
}

/** A step in flight. */
interface Call {
  readonly exchange: Exchange
  readonly step: Step
  /** Has the broker handle the request, unless its connection has been cut off. */
  readonly apply: () => Promise<Response>
}

/**
 * Records the service's requests and disturbs them. It is independent of the broker's faults, which the
 * test may add or clear.
 */
export class Disturber implements RequestInterceptor {
  readonly isOrdering = true
  /** The time of the first request; undefined until then. */
  firstRequestMs: number | undefined
  readonly #pending: RequestDisturbance[]
  /** The open connections, and those of killed processes. */
  readonly #peers = new Set<Peer>()
  readonly #dead = new WeakSet<Peer>()
  readonly #refused: RefusedBatches
  #outageEndMs = 0
  /** Handles the steps while a disturbance lasts. */
  #ongoing: ((call: Call) => Promise<Response>) | undefined
  #overtaken: RequestDisturbance | undefined
  #releaseRest: (() => void) | undefined
  #onCommit: (() => void) | undefined
  #onHeartbeat: (() => Promise<void>) | undefined

  constructor(private readonly options: DisturberOptions) {
    this.#pending = [...options.disturbances]
    this.#refused = new RefusedBatches(options.clock.nowMs)
  }

  intercept(exchange: Exchange, proceed: Proceed): Response | Promise<Response> {
    if (!this.options.isTarget(exchange)) return proceed()
    return this.#handle(exchange, proceed).then((response) => {
      this.options.stuck.observe(exchange, response)
      return response
    })
  }

  async #handle(exchange: Exchange, proceed: Proceed): Promise<Response> {
    const { traffic, clock, held, members } = this.options
    const { peer, apiKey } = exchange.context
    if (this.#isCutOff(peer)) return CLOSE_CONNECTION
    this.firstRequestMs ??= clock.nowMs()
    if (!this.#peers.has(peer)) peer.closeListeners.add(() => this.#peers.delete(peer))
    this.#peers.add(peer)
    if (Members.concerns(exchange)) return this.#membership(exchange, proceed)
    if (apiKey === ApiKey.InitProducerId)
      members.addProducer(exchange.request as InitProducerIdRequest)
    const step = traffic.requested(exchange)
    if (step !== undefined) return this.#step(exchange, step, proceed)
    if (!FETCHES.has(apiKey)) return proceed()

    const fetched = this.#limited(exchange, await held.during(exchange, proceed))
    let response: Response = CLOSE_CONNECTION
    if (!this.#isCutOff(peer)) {
      const delivery = peer.hasEnded ? undefined : traffic.fetched(exchange, fetched)
      response = delivery ? await this.#step(exchange, delivery, () => fetched) : fetched
    }
    if (response !== fetched) releaseResponse(fetched)
    return response
  }

  /** Ends a Fetch response at the record at which the delivery is to be split. */
  #limited({ context }: Exchange, response: Response): Response {
    const { traffic } = this.options
    const [next] = this.#pending
    if (next?.kind !== 'split' || context.apiKey !== ApiKey.Fetch) return response
    const left = next.nth - traffic.numberOf('Fetch', next.topic)
    return limitRecords(response, next.topic, left, traffic)
  }

  #isCutOff(peer: Peer): boolean {
    return this.#dead.has(peer) || this.options.clock.nowMs() < this.#outageEndMs
  }

  async #membership(exchange: Exchange, proceed: Proceed): Promise<Response> {
    const { members } = this.options
    if (HEARTBEATS.has(exchange.context.apiKey)) await this.#onHeartbeat?.()
    else this.#releaseRest?.()
    if (this.#outageEndMs > 0) await members.evictReplaced(exchange)
    members.add(exchange)
    const response = await proceed()
    members.add(exchange, response)
    return response
  }

  async #step(exchange: Exchange, step: Step, proceed: Proceed): Promise<Response> {
    const { traffic, onProgress } = this.options
    const apply = async (): Promise<Response> => {
      if (this.#isCutOff(exchange.context.peer)) return CLOSE_CONNECTION
      if (
        step.api === 'Produce' &&
        this.#refused.isOvertakenBy(exchange.request as ProduceRequest)
      ) {
        return this.#refuse({ exchange }, 'NOT_LEADER_OR_FOLLOWER')
      }
      const response = await proceed()
      traffic.applied(step, response)
      if (step.problem === '') onProgress(step)
      if (step.problem === '' && isCommit(step.api)) this.#onCommit?.()
      return response
    }
    if (step.api === 'Produce') await this.#letCommitOvertake()
    const call = { exchange, step, apply }
    const due = this.#ongoing === undefined ? this.#takeDue(step) : undefined
    const response = await (due ? this.#disturb(due, call) : (this.#ongoing?.(call) ?? apply()))
    if (step.problem === undefined) step.problem = `not applied, ${problemOf(response)}`
    else if (step.problem === '' && problemOf(response) !== '') {
      step.problem = step.api === 'Fetch' ? problemOf(response) : `applied, ${problemOf(response)}`
    }
    return response
  }

  /** Delays one write before a crash at a commit, so that a race between the two always ends the same way. */
  async #letCommitOvertake(): Promise<void> {
    const { traffic, clock } = this.options
    const [next] = this.#pending
    if (next?.kind !== 'kill-after' || next.api !== 'OffsetCommit' || this.#overtaken === next)
      return
    if (traffic.numberOf(next.api, next.topic) + 1 < next.nth) return
    this.#overtaken = next
    await clock.wait(2 * PIPELINE_MS)
  }

  #takeDue({ api, numbers }: Step): RequestDisturbance | undefined {
    const [next] = this.#pending
    if (next?.api !== api || (numbers.get(next.topic)?.[1] ?? 0) < next.nth) return undefined
    this.options.traffic.restartNumbers()
    this.options.clock.fire(next)
    return this.#pending.shift()
  }

  async #disturb(disturbance: RequestDisturbance, call: Call): Promise<Response> {
    const { clock, members } = this.options
    const { kind, api, ms } = disturbance
    // Clients need not repeat a failed commit, which is harmless, but a test may wait for the last one.
    if (api === 'OffsetCommit' && kind === 'error') await call.apply()
    switch (kind) {
      case 'kill-before':
        if (ms > 0) await this.#stall(call, ms)
        return this.#kill()
      case 'kill-after': {
        // Requests that arrive in the meantime are lost with the service.
        const killed = call.apply().then(() => this.#kill())
        this.#until(killed, (each) => killed.then(each.apply))
        return killed
      }
      case 'kill-during':
        void clock.wait(ms).then(() => this.#kill())
        return call.apply()
      case 'split':
        return this.#split(disturbance, call)
      case 'lose-response':
        await call.apply()
        return CLOSE_CONNECTION
      case 'error':
        this.#releaseRest?.()
        if (ms === 0) await clock.wait(PIPELINE_MS)
        else {
          this.#until(clock.wait(ms), async (each) =>
            each.step.api === call.step.api
              ? this.#refuse(each, errorOf(disturbance))
              : each.apply(),
          )
        }
        return this.#refuse(call, errorOf(disturbance))
      case 'error-after':
        await call.apply()
        return this.#refuse(call, errorOf(disturbance))
      case 'outage':
        this.#outageEndMs = clock.nowMs() + ms
        return CLOSE_CONNECTION
      case 'rebalance':
        await members.rebalance()
        return this.#whenNoticed(call)
      case 'evict':
        await members.evictAll()
        return this.#whenNoticed(call)
      case 'pause': {
        const paused = clock.wait(ms)
        return this.#until(paused, (each) => paused.then(each.apply))(call)
      }
    }
  }

  /**
   * Withholds the remaining records until the service is killed or rejoins. The test then has to wait for
   * the recovery, even if the service usually does all its work before its first commit.
   */
  #split({ topic, ms }: RequestDisturbance, call: Call): Promise<Response> {
    const { held, clock } = this.options
    this.#releaseRest = held.withhold((each) => topic === '' || each === topic)
    void clock.wait(ms).then(this.#releaseRest)
    const due = this.#takeDue(call.step)
    return due ? this.#disturb(due, call) : call.apply()
  }

  #refuse({ exchange }: Pick<Call, 'exchange'>, error: ReturnType<typeof errorOf>): Response {
    const { handler, request, context } = exchange
    if (error === 'NOT_LEADER_OR_FOLLOWER') this.#refused.add(request as ProduceRequest)
    return handler.refuse(request, new KafkaError(ErrorCode[error]), context)
  }

  #until(end: Promise<unknown>, handle: (call: Call) => Promise<Response>): typeof handle {
    this.#ongoing = handle
    void end.then(() => {
      this.#ongoing = undefined
    })
    return handle
  }

  /** Holds this request and all later ones of its API, for `ms` or until a commit overtakes them. */
  async #stall({ step }: Call, ms: number): Promise<void> {
    const committed = new Promise<void>((resolve) => {
      this.#onCommit = resolve
    })
    const over = Promise.race([committed, this.options.clock.wait(ms)])
    const stalled = over.then(() => CLOSE_CONNECTION)
    this.#until(over, (each) => (each.step.api === step.api ? stalled : each.apply()))
    await over
  }

  /** Requests that the process has already sent are lost with it. */
  async #kill(): Promise<Response> {
    for (const peer of this.#peers) this.#dead.add(peer)
    this.#releaseRest?.()
    await this.options.killService()
    return CLOSE_CONNECTION
  }

  /**
   * Aligns a step with the heartbeat that reports a rebalance. A short test would otherwise end first.
   * Fetched records arrive just before it, and a write completes just after it.
   */
  async #whenNoticed({ step, apply }: Call): Promise<Response> {
    const { clock } = this.options
    if (isCommit(step.api)) return apply()
    const isFetch = step.api === 'Fetch'
    const heartbeat = new Promise<void>((resolve) => {
      this.#onHeartbeat = () => {
        resolve()
        return clock.wait(isFetch ? REACTION_MS : 0)
      }
    })
    await Promise.race([heartbeat, clock.wait(HEARTBEAT_WAIT_MS)])
    this.#onHeartbeat = undefined
    if (!isFetch) await clock.wait(REACTION_MS)
    return apply()
  }
}
