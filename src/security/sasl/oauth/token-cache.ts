import { type Clock, withTimeout } from '../../../env/time/clock.ts'

/** Maximum time in ms for which logins share a token. */
const MAX_REUSE_MS = 10_000
/** Maximum time in ms that a login waits for a renewal while it has a valid token. */
const RENEWAL_WAIT_MS = 2000
/** The lifetime in ms that a token needs to reach the server. */
const MIN_LIFETIME_MS = 1000

export interface IssuedToken {
  readonly value: string
  /** The `expires_in` of the response, in ms. */
  readonly lifetimeMs?: number | undefined
}

interface HeldToken {
  readonly value: string
  readonly renewAtMs: number
  readonly usableUntilMs: number
}

/**
 * Shares a token between logins, and uses it until it expires if its renewal fails or is slow.
 *
 * @param onFallback receives the error of a renewal that failed while the token was valid
 */
export function cachedToken(
  retrieve: () => Promise<IssuedToken>,
  clock: Clock,
  onFallback?: (error: Error) => void,
): () => Promise<string> {
  let held: HeldToken | undefined
  let renewal: Promise<string> | undefined
  const usable = (): string | undefined =>
    held !== undefined && clock.monotonicMs() < held.usableUntilMs ? held.value : undefined
  const renew = async (): Promise<string> => {
    try {
      held = hold(await retrieve(), clock)
      return held.value
    } catch (error) {
      const previous = usable()
      if (previous === undefined) throw error
      onFallback?.(error as Error)
      return previous
    }
  }
  return async () => {
    if (held !== undefined && clock.monotonicMs() < held.renewAtMs) return held.value
    renewal ??= renew().finally(() => {
      renewal = undefined
    })
    const pending = renewal
    if (usable() === undefined) return pending
    return (await withTimeout(clock, RENEWAL_WAIT_MS, pending, usable)) ?? pending
  }
}

function hold({ value, lifetimeMs = Infinity }: IssuedToken, clock: Clock): HeldToken {
  const nowMs = clock.monotonicMs()
  const leftMs = Math.min(lifetimeMs, expiryMsOf(value) - clock.now())
  return {
    value,
    renewAtMs: nowMs + Math.min(MAX_REUSE_MS, leftMs / 2),
    usableUntilMs: leftMs === Infinity ? nowMs : nowMs + leftMs - MIN_LIFETIME_MS,
  }
}

/** Returns Infinity unless the token is a JWT with an expiration time. */
function expiryMsOf(token: string): number {
  try {
    const claims = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString())
    return 1000 * claims.exp || Infinity
  } catch {
    return Infinity
  }
}
