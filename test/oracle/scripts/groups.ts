import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareGroups, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import {
  ASSIGNMENT,
  join,
  joinBody,
  OTHER_METADATA,
  PROTOCOL_METADATA,
  syncBody,
} from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Classic groups: joining, syncing, heartbeats, leaving, static members, descriptions. */
export const groups: Script = {
  name: 'groups',
  async run(t) {
    await prepareGroups(t)
    await createTopic(t, 'a')
    for (const version of versionsOf(ApiKey.JoinGroup)) await invalidJoins(t, version)
    for (const version of versionsOf(ApiKey.JoinGroup)) await oneMember(t, version)
    await staticMember(t)
    await pendingStatic(t)
    await twoMembers(t)
    for (const version of versionsOf(ApiKey.DescribeGroups)) await describe(t, version)
    for (const version of versionsOf(ApiKey.ListGroups)) await list(t, version)
    for (const version of versionsOf(ApiKey.DeleteGroups)) await remove(t, version)
    await protocolTwice(t)
  },
}

async function invalidJoins(t: Session, version: number): Promise<void> {
  const group = topicName('refused', version)
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.JoinGroup, version, joinBody(group, more))
  await t.request('an empty group id [INVALID_GROUP_ID]', ApiKey.JoinGroup, version, joinBody(''))
  await request('too short a session timeout [INVALID_SESSION_TIMEOUT]', { sessionTimeoutMs: 1 })
  await request('too long a session timeout [INVALID_SESSION_TIMEOUT]', {
    sessionTimeoutMs: 100_000_000,
  })
  await request('an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID })
  await request('no protocols [INCONSISTENT_GROUP_PROTOCOL]', { protocols: [] })
  await request('no protocol type [INCONSISTENT_GROUP_PROTOCOL]', { protocolType: '' })
  if (version >= 5) {
    await request('an empty instance id', { groupInstanceId: '' })
    await request('a bad instance id', { groupId: `${group}-bad`, groupInstanceId: 'a b' })
    await request('an unknown static member [UNKNOWN_MEMBER_ID]', {
      groupInstanceId: 'i',
      memberId: UNKNOWN_ID,
    })
  }
}

