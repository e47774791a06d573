import type { QuotaWindow } from '../util/sampled-rate.ts'

/** Limits on a server's connections and their memory. The names are Kafka's settings. */
export interface ServerLimits {
  /** `socket.request.max.bytes`: a larger request closes its connection. */
  readonly requestMaxBytes: number
  /** `connections.max.idle.ms`: a connection without traffic for this long is closed. */
  readonly maxIdleMs: number
  /** `max.connections`: further connections wait until one closes. */
  readonly maxConnections: number
  /** `max.connection.creation.rate`, per second: further connections wait. */
  readonly maxConnectionRate: number
  /** The window for rates: `quota.window.num` and `quota.window.size.seconds`. */
  readonly rateWindow: QuotaWindow
  /** Per-listener limits (`listener.name.*`), by listener name. */
  readonly listeners: ReadonlyMap<string, ListenerLimits>
  /** The inter-broker listener if clients have another one. It is exempt from the broker-wide limits. */
  readonly protectedListener: string | undefined
  /** `max.connections.per.ip`: further connections are closed immediately. */
  readonly maxConnectionsPerIp: number
  /** `max.connections.per.ip.overrides`, by address. */
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>
  /**
   * `queued.max.request.bytes`: reading stops while this many bytes of requests are in flight. The same limit
   * applies separately to large requests that are still being received.
   */
  readonly queuedMaxRequestBytes: number
  /** Maximum number of in-flight requests per connection. */
  readonly maxInFlight: number
  /**
   * Maximum bytes of received, undispatched requests per connection before reading pauses. A single request above
   * this size is a large request.
   */
  readonly maxQueuedBytes: number
  /** Maximum unsent response bytes per connection before its requests wait. */
  readonly maxUnsentBytes: number
}

export type ListenerLimits = Pick<ServerLimits, 'maxConnections' | 'maxConnectionRate'>

/** Defaults for limits that Kafka does not have, or leaves to its heap size. */
export const DEFAULT_BOUNDS = {
  queuedMaxRequestBytes: 64 * 1024 * 1024,
  maxInFlight: 64,
  maxQueuedBytes: 64 * 1024,
  maxUnsentBytes: 1024 * 1024,
} as const
