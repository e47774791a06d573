import type { ClientQuotas } from '../../../security/quota/client-quotas.ts'
import type { QuotaUsage } from '../../../security/quota/rate-quota.ts'
import type { PrometheusText } from './prometheus-text.ts'

/** Adds quota usage. An empty user or client id label stands for any. */
export function quotaMetrics(text: PrometheusText, quotas: ClientQuotas): void {
  const bytes = [
    ['Produce', quotas.produce.usages()],
    ['Fetch', quotas.fetch.usages()],
  ] as const
  const time = [['Request', quotas.request.usages()]] as const
  const metric = (
    name: string,
    help: string,
    standings: readonly (readonly [resource: string, of: readonly QuotaUsage[]])[],
    value: (standing: QuotaUsage) => number,
  ): void => {
    const samples = standings.flatMap(([resource, each]) =>
      each.map((standing) => {
        const { user, clientId } = standing
        return [{ resource, user, clientId }, value(standing)] as const
      }),
    )
    text.metric(`kafka_server_quota_${name}`, 'gauge', help, samples)
  }
  const perSecond = (standing: QuotaUsage): number => standing.perSecond
  metric(
    'byte_rate',
    'Bytes per second of clients with a quota, Produce and Fetch',
    bytes,
    perSecond,
  )
  metric('request_time', 'CPU percentage used by clients with a quota', time, perSecond)
  metric(
    'throttle_time',
    'Mean throttle time in ms over the last minute',
    [...bytes, ...time],
    ({ avgThrottleMs }) => avgThrottleMs,
  )
}
