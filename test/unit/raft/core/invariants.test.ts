import { t } from '#tap'
import { type Random, seededRandom } from '../../../../src/env/random.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { RaftFault } from '../../../../src/raft/core/follower.ts'
import type { RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.ts'
import {
  batch,
  beginQuorumEpoch,
  fetchRequest,
  fetchResponse,
  TestReplica,
  voteRequest,
} from '../../../support/raft/core/replica-fixture.ts'

const SEEDS = 100
const STEPS = 200

/** Returns the value, or occasionally a nearby one. */
const near = (random: Random, value: number): number =>
  random.int(3) === 0 ? value + random.int(5) - 3 : value

function arbitraryRequest({ core }: TestReplica, random: Random): RaftRequest {
  const epoch = near(random, core.leaderAndEpoch.epoch)
  const id = random.int(6) - 1
  const [lastOffset, lastEpoch] = [
    near(random, core.log.endOffset),
    near(random, core.log.lastEpoch),
  ]
  const requests: RaftRequest[] = [
    voteRequest({ epoch, candidateId: id, lastEpoch, lastOffset, preVote: random.int(2) === 0 }),
    beginQuorumEpoch({ epoch, leaderId: id, voterId: 1 }),
    { type: 'EndQuorumEpoch', epoch, leaderId: id, preferredCandidates: [] },
    fetchRequest({
      epoch,
      replicaId: id,
      fetchOffset: lastOffset,
      lastFetchedEpoch: lastEpoch,
      maxWaitMs: 0,
    }),
  ]
  return requests[random.int(requests.length)]!
}

function arbitraryResponse(
  { core }: TestReplica,
  request: RaftRequest,
  random: Random,
): RaftResponse {
  const { epoch, leaderId } = core.leaderAndEpoch
  const header = {
    error: ErrorCode.NONE,
    epoch: near(random, epoch),
    leaderId: near(random, leaderId),
  }
  const end = { offset: Math.max(0, near(random, core.log.endOffset)), epoch: near(random, epoch) }
  switch (request.type) {
    case 'Vote':
      return { type: 'Vote', ...header, granted: random.int(4) > 0 }
    case 'FetchSnapshot':
      return { ...request, ...header, size: 1, bytes: Buffer.of(0) }
    case 'Fetch': {
      const contents = [
        { divergingEpoch: end },
        { snapshotId: end },
        { batches: [batch(end.offset, end.offset + 2, end.epoch)] },
      ]
      return fetchResponse({ ...header, highWatermark: random.int(20), ...contents[random.int(3)] })
    }
    default:
      return { type: request.type, ...header }
  }
}

t.test('arbitrary messages from peers violate no invariant', async (t) => {
  const states = new Set<string>()
  let missingReplies = 0
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = seededRandom(seed)
    const replica = new TestReplica(seed % 10 === 0 ? { voters: [1] } : {})
    const sent = replica.sent()
    for (let step = 0; step < STEPS; step++) {
      replica.advance(random.int(300))
      sent.push(...replica.sent())
      const effects = replica.receive(arbitraryRequest(replica, random))
      if (!effects.some(({ type }) => type.startsWith('reply'))) missingReplies++
      try {
        const last = sent.pop()
        if (last)
          effects.push(...replica.respond(last, arbitraryResponse(replica, last.request, random)))
      } catch (error) {
        // A replica stops if its leader contradicts committed records.
        if (error instanceof RaftFault) break
        throw new Error(`seed ${seed}: ${error}`, { cause: error })
      }
      if (random.int(2) === 0) effects.push(...replica.completeAppends())
      sent.push(...effects.filter((effect) => effect.type === 'send'))
      states.add(replica.stateName)
    }
  }
  t.equal(missingReplies, 0)
  t.equal(states.size, 6, 'all states were reached')
})

t.test(
  'a replica stops rather than replace committed records with an older snapshot',
  async (t) => {
    const follower = new TestReplica({ base: { offset: 5, epoch: 1 }, endOffset: 5 })
    const response = fetchResponse({ epoch: 4, snapshotId: { offset: 3, epoch: 1 } })
    t.throws(() => follower.respond(follower.followAndFetch(2, 4), response), RaftFault)
  },
)

t.test('the loss of committed records violates an invariant', async (t) => {
  const replica = new TestReplica({ voters: [1] })
  replica.completeAppends()
  replica.core.log.truncateTo(0)
  t.throws(() => replica.advance(1), /Invariant violated: committed records/)
})
