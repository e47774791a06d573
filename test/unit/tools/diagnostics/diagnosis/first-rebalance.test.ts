import { t } from '#tap'
import { earlyRebalances } from '../../../../../src/tools/diagnostics/diagnosis/evidence/first-rebalance.ts'
import type { JournalEntry } from '../../../../../src/tools/diagnostics/journal-entry.ts'

const entry = (api: string, memberId: string, monotonicMs: number) =>
  ({
    api,
    monotonicMs,
    errors: [],
    request: { groupId: 'g', memberId },
    response: { memberId, generationId: monotonicMs === 0 ? 1 : 2 },
  }) as unknown as JournalEntry

t.test('the delay is named only if it would have included another member', async (t) => {
  const after = (...entries: JournalEntry[]) =>
    earlyRebalances([entry('JoinGroup', 'a', 0), ...entries], (id) => id === 'old').join()
  const rejoin = entry('JoinGroup', 'a', 3000)
  t.match(
    after(entry('JoinGroup', 'b', 100), rejoin),
    /^g: .* group.initial.rebalance.delay.ms=3000/,
  )
  t.equal(after(entry('JoinGroup', 'b', 100)), '')
  t.equal(after(entry('JoinGroup', 'old', 100), rejoin), '')
  t.equal(after(entry('JoinGroup', 'b', 3000), rejoin), '')
  t.equal(after(entry('JoinGroup', 'a', 100)), '')
  t.equal(after(entry('LeaveGroup', 'a', 50), entry('JoinGroup', 'b', 100), rejoin), '')
})
