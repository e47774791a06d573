import { t } from '#tap'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { encodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { ErrorCode, errorName } from '../../../../src/protocol/errors.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import {
  buildControlBatch,
  ControlRecordType,
} from '../../../../src/protocol/records/control-records.ts'
import { Capture } from '../../../../src/tools/capture/capture.ts'
import type { Exchange } from '../../../../src/tools/capture/exchange.ts'
import { FetchSessions } from '../../../../src/tools/capture/explain/story/fetch-sessions.ts'
import { describeExchange } from '../../../../src/tools/capture/explain/story/story.ts'
import { formatDuration } from '../../../../src/util/format.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

const SIZE_BYTES = 4
const READ_COMMITTED = 1
const TOPIC_ID = 'Zm9vYmFyYmF6cXV4cXV1eA'

/** Captures exchanges on one connection and summarizes them. */
function startCapture(maxFrameBytes = 100_000) {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now(), limits: { maxFrameBytes } })
  const listener = capture.listener(1)
  const peer = newPeer()
  const sessions = new FetchSessions()
  const background = {
    topicName: (id: string) => (id === TOPIC_ID ? 'orders' : id),
    sessionPartitions: (exchange: Exchange) => sessions.of(exchange, capture.exchanges),
  }
  let id = 0
  return {
    /** @param responseBody undefined while the response is pending */
    summarize(
      api: keyof typeof ApiKey,
      version: number,
      request: object,
      responseBody?: object,
      tookMs = 0,
    ) {
      const key = ApiKey[api]
      listener.requested(peer, requestFrame(key, version, ++id, request).subarray(SIZE_BYTES))
      clock.advance(tookMs)
      if (responseBody !== undefined) {
        const { response } = apis.get(key)!
        listener.responded(peer, encodeResponseFrame(response, version, id, responseBody))
      }
      return describeExchange(capture.exchanges.at(-1)!, background)
    },
  }
}

const fetchRequest = (fetchOffset: number, more: object = {}) => ({
  maxWaitMs: 500,
  minBytes: 1,
  topics: [
    { topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }] },
  ],
  ...more,
})
const fetchResponse = (partition: object, more: object = {}) => ({
  responses: [
    {
      topic: 'orders',
      partitions: [
        {
          partitionIndex: 0,
          errorCode: 0,
          highWatermark: 42,
          lastStableOffset: 42,
          logStartOffset: 0,
          abortedTransactions: null,
          records: null,
          ...partition,
        },
      ],
    },
  ],
  ...more,
})
const records = (count: number, more: object = {}) =>
  buildBatch({
    baseOffset: 40,
    records: Array.from({ length: count }, () => ({ key: null, value: Buffer.from('x') })),
    ...more,
  } as Parameters<typeof buildBatch>[0])

