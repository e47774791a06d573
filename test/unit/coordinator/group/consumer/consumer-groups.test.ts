import { t } from '#tap'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import type { ConsumerGroupTargetAssignmentMetadataValue } from '../../../../../src/protocol/schema/consumer-group-records.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { CONFIG, GROUP } from '../group-fixture.ts'
import {
  idOf,
  nameOf,
  REBALANCE_TIMEOUT_MS,
  SESSION_TIMEOUT_MS,
  TestConsumerGroups,
} from './consumer-fixture.ts'

const {
  FENCED_MEMBER_EPOCH,
  GROUP_ID_NOT_FOUND,
  GROUP_MAX_SIZE_REACHED,
  INVALID_REQUEST,
  NONE,
  UNKNOWN_MEMBER_ID,
  UNSUPPORTED_ASSIGNOR,
} = ErrorCode

t.test('a single member receives all partitions', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  const response = await a.join()
  t.strictSame(response, {
    errorCode: NONE,
    memberId: 'a',
    memberEpoch: 2,
    heartbeatIntervalMs: 5000,
    assignment: { topicPartitions: [{ topicId: idOf('topic'), partitions: [0, 1, 2, 3, 4, 5] }] },
  })
  t.strictSame(groups.log.records.map(nameOf), [
    'MemberMetadata',
    'Metadata',
    'TargetAssignmentMember',
    'TargetAssignmentMetadata',
    'CurrentMemberAssignment',
  ])
  t.equal(await groups.state(), 'Stable')
})

t.test('a heartbeat from a reconciled member writes no records', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  t.strictSame(await groups.recordsOf(() => a.acknowledge()), [])
  t.match(await a.heartbeat(), { errorCode: NONE, memberEpoch: 2, assignment: null })
})

t.test('a full request gets a full response', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  a.owned = a.assigned
  const full = { rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS, subscribedTopicNames: ['topic'] }
  t.not((await a.heartbeat(full)).assignment, null)
  t.equal((await a.heartbeat({ ...full, topicPartitions: null })).assignment, null)
})

t.test('the coordinator generates member ids for old clients', async (t) => {
  const groups = new TestConsumerGroups()
  groups.apiVersion = 0
  const { memberId } = await groups.member('').join()
  t.match(memberId, /^[\w-]{22}$/)
  assertMatch(t, (await groups.describe()).members, [{ memberId }])
})

t.test('a second member receives partitions once the first has revoked them', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await a.acknowledge()
  assertMatch(t, await b.join(), { memberEpoch: 3, assignment: { topicPartitions: [] } })
  t.equal(await groups.state(), 'Reconciling')
  t.match(await a.heartbeat(), { memberEpoch: 2 }, 'the member keeps its epoch')
  t.strictSame(a.assigned, { topic: [0, 1, 2] })
  t.strictSame((await b.heartbeat()).assignment, null, 'nothing is free yet')
  const { members } = await groups.describe()
  const described = members.find(({ memberId }) => memberId === 'a')!
  t.strictSame(described.assignment.topicPartitions[0]!.partitions, [0, 1, 2, 3, 4, 5])
  t.strictSame(described.targetAssignment.topicPartitions[0]!.partitions, [0, 1, 2])
  t.match(await a.acknowledge(), { memberEpoch: 3, assignment: null })
  await b.heartbeat()
  t.strictSame(b.assigned, { topic: [3, 4, 5] })
  await b.acknowledge()
  t.equal(await groups.state(), 'Stable')
})

t.test('the partitions of a leaving member go to the others', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await b.join()
  await a.heartbeat()
  await a.acknowledge()
  await b.heartbeat()
  const records = await groups.recordsOf(async () => {
    t.match(await a.leave(), { errorCode: NONE, memberId: 'a', memberEpoch: -1 })
  })
  t.strictSame(records, [
    '-CurrentMemberAssignment',
    '-TargetAssignmentMember',
    '-MemberMetadata',
    'Metadata',
  ])
  t.equal(await groups.state(), 'Assigning')
  t.match(await b.acknowledge(), { memberEpoch: 4 })
  t.strictSame(b.assigned, { topic: [0, 1, 2, 3, 4, 5] })
  await b.leave()
  t.equal(await groups.state(), 'Empty')
})

