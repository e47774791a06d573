import { t } from '#tap'
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../../../../../src/coordinator/group/classic/sessions.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import type { GroupMetadataValue } from '../../../../../src/protocol/schema/group-records.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { settle } from '../../tracked-request.ts'
import {
  INITIAL_DELAY_MS,
  memberOf,
  REBALANCE_MS,
  SESSION_MS,
  subscription,
  TestGroups,
} from '../group-fixture.ts'

const {
  GROUP_MAX_SIZE_REACHED,
  ILLEGAL_GENERATION,
  INCONSISTENT_GROUP_PROTOCOL,
  INVALID_GROUP_ID,
  INVALID_SESSION_TIMEOUT,
  MEMBER_ID_REQUIRED,
  NONE,
  REBALANCE_IN_PROGRESS,
  UNKNOWN_MEMBER_ID,
} = ErrorCode

/** Returns the group metadata in the last log record. */
function stored(groups: TestGroups): GroupMetadataValue {
  return groups.log.records.at(-1)!.value as GroupMetadataValue
}

t.test('the first member creates the group and becomes its leader', async (t) => {
  const groups = new TestGroups()
  const first = groups.join()
  await settle()
  assertMatch(t, first.response, { errorCode: MEMBER_ID_REQUIRED, generationId: -1, members: [] })
  const { memberId } = first.response!
  t.match(memberId, /^client-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/)
  assertMatch(t, stored(groups), { generation: 0, protocolType: '', members: [] })

  const joined = groups.join({ memberId })
  groups.pacing.advance(INITIAL_DELAY_MS - 1)
  await settle()
  t.equal(joined.isSettled, false, 'the join waits for the initial delay')
  t.equal(await groups.state(), 'PreparingRebalance')
  groups.pacing.advance(1)
  await settle()
  t.strictSame(joined.response, {
    errorCode: NONE,
    generationId: 1,
    protocolType: 'consumer',
    protocolName: 'range',
    leader: memberId,
    skipAssignment: false,
    memberId,
    members: [{ memberId, groupInstanceId: null, metadata: subscription('topic') }],
  })
  t.equal(await groups.state(), 'CompletingRebalance')

  groups.log.holdsCommits = true
  const synced = groups.sync(memberOf(joined.response!), { [memberId]: 'all of it' })
  await settle()
  t.equal(synced.isSettled, false, 'the assignment has to be committed')
  groups.log.commit()
  await settle()
  t.match(synced.response, { errorCode: NONE, assignment: Buffer.from('all of it') })
  assertMatch(t, stored(groups), {
    protocolType: 'consumer',
    generation: 1,
    protocol: 'range',
    leader: memberId,
    currentStateTimestamp: groups.logical.now(),
    members: [
      {
        memberId,
        groupInstanceId: null,
        clientId: 'client',
        clientHost: '/127.0.0.1',
        rebalanceTimeout: REBALANCE_MS,
        sessionTimeout: SESSION_MS,
        subscription: subscription('topic'),
        assignment: Buffer.from('all of it'),
      },
    ],
  })
  groups.log.holdsCommits = false
  assertMatch(t, await groups.describe(), {
    groupState: 'Stable',
    protocolType: 'consumer',
    protocolData: 'range',
    members: [{ memberId, memberMetadata: subscription('topic') }],
  })
})

t.test('each new member extends the initial delay, up to the rebalance timeout', async (t) => {
  const groups = new TestGroups()
  const first = await groups.joinTwice({ rebalanceTimeoutMs: 7000 })
  for (const delayMs of [INITIAL_DELAY_MS, INITIAL_DELAY_MS]) {
    await groups.joinTwice({ rebalanceTimeoutMs: 7000 })
    groups.pacing.advance(delayMs)
    await settle()
    t.equal(first.isSettled, false)
  }
  const last = await groups.joinTwice({ rebalanceTimeoutMs: 7000 })
  groups.pacing.advance(1000)
  await settle()
  t.equal(first.response!.members.length, 4)
  t.strictSame(last.response!.members, [], 'only the leader learns of the others')
})