t.test('explains why a Fetch returns no records', async (t) => {
  const { summarize } = startCapture()
  assertMatch(t, summarize('Fetch', 11, fetchRequest(42)), {
    text: 'test fetches orders-0 from offset 42: no records yet, waiting up to 500 ms',
    tone: 'waiting',
    causes: [/long poll/],
  })
  assertMatch(t, summarize('Fetch', 11, fetchRequest(42), fetchResponse({}), 500), {
    text: 'test fetches orders-0 from offset 42: no new records, the high watermark is 42',
    tone: 'quiet',
    causes: [/waited 500 ms for more records\.$/],
  })
  const held = fetchResponse({ lastStableOffset: 40 })
  assertMatch(
    t,
    summarize('Fetch', 11, fetchRequest(41, { isolationLevel: READ_COMMITTED }), held),
    {
      text: /no records, an open transaction holds the last stable offset at 40$/,
      tone: 'warn',
      causes: [/neither committed nor aborted/],
    },
  )
  assertMatch(
    t,
    summarize(
      'Fetch',
      11,
      fetchRequest(50),
      fetchResponse({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }),
    ),
    {
      text: /offset 50 is out of range \(OFFSET_OUT_OF_RANGE\)$/,
      tone: 'bad',
      causes: [/outside the range/, /^Typical for .*auto\.offset\.reset/],
    },
  )
  for (const code of [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.NOT_LEADER_OR_FOLLOWER]) {
    const description = summarize(
      'Fetch',
      11,
      fetchRequest(42),
      fetchResponse({ errorCode: code, highWatermark: -1 }),
    )
    assertMatch(t, description, {
      text: new RegExp(`: ${errorName(code)}$`),
      tone: 'bad',
      causes: [/./, /^Typical for/],
    })
  }
  assertMatch(t, summarize('Fetch', 11, fetchRequest(7), fetchResponse({})), {
    text: /although the high watermark is 42$/,
  })
  assertMatch(
    t,
    summarize('Fetch', 11, fetchRequest(42), fetchResponse({}, { throttleTimeMs: 300 })),
    {
      causes: [/log|Offset/, /exceeded its quota and is throttled for 300 ms/],
    },
  )
  assertMatch(t, summarize('Fetch', 11, fetchRequest(42, { topics: [] }), { responses: [] }), {
    text: 'test fetches no partitions: empty response',
    tone: 'quiet',
  })
})

t.test('summarizes the records that a Fetch returns', async (t) => {
  const { summarize } = startCapture()
  const summary = (bytes: Buffer, more: object = {}) =>
    summarize('Fetch', 11, fetchRequest(40), fetchResponse({ records: bytes, ...more })).text.split(
      ': ',
    )[1]
  t.equal(summary(records(2)), '2 records')
  const aborted = { abortedTransactions: [{ producerId: 7, firstOffset: 40 }] }
  t.equal(
    summary(records(2, { producerId: 7 }), aborted),
    'only 2 records from aborted transactions',
  )
  const marker = buildControlBatch({
    baseOffset: 41,
    partitionLeaderEpoch: 0,
    timestamp: 0,
    records: [{ type: ControlRecordType.COMMIT, value: Buffer.alloc(0) }],
  })
  t.equal(summary(marker), 'only transaction markers')
  const abortedLater = { abortedTransactions: [{ producerId: 7, firstOffset: 43 }] }
  t.equal(summary(records(2, { producerId: 7 }), abortedLater), '2 records')
})

t.test('tracks partitions across a fetch session', async (t) => {
  const { summarize } = startCapture()
  const initial = fetchRequest(41, { sessionId: 0, sessionEpoch: 0 })
  summarize('Fetch', 11, initial, fetchResponse({ records: records(1) }, { sessionId: 9 }))
  const incremental = { maxWaitMs: 500, minBytes: 1, topics: [], sessionId: 9 }
  t.equal(
    summarize('Fetch', 11, { ...incremental, sessionEpoch: 1 }, { sessionId: 9, responses: [] })
      .text,
    'test fetches orders-0 from offset 41: no records in this response, although the high watermark is 42',
  )
  const next = fetchRequest(42, { sessionId: 9, sessionEpoch: 2 })
  t.match(
    summarize('Fetch', 11, next, { sessionId: 9, responses: [] }).text,
    /the high watermark is 42$/,
  )
  const paused = {
    ...incremental,
    sessionEpoch: 3,
    forgottenTopicsData: [{ topic: 'orders', partitions: [0] }],
  }
  t.match(summarize('Fetch', 11, paused, { sessionId: 9, responses: [] }), {
    text: /fetches no partitions/,
  })
})

t.test('handles a fetch session that started before recording', async (t) => {
  const incremental = { maxWaitMs: 500, minBytes: 1, topics: [], sessionId: 9, sessionEpoch: 5 }
  assertMatch(
    t,
    startCapture().summarize('Fetch', 11, incremental, { sessionId: 9, responses: [] }),
    {
      text: 'test fetches incrementally in fetch session 9: no new records',
      causes: [/were not captured/],
    },
  )
})

