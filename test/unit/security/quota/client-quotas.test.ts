import t from 'tap'
import { BrokerConfig } from '../../../../src/metadata/config/broker-config.js'
import { singleNodeProperties } from '../../../../src/metadata/config/defaults.js'
import { MetadataState } from '../../../../src/metadata/metadata-state.js'
import {
  type HandlerResponse,
  NO_RESPONSE,
  type RequestContext,
} from '../../../../src/network/handler.js'
import { ApiKey } from '../../../../src/protocol/api-keys.js'
import { ClientQuotas } from '../../../../src/security/quota/client-quotas.js'
import { newPeer } from '../../../support/broker/data-plane-fixture.js'
import { ManualClock } from '../../../support/storage/storage-fixture.js'

/** Quotas of the client `app`; requests take as long as the test says. */
class Rig {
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

  /** @returns how long the client has to pause */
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
  const rig = new Rig({ producer_byte_rate: 1000 })
  const acked = { bytes: 10_000, request: { acks: 1 } }
  t.equal(await rig.request(ApiKey.Produce, acked), 0, 'ten seconds of it may come at once')
  t.equal(await rig.request(ApiKey.Produce, acked), 10_000)
  rig.clock.advance(20_000)
  t.equal(await rig.request(ApiKey.Produce, acked), 0)
  const unheard = { bytes: 1000, request: { acks: 0 }, handle: () => NO_RESPONSE }
  t.equal(await rig.request(ApiKey.Produce, unheard), 1000)
})

t.test('the request quota throttles for at most one second', async (t) => {
  const rig = new Rig({ request_percentage: 1 })
  t.equal(await rig.request(ApiKey.Metadata, { takesMs: 100 }), 0)
  t.equal(await rig.request(ApiKey.Metadata, { takesMs: 5 }), 500)
  t.equal(await rig.request(ApiKey.Metadata, { takesMs: 500 }), 1000)
  const unheard = { takesMs: 500, request: { acks: 0 } }
  t.equal(await rig.request(ApiKey.Produce, unheard), 0, 'not for what is not answered')
})

t.test('the longest throttle time applies', async (t) => {
  const rig = new Rig({ request_percentage: 1, producer_byte_rate: 1000 })
  const busy = { bytes: 10_100, takesMs: 150, request: { acks: 1 } }
  t.equal(await rig.request(ApiKey.Produce, busy), 1000)
  t.equal(await rig.request(ApiKey.Produce, { ...busy, bytes: 1900 }), 2000)
})

t.test('a throttled fetch returns nothing and uses no quota', async (t) => {
  const rig = new Rig({ consumer_byte_rate: 1000 })
  const fetch = async (bytes: number) => {
    const told: unknown[] = []
    const handle = ({ fetchQuota }: RequestContext): object => {
      told.push(fetchQuota!.maxBytes, fetchQuota!.allows(bytes))
      return {}
    }
    const request = { replicaId: -1, replicaState: { replicaId: -1 } }
    return [...told, await rig.request(ApiKey.Fetch, { handle, request }), ...told]
  }
  t.strictSame(await fetch(9000), [0, 10_000, true])
  t.strictSame(await fetch(3000), [2000, 10_000, false])
  t.strictSame(await fetch(1000), [0, 10_000, true])
})

t.test('inter-broker requests are exempt', async (t) => {
  const rig = new Rig({ consumer_byte_rate: 1, request_percentage: 0.001 })
  const handle = ({ fetchQuota }: RequestContext): object => {
    t.equal(fetchQuota, undefined)
    return {}
  }
  const request = { replicaId: 2, replicaState: { replicaId: -1 } }
  t.equal(await rig.request(ApiKey.Fetch, { handle, request, takesMs: 100 }), 0)
  t.equal(await rig.request(ApiKey.WriteTxnMarkers, { takesMs: 100 }), 0)
})

t.test('nothing is measured without quotas', async (t) => {
  const rig = new Rig({})
  t.equal(rig.quotas.areSet, false)
  rig.set('controller_mutation_rate', 1)
  t.equal(rig.quotas.areSet, false, 'requests themselves cost nothing of this one')
  rig.set('producer_byte_rate', 1)
  t.equal(rig.quotas.areSet, true)
  rig.set('producer_byte_rate', undefined)
  t.equal(rig.quotas.areSet, false)
})

t.test('a fetch is measured only if the client has a quota for that', async (t) => {
  const rig = new Rig({ producer_byte_rate: 1 })
  const seen: unknown[] = []
  const handle = ({ fetchQuota }: RequestContext): object => {
    seen.push(fetchQuota)
    return {}
  }
  const request = { replicaId: -1, replicaState: { replicaId: -1 } }
  await rig.request(ApiKey.Fetch, { handle, request })
  rig.set('request_percentage', 1)
  await rig.request(ApiKey.Fetch, { handle, request })
  t.equal(seen[0], undefined)
  t.ok(seen[1], 'it may have to pause for the time that requests take')
})
