import { t } from '#tap'
import { StreamsStatus } from '../../../../../src/coordinator/group/streams/topology.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { settle } from '../../tracked-request.ts'
import { GROUP } from '../group-fixture.ts'
import {
  REBALANCE_TIMEOUT_MS,
  SESSION_TIMEOUT_MS,
  TestStreamsGroups,
  topologyOf,
} from './streams-fixture.ts'

const {
  FENCED_MEMBER_EPOCH,
  GROUP_ID_NOT_FOUND,
  GROUP_MAX_SIZE_REACHED,
  INVALID_REQUEST,
  NONE,
  NON_EMPTY_GROUP,
  UNKNOWN_MEMBER_ID,
} = ErrorCode

t.test('the first member gets all tasks', async (t) => {
  const groups = new TestStreamsGroups()
  const a = groups.member('a')
  const written = await groups.recordsOf(async () => {
    t.match(await a.join(), { errorCode: NONE, memberEpoch: 2, heartbeatIntervalMs: 5000 })
  })
  t.strictSame(written, [
    'MemberMetadata',
    'Topology',
    'Metadata',
    'TargetAssignmentMember',
    'TargetAssignmentMetadata',
    'CurrentMemberAssignment',
  ])
  t.strictSame(a.assigned, { active: { 0: [0, 1, 2, 3] }, standby: {} })
  const nothing = await groups.recordsOf(async () => {
    assertMatch(t, await a.acknowledge(), { memberEpoch: 2, status: [], activeTasks: undefined })
  })
  t.strictSame(nothing, [])
  assertMatch(t, await groups.describe(), {
    groupState: 'Stable',
    groupEpoch: 2,
    assignmentEpoch: 2,
    topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['topic'] }] },
    members: [{ memberId: 'a', processId: 'process of a', clientHost: '/127.0.0.1' }],
  })
})

t.test('a task moves only after its previous owner has revoked it', async (t) => {
  const groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await a.acknowledge()
  t.match(await b.join(), { memberEpoch: 3 })
  t.strictSame(b.assigned.active, {})
  t.match(await a.heartbeat(), { memberEpoch: 2 })
  t.equal(a.assigned.active[0]!.length, 2)
  t.equal(await groups.state(), 'Reconciling')
  // Member a still owns all tasks.
  await a.heartbeat()
  await b.heartbeat()
  t.strictSame(b.assigned.active, {})
  t.match(await a.acknowledge(), { memberEpoch: 3 })
  await b.heartbeat()
  const both = [...a.assigned.active[0]!, ...b.assigned.active[0]!]
  t.strictSame(both.sort(), [0, 1, 2, 3])
  t.equal(await groups.state(), 'Stable')
})

t.test('a member that does not revoke tasks in time is removed', async (t) => {
  const groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await a.acknowledge()
  await b.join()
  await a.heartbeat()
  await groups.advancePacing(REBALANCE_TIMEOUT_MS)
  t.match(await a.heartbeat(), { errorCode: UNKNOWN_MEMBER_ID })
  await b.heartbeat()
  t.strictSame(b.assigned.active, { 0: [0, 1, 2, 3] })
})

t.test('a member is removed when its session expires', async (t) => {
  const groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await b.join()
  await groups.advanceLogical(SESSION_TIMEOUT_MS - 1)
  await b.heartbeat()
  await groups.advanceLogical(1)
  assertMatch(t, await groups.describe(), { members: [{ memberId: 'b' }] })
})

t.test('a wrong epoch fences a member unless it only missed a response', async (t) => {
  const groups = new TestStreamsGroups()
  const a = groups.member('a')
  await a.join()
  const owned = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
  t.match(await a.heartbeat({ memberEpoch: 9 }), {
    errorCode: FENCED_MEMBER_EPOCH,
    errorMessage: /greater member epoch \(9\) than the one known by the group coordinator \(2\)/,
  })
  t.match(await a.heartbeat({ memberEpoch: 1 }), {
    errorCode: FENCED_MEMBER_EPOCH,
    errorMessage: /smaller member epoch \(1\)/,
  })
  await groups.member('b').join()
  await a.acknowledge()
  await a.acknowledge()
  t.equal(a.epoch, 3)
  t.match(await a.heartbeat({ memberEpoch: 2, ...owned }), { errorCode: NONE, memberEpoch: 3 })
  const all = [{ subtopologyId: '0', partitions: [0, 1, 2, 3] }]
  t.match(await a.heartbeat({ memberEpoch: 2, ...owned, activeTasks: all }), {
    errorCode: FENCED_MEMBER_EPOCH,
  })
})

t.test('a member that missed a response receives its tasks again', async (t) => {
  const groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  const lost = ({ memberId, epoch: memberEpoch }: typeof a) =>
    groups.heartbeat({ memberId, memberEpoch })
  await a.join()
  await a.acknowledge()
  await b.join()
  await lost(a)
  assertMatch(
    t,
    await a.heartbeat(),
    { activeTasks: [{ partitions: [0, 1] }] },
    'after a revocation',
  )
  await a.acknowledge()
  await lost(b)
  assertMatch(
    t,
    await b.heartbeat(),
    { activeTasks: [{ partitions: [2, 3] }] },
    'after a new assignment',
  )
  t.match(await b.acknowledge(), { activeTasks: undefined })
})