t.test('resolves topic ids to names', async (t) => {
  const partitions = [{ partition: 3, fetchOffset: 1, partitionMaxBytes: 1 }]
  const request = { maxWaitMs: 1, minBytes: 1, topics: [{ topicId: TOPIC_ID, partitions }] }
  t.match(
    startCapture().summarize('Fetch', 13, request).text,
    /^test fetches orders-3 from offset 1/,
  )
})

t.test('summarizes truncated messages', async (t) => {
  const { summarize } = startCapture(150)
  const many = fetchResponse({ records: records(500) })
  t.equal(
    summarize('Fetch', 11, fetchRequest(40), many).text,
    'test fetches orders-0 from offset 40: 500 records',
  )
  const topicData = [{ name: 'orders', partitionData: [{ index: 1, records: records(500) }] }]
  const stored = {
    name: 'orders',
    partitionResponses: [{ index: 1, errorCode: 0, baseOffset: 40 }],
  }
  t.match(
    summarize('Produce', 9, { acks: -1, timeoutMs: 1, topicData }, { responses: [stored] }).text,
    /^test produces .* to orders-1: appended/,
  )
})

t.test('falls back to a generic summary for other APIs and for errors', async (t) => {
  const { summarize } = startCapture()
  t.equal(
    summarize('DescribeCluster', 0, { includeClusterAuthorizedOperations: false }).text,
    'test sends DescribeCluster: no response yet',
  )
  assertMatch(
    t,
    summarize('Heartbeat', 4, { groupId: 'g', generationId: 1, memberId: 'm' }, { errorCode: 27 }),
    {
      text: 'test sends a heartbeat to group g: failed with REBALANCE_IN_PROGRESS',
      tone: 'bad',
      causes: [/is rebalancing/, /^Typical for .*rejoins the group/],
    },
  )
})

t.test('summarizes share group assignments, fetches and acknowledgements', (t) => {
  const { summarize } = startCapture()
  const member = { groupId: 'workers', memberId: 'a' }
  const join = { ...member, memberEpoch: 0, subscribedTopicNames: ['orders'] }
  const places = [{ topicId: TOPIC_ID, partitions: [0] }]
  const assignment = { topicPartitions: places }
  const alive = { errorCode: 0, memberEpoch: 1, heartbeatIntervalMs: 5000 }
  const joined = summarize('ShareGroupHeartbeat', 1, join, { ...alive, assignment })
  t.match(
    joined.text,
    /joins share group workers, subscribing to orders: assigned orders-0, possibly shared with other members/,
  )

  const batch = (first: number, last: number, ...acknowledgeTypes: number[]) => {
    return { firstOffset: first, lastOffset: last, acknowledgeTypes }
  }
  const topicsWith = (...acknowledgementBatches: object[]) => [
    { topicId: TOPIC_ID, partitions: [{ partitionIndex: 0, acknowledgementBatches }] },
  ]
  const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 1, maxRecords: 9, batchSize: 9 }
  const session = { ...member, shareSessionEpoch: 1, forgottenTopicsData: [] }
  const fetch = { ...session, ...limits, topics: topicsWith(batch(0, 2, 1), batch(3, 4, 2, 3)) }
  const leader = { leaderId: 1, leaderEpoch: 0 }
  const partition = {
    partitionIndex: 0,
    errorCode: 0,
    acknowledgeErrorCode: 0,
    records: Buffer.alloc(0),
  }
  const responseBody = (acquiredRecords: object[]) => ({
    errorCode: 0,
    acquisitionLockTimeoutMs: 30_000,
    nodeEndpoints: [],
    responses: [
      {
        topicId: TOPIC_ID,
        partitions: [{ ...partition, currentLeader: leader, acquiredRecords }],
      },
    ],
  })
  const summary = summarize(
    'ShareFetch',
    2,
    fetch,
    responseBody([{ ...batch(5, 9), deliveryCount: 1 }]),
  )
  t.match(
    summary.text,
    /accepts 3 records, releases 1 record and rejects 1 record, and fetches records for share group workers: acquired 5 records from orders-0/,
  )
  t.match(summarize('ShareFetch', 2, { ...fetch, topics: [] }, responseBody([])), { tone: 'quiet' })
  t.match(summarize('ShareFetch', 2, { ...fetch, topics: [] }), { tone: 'waiting' })
  const acknowledge = { ...member, shareSessionEpoch: 2, topics: topicsWith(batch(5, 9, 1)) }
  const done = { errorCode: 0, acquisitionLockTimeoutMs: 30_000, responses: [], nodeEndpoints: [] }
  t.match(summarize('ShareAcknowledge', 2, acknowledge, done).text, /accepts 5 records: OK/)
  t.end()
})

