import { t } from '#tap'
import type { GroupCoordinatorConfig } from '../../../../../src/coordinator/group/group-config.ts'
import type { ShareHeartbeatResponse } from '../../../../../src/coordinator/group/share/heartbeat.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import type { ShareGroupHeartbeatRequest } from '../../../../../src/protocol/schema/share-group-heartbeat.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { MemoryCoordinatorLog } from '../../runtime/memory-coordinator-log.ts'
import { settle } from '../../tracked-request.ts'
import { idOf, nameOf, type Partitions, TestTopics } from '../consumer/consumer-fixture.ts'
import { CHECK_INTERVAL_MS, CONFIG, GROUP, TestGroups } from '../group-fixture.ts'
import { TestShareStates } from './test-share-states.ts'

const {
  COORDINATOR_NOT_AVAILABLE,
  FENCED_MEMBER_EPOCH,
  GROUP_ID_NOT_FOUND,
  GROUP_MAX_SIZE_REACHED,
  INCONSISTENT_GROUP_PROTOCOL,
  INVALID_REQUEST,
  NONE,
  NON_EMPTY_GROUP,
  UNKNOWN_MEMBER_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
} = ErrorCode
const SESSION_TIMEOUT_MS = 45_000

/** A coordinator of share groups, with one in-memory partition and manual clocks. */
class TestShareGroups {
  readonly groups: TestGroups
  readonly topics
  readonly states

  constructor(
    config: Partial<GroupCoordinatorConfig> = {},
    topics = new TestTopics(),
    log = new MemoryCoordinatorLog(),
    states = new TestShareStates(),
  ) {
    this.topics = topics
    this.states = states
    if (topics.version === 0) topics.put('topic', 4)
    this.groups = new TestGroups(config, log, topics, states)
  }

  get share() {
    return this.groups.coordinator.share
  }

  async restart(): Promise<TestShareGroups> {
    this.groups.coordinator.partitions.close()
    const next = new TestShareGroups({}, this.topics, this.groups.log, this.states)
    next.groups.logical.advance(this.groups.logical.now() - next.groups.logical.now())
    await settle()
    return next
  }

  async heartbeat(
    memberId: string,
    memberEpoch: number,
    more: Partial<ShareGroupHeartbeatRequest> = {},
  ): Promise<ShareHeartbeatResponse> {
    const request = { groupId: GROUP, memberId, memberEpoch, rackId: null, ...more }
    const response = await this.share.heartbeat(this.groups.context, {
      subscribedTopicNames: null,
      ...request,
    })
    await settle()
    return response
  }

  join(memberId: string, ...topics: string[]): Promise<ShareHeartbeatResponse> {
    return this.heartbeat(memberId, 0, { subscribedTopicNames: topics.length ? topics : ['topic'] })
  }

  async describe() {
    const [group] = await this.share.describe([GROUP])
    return group!
  }

  /** Returns the assignment in a heartbeat response. */
  assigned({ assignment }: ShareHeartbeatResponse): Partitions | undefined {
    if (!assignment) return undefined
    return Object.fromEntries(
      assignment.topicPartitions.map(({ topicId, partitions }) => [
        this.topics.topicById(topicId)?.name ?? topicId,
        [...partitions].sort(),
      ]),
    )
  }

  alter(startOffset: number, topicName = 'topic', partitionIndex = 0) {
    const topics = [{ topicName, partitions: [{ partitionIndex, startOffset }] }]
    return this.share.alterOffsets({ groupId: GROUP, topics })
  }

  async delete(): Promise<ErrorCode> {
    const [deleted] = await this.groups.coordinator.deleteGroups(this.groups.context, [GROUP])
    return deleted!.errorCode as ErrorCode
  }
}

