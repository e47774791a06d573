import { t } from '#tap'
import type { Journal } from '../../../../../src/tools/diagnostics/journal-entry.ts'
import { pendingRetries } from '../../../../../src/tools/embedded/api/pending-retries.ts'

const FAILED = { clientId: 'a', monotonicMs: 0, faults: [1], errors: ['NOT_LEADER_OR_FOLLOWER'] }

function countOf(entries: object[], activeIds: number[] = [], nowMs = 100): number {
  const journal = { entries: () => entries } as unknown as Journal
  const active = activeIds.map((id) => ({ id }))
  return pendingRetries(journal, active, nowMs).length
}

t.test('only the recent retriable failure of a fault that has ended is pending', async (t) => {
  t.equal(countOf([FAILED]), 1)
  t.equal(countOf([FAILED], [1]), 0, 'the fault is still active')
  t.equal(countOf([{ ...FAILED, faults: [] }]), 0, 'no fault has caused the error')
  t.equal(countOf([{ ...FAILED, errors: ['INVALID_RECORD'] }]), 0, 'the error is not retriable')
  t.equal(countOf([FAILED, { ...FAILED, faults: [], errors: [] }]), 0, 'the client has retried')
  t.equal(countOf([FAILED], [], 2000), 0, 'the client has given up')
})
