import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { t } from '#tap'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { encodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import { HeartbeatResponse } from '../../../../src/protocol/schema/heartbeat.ts'
import { Capture, type CaptureLimits } from '../../../../src/tools/capture/capture.ts'
import { exchangeMatcher, FilterError } from '../../../../src/tools/capture/filter.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { until } from '../../../support/until.ts'

const SIZE_BYTES = 4
const MB = 1024 * 1024

function captureWith(limits: Partial<CaptureLimits> = {}) {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now(), limits })
  const listener = capture.listener(3)
  const peer = newPeer()
  const request = (key: number, version: number, id: number, body: object) =>
    listener.requested(peer, requestFrame(key, version, id, body).subarray(SIZE_BYTES))
  const heartbeat = (id: number, groupId = 'billing') =>
    request(ApiKey.Heartbeat, 4, id, { groupId, generationId: 1, memberId: 'm' })
  const respond = (id: number, errorCode = 0) =>
    listener.responded(peer, encodeResponseFrame(HeartbeatResponse, 4, id, { errorCode }))
  return { clock, capture, listener, peer, request, heartbeat, respond }
}

t.test('pairs a request and its response into one exchange', async (t) => {
  const { clock, capture, peer, heartbeat, respond } = captureWith()
  heartbeat(7)
  assertMatch(t, capture.exchanges, [{ outcome: 'waiting', response: undefined, errors: [] }])
  clock.advance(5)
  respond(7, 25)
  t.equal(capture.exchanges.length, 1)
  assertMatch(t, capture.exchanges[0], {
    number: 1,
    connection: { id: peer.connectionId, broker: 3, listener: peer.listener },
    content: 'request',
    api: 'Heartbeat',
    version: 4,
    correlationId: 7,
    clientId: 'test',
    outcome: 'answered',
    durationMs: 5,
    errors: ['UNKNOWN_MEMBER_ID'],
    groups: ['billing'],
  })
  const { request, response } = capture.exchanges[0]!
  t.equal(request.bytes.length, request.length)
  t.equal(response!.bytes.toString('hex'), '0000000700000000000019' + '00')
})

t.test('matches responses to requests when some have no response', async (t) => {
  const { capture, listener, peer, heartbeat, respond } = captureWith()
  respond(1)
  for (const id of [2, 3, 4, 5]) heartbeat(id)
  respond(3)
  listener.responded(peer, [])
  listener.closed(peer)
  t.strictSame(
    capture.exchanges.map(({ correlationId, outcome }) => [correlationId, outcome]),
    [
      [2, 'silent'],
      [3, 'answered'],
      [4, 'silent'],
      [5, 'closed'],
    ],
  )
})

t.test('records why a connection was closed and which request caused it', async (t) => {
  const { capture, listener, peer, heartbeat } = captureWith()
  heartbeat(1)
  listener.refused(peer, 'the request breaks off')
  listener.refused(peer, 'an HTTP request', Buffer.from('GET /topics?token=secret HTTP/1.1'))
  listener.closed(peer)
  assertMatch(t, capture.exchanges, [
    { api: 'Heartbeat', refusal: 'the request breaks off', outcome: 'closed' },
    { content: 'unknown', api: undefined, refusal: 'an HTTP request', request: { length: 33 } },
  ])
  t.equal(capture.exchanges[1]!.request.bytes.toString(), 'GET /topics?toke')
})

t.test('stays within its limits and counts dropped exchanges', async (t) => {
  const few = captureWith({ maxExchanges: 3 })
  for (let id = 1; id <= 20; id++) few.heartbeat(id)
  few.respond(2)
  t.strictSame(
    few.capture.exchanges.map(({ number }) => number),
    [18, 19, 20],
  )
  const small = captureWith({ maxBytes: 1200, maxFrameBytes: 12 })
  for (let id = 1; id <= 5; id++) small.heartbeat(id)
  t.equal(small.capture.exchanges.length, 2)
  t.match(small.capture.exchanges[0]!.request, { bytes: { length: 12 }, length: 31 })
  const slow = captureWith({ maxExchangesPerSecond: 2, maxBytesPerSecond: 1, shortBytes: 9 })
  for (let id = 1; id <= 11; id++) slow.heartbeat(id)
  for (let id = 1; id <= 11; id++) slow.respond(id)
  slow.clock.advance(1000)
  slow.heartbeat(12)
  t.strictSame(
    slow.capture.exchanges.slice(6).map(({ number, outcome }) => [number, outcome]),
    [
      [7, 'answered'],
      [8, 'answered'],
      [12, 'waiting'],
    ],
  )
  t.equal(slow.capture.onlyCounted, 3)
  t.equal(slow.capture.exchanges[1]!.request.bytes.length, 9)
  slow.capture.clear()
  t.strictSame([slow.capture.exchanges.length, slow.capture.onlyCounted], [0, 0])
})

