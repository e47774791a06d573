import type { NetworkAddress } from '../env/net/network.ts'
import type { TlsClient } from '../env/net/tls.ts'
import type { Clock } from '../env/time/clock.ts'
import type { Message } from '../protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '../protocol/schema/sasl-authenticate.ts'
import { SaslHandshakeRequest, SaslHandshakeResponse } from '../protocol/schema/sasl-handshake.ts'

/** The client side of one SASL authentication (Java's `SaslClient`). */
export interface SaslClientExchange {
  /**
   * @param challenge the server's last token; undefined on the first call
   * @returns the next token, or undefined when the exchange is complete
   * @throws Error if credentials are missing or the server fails verification
   */
  next(challenge?: Buffer): Buffer | undefined | Promise<Buffer | undefined>
}

/** A SASL mechanism with its credentials. `src/security` provides the implementations. */
export interface ClientLogin {
  /** SASL mechanism name, such as `PLAIN`. */
  readonly mechanism: string
  /** @param host the server's host name */
  begin(host: string): SaslClientExchange
}

/** Sends a request in the highest version that both nodes support. */
export type SendRequest = <V, I, RV, RI>(
  request: Message<V, I>,
  response: Message<RV, RI>,
  body: I,
) => Promise<RV>

/**
 * Fraction of the session lifetime after which the next request re-authenticates, as in Kafka's
 * clients.
 */
const REAUTHENTICATE_AFTER = 0.85

/** Authenticates a connection, and re-authenticates it before the session expires (KIP-368). */
export class SaslSession {
  #renewAtMs = Number.POSITIVE_INFINITY
  #renewal: Promise<void> | undefined
  private readonly login: ClientLogin
  private readonly send: SendRequest
  private readonly clock: Clock
  private readonly host: string

  constructor(login: ClientLogin, send: SendRequest, clock: Clock, host: string) {
    this.login = login
    this.send = send
    this.clock = clock
    this.host = host
  }

  /** The re-authentication to await before sending a request; undefined if none is due. */
  get renewal(): Promise<void> | undefined {
    if (this.#renewal === undefined && this.clock.monotonicMs() >= this.#renewAtMs) {
      this.#renewal = this.begin().finally(() => {
        this.#renewal = undefined
      })
    }
    return this.#renewal
  }

  /** @throws KafkaError if the server rejects the mechanism or the credentials */
  async begin(): Promise<void> {
    const { mechanism } = this.login
    const { errorCode } = await this.send(SaslHandshakeRequest, SaslHandshakeResponse, {
      mechanism,
    })
    if (errorCode !== ErrorCode.NONE) {
      throw new KafkaError(
        errorCode as ErrorCode,
        `SASL mechanism ${mechanism} is not enabled on the server`,
      )
    }
    const exchange = this.login.begin(this.host)
    let sessionLifetimeMs = 0
    let token = await exchange.next()
    while (token !== undefined) {
      const response = await this.send(SaslAuthenticateRequest, SaslAuthenticateResponse, {
        authBytes: token,
      })
      if (response.errorCode !== ErrorCode.NONE) {
        throw new KafkaError(response.errorCode as ErrorCode, response.errorMessage ?? undefined)
      }
      sessionLifetimeMs = response.sessionLifetimeMs
      token = await exchange.next(response.authBytes)
    }
    this.#renewAtMs =
      sessionLifetimeMs > 0
        ? this.clock.monotonicMs() + REAUTHENTICATE_AFTER * sessionLifetimeMs
        : Number.POSITIVE_INFINITY
  }
}

/** TLS and SASL settings for outgoing connections. */
export interface ClientSecurity {
  readonly tls?: TlsClient
  readonly login?: ClientLogin
  /** Called after each failed connection attempt. */
  readonly onRefused?: (address: NetworkAddress, error: Error) => void
}
