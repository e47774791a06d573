import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.ts'
import { fetchResponse, TestReplica } from '../../../support/raft/core/replica-fixture.ts'

t.test('a follower with an unresponsive leader asks the other voters for the leader', async (t) => {
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 1)
  replica.core.requestFailed(fetch.to, fetch.correlationId, replica.nowMs)
  const [other, ...more] = replica.sent()
  t.match(other, { to: 3, request: { type: 'Fetch', epoch: 1 } })
  t.strictSame(more, [])
  const notLeader = fetchResponse({
    error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    leaderId: 2,
    epoch: 1,
  })
  t.strictSame(
    replica.respond(other!, notLeader),
    [],
    'the same leader is reported, so the replica backs off',
  )
  replica.advance(20)
  const [again] = replica.sent()
  t.match(again, { to: 2, request: { type: 'Fetch' } })

  replica.core.requestFailed(again!.to, again!.correlationId, replica.nowMs)
  const [late] = replica.sent()
  const newLeader = fetchResponse({ error: ErrorCode.FENCED_LEADER_EPOCH, leaderId: 3, epoch: 2 })
  replica.respond(late!, newLeader)
  t.strictSame(replica.core.leaderAndEpoch, { leaderId: 3, epoch: 2 })
})

t.test('a returning leader is found by a replica whose voter set lacks it', async (t) => {
  const observer = new TestReplica({ id: 5, voters: [4] })
  const notLeader = fetchResponse({
    error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    leaderId: 1,
    epoch: 1,
  })
  observer.advance(0)
  const effects = observer.respond(observer.sent()[0]!, notLeader)
  t.ok(
    effects.some((effect) => effect.type === 'send' && effect.to === 1),
    'the observer contacts the reported leader',
  )

  const retriesLeader = () => {
    observer.advance(100)
    const sent = observer.sent()
    for (const queried of sent) if (queried.to === 4) observer.respond(queried, notLeader)
    return sent.some(({ to }) => to === 1)
  }
  observer.advance(2 * defaultRaftConfig.fetchTimeoutMs)
  t.ok(Array.from({ length: 50 }, retriesLeader).includes(true))
})

t.test('discovery of the next leader', async (t) => {
  const { requestTimeoutMs, retryBackoffMs } = defaultRaftConfig
  /** Returns the voters queried within one second while all report no leader in `epoch`. */
  const queriedBy = (observer: TestReplica, epoch: number) => {
    const notLeader = fetchResponse({
      error: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      leaderId: -1,
      epoch,
    })
    const queried = new Set<number>()
    for (let ms = 0; ms < 1000; ms += retryBackoffMs) {
      observer.advance(retryBackoffMs)
      for (const { to, correlationId } of observer.sent()) {
        queried.add(to)
        observer.core.handleResponse(to, correlationId, notLeader, observer.nowMs)
      }
    }
    return [...queried].sort()
  }
  const failedAfter = (ms: number) => {
    const observer = new TestReplica({ id: 4 })
    const { to, correlationId } = observer.followAndFetch(2, 1)
    observer.advance(ms)
    observer.core.requestFailed(to, correlationId, observer.nowMs)
    return observer
  }

  t.strictSame(queriedBy(failedAfter(requestTimeoutMs), 1), [1, 3], 'skips a leader that timed out')
  const observer = failedAfter(requestTimeoutMs)
  t.strictSame(queriedBy(observer, 2), [1, 3], 'in another epoch, too')
  queriedBy(observer, 2)
  t.strictSame(queriedBy(observer, 2), [1, 2, 3], 'retries that node eventually')
  t.strictSame(
    queriedBy(failedAfter(0), 2),
    [1, 2, 3],
    'does not skip a leader that failed immediately',
  )
})
