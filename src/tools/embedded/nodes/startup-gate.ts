import { CLOSE_CONNECTION, type HandlerResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'

/** Requests that create or fill topics and groups. Replication continues, because seeds need it. */
const HELD_APIS: ReadonlySet<number> = new Set([
  ApiKey.Metadata,
  ApiKey.CreateTopics,
  ApiKey.Produce,
  ApiKey.FindCoordinator,
  ApiKey.JoinGroup,
  ApiKey.OffsetCommit,
  ApiKey.OffsetFetch,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
])
/** Brokers that apply seeds at the same time must not wait for each other. */
const BROKER_CLIENT_ID = /^broker-\d+-/

/** Delays clients that connect before the declared topics and seeds exist. */
export class StartupGate implements RequestInterceptor {
  readonly isOrdering = true
  readonly #started = Promise.withResolvers<boolean>()

  intercept(
    { context }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const isHeld = HELD_APIS.has(context.apiKey) && !BROKER_CLIENT_ID.test(context.clientId ?? '')
    if (!isHeld) return proceed()
    return this.#started.promise.then((hasStarted) => (hasStarted ? proceed() : CLOSE_CONNECTION))
  }

  open(): void {
    this.#started.resolve(true)
  }

  /** Disconnects the waiting clients, so that they leave no topics behind after a failed startup. */
  abort(): void {
    this.#started.resolve(false)
  }
}
