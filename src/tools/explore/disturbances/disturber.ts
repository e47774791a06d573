import { CLOSE_CONNECTION, releaseResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import type { InitProducerIdRequest } from '../../../protocol/schema/init-producer-id.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { FETCHES } from '../../embedded/faults/request-matcher.ts'
import type { KnownHangs } from '../evidence/known-hangs.ts'
import type { Step, Traffic } from '../evidence/traffic.ts'
import { isCommit, isSetup, type RequestDisturbance, splitsInput } from '../planning/plan.ts'
import type { Call, DisturbanceContext, DisturbanceHandler, Response } from './disturbance.ts'
import { createHandler } from './disturbance-handlers.ts'
import { errorResponse } from './error-responses.ts'
import type { HeldPartitions } from './held-partitions.ts'
import { HEARTBEATS, Members } from './members.ts'
import { limitRecords } from './partial-delivery.ts'
import { RefusedBatches } from './refused-batches.ts'
import { ServiceConnections } from './service-connections.ts'

/** Time that a client gets to react to a disturbed setup request before more records arrive, in ms. */
const REACTION_MS = 500

export interface DisturberOptions
  extends Pick<DisturbanceContext, 'clock' | 'members' | 'service' | 'leadership' | 'skip'> {
  /** Fired one after the other. */
  readonly disturbances: readonly RequestDisturbance[]
  /** Whether a request comes from a client that may be disturbed. */
  readonly isTarget: (exchange: Exchange) => boolean
  readonly traffic: Traffic
  readonly held: HeldPartitions
  readonly knownHangs: KnownHangs
  /** Called for each data step that the broker has accepted. */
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
  /** The number of JoinGroup requests that are waiting for the coordinator. */
  joining = 0
  readonly #pending: { disturbance: RequestDisturbance; handler: DisturbanceHandler }[]
  readonly #fired: DisturbanceHandler[] = []
  readonly #connections: ServiceConnections
  readonly #refused: RefusedBatches
  /** Handles the steps while a disturbance lasts. */
  #diversion: ((call: Call) => Promise<Response>) | undefined
  private readonly options: DisturberOptions

  constructor(options: DisturberOptions) {
    this.options = options
    this.#connections = new ServiceConnections(options.clock.nowMs)
    this.#refused = new RefusedBatches(options.clock.nowMs)
    const context: DisturbanceContext = {
      ...options,
      kill: () => this.#kill(),
      startOutage: (ms) => this.#connections.startOutage(ms),
      interrupt: () => this.#interrupt(),
      divertUntil: (end, handle) => this.#divertUntil(end, handle),
      next: (call) => this.#fireOrApply(call),
    }
    this.#pending = options.disturbances.map((disturbance) => {
      return { disturbance, handler: createHandler(disturbance, context) }
    })
  }

  get closedSinceMs(): number | undefined {
    return this.#connections.closedSinceMs
  }

  noteServiceExit(): void {
    this.#connections.noteExit()
  }

  /** Cancels the disturbances that have not fired yet. */
  disarm(): void {
    this.#pending.length = 0
  }

  intercept(exchange: Exchange, proceed: Proceed): Response | Promise<Response> {
    if (this.options.clock.isOver || !this.options.isTarget(exchange)) return proceed()
    return this.#handle(exchange, proceed).then((response) => {
      this.options.knownHangs.observe(exchange, response)
      return response
    })
  }

  async #handle(exchange: Exchange, proceed: Proceed): Promise<Response> {
    const { traffic, clock, held, members } = this.options
    const { peer, apiKey } = exchange.context
    if (this.#connections.isDisconnected(peer)) return CLOSE_CONNECTION
    this.firstRequestMs ??= clock.nowMs()
    this.#connections.add(peer)
    const handle = Members.concerns(exchange) ? () => this.#membership(exchange, proceed) : proceed
    if (apiKey === ApiKey.InitProducerId)
      members.addProducer(exchange.request as InitProducerIdRequest)
    const step = traffic.requested(exchange)
    if (step !== undefined) return this.#step(exchange, step, handle)
    if (!FETCHES.has(apiKey)) return handle()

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
    if (context.apiKey !== ApiKey.Fetch) return response
    const max = this.#fired.at(-1)?.maxRecords?.()
    if (max !== undefined) return limitRecords(response, '', max, traffic)
    const next = this.#pending[0]?.disturbance
    if (next === undefined || !splitsInput(next)) return response
    const left = next.nth - traffic.numberOf('Fetch', next.topic)
    return limitRecords(response, next.topic, left, traffic)
  }

  async #membership(exchange: Exchange, proceed: Proceed): Promise<Response> {
    const { members } = this.options
    const isJoin = !HEARTBEATS.has(exchange.context.apiKey)
    if (isJoin) this.#interrupt()
    else await Promise.all(this.#fired.map((handler) => handler.onHeartbeat?.()))
    if (this.#fired.length > 0) await members.evictReplaced(exchange)
    members.add(exchange)
    if (isJoin) this.joining++
    const response = await proceed()
    if (isJoin) this.joining--
    members.add(exchange, response)
    return response
  }

  async #step(exchange: Exchange, step: Step, proceed: Proceed): Promise<Response> {
    const { traffic } = this.options
    const refuse = (error: ErrorName): Promise<Response> => {
      if (step.api === 'Produce' && step.problem === undefined)
        this.#refused.add(exchange.request as ProduceRequest)
      return errorResponse(exchange, error, proceed)
    }
    const apply = async (): Promise<Response> => {
      if (this.#connections.isDisconnected(exchange.context.peer)) return CLOSE_CONNECTION
      if (
        step.api === 'Produce' &&
        this.#refused.isOvertakenBy(exchange.request as ProduceRequest)
      ) {
        return refuse('NOT_LEADER_OR_FOLLOWER')
      }
      const response = await proceed()
      traffic.applied(step, response)
      if (step.problem === '' && !isSetup(step.api)) this.#accepted(exchange, step)
      return response
    }
    if (step.api === 'Produce') await this.#pending[0]?.handler.beforeProduce?.()
    const call = { exchange, step, apply, refuse }
    const response = await (this.#diversion?.(call) ?? this.#fireOrApply(call))
    traffic.responded(step, response)
    return response
  }

  #accepted({ context }: Exchange, step: Step): void {
    const { clock, onProgress } = this.options
    onProgress(step)
    if (step.api !== 'Fetch' && this.#connections.isAbandoned(context.peer))
      clock.note(`applied after its client had exited or disconnected: ${step.text}`, 'late-write')
    if (isCommit(step.api)) for (const handler of this.#fired) handler.onCommit?.()
  }

  #fireOrApply(call: Call): Promise<Response> {
    const { api, numbers } = call.step
    const next = this.#pending[0]?.disturbance
    if (next?.api !== api || (numbers.get(next.topic)?.[1] ?? 0) < next.nth) return call.apply()
    const { traffic, clock } = this.options
    traffic.restartNumbers()
    clock.fire(next)
    const { handler } = this.#pending.shift()!
    this.#fired.push(handler)
    if (isSetup(api)) void clock.wait(next.ms + REACTION_MS).then(() => this.#interrupt())
    return clock.during(handler.fire(call))
  }

  #divertUntil(end: Promise<unknown>, handle: (call: Call) => Promise<Response>): void {
    this.#diversion = handle
    void this.options.clock.during(end)
    void end.then(() => {
      this.#diversion = undefined
    })
  }

  #interrupt(): void {
    // Work must remain until the recovery has been disturbed too.
    if (isSetup(this.#pending[0]?.disturbance.api)) return
    for (const handler of this.#fired) handler.onInterrupt?.()
  }

  async #kill(): Promise<Response> {
    this.#connections.killAll()
    this.#interrupt()
    await this.options.service!.kill()
    return CLOSE_CONNECTION
  }
}
