import { t } from '#tap'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import type {
  ConsumerGroupMetadataValue,
  ConsumerGroupRegularExpressionValue,
} from '../../../../../src/protocol/schema/consumer-group-records.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { CONFIG } from '../group-fixture.ts'
import { idOf, nameOf, SESSION_TIMEOUT_MS, TestConsumerGroups } from './consumer-fixture.ts'

const { FENCED_INSTANCE_ID, NONE, UNKNOWN_MEMBER_ID, UNRELEASED_INSTANCE_ID } = ErrorCode
const REFRESH_INTERVAL_MS = 600_000
const ALL = [0, 1, 2, 3, 4, 5]

/** Waits for regular expression resolution, which takes several event-loop iterations. */
async function resolveRegexes(groups: TestConsumerGroups): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await groups.advancePacing(1)
}

function epochRecord(groups: TestConsumerGroups): ConsumerGroupMetadataValue {
  const last = groups.log.records.filter((each) => nameOf(each) === 'Metadata').at(-1)!
  return last.value as ConsumerGroupMetadataValue
}

t.test('new partitions are assigned at the next heartbeat', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  const { epoch, metadataHash } = epochRecord(groups)
  groups.createTopic('topic', 8)
  await a.acknowledge()
  t.strictSame(a.assigned, { topic: [...ALL, 6, 7] })
  t.equal(a.epoch, epoch + 1)
  t.not(epochRecord(groups).metadataHash, metadataHash)
})

t.test('a topic can be created after members subscribe to it', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  assertMatch(t, await a.join({ subscribedTopicNames: ['later'] }), {
    errorCode: NONE,
    assignment: { topicPartitions: [] },
  })
  t.equal(epochRecord(groups).metadataHash, 0n)
  groups.createTopic('later', 2)
  await a.heartbeat()
  t.strictSame(a.assigned, { later: [0, 1] })
})

t.test('a deleted topic is revoked', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  groups.createTopic('other', 1)
  await a.join({ subscribedTopicNames: ['topic', 'other'] })
  await a.acknowledge()
  groups.deleteTopic('topic')
  await a.heartbeat()
  t.strictSame(a.assigned, { other: [0] })
  t.equal(a.epoch, 2, 'the epoch is unchanged until revocation')
  await a.acknowledge()
  t.equal(a.epoch, 3)
})

t.test('a recreated topic is treated as a different topic', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  await a.acknowledge()
  groups.deleteTopic('topic')
  groups.createTopic('topic', 1, idOf('recreated topic'))
  const topicPartitions: never[] = []
  assertMatch(t, await a.heartbeat({ topicPartitions }), {
    assignment: { topicPartitions: [{ topicId: idOf('recreated topic'), partitions: [0] }] },
  })
})

t.test('changes to unsubscribed topics have no effect', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  groups.createTopic('other', 8)
  t.strictSame(await groups.recordsOf(() => a.acknowledge()), [])
})

t.test('a subscription change leads to a new assignment', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  groups.createTopic('other', 2)
  await a.join()
  await a.acknowledge()
  const records = await groups.recordsOf(() => a.heartbeat({ subscribedTopicNames: ['other'] }))
  t.strictSame(records, [
    'MemberMetadata',
    'Metadata',
    'TargetAssignmentMember',
    'TargetAssignmentMetadata',
    'CurrentMemberAssignment',
  ])
  t.strictSame(a.assigned, {}, 'the old partitions must be revoked first')
  t.equal(a.epoch, 2)
  await a.acknowledge()
  t.strictSame(a.assigned, { other: [0, 1] })
  t.equal(a.epoch, 3)
})

t.test('unsubscribed topics are revoked even before the next assignment', async (t) => {
  const groups = new TestConsumerGroups({
    consumer: { ...CONFIG.consumer, assignmentIntervalMs: 1000 },
  })
  const a = groups.member('a')
  groups.createTopic('other', 1)
  await a.join({ subscribedTopicNames: ['topic', 'other'] })
  await a.acknowledge()
  await a.heartbeat({ subscribedTopicNames: ['other'] })
  t.strictSame(a.assigned, { other: [0] })
  t.match(await groups.describe(), { groupEpoch: 3, assignmentEpoch: 2 })
  await groups.advanceLogical(1000)
  await a.acknowledge()
  t.equal(a.epoch, 3)
})

