import { CLOSE_CONNECTION, type HandlerResponse, releaseResponse } from '../network/handler.js'
import type { Exchange, Proceed, RequestInterceptor } from '../network/interceptor.js'
import { ApiKey } from '../protocol/api-keys.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'
import type { InitProducerIdRequest } from '../protocol/schema/init-producer-id.js'
import type { ProduceRequest } from '../protocol/schema/produce.js'
import { FETCHES } from '../runtime/faults/request-matcher.js'
import {
  type Call,
  createHandler,
  type DisturbanceContext,
  type DisturbanceHandler,
} from './disturbance-handlers.js'
import type { HeldPartitions } from './held-partitions.js'
import { HEARTBEATS, Members } from './members.js'
import { limitRecords } from './partial-delivery.js'
import { type errorOf, isCommit, type RequestDisturbance } from './plan.js'
import { RefusedBatches } from './refused-batches.js'
import { ServiceConnections } from './service-connections.js'
import type { StuckProducer } from './stuck-producer.js'
import { problemOf, type Step, type Traffic } from './traffic.js'
import type { TrialClock } from './trial-clock.js'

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

/**
 * Records the service's requests and disturbs them. It is independent of the broker's faults, which the
 * test may add or clear.
 */
export class Disturber implements RequestInterceptor {
  readonly isOrdering = true
  /** The time of the first request; undefined until then. */
  firstRequestMs: number | undefined
  readonly #pending: { disturbance: RequestDisturbance; handler: DisturbanceHandler }[]
  readonly #fired: DisturbanceHandler[] = []
  readonly #connections: ServiceConnections
  readonly #refused: RefusedBatches
  /** Handles the steps while a disturbance lasts. */
  #diversion: ((call: Call) => Promise<Response>) | undefined

  constructor(private readonly options: DisturberOptions) {
    this.#connections = new ServiceConnections(options.clock.nowMs)
    this.#refused = new RefusedBatches(options.clock.nowMs)
    const context: DisturbanceContext = {
      ...options,
      kill: () => this.#kill(),
      refuse: (call, error) => this.#refuse(call, error),
      startOutage: (ms) => this.#connections.startOutage(ms),
      interrupt: () => this.#interrupt(),
      divertUntil: (end, handle) => this.#divertUntil(end, handle),
      next: (call) => this.#fireOrApply(call),
    }
    this.#pending = options.disturbances.map((disturbance) => {
      return { disturbance, handler: createHandler(disturbance, context) }
    })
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
    if (this.#connections.isDisconnected(peer)) return CLOSE_CONNECTION
    this.firstRequestMs ??= clock.nowMs()
    this.#connections.add(peer)
    if (Members.concerns(exchange)) return this.#membership(exchange, proceed)
    if (apiKey === ApiKey.InitProducerId)
      members.addProducer(exchange.request as InitProducerIdRequest)
    const step = traffic.requested(exchange)
    if (step !== undefined) return this.#step(exchange, step, proceed)
    if (!FETCHES.has(apiKey)) return proceed()

    const fetched = this.#limited(exchange, await held.during(exchange, proceed))
    let response: Response = CLOSE_CONNECTION
    if (!this.#connections.isDisconnected(peer)) {
      const delivery = peer.hasEnded ? undefined : traffic.fetched(exchange, fetched)
      response = delivery ? await this.#step(exchange, delivery, () => fetched) : fetched
    }
    if (response !== fetched) releaseResponse(fetched)
    return response
  }

  /** Ends a Fetch response at the record at which the delivery is to be split. */
  #limited({ context }: Exchange, response: Response): Response {
    const { traffic } = this.options
    const next = this.#pending[0]?.disturbance
    if (next?.kind !== 'split' || context.apiKey !== ApiKey.Fetch) return response
    const left = next.nth - traffic.numberOf('Fetch', next.topic)
    return limitRecords(response, next.topic, left, traffic)
  }

  async #membership(exchange: Exchange, proceed: Proceed): Promise<Response> {
    const { members } = this.options
    if (HEARTBEATS.has(exchange.context.apiKey)) {
      await Promise.all(this.#fired.map((handler) => handler.onHeartbeat?.()))
    } else this.#interrupt()
    if (this.#connections.hasHadOutage) await members.evictReplaced(exchange)
    members.add(exchange)
    const response = await proceed()
    members.add(exchange, response)
    return response
  }

  async #step(exchange: Exchange, step: Step, proceed: Proceed): Promise<Response> {
    const { traffic, onProgress } = this.options
    const apply = async (): Promise<Response> => {
      if (this.#connections.isDisconnected(exchange.context.peer)) return CLOSE_CONNECTION
      if (
        step.api === 'Produce' &&
        this.#refused.isOvertakenBy(exchange.request as ProduceRequest)
      ) {
        return this.#refuse({ exchange }, 'NOT_LEADER_OR_FOLLOWER')
      }
      const response = await proceed()
      traffic.applied(step, response)
      if (step.problem === '') onProgress(step)
      if (step.problem === '' && isCommit(step.api)) {
        for (const handler of this.#fired) handler.onCommit?.()
      }
      return response
    }
    if (step.api === 'Produce') await this.#pending[0]?.handler.beforeProduce?.()
    const call = { exchange, step, apply }
    const response = await (this.#diversion?.(call) ?? this.#fireOrApply(call))
    if (step.problem === undefined) step.problem = `not applied, ${problemOf(response)}`
    else if (step.problem === '' && problemOf(response) !== '') {
      step.problem = step.api === 'Fetch' ? problemOf(response) : `applied, ${problemOf(response)}`
    }
    return response
  }

  #fireOrApply(call: Call): Promise<Response> {
    const { api, numbers } = call.step
    const next = this.#pending[0]?.disturbance
    if (next?.api !== api || (numbers.get(next.topic)?.[1] ?? 0) < next.nth) return call.apply()
    this.options.traffic.restartNumbers()
    this.options.clock.fire(next)
    const { handler } = this.#pending.shift()!
    this.#fired.push(handler)
    return handler.fire(call)
  }

  #refuse({ exchange }: Pick<Call, 'exchange'>, error: ReturnType<typeof errorOf>): Response {
    const { handler, request, context } = exchange
    if (error === 'NOT_LEADER_OR_FOLLOWER') this.#refused.add(request as ProduceRequest)
    return handler.refuse(request, new KafkaError(ErrorCode[error]), context)
  }

  #divertUntil(end: Promise<unknown>, handle: (call: Call) => Promise<Response>): void {
    this.#diversion = handle
    void end.then(() => {
      this.#diversion = undefined
    })
  }

  #interrupt(): void {
    for (const handler of this.#fired) handler.onInterrupt?.()
  }

  async #kill(): Promise<Response> {
    this.#connections.killAll()
    this.#interrupt()
    await this.options.killService()
    return CLOSE_CONNECTION
  }
}
