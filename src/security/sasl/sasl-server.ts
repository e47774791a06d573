import { LogRateLimiter } from '../../env/log-rate-limiter.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { CLOSE, type Reply, type RequestDispatcher } from '../../network/dispatcher.ts'
import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  type Peer,
  type PeerLogin,
} from '../../network/handler.ts'
import { userPrincipal } from '../../network/principal.ts'
import { ApiKey, apiName } from '../../protocol/api-keys.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { bucketsOfCopiedSet, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import { diagnoseSaslFraming } from '../../protocol/mistakes/credentials.ts'
import type { SaslAuthenticateResponse } from '../../protocol/schema/sasl-authenticate.ts'
import type { SaslHandshakeResponse } from '../../protocol/schema/sasl-handshake.ts'
import { isError } from '../../util/realms.ts'
import { printable } from '../printable.ts'
import {
  type Authenticated,
  authenticationFailed,
  type MechanismServer,
  NO_TOKEN,
  protocolViolation,
  RepeatedNonceError,
  SaslError,
  type SaslExchange,
  type Step,
} from './exchange.ts'

/** At most one failed authentication is logged per period; the others are counted. */
const LOG_LIMIT = { periodMs: 1000, maxMessages: 1 }

/** A SASL mechanism that is enabled on a listener. */
export interface EnabledMechanism {
  readonly server: MechanismServer
  /** `connections.max.reauth.ms`: the time within which clients must re-authenticate; 0 for never. */
  readonly maxReauthMs: number
}

export interface SaslServerOptions {
  /** By name, as in `sasl.enabled.mechanisms`. */
  readonly mechanisms: ReadonlyMap<string, EnabledMechanism>
  /** `sasl.server.max.receive.size`: the maximum request size before authentication. */
  readonly maxReceiveBytes: number
  /** `connection.failed.authentication.delay.ms`: the delay of the response to a failed authentication. */
  readonly failureDelayMs: number
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
}

/** The SASL authentication of one listener. */
export class SaslServer {
  /** In the order in which Kafka lists them. */
  readonly mechanismNames: readonly string[]
  readonly #failures: LogRateLimiter
  readonly options: SaslServerOptions

  constructor(options: SaslServerOptions) {
    this.options = options
    this.#failures = new LogRateLimiter(options.clock, LOG_LIMIT)
    const names = [...options.mechanisms.keys()]
    this.mechanismNames = inHashOrder(names, javaHashCode, bucketsOfCopiedSet(names.length))
  }

  get maxReceiveBytes(): number {
    return this.options.maxReceiveBytes
  }

  /**
   * Creates the authenticator for a new connection.
   * @param dispatcher returns the listener's dispatcher, once it exists
   * @param onAuthenticated called after the first successful authentication
   */
  begin(
    peer: Peer,
    dispatcher: () => RequestDispatcher,
    onAuthenticated: () => void,
  ): SaslAuthenticator {
    return new SaslAuthenticator(this, peer, dispatcher, onAuthenticated)
  }

  /** Converts a failure to a {@link SaslError}. Unexpected errors are logged in full. */
  explain(error: unknown, mechanism: string): SaslError {
    if (error instanceof SaslError) return error
    if (this.#failures.next(() => mechanism)) {
      this.options.logger.error({ mechanism, err: error }, 'Unexpected error during authentication')
    }
    return protocolViolation('an unexpected error')
  }

  /** Logs a failed authentication. The reason must not contain secrets. */
  failed(
    { clientAddress, listener }: Pick<Peer, 'clientAddress' | 'listener'>,
    mechanism: string,
    reason: string,
  ): void {
    const entry = this.#failures.next(() => reason)
    if (entry === undefined) return
    const others = entry.suppressed > 0 ? { othersSince: entry.suppressed } : {}
    const fields = { mechanism: printable(mechanism), reason: printable(reason) }
    this.options.logger.warn(
      { clientAddress, listener, ...fields, ...others },
      'Failed authentication',
    )
  }
}

