import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.ts'
import { encodeEntries, readControlState } from '../../../../src/raft/records.ts'
import { VoterHistory } from '../../../../src/raft/voter-history.ts'
import { KRAFT_VERSIONS, type VoterEndpoint, VoterSet } from '../../../../src/raft/voter-set.ts'
import {
  fetchRequest,
  fetchResponse,
  TestReplica,
} from '../../../support/raft/core/replica-fixture.ts'

// The scenarios cover accepted voter changes and most rejections.

const TIMEOUT_MS = defaultRaftConfig.requestTimeoutMs

/** Returns a voter history as loaded from a snapshot. */
const recordedVoters = (voters: VoterSet): VoterHistory =>
  new VoterHistory({ ...readControlState([]), kraftVersion: 1, voters })

const removal = (id: number) => ({ type: 'remove', key: VoterSet.ofIds([id]).get(id)! }) as const

t.test('voter changes are rejected until a record of the current epoch is committed', async (t) => {
  const leader = new TestReplica({ membership: recordedVoters(VoterSet.ofIds([1, 2, 3])) })
  leader.becomeLeader()
  leader.completeAppends()
  const change = () => leader.core.changeVoters(removal(3), leader.nowMs)
  t.throws(change, {
    code: ErrorCode.REQUEST_TIMED_OUT,
    message:
      'Request timed out waiting for leader to establish HWM and fence previous voter changes',
  })
  leader.receive(fetchRequest({ fetchOffset: 3, lastFetchedEpoch: 1 }))
  t.equal(leader.core.highWatermark, 3)
  t.equal(change(), 3)
})

t.test('a timed-out change still blocks the next one, with a different error', async (t) => {
  const leader = new TestReplica({ membership: recordedVoters(VoterSet.ofIds([1, 2, 3])) })
  leader.becomeLeader()
  leader.completeAppends()
  leader.receive(fetchRequest({ fetchOffset: 3, lastFetchedEpoch: 1 }))
  leader.core.changeVoters(removal(3), leader.nowMs)
  const expectedError = (message: string) => ({ code: ErrorCode.REQUEST_TIMED_OUT, message })
  const change = () => leader.core.checkVoterChange(removal(2), leader.nowMs)
  t.throws(
    change,
    expectedError('Request timed out waiting for leader to handle previous voter change request'),
  )
  leader.nowMs += TIMEOUT_MS
  t.throws(
    change,
    expectedError(
      'Request timed out waiting for voters to commit the latest voter change at Optional[3] with HWM 3',
    ),
  )
})

t.test('a leader corrects its own voter entry if its endpoints changed', async (t) => {
  const [here, there] = ['here', 'there'].map((host) => ({ name: 'CONTROLLER', host, port: 9093 }))
  const writtenEndpoints = (endpoint: VoterEndpoint) => {
    const [voter] = VoterSet.ofIds([1]).voters()
    const known = { ...voter!, ...KRAFT_VERSIONS, endpoints: [here!] }
    const leader = new TestReplica({
      membership: recordedVoters(new VoterSet([known])),
      endpoints: [endpoint],
      epochs: [{ epoch: 1, startOffset: 0 }],
      endOffset: 5,
    })
    const [first] = leader.takeOnly('append')
    return first?.entries.kind === 'leaderChange' && first.entries.votersRecord?.get(1)?.endpoints
  }
  t.equal(writtenEndpoints(here!), undefined)
  t.strictSame(writtenEndpoints(there!), [there])
})

t.test('a follower starts an election if its log lists it as a voter', async (t) => {
  const startsElection = (before: readonly number[], after: readonly number[]) => {
    const replica = new TestReplica({ id: 4, membership: recordedVoters(VoterSet.ofIds(before)) })
    const fetch = replica.followAndFetch(2, 1)
    const entries = {
      kind: 'voters',
      votersRecord: VoterSet.ofIds(after),
      isUpgrade: false,
    } as const
    const bytes = encodeEntries(entries, { baseOffset: 0, epoch: 1, timestampMs: 0 })
    const batches = [{ baseOffset: 0, endOffset: 1, epoch: 1, bytes }]
    replica.respond(fetch, fetchResponse({ batches, highWatermark: 1 }))
    replica.completeAppends()
    replica.advance(10_000)
    return replica.sent().some(({ request }) => request.type === 'Vote')
  }
  t.ok(startsElection([1, 2, 3], [1, 2, 3, 4]))
  t.notOk(startsElection([1, 2, 3, 4], [1, 2, 3]))
})
