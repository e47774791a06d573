import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { type FetchPartition, fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  NO_TOPIC_ID,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Fetch in every version: size limits, long polling and sessions. */
export const fetch: Script = {
  name: 'fetch',
  config: WITHOUT_RETENTION,
  async run(t) {
    for (const version of versionsOf(ApiKey.Fetch)) await eachVersion(t, version)
    await sizes(t)
    await sessions(t)
    await segments(t)
    await waits(t)
    for (const version of [7, 12, 13, 18]) await changingTopics(t, version)
  },
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const name = topicName('fetch', version)
  const topicId = await createTopic(t, name, 2)
  await produceTo(t, name, batchOf(['one', 'two', 'three']))
  await produceTo(t, name, batchOf(['four', 'five']))
  const topic = version >= 13 ? { topicId } : { topic: name }
  const unknown = version >= 13 ? { topicId: NO_TOPIC_ID } : { topic: `${name}-no` }
  const request = (
    label: string,
    partitions: readonly FetchPartition[],
    more: object = {},
    target: object = topic,
  ) => t.request(label, ApiKey.Fetch, version, fetchBody(version, target, partitions, more))
  await request('from the start', [{}])
  await request('from within a batch', [{ fetchOffset: 1 }])
  await request('the second batch', [{ fetchOffset: 3 }])
  await request('at the end', [{ fetchOffset: 5 }])
  await request('past the end [OFFSET_OUT_OF_RANGE]', [{ fetchOffset: 6 }])
  await request('before the start [OFFSET_OUT_OF_RANGE]', [{ fetchOffset: -1 }])
  await request('an empty partition', [{ partition: 1 }])
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [{ partition: 9 }])
  await request(
    'an unknown topic [UNKNOWN_TOPIC_OR_PARTITION, v13+ UNKNOWN_TOPIC_ID]',
    [{}],
    {},
    unknown,
  )
  await request('both partitions', [{}, { partition: 1 }])
  await request('read committed', [{}], { isolationLevel: 1 })
  await request('an error with read committed [OFFSET_OUT_OF_RANGE]', [{ fetchOffset: 9 }], {
    isolationLevel: 1,
  })
  await request('an invalid isolation level [ANY_ERROR]', [{}], { isolationLevel: 2 })
  await request('no topics', [], { topics: [] })
  await request('valid and unknown partitions [UNKNOWN_TOPIC_OR_PARTITION]', [
    { partition: 9 },
    {},
    { partition: 8 },
    { partition: 1 },
  ])
  await request('a partition twice', [{}, { partition: 1 }, { fetchOffset: 3 }])
  await request('a negative size [ANY_ERROR]', [{ partitionMaxBytes: -1 }])
  await request('a negative size at the end', [{ partitionMaxBytes: -1, fetchOffset: 5 }])
  await request('negative maxBytes [ANY_ERROR]', [{}, { partition: 1 }], { maxBytes: -1 })
  await request('negative minBytes', [{}], { minBytes: -1, maxWaitMs: 10_000 })
  await request('a very large offset [OFFSET_OUT_OF_RANGE]', [
    { fetchOffset: Number.MAX_SAFE_INTEGER },
  ])
  for (const replicaId of [-3, -2, 0, 5]) {
    const replica = version < 15 ? { replicaId } : { replicaState: { replicaId, replicaEpoch: -1 } }
    await request(`replica ${replicaId}`, [{}], replica)
    await request(
      `replica ${replicaId} of an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]`,
      [{ partition: 9 }],
      replica,
    )
    if (version >= 9)
      await request(`replica ${replicaId} with an epoch`, [{ currentLeaderEpoch: 0 }], replica)
  }
  if (version >= 9) {
    await request('the current epoch', [{ currentLeaderEpoch: 0 }])
    await request('a future epoch [UNKNOWN_LEADER_EPOCH]', [{ currentLeaderEpoch: 5 }])
    await request('a negative epoch [NONE]', [{ currentLeaderEpoch: -7 }])
  }
  if (version >= 12) {
    await request('a known last fetched epoch', [{ fetchOffset: 3, lastFetchedEpoch: 0 }])
    await request('a future last fetched epoch [OFFSET_OUT_OF_RANGE]', [
      { fetchOffset: 3, lastFetchedEpoch: 4 },
    ])
    await request('a diverging epoch', [{ fetchOffset: 9, lastFetchedEpoch: 0 }])
    const diverged = [{ fetchOffset: 9, lastFetchedEpoch: 0 }]
    await request('a diverging epoch, read committed', diverged, { isolationLevel: 1 })
    await request('a negative last epoch', [{ fetchOffset: 3, lastFetchedEpoch: -7 }])
  }
}

