import { t } from '#tap'
import { encodeRequestFrame, encodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { AlterConfigsRequest } from '../../../../src/protocol/schema/alter-configs.ts'
import { ApiVersionsResponse } from '../../../../src/protocol/schema/api-versions.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../../src/protocol/schema/heartbeat.ts'
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../src/protocol/schema/list-offsets.ts'
import { SaslAuthenticateRequest } from '../../../../src/protocol/schema/sasl-authenticate.ts'
import {
  type Explanation,
  explainRequest,
  explainResponse,
} from '../../../../src/tools/capture/explain/explain.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const header = { correlationId: 7, clientId: 'me' }
const withoutSize = (frame: Buffer[]) => Buffer.concat(frame).subarray(4)
const rows = ({ parts }: Explanation) =>
  parts.map(({ path, length, type, value }) => [path, length, type, value])
const noteOf = ({ parts }: Explanation, path: string) =>
  parts.find((part) => part.path === path)?.note

t.test('explains a request and its header version', async (t) => {
  const body = { groupId: 'g', generationId: 1, memberId: 'm' }
  const flexible = explainRequest(
    withoutSize(encodeRequestFrame(HeartbeatRequest, 4, header, body)),
  )
  t.match(flexible, { api: 'Heartbeat', version: 4, headerVersion: 2 })
  t.strictSame(rows(flexible).slice(0, 7), [
    ['header.requestApiKey', 2, 'int16', 12],
    ['header.requestApiVersion', 2, 'int16', 4],
    ['header.correlationId', 4, 'int32', 7],
    ['header.clientId', 4, 'string', 'me'],
    ['header', 1, 'tag count', 0],
    ['groupId', 2, 'string', 'g'],
    ['generationId', 4, 'int32', 1],
  ])
  t.equal(noteOf(flexible, 'header.requestApiKey'), 'Heartbeat')
  t.match(noteOf(flexible, 'header.requestApiVersion'), /v2, .*flexible since version 4/)

  const plain = explainRequest(withoutSize(encodeRequestFrame(HeartbeatRequest, 3, header, body)))
  t.equal(plain.headerVersion, 1)
  t.match(
    noteOf(plain, 'header.requestApiVersion'),
    /v1, .*Heartbeat v3 predates the first flexible version, v4/,
  )
})

t.test('explains a response and names its error codes', async (t) => {
  const frame = withoutSize(encodeResponseFrame(HeartbeatResponse, 4, 7, { errorCode: 27 }))
  const found = explainResponse(frame, 'Heartbeat', 4)
  t.match(found, { api: 'Heartbeat', version: 4, headerVersion: 1 })
  t.equal(noteOf(found, 'errorCode'), 'REBALANCE_IN_PROGRESS')
})

t.test('a rejected ApiVersions request gets a version 0 response', async (t) => {
  const body = { errorCode: 35, apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 4 }] }
  const frame = withoutSize(encodeResponseFrame(ApiVersionsResponse, 0, 7, body))
  const found = explainResponse(frame, 'ApiVersions', 99)
  t.match(found, { version: 0, headerVersion: 0 })
  t.match(noteOf(found, 'errorCode'), /^UNSUPPORTED_VERSION.*ApiVersions v99.*KIP-511/s)
  t.match(found.parts.at(-1), { path: 'apiKeys[0].maxVersion', value: 4 })
})

