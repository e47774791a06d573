import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const CLIENT_METRICS = 16
const SET = 0
const ZERO_ID = 'AAAAAAAAAAAAAAAAAAAAAA'
const RESERVED_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** Derives a client instance id from a label. Changing such a label changes the recorded responses. */
const idOf = (name: string): string =>
  Buffer.from(name.slice(-16).padEnd(16, '.')).toString('base64url')
const LZ4 = 3
const MAX_BYTES = 1000

/** Telemetry subscriptions and metric pushes (KIP-714). */
export const clientTelemetry: Script = {
  name: 'client-telemetry',
  config: { 'telemetry.max.bytes': `${MAX_BYTES}` },
  receivesTelemetry: true,
  async run(t) {
    await subscriptionsOf(t, 'no subscription', idOf('first'))
    await subscriptionsOf(t, 'no subscription, repeated [THROTTLING_QUOTA_EXCEEDED]', idOf('first'))
    await push(t, 'no subscription [UNKNOWN_SUBSCRIPTION_ID]', idOf('first'), 1)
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
    await recordAdvertised(t)
    for (const clientId of ['all', 'some', 'something', 'none', 'slow', null]) {
      const label = `the client ${clientId}`
      await subscriptionsOf(t, label, idOf(label), { clientId, on: label })
    }
    await instanceIds(t)
    await pushes(t)
  },
}

/** Telemetry requests to a broker without a metrics receiver. */
export const unwantedTelemetry: Script = {
  name: 'unwanted-telemetry',
  async run(t) {
    await recordAdvertised(t)
    await subscriptionsOf(t, 'no subscription', idOf('first'))
    await push(t, 'no subscription [UNKNOWN_SUBSCRIPTION_ID]', idOf('first'), 1)
  },
}

async function instanceIds(t: Session): Promise<void> {
  const clientId = 'some'
  const { clientInstanceId, errorCode } = await t.requestUnrecorded(
    ApiKey.GetTelemetrySubscriptions,
    0,
    { clientInstanceId: ZERO_ID },
    { clientId },
  )
  if (errorCode !== 0 || clientInstanceId === ZERO_ID)
    throw new Error('the broker assigned no client instance id')
  await subscriptionsOf(t, 'a reserved id', RESERVED_ID, { clientId })
  await subscriptionsOf(t, 'too early [THROTTLING_QUOTA_EXCEEDED]', clientInstanceId, { clientId })
}

async function pushes(t: Session): Promise<void> {
  const options = { clientId: 'some' }
  await push(t, 'without an id [INVALID_REQUEST]', ZERO_ID, 1, {}, options)
  await push(t, 'with a reserved id [INVALID_REQUEST]', RESERVED_ID, 1, {}, options)
  await push(
    t,
    'without a subscription request [UNKNOWN_SUBSCRIPTION_ID]',
    idOf('second'),
    1,
    {},
    options,
  )
  await subscriptionsOf(t, 'after an unknown subscription', idOf('second'), options)
  // Each label is also the source of a client instance id.
  const cases: readonly [label: string, body: object, expected: string][] = [
    ['nothing', {}, 'NONE'],
    ['too much', { metrics: Buffer.alloc(MAX_BYTES + 1) }, 'TELEMETRY_TOO_LARGE'],
    ['as much as may be', { metrics: largeMetrics() }, 'NONE'],
    ['an unknown compression', { compressionType: 9 }, 'UNSUPPORTED_COMPRESSION_TYPE'],
    [
      'what is not compressed',
      { compressionType: LZ4, metrics: Buffer.from('plain') },
      'INVALID_RECORD',
    ],
  ]
  for (const [label, body, expected] of cases) {
    const id = idOf(label)
    const { subscriptionId } = await subscriptionsOf(t, label, id, options)
    await push(t, `${label} [${expected}]`, id, subscriptionId, body, options)
    await push(
      t,
      `${label}, repeated [THROTTLING_QUOTA_EXCEEDED]`,
      id,
      subscriptionId,
      body,
      options,
    )
    await push(
      t,
      `${label}, terminating [${expected}]`,
      id,
      subscriptionId,
      { ...body, terminating: true },
      options,
    )
    await push(
      t,
      `${label}, after terminating [INVALID_REQUEST]`,
      id,
      subscriptionId,
      body,
      options,
    )
    await subscriptionsOf(t, `${label}, after terminating [THROTTLING_QUOTA_EXCEEDED]`, id, options)
  }
}

/** Builds an OTLP message of the maximum size: one unknown field with a three-byte header. */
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
  const defaults = { terminating: false, compressionType: 0, metrics: Buffer.alloc(0) }
  const body = { clientInstanceId, subscriptionId, ...defaults, ...more }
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

/** Records whether ApiVersions lists the telemetry APIs. */
async function recordAdvertised(t: Session): Promise<void> {
  const body = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  const { apiKeys } = await t.requestUnrecorded(ApiKey.ApiVersions, 4, body)
  const keys = apiKeys.map(({ apiKey }: Body) => apiKey)
  const telemetryKeys = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry]
  const listed = { listed: telemetryKeys.filter((key) => keys.includes(key)) }
  t.record('advertised APIs', { kind: 'response', body: listed, bytes: Buffer.alloc(0) })
}
