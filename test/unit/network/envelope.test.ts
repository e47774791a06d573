import { t } from '#tap'
import { sendEnveloped } from '../../../src/client/envelope.ts'
import type { RequestClient } from '../../../src/client/node-client.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { envelope } from '../../../src/network/envelope.ts'
import { handler, type RequestContext } from '../../../src/network/handler.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { decodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { encodeToBuffer } from '../../../src/protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../src/protocol/errors.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../src/protocol/schema/heartbeat.ts'
import { DefaultPrincipalData } from '../../../src/protocol/schema/principal.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'
import { frameOf } from './heartbeat-dispatcher.ts'

const principal = (type: string, name: string): Buffer =>
  Buffer.concat([
    Buffer.alloc(2),
    encodeToBuffer(DefaultPrincipalData, 0, { type, name, tokenAuthenticated: false }),
  ])

/** Creates an Envelope handler whose inner handler records the client identities. */
function setUp(isActive = true) {
  const seen: string[] = []
  const heartbeat = handler(HeartbeatRequest, HeartbeatResponse, {
    handle: (context, { memberId }) => {
      const { principal, tokenAuthenticated, clientAddress, clientId, apiVersion } = context
      const by = tokenAuthenticated ? ' by token' : ''
      seen.push(`${clientId}: ${principal}${by} at ${clientAddress}`)
      if (memberId === 'late') throw new KafkaError(ErrorCode.NOT_CONTROLLER)
      if (apiVersion === 4) return { errorCode: ErrorCode.REBALANCE_IN_PROGRESS }
      return { errorCode: ErrorCode.UNKNOWN_MEMBER_ID }
    },
    refuse: (_, { code }) => ({ errorCode: code }),
  })
  const { handle } = envelope({ handlers: [heartbeat], logger: silentLogger }, () => isActive)
  const peer = { connectionId: 'a-b-0', listener: 'CONTROLLER', principal: 'User:broker' }
  const forward = async (changes: object = {}) =>
    (await handle({ peer } as RequestContext, {
      requestData: frameOf(),
      requestPrincipal: principal('User', 'alice'),
      clientHostAddress: Buffer.from([10, 0, 0, 7]),
      ...changes,
    })) as { errorCode: number; responseData: Buffer }
  return { seen, forward }
}

t.test('a forwarded request gets a response for the original client', async (t) => {
  const { seen, forward } = setUp()
  const { errorCode, responseData } = await forward()
  t.equal(errorCode, ErrorCode.NONE)
  t.strictSame(decodeResponseFrame(HeartbeatResponse, 3, responseData), {
    correlationId: 1,
    body: { throttleTimeMs: 0, errorCode: ErrorCode.UNKNOWN_MEMBER_ID },
  })
  const local = Buffer.concat([Buffer.alloc(15), Buffer.of(1)])
  await forward({ requestPrincipal: principal('Group', 'b'), clientHostAddress: local })
  t.strictSame(seen, [
    'test: User:alice at 10.0.0.7',
    'test: Group:b at 0000:0000:0000:0000:0000:0000:0000:0001',
  ])
})

t.test('a request that cannot be forwarded is rejected', async (t) => {
  const { forward } = setUp()
  const codeOf = (changes: object) =>
    forward(changes).then(
      () => undefined,
      (error: KafkaError) => error.code,
    )
  const other = requestFrame(ApiKey.ListGroups, 4, 1, { statesFilter: [] }).subarray(4)
  t.equal(await codeOf({ requestData: other }), ErrorCode.UNSUPPORTED_VERSION)
  t.equal(await codeOf({ clientHostAddress: Buffer.of(1) }), ErrorCode.INVALID_REQUEST)
  for (const requestPrincipal of [null, Buffer.alloc(1), Buffer.from([0, 0, 5])]) {
    t.equal(await codeOf({ requestPrincipal }), ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE)
  }
  await t.rejects(setUp(false).forward(), { code: ErrorCode.NOT_CONTROLLER })
})

t.test("a request is forwarded with the client's identity", async (t) => {
  const { seen, forward } = setUp()
  const node = {
    send: (_: unknown, __: unknown, _version: number, body: object) => forward(body),
  } as unknown as RequestClient
  const request = (
    clientAddress: string,
    version = 3,
    memberId = 'm',
    tokenAuthenticated = false,
  ) =>
    sendEnveloped(
      node,
      HeartbeatRequest,
      HeartbeatResponse,
      version,
      { groupId: 'g', generationId: 1, memberId },
      { principal: 'User:a:b', tokenAuthenticated, clientId: null, clientAddress },
    )
  t.equal((await request('10.0.0.7')).errorCode, ErrorCode.UNKNOWN_MEMBER_ID)
  t.equal((await request('::1', 4)).errorCode, ErrorCode.REBALANCE_IN_PROGRESS)
  await request('fe80::a:1%eth0')
  await request('::ffff:10.0.0.7')
  await request('10.0.0.7', 3, 'm', true)
  t.strictSame(seen, [
    'null: User:a:b at 10.0.0.7',
    'null: User:a:b at 0000:0000:0000:0000:0000:0000:0000:0001',
    'null: User:a:b at fe80:0000:0000:0000:0000:0000:000a:0001',
    'null: User:a:b at 0000:0000:0000:0000:0000:ffff:0a00:0007',
    'null: User:a:b by token at 10.0.0.7',
  ])
  await t.rejects(
    request('::1', 3, 'late'),
    { code: ErrorCode.NOT_CONTROLLER },
    'the controller has resigned',
  )
})