async function sizes(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'sizes', 2)
  for (const partition of [0, 1]) {
    for (let i = 0; i < 3; i++) await produceTo(t, 'sizes', batchOf(['x'.repeat(500)]), partition)
  }
  const request = (label: string, partitions: readonly FetchPartition[], more: object = {}) =>
    t.request(label, ApiKey.Fetch, 17, fetchBody(17, { topicId }, partitions, more))
  for (const bytes of [0, 1, 100, 580, 700, 1200, 1500]) {
    const limit = { partitionMaxBytes: bytes }
    await request(`at most ${bytes} bytes per partition`, [limit, { partition: 1, ...limit }])
    await request(`at most ${bytes} bytes`, [{}, { partition: 1 }], { maxBytes: bytes })
    const committed = { maxBytes: bytes, isolationLevel: 1 }
    await request(`at most ${bytes} committed bytes`, [{}, { partition: 1 }], committed)
  }
  await request('a long wait that is satisfied', [{}], { maxWaitMs: 10_000, minBytes: 1000 })
  await request('a short wait with minBytes not reached', [{}], {
    maxWaitMs: 100,
    minBytes: 100_000,
  })
  await request('a wait at the end', [{ fetchOffset: 3 }], { maxWaitMs: 100 })
}

async function sessions(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'sessions', 3)
  await produceTo(t, 'sessions', batchOf(['one']))
  const all = [{}, { partition: 1 }, { partition: 2 }]
  const request = (label: string, partitions: readonly FetchPartition[], more: object) =>
    t.request(label, ApiKey.Fetch, 17, fetchBody(17, { topicId }, partitions, more))
  const { sessionId } = await request('a full fetch', all, { sessionId: 0, sessionEpoch: 0 })
  const none = { topics: [] }
  await request('unchanged fetch offsets', [], { ...none, sessionId, sessionEpoch: 1 })
  await request('an advanced fetch offset', [{ fetchOffset: 1 }], { sessionId, sessionEpoch: 2 })
  await request('an empty request', [], { ...none, sessionId, sessionEpoch: 3 })
  await produceTo(t, 'sessions', batchOf(['two']), 1)
  await request('another partition', [], { ...none, sessionId, sessionEpoch: 4 })
  await request('a repeated epoch [INVALID_FETCH_SESSION_EPOCH]', [], {
    ...none,
    sessionId,
    sessionEpoch: 4,
  })
  await request('a skipped epoch [INVALID_FETCH_SESSION_EPOCH]', [], {
    ...none,
    sessionId,
    sessionEpoch: 9,
  })
  await request('forgotten', [], {
    ...none,
    sessionId,
    sessionEpoch: 5,
    forgottenTopicsData: [{ topicId, partitions: [1] }],
  })
  await request('an unknown session [FETCH_SESSION_ID_NOT_FOUND]', [], {
    ...none,
    sessionId: 12345,
    sessionEpoch: 1,
  })
  await request('an unknown topic in the session [UNKNOWN_TOPIC_ID]', [], {
    topics: [
      {
        topicId: NO_TOPIC_ID,
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
      },
    ],
    sessionId,
    sessionEpoch: 6,
  })
  await request('closed', [], { ...none, sessionId, sessionEpoch: -1 })
  await request('after it was closed [FETCH_SESSION_ID_NOT_FOUND]', [], {
    ...none,
    sessionId,
    sessionEpoch: 7,
  })
  await sessionRules(t, topicId)
}

async function sessionRules(t: Session, topicId: string): Promise<void> {
  const all = [{}, { partition: 1 }, { partition: 2 }]
  const send = (
    version: number,
    label: string,
    partitions: readonly FetchPartition[],
    more: object,
  ) => {
    const topic = version >= 13 ? { topicId } : { topic: 'sessions' }
    return t.request(label, ApiKey.Fetch, version, fetchBody(version, topic, partitions, more))
  }
  const request = (label: string, partitions: readonly FetchPartition[], more: object) =>
    send(17, label, partitions, more)
  const none = { topics: [] }
  await produceTo(t, 'sessions', batchOf(['three']), 2)
  await request('without partitions', [], { ...none, sessionEpoch: 0 })
  const first = await request(
    'a session with an error [UNKNOWN_TOPIC_OR_PARTITION]',
    [{ partition: 9 }, ...all],
    {
      sessionEpoch: 0,
    },
  )
  let sessionId: number = first.sessionId
  await request('limited', [], { ...none, sessionId, sessionEpoch: 1, maxBytes: 1 })
  await request('limited again', [], { ...none, sessionId, sessionEpoch: 2, maxBytes: 1 })
  await request('limited once more', [], { ...none, sessionId, sessionEpoch: 3, maxBytes: 1 })
  await send(12, 'by name [FETCH_SESSION_TOPIC_ID_ERROR]', [], {
    ...none,
    sessionId,
    sessionEpoch: 4,
  })
  await request('the maximum epoch [INVALID_FETCH_SESSION_EPOCH]', [], {
    ...none,
    sessionId,
    sessionEpoch: 0x7fffffff,
  })
  await request('a negative epoch [INVALID_FETCH_SESSION_EPOCH]', [], {
    ...none,
    sessionId,
    sessionEpoch: -2,
  })
  const second = await request('replacing a session', all, { sessionId, sessionEpoch: 0 })
  await request('the replaced session [FETCH_SESSION_ID_NOT_FOUND]', [], {
    ...none,
    sessionId,
    sessionEpoch: 4,
  })
  sessionId = second.sessionId
  await request('all forgotten', [{ partition: 1, fetchOffset: 1 }], {
    sessionId,
    sessionEpoch: 1,
    forgottenTopicsData: [{ topicId, partitions: [0, 1, 2] }],
  })
  await request('after all was forgotten [FETCH_SESSION_ID_NOT_FOUND]', [], {
    ...none,
    sessionId,
    sessionEpoch: 2,
  })
  const named = await send(12, 'named', all, { sessionEpoch: 0 })
  sessionId = named.sessionId
  await request('by id [FETCH_SESSION_TOPIC_ID_ERROR]', [], { ...none, sessionId, sessionEpoch: 1 })
  await send(7, 'by name again', [], { ...none, sessionId, sessionEpoch: 1 })
  await send(11, 'forgotten by name', [], {
    ...none,
    sessionId,
    sessionEpoch: 2,
    forgottenTopicsData: [{ topic: 'sessions', partitions: [0, 2] }],
  })
}

