import type { BrokerServices } from '../../../src/broker/services.ts'
import { type Peer, PooledResponse } from '../../../src/network/handler.ts'
import type { Exchange, RequestInterceptor } from '../../../src/network/interceptor.ts'
import type { Message } from '../../../src/protocol/codec/index.ts'
import { getOrCreate } from './model/get-or-create.ts'
import type { PartitionHistory } from './model/partition-history.ts'

/** Receives a batch of a partition. */
export type BatchListener = (batch: Buffer, history: PartitionHistory) => void

/** Receives a request when it reaches a broker. It may return a check of the response. */
type RequestListener<Request, Response> = (
  request: Request,
  broker: BrokerServices,
  peer: Peer,
) => ((response: Response) => void) | undefined

/**
 * Reports appends, commits and requests to the models. Listeners of appends and responses run at the
 * end of the same event, when the histories include everything that this event committed.
 */
export class Observer {
  /** Receive each committed batch once, in order. */
  readonly onCommitted: BatchListener[] = []
  /** Receive each batch when the first replica has written it. It may never be committed. */
  readonly onAppended: ((batch: Buffer, history: PartitionHistory, nodeId: number) => void)[] = []
  readonly #listeners = new Map<unknown, RequestListener<never, never>[]>()
  #deferred: (() => void)[] = []

  /** Adds a listener for one API. */
  onRequest<V, I, RV, RI>(
    request: Message<V, I>,
    _response: Message<RV, RI>,
    listener: RequestListener<V, RI>,
  ): void {
    getOrCreate(this.#listeners, request, () => []).push(listener)
  }

  committed(batch: Buffer, history: PartitionHistory): void {
    for (const listener of this.onCommitted) listener(batch, history)
  }

  appended(batch: Buffer, history: PartitionHistory, nodeId: number): void {
    this.#deferred.push(() => {
      for (const listener of this.onAppended) listener(batch, history, nodeId)
    })
  }

  /** @param brokerOf returns undefined unless the broker is running */
  interceptor(brokerOf: () => BrokerServices | undefined): RequestInterceptor {
    const checks = new WeakMap<Exchange, ((response: never) => void)[]>()
    return {
      acceptsRegions: true,
      intercept: (exchange, proceed) => {
        const listeners = this.#listeners.get(exchange.handler.request)
        const broker = listeners && brokerOf()
        if (listeners && broker) {
          const { request, context } = exchange
          checks.set(
            exchange,
            listeners.flatMap((each) => each(request as never, broker, context.peer) ?? []),
          )
        }
        return proceed()
      },
      responded: (exchange, { response }) => {
        // The code of a killed process can still run, but its responses are not sent.
        if (!checks.has(exchange) || typeof response === 'symbol' || !brokerOf()) return
        const message = response instanceof PooledResponse ? response.message : response
        for (const check of checks.get(exchange)!)
          this.#deferred.push(() => check(message as never))
      },
    }
  }

  endEvent(): void {
    if (this.#deferred.length === 0) return
    for (const task of this.#deferred.splice(0)) task()
  }
}
