import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { NO_DIRECTORY_ID } from '../../../../src/raft/voter-set.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  batch,
  beginQuorumEpoch,
  fetchRequest,
  fetchResponse,
  TestReplica,
  vote,
  voteRequest,
} from '../../../support/raft/core/replica-fixture.ts'

t.test('a voter without a leader starts a pre-vote without bumping the epoch', async (t) => {
  const replica = new TestReplica()
  t.equal(replica.stateName, 'unattached')
  assertMatch(
    t,
    replica.sent(),
    [{ request: { type: 'Fetch' } }],
    'a fetch tries to discover the leader',
  )
  const sent = replica.becomeProspective()
  t.strictSame(
    sent.map(({ to, request }) => [to, request.type === 'Vote' && request.preVote]),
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
  const persisted = effects.findIndex(({ type }) => type === 'persist')
  const sent = effects.findIndex(({ type }) => type === 'send')
  t.match(effects[persisted], { state: { epoch: 1, leaderId: -1, votedKey: { id: 1 } } })
  t.match(effects[sent], { request: { type: 'Vote', epoch: 1, preVote: false } })
  t.ok(persisted < sent, 'the vote is persisted before requests are sent')
})

t.test(
  'of two prospective voters, the one with the lower id becomes candidate first',
  async (t) => {
    const preVote = (candidateId: number, voterId: number) =>
      voteRequest({ candidateId, voterId, epoch: 0, preVote: true })
    const candidacyDelayMs = (id: number, otherId: number): number => {
      const replica = new TestReplica({ id })
      const sent = replica.becomeProspective().find(({ to }) => to === otherId)
      t.match(replica.responseTo(preVote(otherId, id)), { granted: true })
      replica.respond(sent!, vote({ epoch: 0 }))
      const before = replica.nowMs
      while (replica.stateName === 'prospective') replica.advanceToNextTimer()
      t.equal(replica.stateName, 'candidate')
      return replica.nowMs - before
    }
    t.equal(candidacyDelayMs(1, 2), 0)
    t.equal(candidacyDelayMs(2, 1), 200, 'the voter with the higher id waits')
  },
)

t.test('a voter without pre-vote support gets a standard vote request immediately', async (t) => {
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
  const sent = candidacy.filter((effect) => effect.type === 'send')
  const effects = replica.respond(sent[1]!, vote({ epoch: 1 }))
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
  observer.advance(60_000)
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
  former.advance(2000)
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
  const persisted = effects.findIndex(
    (effect) => effect.type === 'persist' && effect.state.votedKey?.id === 2,
  )
  const replied = effects.findIndex(({ type }) => type === 'reply')
  t.ok(persisted >= 0 && persisted < replied, 'the vote is persisted before the response')
  t.match(effects[replied], { response: { granted: true, epoch: 1 } })
  t.match(replica.responseTo(voteRequest({ epoch: 1, candidateId: 3 })), { granted: false })
  t.match(replica.responseTo(voteRequest({ epoch: 1, candidateId: 2 })), { granted: true })
  t.match(replica.responseTo(voteRequest({ epoch: 2, candidateId: 3 })), { granted: true })
})

t.test('a vote survives a restart', async (t) => {
  const votedKey = { id: 2, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' }
  const replica = new TestReplica({ quorumState: { epoch: 4, leaderId: -1, votedKey } })
  t.match(replica.responseTo(voteRequest({ epoch: 4, candidateId: 3 })), { granted: false })
  t.match(replica.responseTo(voteRequest({ epoch: 4, candidateId: 2 })), { granted: true })
})

t.test('a voter rejects a candidate with a less complete log', async (t) => {
  const log = { epochs: [{ epoch: 2, startOffset: 0 }], endOffset: 10 }
  const requestVote = (lastEpoch: number, lastOffset: number) =>
    new TestReplica(log).responseTo(voteRequest({ epoch: 4, lastEpoch, lastOffset }))
  t.match(requestVote(2, 9), { granted: false }, 'shorter')
  t.match(requestVote(1, 50), { granted: false }, 'longer, but of an older epoch')
  t.match(requestVote(2, 10), { granted: true })
  t.match(requestVote(3, 1), { granted: true }, 'shorter, but of a later epoch')
})

t.test('a granted pre-vote does not bind the voter', async (t) => {
  const replica = new TestReplica()
  for (const candidateId of [2, 3]) {
    const effects = replica.receive(voteRequest({ epoch: 0, candidateId, preVote: true }))
    const reply = effects.find(({ type }) => type === 'reply')
    t.match(reply, { response: { granted: true } })
    t.notOk(effects.some(({ type }) => type === 'persist'))
  }
})

t.test('a follower with a live leader rejects pre-votes', async (t) => {
  const request = voteRequest({ epoch: 1, candidateId: 3, preVote: true })
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 1)
  t.match(replica.responseTo(request), { granted: true }, 'the follower has not fetched yet')
  replica.respond(fetch, fetchResponse({ batches: [batch(0, 1, 1)] }))
  replica.completeAppends()
  t.match(replica.responseTo({ ...request, lastEpoch: 1, lastOffset: 1 }), {
    granted: false,
    leaderId: 2,
  })
})

t.test('a request with an old epoch is rejected with the current epoch', async (t) => {
  const replica = new TestReplica()
  replica.follow(2, 5)
  const expected = { error: ErrorCode.FENCED_LEADER_EPOCH, epoch: 5, leaderId: 2 }
  t.match(replica.responseTo(voteRequest({ epoch: 4 })), expected)
  t.match(replica.responseTo(beginQuorumEpoch({ epoch: 4, leaderId: 3, voterId: 1 })), expected)
  t.match(replica.responseTo(fetchRequest({ epoch: 4 })), expected)
})

t.test('misaddressed and invalid requests are rejected', async (t) => {
  const replica = new TestReplica()
  t.match(replica.responseTo(voteRequest({ voterId: 3 })), { error: ErrorCode.INVALID_VOTER_KEY })
  t.match(replica.responseTo(voteRequest({ epoch: 2, lastEpoch: 2 })), {
    error: ErrorCode.INVALID_REQUEST,
  })
  t.match(replica.responseTo(voteRequest({ epoch: 2, lastOffset: -1 })), {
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
  replica.advance(2_900)
  t.equal(replica.stateName, 'leader')
  replica.receive(fetchRequest({ epoch: 1, replicaId: 2 }))
  replica.advance(2_900)
  t.equal(replica.stateName, 'leader', 'one of the others makes a majority')
  replica.receive(fetchRequest({ epoch: 1, replicaId: 4 }))
  replica.advance(200)
  t.not(replica.stateName, 'leader', 'an observer does not count')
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

/** Returns the time in ms from a leader's resignation until the follower starts an election. */
function electionDelayMs(candidates: readonly number[], directoryId = NO_DIRECTORY_ID): number {
  const replica = new TestReplica({ voters: [1, 2, 3, 4, 5] })
  replica.follow(2, 1)
  const preferredCandidates = candidates.map((id) => ({ id, directoryId }))
  replica.responseTo({ type: 'EndQuorumEpoch', epoch: 1, leaderId: 2, preferredCandidates })
  const startMs = replica.nowMs
  while (replica.stateName === 'follower') replica.advance(1)
  return replica.nowMs - startMs
}

t.test(
  'the first preferred successor starts an election immediately, the others later',
  async (t) => {
    t.equal(electionDelayMs([1, 3, 4, 5]), 0)
    t.equal(electionDelayMs([3, 1, 4, 5]), 125)
    t.equal(electionDelayMs([3, 4, 1, 5]), 250)
    t.equal(electionDelayMs([3, 4, 5, 1]), 500)
    t.equal(electionDelayMs([]), 0, 'a restarted leader lists no successors')
  },
)

t.test('a voter that is not a preferred successor waits longest', async (t) => {
  t.equal(electionDelayMs([3, 4, 5]), 1000)
  const another = Buffer.alloc(16, 1).toString('base64url')
  t.equal(electionDelayMs([1, 3, 4, 5], another), 1000, 'the directory id differs')
})

t.test('a voter that does not fetch is sent BeginQuorumEpoch periodically', async (t) => {
  const replica = new TestReplica()
  replica.becomeLeader()
  // The initial requests get no response.
  replica.advance(1_990)
  replica.take()
  const notified: number[] = []
  const until = replica.nowMs + 10_000
  while (replica.nowMs < until) {
    for (const { to, correlationId, request } of replica.sent()) {
      if (request.type === 'BeginQuorumEpoch') notified.push(to)
      replica.core.requestFailed(to, correlationId, replica.nowMs)
    }
    replica.core.handleRequest(0, fetchRequest({ replicaId: 2, maxWaitMs: 0 }), replica.nowMs)
    replica.advance(10)
  }
  const times = (id: number) => notified.filter((to) => to === id).length
  t.equal(times(2), 0, 'a fetching voter is not notified')
  t.equal(times(3), 10, 'once in half a fetch timeout')
})

t.test('a candidate that shuts down awaits its responses but starts no new election', async (t) => {
  const replica = new TestReplica()
  replica.becomeProspective()
  replica.core.shutdown(replica.nowMs)
  replica.advance(60_000)
  t.equal(replica.stateName, 'prospective')
  t.ok(replica.core.wakeAtMs > replica.nowMs, 'no timer is due')
})

t.test('a follower starts an election after the fetch timeout', async (t) => {
  const replica = new TestReplica()
  replica.follow(2, 1)
  replica.advance(1_990)
  t.equal(replica.stateName, 'follower')
  replica.advance(20)
  t.equal(replica.stateName, 'prospective')
  t.strictSame(
    replica.core.leaderAndEpoch,
    { leaderId: 2, epoch: 1 },
    'the leader may still be alive',
  )
})

t.test('an observer that grants a vote sets no election timer', async (t) => {
  // This replica has not yet received the record that makes it a voter.
  const replica = new TestReplica({ id: 4 })
  t.match(replica.responseTo(voteRequest({ epoch: 1, voterId: 4 })), { granted: true })
  replica.advance(10_000)
  t.equal(replica.stateName, 'unattached')
  t.ok(replica.core.wakeAtMs > replica.nowMs)
})

t.test('a candidate starts another pre-vote as soon as its election times out', async (t) => {
  const replica = new TestReplica()
  const [preVote] = replica.becomeProspective()
  replica.respond(preVote!, vote({ epoch: 0 }))
  t.equal(replica.stateName, 'candidate')
  replica.advanceToNextTimer()
  assertMatch(t, replica.sent(), [
    { to: 2, request: { type: 'Vote', epoch: 1, preVote: true } },
    { to: 3, request: { type: 'Vote', epoch: 1, preVote: true } },
  ])
})

t.test('a new follower retains its vote only within the same epoch', async (t) => {
  const storedVotes = (epoch: number) => {
    const replica = new TestReplica()
    replica.receive(voteRequest({ epoch: 1, candidateId: 2 }))
    const effects = replica.receive(beginQuorumEpoch({ epoch, leaderId: 3, voterId: 1 }))
    const persisted = effects.filter((effect) => effect.type === 'persist')
    return persisted.map(({ state }) => state.votedKey?.id)
  }
  t.strictSame(storedVotes(1), [2])
  t.strictSame(storedVotes(2), [undefined])
})
