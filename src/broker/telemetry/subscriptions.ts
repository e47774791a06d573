import type { RE2JS } from 're2js'
import { clientMetricsConfigs } from '../../metadata/config/client-metrics-configs.ts'
import { Config } from '../../metadata/config/config.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { compileRe2 } from '../../protocol/java/re2.ts'

/** Default and maximum interval between a client's requests. */
const DEFAULT_INTERVAL_MS = new Config(clientMetricsConfigs, new Map()).get('interval.ms')
const ALL_METRICS = '*'

/** Client attributes by `match` key. A value is undefined if the client did not send it. */
export type ClientAttributes = Readonly<Record<string, string | undefined>>

/** A `client-metrics` config resource. */
interface Subscription {
  readonly settings: ReadonlyMap<string, string>
  readonly metrics: readonly string[]
  readonly intervalMs: number
  matches(client: ClientAttributes): boolean
}

/** The metrics requested from one client. */
export interface RequestedMetrics {
  /** Metric name prefixes. `*` selects all metrics, and an empty list none. */
  readonly metrics: readonly string[]
  readonly intervalMs: number
}

/** The client metrics subscriptions in the metadata log (KIP-714). */
export class TelemetrySubscriptions {
  #subscriptions: readonly Subscription[] = []
  private readonly metadata: MetadataImage

  constructor(metadata: MetadataImage) {
    this.metadata = metadata
  }

  /** Returns the same array until a subscription changes. */
  get current(): readonly Subscription[] {
    const { CLIENT_METRICS } = ConfigResourceType
    const names = this.metadata.configuredResources(CLIENT_METRICS)
    const all = names.map((name) => this.metadata.configs(CLIENT_METRICS, name))
    const known = this.#subscriptions
    const isSame =
      all.length === known.length && all.every((settings, at) => settings === known[at]!.settings)
    if (!isSame) this.#subscriptions = all.map(subscriptionOf)
    return this.#subscriptions
  }

  metricsFor(client: ClientAttributes): RequestedMetrics {
    const matching = this.current.filter((subscription) => subscription.matches(client))
    const metrics = new Set(matching.flatMap((subscription) => subscription.metrics))
    return {
      metrics: metrics.has(ALL_METRICS) ? [ALL_METRICS] : [...metrics],
      intervalMs: Math.min(DEFAULT_INTERVAL_MS, ...matching.map(({ intervalMs }) => intervalMs)),
    }
  }
}

function subscriptionOf(settings: ReadonlyMap<string, string>): Subscription {
  const config = new Config(clientMetricsConfigs, settings)
  const patterns = new Map<string, RE2JS | undefined>()
  for (const pattern of config.get('match')) {
    const [key = '', expression = ''] = pattern.split('=')
    patterns.set(key.trim(), tryCompile(expression.trim()))
  }
  return {
    settings,
    metrics: config.get('metrics'),
    intervalMs: config.get('interval.ms'),
    matches: (client) =>
      [...patterns].every(([key, pattern]) => {
        const attribute = client[key]
        return attribute !== undefined && pattern?.matches(attribute) === true
      }),
  }
}

/** Returns undefined for Java-only regex syntax. Such a pattern matches no client. */
function tryCompile(expression: string): RE2JS | undefined {
  try {
    return compileRe2(expression)
  } catch {
    return undefined
  }
}