t.test('a member is fenced when its session expires', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  await groups.advanceLogical(SESSION_TIMEOUT_MS - 1)
  await b.join()
  t.equal((await groups.describe()).members.length, 2)
  await groups.advanceLogical(1)
  assertMatch(t, (await groups.describe()).members, [{ memberId: 'b' }])
  t.match(await a.heartbeat(), {
    errorCode: UNKNOWN_MEMBER_ID,
    errorMessage: `Member a is not a member of group ${GROUP}.`,
  })
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  t.equal(await groups.state(), 'Empty')
  t.equal(groups.groups.logical.pendingTimers, 1, 'only the offset expiration timer remains')
})

t.test('a member that does not revoke partitions in time is fenced', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join({ rebalanceTimeoutMs: 1000 })
  await a.acknowledge()
  await b.join()
  await a.heartbeat()
  await groups.advancePacing(999)
  t.equal((await groups.describe()).members.length, 2)
  await groups.advancePacing(1)
  assertMatch(t, (await groups.describe()).members, [{ memberId: 'b' }])
  await b.heartbeat()
  t.strictSame(b.assigned, { topic: [0, 1, 2, 3, 4, 5] })
  t.match(await a.heartbeat(), { errorCode: UNKNOWN_MEMBER_ID })
})

t.test('revoking partitions cancels the rebalance timeout', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join({ rebalanceTimeoutMs: 1000 })
  await a.acknowledge()
  await b.join()
  await a.heartbeat()
  await a.acknowledge()
  await groups.advancePacing(1000)
  t.equal((await groups.describe()).members.length, 2)
  t.equal(groups.groups.pacing.pendingTimers, 0)
})

t.test('invalid requests are rejected', async (t) => {
  const groups = new TestConsumerGroups()
  const joining = {
    memberId: 'a',
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: ['topic'],
    topicPartitions: [],
  }
  const refused = async (more: object, errorMessage: string) =>
    t.match(await groups.heartbeat({ ...joining, ...more }), {
      errorCode: INVALID_REQUEST,
      errorMessage,
    })
  await refused({ memberId: ' ' }, "MemberId can't be empty.")
  await refused({ groupId: '' }, "GroupId can't be empty.")
  await refused({ instanceId: '' }, "InstanceId can't be empty.")
  await refused({ rackId: '\t' }, "RackId can't be empty.")
  await refused({ rebalanceTimeoutMs: -1 }, 'RebalanceTimeoutMs must be provided in first request.')
  const topicPartitions = [{ topicId: idOf('topic'), partitions: [0] }]
  await refused({ topicPartitions }, 'TopicPartitions must be empty when (re-)joining.')
  await refused({ topicPartitions: null }, 'TopicPartitions must be empty when (re-)joining.')
  await refused(
    { subscribedTopicNames: null },
    'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
  )
  await refused({ memberEpoch: -2 }, "InstanceId can't be null.")
  await refused({ memberEpoch: -3 }, 'MemberEpoch is invalid.')
  groups.apiVersion = 0
  await refused({ memberId: '', memberEpoch: 1 }, "MemberId can't be empty.")
  t.match(await groups.heartbeat({ ...joining, serverAssignor: 'sticky' }), {
    errorCode: UNSUPPORTED_ASSIGNOR,
    errorMessage: 'ServerAssignor sticky is not supported. Supported assignors: uniform, range.',
  })
  t.strictSame(groups.log.records, [])
})