t.test('samples quiet connections alongside busy ones', async (t) => {
  const { clock, capture, listener, heartbeat } = captureWith({ maxExchangesPerSecond: 10 })
  const quiet = { ...newPeer(), connectionId: 'quiet' }
  for (let second = 0; second < 4; second++) {
    for (let id = 0; id < 100; id++) heartbeat(id)
    listener.requested(quiet, requestFrame(ApiKey.Heartbeat, 4, second, {}).subarray(SIZE_BYTES))
    clock.advance(1000)
  }
  const kept = capture.exchanges.map(({ connection }) => connection.id)
  t.equal(kept.filter((id) => id === 'quiet').length, 4)
  t.equal(capture.onlyCounted, 404 - kept.length)
  t.ok(kept.length < 60, `${kept.length} of 404`)
})

t.test('long polls resolve on a change or on timeout', async (t) => {
  const { clock, capture, heartbeat } = captureWith()
  heartbeat(1)
  await capture.changed(0, 1000)
  const events: string[] = []
  const { revision } = capture
  const changedPoll = capture.changed(revision, 1000).then(() => events.push('change'))
  heartbeat(2)
  clock.advance(100)
  await changedPoll
  const late = capture.changed(capture.revision, 1000).then(() => events.push('timeout'))
  clock.advance(999)
  await Promise.resolve()
  t.strictSame(events, ['change'])
  clock.advance(1)
  await late
  t.strictSame(events, ['change', 'timeout'])
})

t.test('filters exchanges by their content', async (t) => {
  const { clock, capture, listener, peer, request, heartbeat, respond } = captureWith()
  heartbeat(1)
  clock.advance(20)
  respond(1, 27)
  request(ApiKey.Fetch, 12, 2, {
    maxWaitMs: 1,
    minBytes: 1,
    topics: [{ topic: 'orders', partitions: [] }],
  })
  const partitions = [{ partitionIndex: 0, errorCode: 3, highWatermark: -1, records: null }]
  const responses = [
    { topic: 'orders', partitions: [{ ...partitions[0], abortedTransactions: null }] },
  ]
  listener.responded(peer, encodeResponseFrame(FetchResponse, 12, 2, { responses } as never))
  const topicId = 'abcdefghijklmnopqrstuQ'
  const topics = [{ topicId, partitions: [] }]
  request(ApiKey.Fetch, 13, 3, { maxWaitMs: 1, minBytes: 1, topics })
  listener.refused(peer, 'no')
  const found = (filter: string) => {
    const matches = exchangeMatcher(filter, (topic) => (topic === topicId ? 'orders' : topic))
    return capture.exchanges.filter(matches).map(({ number }) => number)
  }
  t.strictSame(found(''), [1, 2, 3])
  t.strictSame(found('api:fetch,Produce'), [2, 3])
  t.strictSame(found('-api:Fetch'), [1])
  t.strictSame(found('client:test after:1'), [2, 3])
  t.strictSame(found('client:"te st"'), [])
  t.strictSame(found('client:/^te/ broker:3'), [1, 2, 3])
  t.strictSame(found(`connection:${peer.connectionId} broker:2`), [])
  t.strictSame(found('error:*'), [1, 2, 3])
  t.strictSame(found('error:unknown_topic_or_partition'), [2])
  t.strictSame(found('topic:orders'), [2, 3])
  t.strictSame(found('group:/bill/'), [1])
  t.strictSame(found('slower:19.5'), [1])
  for (const wrong of ['fetch', 'api:', 'api:Nothing', 'slower:x', 'client:/(/', 'toString:1']) {
    t.throws(() => found(wrong), FilterError, wrong)
  }
})

t.test('requests without a response use bounded memory', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  const { capture, listener, peer } = captureWith({ maxBytes: MB })
  const frame = requestFrame(ApiKey.Heartbeat, 4, 1, { groupId: 'g'.repeat(30_000) })
  const before = process.memoryUsage().arrayBuffers
  for (let i = 0; i < 500; i++) listener.requested(peer, frame.subarray(SIZE_BYTES))
  // A dereferenced WeakRef target stays alive until the end of the current job.
  await new Promise((resolve) => setImmediate(resolve))
  t.ok(capture.exchanges.length < 50)
  // Background threads free collected buffers a little later.
  await until(() => {
    collect()
    return process.memoryUsage().arrayBuffers - before < 5 * MB
  }, 'the memory of 500 requests to be freed')
})

t.test('a tap does not accuse the responses of a very long pipeline', async (t) => {
  const { capture, peer } = captureWith()
  const listener = capture.listener(3, true)
  const body = { groupId: 'billing', generationId: 1, memberId: 'm' }
  for (let id = 0; id <= 1000; id++)
    listener.requested(peer, requestFrame(ApiKey.Heartbeat, 4, id, body).subarray(SIZE_BYTES))
  listener.responded(peer, encodeResponseFrame(HeartbeatResponse, 4, 0, { errorCode: 0 }))
  t.match(capture.exchanges[1], { correlationId: 1, outcome: 'waiting' })
})