t.test('an empty subscription gets an empty assignment', async (t) => {
  for (const serverAssignor of ['uniform', 'range']) {
    const groups = new TestConsumerGroups()
    const [a, b, c] = [groups.member('a'), groups.member('b'), groups.member('c')]
    await a.join({ serverAssignor })
    await a.acknowledge()
    await b.join({ serverAssignor })
    await b.leave()
    t.match(await c.join({ subscribedTopicNames: [] }), { errorCode: NONE, memberEpoch: 4 })
    await a.heartbeat()
    t.strictSame(a.assigned, { topic: ALL })
    t.equal(a.epoch, 4)
  }
})

t.test('regular expressions are resolved asynchronously', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' })
  groups.createTopic('to', 1)
  groups.createTopic('other', 1)
  assertMatch(t, await a.join(), { errorCode: NONE, assignment: { topicPartitions: [] } })
  await resolveRegexes(groups)
  const { value } = groups.log.records.find((each) => nameOf(each) === 'RegularExpression')!
  assertMatch(t, value as ConsumerGroupRegularExpressionValue, {
    topics: ['to', 'topic'],
    version: groups.topics.version,
    timestamp: groups.groups.logical.now(),
  })
  await a.heartbeat()
  t.strictSame(a.assigned, { to: [0], topic: ALL })
  assertMatch(t, (await groups.describe()).members, [{ subscribedTopicRegex: 'to.*' }])
})

t.test('a new matching topic is found after the minimum refresh interval', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' })
  await a.join()
  await resolveRegexes(groups)
  await a.heartbeat()
  await a.acknowledge()
  groups.createTopic('to', 1)
  await a.heartbeat()
  await resolveRegexes(groups)
  await a.heartbeat()
  t.strictSame(a.assigned, { topic: ALL })
  await groups.advanceLogical(10_001)
  await a.heartbeat()
  await resolveRegexes(groups)
  await a.heartbeat()
  t.strictSame(a.assigned, { topic: ALL, to: [0] })
})

t.test('regular expressions are refreshed periodically', async (t) => {
  const groups = new TestConsumerGroups({
    consumer: { ...CONFIG.consumer, sessionTimeoutMs: 2 * REFRESH_INTERVAL_MS },
  })
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' })
  await a.join()
  await resolveRegexes(groups)
  await groups.advanceLogical(REFRESH_INTERVAL_MS)
  await a.heartbeat()
  t.strictSame(await groups.recordsOf(() => resolveRegexes(groups)), [])
  await groups.advanceLogical(1)
  const records = await groups.recordsOf(async () => {
    await a.heartbeat()
    await resolveRegexes(groups)
  })
  t.strictSame(records, ['RegularExpression'])
})

t.test('an unused regular expression is removed', async (t) => {
  const groups = new TestConsumerGroups()
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' }
  const [a, b] = [groups.member('a', regex), groups.member('b', regex)]
  await a.join()
  await b.join()
  await resolveRegexes(groups)
  t.notMatch((await groups.recordsOf(() => b.leave())).join(), /-RegularExpression/)
  const records = await groups.recordsOf(() => a.heartbeat({ subscribedTopicRegex: '' }))
  t.ok(records.includes('-RegularExpression'))
  t.strictSame(a.assigned, {})
  t.equal(epochRecord(groups).metadataHash, 0n)
  await a.heartbeat({ subscribedTopicRegex: 'topic' })
  await resolveRegexes(groups)
  t.ok((await groups.recordsOf(() => a.leave())).includes('-RegularExpression'))
})

t.test('an already resolved regular expression applies immediately', async (t) => {
  const groups = new TestConsumerGroups()
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' }
  const a = groups.member('a', regex)
  await a.join()
  await resolveRegexes(groups)
  await a.heartbeat()
  await a.acknowledge()
  const b = groups.member('b', regex)
  await b.join()
  await a.heartbeat()
  await a.acknowledge()
  await b.heartbeat()
  t.strictSame(b.assigned, { topic: [3, 4, 5] })
})

t.test('an invalid regular expression is rejected', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: '[' })
  t.match(await a.join(), {
    errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION,
    errorMessage: /^SubscribedTopicRegex `\[` is not a valid regular expression: /,
  })
  t.strictSame(groups.log.records, [])
})

t.test('a new coordinator loads the resolved regular expressions', async (t) => {
  let groups = new TestConsumerGroups()
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: 'to.*' })
  await a.join()
  await resolveRegexes(groups)
  groups = await groups.restart()
  const again = groups.member('a')
  again.epoch = a.epoch
  await again.heartbeat()
  t.strictSame(again.assigned, { topic: ALL })
})

