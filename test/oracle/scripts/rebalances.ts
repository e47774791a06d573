import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareGroups } from '../../support/requests/fixtures.ts'
import {
  ASSIGNMENT,
  join,
  joinBody,
  OTHER_METADATA,
  PROTOCOL_METADATA,
  syncBody,
} from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName } from '../support/script.ts'

/** Classic groups of two members: restarts, subscription changes, leaving and protocol selection. */
export const rebalances: Script = {
  name: 'rebalances',
  async run(t) {
    await prepareGroups(t)
    await createTopic(t, 'a')
    for (const version of [5, 8, 9]) await staticPair(t, version)
    await changes(t)
    await pendingMember(t)
    await votes(t)
  },
}

interface Pair {
  readonly leader: Body
  readonly follower: Body
}

/** Creates a stable group of two members. */
async function pairOf(
  t: Session,
  groupId: string,
  leaderFields: object,
  followerFields: object,
): Promise<Pair> {
  const alone = await join(t, 5, groupId, leaderFields)
  const { memberId } = alone
  await t.request('alone', ApiKey.SyncGroup, 3, syncBody(groupId, alone, instanceOf(leaderFields)))
  const second = t.connection('second')
  const body = joinBody(groupId, followerFields)
  let joining = second.send(ApiKey.JoinGroup, 5, body)
  if (!('groupInstanceId' in followerFields)) {
    const required = t.record('second', await joining)
    joining = second.send(ApiKey.JoinGroup, 5, { ...body, memberId: required.memberId })
  }
  const { generationId } = alone
  await t.requestUnrecorded(
    ApiKey.Heartbeat,
    4,
    { groupId, memberId, generationId },
    { until: ({ errorCode }) => errorCode === 27 },
  )
  const rejoin = joinBody(groupId, { ...leaderFields, memberId })
  const leader = await t.request('leads', ApiKey.JoinGroup, 5, rejoin, { unordered: true })
  const follower = t.record('follows', await joining)
  await t.request(
    'the leader',
    ApiKey.SyncGroup,
    3,
    syncBody(groupId, leader, {
      ...instanceOf(leaderFields),
      assignments: [
        { memberId, assignment: ASSIGNMENT },
        { memberId: follower.memberId, assignment: ASSIGNMENT },
      ],
    }),
  )
  const followerSync = syncBody(groupId, follower, instanceOf(followerFields))
  await t.request('the follower', ApiKey.SyncGroup, 3, followerSync)
  return { leader, follower }
}

function instanceOf(more: object): object {
  return 'groupInstanceId' in more ? { groupInstanceId: more.groupInstanceId } : {}
}

async function staticPair(t: Session, version: number): Promise<void> {
  const groupId = topicName('pair', version)
  const [a, b] = [{ groupInstanceId: 'a' }, { groupInstanceId: 'b' }]
  const { leader } = await pairOf(t, groupId, a, b)
  const rejoin = (label: string, more: object) =>
    t.request(label, ApiKey.JoinGroup, version, joinBody(groupId, more), { unordered: true })
  const { memberId, generationId } = leader
  await rejoin('the follower restarts', b)
  await t.request('nothing new', ApiKey.Heartbeat, 4, { groupId, memberId, generationId, ...a })
  const restarted = await rejoin('the leader restarts', a)
  const asLeader = { groupId, generationId, memberId: restarted.memberId, ...a }
  await t.request('the leader syncs', ApiKey.SyncGroup, 3, { ...asLeader, assignments: [] })
  await t.request('after the restarts', ApiKey.Heartbeat, 4, asLeader)
  await rejoin('the follower restarts with another subscription', {
    ...b,
    protocols: [{ name: 'range', metadata: OTHER_METADATA }],
  })
  await t.request('after another subscription', ApiKey.Heartbeat, 4, asLeader)
  await t.request('both', ApiKey.DescribeGroups, 6, { groups: [groupId] }, { unordered: true })
  await t.request('both', ApiKey.LeaveGroup, 5, {
    groupId,
    members: [
      { memberId: '', ...a },
      { memberId: '', ...b },
    ],
  })
}