/** The authentication state of a connection (Kafka's `SaslServerAuthenticator`). */
type Stage =
  /** No valid request has been received. */
  | 'connected'
  /** The ApiVersions response was sent. */
  | 'versions'
  /** A mechanism was selected; its tokens arrive in SaslAuthenticate requests. */
  | 'tokens'
  /** A mechanism was selected with SaslHandshake v0; its tokens arrive without a request header. */
  | 'rawTokens'
  | 'authenticated'
  | 'failed'

/** The APIs that are allowed in each state before authentication. */
const ALLOWED: Readonly<Partial<Record<Stage, readonly number[]>>> = {
  connected: [ApiKey.ApiVersions, ApiKey.SaslHandshake],
  versions: [ApiKey.SaslHandshake],
  tokens: [ApiKey.SaslAuthenticate],
}
/** A token's lifetime can exceed the range of the response field. */
const MAX_SESSION_LIFETIME_MS = Number.MAX_SAFE_INTEGER
/** Kafka's minimum interval between re-authentications. */
const MIN_REAUTH_MS = 1000
/** Position of the error code in an ApiVersions response, after the size and correlation id. */
const VERSIONS_ERROR_AT = 8

/** An authentication in progress. */
interface Attempt {
  readonly mechanism: string
  /** Undefined if the client tries to re-authenticate with a different mechanism. */
  readonly exchange: SaslExchange | undefined
}

/**
 * Authenticates one connection, then passes its requests to the listener's dispatcher until the session
 * expires (KIP-152, KIP-368).
 */
export class SaslAuthenticator implements PeerLogin {
  hasRepeatedNonce = false
  #stage: Stage = 'connected'
  #attempt: Attempt | undefined
  /** The mechanism of the first authentication. Re-authentication must use the same one. */
  #mechanism: string | undefined
  /** Undefined if the session does not expire. */
  #expiresAtMs: number | undefined
  #lastReauthMs = Number.NEGATIVE_INFINITY
  private readonly server: SaslServer
  private readonly peer: Peer
  private readonly dispatcher: () => RequestDispatcher
  private readonly onAuthenticated: () => void

  constructor(
    server: SaslServer,
    peer: Peer,
    dispatcher: () => RequestDispatcher,
    onAuthenticated: () => void,
  ) {
    this.server = server
    this.peer = peer
    this.dispatcher = dispatcher
    this.onAuthenticated = onAuthenticated
    peer.login = this
  }

  overlaps(frame: Buffer): boolean {
    return this.#stage === 'authenticated' && this.dispatcher().overlaps(frame)
  }