async function oneMember(t: Session, version: number): Promise<void> {
  const groupId = topicName('one', version)
  const joined = await join(t, version, groupId)
  const { memberId, generationId } = joined
  await t.request(
    'another protocol type [INCONSISTENT_GROUP_PROTOCOL]',
    ApiKey.JoinGroup,
    version,
    joinBody(groupId, { protocolType: 'connect' }),
  )
  await t.request(
    'no common protocol [INCONSISTENT_GROUP_PROTOCOL]',
    ApiKey.JoinGroup,
    version,
    joinBody(groupId, { protocols: [{ name: 'other', metadata: PROTOCOL_METADATA }] }),
  )
  for (const v of versionsOf(ApiKey.SyncGroup)) await invalidSyncs(t, v, groupId, joined)
  await t.request('heartbeat before sync', ApiKey.Heartbeat, 4, { groupId, memberId, generationId })
  const syncVersion = Math.min(version, 5)
  await t.request('sync', ApiKey.SyncGroup, syncVersion, syncBody(groupId, joined))
  await t.request('sync again', ApiKey.SyncGroup, syncVersion, syncBody(groupId, joined))
  for (const v of versionsOf(ApiKey.Heartbeat)) {
    const heartbeat = (label: string, more: object) =>
      t.request(label, ApiKey.Heartbeat, v, { groupId, memberId, generationId, ...more })
    await heartbeat('heartbeat', {})
    await heartbeat('heartbeat of another generation [ILLEGAL_GENERATION]', {
      generationId: generationId + 1,
    })
    await heartbeat('heartbeat of an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID })
    await heartbeat('heartbeat to an unknown group [UNKNOWN_MEMBER_ID]', {
      groupId: `${groupId}-no`,
    })
    await heartbeat('heartbeat to an empty group id [INVALID_GROUP_ID]', { groupId: '' })
    if (v >= 3)
      await heartbeat('heartbeat of an unknown instance [UNKNOWN_MEMBER_ID]', {
        groupInstanceId: UNKNOWN_ID,
      })
  }
  await t.request('rejoin', ApiKey.JoinGroup, version, joinBody(groupId, { memberId }))
  await leave(t, Math.min(version, 5), groupId, memberId)
}

async function invalidSyncs(
  t: Session,
  version: number,
  groupId: string,
  joined: Body,
): Promise<void> {
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.SyncGroup, version, syncBody(groupId, joined, more))
  await request('sync of another generation [ILLEGAL_GENERATION]', { generationId: 77 })
  await request('sync of an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID })
  await request('sync to an unknown group [UNKNOWN_MEMBER_ID]', { groupId: `${groupId}-no` })
  if (version >= 3)
    await request('sync of an unknown instance [UNKNOWN_MEMBER_ID]', {
      groupInstanceId: UNKNOWN_ID,
    })
  if (version >= 5) {
    await request('sync with another protocol [INCONSISTENT_GROUP_PROTOCOL]', {
      protocolName: 'roundrobin',
    })
    await request('sync with another protocol type [INCONSISTENT_GROUP_PROTOCOL]', {
      protocolType: 'connect',
    })
    await request('sync with no protocol [INCONSISTENT_GROUP_PROTOCOL]', { protocolName: null })
  }
}

async function leave(
  t: Session,
  version: number,
  groupId: string,
  memberId: string,
): Promise<void> {
  const body = (id: string) =>
    version >= 3 ? { groupId, members: [{ memberId: id }] } : { groupId, memberId: id }
  await t.request(
    'leave of an unknown member [UNKNOWN_MEMBER_ID]',
    ApiKey.LeaveGroup,
    version,
    body(UNKNOWN_ID),
  )
  await t.request('leave', ApiKey.LeaveGroup, version, body(memberId))
  await t.request('leave again [UNKNOWN_MEMBER_ID]', ApiKey.LeaveGroup, version, body(memberId))
  await t.request('leave of an unknown group [UNKNOWN_MEMBER_ID]', ApiKey.LeaveGroup, version, {
    ...body(memberId),
    groupId: `${groupId}-no`,
  })
  if (version < 3) return
  await t.request(
    'leave of unknown members of an unknown group [UNKNOWN_MEMBER_ID]',
    ApiKey.LeaveGroup,
    version,
    {
      groupId: `${groupId}-no`,
      members: [
        { memberId: '', groupInstanceId: 'i' },
        { memberId, groupInstanceId: 'j' },
        { memberId },
      ],
    },
  )
}

async function staticMember(t: Session): Promise<void> {
  const groupId = 'static'
  const groupInstanceId = 'instance-1'
  const joined = await t.request(
    'static',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, { groupInstanceId }),
  )
  await t.request('static', ApiKey.SyncGroup, 5, syncBody(groupId, joined, { groupInstanceId }))
  const again = await t.request(
    'restarted',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, { groupInstanceId }),
  )
  const asOld = {
    groupId,
    groupInstanceId,
    memberId: joined.memberId,
    generationId: joined.generationId,
  }
  await t.request('fenced [FENCED_INSTANCE_ID]', ApiKey.Heartbeat, 4, asOld)
  await t.request('fenced [FENCED_INSTANCE_ID]', ApiKey.JoinGroup, 9, joinBody(groupId, asOld))
  await t.request(
    'fenced [FENCED_INSTANCE_ID]',
    ApiKey.SyncGroup,
    5,
    syncBody(groupId, joined, { groupInstanceId }),
  )
  await t.request('fenced [FENCED_INSTANCE_ID]', ApiKey.OffsetCommit, 9, {
    groupId,
    groupInstanceId,
    memberId: joined.memberId,
    generationIdOrMemberEpoch: joined.generationId,
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
  })
  await t.request(
    'the new member',
    ApiKey.SyncGroup,
    5,
    syncBody(groupId, again, { groupInstanceId }),
  )
  await t.request('described', ApiKey.DescribeGroups, 6, { groups: [groupId] })
  await t.request('fenced [FENCED_INSTANCE_ID]', ApiKey.LeaveGroup, 5, {
    groupId,
    members: [{ memberId: joined.memberId, groupInstanceId }],
  })
  await t.request('by instance id', ApiKey.LeaveGroup, 5, {
    groupId,
    members: [
      { memberId: '', groupInstanceId, reason: 'done' },
      { memberId: '', groupInstanceId: 'no' },
    ],
  })
}

/** A duplicate protocol corrupts Kafka's count of supported protocols, and no member gets a response. */
async function protocolTwice(t: Session): Promise<void> {
  const protocol = { name: 'range', metadata: PROTOCOL_METADATA }
  const body = joinBody('protocol-twice', { protocols: [protocol, protocol] })
  await t.request('a protocol twice [SILENCE]', ApiKey.JoinGroup, 3, body, {
    on: 'protocol twice',
    timeoutMs: 2_000,
    deviation: 'unanswered-requests',
  })
}

/** A member id that was given to a dynamic member is used by a static one. */
async function pendingStatic(t: Session): Promise<void> {
  const groupId = 'pending-static'
  const { memberId } = await t.request(
    'pending [MEMBER_ID_REQUIRED]',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId),
  )
  const asStatic = joinBody(groupId, { memberId, groupInstanceId: 'i' })
  for (const version of [5, 9]) {
    await t.request('with an instance id [ANY_ERROR]', ApiKey.JoinGroup, version, asStatic)
  }
  const joined = await t.request('without', ApiKey.JoinGroup, 9, joinBody(groupId, { memberId }))
  await t.request('leave', ApiKey.LeaveGroup, 3, {
    groupId,
    members: [{ memberId: joined.memberId }],
  })
}

