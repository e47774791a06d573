import { type Test, t } from '#tap'
import { ApiKey, type ApiName, apiName } from '../../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { includes } from '../../../../../src/protocol/codec/index.ts'
import type { Fault } from '../../../../../src/tools/embedded/faults/faults.ts'
import { type Body, Fixture } from '../../../../support/broker-fixture.ts'
import { sampleMessage } from '../../../../support/harness/faults/sample-message.ts'

/** Longer than any test. */
const HOUR_MS = 3_600_000
const DELAY_MS = 5
const THROTTLE_MS = 10
const SOFTWARE = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }

interface Api {
  readonly api: ApiName
  readonly min: number
  readonly max: number
}

const fixture = await Fixture.start(t)
const { faults, journal } = fixture.broker
const { apiKeys } = await fixture.client().request('ApiVersions', 3, SOFTWARE)
const advertised: Api[] = apiKeys.map(({ apiKey, minVersion, maxVersion }: Body) => ({
  api: apiName(apiKey)!,
  // Produce advertises versions that were removed (KIP-896).
  min: Math.max(minVersion, apis.get(apiKey)!.request.versions.min),
  max: maxVersion,
}))

/** Sends a sample request and waits until the fault fires. */
async function triggerFault(fault: Fault, { api, max }: Api, version = max) {
  const { request } = apis.get(ApiKey[api])!
  const client = fixture.client(`${api} probe`)
  const pending = client.send(api, version, sampleMessage(request, version))
  await fault.waitForHits()
  return { client, pending }
}

/** Fails the sample requests immediately, so that they cannot block or change any state. */
const failProbes = () => faults.error('*', 'UNKNOWN_SERVER_ERROR', { clientId: '/ probe$/' })

/** Defines a test that runs for every advertised API. */
function testEveryApi(name: string, test: (t: Test, api: Api) => Promise<unknown>): void {
  t.test(name, async (t) => {
    t.ok(advertised.length > 30)
    for (const each of advertised) {
      await test(t, each)
      await faults.clear()
    }
  })
}

for (const when of ['before', 'after'] as const) {
  testEveryApi(`every API can be disconnected ${when} processing`, async (t, each) => {
    const { api } = each
    const fault = faults.disconnect(api, when)
    const errors = failProbes()
    const { pending } = await triggerFault(fault, each)
    t.match(await pending, { kind: 'closed' }, api)
    t.equal(errors.hits, when === 'after' ? 1 : 0, `${api}: ${when} processing`)
  })

  testEveryApi(`every API can be dropped or delayed ${when} processing`, async (t, each) => {
    const { api } = each
    for (const kind of ['drop', 'delay'] as const) {
      const fault =
        kind === 'drop' ? faults.drop(api, { when }) : faults.delay(api, HOUR_MS, { when })
      const errors = failProbes()
      const { pending } = await triggerFault(fault, each)
      const label = `${api}: ${kind}`
      t.equal(errors.hits, when === 'after' ? 1 : 0, `${label} ${when} processing`)
      t.equal(journal.entries({ api }).at(-1)!.outcome, undefined, `${label} is unanswered`)
      await fault.stop()
      t.match(await pending, { kind: 'response' }, `${label} has stopped`)
      await errors.stop()
    }
  })
}

testEveryApi('a blackhole fault affects every API', async (t, each) => {
  const { api } = each
  const hole = faults.blackhole(`${api} probe`)
  const errors = failProbes()
  const { pending } = await triggerFault(hole, each)
  t.equal(errors.hits, 0, `${api} has no effect`)
  t.equal(journal.entries({ api }).at(-1)!.outcome, undefined, `${api} is unanswered`)
  await hole.stop()
  t.match(await pending, { kind: 'response' }, `${api} is processed after the fault stops`)
})

testEveryApi('every API responds after a delay', async (t, each) => {
  const { api } = each
  failProbes()
  const { pending } = await triggerFault(faults.delay(api, DELAY_MS), each)
  t.match(await pending, { kind: 'response' }, api)
  const { durationMs } = journal.entries({ api }).at(-1)!
  t.ok(durationMs! >= DELAY_MS - 1, `${api} has taken ${durationMs} ms`)
})

testEveryApi(
  'throttling is enforced, and reported in every version that has the field',
  async (t, each) => {
    const { api, min, max } = each
    const { throttleTimeMs } = apis.get(ApiKey[api])!.response.fields
    failProbes()
    for (let version = min; version <= max; version++) {
      const fault = faults.throttle(api, THROTTLE_MS)
      const startedMs = Date.now()
      const { client, pending } = await triggerFault(fault, each, version)
      const result = await pending
      await fault.stop()
      const label = `${api} v${version}`
      const hasThrottleField =
        throttleTimeMs && includes(throttleTimeMs.modifiers.versions, version)
      const { body } = result as { readonly body: Body }
      t.equal(body.throttleTimeMs ?? 0, hasThrottleField ? THROTTLE_MS : 0, label)
      if (version < max) continue
      await client.request('ApiVersions', 0, {})
      t.ok(Date.now() - startedMs >= THROTTLE_MS - 1, `${label}: the connection is muted`)
    }
  },
)

testEveryApi('every API can be capped or disabled', async (t, { api, min, max }) => {
  // A cap on ApiVersions is visible only in its error response; see versions.test.ts.
  if (api === 'ApiVersions') return
  const client = fixture.client()
  const body = sampleMessage(apis.get(ApiKey[api])!.request, max)
  for (const cap of max > min ? [max - 1, -1] : [-1]) {
    const fault = faults.capVersions(api, cap)
    const { apiKeys } = await client.request('ApiVersions', 3, SOFTWARE)
    const left = apiKeys.find(({ apiKey }: Body) => apiKey === ApiKey[api])
    const expected = { maxVersion: cap }
    if (cap === -1) t.equal(left, undefined, `${api} is not advertised`)
    else t.match(left, expected, `${api} is advertised up to ${cap}`)
    t.match(await fixture.client().send(api, max, body), { kind: 'closed' }, `${api} v${max}`)
    await fault.stop()
  }
})
