import { t } from '#tap'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import type { AnyField, Fields } from '../../../../src/protocol/codec/field.ts'
import {
  decodeRequestHeader,
  decodeResponseFrame,
  encodeResponseFrame,
} from '../../../../src/protocol/codec/headers.ts'
import { decode } from '../../../../src/protocol/codec/index.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../../../src/protocol/metadata-topic.ts'
import { Capture } from '../../../../src/tools/capture/capture.ts'
import { explainRequest } from '../../../../src/tools/capture/explain/explain.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { sampleMessage } from '../../../support/harness/faults/sample-message.ts'
import { requestFrame, sized } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

const SECRET = 'S3cret'
const BLANK = '******'

type Body = Record<string, unknown>

/** Captures the frames that a client sends and receives. */
function startCapture() {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now() })
  const listener = capture.listener()
  const peer = newPeer()
  return {
    captureRequest: (frame: Buffer) => {
      listener.requested(peer, frame)
      return capture.exchanges.at(-1)!.request.bytes
    },
    captureResponse: (frame: readonly Buffer[]) => {
      listener.responded(peer, frame)
      return capture.exchanges.at(-1)!.response!.bytes
    },
  }
}

/** Returns the value with each selected field replaced. */
function replaceFields(
  value: unknown,
  fields: Fields,
  isSelected: (field: AnyField) => boolean,
  replacement: unknown,
) {
  const body = value as Body
  for (const [name, field] of Object.entries(fields)) {
    if (!(name in body)) continue
    const { type } = field
    const inner = type.kind === 'array' ? type.element : type
    if (isSelected(field)) body[name] = replacement
    else if (inner.kind === 'struct') {
      for (const each of type.kind === 'array' ? (body[name] as unknown[]) : [body[name]]) {
        replaceFields(each, inner.fields, isSelected, replacement)
      }
    }
  }
  return body
}

/** Captures a request and response in this version, and decodes the stored copies. */
function captureExchange(api: Api, version: number, request: Body, response: Body) {
  const { captureRequest, captureResponse } = startCapture()
  const requestBytes = captureRequest(requestFrame(api.key, version, 1, request).subarray(4))
  const responseBytes = captureResponse(encodeResponseFrame(api.response, version, 1, response))
  const { bodyOffset } = decodeRequestHeader(requestBytes)
  return {
    bytes: Buffer.concat([requestBytes, responseBytes]),
    request: decode(api.request, version, requestBytes, bodyOffset).value,
    response: decodeResponseFrame(api.response, version, responseBytes).body,
  }
}

const hasSecret = (fields: Fields): boolean =>
  Object.values(fields).some((field) => {
    const inner = field.type.kind === 'array' ? field.type.element : field.type
    return isSecret(field) || (inner.kind === 'struct' && hasSecret(inner.fields))
  })
const isSecret = ({ modifiers }: AnyField) => modifiers.secret

t.test('redacts only the secrets in every version of every message', async (t) => {
  const names = new Set<string>()
  for (const api of apis.values()) {
    const { min, max } = api.request.versions
    for (let version = min; version <= max; version++) {
      const bodies = [api.request, api.response].map((message) => {
        const body = sampleMessage(message, version)
        const make = (replacement: string) =>
          replaceFields(structuredClone(body), message.fields, isSecret, Buffer.from(replacement))
        return { message, secret: make(SECRET), blank: make(BLANK) }
      })
      const [request, response] = bodies as [(typeof bodies)[0], (typeof bodies)[0]]
      if (!hasSecret(api.request.fields) && !hasSecret(api.response.fields)) continue
      names.add(api.name)
      if (api.key === ApiKey.SaslAuthenticate) {
        response.secret.authBytes = Buffer.from(SECRET)
        response.blank.authBytes = Buffer.from(BLANK)
      }
      const redacted = captureExchange(api, version, request.secret, response.secret)
      t.notOk(redacted.bytes.includes(SECRET), `${api.name} v${version}`)
      assertMatch(t, redacted.request, request.blank, `${api.name}Request v${version}`)
      assertMatch(t, redacted.response, response.blank, `${api.name}Response v${version}`)
    }
  }
  t.strictSame([...names].sort(), [
    'AlterUserScramCredentials',
    'CreateDelegationToken',
    'DescribeDelegationToken',
    'ExpireDelegationToken',
    'RenewDelegationToken',
    'SaslAuthenticate',
  ])
})

t.test('redacts passwords in broker configuration', async (t) => {
  const configs = [
    { name: 'ssl.keystore.password', value: SECRET, configOperation: 0 },
    { name: 'listener.name.sasl_ssl.plain.sasl.jaas.config', value: SECRET, configOperation: 0 },
    { name: 'log.retention.ms', value: '600000', configOperation: 0 },
  ]
  const resources = [
    { resourceType: 2, resourceName: 'orders', configs: [{ ...configs[2], name: 'retention.ms' }] },
    { resourceType: 4, resourceName: '1', configs },
  ]
  for (const key of [ApiKey.AlterConfigs, ApiKey.IncrementalAlterConfigs]) {
    const api = apis.get(key)!
    for (const version of [0, 1]) {
      const { request } = captureExchange(api, version, { resources }, { responses: [] })
      const [ofTopic, ofBroker] = (request as { resources: { configs: Body[] }[] }).resources
      assertMatch(t, ofTopic!.configs, [{ value: '600000' }])
      assertMatch(t, ofBroker!.configs, [{ value: BLANK }, { value: BLANK }, { value: '600000' }])
    }
  }
})

