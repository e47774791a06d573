import { t } from '#tap'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { encodeResponseFrame } from '../../../../../src/protocol/codec/headers.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../../src/protocol/records/builder.ts'
import { Capture } from '../../../../../src/tools/capture/capture.ts'
import { capturedRequests } from '../../../../../src/tools/diagnostics/diagnosis/checks/captured-requests.ts'
import { HistoryView } from '../../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { newPeer } from '../../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../../support/storage/storage-fixture.ts'

const SIZE_BYTES = 4

/** Simulates a client of broker 1 and exposes its diagnostics. */
function simulateClient() {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now() })
  const listener = capture.listener(1)
  const peer = newPeer()
  let id = 0
  return {
    clock,
    disconnect: () => listener.closed(peer),
    exchange(api: keyof typeof ApiKey, version: number, request: object, responseBody?: object) {
      const key = ApiKey[api]
      listener.requested(peer, requestFrame(key, version, ++id, request).subarray(SIZE_BYTES))
      if (responseBody === undefined) return
      const { response } = apis.get(key)!
      listener.responded(peer, encodeResponseFrame(response, version, id, responseBody))
    },
    failures() {
      const context = { capture: capture.window(), history: new HistoryView([], String) }
      return [...capturedRequests(context)].map(({ text }) => text)
    },
  }
}

const produceRequest = {
  transactionalId: null,
  acks: -1,
  timeoutMs: 1000,
  topicData: [
    {
      name: 'orders',
      partitionData: [
        { index: 0, records: buildBatch({ records: [{ value: Buffer.from('x') }] }) },
      ],
    },
  ],
}
const produceResponse = (errorCode: number) => ({
  responses: [{ name: 'orders', partitionResponses: [{ index: 0, errorCode, baseOffset: 0 }] }],
})

t.test('reports a Produce request without a response', async (t) => {
  const simulated = simulateClient()
  simulated.exchange('Produce', 9, produceRequest)
  t.strictSame(simulated.failures(), [])
  simulated.clock.advance(4000)
  assertMatch(t, simulated.failures(), [
    /^The broker has not responded to its Produce request for 4 s\./,
  ])
  simulated.exchange('Produce', 9, produceRequest, produceResponse(ErrorCode.NONE))
  t.strictSame(simulated.failures(), [], 'a later request succeeded')
})

t.test('a request that was pending when its client stopped is not reported', async (t) => {
  const session = simulateClient()
  session.exchange('Fetch', 11, { maxWaitMs: 500, minBytes: 1, topics: [] })
  session.disconnect()
  session.clock.advance(10_000)
  t.strictSame(session.failures(), [])
})