t.test('a new member makes the others rejoin', async (t) => {
  const groups = new TestGroups()
  const [first] = await groups.stable(null)
  const second = await groups.joinTwice()
  t.equal(await groups.heartbeat(first!), REBALANCE_IN_PROGRESS)
  t.equal(second.isSettled, false)
  const again = groups.join({ memberId: first!.memberId })
  await settle()
  t.match(again.response, { generationId: 2, leader: first!.memberId })
  t.equal(again.response!.members.length, 2)
  t.equal(await groups.heartbeat(first!), ILLEGAL_GENERATION)

  const follower = memberOf(second.response!)
  const followerSync = groups.sync(follower)
  await settle()
  t.equal(followerSync.isSettled, false, 'it waits for the leader')
  const leader = memberOf(again.response!)
  groups.sync(leader, { [leader.memberId]: 'a', [follower.memberId]: 'b' })
  await settle()
  t.match(followerSync.response, { errorCode: NONE, assignment: Buffer.from('b') })
  t.equal(await groups.heartbeat(follower), NONE)
})

t.test('a member that does not rejoin in time is removed', async (t) => {
  const groups = new TestGroups()
  const [first, second] = await groups.stable(null, null)
  const third = await groups.joinTwice()
  const again = groups.join({ memberId: second!.memberId })
  groups.pacing.advance(REBALANCE_MS)
  await settle()
  t.match(
    again.response,
    { generationId: 2, leader: second!.memberId },
    'another member becomes leader',
  )
  t.equal(third.response!.generationId, 2)
  t.equal(await groups.heartbeat(first!), UNKNOWN_MEMBER_ID)
})

t.test('if no member rejoins, the group waits for the sessions to expire', async (t) => {
  const groups = new TestGroups()
  const [first] = await groups.stable('static')
  const newcomer = await groups.joinTwice()
  groups.pacing.advance(REBALANCE_MS)
  await settle()
  t.equal(newcomer.response!.generationId, 2, 'a static member stays without rejoining')
  const [gone] = await groups.leave({ memberId: newcomer.response!.memberId })
  t.equal(gone, NONE)
  groups.pacing.advance(REBALANCE_MS)
  t.equal(await groups.state(), 'PreparingRebalance')
  t.equal(await groups.heartbeat({ ...first!, generationId: 2 }), REBALANCE_IN_PROGRESS)
  groups.logical.advance(SESSION_MS)
  t.equal(await groups.state(), 'Empty')
})

t.test('a member is removed when its session expires', async (t) => {
  const groups = new TestGroups()
  const [first, second] = await groups.stable(null, null)
  groups.logical.advance(SESSION_MS - 1)
  t.equal(await groups.heartbeat(first!), NONE)
  groups.logical.advance(1)
  t.equal(await groups.heartbeat(first!), REBALANCE_IN_PROGRESS)
  t.equal(await groups.heartbeat(second!), UNKNOWN_MEMBER_ID)
  groups.logical.advance(SESSION_MS)
  await settle()
  t.equal(await groups.state(), 'Empty')
  assertMatch(t, stored(groups), {
    generation: 2,
    protocolType: 'consumer',
    protocol: null,
    members: [],
  })
})

t.test('an offset commit counts as a heartbeat', async (t) => {
  const groups = new TestGroups()
  const [member] = await groups.stable(null)
  groups.logical.advance(SESSION_MS - 1)
  t.strictSame(await groups.commit({ topic: 1n }, member), [NONE])
  groups.logical.advance(SESSION_MS - 1)
  t.equal(await groups.heartbeat(member!), NONE)
})

t.test('a pending join needs no heartbeats, but a new member has a join timeout', async (t) => {
  const groups = new TestGroups({ groupInitialRebalanceDelayMs: 10_000_000 })
  const joining = await groups.joinTwice({ rebalanceTimeoutMs: 100_000_000 })
  groups.logical.advance(SESSION_MS * 10)
  await settle()
  t.equal(joining.isSettled, false)
  groups.pacing.advance(NEW_MEMBER_JOIN_TIMEOUT_MS)
  await settle()
  t.match(joining.response, { errorCode: UNKNOWN_MEMBER_ID, memberId: '' })
})

