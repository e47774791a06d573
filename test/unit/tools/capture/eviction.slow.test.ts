import * as fc from 'fast-check'
import { t } from '#tap'
import type { Exchange, SentResponse } from '../../../../src/network/interceptor.ts'
import { ApiKey, type ApiName } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { encodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { Capture } from '../../../../src/tools/capture/capture.ts'
import { FetchSessions } from '../../../../src/tools/capture/explain/story/fetch-sessions.ts'
import { readRequest } from '../../../../src/tools/capture/explain/story/reading.ts'
import { exchangeMatcher } from '../../../../src/tools/capture/filter.ts'
import { RequestBuffer } from '../../../../src/tools/capture/request-buffer.ts'
import { RequestJournal } from '../../../../src/tools/diagnostics/journal.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

/** Divides the default limits and the request rate alike. */
const SCALE = 200
const REQUESTS_PER_SECOND = 37 / SCALE
const HOUR_MS = 3_600_000

/** Creates a journal and a capture that receive the same requests. */
function recorders() {
  const clock = new ManualClock()
  const journal = new RequestJournal({ clock, maxEntries: 10_000 / SCALE, retainsOlder: true })
  const limits = { maxExchanges: 20_000 / SCALE, maxRecent: 3000 / SCALE }
  const capture = new Capture({ clock, nowMs: () => clock.now(), limits })
  const listener = capture.listener(1)
  const peer = newPeer()
  const send = (api: ApiName, version: number, body: object, response: object): void => {
    const handler = apis.get(ApiKey[api])!
    const frame = requestFrame(ApiKey[api], version, 1, body).subarray(4)
    const request = readRequest(handler.request, version, { bytes: frame, length: frame.length })
    const sent = encodeResponseFrame(handler.response, version, 1, response)
    const context = { apiKey: ApiKey[api], connectionId: peer.connectionId, peer }
    const exchange = { context, handler, request, frame } as unknown as Exchange
    journal.intercept(exchange, () => response)
    journal.responded(exchange, { response, frame: sent } as SentResponse)
    listener.requested(peer, frame)
    listener.responded(peer, sent)
    clock.advance(1000 / REQUESTS_PER_SECOND)
  }
  return { clock, journal, capture, send }
}

const HEARTBEAT = { groupId: 'g', generationId: 1, memberId: 'm' }
const PRODUCE = { acks: -1, timeoutMs: 1, topicData: [] }
const FETCH = {
  maxWaitMs: 500,
  minBytes: 1,
  topics: [
    { topic: 'orders', partitions: [{ partition: 0, fetchOffset: 7, partitionMaxBytes: 1 }] },
  ],
}
const produced = (errorCode: number) => ({
  responses: [{ name: 'orders', partitionResponses: [{ index: 0, errorCode, baseOffset: 0 }] }],
})
const fetched = (bytes: number, errorCode = 0) => ({
  responses: [
    {
      topic: 'orders',
      partitions: [
        { partitionIndex: 0, errorCode, highWatermark: 7, records: Buffer.alloc(bytes) },
      ],
    },
  ],
})

t.test('a failed request outlasts eight hours of idle consumers', async (t) => {
  const { clock, journal, capture, send } = recorders()
  const idle = (hours: number): void => {
    const endMs = clock.now() + hours * HOUR_MS
    for (let i = 0; clock.now() < endMs; i++) {
      if (i % 50 === 0) send('ListGroups', 0, {}, { errorCode: 0, groups: [] })
      else if (i % 5 === 0) send('Heartbeat', 3, HEARTBEAT, { errorCode: 0 })
      else send('Fetch', 11, FETCH, fetched(0))
    }
  }
  const retained = () =>
    [journal.entries(), capture.exchanges].map((all) =>
      all.flatMap(({ api, number }) => (api === 'Produce' ? number : [])).join(),
    )
  send('Produce', 7, PRODUCE, produced(ErrorCode.MESSAGE_TOO_LARGE))
  send('Produce', 7, PRODUCE, produced(ErrorCode.NONE))
  // 2% of the requests are not routine, and fill the journal's older entries in under two hours.
  idle(1)
  t.strictSame(retained(), ['1,2', '1,2'])
  t.ok(journal.hasEvicted('Fetch', 0))
  t.notOk(journal.hasEvicted('Produce', 0))
  t.strictSame(Object.keys(capture.evictions), ['routineUntilMs'])
  idle(7)
  t.strictSame(retained(), ['1', '1'])
  t.ok(journal.hasEvicted('Produce', 1))
  t.ok(capture.evictions.othersUntilMs)
  t.ok(
    capture.window().exchanges[0]!.number > 2,
    'findings ignore a failure whose retry was evicted',
  )
  const { bytes } = capture.exchanges[0]!.request
  t.equal(bytes.buffer.byteLength, bytes.length, 'it does not retain its shared block')
})

t.test("older requests never displace the journal's latest ones", async (t) => {
  const { journal, send } = recorders()
  for (let i = 0; i < 20_000 / SCALE; i++) send('Produce', 7, PRODUCE, produced(i % 2))
  const after = journal.lastNumber
  for (let i = 0; i < 10_000 / SCALE; i++) send('Heartbeat', 3, HEARTBEAT, { errorCode: 0 })
  t.equal(journal.entries({ after }).length, 10_000 / SCALE)
})

t.test('records, errors and membership changes are not routine', async (t) => {
  const { capture, send } = recorders()
  const heartbeat = (memberEpoch: number, response: object) =>
    send(
      'ConsumerGroupHeartbeat',
      0,
      { groupId: 'g', memberId: 'm', memberEpoch },
      { errorCode: 0, heartbeatIntervalMs: 1, memberEpoch, ...response },
    )
  send('Fetch', 11, FETCH, fetched(0))
  send('Heartbeat', 3, HEARTBEAT, { errorCode: 0 })
  heartbeat(3, {})
  send('Fetch', 11, FETCH, fetched(70))
  send('Fetch', 11, FETCH, fetched(0, ErrorCode.OFFSET_OUT_OF_RANGE))
  send('Heartbeat', 3, HEARTBEAT, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS })
  heartbeat(-1, {})
  heartbeat(3, { memberEpoch: 4 })
  heartbeat(4, { assignment: { topicPartitions: [] } })
  const routine = capture.exchanges.filter(exchangeMatcher('is:routine'))
  t.strictSame(
    routine.map(({ number }) => number),
    [1, 2, 3],
  )
  t.throws(() => exchangeMatcher('is:slow'), /use is:routine/)
})