t.test('a returning static member keeps its assignment under a new member id', async (t) => {
  const groups = new TestConsumerGroups()
  const defaults = { instanceId: 'i' }
  const [a, b] = [groups.member('a', defaults), groups.member('b', defaults)]
  await a.join()
  await a.acknowledge()
  t.strictSame(await groups.recordsOf(() => a.leave(-2)), ['CurrentMemberAssignment'])
  assertMatch(t, (await groups.describe()).members, [{ memberId: 'a', memberEpoch: -2 }])
  const records = await groups.recordsOf(() => b.join())
  t.strictSame(records, [
    '-CurrentMemberAssignment',
    '-TargetAssignmentMember',
    '-MemberMetadata',
    'MemberMetadata',
    'TargetAssignmentMember',
    'CurrentMemberAssignment',
    'CurrentMemberAssignment',
  ])
  t.equal(b.epoch, 2, 'the group epoch is unchanged')
  t.strictSame(b.assigned, { topic: ALL })
  assertMatch(t, (await groups.describe()).members, [
    { memberId: 'b', instanceId: 'i', memberEpoch: 2 },
  ])
  t.match(await a.heartbeat(), {
    errorCode: FENCED_INSTANCE_ID,
    errorMessage: 'Static member a with instance id i was fenced by member b.',
  })
  t.match(await a.leave(), { errorCode: FENCED_INSTANCE_ID })
})

t.test('a static member cannot be replaced while it is active', async (t) => {
  const groups = new TestConsumerGroups()
  await groups.member('a', { instanceId: 'i' }).join()
  t.match(await groups.member('b', { instanceId: 'i' }).join(), {
    errorCode: UNRELEASED_INSTANCE_ID,
    errorMessage:
      'Static member b with instance id i cannot join the group because ' +
      'the instance id is owned by a member.',
  })
})

t.test('a static member that does not return is fenced', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { instanceId: 'i' })
  const b = groups.member('b')
  await a.join()
  await a.leave(-2)
  await b.join()
  t.strictSame(b.assigned, {}, 'the static member keeps its partitions')
  await groups.advanceLogical(SESSION_TIMEOUT_MS - 1)
  await b.heartbeat()
  t.strictSame(b.assigned, {})
  await groups.advanceLogical(1)
  await b.heartbeat()
  t.strictSame(b.assigned, { topic: ALL })
})

t.test('a static member that returns with the same id gets a normal session', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { instanceId: 'i' })
  await a.join()
  await a.leave(-2)
  await a.join()
  t.strictSame(a.assigned, { topic: ALL })
  await groups.advanceLogical(SESSION_TIMEOUT_MS - 1)
  t.equal(await groups.state(), 'Stable')
  await groups.advanceLogical(1)
  t.equal(await groups.state(), 'Empty')
})

t.test('one subscribed topic among many changed ones triggers a refresh', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a')
  await a.join()
  const changed = ['a topic', 'topic', 'another']
  groups.topics.put('topic', 7)
  const update = { changedTopics: new Set(changed), hasNewTopics: false }
  groups.groups.coordinator.partitions.onMetadataUpdate(update)
  await a.acknowledge()
  t.strictSame(a.assigned, { topic: [...ALL, 6] })
})

t.test('a static member leaves permanently', async (t) => {
  const groups = new TestConsumerGroups()
  const a = groups.member('a', { instanceId: 'i' })
  await a.join()
  t.match(await a.leave(-1), { errorCode: NONE, memberEpoch: -1 })
  t.equal(await groups.state(), 'Empty')
  t.match(await groups.heartbeat({ memberId: 'a', memberEpoch: 2, instanceId: 'i' }), {
    errorCode: UNKNOWN_MEMBER_ID,
    errorMessage: 'Instance id i is unknown.',
  })
})

t.test('a backward step of the wall clock delays neither resolution nor assignment', async (t) => {
  const groups = new TestConsumerGroups({
    consumer: { ...CONFIG.consumer, assignmentIntervalMs: 1000 },
  })
  const a = groups.member('a', { subscribedTopicNames: null, subscribedTopicRegex: 'new.*' })
  await a.join()
  await resolveRegexes(groups)
  groups.groups.logical.stepWallTime(-3_600_000)
  groups.createTopic('new', 1)
  await a.heartbeat()
  await resolveRegexes(groups)
  await groups.advanceLogical(1000)
  await a.heartbeat()
  t.strictSame(a.assigned, { new: [0] })
})
