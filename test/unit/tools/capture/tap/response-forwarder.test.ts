import { t } from '#tap'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { encodeResponseFrame } from '../../../../../src/protocol/codec/headers.ts'
import { FindCoordinatorResponse } from '../../../../../src/protocol/schema/find-coordinator.ts'
import { HeartbeatResponse } from '../../../../../src/protocol/schema/heartbeat.ts'
import { ResponseForwarder } from '../../../../../src/tools/capture/tap/response-forwarder.ts'
import { requestFrame, sized } from '../../../../support/network/server-fixture.ts'

const HEARTBEAT = { groupId: 'g', generationId: 1, memberId: 'm' }

function createForwarder() {
  const sent: Buffer[] = []
  let opened: (() => void) | undefined
  const known = new Set<string>()
  const forwarder = new ResponseForwarder({
    isKnown: ({ host }) => known.has(host),
    proxyAddressOf: (host) => (known.has(host) ? { host: 'here', port: 21_300 } : undefined),
    open: (addresses) =>
      new Promise((resolve) => {
        opened = () => {
          for (const { host } of addresses) known.add(host)
          resolve()
        }
      }),
    send: (pieces) => sent.push(...pieces),
  })
  const request = (key: number, version: number, id: number, body: object) =>
    forwarder.expect(requestFrame(key, version, id, body).subarray(4))
  return {
    forwarder,
    request,
    text: () => Buffer.concat(sent).toString('latin1'),
    open: () => opened!(),
  }
}

const heartbeatResponse = (id: number) =>
  Buffer.concat(encodeResponseFrame(HeartbeatResponse, 4, id, { errorCode: 0 }))

const coordinator = (id: number, host: string) =>
  Buffer.concat(
    encodeResponseFrame(FindCoordinatorResponse, 1, id, {
      errorCode: 0,
      nodeId: 1,
      host,
      port: 9092,
      coordinators: [],
    }),
  )

t.test('holds later responses while a proxy port is being opened', async (t) => {
  const { forwarder, request, text, open } = createForwarder()
  request(ApiKey.Heartbeat, 4, 1, HEARTBEAT)
  request(ApiKey.FindCoordinator, 1, 2, { key: 'g', keyType: 0 })
  request(ApiKey.Heartbeat, 4, 3, HEARTBEAT)
  const bytes = Buffer.concat([
    heartbeatResponse(1),
    coordinator(2, 'kafka1'),
    heartbeatResponse(3),
  ])
  for (const byte of bytes) forwarder.push(Buffer.from([byte]))
  t.equal(text(), heartbeatResponse(1).toString('latin1'))
  t.ok(forwarder.isBusy)
  open()
  await new Promise((resolve) => setImmediate(resolve))
  t.notOk(forwarder.isBusy)
  t.ok(text().includes('here'))
  t.notOk(text().includes('kafka1'))
  t.ok(text().endsWith(heartbeatResponse(3).toString('latin1')))
})

t.test('forwards unmatched responses unchanged', async (t) => {
  const { forwarder, request, text } = createForwarder()
  const empty = sized(Buffer.alloc(0))
  const token = sized(Buffer.from('r=nonce,s=salt,i=4096'))
  const foreign = Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')
  request(ApiKey.Produce, 9, 5, { acks: 0, timeoutMs: 1, topicData: [] })
  request(ApiKey.Heartbeat, 4, 6, HEARTBEAT)
  const bytes = Buffer.concat([token, empty, heartbeatResponse(6), heartbeatResponse(99), foreign])
  for (let at = 0; at < bytes.length; at += 7) forwarder.push(bytes.subarray(at, at + 7))
  forwarder.end()
  t.equal(text(), bytes.toString('latin1'))
})

t.test('rewrites the addresses in a response that arrives out of order', async (t) => {
  const { forwarder, request, text, open } = createForwarder()
  request(ApiKey.FindCoordinator, 1, 1, { key: 'g', keyType: 0 })
  request(ApiKey.Heartbeat, 4, 2, HEARTBEAT)
  forwarder.push(Buffer.concat([heartbeatResponse(2), coordinator(1, 'kafka1')]))
  open()
  await new Promise(setImmediate)
  t.match(text(), /here/)
  t.notMatch(text(), /kafka1/)
})