t.test('the offset of an incremental Fetch survives the eviction', async (t) => {
  const { journal, capture, send } = recorders()
  send('Fetch', 11, { ...FETCH, sessionEpoch: 0 }, { ...fetched(0), sessionId: 9 })
  for (let sessionEpoch = 1; sessionEpoch < 20_000 / SCALE; sessionEpoch++) {
    const response = sessionEpoch === 10 ? fetched(70) : { responses: [] }
    send(
      'Fetch',
      11,
      { ...FETCH, topics: [], sessionId: 9, sessionEpoch },
      { ...response, sessionId: 9 },
    )
  }
  const { exchanges } = capture
  t.equal(exchanges[1]!.number, 11)
  t.equal(new FetchSessions().of(exchanges[1]!, exchanges)?.[0]?.fetchOffset, 7)
  t.strictSame(
    journal
      .entries()
      .slice(0, 3)
      .map(({ number }) => number),
    [1, 11, 12],
  )
})

t.test('the buffer stays ordered and bounded, and reports every eviction', async () => {
  const request = fc.record({
    bytes: fc.nat(150),
    kind: fc.constantFrom('routine', 'failed', 'other'),
  })
  const property = fc.property(
    fc.array(request, { size: 'large' }),
    fc.nat(30),
    (all, maxCount) => {
      const expected = new Set<number>()
      const buffer = new RequestBuffer<{ number: number; bytes: number; kind: string }>({
        maxCount,
        maxBytes: 1000,
        isRoutine: ({ kind }) => kind === 'routine',
        isFailed: ({ kind }) => kind === 'failed',
        onEvicted: ({ number }) => expected.delete(number),
      })
      return all.every((each, number) => {
        expected.add(number)
        buffer.add({ ...each, number })
        const bytes = buffer.all.reduce((sum, one) => sum + one.bytes, 0)
        const isBounded = expected.size <= maxCount && bytes <= 1000
        return isBounded && String(buffer.all.map((one) => one.number)) === String([...expected])
      })
    },
  )
  await fc.assert(property, { seed: 1 })
})

t.test('identical empty fetches share their topics in the journal', async (t) => {
  const { journal, send } = recorders()
  for (const errorCode of [0, 0, 1]) send('Fetch', 11, FETCH, fetched(0, errorCode))
  const [first, second, third] = journal
    .entries()
    .map(({ response }) => (response!.responses as object[])[0])
  t.equal(first, second)
  t.strictSame(third, fetched(0, 1).responses[0])
})
