import type { Clock } from '../../env/time/clock.ts'
import { otlpPoints } from '../../protocol/otlp/metrics.ts'

/** Maximum series per client and in total. Additional series are dropped. */
const MAX_SERIES = { perClient: 2000, total: 50_000 }
/** Maximum attributes per series, and maximum length of each string. */
const MAX_LABELS = 16
const MAX_TEXT_LENGTH = 200
/**
 * Series are exposed for this many intervals after the last push, and for at least
 * `MIN_RETENTION_MS`.
 */
const RETENTION_INTERVALS = 3
const MIN_RETENTION_MS = 60_000

export interface PushedSeries {
  /** The client's metric name, such as `org.apache.kafka.producer.record.queue.time.avg`. */
  readonly name: string
  readonly isCounter: boolean
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

interface Client {
  readonly series: Map<string, PushedSeries>
  /** Time at which its series expire. */
  endMs: number
}

/** Stores the latest metrics pushed by each client. */
export class PushedMetrics {
  readonly #clients = new Map<string, Client>()
  private readonly clock: Clock
  private readonly maxSeries: typeof MAX_SERIES

  constructor(clock: Clock, maxSeries: typeof MAX_SERIES = MAX_SERIES) {
    this.clock = clock
    this.maxSeries = maxSeries
  }

  /**
   * @param labels identify the client
   * @param metrics an OTLP `MetricsData` message
   * @param intervalMs time until the next push, or 0 if this is the last
   * @throws ProtobufError
   */
  take(
    clientInstanceId: string,
    labels: Readonly<Record<string, string>>,
    metrics: Buffer,
    intervalMs: number,
  ): void {
    const points = [...otlpPoints(metrics)]
    this.#evictExpired()
    const client = this.#clients.get(clientInstanceId) ?? { series: new Map(), endMs: 0 }
    client.endMs =
      this.clock.monotonicMs() + Math.max(MIN_RETENTION_MS, RETENTION_INTERVALS * intervalMs)
    const count = [...this.#clients.values()].reduce((sum, { series }) => sum + series.size, 0)
    const { perClient, total } = this.maxSeries
    let capacity = Math.min(perClient - client.series.size, total - count)
    for (const { name, isCounter, isDelta, value, attributes } of points) {
      const pairs = [...attributes].slice(0, MAX_LABELS).map((pair) => pair.map(truncate))
      const series = { ...Object.fromEntries(pairs), ...labels }
      const key = JSON.stringify([truncate(name), pairs])
      const before = client.series.get(key)
      if (before === undefined && capacity-- <= 0) continue
      const sum = isDelta ? (before?.value ?? 0) + value : value
      client.series.set(key, { name: truncate(name), isCounter, labels: series, value: sum })
    }
    if (client.series.size > 0) this.#clients.set(clientInstanceId, client)
  }

  /** Returns the series of all active clients. */
  all(): PushedSeries[] {
    this.#evictExpired()
    return [...this.#clients.values()].flatMap(({ series }) => [...series.values()])
  }

  #evictExpired(): void {
    const nowMs = this.clock.monotonicMs()
    for (const [id, { endMs }] of this.#clients) if (endMs <= nowMs) this.#clients.delete(id)
  }
}

const truncate = (text: string): string => text.slice(0, MAX_TEXT_LENGTH)
