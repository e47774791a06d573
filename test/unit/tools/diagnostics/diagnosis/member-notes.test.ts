import { t } from '#tap'
import type { GroupDetail } from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { awaitedMembers } from '../../../../../src/tools/diagnostics/diagnosis/report/member-notes.ts'
import type { JournalEntry } from '../../../../../src/tools/diagnostics/journal-entry.ts'

const members = ['a', 'b'].map((clientId) => ({ clientId, memberId: `${clientId}-1` }))
const group = { groupId: 'g', members } as unknown as GroupDetail
const join = (memberId: string, outcome?: string) =>
  ({ api: 'JoinGroup', outcome, request: { groupId: 'g', memberId } }) as unknown as JournalEntry

t.test('the journal shows which member has not rejoined', async (t) => {
  t.strictSame(awaitedMembers(group, [join('a-1', 'answered'), join('b-1')]), [
    'The journal has no pending JoinGroup request from a.',
  ])
  t.strictSame(awaitedMembers(group, [join('a-1'), join('b-1')]), [])
  t.strictSame(awaitedMembers(group, []), [])
})