t.test('summarizes Kafka Streams task assignments', (t) => {
  const { summarize } = startCapture()
  const tasks = (...partitions: number[]) => [{ subtopologyId: '0', partitions }]
  const responseBody = {
    errorCode: 0,
    memberId: 'a',
    memberEpoch: 2,
    heartbeatIntervalMs: 5000,
    acceptableRecoveryLag: 0,
    taskOffsetIntervalMs: 0,
    endpointInformationEpoch: 0,
    status: null,
    activeTasks: tasks(0, 1),
    standbyTasks: tasks(2),
    warmupTasks: [],
  }
  const heartbeat = {
    groupId: 'count',
    memberId: 'a',
    memberEpoch: 0,
    endpointInformationEpoch: -1,
  }
  t.match(
    summarize('StreamsGroupHeartbeat', 0, heartbeat, responseBody).text,
    /joins streams group count: assigned task 0_0 and 0_1, with standby or warm-up state for 0_2/,
  )
  const status = [{ statusCode: 1, statusDetail: 'Source topics lines are missing.' }]
  const waits = {
    ...responseBody,
    status,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
  }
  assertMatch(t, summarize('StreamsGroupHeartbeat', 0, { ...heartbeat, memberEpoch: 2 }, waits), {
    tone: 'warn',
    causes: ['Source topics lines are missing.'],
  })
  t.end()
})

t.test('a fetch session is unknown after a missing request', async (t) => {
  const { summarize } = startCapture()
  summarize(
    'Fetch',
    11,
    fetchRequest(42, { sessionId: 0, sessionEpoch: 0 }),
    fetchResponse({}, { sessionId: 9 }),
  )
  const later = fetchRequest(0, { topics: [], sessionId: 9, sessionEpoch: 5 })
  t.match(summarize('Fetch', 11, later).text, /fetches incrementally in fetch session 9/)
})

t.test('summarizes leaves, offset lookups and verifications as sentences', async (t) => {
  const { summarize } = startCapture()
  const leave = { groupId: 'j', memberId: 'm', memberEpoch: -1 }
  t.equal(
    summarize('ConsumerGroupHeartbeat', 1, leave, { errorCode: 0, memberEpoch: -1 }).text,
    'test leaves group j: OK',
  )
  const partitions = [0, 1].map((partitionIndex) => ({
    partitionIndex,
    errorCode: 0,
    timestamp: -1n,
    offset: 7,
  }))
  const lookup = { replicaId: -1, topics: [{ name: 'a', partitions }] }
  t.match(
    summarize('ListOffsets', 2, lookup, lookup).text,
    /a-1: offset 7 in a-0 and offset 7 in a-1$/,
  )
  const topics = [{ name: 'a', partitions: [0] }]
  const transactions = [
    { transactionalId: 'tx', producerId: 1, producerEpoch: 0, verifyOnly: true, topics },
  ]
  t.match(
    summarize('AddPartitionsToTxn', 4, { transactions }).text,
    /verifies that transaction tx includes a-0/,
  )
  t.strictSame([1500, 858_600, 7_200_000].map(formatDuration), ['1.5 s', '14 min 19 s', '2 h'])
})
