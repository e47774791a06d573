import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { NotLeaderError } from '../../../../src/raft/client.ts'
import { RaftFault } from '../../../../src/raft/core/follower.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  batch,
  fetchRequest,
  fetchResponse,
  TestReplica,
} from '../../../support/raft/core/replica-fixture.ts'

const record = (text: string) => Buffer.from(text)

function leader(options = {}): TestReplica {
  const replica = new TestReplica(options)
  replica.becomeLeader()
  replica.completeAppends()
  return replica
}

t.test('a follower fetches from its log end offset and appends', async (t) => {
  const replica = new TestReplica({ epochs: [{ epoch: 1, startOffset: 0 }], endOffset: 3 })
  const fetch = replica.followAndFetch(2, 2)
  t.match(fetch, {
    to: 2,
    request: { type: 'Fetch', epoch: 2, fetchOffset: 3, lastFetchedEpoch: 1, maxWaitMs: 500 },
  })
  const effects = replica.respond(
    fetch,
    fetchResponse({ epoch: 2, highWatermark: 4, batches: [batch(3, 4, 1), batch(4, 6, 2)] }),
  )
  assertMatch(
    t,
    effects.filter(({ type }) => type === 'append'),
    [
      { epoch: 1, baseOffset: 3, endOffset: 4 },
      { epoch: 2, baseOffset: 4, endOffset: 6 },
    ],
  )
  t.equal(
    effects.some(({ type }) => type === 'send'),
    false,
    'the next fetch waits until the append is durable',
  )
  const after = replica.completeAppends()
  assertMatch(t, after, [
    { type: 'commit', highWatermark: 4 },
    { type: 'send', request: { type: 'Fetch', fetchOffset: 6, lastFetchedEpoch: 2 } },
  ])
})

t.test('non-contiguous batches are not appended', async (t) => {
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 2)
  const effects = replica.respond(
    fetch,
    fetchResponse({ epoch: 2, batches: [batch(0, 2, 2), batch(2, 3, 1), batch(3, 4, 2)] }),
  )
  assertMatch(
    t,
    effects.filter(({ type }) => type === 'append'),
    [{ baseOffset: 0, endOffset: 2 }],
    'the epoch never decreases',
  )
})

t.test('records on a majority are committed', async (t) => {
  const replica = leader()
  replica.core.append(1, [record('a')], replica.nowMs)
  replica.completeAppends()
  t.equal(replica.core.highWatermark, undefined)
  const progress = replica.receive(
    fetchRequest({ replicaId: 2, fetchOffset: 1, lastFetchedEpoch: 1 }),
  )
  assertMatch(t, progress, [{ type: 'commit', highWatermark: 1 }, { type: 'replyWithEntries' }])
  replica.receive(fetchRequest({ replicaId: 3, fetchOffset: 2, lastFetchedEpoch: 1 }))
  t.equal(replica.core.highWatermark, 2)
})

t.test(
  'an entry of an earlier epoch is committed only with one of this epoch (Raft 5.4.2)',
  async (t) => {
    const replica = leader({
      quorumState: { epoch: 1, leaderId: -1, votedKey: undefined },
      epochs: [{ epoch: 1, startOffset: 0 }],
      endOffset: 5,
    })
    replica.receive(fetchRequest({ epoch: 2, replicaId: 2, fetchOffset: 5, lastFetchedEpoch: 1 }))
    t.equal(replica.core.highWatermark, undefined, 'a majority has it, and it may still be lost')
    replica.receive(fetchRequest({ epoch: 2, replicaId: 2, fetchOffset: 6, lastFetchedEpoch: 2 }))
    t.equal(replica.core.highWatermark, 6)
  },
)

t.test('a voter that lost its log no longer counts towards the majority', async (t) => {
  const fetch = (replicaId: number, fetchOffset: number) =>
    fetchRequest({ replicaId, fetchOffset, lastFetchedEpoch: Math.min(1, fetchOffset) })
  const replica = leader({ voters: [1, 2, 3, 4, 5] })
  replica.core.append(1, [record('a')], replica.nowMs)
  replica.completeAppends()
  replica.receive(fetch(2, 2))
  replica.receive(fetch(2, 0))
  replica.receive(fetch(3, 2))
  t.equal(replica.core.highWatermark, undefined, 'two of five have it')
  replica.receive(fetch(4, 2))
  t.equal(replica.core.highWatermark, 2)
  replica.receive(fetch(3, 0))
  t.equal(replica.core.highWatermark, 2, 'the high watermark never decreases')
})

