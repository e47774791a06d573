import { createRemoteJWKSet, errors, type JWTVerifyGetKey } from 'jose'
import type { Logger } from '../../../env/logger.ts'
import type { Clock } from '../../../env/time/clock.ts'

/** Minimum time in ms after a refresh before an unknown key causes another. */
const COOLDOWN_MS = 30_000
const RETRY_MS = 1000
/** Maximum time in ms that a refresh delays a token whose key is cached. */
const MAX_DELAY_MS = 500

/**
 * An identity provider's key set (RFC 7517), which is refreshed when it is stale or lacks a token's key. As
 * in Kafka's `RefreshingHttpsJwks`, a failed refresh keeps the previous keys.
 */
export class RemoteKeys {
  readonly #keys: ReturnType<typeof createRemoteJWKSet>
  #refreshing: Promise<void> | undefined
  #staleAtMs = 0
  #cooldownEndMs = 0
  #isFailing = false
  private readonly url: URL
  private readonly refreshMs: number
  private readonly clock: Clock
  private readonly logger: Logger

  constructor(url: URL, refreshMs: number, clock: Clock, logger: Logger) {
    this.url = url
    this.refreshMs = refreshMs
    this.clock = clock
    this.logger = logger
    // jose would expire the keys, and measures their age in wall time.
    this.#keys = createRemoteJWKSet(url, { cacheMaxAge: Infinity, cooldownDuration: Infinity })
  }

  /** Fetches keys in case of an outage before the first authentication, which still refreshes them. */
  async prefetch(): Promise<void> {
    await this.#reload()
  }

  readonly get: JWTVerifyGetKey = async (header, token) => {
    if (this.clock.monotonicMs() >= this.#staleAtMs) await this.#refreshBriefly()
    try {
      return await this.#keys(header, token)
    } catch (error) {
      const mayRefresh =
        this.#refreshing !== undefined || this.clock.monotonicMs() >= this.#cooldownEndMs
      if (!(error instanceof errors.JWKSNoMatchingKey && mayRefresh)) throw error
      await this.#refresh()
      return this.#keys(header, token)
    }
  }

  #refreshBriefly(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.after(MAX_DELAY_MS, resolve)
      void this.#refresh().then(() => {
        timer.cancel()
        resolve()
      })
    })
  }

  #refresh(): Promise<void> {
    this.#refreshing ??= this.#reload().then((isLoaded) => {
      const nowMs = this.clock.monotonicMs()
      this.#staleAtMs = nowMs + (isLoaded ? this.refreshMs : RETRY_MS)
      this.#cooldownEndMs = nowMs + (isLoaded ? COOLDOWN_MS : RETRY_MS)
      this.#refreshing = undefined
    })
    return this.#refreshing
  }

  /** Returns whether the keys were fetched. Logs one warning for each outage. */
  async #reload(): Promise<boolean> {
    try {
      await this.#keys.reload()
      this.#isFailing = false
    } catch (error) {
      if (!this.#isFailing) {
        // The other parts of a URL can contain credentials.
        const url = `${this.url.origin}${this.url.pathname}`
        const reason = (error as Error).message.replaceAll(this.url.href, url)
        this.logger.warn(
          { url, reason },
          'OAuth JWKS refresh failed; any cached keys remain in use',
        )
      }
      this.#isFailing = true
    }
    return !this.#isFailing
  }
}
