import type { HandlerResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { isPromise } from '../../../util/is-promise.ts'

/** Requests that can wait indefinitely for other members or for records. */
const LONG_POLLS: ReadonlySet<number> = new Set([
  ApiKey.Fetch,
  ApiKey.JoinGroup,
  ApiKey.ShareFetch,
  ApiKey.SyncGroup,
])

/** Holds back client requests while the broker's data is being replaced. */
export class RequestGate implements RequestInterceptor {
  #opening: Promise<void> | undefined
  #open: () => void = () => {}
  #isPreparing = false
  #inFlight = 0
  #whenIdle: () => void = () => {}

  get isOrdering(): boolean {
    return this.#opening !== undefined
  }

  intercept(
    { context }: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    if (this.#opening !== undefined)
      return this.#opening.then(() => this.#count(context.apiKey, proceed))
    return this.#count(context.apiKey, proceed)
  }

  /** Like {@link intercept}, for a schema registry request. */
  async interceptHttp<T>(proceed: () => Promise<T>): Promise<T> {
    await this.#opening
    return this.#counted(proceed())
  }

  /**
   * Blocks new requests, waits for those in flight (except long polls), and runs `change`.
   * @throws Error if another change is in progress, or whatever `change` throws
   */
  async closedDuring<T>(change: () => Promise<T>): Promise<T> {
    this.#requireNoChange()
    this.#opening = new Promise((resolve) => {
      this.#open = resolve
    })
    try {
      await new Promise<void>((resolve) => {
        this.#whenIdle = resolve
        if (this.#inFlight === 0) resolve()
      })
      return await change()
    } finally {
      this.#opening = undefined
      this.#open()
    }
  }

  /** Like {@link closedDuring}, after a step during which requests are served, but no other change can start. */
  async closedAfter<P, T>(
    prepare: () => Promise<P>,
    change: (prepared: P) => Promise<T>,
  ): Promise<T> {
    this.#requireNoChange()
    this.#isPreparing = true
    let prepared: P
    try {
      prepared = await prepare()
    } finally {
      this.#isPreparing = false
    }
    return this.closedDuring(() => change(prepared))
  }

  #requireNoChange(): void {
    if (this.#opening === undefined && !this.#isPreparing) return
    throw new Error('Another seed, reset, snapshot or restore is already in progress')
  }

  #count(
    apiKey: number,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const response = proceed()
    if (!isPromise(response) || LONG_POLLS.has(apiKey)) return response
    return this.#counted(response)
  }

  #counted<T>(response: Promise<T>): Promise<T> {
    this.#inFlight++
    return response.finally(() => {
      this.#inFlight--
      if (this.#inFlight === 0) this.#whenIdle()
    })
  }
}
