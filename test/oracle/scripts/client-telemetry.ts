import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Body, Session } from '../../support/requests/session.js'
import type { Script } from '../script.js'

const CLIENT_METRICS = 16
const SET = 0
const NOBODY = 'AAAAAAAAAAAAAAAAAAAAAA'
const ONE = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** An id that is as long as a uuid. */
const idOf = (name: string): string =>
  Buffer.from(name.slice(-16).padEnd(16, '.')).toString('base64url')
const LZ4 = 3
const MAX_BYTES = 1000

/** Clients ask which of their metrics are wanted, and push them (KIP-714). */
export const clientTelemetry: Script = {
  name: 'client-telemetry',
  config: { 'telemetry.max.bytes': `${MAX_BYTES}` },
  receivesTelemetry: true,
  async run(t) {
    await subscriptionsOf(t, 'nothing is wanted', idOf('first'))
    await subscriptionsOf(t, 'nothing is wanted, once more', idOf('first'))
    await push(t, 'nothing is wanted', idOf('first'), 1)
    await subscribe(t, 'all', { 'interval.ms': '100', metrics: '*', match: 'client_id=all' })
    await subscribe(t, 'some', {
      'interval.ms': '60000',
      metrics: 'org.apache.kafka.producer.,org.apache.kafka.consumer.fetch,a.b,c.d,e.f',
      match: 'client_id=(some|all).*,client_source_address=127.0.0.1',
    })
    await subscribe(t, 'more', { metrics: 'x.y.z,a.b', match: 'client_software_name=test' })
    await subscribe(t, 'slow', {
      'interval.ms': '3600000',
      metrics: 'slow',
      match: 'client_id=slow',
    })
    await advertised(t)
    for (const clientId of ['all', 'some', 'something', 'none', 'slow', null]) {
      const label = `the client ${clientId}`
      await subscriptionsOf(t, label, idOf(label), { clientId, on: label })
    }
    await questions(t)
    await pushes(t)
  },
}

/** Nobody takes what clients push, or wants any of it. */
export const unwantedTelemetry: Script = {
  name: 'unwanted-telemetry',
  async run(t) {
    await advertised(t)
    await subscriptionsOf(t, 'nothing is wanted', idOf('first'))
    await push(t, 'nothing is wanted', idOf('first'), 1)
  },
}

async function questions(t: Session): Promise<void> {
  const clientId = 'some'
  const { clientInstanceId, errorCode } = await t.requestUnrecorded(
    ApiKey.GetTelemetrySubscriptions,
    0,
    { clientInstanceId: NOBODY },
    { clientId },
  )
  if (errorCode !== 0 || clientInstanceId === NOBODY) throw new Error('no id was given')
  await subscriptionsOf(t, 'a reserved id', ONE, { clientId })
  await subscriptionsOf(t, 'too early', clientInstanceId, { clientId })
}

async function pushes(t: Session): Promise<void> {
  const options = { clientId: 'some' }
  await push(t, 'without an id', NOBODY, 1, {}, options)
  await push(t, 'with a reserved id', ONE, 1, {}, options)
  await push(t, 'unasked', idOf('second'), 1, {}, options)
  await subscriptionsOf(t, 'after an unknown subscription', idOf('second'), options)
  const cases: readonly [string, object][] = [
    ['nothing', {}],
    ['too much', { metrics: Buffer.alloc(MAX_BYTES + 1) }],
    ['as much as may be', { metrics: largeMetrics() }],
    ['an unknown compression', { compressionType: 9 }],
    ['what is not compressed', { compressionType: LZ4, metrics: Buffer.from('plain') }],
  ]
  for (const [label, body] of cases) {
    const id = idOf(label)
    const { subscriptionId } = await subscriptionsOf(t, label, id, options)
    await push(t, label, id, subscriptionId, body, options)
    await push(t, `${label}, once more`, id, subscriptionId, body, options)
    await push(t, `${label}, the last`, id, subscriptionId, { ...body, terminating: true }, options)
    await push(t, `${label}, after the last`, id, subscriptionId, body, options)
    await subscriptionsOf(t, `${label}, after the last`, id, options)
  }
}

/** An unknown field of OTLP's message, three bytes before its own. */
const largeMetrics = (): Buffer =>
  Buffer.concat([Buffer.from([0x7a, 0xe5, 0x07]), Buffer.alloc(MAX_BYTES - 3)])

interface Options {
  readonly clientId?: string | null
  readonly on?: string
}

function subscriptionsOf(
  t: Session,
  label: string,
  clientInstanceId: string,
  options: Options = {},
): Promise<Body> {
  const body = { clientInstanceId }
  return t.request(label, ApiKey.GetTelemetrySubscriptions, 0, body, options)
}

function push(
  t: Session,
  label: string,
  clientInstanceId: string,
  subscriptionId: number,
  more: object = {},
  options: Options = {},
): Promise<Body> {
  const nothing = { terminating: false, compressionType: 0, metrics: Buffer.alloc(0) }
  const body = { clientInstanceId, subscriptionId, ...nothing, ...more }
  return t.request(label, ApiKey.PushTelemetry, 0, body, options)
}

async function subscribe(t: Session, name: string, settings: Record<string, string>) {
  const configs = Object.entries(settings).map(([key, value]) => ({
    name: key,
    configOperation: SET,
    value,
  }))
  const resources = [{ resourceType: CLIENT_METRICS, resourceName: name, configs }]
  const request = { resources, validateOnly: false }
  await t.request(`the subscription ${name}`, ApiKey.IncrementalAlterConfigs, 1, request)
  const until = ({ configResources }: Body): boolean =>
    configResources.some(({ resourceName }: Body) => resourceName === name)
  await t.requestUnrecorded(
    ApiKey.ListConfigResources,
    1,
    { resourceTypes: [CLIENT_METRICS] },
    { until },
  )
}

/** Whether clients are told that they may push. */
async function advertised(t: Session): Promise<void> {
  const body = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  const { apiKeys } = await t.requestUnrecorded(ApiKey.ApiVersions, 4, body)
  const keys = apiKeys.map(({ apiKey }: Body) => apiKey)
  const asked = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry]
  const listed = { listed: asked.filter((key) => keys.includes(key)) }
  t.record('what is advertised', { kind: 'response', body: listed, bytes: Buffer.alloc(0) })
}
