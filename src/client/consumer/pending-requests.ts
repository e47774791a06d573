import type { Clock } from '../../env/time/clock.js'

/**
 * Requests that run concurrently, so that a slow broker delays no other. Their results wait until
 * {@link handleResults}, so the consumer's state does not change while its caller processes records.
 */
export class PendingRequests {
  readonly #keys = new Set<string>()
  readonly #results: (() => void)[] = []
  #wake = (): void => {}

  constructor(private readonly clock: Clock) {}

  get hasResults(): boolean {
    return this.#results.length > 0
  }

  /** Sends a request, unless the previous one with this key has not been handled yet. */
  start<T>(
    key: string,
    send: () => Promise<T>,
    onResponse: (response: T) => void,
    onError: (error: unknown) => void,
  ): void {
    if (this.#keys.has(key)) return
    this.#keys.add(key)
    const queue = (handle: () => void): void => {
      this.#results.push(() => {
        this.#keys.delete(key)
        handle()
      })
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
    for (const handle of this.#results.splice(0)) handle()
  }
}
