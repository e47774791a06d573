import t from 'tap'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import { NO_DIRECTORY_ID } from '../../../../src/raft/voter-set.js'
import { assertMatch } from '../../../support/assert-match.js'
import {
  batch,
  beginQuorumEpoch,
  fetched,
  fetchRequest,
  TestReplica,
  vote,
  voteRequest,
} from '../../../support/raft/core/replica-fixture.js'

t.test('a voter without a leader starts a pre-vote without bumping the epoch', async (t) => {
  const replica = new TestReplica()
  t.equal(replica.stateName, 'unattached')
  assertMatch(t, replica.sent(), [{ request: { type: 'Fetch' } }], 'somebody may know the leader')
  const asked = replica.becomeProspective()
  t.strictSame(
    asked.map(({ to, request }) => [to, request.type === 'Vote' && request.preVote]),
    [
      [2, true],
      [3, true],
    ],
  )
  t.strictSame(replica.core.leaderAndEpoch, { leaderId: -1, epoch: 0 })
})

t.test('a pre-vote majority starts an election in the next epoch with a self-vote', async (t) => {
  const replica = new TestReplica()
  const [toTwo] = replica.becomeProspective()
  const effects = replica.respond(toTwo!, vote({ epoch: 0 }))
  t.equal(replica.stateName, 'candidate')
  const kept = effects.findIndex(({ type }) => type === 'persist')
  const asked = effects.findIndex(({ type }) => type === 'send')
  t.match(effects[kept], { state: { epoch: 1, leaderId: -1, votedKey: { id: 1 } } })
  t.match(effects[asked], { request: { type: 'Vote', epoch: 1, preVote: false } })
  t.ok(kept < asked, 'the vote is kept before anybody hears of it')
})

t.test(
  'of two prospective voters, the one with the lower id becomes candidate first',
  async (t) => {
    const preVote = (candidateId: number, voterId: number) =>
      voteRequest({ candidateId, voterId, epoch: 0, preVote: true })
    const standsAfterMs = (id: number, otherId: number): number => {
      const replica = new TestReplica({ id })
      const asked = replica.becomeProspective().find(({ to }) => to === otherId)
      t.match(replica.answerTo(preVote(otherId, id)), { granted: true })
      replica.respond(asked!, vote({ epoch: 0 }))
      const before = replica.nowMs
      while (replica.stateName === 'prospective') replica.passUntilDue()
      t.equal(replica.stateName, 'candidate')
      return replica.nowMs - before
    }
    t.equal(standsAfterMs(1, 2), 0)
    t.equal(standsAfterMs(2, 1), 200, 'unless the other has won by then')
  },
)

t.test('a voter without pre-vote support is asked for a real vote immediately', async (t) => {
  const replica = new TestReplica()
  const [preVote] = replica.becomeProspective()
  const response = vote({ epoch: 0, granted: false })
  const effects = replica.respond(preVote!, { ...response, error: ErrorCode.UNSUPPORTED_VERSION })
  t.equal(replica.stateName, 'candidate')
  assertMatch(
    t,
    effects.filter(({ type }) => type === 'send'),
    [
      { to: 2, request: { epoch: 1, preVote: false } },
      { to: 3, request: { epoch: 1, preVote: false } },
    ],
  )
})

t.test('a majority of votes elects a leader, which appends a leader change message', async (t) => {
  const replica = new TestReplica()
  const [preVote] = replica.becomeProspective()
  const candidacy = replica.respond(preVote!, vote({ epoch: 0 }))
  const asked = candidacy.filter((effect) => effect.type === 'send')
  const effects = replica.respond(asked[1]!, vote({ epoch: 1 }))
  t.equal(replica.stateName, 'leader')
  assertMatch(t, effects, [
    { type: 'persist', state: { epoch: 1, leaderId: 1 } },
    { type: 'leaderChange', leaderId: 1, epoch: 1, epochStartOffset: 0 },
    {
      type: 'append',
      epoch: 1,
      baseOffset: 0,
      endOffset: 1,
      entries: { kind: 'leaderChange', leaderId: 1, voters: [1, 2, 3], grantingVoters: [1, 3] },
    },
    { type: 'send', to: 2, request: { type: 'BeginQuorumEpoch', epoch: 1 } },
    { type: 'send', to: 3, request: { type: 'BeginQuorumEpoch', epoch: 1 } },
  ])
})

