import { t } from '#tap'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { encodeResponseFrame } from '../../../../../src/protocol/codec/headers.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../../src/protocol/records/builder.ts'
import { Capture } from '../../../../../src/tools/capture/capture.ts'
import { failedRequestFindings } from '../../../../../src/tools/diagnostics/diagnosis/checks/captured-requests.ts'
import { recentClients } from '../../../../../src/tools/diagnostics/diagnosis/checks/recent-clients.ts'
import type { PartitionState } from '../../../../../src/tools/diagnostics/diagnosis/evidence/topic-state.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { newPeer } from '../../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../../support/storage/storage-fixture.ts'

const SIZE_BYTES = 4
const place = { topic: 'orders', partition: 0, leader: 2 } as PartitionState
const topics = new Map([['orders', [place]]])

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
    client: () => [...recentClients(capture.window().exchanges, clock.now()).clients.values()][0]!,
    failures() {
      const background = { topicName: (id: string) => id }
      const context = { topics, background, nowMs: clock.now(), hasFault: () => false }
      return failedRequestFindings(this.client(), context).map(({ text }) => text)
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

t.test('reports a produce error until a later request succeeds', async (t) => {
  const { exchange, failures, client } = simulateClient()
  const it = { client, failures }
  exchange('Produce', 9, produceRequest, produceResponse(ErrorCode.NOT_LEADER_OR_FOLLOWER))
  assertMatch(t, it.failures(), [
    /The request went to broker 1; the leader of `orders-0` is broker 2\.$/,
  ])
  exchange('Produce', 9, produceRequest, produceResponse(ErrorCode.NONE))
  t.strictSame(it.failures(), [], 'a later request succeeded')
})

t.test('reports a Produce request without a response', async (t) => {
  const simulated = simulateClient()
  simulated.exchange('Produce', 9, produceRequest)
  t.strictSame(simulated.failures(), [])
  simulated.clock.advance(4000)
  assertMatch(t, simulated.failures(), [
    /^The broker has not responded to its Produce request for 4 s\./,
  ])
})

t.test('a request that was pending when its client stopped is not reported', async (t) => {
  const session = simulateClient()
  session.exchange('Fetch', 11, { maxWaitMs: 500, minBytes: 1, topics: [] })
  session.disconnect()
  session.clock.advance(10_000)
  t.strictSame(session.failures(), [])
})

t.test('a Metadata error names the failing partition instead of healthy topics', async (t) => {
  const session = simulateClient()
  const topics = ['a', 'b', 'c', 'd'].map((name) => {
    const [errorCode, leaderId] = name === 'd' ? [ErrorCode.LEADER_NOT_AVAILABLE, -1] : [0, 2]
    const partition = { errorCode, partitionIndex: 0, leaderId, replicaNodes: [], isrNodes: [] }
    return { errorCode: 0, name, isInternal: false, partitions: [partition] }
  })
  session.exchange(
    'Metadata',
    5,
    { topics },
    { brokers: [], clusterId: null, controllerId: 1, topics },
  )
  t.match(session.failures().join('\n'), /^[^:]+: d-0 failed with LEADER_NOT_AVAILABLE .*$/)
})

t.test('an unknown topic is reported only until it exists', async (t) => {
  const lookUp = (name: string) => {
    const session = simulateClient()
    const topics = [{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name, partitions: [] }]
    session.exchange('Metadata', 5, { topics }, { brokers: [], topics })
    return session.failures()
  }
  assertMatch(t, lookUp('order'), [
    /UNKNOWN_TOPIC_OR_PARTITION.* The similar topic `orders` exists/,
  ])
  t.strictSame(lookUp('orders'), [])
})

t.test('a produce error remains while its client is connected', async (t) => {
  const it = simulateClient()
  it.exchange('Produce', 7, produceRequest, produceResponse(10))
  it.clock.advance(3_600_000)
  t.match(it.failures().join(), /MESSAGE_TOO_LARGE/)
  it.disconnect()
  t.equal(it.client(), undefined)
})