t.test('marks unknown data as unknown', async (t) => {
  const unknownVersion = withoutSize(
    encodeRequestFrame(HeartbeatRequest, 4, header, {
      groupId: 'g',
      generationId: 1,
      memberId: 'm',
    }),
  )
  unknownVersion.writeInt16BE(9, 2)
  t.match(explainRequest(unknownVersion).parts.at(-1), {
    offset: 13,
    type: 'malformed',
    value: 'HeartbeatRequest has versions 0 to 4, not 9',
  })
  const token = explainRequest(Buffer.from('n,,n=alice,r=fyko+d2lbbFgONRv9qkxdawL'))
  t.equal(token.api, null)
  t.match(token.parts.at(-1), { type: 'malformed', value: '[hidden]', note: /SaslHandshake v0/ })
  const reasonOf = (bytes: Buffer) => explainRequest(bytes).parts.at(-1)?.value
  t.match(reasonOf(Buffer.from('GET / HTTP/1.1')), /HTTP/)
  t.match(reasonOf(Buffer.from('16030100c8010000c40303', 'hex')), /TLS/)
  assertMatch(t, explainRequest(Buffer.alloc(0)).parts, [{ type: 'malformed', length: 0 }])
})

t.test('hides secrets', async (t) => {
  const body = { authBytes: Buffer.from('\0alice\0wonder') }
  const found = explainRequest(
    withoutSize(encodeRequestFrame(SaslAuthenticateRequest, 2, header, body)),
  )
  t.match(
    found.parts.find(({ path }) => path === 'authBytes'),
    { length: 14, value: '[hidden]' },
  )
  t.notMatch(JSON.stringify(found), new RegExp(Buffer.from('wonder').toString('hex')))
})

t.test('hides passwords in configuration but shows other values', async (t) => {
  const valueOfConfig = (resourceType: number, name: string) => {
    const configs = [{ name, value: 'wonder' }]
    const body = { resources: [{ resourceType, resourceName: '1', configs }], validateOnly: false }
    const found = explainRequest(
      withoutSize(encodeRequestFrame(AlterConfigsRequest, 2, header, body)),
    )
    return found.parts.find(({ path }) => path === 'resources[0].configs[0].value')?.value
  }
  t.equal(valueOfConfig(4, 'ssl.keystore.password'), '[hidden]')
  t.equal(valueOfConfig(4, 'log.retention.ms'), 'wonder')
  t.equal(valueOfConfig(2, 'retention.ms'), 'wonder')
})

t.test('names numeric values according to their message', async (t) => {
  const topics = [{ name: 'tea', partitions: [{ partitionIndex: 0, timestamp: -2n }] }]
  const frame = withoutSize(
    encodeRequestFrame(ListOffsetsRequest, 7, header, { replicaId: -1, topics }),
  )
  const found = explainRequest(frame)
  t.equal(noteOf(found, 'topics[0].partitions[0].timestamp'), 'the earliest offset')
  t.equal(noteOf(found, 'isolationLevel'), 'READ_UNCOMMITTED')
})

t.test('explains the retained part of a truncated frame', async (t) => {
  const body = { groupId: 'g'.repeat(300), generationId: 1, memberId: 'm' }
  const frame = withoutSize(encodeRequestFrame(HeartbeatRequest, 4, header, body))
  const found = explainRequest(frame.subarray(0, 100), { length: frame.length })
  t.match(found.parts.at(-1), { path: 'groupId', type: 'omitted' })
})

t.test(
  'the special timestamps of ListOffsets have their meaning only in the request',
  async (t) => {
    const path = 'topics[0].partitions[0]'
    for (const timestamp of [-1n, -2n, -3n, -4n, -5n, -6n]) {
      const topics = [
        {
          name: 'orders',
          partitions: [{ partitionIndex: 0, errorCode: 0, timestamp, offset: -1 }],
        },
      ]
      const request = explainRequest(
        withoutSize(encodeRequestFrame(ListOffsetsRequest, 11, header, { replicaId: -1, topics })),
      )
      const response = explainResponse(
        withoutSize(encodeResponseFrame(ListOffsetsResponse, 11, 7, { topics })),
        'ListOffsets',
        11,
      )
      t.match(noteOf(request, `${path}.timestamp`), /^the .*offset/)
      t.match(
        noteOf(response, `${path}.timestamp`) ?? '',
        timestamp === -1n ? /^no timestamp: no record matched/ : /^$/,
      )
      t.match(noteOf(response, `${path}.offset`), /no record matched/)
    }
  },
)