t.test('a single voter sends no requests', async (t) => {
  const replica = new TestReplica({ voters: [1] })
  t.equal(replica.stateName, 'leader')
  t.strictSame(replica.sent(), [])
  replica.completeAppends()
  t.equal(replica.core.highWatermark, 1)
})

t.test('an observer never starts an election', async (t) => {
  const observer = new TestReplica({ id: 4 })
  observer.pass(60_000)
  t.equal(observer.stateName, 'unattached')
})

t.test('a former leader that restarts as an observer discovers the current leader', async (t) => {
  const former = new TestReplica({
    id: 4,
    quorumState: { epoch: 3, leaderId: 4, votedKey: undefined },
    epochs: [{ epoch: 3, startOffset: 0 }],
    endOffset: 2,
  })
  t.equal(former.stateName, 'resigned')
  former.pass(2000)
  t.equal(former.stateName, 'unattached')
  t.ok(former.sent().some(({ request }) => request.type === 'Fetch'))
})

t.test('a majority of rejections ends the candidacy', async (t) => {
  const replica = new TestReplica()
  const [toTwo, toThree] = replica.becomeProspective()
  replica.respond(toTwo!, vote({ epoch: 0, granted: false }))
  t.equal(replica.stateName, 'prospective')
  replica.respond(toThree!, vote({ epoch: 0, granted: false }))
  t.equal(replica.stateName, 'unattached')
})

t.test('a voter votes once per epoch', async (t) => {
  const replica = new TestReplica()
  const effects = replica.receive(voteRequest({ epoch: 1, candidateId: 2 }))
  const kept = effects.findIndex(
    (effect) => effect.type === 'persist' && effect.state.votedKey?.id === 2,
  )
  const replied = effects.findIndex(({ type }) => type === 'reply')
  t.ok(kept >= 0 && kept < replied, 'the vote is kept before it is given')
  t.match(effects[replied], { response: { granted: true, epoch: 1 } })
  t.match(replica.answerTo(voteRequest({ epoch: 1, candidateId: 3 })), { granted: false })
  t.match(replica.answerTo(voteRequest({ epoch: 1, candidateId: 2 })), { granted: true })
  t.match(replica.answerTo(voteRequest({ epoch: 2, candidateId: 3 })), { granted: true })
})

t.test('a vote survives a restart', async (t) => {
  const votedKey = { id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' }
  const replica = new TestReplica({ quorumState: { epoch: 4, leaderId: -1, votedKey } })
  t.match(replica.answerTo(voteRequest({ epoch: 4, candidateId: 3 })), { granted: false })
  t.match(replica.answerTo(voteRequest({ epoch: 4, candidateId: 2 })), { granted: true })
})

t.test('a voter rejects a candidate with a less complete log', async (t) => {
  const log = { epochs: [{ epoch: 2, startOffset: 0 }], endOffset: 10 }
  const sendRequest = (lastEpoch: number, lastOffset: number) =>
    new TestReplica(log).answerTo(voteRequest({ epoch: 4, lastEpoch, lastOffset }))
  t.match(sendRequest(2, 9), { granted: false }, 'shorter')
  t.match(sendRequest(1, 50), { granted: false }, 'longer, but of an older epoch')
  t.match(sendRequest(2, 10), { granted: true })
  t.match(sendRequest(3, 1), { granted: true }, 'shorter, but of a later epoch')
})

t.test('a granted pre-vote does not bind the voter', async (t) => {
  const replica = new TestReplica()
  t.match(replica.answerTo(voteRequest({ epoch: 0, candidateId: 2, preVote: true })), {
    granted: true,
  })
  t.match(replica.answerTo(voteRequest({ epoch: 0, candidateId: 3, preVote: true })), {
    granted: true,
  })
  t.strictSame(
    replica.take().filter(({ type }) => type === 'persist'),
    [],
  )
})

t.test('a follower with a live leader rejects pre-votes', async (t) => {
  const sendRequest = voteRequest({ epoch: 1, candidateId: 3, preVote: true })
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 1)
  t.match(replica.answerTo(sendRequest), { granted: true }, 'it has only heard of the leader')
  replica.respond(fetch, fetched({ batches: [batch(0, 1, 1)] }))
  replica.completeAppends()
  t.match(replica.answerTo({ ...sendRequest, lastEpoch: 1, lastOffset: 1 }), {
    granted: false,
    leaderId: 2,
  })
})

