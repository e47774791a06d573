import { LogRateLimiter } from '../env/log-rate-limiter.ts'
import type { Logger } from '../env/logger.ts'
import type { Clock } from '../env/time/clock.ts'
import { apiName } from '../protocol/api-keys.ts'
import { readInt32 } from '../protocol/big-endian.ts'
import { ErrorCode, errorName, isRetriableCode } from '../protocol/errors.ts'
import { type FrameDiagnosis, MAX_ANALYZED_BYTES } from '../protocol/mistakes/mistake.ts'
import { describeReason, type RejectionReason } from '../protocol/rejection.ts'
import type { Peer, RequestContext } from './handler.ts'

const LIMITS = { periodMs: 10_000, maxMessages: 20 }
/** Without a size prefix, a Produce request starts with its version, which reads as a size below this. */
const TINY_SIZE = 14
/** Minimum length of the input that is examined for a missing size prefix. */
const MIN_SUSPECT_BYTES = 4 * TINY_SIZE + 1

/** No client library causes these. An application can provoke the other rejections on purpose. */
const PROTOCOL_MISTAKES: readonly RejectionReason['kind'][] = [
  'append-time-flag',
  'missing-transactional-flag',
  'missing-transactional-id',
  'repeated-partition',
]
/** These have retriable error codes, but the request has caused them, and not the state of the cluster. */
const RETRIABLE_MISTAKES: readonly RejectionReason['kind'][] = [
  'invalid-field',
  'session-epoch',
  'unknown-fetch-session',
  'unknown-partition',
  'unknown-share-session',
]
/** The errors that correct clients expect, and those that the authentication logs itself. */
const QUIET_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.ELECTION_NOT_NEEDED,
  ErrorCode.ILLEGAL_SASL_STATE,
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.TOPIC_ALREADY_EXISTS,
  ErrorCode.UNSUPPORTED_SASL_MECHANISM,
])

/** Selects the log level of a rejection. Those that occur in healthy use are only for debugging. */
function levelOf(api: string, code: ErrorCode, { kind }: RejectionReason): keyof Logger {
  if (PROTOCOL_MISTAKES.includes(kind)) return 'warn'
  if (RETRIABLE_MISTAKES.includes(kind)) return 'info'
  // The authorizer logs a denial in Kafka's format.
  const isLogged = kind === 'not-authorized'
  const isLookup = api.includes('Describe')
  return isLogged || isLookup || isRetriableCode(code) || QUIET_ERRORS.has(code) ? 'debug' : 'info'
}

/** Tests whether the start of a frame looks like a Produce request without its size prefix. */
export function mayLackSizePrefix(bytes: Buffer): boolean {
  if (bytes.length < MIN_SUSPECT_BYTES) return false
  const size = readInt32(bytes, 0)
  return size >= 0 && size < TINY_SIZE
}

/** Bytes from a client that may contain an encoding mistake. */
export interface SuspectRequest {
  readonly bytes: Buffer
  /** Whether the bytes start where the size prefix belongs. */
  readonly hasSize: boolean
  /** The log message. */
  readonly event: string
  /** The log level if no mistake explains the bytes. */
  readonly level: 'warn' | 'info' | 'debug'
  /** Receives the result of the analysis, unless the rate limit skips it. */
  readonly onAnalyzed?: (found: FrameDiagnosis | undefined) => void
}

/** Analyzes and logs malformed requests, and logs rejected ones, with a rate limit. The analysis loads on first use. */
export class MalformedLog {
  readonly #limiter: LogRateLimiter
  readonly #rejectionLimiter: LogRateLimiter
  #previous: Promise<unknown> = Promise.resolve()
  private readonly logger: Logger
  private readonly clock: Clock

  constructor(logger: Logger, clock: Clock) {
    this.logger = logger
    this.clock = clock
    this.#limiter = new LogRateLimiter(clock, LIMITS)
    this.#rejectionLimiter = new LogRateLimiter(clock, LIMITS)
  }

  /** @param frame the request, without its size prefix */
  reportRejections(context: RequestContext, frame: Buffer): void {
    const { peer, connectionId, clientId, apiKey, rejections = [] } = context
    for (const rejection of rejections) {
      const { code, reason, topic, partition } = rejection
      if (reason === undefined) continue
      if (reason.kind === 'malformed-batch') {
        const event = `Rejected a record batch: ${reason.violation}`
        const onAnalyzed: SuspectRequest['onAnalyzed'] = (found) => {
          rejection.mistake = found?.description
        }
        this.report(peer, { bytes: frame, hasSize: false, event, level: 'warn', onAnalyzed })
        continue
      }
      const api = apiName(apiKey)!
      const level = levelOf(api, code, reason)
      const field = reason.kind === 'invalid-field' ? reason.field : ''
      const allowed =
        level === 'debug'
          ? { suppressed: 0 }
          : this.#rejectionLimiter.next(() =>
              [clientId, api, code, topic, reason.kind, field].join(),
            )
      if (allowed === undefined) continue
      const others = allowed.suppressed > 0 && { othersSince: allowed.suppressed }
      const isAccepted = code === ErrorCode.NONE
      const error = isAccepted ? undefined : errorName(code)
      const request = `${/^[AEIOU]/.test(api) ? 'an' : 'a'} ${api} request`
      this.logger[level](
        { connectionId, clientId, topic, partition, error, ...others },
        `${isAccepted ? `Accepted ${request} that loses data on Apache Kafka` : `Rejected ${request}`}: ${describeReason(reason)}`,
      )
    }
  }

  report(
    { connectionId, clientAddress }: Peer,
    { bytes, hasSize, event, level, onAnalyzed }: SuspectRequest,
  ): void {
    const { length } = bytes
    // A retry differs only in its correlation id.
    const withoutId = (): string =>
      bytes.toString('hex', 0, 4) + bytes.toString('hex', hasSize ? 12 : 8, 256)
    const allowed = this.#limiter.next(() => `${clientAddress} ${event} ${length} ${withoutId()}`)
    if (allowed === undefined) return
    const copy = Buffer.from(bytes.subarray(0, MAX_ANALYZED_BYTES))
    const others = allowed.suppressed > 0 && { othersSince: allowed.suppressed }
    const analyze = async (): Promise<void> => {
      const { diagnoseFrame } = await import('../protocol/mistakes/diagnose.ts')
      // Offsets count from the size prefix, as on the wire.
      const found = diagnoseFrame(copy, { hasSize, length, offset: hasSize ? 0 : 4 })
      const mistake = found?.mistake?.kind
      onAnalyzed?.(found)
      const isExplained = mistake !== undefined || (found?.candidates.length ?? 0) > 0
      const fields = { connectionId, reason: found?.description, mistake, ...others }
      // A valid request of a version that is not served also arrives here.
      if (found || level !== 'debug') this.logger[isExplained ? 'warn' : level](fields, event)
      // One analysis per event-loop iteration.
      await new Promise<void>((resolve) => this.clock.after(0, resolve))
    }
    this.#previous = this.#previous
      .then(analyze)
      .catch((err: unknown) => this.logger.debug({ connectionId, err }, event))
  }
}
