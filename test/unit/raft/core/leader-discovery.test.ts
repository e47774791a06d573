import t from 'tap'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import { defaultRaftConfig } from '../../../../src/raft/core/replica.js'
import { fetched, TestReplica } from '../../../support/raft/core/replica-fixture.js'

t.test('a follower with an unresponsive leader asks the other voters for the leader', async (t) => {
  const replica = new TestReplica()
  const fetch = replica.followAndFetch(2, 1)
  replica.core.requestFailed(fetch.to, fetch.correlationId, replica.nowMs)
  const [other, ...more] = replica.sent()
  t.match(other, { to: 3, request: { type: 'Fetch', epoch: 1 } })
  t.strictSame(more, [])
  const refusal = fetched({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderId: 2, epoch: 1 })
  t.strictSame(replica.respond(other!, refusal), [], 'it knows no better, and not at once again')
  replica.pass(20)
  const [again] = replica.sent()
  t.match(again, { to: 2, request: { type: 'Fetch' } })

  replica.core.requestFailed(again!.to, again!.correlationId, replica.nowMs)
  const [late] = replica.sent()
  const news = fetched({ error: ErrorCode.FENCED_LEADER_EPOCH, leaderId: 3, epoch: 2 })
  replica.respond(late!, news)
  t.strictSame(replica.core.leaderAndEpoch, { leaderId: 3, epoch: 2 })
})

t.test('a returning leader is found by a replica whose voter set lacks it', async (t) => {
  const observer = new TestReplica({ id: 5, voters: [4] })
  const refusal = fetched({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderId: 1, epoch: 1 })
  observer.pass(0)
  const told = observer.respond(observer.sent()[0]!, refusal)
  t.ok(
    told.some((effect) => effect.type === 'send' && effect.to === 1),
    'it hears who leads',
  )

  const isAskedAgain = () => {
    observer.pass(100)
    const sent = observer.sent()
    for (const asked of sent) if (asked.to === 4) observer.respond(asked, refusal)
    return sent.some(({ to }) => to === 1)
  }
  observer.pass(2 * defaultRaftConfig.fetchTimeoutMs)
  t.ok(Array.from({ length: 50 }, isAskedAgain).includes(true))
})

t.test('discovery of the next leader', async (t) => {
  const { requestTimeoutMs, retryBackoffMs } = defaultRaftConfig
  /** Whom it asks in a second, while all tell it of an election in that epoch. */
  const askedBy = (observer: TestReplica, epoch: number) => {
    const refusal = fetched({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderId: -1, epoch })
    const asked = new Set<number>()
    for (let ms = 0; ms < 1000; ms += retryBackoffMs) {
      observer.pass(retryBackoffMs)
      for (const { to, correlationId } of observer.sent()) {
        asked.add(to)
        observer.core.handleResponse(to, correlationId, refusal, observer.nowMs)
      }
    }
    return [...asked].sort()
  }
  const failedAfter = (ms: number) => {
    const observer = new TestReplica({ id: 4 })
    const { to, correlationId } = observer.followAndFetch(2, 1)
    observer.pass(ms)
    observer.core.requestFailed(to, correlationId, observer.nowMs)
    return observer
  }

  t.strictSame(askedBy(failedAfter(requestTimeoutMs), 1), [1, 3], 'leaves out one that was silent')
  const observer = failedAfter(requestTimeoutMs)
  t.strictSame(askedBy(observer, 2), [1, 3], 'in another epoch, too')
  askedBy(observer, 2)
  t.strictSame(askedBy(observer, 2), [1, 2, 3], 'but not for ever')
  t.strictSame(askedBy(failedAfter(0), 2), [1, 2, 3], 'nor one that refused at once')
})