async function changes(t: Session): Promise<void> {
  const groupId = 'changes'
  const other = { protocols: [{ name: 'range', metadata: OTHER_METADATA }] }
  const { leader, follower } = await pairOf(t, groupId, {}, other)
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.JoinGroup, 9, joinBody(groupId, more), { unordered: true })
  const asLeader = { groupId, memberId: leader.memberId, generationId: leader.generationId }
  await request('the follower rejoins unchanged', { ...other, memberId: follower.memberId })
  await t.request('nothing new', ApiKey.Heartbeat, 4, asLeader)
  await t.request('a subscribed topic [GROUP_SUBSCRIBED_TO_TOPIC]', ApiKey.OffsetDelete, 0, {
    groupId,
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0 }] }],
  })
  const changing = t.connection('second').send(
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, {
      memberId: follower.memberId,
      protocols: [{ name: 'range', metadata: Buffer.concat([OTHER_METADATA, Buffer.alloc(1)]) }],
    }),
  )
  await t.requestUnrecorded(ApiKey.Heartbeat, 4, asLeader, {
    until: ({ errorCode }) => errorCode === 27,
  })
  await t.request(
    'while the follower changes its subscription [REBALANCE_IN_PROGRESS]',
    ApiKey.Heartbeat,
    4,
    asLeader,
  )
  const rejoined = await request('the leader rejoins', { memberId: leader.memberId })
  t.record('the follower with its new subscription', await changing)
  await request('the leader once more', { memberId: leader.memberId })
  await t.request('too early [REBALANCE_IN_PROGRESS]', ApiKey.OffsetCommit, 9, {
    groupId,
    memberId: leader.memberId,
    generationIdOrMemberEpoch: rejoined.generationId,
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
  })
  await t.request('the follower leaves', ApiKey.LeaveGroup, 1, {
    groupId,
    memberId: follower.memberId,
  })
  await t.request('alone [REBALANCE_IN_PROGRESS]', ApiKey.SyncGroup, 5, syncBody(groupId, rejoined))
  await t.request('the leader leaves', ApiKey.LeaveGroup, 1, { groupId, memberId: leader.memberId })
}

async function pendingMember(t: Session): Promise<void> {
  const groupId = 'pending'
  const { memberId } = await t.request('an id', ApiKey.JoinGroup, 9, joinBody(groupId))
  const member = { groupId, memberId, generationId: 0 }
  await t.request('a pending member [UNKNOWN_MEMBER_ID]', ApiKey.Heartbeat, 4, member)
  await t.request('a pending member [UNKNOWN_MEMBER_ID]', ApiKey.SyncGroup, 3, {
    ...member,
    assignments: [],
  })
  await t.request('a pending member', ApiKey.DescribeGroups, 6, { groups: [groupId] })
  await t.request('the pending member leaves', ApiKey.LeaveGroup, 5, {
    groupId,
    members: [{ memberId }],
  })
  await t.request(
    'too late [UNKNOWN_MEMBER_ID]',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, { memberId }),
  )
  await t.request('twice', ApiKey.DeleteGroups, 2, { groupsNames: [groupId, groupId] })
  await t.request(
    'a Connect member',
    ApiKey.JoinGroup,
    3,
    joinBody(groupId, { protocolType: 'connect' }),
  )
  await t.request('a Connect group [NON_EMPTY_GROUP]', ApiKey.OffsetDelete, 0, {
    groupId,
    topics: [],
  })
}

/** Protocol selection when the members prefer different protocols. */
async function votes(t: Session): Promise<void> {
  const offer = (metadata: Buffer, ...names: string[]) => ({
    protocols: names.map((name) => ({ name, metadata })),
  })
  const ties = [
    ['range', 'roundrobin'],
    ['sticky', 'range'],
    ['cooperative-sticky', 'range'],
    ['a', 'b'],
    ['roundrobin', 'cooperative-sticky'],
  ]
  for (const [first, second] of ties) {
    const groupId = `votes-${first}-${second}`
    const { leader, follower } = await pairOf(
      t,
      groupId,
      offer(PROTOCOL_METADATA, first!, second!),
      offer(OTHER_METADATA, second!, first!),
    )
    for (const { memberId } of [leader, follower]) {
      await t.requestUnrecorded(ApiKey.LeaveGroup, 1, { groupId, memberId })
    }
  }
}
