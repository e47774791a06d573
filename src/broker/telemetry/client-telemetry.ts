import { type Random, randomUuid } from '../../env/random.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { Peer, RequestContext } from '../../network/handler.ts'
import { ZERO_UUID } from '../../protocol/codec/field.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import { uuidHashCode } from '../../protocol/java/uuid.ts'
import { METADATA_TOPIC_ID } from '../../protocol/metadata-topic.ts'
import { crc32c, decompress } from '../../protocol/records/index.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import type { GetTelemetrySubscriptionsResponse } from '../../protocol/schema/get-telemetry-subscriptions.ts'
import type { PushTelemetryRequest } from '../../protocol/schema/push-telemetry.ts'
import { ClientInstance } from './client-instance.ts'
import type { PushedMetrics } from './pushed-metrics.ts'
import type { ClientAttributes, TelemetrySubscriptions } from './subscriptions.ts'

/**
 * Maximum number of cached clients. The least recently active is evicted (Kafka's
 * `CACHE_MAX_SIZE`).
 */
const MAX_CLIENT_INSTANCES = 16_384
/** Maximum size of decompressed metrics, as a multiple of `telemetry.max.bytes`. */
const MAX_EXPANSION = 20
/** Ids that are invalid for a client: the zero id and the metadata topic's id. */
const RESERVED_IDS = new Set([ZERO_UUID, METADATA_TOPIC_ID])
/** Zstandard, LZ4, gzip and Snappy, in order of preference. */
const COMPRESSION_TYPES = [4, 3, 1, 2]

export interface ClientTelemetryOptions {
  readonly subscriptions: TelemetrySubscriptions
  readonly pushed: PushedMetrics
  /** `telemetry.max.bytes`. */
  readonly maxBytes: number
  readonly clock: Clock
  readonly random: Random
}

/**
 * Serves telemetry subscriptions and accepts pushed client metrics (KIP-714, Kafka's
 * `ClientMetricsManager`).
 */
export class ClientTelemetry {
  /** Least recently active first. */
  readonly #instances = new Map<string, ClientInstance>()
  /** The latest client instance id on each connection. */
  readonly #connections = new WeakMap<Peer, string>()
  private readonly options: ClientTelemetryOptions

  constructor(options: ClientTelemetryOptions) {
    this.options = options
  }

  /** Whether any subscription exists. The telemetry APIs are advertised only then. */
  get hasSubscriptions(): boolean {
    return this.options.subscriptions.current.length > 0
  }

  get pushed(): PushedMetrics {
    return this.options.pushed
  }

  /** @throws KafkaError THROTTLING_QUOTA_EXCEEDED if the request is too early */
  subscribe(
    context: RequestContext,
    requestedId: string,
  ): Omit<GetTelemetrySubscriptionsResponse, 'throttleTimeMs'> {
    const { random, maxBytes, clock } = this.options
    const clientInstanceId = requestedId === ZERO_UUID ? randomUuid(random) : requestedId
    const instance = this.#instance(context, clientInstanceId)
    if (!instance.acceptSubscriptionRequest(clock.monotonicMs())) throw instance.tooEarly()
    return {
      errorCode: ErrorCode.NONE,
      clientInstanceId,
      subscriptionId: instance.subscriptionId,
      acceptedCompressionTypes: COMPRESSION_TYPES,
      pushIntervalMs: instance.intervalMs,
      telemetryMaxBytes: maxBytes,
      deltaTemporality: true,
      requestedMetrics: [...instance.metrics],
    }
  }

  push(context: RequestContext, request: PushTelemetryRequest): void {
    const { clientInstanceId, terminating, compressionType, metrics } = request
    if (RESERVED_IDS.has(clientInstanceId)) {
      const expected = 'the id that GetTelemetrySubscriptions returns'
      throw invalidField(ErrorCode.INVALID_REQUEST, 'clientInstanceId', expected, clientInstanceId)
    }
    const instance = this.#instance(context, clientInstanceId)
    const { clock, maxBytes, pushed } = this.options
    instance.accept(request, clock.monotonicMs(), maxBytes)
    if (metrics.length === 0) return
    try {
      const bytes = decompress(compressionType, metrics, maxBytes * MAX_EXPANSION)
      const labels = { client_id: context.clientId ?? '', client_instance_id: clientInstanceId }
      pushed.take(clientInstanceId, labels, bytes, terminating ? 0 : instance.intervalMs)
    } catch (cause) {
      instance.lastError = ErrorCode.INVALID_RECORD
      throw explained(
        ErrorCode.INVALID_RECORD,
        `the metrics cannot be decoded: ${(cause as Error).message}`,
      )
    }
  }

  /** Returns the client instance, updated to the current subscriptions. */
  #instance(context: RequestContext, id: string): ClientInstance {
    const { subscriptions, clock } = this.options
    const nowMs = clock.monotonicMs()
    const { current } = subscriptions
    let instance = this.#instances.get(id)
    if (instance?.isExpired(nowMs)) instance = undefined
    if (instance?.subscriptions !== current) {
      const clientAttributes = instance?.clientAttributes ?? attributesOf(context, id)
      const requested = subscriptions.metricsFor(clientAttributes)
      const inOrder = bucketsOfGrownMap(requested.metrics.length)
      const metrics = inHashOrder(requested.metrics, javaHashCode, inOrder)
      const { intervalMs } = requested
      const subscriptionId = idOf(metrics, intervalMs, id)
      instance = new ClientInstance({
        clientAttributes,
        subscriptions: current,
        metrics,
        intervalMs,
        subscriptionId,
      })
      this.#evictOnClose(context.peer, id)
    }
    instance.lastActiveMs = nowMs
    this.#instances.delete(id)
    this.#instances.set(id, instance)
    if (this.#instances.size > MAX_CLIENT_INSTANCES) {
      this.#instances.delete(this.#instances.keys().next().value!)
    }
    return instance
  }

  /** Evicts the instance when its connection closes, so that a reconnecting client is not throttled. */
  #evictOnClose(peer: Peer, id: string): void {
    if (!this.#connections.has(peer)) {
      peer.closeListeners.add(() => this.#instances.delete(this.#connections.get(peer)!))
    }
    this.#connections.set(peer, id)
  }
}

/** Computes a subscription id that changes with the subscription and differs between clients. */
function idOf(metrics: readonly string[], intervalMs: number, clientInstanceId: string): number {
  const crc = crc32c(Buffer.from(`[${metrics.join(', ')}]${intervalMs}`))
  return (crc | 0) ^ uuidHashCode(clientInstanceId)
}

function attributesOf({ peer, clientId }: RequestContext, id: string): ClientAttributes {
  return {
    client_instance_id: id,
    client_id: clientId ?? undefined,
    client_software_name: peer.clientSoftwareName,
    client_software_version: peer.clientSoftwareVersion,
    client_source_address: peer.clientAddress,
    client_source_port: `${peer.clientPort}`,
  }
}