/** Tests where a fetch starts and ends in a log of many small segments. */
async function segments(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'segments', 1, { 'internal.segment.bytes': '500' })
  for (let i = 0; i < 12; i++) {
    await produceTo(t, 'segments', batchOf(['x'.repeat(20 * (i % 5)), 'y', 'z']))
  }
  const request = (label: string, partitions: FetchPartition) =>
    t.request(label, ApiKey.Fetch, 17, fetchBody(17, { topicId }, [partitions]))
  for (const fetchOffset of [0, 4, 7, 13, 23, 24, 35]) {
    for (const partitionMaxBytes of [1, 130, 600]) {
      const label = `from ${fetchOffset} at most ${partitionMaxBytes} bytes`
      await request(label, { fetchOffset, partitionMaxBytes })
    }
  }
  await t.requestUnrecorded(ApiKey.DeleteRecords, 2, {
    topics: [{ name: 'segments', partitions: [{ partitionIndex: 0, offset: 10 }] }],
    timeoutMs: 10_000,
  })
  for (const fetchOffset of [9, 10, 11, 12])
    await request(`from ${fetchOffset} after DeleteRecords`, { fetchOffset })
}

async function waits(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'waits', 2)
  const request = (
    label: string,
    partitions: readonly FetchPartition[],
    more: object,
    options: RequestOptions = {},
  ) => t.request(label, ApiKey.Fetch, 17, fetchBody(17, { topicId }, partitions, more), options)
  const longPoll = { maxWaitMs: 30_000, minBytes: 1 }
  const both = [{}, { partition: 1 }]
  const waiting = request('a wait that a produce completes', both, longPoll, { on: 'patient' })
  await produceTo(t, 'waits', batchOf(['one']), 1)
  await waiting
  const { sessionId } = await request('a session', both, { sessionEpoch: 0 })
  const end = [{ partition: 1, fetchOffset: 1 }]
  const session = { ...longPoll, sessionId, sessionEpoch: 1 }
  const overtaken = request('a wait while the session advances', end, session, {
    on: 'patient',
  })
  await request('meanwhile', [], { topics: [], sessionId, sessionEpoch: 2 }, { until: hasNoError })
  await produceTo(t, 'waits', batchOf(['two']), 1)
  await overtaken
}

/** A request on another connection may arrive first. */
const hasNoError = (body: Body): boolean => body.errorCode === 0

/** Tests a session whose topic is deleted and recreated. */
async function changingTopics(t: Session, version: number): Promise<void> {
  const name = topicName('changing', version)
  const topicId = await createTopic(t, name)
  await produceTo(t, name, batchOf(['one']))
  const topic = version >= 13 ? { topicId } : { topic: name }
  const request = (label: string, partitions: readonly FetchPartition[], more: object) =>
    t.request(label, ApiKey.Fetch, version, fetchBody(version, topic, partitions, more))
  const { sessionId } = await request('a topic', [{}], { sessionId: 0, sessionEpoch: 0 })
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 })
  const list = {
    replicaId: -1,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }],
  }
  await t.requestUnrecorded(ApiKey.ListOffsets, 1, list, {
    until: ({ topics }) => topics[0].partitions[0].errorCode === 3,
  })
  await request('a deleted topic [UNKNOWN_TOPIC_OR_PARTITION]', [], {
    topics: [],
    sessionId,
    sessionEpoch: 1,
  })
  await createTopic(t, name)
  await request('the recreated topic [NONE, v13+ INCONSISTENT_TOPIC_ID]', [], {
    topics: [],
    sessionId,
    sessionEpoch: 2,
  })
  await request('repeated', [{}], { sessionId, sessionEpoch: 3 })
}
