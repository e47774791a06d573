import type { ClientSecurity } from '../client/authentication.ts'
import { describeCertificateError } from '../client/connection-errors.ts'
import { LogRateLimiter } from '../env/log-rate-limiter.ts'
import type { Logger } from '../env/logger.ts'
import { addressText } from '../env/net/address-text.ts'
import { NetworkError } from '../env/net/network.ts'
import type { Clocks } from '../env/time/clock.ts'

/** Minimum interval between warnings for one address, in ms. Nodes retry continuously. */
const PERIOD_MS = 60_000
/** Maximum number of addresses that are logged in one interval. */
const MAX_ADDRESSES = 100

/**
 * Logs why TLS or SASL failed on a connection to another node, and how to fix it. Callers report unreachable nodes
 * and disconnects themselves.
 */
export class ConnectFailureLog {
  readonly #limiter: LogRateLimiter
  private readonly environment: { readonly clocks: Clocks; readonly logger: Logger }

  constructor(environment: { readonly clocks: Clocks; readonly logger: Logger }) {
    this.environment = environment
    const limits = { periodMs: PERIOD_MS, maxMessages: MAX_ADDRESSES }
    this.#limiter = new LogRateLimiter(environment.clocks.pacing, limits)
  }

  /** @param listener the other nodes' listener name, such as `CONTROLLER` */
  of(listener: string): NonNullable<ClientSecurity['onRefused']> {
    return ({ host, port }, error) => {
      const reason = describeFailure(error, listener)
      const address = addressText({ host, port })
      if (reason === undefined || this.#limiter.next(() => address) === undefined) return
      this.environment.logger.warn(
        { address, listener, reason },
        'Failed to establish a secure connection to another node',
      )
    }
  }
}

function describeFailure(error: Error, listener: string): string | undefined {
  if (!(error instanceof NetworkError)) {
    const setting = `listener.name.${listener.toLowerCase()}.MECHANISM.sasl.jaas.config`
    return `SASL authentication failed: ${error.message}; check the credentials in ${setting}`
  }
  if (error.code === 'EPROTO' || error.code.startsWith('ERR_SSL_')) {
    return `${error.message.trim()}; the other node's listener may use a different security protocol`
  }
  return describeCertificateError(error)
}
