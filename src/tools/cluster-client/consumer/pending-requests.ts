import type { Clock } from '../../../env/time/clock.ts'

/**
 * Requests that run concurrently, so that a slow broker delays no other. Their results wait until
 * {@link handleResults}, so the consumer's state does not change while its caller processes records.
 */
export class PendingRequests {
  /** In the order of sending. The handler of a result is undefined until it has arrived. */
  readonly #requests = new Map<string, (() => void) | undefined>()
  #wake = (): void => {}
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  get hasResults(): boolean {
    return [...this.#requests.values()].some((handle) => handle !== undefined)
  }

  get isWaiting(): boolean {
    return [...this.#requests.values()].includes(undefined)
  }

  /** Sends a request, unless the previous one with this key has not been handled yet. */
  start<T>(
    key: string,
    send: () => Promise<T>,
    onResponse: (response: T) => void,
    onError: (error: unknown) => void,
  ): void {
    if (this.#requests.has(key)) return
    this.#requests.set(key, undefined)
    const queue = (handle: () => void): void => {
      this.#requests.set(key, handle)
      this.#wake()
    }
    send().then(
      (response) => queue(() => onResponse(response)),
      (error) => queue(() => onError(error)),
    )
  }

  /** Resolves at the next result, or after the timeout. */
  wait(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.after(timeoutMs, resolve)
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  /** @throws the errors of the handlers */
  handleResults(): void {
    for (const [key, handle] of this.#requests) {
      if (handle === undefined) continue
      this.#requests.delete(key)
      handle()
    }
  }
}
