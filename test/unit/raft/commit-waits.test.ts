import { t } from '#tap'
import { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { CommitWaits } from '../../../src/raft/commit-waits.ts'

t.test('a wait resolves on commit, or rejects with the reason', async (t) => {
  const clock = new VirtualClock(0)
  const waits = new CommitWaits(clock)
  const committed = waits.until(4, 100)
  const late = waits.until(5, 100)
  const lost = waits.until(6, 1000)
  waits.commit(4)
  waits.commit(5)
  await committed
  clock.runNext()
  await t.rejects(late, { code: ErrorCode.REQUEST_TIMED_OUT, message: 'The request timed out.' })
  waits.failAll()
  await t.rejects(lost, { code: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  t.equal(clock.nextDueMs, undefined, 'no timer is left')
})