t.test('a pending member must rejoin within its session timeout', async (t) => {
  const groups = new TestGroups()
  const [member] = await groups.stable(null)
  groups.join()
  await settle()
  const again = groups.join({ memberId: member!.memberId })
  await settle()
  t.equal(again.isSettled, false, 'the others wait for it')
  groups.logical.advance(SESSION_MS)
  await settle()
  t.equal(again.response!.generationId, 2)
  t.equal(again.response!.members.length, 1)
})

t.test('a repeated JoinGroup replaces the pending one', async (t) => {
  const groups = new TestGroups()
  const [first] = await groups.stable(null, null)
  const early = groups.join({ memberId: first!.memberId })
  const late = groups.join({ memberId: first!.memberId })
  await settle()
  t.equal(early.response!.errorCode, REBALANCE_IN_PROGRESS)
  t.equal(late.isSettled, false)
})

t.test('a member that rejoins unchanged gets the response that it missed', async (t) => {
  const groups = new TestGroups()
  const joined = await groups.joinTwice()
  groups.pacing.advance(INITIAL_DELAY_MS)
  await settle()
  const { memberId } = joined.response!
  const again = groups.join({ memberId })
  await settle()
  t.strictSame(again.response, joined.response, 'the response may have been lost')
  const changed = groups.join({
    memberId,
    protocols: [{ name: 'range', metadata: subscription('other') }],
  })
  await settle()
  t.equal(changed.response!.generationId, 2)
})

t.test(
  'in a stable group, only the leader triggers a rebalance by rejoining unchanged',
  async (t) => {
    const groups = new TestGroups()
    const [leader, follower] = await groups.stable(null, null)
    const same = groups.join({ memberId: follower!.memberId })
    await settle()
    assertMatch(t, same.response, { errorCode: NONE, generationId: 1, members: [] })
    groups.join({ memberId: leader!.memberId })
    await settle()
    t.equal(await groups.state(), 'PreparingRebalance')
  },
)

t.test('the group selects the most preferred protocol that all members support', async (t) => {
  const groups = new TestGroups()
  const protocols = (...names: string[]) =>
    names.map((name) => ({ name, metadata: subscription('topic') }))
  const first = await groups.joinTwice({ protocols: protocols('sticky', 'range', 'roundrobin') })
  await groups.joinTwice({ protocols: protocols('roundrobin', 'range') })
  await groups.joinTwice({ protocols: protocols('range', 'roundrobin') })
  const refused = await groups.joinTwice({ protocols: protocols('sticky') })
  const otherType = groups.join({ protocolType: 'connect' })
  groups.pacing.advance(REBALANCE_MS)
  await settle()
  t.equal(first.response!.protocolName, 'range')
  t.equal(refused.response!.errorCode, INCONSISTENT_GROUP_PROTOCOL)
  t.equal(otherType.response!.errorCode, INCONSISTENT_GROUP_PROTOCOL)
})

t.test('old versions join without a member id, and clients without a client id', async (t) => {
  const groups = new TestGroups()
  groups.apiVersion = 0
  groups.clientId = null
  const joined = groups.join({ sessionTimeoutMs: 6000, rebalanceTimeoutMs: -1 })
  groups.pacing.advance(INITIAL_DELAY_MS)
  await settle()
  t.match(joined.response, { errorCode: NONE, generationId: 1, memberId: /^-[0-9a-f]/ })
  const member = memberOf(joined.response!)
  groups.sync(member, {})
  await settle()
  assertMatch(t, stored(groups), { members: [{ clientId: '', rebalanceTimeout: 6000 }] })
})