t.test('a request with an old epoch is told the new one', async (t) => {
  const replica = new TestReplica()
  replica.follow(2, 5)
  const expected = { error: ErrorCode.FENCED_LEADER_EPOCH, epoch: 5, leaderId: 2 }
  t.match(replica.answerTo(voteRequest({ epoch: 4 })), expected)
  t.match(replica.answerTo(beginQuorumEpoch({ epoch: 4, leaderId: 3, voterId: 1 })), expected)
  t.match(replica.answerTo(fetchRequest({ epoch: 4 })), expected)
})

t.test('misaddressed and invalid requests are rejected', async (t) => {
  const replica = new TestReplica()
  t.match(replica.answerTo(voteRequest({ voterId: 3 })), { error: ErrorCode.INVALID_VOTER_KEY })
  t.match(replica.answerTo(voteRequest({ epoch: 2, lastEpoch: 2 })), {
    error: ErrorCode.INVALID_REQUEST,
  })
  t.match(replica.answerTo(voteRequest({ epoch: 2, lastOffset: -1 })), {
    error: ErrorCode.INVALID_REQUEST,
  })
})

t.test('a restarted leader never leads the same epoch again', async (t) => {
  const replica = new TestReplica({
    quorumState: { epoch: 3, leaderId: 1, votedKey: undefined },
    epochs: [{ epoch: 3, startOffset: 0 }],
    endOffset: 4,
  })
  t.equal(replica.stateName, 'resigned')
  assertMatch(t, replica.sent(), [
    { to: 2, request: { type: 'EndQuorumEpoch', epoch: 3 } },
    { to: 3, request: { type: 'EndQuorumEpoch', epoch: 3 } },
  ])
  replica.becomeLeader()
  t.ok(replica.core.leaderAndEpoch.epoch > 3)
})

t.test('a leader resigns if no majority fetches from it', async (t) => {
  const replica = new TestReplica()
  replica.becomeLeader()
  replica.pass(2_900)
  t.equal(replica.stateName, 'leader')
  replica.receive(fetchRequest({ epoch: 1, replicaId: 2 }))
  replica.pass(2_900)
  t.equal(replica.stateName, 'leader', 'one of the others makes a majority')
  replica.receive(fetchRequest({ epoch: 1, replicaId: 4 }))
  replica.pass(200)
  t.not(replica.stateName, 'leader', 'who is no voter does not count')
})

t.test('a resigning leader notifies the voters and ranks them by log length', async (t) => {
  const replica = new TestReplica()
  replica.becomeLeader()
  replica.core.append(1, [Buffer.from('a'), Buffer.from('b')], replica.nowMs)
  replica.completeAppends()
  replica.receive(fetchRequest({ epoch: 1, replicaId: 2, fetchOffset: 0 }))
  replica.receive(fetchRequest({ epoch: 1, replicaId: 3, fetchOffset: 1, lastFetchedEpoch: 1 }))
  replica.take()
  replica.core.resign(1, replica.nowMs)
  t.equal(replica.stateName, 'resigned')
  assertMatch(t, replica.sent(), [
    { to: 2, request: { type: 'EndQuorumEpoch', preferredCandidates: [{ id: 3 }, { id: 2 }] } },
    { to: 3, request: { type: 'EndQuorumEpoch', preferredCandidates: [{ id: 3 }, { id: 2 }] } },
  ])
})