t.test('the initial rebalance delay waits for more members', async (t) => {
  const groups = new TestStreamsGroups({ initialRebalanceDelayMs: 3000 })
  const [a, b] = [groups.member('a'), groups.member('b')]
  const delayed = [
    {
      statusCode: StreamsStatus.ASSIGNMENT_DELAYED,
      statusDetail: 'Assignment delayed due to the configured initial rebalance delay.',
    },
  ]
  assertMatch(t, await a.join(), { memberEpoch: 1, status: delayed })
  assertMatch(t, await b.join(), { memberEpoch: 1, status: delayed })
  t.equal(await groups.state(), 'Assigning')
  await groups.advancePacing(3000)
  t.match(await groups.describe(), { groupState: 'Reconciling', assignmentEpoch: 3 })
  assertMatch(t, await a.heartbeat(), { memberEpoch: 3, status: [] })
  await b.heartbeat()
  t.strictSame(
    [a, b].map(({ assigned }) => assigned.active[0]!.length),
    [2, 2],
  )
})

t.test('tasks are assigned once all topics exist', async (t) => {
  const groups = new TestStreamsGroups()
  const topology = topologyOf({ changelog: 'changelog' }, 0, 'late')
  const a = groups.member('a', { topology })
  assertMatch(t, await a.join(), {
    memberEpoch: 2,
    status: [
      {
        statusCode: StreamsStatus.MISSING_SOURCE_TOPICS,
        statusDetail: 'Source topics late are missing.',
      },
    ],
  })
  t.equal(await groups.state(), 'NotReady')
  groups.createTopic('late', 2)
  assertMatch(t, await a.heartbeat(), {
    status: [{ statusCode: StreamsStatus.MISSING_INTERNAL_TOPICS }],
  })
  groups.createTopic('changelog', 2)
  assertMatch(t, await a.heartbeat(), { status: [] })
  t.strictSame(a.assigned.active, { 0: [0, 1] })
  groups.createTopic('late', 3)
  assertMatch(t, await a.acknowledge(), {
    status: [{ statusCode: StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS }],
  })
})

t.test('a topic change is not lost when the first heartbeat after it is rejected', async (t) => {
  const groups = new TestStreamsGroups()
  const a = groups.member('a')
  await a.join()
  await a.acknowledge()
  groups.createTopic('topic', 2)
  t.match(await a.heartbeat(), { errorCode: INVALID_REQUEST })
  const silent = { activeTasks: null, standbyTasks: null, warmupTasks: null }
  t.match(await a.heartbeat(silent), { errorCode: NONE })
  t.strictSame(a.assigned.active, { 0: [0, 1] })
  t.equal((await groups.describe()).groupEpoch, 3)
})

t.test('stateful tasks get standbys in other processes if configured', async (t) => {
  const groups = new TestStreamsGroups()
  groups.createTopic('changelog', 4)
  const defaults = { topology: topologyOf({ changelog: 'changelog' }) }
  const [a, b] = [groups.member('a', defaults), groups.member('b', defaults)]
  await a.join()
  await a.acknowledge()
  groups.topics.configs.set(GROUP, new Map([['streams.num.standby.replicas', '1']]))
  await b.join()
  for (let round = 0; round < 3; round++) {
    await a.acknowledge()
    await b.acknowledge()
  }
  t.equal(await groups.state(), 'Stable')
  t.strictSame(a.assigned.standby, b.assigned.active)
  t.strictSame(b.assigned.standby, a.assigned.active)
  groups.topics.configs.clear()
  await a.acknowledge()
  await b.acknowledge()
  t.strictSame([a.assigned.standby, b.assigned.standby], [{}, {}])
})

t.test('members receive the endpoint information of the others', async (t) => {
  const groups = new TestStreamsGroups()
  const a = groups.member('a', { userEndpoint: { host: 'one', port: 1 } })
  const b = groups.member('b')
  await a.join()
  const topic = { topic: 'topic', partitions: [0, 1, 2, 3] }
  t.match(await a.acknowledge(), { partitionsByUserEndpoint: null })
  assertMatch(t, await b.join(), {
    partitionsByUserEndpoint: [{ userEndpoint: { host: 'one' }, activePartitions: [topic] }],
  })
  t.match(await b.heartbeat(), { partitionsByUserEndpoint: null })
  await a.heartbeat()
  assertMatch(t, await b.heartbeat(), {
    endpointInformationEpoch: 1,
    partitionsByUserEndpoint: [
      { activePartitions: [{ topic: 'topic', partitions: { length: 2 } }] },
    ],
  })
})

t.test('a member can request a shutdown of the whole application', async (t) => {
  const groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await b.join()
  await b.leave({ shutdownApplication: true })
  const shutdown = { statusCode: StreamsStatus.SHUTDOWN_APPLICATION, statusDetail: /member b / }
  assertMatch(t, await a.heartbeat(), { status: [shutdown] })
  await a.leave()
  assertMatch(t, await a.join(), { status: [] })
})

