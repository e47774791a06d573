import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import type { PushTelemetryRequest } from '../../protocol/schema/push-telemetry.ts'
import type { ClientAttributes, RequestedMetrics } from './subscriptions.ts'

/** Minimum time for which an inactive client is retained. */
const MIN_RETENTION_MS = 60_000
/** Minimum number of push intervals for which an inactive client is retained. */
const RETENTION_INTERVALS = 3

const KNOWN_COMPRESSION_TYPES = 5

export interface ClientInstanceOptions extends RequestedMetrics {
  readonly clientAttributes: ClientAttributes
  /** The subscriptions from which the other fields were computed. */
  readonly subscriptions: object
  readonly subscriptionId: number
}

/** Tracks and rate-limits one client's telemetry requests (Kafka's `ClientMetricsInstance`). */
export class ClientInstance implements ClientInstanceOptions {
  readonly clientAttributes
  readonly subscriptions
  readonly subscriptionId
  readonly metrics
  readonly intervalMs
  lastActiveMs = 0
  lastError: ErrorCode = ErrorCode.NONE
  #subscribedMs = 0
  #pushedMs = 0
  #isTerminating = false

  constructor(options: ClientInstanceOptions) {
    this.clientAttributes = options.clientAttributes
    this.subscriptions = options.subscriptions
    this.subscriptionId = options.subscriptionId
    this.metrics = options.metrics
    this.intervalMs = options.intervalMs
  }

  isExpired(nowMs: number): boolean {
    const retentionMs = Math.max(MIN_RETENTION_MS, RETENTION_INTERVALS * this.intervalMs)
    return nowMs - this.lastActiveMs > retentionMs
  }

  /**
   * Allows a subscription request once per interval, or after an error that requires a new
   * subscription.
   */
  acceptSubscriptionRequest(nowMs: number): boolean {
    const isDue = nowMs - Math.max(this.#subscribedMs, this.#pushedMs) >= this.intervalMs
    const mustResubscribe =
      this.lastError === ErrorCode.UNKNOWN_SUBSCRIPTION_ID ||
      this.lastError === ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    if (isDue) this.#subscribedMs = nowMs
    if (isDue || mustResubscribe) this.lastError = ErrorCode.NONE
    return isDue || mustResubscribe
  }

  /** @throws KafkaError if the push is invalid or too early */
  accept(request: PushTelemetryRequest, nowMs: number, maxBytes: number): void {
    const error = this.#validatePush(request, nowMs, maxBytes)
    this.lastError = error?.code ?? ErrorCode.NONE
    this.#isTerminating = request.terminating
    if (error !== undefined) throw error
  }

  /** Creates the error for a request before the end of the interval. */
  tooEarly(): KafkaError {
    const description = `the previous request was less than the push interval (${this.intervalMs} ms) ago`
    return explained(ErrorCode.THROTTLING_QUOTA_EXCEEDED, description)
  }

  #validatePush(
    request: PushTelemetryRequest,
    nowMs: number,
    maxBytes: number,
  ): KafkaError | undefined {
    if (this.#isTerminating) {
      return explained(
        ErrorCode.INVALID_REQUEST,
        'the client has already sent its terminating push',
      )
    }
    // A client sends its first push after a random fraction of the interval.
    const isDue = this.#subscribedMs > this.#pushedMs || nowMs - this.#pushedMs >= this.intervalMs
    if (isDue) this.#pushedMs = nowMs
    else if (!request.terminating) return this.tooEarly()
    const { subscriptionId, compressionType, metrics } = request
    if (subscriptionId !== this.subscriptionId) {
      return invalidField(
        ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
        'subscriptionId',
        this.subscriptionId,
        subscriptionId,
      )
    }
    if (compressionType < 0 || compressionType >= KNOWN_COMPRESSION_TYPES) {
      const expected = `0 to ${KNOWN_COMPRESSION_TYPES - 1}`
      return invalidField(
        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
        'compressionType',
        expected,
        compressionType,
      )
    }
    if (metrics.length <= maxBytes) return undefined
    return invalidField(
      ErrorCode.TELEMETRY_TOO_LARGE,
      'the size of metrics',
      `at most ${maxBytes}`,
      metrics.length,
    )
  }
}