async function twoMembers(t: Session): Promise<void> {
  const groupId = 'two'
  // Give the second member different metadata, so that the two can be sorted.
  const protocols = [{ name: 'range', metadata: OTHER_METADATA }]
  const first = await join(t, 9, groupId)
  await t.request('first', ApiKey.SyncGroup, 5, syncBody(groupId, first))
  const required = await t.request(
    'second',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, { protocols }),
    {
      on: 'second',
    },
  )
  const joining = t
    .connection('second')
    .send(ApiKey.JoinGroup, 9, joinBody(groupId, { protocols, memberId: required.memberId }))
  await t.requestUnrecorded(
    ApiKey.Heartbeat,
    4,
    { groupId, memberId: first.memberId, generationId: first.generationId },
    { until: (body) => body.errorCode === 27 },
  )
  await t.request(
    'during the rebalance [REBALANCE_IN_PROGRESS]',
    ApiKey.SyncGroup,
    5,
    syncBody(groupId, first),
  )
  await t.request(
    'during the rebalance',
    ApiKey.DescribeGroups,
    6,
    { groups: [groupId] },
    { unordered: true },
  )
  const leader = await t.request(
    'leader',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId, { memberId: first.memberId }),
    { unordered: true },
  )
  const follower = t.record('follower: JoinGroup', await joining)
  const syncing = t
    .connection('second')
    .send(ApiKey.SyncGroup, 5, syncBody(groupId, follower, { assignments: [] }))
  await t.request(
    'leader',
    ApiKey.SyncGroup,
    5,
    syncBody(groupId, leader, {
      assignments: [
        { memberId: first.memberId, assignment: ASSIGNMENT },
        { memberId: required.memberId, assignment: Buffer.alloc(0) },
      ],
    }),
  )
  t.record('follower: SyncGroup', await syncing)
  await t.request('both', ApiKey.DescribeGroups, 6, { groups: [groupId] }, { unordered: true })
  await t.request('both', ApiKey.LeaveGroup, 5, {
    groupId,
    members: [
      { memberId: first.memberId },
      { memberId: UNKNOWN_ID },
      { memberId: required.memberId },
    ],
  })
  await t.request('empty', ApiKey.DescribeGroups, 6, { groups: [groupId] })
}

async function describe(t: Session, version: number): Promise<void> {
  const groupId = topicName('described', version)
  const joined = await join(t, 4, groupId)
  const request = (label: string, groups: string[]) =>
    t.request(label, ApiKey.DescribeGroups, version, {
      groups,
      includeAuthorizedOperations: version >= 3,
    })
  await request('completing', [groupId])
  await t.requestUnrecorded(ApiKey.SyncGroup, 4, syncBody(groupId, joined))
  await request('stable', [groupId])
  await request('unknown [v6+ GROUP_ID_NOT_FOUND]', [`${groupId}-no`])
  await request('empty id', [''])
  await request('twice', [groupId, groupId])
  await request('none', [])
}

async function list(t: Session, version: number): Promise<void> {
  const request = (label: string, body: object) =>
    t.request(label, ApiKey.ListGroups, version, body, { unordered: true })
  await request('all', {
    ...(version >= 4 && { statesFilter: [] }),
    ...(version >= 5 && { typesFilter: [] }),
  })
  if (version >= 4) {
    for (const state of ['Stable', 'stable', 'Empty', 'Dead', 'CompletingRebalance', 'nonsense']) {
      await request(`in state ${state}`, {
        statesFilter: [state],
        ...(version >= 5 && { typesFilter: [] }),
      })
    }
  }
  if (version >= 5) {
    for (const type of ['classic', 'Consumer', 'nonsense']) {
      await request(`of type ${type}`, { statesFilter: [], typesFilter: [type] })
    }
  }
}

async function remove(t: Session, version: number): Promise<void> {
  const groupId = topicName('removed', version)
  const joined = await join(t, 4, groupId)
  await t.requestUnrecorded(ApiKey.SyncGroup, 4, syncBody(groupId, joined))
  const request = (label: string, groupsNames: string[]) =>
    t.request(label, ApiKey.DeleteGroups, version, { groupsNames }, { unordered: true })
  await request('with a member [NON_EMPTY_GROUP]', [groupId])
  await t.requestUnrecorded(ApiKey.LeaveGroup, 2, { groupId, memberId: joined.memberId })
  await request('empty and unknown [GROUP_ID_NOT_FOUND]', [groupId, `${groupId}-no`])
  await request('again [GROUP_ID_NOT_FOUND]', [groupId])
  await request('an empty id [GROUP_ID_NOT_FOUND]', [''])
}
