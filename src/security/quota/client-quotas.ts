import type { Clock } from '../../env/time/clock.ts'
import { monotonicMs } from '../../env/time/machine-time.ts'
import { clientQuotas } from '../../metadata/client-quota.ts'
import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { HandlerResponse, RequestContext } from '../../network/handler.ts'
import type { MeasuredRequest, RequestQuotas } from '../../network/quotas.ts'
import { ApiKey } from '../../protocol/api-keys.ts'
import { fetchingReplica } from '../../protocol/fetch-replica.ts'
import type { FetchRequest } from '../../protocol/schema/fetch.ts'
import { isPromise } from '../../util/is-promise.ts'
import { ClientLimits } from './client-limits.ts'
import { ConnectionQuota } from './connection-quota.ts'
import { MutationQuota } from './mutation-quota.ts'
import { RateQuota } from './rate-quota.ts'
import { RequestUsage } from './request-usage.ts'

/** A node's client quotas and their usage (Kafka's `QuotaManagers`). */
export class ClientQuotas implements RequestQuotas {
  areSet = false
  readonly produce: RateQuota
  readonly fetch: RateQuota
  readonly request: RateQuota
  /** Per IP address. */
  readonly connections: ConnectionQuota
  /** Enforced by the active controller. */
  readonly mutations: MutationQuota
  private readonly stopwatch

  /**
   * @param clock the pacing clock
   * @param config the static configuration
   * @param stopwatch the time source for measuring request handling, in ms
   */
  constructor(clock: Clock, config: BrokerConfig, stopwatch = monotonicMs) {
    this.stopwatch = stopwatch
    const window = {
      samples: config.get('quota.window.num'),
      sampleMs: config.get('quota.window.size.seconds') * 1000,
    }
    this.produce = new RateQuota(clock, window)
    this.fetch = new RateQuota(clock, window)
    this.request = new RateQuota(clock, window, window.sampleMs)
    this.connections = new ConnectionQuota(clock, window)
    this.mutations = new MutationQuota(clock, {
      samples: config.get('controller.quota.window.num'),
      sampleMs: config.get('controller.quota.window.size.seconds') * 1000,
    })
  }

  onMetadataUpdate({ quotasChanged }: MetadataDelta, { security }: MetadataImage): void {
    if (!quotasChanged) return
    const quotas = [...clientQuotas(security).values()]
    this.produce.limits = new ClientLimits(quotas, 'producer_byte_rate')
    this.fetch.limits = new ClientLimits(quotas, 'consumer_byte_rate')
    this.request.limits = new ClientLimits(quotas, 'request_percentage')
    this.mutations.limits = new ClientLimits(quotas, 'controller_mutation_rate')
    this.connections.set(quotas)
    this.areSet = [this.produce, this.fetch, this.request].some(({ limits }) => !limits.isEmpty)
  }

  measure(
    measured: MeasuredRequest,
    handle: () => HandlerResponse<unknown> | Promise<HandlerResponse<unknown>>,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    if (!this.#isLimited(measured.context) || isExempt(measured)) return handle()
    const usage = new RequestUsage(this, measured, this.stopwatch)
    const { context } = measured
    if (context.apiKey === ApiKey.Fetch) context.fetchQuota = usage
    const response = handle()
    usage.handled()
    if (!isPromise(response)) {
      usage.settle()
      return response
    }
    return response.then((settled) => {
      usage.settle()
      return settled
    })
  }

  /** Returns whether any of the client's quotas applies to the request. */
  #isLimited(context: RequestContext): boolean {
    const { apiKey } = context
    const ofBytes =
      apiKey === ApiKey.Produce ? this.produce : apiKey === ApiKey.Fetch ? this.fetch : undefined
    return [this.request, ofBytes].some((quota) => quota?.limits.of(context) !== undefined)
  }
}

/** Exempts the inter-broker requests that the cluster depends on. */
function isExempt({ context: { apiKey }, request }: MeasuredRequest): boolean {
  if (apiKey === ApiKey.Fetch) return fetchingReplica(request as FetchRequest) >= 0
  return apiKey === ApiKey.WriteTxnMarkers
}