t.test('a voter that acknowledged a resignation is not notified again', async (t) => {
  const replica = new TestReplica()
  replica.becomeLeader()
  replica.take()
  replica.core.resign(1, replica.nowMs)
  const [toTwo, toThree] = replica.sent()
  const response = { type: 'EndQuorumEpoch', error: ErrorCode.NONE, epoch: 1 } as const
  t.strictSame(replica.respond(toTwo!, { ...response, leaderId: 1 }), [])
  t.strictSame(replica.respond(toThree!, { ...response, leaderId: -1 }), [])
  t.equal(replica.stateName, 'resigned')
})

/** How long a follower waits after its leader has resigned, ms. */
function waitsFor(candidates: readonly number[], directoryId = NO_DIRECTORY_ID): number {
  const replica = new TestReplica({ voters: [1, 2, 3, 4, 5] })
  replica.follow(2, 1)
  const preferredCandidates = candidates.map((id) => ({ id, directoryId }))
  replica.answerTo({ type: 'EndQuorumEpoch', epoch: 1, leaderId: 2, preferredCandidates })
  const startMs = replica.nowMs
  while (replica.stateName === 'follower') replica.pass(1)
  return replica.nowMs - startMs
}

t.test(
  'the first preferred successor starts an election immediately, the others later',
  async (t) => {
    t.equal(waitsFor([1, 3, 4, 5]), 0)
    t.equal(waitsFor([3, 1, 4, 5]), 125)
    t.equal(waitsFor([3, 4, 1, 5]), 250)
    t.equal(waitsFor([3, 4, 5, 1]), 500)
    t.equal(waitsFor([]), 0, 'a leader that has lost its memory names nobody')
  },
)

t.test('a voter that is not a preferred successor waits longest', async (t) => {
  t.equal(waitsFor([3, 4, 5]), 1000)
  const another = Buffer.alloc(16, 1).toString('base64url')
  t.equal(waitsFor([1, 3, 4, 5], another), 1000, 'it was meant for another directory')
})

t.test('a voter that does not fetch is sent BeginQuorumEpoch periodically', async (t) => {
  const replica = new TestReplica()
  replica.becomeLeader()
  // What it said at once stays without an answer.
  replica.pass(1_990)
  replica.take()
  const told: number[] = []
  const until = replica.nowMs + 10_000
  while (replica.nowMs < until) {
    for (const { to, correlationId, request } of replica.sent()) {
      if (request.type === 'BeginQuorumEpoch') told.push(to)
      replica.core.requestFailed(to, correlationId, replica.nowMs)
    }
    replica.core.handleRequest(0, fetchRequest({ replicaId: 2, maxWaitMs: 0 }), replica.nowMs)
    replica.pass(10)
  }
  const times = (id: number) => told.filter((to) => to === id).length
  t.equal(times(2), 0, 'it fetches')
  t.equal(times(3), 10, 'once in half a fetch timeout')
})

t.test('a candidate that shuts down awaits its responses but starts no new election', async (t) => {
  const replica = new TestReplica()
  replica.becomeProspective()
  replica.core.shutdown(replica.nowMs)
  replica.pass(60_000)
  t.equal(replica.stateName, 'prospective')
  t.ok(replica.core.wakeAtMs > replica.nowMs, 'it sleeps meanwhile')
})

t.test('a follower starts an election after the fetch timeout', async (t) => {
  const replica = new TestReplica()
  replica.follow(2, 1)
  replica.pass(1_990)
  t.equal(replica.stateName, 'follower')
  replica.pass(20)
  t.equal(replica.stateName, 'prospective')
  t.strictSame(replica.core.leaderAndEpoch, { leaderId: 2, epoch: 1 }, 'the leader may still live')
})

t.test('an observer that grants a vote sets no election timer', async (t) => {
  // A voter of whom this replica's log doesn't know yet that it votes.
  const replica = new TestReplica({ id: 4 })
  t.match(replica.answerTo(voteRequest({ epoch: 1, voterId: 4 })), { granted: true })
  replica.pass(10_000)
  t.equal(replica.stateName, 'unattached')
  t.ok(replica.core.wakeAtMs > replica.nowMs)
})