t.test('a voter that lost its log no longer counts after the leader took a snapshot', async (t) => {
  const replica = leader({
    voters: [1, 2, 3, 4, 5],
    quorumState: { epoch: 1, leaderId: -1, votedKey: undefined },
    base: { offset: 5, epoch: 1 },
    endOffset: 5,
  })
  const fetch = (replicaId: number, fetchOffset: number, lastFetchedEpoch: number) =>
    replica.receive(fetchRequest({ epoch: 2, replicaId, fetchOffset, lastFetchedEpoch }))
  fetch(2, 6, 2)
  assertMatch(t, fetch(2, 0, 0), [{ response: { snapshotId: { offset: 5 } } }])
  fetch(3, 6, 2)
  t.equal(replica.core.highWatermark, undefined, 'two of five have it')
})

t.test('records that are not durable on the leader are neither counted nor sent', async (t) => {
  const replica = leader()
  replica.core.append(1, [record('a')], replica.nowMs)
  replica.receive(fetchRequest({ replicaId: 2, fetchOffset: 1, lastFetchedEpoch: 1 }))
  t.equal(replica.core.highWatermark, 1)
  const waiting = fetchRequest({ replicaId: 2, fetchOffset: 1, lastFetchedEpoch: 1 })
  t.strictSame(replica.receive({ ...waiting, highWatermark: 1 }), [])
  const effects = replica.completeAppends()
  assertMatch(
    t,
    effects.filter(({ type }) => type === 'replyWithEntries'),
    [{ fromOffset: 1, upToOffset: 2 }],
    'the waiting fetch completes',
  )
})

t.test('a fetch without new data waits until its timeout', async (t) => {
  const replica = leader()
  replica.receive(fetchRequest({ replicaId: 2, fetchOffset: 1, lastFetchedEpoch: 1 }))
  const request = fetchRequest({
    replicaId: 2,
    fetchOffset: 1,
    lastFetchedEpoch: 1,
    highWatermark: 1,
  })
  t.strictSame(replica.receive(request), [])
  replica.advance(500)
  assertMatch(t, replica.takeOnly('reply'), [
    { response: { error: 0, batches: [], highWatermark: 1 } },
  ])
})

t.test('a fetch with a stale high watermark completes immediately (KIP-1166)', async (t) => {
  const replica = leader()
  replica.receive(fetchRequest({ replicaId: 2, fetchOffset: 1, lastFetchedEpoch: 1 }))
  t.match(
    replica.responseTo(
      fetchRequest({ replicaId: 3, fetchOffset: 1, lastFetchedEpoch: 1, highWatermark: -1 }),
    ),
    { highWatermark: 1 },
  )
})

t.test('the number of waiting fetches is bounded', async (t) => {
  const replica = leader({ config: { parkedFetchesMax: 1 } })
  const request = fetchRequest({ fetchOffset: 1, lastFetchedEpoch: 1, highWatermark: 1 })
  replica.receive({ ...request, replicaId: 2 })
  assertMatch(t, replica.responseTo({ ...request, replicaId: 3 }), {
    error: ErrorCode.NONE,
    batches: [],
  })
})

t.test('a non-leader rejects fetches', async (t) => {
  const replica = new TestReplica()
  replica.follow(2, 1)
  t.match(replica.responseTo(fetchRequest({ epoch: 1 })), {
    error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    leaderId: 2,
  })
  t.match(replica.responseTo(fetchRequest({ epoch: 2 })), { error: ErrorCode.UNKNOWN_LEADER_EPOCH })
})

t.test('waiting fetches complete when leadership ends', async (t) => {
  const replica = leader()
  replica.receive(fetchRequest({ fetchOffset: 1, lastFetchedEpoch: 1, highWatermark: 1 }))
  replica.core.resign(1, replica.nowMs)
  assertMatch(t, replica.takeOnly('reply'), [
    { response: { error: ErrorCode.NOT_LEADER_OR_FOLLOWER } },
  ])
})

t.test('a diverging log is truncated to the end of the epoch on the leader', async (t) => {
  const replica = leader({
    quorumState: { epoch: 3, leaderId: -1, votedKey: undefined },
    epochs: [
      { epoch: 1, startOffset: 0 },
      { epoch: 3, startOffset: 4 },
    ],
    endOffset: 6,
  })
  const response = replica.responseTo(
    fetchRequest({ epoch: 4, fetchOffset: 7, lastFetchedEpoch: 2 }),
  )
  t.match(response, { error: ErrorCode.NONE, divergingEpoch: { epoch: 1, offset: 4 } })

  const follower = new TestReplica({
    epochs: [
      { epoch: 1, startOffset: 0 },
      { epoch: 2, startOffset: 5 },
    ],
    endOffset: 7,
  })
  const fetch = follower.followAndFetch(2, 4)
  const effects = follower.respond(
    fetch,
    fetchResponse({ epoch: 4, divergingEpoch: { epoch: 1, offset: 4 } }),
  )
  assertMatch(t, effects, [
    { type: 'truncate', endOffset: 4 },
    { type: 'send', request: { type: 'Fetch', fetchOffset: 4, lastFetchedEpoch: 1 } },
  ])
})

