// Reads show the committed state, and do not wait for the writes after it.
import { t } from '#tap'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { TestConsumerGroups } from './group/consumer/consumer-fixture.ts'
import { CONFIG, GROUP, TestGroups } from './group/group-fixture.ts'
import { settle, TrackedRequest } from './tracked-request.ts'
import { ID, TestTransactions } from './transaction/transaction-fixture.ts'

function commit({ coordinator, context }: TestGroups, offset: bigint, groupId = GROUP) {
  const partition = {
    partitionIndex: 0,
    committedOffset: offset,
    committedLeaderEpoch: -1,
    committedMetadata: '',
    commitTimestamp: -1,
  }
  return coordinator.offsetCommit(context, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    retentionTimeMs: -1,
    topics: [{ name: 'topic', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions: [partition] }],
  })
}

async function fetch({ coordinator, context }: TestGroups, requireStable = false) {
  const group = { groupId: GROUP, memberId: null, memberEpoch: -1, topics: null }
  const { topics } = await coordinator.offsetFetch(context, group, requireStable)
  return topics?.[0]?.partitions[0]?.committedOffset
}

async function list({ coordinator, context }: TestGroups): Promise<string[]> {
  const { groups } = await coordinator.listGroups(context, { statesFilter: [], typesFilter: [] })
  return groups.map(({ groupId, groupType }) => `${groupId} ${groupType}`).sort()
}

t.test('OffsetFetch waits for a commit in flight only with requireStable', async (t) => {
  const groups = new TestGroups()
  await commit(groups, 1n)
  groups.log.holdsCommits = true
  void commit(groups, 2n)
  const stable = new TrackedRequest(fetch(groups, true))
  t.equal(await fetch(groups), 1n)
  await settle()
  t.equal(stable.isSettled, false)
  groups.log.commit()
  t.equal(await fetch(groups), 2n)
  await settle()
  t.equal(stable.response, 2n)
})

t.test('a group appears and disappears when its records are committed', async (t) => {
  const groups = new TestGroups()
  groups.log.holdsCommits = true
  void commit(groups, 1n)
  const createdAt = groups.log.logEndOffset
  void groups.coordinator.deleteGroups(groups.context, [GROUP])
  t.strictSame(await list(groups), [])
  t.equal(await groups.state(), 'Dead')
  groups.log.commit(createdAt)
  await settle()
  t.ok(groups.log.logEndOffset > createdAt, 'the deletion is in flight')
  t.strictSame(await list(groups), [`${GROUP} classic`])
  t.equal(await groups.state(), 'Empty')
  t.equal(await fetch(groups), 1n)
  groups.log.commit()
  t.strictSame(await list(groups), [])
  t.equal(await fetch(groups), undefined)
})

t.test('JoinGroup and SyncGroup do not wait for the writes of another group', async (t) => {
  const groups = new TestGroups()
  const [member] = await groups.stable(null)
  groups.log.holdsCommits = true
  void commit(groups, 1n, 'other')
  const responses = [groups.sync(member!), groups.join(), groups.join({ groupId: 'new' })]
  await settle()
  t.strictSame(
    responses.map(({ response }) => response?.errorCode),
    [ErrorCode.NONE, ErrorCode.MEMBER_ID_REQUIRED, ErrorCode.MEMBER_ID_REQUIRED],
  )
})

t.test('a group that was discarded after a timeout is not listed later', async (t) => {
  const groups = new TestGroups()
  groups.log.holdsCommits = true
  groups.join()
  groups.pacing.advance(CONFIG.offsetsCommitTimeoutMs)
  groups.log.commit()
  t.strictSame(await list(groups), [])
})

t.test('a consumer group is described as of the high watermark', async (t) => {
  const groups = new TestConsumerGroups()
  groups.createTopic('topic', 2)
  await groups.member('a').join({ subscribedTopicNames: ['topic'] })
  const before = await groups.describe()
  groups.log.holdsCommits = true
  void groups.member('b').join({ subscribedTopicNames: ['topic'] })
  await settle()
  t.strictSame(await groups.describe(), before)
  groups.log.commit()
  t.equal((await groups.describe()).members.length, 2)
})

t.test('a transaction is described, listed and verified as of the high watermark', async (t) => {
  const transactions = new TestTransactions()
  const producer = await transactions.producer()
  await transactions.add(producer)
  transactions.log.holdsCommits = true
  void transactions.init({ transactionalId: 'other' })
  await settle()
  t.strictSame(await transactions.add(producer), [ErrorCode.NONE], 'a repetition does not wait')
  void transactions.add(producer, { events: [1] })
  const repeated = new TrackedRequest(transactions.add(producer, { events: [1] }))
  await settle()
  t.equal(repeated.isSettled, false, 'unless its own first attempt is uncommitted')
  t.strictSame((await transactions.describe()).topics, [{ topic: 'events', partitions: [0] }])
  t.strictSame(await transactions.addForBroker(producer, { events: [0, 1] }, true), [
    ErrorCode.NONE,
    ErrorCode.TRANSACTION_ABORTABLE,
  ])
  const listed = async () =>
    (await transactions.list()).transactionStates.map((each) => each.transactionalId)
  t.strictSame(await listed(), [ID])
  transactions.log.commit()
  t.strictSame(await listed(), [ID, 'other'])
})

t.test('a repeated EndTxn does not wait for another transaction', async (t) => {
  const transactions = new TestTransactions()
  const producer = await transactions.producer()
  await transactions.add(producer)
  await transactions.endClassic(producer)
  await settle()
  transactions.log.holdsCommits = true
  void transactions.init({ transactionalId: 'other' })
  await settle()
  t.equal(await transactions.endClassic(producer), ErrorCode.NONE)
})

t.test('a producer is fenced only by a committed epoch', async (t) => {
  const transactions = new TestTransactions()
  const producer = await transactions.producer()
  transactions.log.holdsCommits = true
  void transactions.init()
  await settle()
  t.strictSame(await transactions.add(producer), [ErrorCode.CONCURRENT_TRANSACTIONS])
  transactions.log.commit()
  t.strictSame(await transactions.add(producer), [ErrorCode.PRODUCER_FENCED])
})
