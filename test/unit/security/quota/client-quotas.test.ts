import { t } from '#tap'
import { BrokerConfig } from '../../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.ts'
import { MetadataState } from '../../../../src/metadata/metadata-state.ts'
import {
  type HandlerResponse,
  NO_RESPONSE,
  type RequestContext,
} from '../../../../src/network/handler.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ClientQuotas } from '../../../../src/security/quota/client-quotas.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

/** Quotas of the client `app`, with simulated request durations. */
class QuotaFixture {
  readonly clock = new ManualClock()
  readonly quotas: ClientQuotas
  readonly #state = new MetadataState('cluster')
  #spentMs = 0

  constructor(limits: Readonly<Record<string, number>>) {
    const config = new BrokerConfig(new Map(singleNodeProperties))
    this.quotas = new ClientQuotas(this.clock, config, () => this.#spentMs)
    for (const [key, value] of Object.entries(limits)) this.set(key, value)
  }

  set(key: string, value: number | undefined): void {
    const entity = [{ entityType: 'client-id', entityName: 'app' }]
    const data = { entity, key, value: value ?? 0, remove: value === undefined }
    this.#state.replay({ type: 'ClientQuotaRecord', data } as never)
    this.quotas.onMetadataUpdate(this.#state.takeDelta(), this.#state)
  }

  /** Returns the throttle time in ms. */
  async request(
    apiKey: ApiKey,
    {
      bytes = 0,
      takesMs = 0,
      request = {},
      handle = (_: RequestContext): HandlerResponse<unknown> => ({}),
    },
  ): Promise<number> {
    const peer = newPeer()
    const context = { peer, principal: peer.principal, clientId: 'app', apiKey, throttleTimeMs: 0 }
    const measured = { context: context as unknown as RequestContext, request, bytes }
    await this.quotas.measure(measured, () => {
      this.#spentMs += takesMs
      return handle(measured.context)
    })
    return context.throttleTimeMs
  }
}

t.test('throttles a producer over its quota, even with acks=0', async (t) => {
  const fixture = new QuotaFixture({ producer_byte_rate: 1000 })
  const acked = { bytes: 10_000, request: { acks: 1 } }
  t.equal(
    await fixture.request(ApiKey.Produce, acked),
    0,
    'a burst of ten seconds of quota is allowed',
  )
  t.equal(await fixture.request(ApiKey.Produce, acked), 10_000)
  fixture.clock.advance(20_000)
  t.equal(await fixture.request(ApiKey.Produce, acked), 0)
  const unacked = { bytes: 1000, request: { acks: 0 }, handle: () => NO_RESPONSE }
  t.equal(await fixture.request(ApiKey.Produce, unacked), 1000)
})

t.test('the request quota throttles for at most one second', async (t) => {
  const fixture = new QuotaFixture({ request_percentage: 1 })
  t.equal(await fixture.request(ApiKey.Metadata, { takesMs: 100 }), 0)
  t.equal(await fixture.request(ApiKey.Metadata, { takesMs: 5 }), 500)
  t.equal(await fixture.request(ApiKey.Metadata, { takesMs: 500 }), 1000)
  const unacked = { takesMs: 500, request: { acks: 0 } }
  t.equal(await fixture.request(ApiKey.Produce, unacked), 0, 'acks=0 is exempt')
})

t.test('the longest throttle time applies', async (t) => {
  const fixture = new QuotaFixture({ request_percentage: 1, producer_byte_rate: 1000 })
  const busy = { bytes: 10_100, takesMs: 150, request: { acks: 1 } }
  t.equal(await fixture.request(ApiKey.Produce, busy), 1000)
  t.equal(await fixture.request(ApiKey.Produce, { ...busy, bytes: 1900 }), 2000)
})

t.test('a throttled fetch returns nothing and uses no quota', async (t) => {
  const fixture = new QuotaFixture({ consumer_byte_rate: 1000 })
  const fetch = async (bytes: number) => {
    const observed: unknown[] = []
    const handle = ({ fetchQuota }: RequestContext): object => {
      observed.push(fetchQuota!.maxBytes, fetchQuota!.allows(bytes))
      return {}
    }
    const request = { replicaId: -1, replicaState: { replicaId: -1 } }
    return [...observed, await fixture.request(ApiKey.Fetch, { handle, request }), ...observed]
  }
  t.strictSame(await fetch(9000), [0, 10_000, true])
  t.strictSame(await fetch(3000), [2000, 10_000, false])
  t.strictSame(await fetch(1000), [0, 10_000, true])
})

t.test('inter-broker requests are exempt', async (t) => {
  const fixture = new QuotaFixture({ consumer_byte_rate: 1, request_percentage: 0.001 })
  const handle = ({ fetchQuota }: RequestContext): object => {
    t.equal(fetchQuota, undefined)
    return {}
  }
  const request = { replicaId: 2, replicaState: { replicaId: -1 } }
  t.equal(await fixture.request(ApiKey.Fetch, { handle, request, takesMs: 100 }), 0)
  t.equal(await fixture.request(ApiKey.WriteTxnMarkers, { takesMs: 100 }), 0)
})

t.test('nothing is measured without quotas', async (t) => {
  const fixture = new QuotaFixture({})
  t.equal(fixture.quotas.areSet, false)
  fixture.set('controller_mutation_rate', 1)
  t.equal(fixture.quotas.areSet, false, 'the mutation quota does not measure requests')
  fixture.set('producer_byte_rate', 1)
  t.equal(fixture.quotas.areSet, true)
  fixture.set('producer_byte_rate', undefined)
  t.equal(fixture.quotas.areSet, false)
})

t.test('a fetch is measured only if the client has a quota for that', async (t) => {
  const fixture = new QuotaFixture({ producer_byte_rate: 1 })
  const seen: unknown[] = []
  const handle = ({ fetchQuota }: RequestContext): object => {
    seen.push(fetchQuota)
    return {}
  }
  const request = { replicaId: -1, replicaState: { replicaId: -1 } }
  await fixture.request(ApiKey.Fetch, { handle, request })
  fixture.set('request_percentage', 1)
  await fixture.request(ApiKey.Fetch, { handle, request })
  t.equal(seen[0], undefined)
  t.ok(seen[1], 'the request quota can throttle a fetch')
})
