import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, Fixture } from '../../../support/broker-fixture.ts'
import { statelessTopology, streamsBody } from '../../../support/requests/streams-requests.ts'

const GROUP = 'word-count'
const ALL = ['0_0', '0_1']

t.test('a streams group shows its tasks and is recreated after a reset', async (t) => {
  const seed = {
    topics: { lines: { partitions: 2, records: [{ value: 'a', partition: 1 }] } },
    groups: { [GROUP]: { offsets: { lines: 0 } } },
  }
  const fixture = await Fixture.start(t, { seed })
  const { broker } = fixture
  const client = fixture.client('counter')
  const heartbeat = async (more: object) => {
    const body = streamsBody(GROUP, 'm1', more)
    return client.request('StreamsGroupHeartbeat', 0, body)
  }
  const join = async () => {
    let response = await heartbeat({ topology: statelessTopology('lines') })
    while (response.errorCode === 0 && !(response.activeTasks?.length > 0)) {
      response = await heartbeat({ memberEpoch: response.memberEpoch })
    }
    const { memberEpoch, activeTasks } = response
    return heartbeat({ memberEpoch, activeTasks })
  }
  const stable = broker.waitForGroup(GROUP, { members: 1, state: 'Stable' })
  const { memberEpoch } = await join()
  const group = await stable
  assertMatch(t, group, {
    type: 'streams',
    members: [{ clientId: 'counter', subscription: ['lines'] }],
  })
  t.strictSame(group.members[0]!.tasks, { active: ALL, standby: [], warmup: [] })
  t.strictSame(group.members[0]!.assignment, [{ topic: 'lines', partitions: [0, 1] }])
  t.equal(await broker.group(GROUP).lag(), 1)

  await broker.reset()
  const rejected: Body = await heartbeat({
    memberEpoch,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
  })
  t.equal(rejected.errorCode, 25, 'an existing member must rejoin')
  await join()
  assertMatch(t, await broker.group(GROUP).describe(), { type: 'streams', members: [{}] })
})

t.test('group.coordinator.rebalance.protocols can disable streams groups', async (t) => {
  const config = { 'group.coordinator.rebalance.protocols': 'classic,consumer' }
  const client = (await Fixture.start(t, { config })).client()
  const join = streamsBody(GROUP, 'm1', { topology: statelessTopology('lines') })
  const joined = await client.request('StreamsGroupHeartbeat', 0, join)
  t.equal(joined.errorCode, ErrorCode.UNSUPPORTED_VERSION)
  const { groups } = await client.request('StreamsGroupDescribe', 0, {
    groupIds: [GROUP],
    includeAuthorizedOperations: false,
  })
  t.equal(groups[0].errorCode, ErrorCode.UNSUPPORTED_VERSION)
})
