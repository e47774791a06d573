import { t } from '#tap'
import { groupOutput } from '../../../../../src/tools/cli/commands/groups/groups.ts'

const member = {
  clientId: 'c',
  instanceId: null,
  clientHost: '/127.0.0.1',
  memberId: 'm',
  subscription: [],
}
const assignment = [{ topic: 'lines', partitions: [0, 1] }]

t.test("a consumer group is shown with each member's partitions", (t) => {
  const json = {
    groupId: 'g',
    type: 'share',
    state: 'Stable',
    members: [{ ...member, assignment }],
  } as const
  t.strictSame(groupOutput(json).lines, [
    'g: share, Stable, 1 member',
    'CLIENT  INSTANCE  HOST        ASSIGNMENT   MEMBER',
    'c       -         /127.0.0.1  lines-[0,1]  m',
  ])
  t.end()
})

t.test("a Kafka Streams group is also shown with each member's tasks", (t) => {
  const tasks = { active: ['0_0', '0_1'], standby: [], warmup: [] }
  const idle = { ...member, assignment: [], tasks: { active: [], standby: ['0_1'], warmup: [] } }
  const members = [{ ...member, assignment, tasks }, idle]
  t.strictSame(groupOutput({ groupId: 'g', type: 'streams', state: 'Stable', members }).lines, [
    'g: streams, Stable, 2 members',
    'CLIENT  INSTANCE  HOST        TASKS    STANDBY  ASSIGNMENT   MEMBER',
    'c       -         /127.0.0.1  0_0 0_1  -        lines-[0,1]  m',
    'c       -         /127.0.0.1  -        0_1      -            m',
  ])
  t.end()
})