t.test('members receive partitions once their share state is initialized', async (t) => {
  const groups = new TestShareGroups()
  const joined = await groups.join('a')
  t.match(joined, { errorCode: NONE, memberId: 'a', memberEpoch: 2, heartbeatIntervalMs: 5000 })
  t.strictSame(groups.assigned(joined), {})
  t.equal(groups.states.states.size, 4)
  const next = await groups.heartbeat('a', 2)
  t.match(next, { errorCode: NONE, memberEpoch: 3 })
  t.strictSame(groups.assigned(next), { topic: [0, 1, 2, 3] })
  const idle = await groups.heartbeat('a', 3)
  t.match(idle, { memberEpoch: 3, assignment: null })
  assertMatch(t, await groups.describe(), {
    groupState: 'Stable',
    groupEpoch: 3,
    assignmentEpoch: 3,
    assignorName: 'simple',
    members: [{ memberId: 'a', memberEpoch: 3, clientHost: '/127.0.0.1' }],
  })
  const written = groups.groups.log.records.map(nameOf)
  t.strictSame(written.slice(0, 6), [
    'ShareGroupMemberMetadata',
    'ShareGroupMetadata',
    'ShareGroupTargetAssignmentMember',
    'ShareGroupTargetAssignmentMetadata',
    'ShareGroupCurrentMemberAssignment',
    'ShareGroupStatePartitionMetadata',
  ])
})

t.test('a rejected initialization is retried at the next heartbeat', async (t) => {
  const groups = new TestShareGroups()
  groups.states.errorCode = COORDINATOR_NOT_AVAILABLE
  await groups.join('a')
  groups.states.errorCode = NONE
  t.strictSame((await groups.heartbeat('a', 2)).memberEpoch, 2)
  t.strictSame(groups.assigned(await groups.heartbeat('a', 2)), { topic: [0, 1, 2, 3] })
})

t.test('an unanswered initialization is retried after the retry interval', async (t) => {
  const groups = new TestShareGroups()
  groups.states.hold()
  await groups.join('a')
  await groups.heartbeat('a', 2)
  const stateRecords = () =>
    groups.groups.log.records.map(nameOf).filter((each) => /State/.test(each))
  t.equal(stateRecords().length, 1)
  groups.groups.logical.advance(CONFIG.shareGroupInitializeRetryIntervalMs)
  await groups.heartbeat('a', 2)
  t.equal(stateRecords().length, 2)
  groups.states.release()
  await settle()
  t.strictSame(groups.assigned(await groups.heartbeat('a', 2)), { topic: [0, 1, 2, 3] })
})

t.test('partitions are divided among members, and shared if there are too few', async (t) => {
  const groups = new TestShareGroups()
  await groups.join('a')
  await groups.heartbeat('a', 2)
  const b = await groups.join('b')
  const a = await groups.heartbeat('a', 3)
  const all = [...groups.assigned(a)!.topic!, ...groups.assigned(b)!.topic!]
  t.strictSame(all.sort(), [0, 1, 2, 3])
  for (const member of ['c', 'd', 'e']) await groups.join(member)
  const { members } = await groups.describe()
  t.equal(members.length, 5)
  const e = await groups.join('e')
  t.equal(groups.assigned(e)!.topic!.length > 0, true)
})

t.test('invalid heartbeats are rejected', async (t) => {
  const groups = new TestShareGroups({ share: { ...CONFIG.share, maxSize: 1 } })
  const codeOf = async (pending: Promise<ShareHeartbeatResponse>) => (await pending).errorCode
  t.equal(
    await codeOf(groups.heartbeat('', 0, { subscribedTopicNames: ['topic'] })),
    INVALID_REQUEST,
  )
  t.equal(await codeOf(groups.heartbeat('a', 0)), INVALID_REQUEST)
  t.equal(await codeOf(groups.heartbeat('a', -2)), INVALID_REQUEST)
  t.equal(await codeOf(groups.heartbeat('a', 1)), GROUP_ID_NOT_FOUND)
  t.equal(await codeOf(groups.heartbeat('a', -1)), GROUP_ID_NOT_FOUND)
  await groups.join('a')
  t.equal(await codeOf(groups.join('b')), GROUP_MAX_SIZE_REACHED)
  t.equal(await codeOf(groups.heartbeat('b', -1)), UNKNOWN_MEMBER_ID)
  t.equal(await codeOf(groups.heartbeat('a', 9)), FENCED_MEMBER_EPOCH)
  t.equal(await codeOf(groups.heartbeat('a', 1)), FENCED_MEMBER_EPOCH)
  await groups.heartbeat('a', 2)
  t.equal(await codeOf(groups.heartbeat('a', 2)), NONE, 'the last response may have been lost')
})

t.test('members are removed when they leave or their session expires', async (t) => {
  const groups = new TestShareGroups()
  await groups.join('a')
  await groups.join('b')
  t.match(await groups.heartbeat('a', -1), { errorCode: NONE, memberEpoch: -1 })
  t.equal((await groups.describe()).members.length, 1)
  const next = await groups.restart()
  next.groups.logical.advance(SESSION_TIMEOUT_MS)
  await settle()
  assertMatch(t, await next.describe(), { groupState: 'Empty', members: [] })
})