t.test('the first declared topology cannot be changed', async (t) => {
  const groups = new TestStreamsGroups()
  await groups.member('a').join({ topology: topologyOf({}, 1) })
  assertMatch(t, await groups.member('b').join({ topology: topologyOf({}, 0) }), {
    errorCode: NONE,
    status: [{ statusCode: StreamsStatus.STALE_TOPOLOGY }],
  })
  for (const topology of [topologyOf({}, 2), topologyOf({}, 1, 'other')]) {
    t.match(await groups.member('c').join({ topology }), {
      errorCode: INVALID_REQUEST,
      errorMessage: 'Topology updates are not supported yet.',
    })
  }
})

t.test('a new coordinator loads all persisted state', async (t) => {
  let groups = new TestStreamsGroups()
  const [a, b] = [groups.member('a', { rackId: 'rack' }), groups.member('b')]
  await a.join({ clientTags: [{ key: 'zone', value: 'one' }] })
  await a.acknowledge()
  await b.join()
  await a.heartbeat()
  const before = await groups.describe()
  t.equal(before.groupState, 'Reconciling')
  groups = await groups.restart()
  t.strictSame(await groups.describe(), before)
  const again = Object.assign(groups.member('a'), { epoch: a.epoch, owned: a.assigned })
  t.match(await again.heartbeat(), { errorCode: NONE, memberEpoch: 3 })
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  t.equal(await groups.state(), 'Empty')
})

t.test('a rejected append changes nothing', async (t) => {
  const groups = new TestStreamsGroups()
  const a = groups.member('a')
  await a.join()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  const response = await groups.member('b').join()
  assertMatch(t, response, {
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    memberId: '',
    status: [],
  })
  groups.log.appendError = undefined
  t.match(await a.acknowledge(), { errorCode: NONE, memberEpoch: 2 })
  t.match(await groups.describe(), { groupState: 'Stable', groupEpoch: 2 })
})

t.test('a full group rejects new members, but lets a member rejoin', async (t) => {
  const groups = new TestStreamsGroups({ maxSize: 1 })
  const a = groups.member('a')
  await a.join()
  t.match(await groups.member('b').join(), { errorCode: GROUP_MAX_SIZE_REACHED })
  t.match(await a.join(), { errorCode: ErrorCode.NONE })
})

t.test('members commit offsets with their epochs', async (t) => {
  const groups = new TestStreamsGroups()
  const { groups: all } = groups
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await a.acknowledge()
  const of = (generationId: number, memberId = 'a') => ({ generationId, memberId })
  t.strictSame(await all.commit({ topic: 1n }, of(2)), [NONE])
  t.strictSame(await all.commit({ topic: 1n }, of(3)), [ErrorCode.STALE_MEMBER_EPOCH])
  t.strictSame(await all.commit({ topic: 1n }, of(2, 'x')), [UNKNOWN_MEMBER_ID])
  await b.join()
  await a.heartbeat()
  await a.acknowledge()
  t.equal(a.epoch, 3)
  t.ok(a.assigned.active[0]!.includes(0))
  // Member a has owned partition 0 since epoch 2.
  t.strictSame(await all.commit({ topic: 2n }, of(2)), [NONE])
  t.strictSame(await all.commit({ other: 2n }, of(2)), [ErrorCode.STALE_MEMBER_EPOCH])
  t.strictSame(await all.committed(), { topic: 2n })
  all.apiVersion = 8
  t.strictSame(await all.commit({ topic: 1n }, of(3)), [ErrorCode.UNSUPPORTED_VERSION])
})

t.test('groups are listed, deleted, and replaced when empty', async (t) => {
  const groups = new TestStreamsGroups()
  const { groups: all } = groups
  const { coordinator, context } = all
  const a = groups.member('a')
  await a.join()
  const list = async (state: string) => {
    const request = { statesFilter: [state], typesFilter: ['Streams'] }
    return (await coordinator.listGroups(context, request)).groups
  }
  assertMatch(t, await list('Stable'), [
    { groupId: GROUP, protocolType: 'streams', groupType: 'streams' },
  ])
  t.strictSame(await list('Empty'), [])
  const remove = async () => (await coordinator.deleteGroups(context, [GROUP]))[0]!.errorCode
  t.equal(await remove(), NON_EMPTY_GROUP)
  const refused = all.join()
  await settle()
  t.equal(refused.response!.errorCode, ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  await a.leave()
  t.strictSame(await groups.recordsOf(remove), [
    '-TargetAssignmentMetadata',
    '-Metadata',
    '-Topology',
  ])
  t.match(await groups.describe(), { errorCode: GROUP_ID_NOT_FOUND })
  await all.commit({ topic: 1n })
  t.match(await a.join(), { errorCode: NONE })
  t.strictSame(await all.committed(), { topic: 1n })
  await a.leave()
  await all.joinTwice()
  t.match(await groups.describe(), {
    errorCode: GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${GROUP} is not a streams group.`,
  })
  t.match(await a.join(), { errorCode: GROUP_ID_NOT_FOUND })
})