t.test('a replica stops rather than truncate committed records', async (t) => {
  const follower = new TestReplica({
    base: { offset: 5, epoch: 1 },
    epochs: [{ epoch: 1, startOffset: 5 }],
    endOffset: 7,
  })
  const fetch = follower.followAndFetch(2, 4)
  t.throws(
    () =>
      follower.respond(fetch, fetchResponse({ epoch: 4, divergingEpoch: { epoch: 1, offset: 3 } })),
    RaftFault,
  )
})

t.test('a fetch below the log start offset is redirected to the snapshot', async (t) => {
  const replica = leader({
    quorumState: { epoch: 2, leaderId: -1, votedKey: undefined },
    base: { offset: 10, epoch: 2 },
    endOffset: 10,
  })
  t.match(replica.responseTo(fetchRequest({ epoch: 3, fetchOffset: 4, lastFetchedEpoch: 1 })), {
    snapshotId: { offset: 10, epoch: 2 },
  })
})

t.test(
  'a snapshot is fetched in chunks and installed, and the log continues after it',
  async (t) => {
    const replica = new TestReplica()
    const fetch = replica.followAndFetch(2, 3)
    const snapshotId = { offset: 10, epoch: 2 }
    const sent = replica
      .respond(fetch, fetchResponse({ epoch: 3, snapshotId }))
      .filter((effect) => effect.type === 'send')
    assertMatch(t, sent, [{ request: { type: 'FetchSnapshot', snapshotId, position: 0 } }])
    const chunk = { type: 'FetchSnapshot', error: ErrorCode.NONE, leaderId: 2, epoch: 3 } as const
    const first = replica.respond(sent[0]!, {
      ...chunk,
      snapshotId,
      size: 5,
      position: 0,
      bytes: Buffer.from('abc'),
    })
    assertMatch(t, first, [
      { type: 'storeSnapshotChunk', position: 0 },
      { type: 'send', request: { type: 'FetchSnapshot', position: 3 } },
    ])
    const last = replica.respond(first.find((effect) => effect.type === 'send')!, {
      ...chunk,
      snapshotId,
      size: 5,
      position: 3,
      bytes: Buffer.from('de'),
    })
    assertMatch(t, last, [
      { type: 'storeSnapshotChunk', position: 3 },
      { type: 'installSnapshot', snapshotId },
      { type: 'commit', highWatermark: 10 },
      { type: 'send', request: { type: 'Fetch', fetchOffset: 10, lastFetchedEpoch: 2 } },
    ])
  },
)

t.test('a snapshot that the leader has deleted is abandoned for the current one', async (t) => {
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 3)
  const snapshotId = { offset: 10, epoch: 2 }
  const [sent] = replica
    .respond(fetch, fetchResponse({ epoch: 3, snapshotId }))
    .filter((effect) => effect.type === 'send')
  replica.respond(sent!, {
    type: 'FetchSnapshot',
    error: ErrorCode.SNAPSHOT_NOT_FOUND,
    leaderId: 2,
    epoch: 3,
    snapshotId,
    size: 0,
    position: 0,
    bytes: Buffer.alloc(0),
  })
  replica.advance(50)
  assertMatch(t, replica.sent(), [{ request: { type: 'Fetch', fetchOffset: 0 } }])
})

t.test('only the leader of the epoch appends', async (t) => {
  const replica = leader()
  t.equal(replica.core.append(1, [record('a'), record('b')], replica.nowMs), 2)
  t.throws(() => replica.core.append(0, [record('a')], replica.nowMs), NotLeaderError)
  t.throws(() => replica.core.append(1, [], replica.nowMs), RangeError)
  const other = new TestReplica()
  t.throws(() => other.core.append(0, [record('a')], other.nowMs), NotLeaderError)
})

t.test('an unexpected response changes nothing', async (t) => {
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 1)
  const response = fetchResponse({ batches: [batch(0, 1, 1)] })
  replica.respond(fetch, response)
  t.equal(replica.core.log.endOffset, 1)
  t.strictSame(replica.respond(fetch, response), [], 'a duplicate response')
})

t.test('the fetch wait is shorter than the fetch and request timeouts', async (t) => {
  const cases = [
    [{}, 500],
    [{ fetchTimeoutMs: 500 }, 250],
    [{ requestTimeoutMs: 200 }, 100],
  ] as const
  for (const [config, maxWaitMs] of cases) {
    t.match(new TestReplica({ config }).followAndFetch(2, 1), { request: { maxWaitMs } })
  }
})

t.test('an empty replica receives the snapshot even if the log is complete', async (t) => {
  const replica = leader({ voters: [1, 2, 3] })
  const request = fetchRequest({
    replicaId: 3,
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    highWatermark: 9,
  })
  assertMatch(t, replica.receive(request), [{ type: 'replyWithEntries' }])
  replica.core.snapshotCreated({ offset: 1, epoch: 1 })
  t.match(replica.responseTo(request), { snapshotId: { offset: 1, epoch: 1 } })
})