t.test('a heartbeat for an unknown group is rejected', async (t) => {
  const groups = new TestConsumerGroups()
  t.match(await groups.heartbeat({ memberId: 'a', memberEpoch: 1 }), {
    errorCode: GROUP_ID_NOT_FOUND,
    errorMessage: `Consumer group ${GROUP} not found.`,
  })
  t.match(await groups.member('a').leave(), {
    errorCode: GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${GROUP} not found.`,
  })
  t.match(await groups.describe(), {
    errorCode: GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${GROUP} not found.`,
  })
  t.match(await groups.describe(''), { errorCode: ErrorCode.INVALID_GROUP_ID })
  await groups.groups.stable(null)
  t.match(await groups.heartbeat({ memberId: 'a', memberEpoch: 1 }), {
    errorCode: GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${GROUP} is not a consumer group.`,
  })
})

t.test('a member with the wrong epoch is fenced', async (t) => {
  const groups = new TestConsumerGroups()
  const [a, b] = [groups.member('a'), groups.member('b')]
  await a.join()
  t.match(await a.heartbeat({ memberEpoch: 3 }), {
    errorCode: FENCED_MEMBER_EPOCH,
    errorMessage: /greater member epoch \(3\).*group coordinator \(2\)/,
  })
  t.match(await a.heartbeat({ memberEpoch: 1 }), {
    errorCode: FENCED_MEMBER_EPOCH,
    errorMessage: /smaller member epoch \(1\).*group coordinator \(2\)/,
  })
  await a.acknowledge()
  await b.join()
  await a.heartbeat()
  a.owned = a.assigned
  // The response is lost, and a retry with the previous epoch is accepted.
  await a.heartbeat()
  t.equal(a.epoch, 3)
  t.match(await a.heartbeat({ memberEpoch: 2 }), { errorCode: NONE, memberEpoch: 3 })
  const topicPartitions = [{ topicId: idOf('topic'), partitions: [5] }]
  t.match(await a.heartbeat({ memberEpoch: 2, topicPartitions }), {
    errorCode: FENCED_MEMBER_EPOCH,
  })
  t.match(await a.heartbeat({ memberEpoch: 2, topicPartitions: null }), {
    errorCode: FENCED_MEMBER_EPOCH,
  })
})

t.test('a fenced member rejoins with the same id', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  await a.acknowledge()
  t.match(await a.join(), { errorCode: NONE, memberEpoch: 2 })
  t.strictSame(a.assigned, { topic: [0, 1, 2, 3, 4, 5] })
  t.equal((await groups.describe()).members.length, 1)
})

t.test('the maximum group size is enforced', async (t) => {
  const groups = new TestConsumerGroups({ consumer: { ...CONFIG.consumer, maxSize: 1 } })
  const a = groups.member('a')
  await a.join()
  t.match(await groups.member('b').join(), {
    errorCode: GROUP_MAX_SIZE_REACHED,
    errorMessage: 'The consumer group has reached its maximum capacity of 1 members.',
  })
  t.match(await a.join(), { errorCode: NONE })
})

t.test('the group uses the assignor that most members request', async (t) => {
  const groups = new TestConsumerGroups()
  t.equal((await groups.describe()).assignorName, '')
  await groups.member('a').join()
  t.equal((await groups.describe()).assignorName, 'uniform')
  await groups.member('b').join({ serverAssignor: 'range' })
  t.equal((await groups.describe()).assignorName, 'range')
  await groups.member('c').join({ serverAssignor: 'uniform' })
  await groups.member('d').join({ serverAssignor: 'uniform' })
  t.equal((await groups.describe()).assignorName, 'uniform')
})

t.test('the assignment interval delays a new target assignment', async (t) => {
  const groups = new TestConsumerGroups({
    consumer: { ...CONFIG.consumer, assignmentIntervalMs: 1000 },
  })
  const [a, b, c] = [groups.member('a'), groups.member('b'), groups.member('c')]
  await a.join()
  const { value } = groups.log.records.find((each) => nameOf(each) === 'TargetAssignmentMetadata')!
  const { assignmentTimestamp } = value as ConsumerGroupTargetAssignmentMetadataValue
  t.equal(assignmentTimestamp, groups.groups.logical.now())
  assertMatch(t, await b.join(), { memberEpoch: 2, assignment: { topicPartitions: [] } })
  t.match(await c.join(), { memberEpoch: 2 })
  t.match(await groups.describe(), { groupState: 'Assigning', groupEpoch: 4, assignmentEpoch: 2 })
  await groups.advanceLogical(999)
  t.match(await b.heartbeat(), { memberEpoch: 2 })
  await groups.advanceLogical(1)
  t.match(await b.heartbeat(), { memberEpoch: 4 }, 'the three are assigned together')
})

t.test('group configs override the broker defaults within their bounds', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  groups.topics.configs.set(
    GROUP,
    new Map([
      ['consumer.heartbeat.interval.ms', '7000'],
      ['consumer.session.timeout.ms', '50000'],
    ]),
  )
  t.match(await a.join(), { heartbeatIntervalMs: 7000 })
  await groups.advanceLogical(SESSION_TIMEOUT_MS)
  t.match(await a.heartbeat(), { errorCode: NONE })
  groups.topics.configs.set(GROUP, new Map([['consumer.heartbeat.interval.ms', '99999999']]))
  t.match(await a.heartbeat(), { heartbeatIntervalMs: 15_000 })
})