t.test('invalid joins are rejected', async (t) => {
  const groups = new TestGroups()
  const joins = [
    groups.join({ groupId: '' }),
    groups.join({ sessionTimeoutMs: 5999 }),
    groups.join({ sessionTimeoutMs: 1_800_001 }),
    groups.join({ memberId: 'unknown' }),
    groups.join({ protocols: [] }),
    groups.join({ protocolType: '' }),
  ]
  await settle()
  t.strictSame(
    joins.map(({ response }) => response!.errorCode),
    [
      INVALID_GROUP_ID,
      INVALID_SESSION_TIMEOUT,
      INVALID_SESSION_TIMEOUT,
      UNKNOWN_MEMBER_ID,
      INCONSISTENT_GROUP_PROTOCOL,
      INCONSISTENT_GROUP_PROTOCOL,
    ],
  )
})

t.test('group.max.size limits the number of members', async (t) => {
  const groups = new TestGroups({ groupMaxSize: 2 })
  await groups.joinTwice()
  await groups.joinTwice()
  const third = await groups.joinTwice()
  await settle()
  t.match(third.response, { errorCode: GROUP_MAX_SIZE_REACHED, memberId: '' })
  groups.pacing.advance(INITIAL_DELAY_MS * 2)
  await settle()
  const fourth = groups.join()
  await settle()
  t.equal(fourth.response!.errorCode, GROUP_MAX_SIZE_REACHED)
})

t.test('an oversized group shrinks in a rebalance', async (t) => {
  const before = new TestGroups()
  const members = await before.stable(null, null, null)
  const groups = before.restart({ groupMaxSize: 2 })
  await settle()
  t.equal(await groups.state(), 'PreparingRebalance')
  const joins = members.map(({ memberId }) => groups.join({ memberId }))
  await settle()
  t.equal(joins[2]!.response!.errorCode, GROUP_MAX_SIZE_REACHED)
  t.equal(joins[0]!.response!.members.length, 2)
})

t.test('a member that does not send SyncGroup in time is removed', async (t) => {
  const groups = new TestGroups()
  const first = await groups.joinTwice()
  const second = await groups.joinTwice()
  groups.pacing.advance(INITIAL_DELAY_MS * 2)
  await settle()
  const leader = memberOf(first.response!)
  groups.sync(leader, {})
  await settle()
  t.equal(await groups.state(), 'Stable')
  groups.pacing.advance(REBALANCE_MS)
  await settle()
  t.equal(await groups.heartbeat(leader), REBALANCE_IN_PROGRESS)
  t.equal(await groups.heartbeat(memberOf(second.response!)), UNKNOWN_MEMBER_ID)
})

t.test('a failed assignment write triggers a rebalance', async (t) => {
  const groups = new TestGroups()
  const first = await groups.joinTwice()
  const second = await groups.joinTwice()
  groups.pacing.advance(INITIAL_DELAY_MS * 2)
  await settle()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  const followerSync = groups.sync(memberOf(second.response!))
  const leaderSync = groups.sync(memberOf(first.response!), {})
  await settle()
  t.equal(leaderSync.response!.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  t.equal(followerSync.response!.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  t.equal(await groups.state(), 'PreparingRebalance')
})

t.test('a join during the assignment write makes all members rejoin', async (t) => {
  const groups = new TestGroups()
  const first = await groups.joinTwice()
  groups.pacing.advance(INITIAL_DELAY_MS)
  await settle()
  const leader = memberOf(first.response!)
  const newcomer = groups.join()
  await settle()
  groups.log.holdsCommits = true
  const sync = groups.sync(leader, { [leader.memberId]: 'all' })
  groups.join({ memberId: newcomer.response!.memberId })
  await settle()
  t.equal(sync.response!.errorCode, REBALANCE_IN_PROGRESS)
  groups.log.commit()
  await settle()
  t.equal(await groups.state(), 'PreparingRebalance')
})

t.test('a group is discarded if its first record cannot be written', async (t) => {
  const groups = new TestGroups()
  groups.log.appendError = new KafkaError(ErrorCode.NOT_ENOUGH_REPLICAS)
  const refused = groups.join({ groupInstanceId: 'static' })
  await settle()
  t.equal(refused.response!.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  groups.log.appendError = undefined
  t.equal(await groups.state(), 'Dead')
  t.equal(groups.logical.pendingTimers, 1, 'only the offset expiration timer remains')
})