  /** See `RequestDispatcher.dispatch`. */
  dispatch(frame: Buffer, peer: Peer): Reply | Promise<Reply> {
    if (this.#stage === 'authenticated') {
      if (this.#expiresAtMs === undefined) return this.dispatcher().dispatch(frame, peer)
      if (!this.#startsReauthentication(frame)) {
        const isExpired = this.server.options.clock.monotonicMs() > this.#expiresAtMs
        return isExpired ? this.#closeExpired() : this.dispatcher().dispatch(frame, peer)
      }
    }
    return this.#handleUnauthenticated(frame, peer)
  }

  handshake(
    mechanism: string,
    version: number,
  ): HandlerResponse<SaslHandshakeResponse> | undefined {
    if (this.#stage !== 'connected' && this.#stage !== 'versions') return undefined
    const { mechanismNames: mechanisms, options } = this.server
    const enabled = options.mechanisms.get(mechanism)
    if (enabled === undefined) {
      this.#fail(mechanism, 'the SASL mechanism is not enabled')
      if (this.#mechanism !== undefined) return CLOSE_CONNECTION
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms: [...mechanisms] }
    }
    const isOther = this.#mechanism !== undefined && this.#mechanism !== mechanism
    this.#attempt = { mechanism, exchange: isOther ? undefined : enabled.server.begin() }
    this.#stage = version === 0 ? 'rawTokens' : 'tokens'
    return { errorCode: ErrorCode.NONE, mechanisms: [...mechanisms] }
  }

  async authenticate(
    token: Buffer,
  ): Promise<HandlerResponse<SaslAuthenticateResponse> | undefined> {
    if (this.#stage !== 'tokens') return undefined
    try {
      const { challenge, sessionLifetimeMs } = await this.#next(token)
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: '',
        authBytes: challenge,
        sessionLifetimeMs,
      }
    } catch (error) {
      const errorMessage = this.#reportFailure(error)
      if (errorMessage === undefined) return CLOSE_CONNECTION
      return {
        errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
        errorMessage,
        authBytes: NO_TOKEN,
        sessionLifetimeMs: 0,
      }
    }
  }

  /** Starts re-authentication if the frame is a permitted SaslHandshake, and returns whether it did. */
  #startsReauthentication(frame: Buffer): boolean {
    if (keyOf(frame) !== ApiKey.SaslHandshake) return false
    const now = this.server.options.clock.monotonicMs()
    if (now - this.#lastReauthMs < MIN_REAUTH_MS) return false
    this.#lastReauthMs = now
    this.#stage = 'versions'
    return true
  }

  async #handleUnauthenticated(frame: Buffer, peer: Peer): Promise<Reply> {
    if (this.#stage === 'rawTokens') return this.#rawToken(frame)
    const key = keyOf(frame)
    if (!ALLOWED[this.#stage]?.includes(key)) {
      return this.#stage === 'tokens' ? this.#refuse(frame, peer) : this.#drop(key)
    }
    const reply = await this.dispatcher().dispatch(frame, peer)
    if (key === ApiKey.ApiVersions && versionsErrorOf(reply) === ErrorCode.NONE) {
      this.#stage = 'versions'
    }
    return (this.#stage as Stage) === 'failed' && !reply.close
      ? this.#closeAfterDelay(reply)
      : reply
  }

  #closeExpired(): Reply {
    const reason = `the session of ${printable(this.peer.principal)} expired, and the client did not re-authenticate`
    this.server.failed(this.peer, this.#mechanism!, reason)
    return { ...CLOSE, loggedReason: reason }
  }

  /** Closes the connection immediately after a request that is not part of authentication. */
  #drop(key: number): Reply {
    const api = apiName(key) ?? 'an unknown request'
    const remedy =
      key === ApiKey.SaslAuthenticate
        ? 'SaslHandshake, which must select the mechanism first'
        : 'authenticating; configure it to use SASL'
    const reason = `the client sent ${api} before ${remedy}`
    this.#fail('', reason)
    const code = key === ApiKey.SaslAuthenticate ? undefined : 'sasl-required'
    return { ...CLOSE, loggedReason: reason, code }
  }

  #refuse(frame: Buffer, peer: Peer): Reply | Promise<Reply> {
    const reason = `Unexpected Kafka request of type ${apiName(keyOf(frame)) ?? 'unknown'} during SASL authentication.`
    this.#fail(this.#attempt!.mechanism, diagnoseSaslFraming(frame, 1)?.description ?? reason)
    const error = new KafkaError(ErrorCode.ILLEGAL_SASL_STATE, reason)
    return this.#closeAfterDelay(this.dispatcher().refuse(frame, peer, error))
  }

  async #rawToken(token: Buffer): Promise<Reply> {
    try {
      const { challenge } = await this.#next(token)
      const size = Buffer.alloc(SIZE_BYTES)
      size.writeInt32BE(challenge.length)
      return { frame: [size, challenge], release: undefined, close: false, throttleMs: 0 }
    } catch (error) {
      const mistake = diagnoseSaslFraming(token, 0)?.description
      const message = this.#reportFailure(error, mistake)
      if (mistake !== undefined || message === undefined) return this.#closeAfterDelay(CLOSE)
      // A raw token has no error response, from which the console could read the cause.
      return this.#closeAfterDelay({
        ...CLOSE,
        loggedReason: printable(message),
        code: 'authentication-failed',
      })
    }
  }

  /** @throws SaslError */
  async #next(token: Buffer): Promise<Step & { readonly sessionLifetimeMs: number }> {
    const { exchange, mechanism } = this.#attempt!
    if (exchange === undefined) {
      throw new SaslError(
        `SASL mechanism '${mechanism}' requested by client is not supported for re-authentication of mechanism '${this.#mechanism}'`,
        'nothing',
      )
    }
    const step = await exchange.next(token)
    const { authenticated } = step
    return {
      ...step,
      sessionLifetimeMs: authenticated === undefined ? 0 : this.#complete(authenticated),
    }
  }

  /** @returns the session lifetime in ms, or 0 if the session does not expire */
  #complete({ name, tokenAuthenticated = false, lifetimeMs }: Authenticated): number {
    const { peer, server } = this
    const { mechanism } = this.#attempt!
    const principal = userPrincipal(name)
    const isFirst = this.#mechanism === undefined
    if (!isFirst && peer.principal !== principal) {
      throw authenticationFailed(
        `Cannot change principals during re-authentication from ${peer.principal.replace(':', '.')}: ${principal.replace(':', '.')}`,
      )
    }
    peer.principal = principal
    peer.tokenAuthenticated = tokenAuthenticated
    this.#mechanism = mechanism
    this.#attempt = undefined
    this.#stage = 'authenticated'
    const { clock, mechanisms } = server.options
    const { maxReauthMs } = mechanisms.get(mechanism)!
    const ends = [lifetimeMs, maxReauthMs > 0 ? maxReauthMs : undefined].filter(
      (each) => each !== undefined,
    )
    const sessionLifetimeMs =
      ends.length === 0 ? 0 : Math.max(0, Math.min(...ends, MAX_SESSION_LIFETIME_MS))
    this.#expiresAtMs = ends.length === 0 ? undefined : clock.monotonicMs() + sessionLifetimeMs
    if (isFirst) this.onAuthenticated()
    return sessionLifetimeMs
  }

  #fail(mechanism: string, reason: string): void {
    this.#stage = 'failed'
    this.#attempt = undefined
    this.server.failed(this.peer, mechanism, reason)
  }

  /** Records a failure and returns the message for the client, or undefined to send none. */
  #reportFailure(error: unknown, reason?: string): string | undefined {
    const { mechanism } = this.#attempt!
    this.hasRepeatedNonce = error instanceof RepeatedNonceError
    const { disclosure, message, cause } = this.server.explain(error, mechanism)
    this.#fail(mechanism, reason ?? (isError(cause) ? cause.message : message))
    if (disclosure === 'message') return message
    if (disclosure === 'nothing') return undefined
    const what = this.#mechanism === undefined ? 'authentication' : 're-authentication'
    return `Authentication failed during ${what} due to invalid credentials with SASL mechanism ${mechanism}`
  }

  /** Delays the response to a failed authentication to slow down guessing, then closes the connection. */
  #closeAfterDelay(reply: Reply): Reply | Promise<Reply> {
    const { clock, failureDelayMs } = this.server.options
    const { closeListeners } = this.peer
    if (failureDelayMs === 0) return { ...reply, close: true }
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel()
        closeListeners.delete(done)
        resolve({ ...reply, close: true })
      }
      const timer = clock.after(failureDelayMs, done)
      closeListeners.add(done)
    })
  }
}

const keyOf = (frame: Buffer): number => (frame.length < 2 ? -1 : frame.readInt16BE(0))

function versionsErrorOf({ frame }: Reply): number | undefined {
  const bytes = Buffer.concat(frame)
  return bytes.length < VERSIONS_ERROR_AT + 2 ? undefined : bytes.readInt16BE(VERSIONS_ERROR_AT)
}