t.test('redacts forwarded requests and the metadata log', async (t) => {
  const envelope = captureExchange(
    apis.get(ApiKey.Envelope)!,
    0,
    {
      requestData: Buffer.from(SECRET),
      requestPrincipal: null,
      clientHostAddress: Buffer.from('addr'),
    },
    { responseData: Buffer.from(SECRET), errorCode: 0 },
  )
  t.notOk(envelope.bytes.includes(SECRET))
  t.match(envelope.request, { clientHostAddress: Buffer.from('addr') })
  const snapshot = sampleMessage(apis.get(ApiKey.FetchSnapshot)!.response, 1)
  const { captureResponse, captureRequest } = startCapture()
  for (const version of [12, 17]) {
    for (const isMetadata of [true, false]) {
      const topic = isMetadata ? METADATA_TOPIC : 'an-ordinary-topic'
      const topicId = isMetadata ? METADATA_TOPIC_ID : 'abcdefghijklmnopqrstuQ'
      const partitions = [
        { partitionIndex: 0, errorCode: 0, highWatermark: 1, records: Buffer.from(SECRET) },
      ]
      const fetched = captureExchange(
        apis.get(ApiKey.Fetch)!,
        version,
        { maxWaitMs: 0, minBytes: 0, topics: [] },
        {
          responses: [
            { topic, topicId, partitions: [{ ...partitions[0], abortedTransactions: null }] },
          ],
        },
      )
      t.equal(fetched.bytes.includes(SECRET), !isMetadata, `${topic} v${version}`)
    }
  }
  const { request } = apis.get(ApiKey.FetchSnapshot)!
  captureRequest(requestFrame(ApiKey.FetchSnapshot, 1, 1, sampleMessage(request, 1)).subarray(4))
  const { response } = apis.get(ApiKey.FetchSnapshot)!
  const records = { topics: structuredClone(snapshot.topics) }
  replaceFields(
    records,
    response.fields,
    ({ type }) => type.kind === 'records',
    Buffer.from(SECRET),
  )
  const redacted = captureResponse(encodeResponseFrame(response, 1, 1, { ...snapshot, ...records }))
  t.notOk(redacted.includes(SECRET))
})

t.test('redacts raw SASL tokens in both directions', async (t) => {
  const handshake = requestFrame(ApiKey.SaslHandshake, 0, 1, { mechanism: 'PLAIN' }).subarray(4)
  const handshakeResponse = encodeResponseFrame(apis.get(ApiKey.SaslHandshake)!.response, 0, 1, {
    errorCode: 0,
    mechanisms: ['PLAIN'],
  })
  const tokens = [`\0alice\0${SECRET}`, `n,,n=alice,r=${SECRET}`, SECRET, `\0A\0${SECRET}`]
  for (const token of tokens) {
    const { captureRequest, captureResponse } = startCapture()
    captureRequest(handshake)
    captureResponse(handshakeResponse)
    t.equal(captureRequest(Buffer.from(token)).toString(), '*'.repeat(token.length))
    t.equal(captureResponse([sized(Buffer.from(SECRET))]).toString(), BLANK)
    const next = captureRequest(requestFrame(ApiKey.Heartbeat, 4, 2, HEARTBEAT).subarray(4))
    t.match(next.toString('latin1'), /billing/, 'the next request is not redacted')
  }
  // Connections whose handshake was not captured.
  for (const token of tokens.filter((each) => each !== SECRET)) {
    t.notOk(
      startCapture().captureRequest(Buffer.from(token)).includes(SECRET),
      JSON.stringify(token),
    )
  }
})

t.test('redacts a secret in a truncated frame', async (t) => {
  const whole = requestFrame(ApiKey.SaslAuthenticate, 2, 1, { authBytes: Buffer.from(SECRET) })
  const truncated = startCapture().captureRequest(whole.subarray(4, whole.length - 2))
  t.notOk(truncated.includes('S3'))
  t.equal(truncated.readInt16BE(0), ApiKey.SaslAuthenticate)
  const unknownVersion = Buffer.from(whole.subarray(4))
  unknownVersion.writeInt16BE(9, 2)
  t.notOk(startCapture().captureRequest(unknownVersion).includes('S3'))
})

const HEARTBEAT = { groupId: 'billing', generationId: 1, memberId: 'm' }

t.test('a forwarded request is decoded with only its secrets hidden', async (t) => {
  const envelope = (requestData: Buffer) =>
    requestFrame(ApiKey.Envelope, 0, 1, {
      requestData,
      requestPrincipal: null,
      clientHostAddress: Buffer.alloc(4),
    }).subarray(4)
  const forwarded = (request: Buffer) => {
    const stored = startCapture().captureRequest(envelope(request))
    t.notOk(stored.includes(SECRET))
    return explainRequest(stored).parts.find(({ path }) => path === 'requestData')!
  }
  const configs = [
    { name: 'ssl.key.password', value: SECRET },
    { name: 'log.retention.ms', value: '600000' },
  ]
  const resources = [{ resourceType: 4, resourceName: '1', configs }]
  const request = requestFrame(ApiKey.AlterConfigs, 1, 1, { resources }).subarray(4)
  const values = forwarded(request).inside!.parts.filter(({ path }) => path.endsWith('.value'))
  t.strictSame(
    values.map(({ value }) => value),
    ['[hidden]', '600000'],
  )
  for (const unreadable of [request.subarray(0, -3), envelope(request)]) {
    const { value, inside } = forwarded(unreadable)
    t.strictSame([value, inside], ['[hidden]', undefined])
  }
})