t.test('a group is the same after a reload', async (t) => {
  const groups = new TestShareGroups()
  await groups.join('a')
  await groups.heartbeat('a', 2)
  const before = await groups.describe()
  const next = await groups.restart()
  t.strictSame(await next.describe(), before)
  t.match(await next.heartbeat('a', 3), { errorCode: NONE, memberEpoch: 3, assignment: null })
})

t.test('consumer requests for a share group are rejected', async (t) => {
  const groups = new TestShareGroups()
  await groups.join('a')
  const joined = groups.groups.join()
  await settle()
  t.equal(joined.response!.errorCode, INCONSISTENT_GROUP_PROTOCOL)
  t.strictSame(await groups.groups.commit({ topic: 1n }), [GROUP_ID_NOT_FOUND])
  const request = { statesFilter: [], typesFilter: ['Share'] }
  const listed = await groups.groups.coordinator.listGroups(groups.groups.context, request)
  const group = { groupId: GROUP, protocolType: 'share', groupType: 'share' }
  assertMatch(t, listed.groups, [{ ...group, groupState: 'Stable' }])
})

t.test('offsets of an empty group are altered, described and deleted', async (t) => {
  const groups = new TestShareGroups()
  assertMatch(t, await groups.alter(3), {
    errorCode: NONE,
    responses: [{ partitions: [{ errorCode: NONE }] }],
  })
  const unknown = { partitions: [{ errorCode: UNKNOWN_TOPIC_OR_PARTITION }] }
  assertMatch(t, (await groups.alter(3, 'topic', 9)).responses, [unknown])
  await settle()
  const described = await groups.share.describeOffsets({ groupId: GROUP, topics: null })
  const partition = { partitionIndex: 0, startOffset: 3, lag: 7, errorCode: NONE }
  assertMatch(t, described.topics, [{ topicName: 'topic', partitions: [partition] }])
  const requested = [
    { topicName: 'topic', partitions: [1] },
    { topicName: 'other', partitions: [0] },
  ]
  const others = await groups.share.describeOffsets({ groupId: GROUP, topics: requested })
  const none = { partitions: [{ startOffset: -1, lag: -1, errorCode: NONE }] }
  assertMatch(t, others.topics, [none, none])

  const topics = [{ topicName: 'topic' }, { topicName: 'other' }]
  const deleted = await groups.share.deleteOffsets({ groupId: GROUP, topics })
  assertMatch(t, deleted.responses, [
    { topicName: 'topic', topicId: idOf('topic'), errorCode: NONE },
    { topicName: 'other', errorCode: UNKNOWN_TOPIC_OR_PARTITION },
  ])
  t.equal(groups.states.states.size, 0)
  await groups.join('a')
  t.equal((await groups.alter(3)).errorCode, NON_EMPTY_GROUP)
  t.equal((await groups.share.deleteOffsets({ groupId: GROUP, topics })).errorCode, NON_EMPTY_GROUP)
})

t.test('a group is deleted only together with its state', async (t) => {
  const groups = new TestShareGroups()
  await groups.join('a')
  t.equal(await groups.delete(), NON_EMPTY_GROUP)
  await groups.heartbeat('a', -1)
  groups.groups.logical.advance(10 * CHECK_INTERVAL_MS)
  await settle()
  t.match(await groups.describe(), { errorCode: NONE }, 'it does not expire')
  groups.states.errorCode = COORDINATOR_NOT_AVAILABLE
  t.equal(await groups.delete(), COORDINATOR_NOT_AVAILABLE)
  t.match(await groups.describe(), { errorCode: NONE, groupState: 'Empty' })
  groups.states.errorCode = NONE
  t.equal(await groups.delete(), NONE)
  t.equal(groups.states.states.size, 0)
  t.match(await groups.describe(), { errorCode: GROUP_ID_NOT_FOUND })
})

t.test('a deleted topic is removed from the group', async (t) => {
  const groups = new TestShareGroups()
  await groups.alter(3)
  await settle()
  const { partitions } = groups.groups.coordinator
  await partitions.onTopicsDeleted([{ name: 'topic', id: idOf('topic') }])
  const described = await groups.share.describeOffsets({ groupId: GROUP, topics: null })
  t.strictSame(described.topics, [])
})
