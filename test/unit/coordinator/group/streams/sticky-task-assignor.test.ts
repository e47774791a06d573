import { t } from '#tap'
import { stickyTaskAssignor } from '../../../../../src/coordinator/group/streams/sticky-task-assignor.ts'
import { TaskAssignorError } from '../../../../../src/coordinator/group/streams/task-assignor.ts'
import type { GroupInput } from '../../../../support/streams-tasks/groups.ts'
import { RECORDED_GROUPS, readRecorded } from '../../../../support/streams-tasks/recorded.ts'
import { assignWithSamsa } from '../../../../support/streams-tasks/samsa.ts'

t.test('task assignments match Apache Kafka', async (t) => {
  const recorded = readRecorded<GroupInput>(RECORDED_GROUPS)
  t.strictSame(
    recorded.map(({ question }) => assignWithSamsa(question)),
    recorded.map(({ answer }) => answer),
  )
})

t.test('assignment fails without members', async (t) => {
  const group = { members: new Map(), configs: { numStandbyReplicas: 0 } }
  const subtopologies = new Map([['0', { taskCount: 2, isStateful: false }]])
  const message = 'No process available to assign active task 0_0.'
  t.throws(() => stickyTaskAssignor.assign(group, subtopologies), new TaskAssignorError(message))
  t.equal(stickyTaskAssignor.assign(group, new Map()).size, 0)
})
