import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  describeConsumers,
  IMMEDIATE_ASSIGNMENT,
  Member,
} from '../../support/requests/consumer-requests.ts'
import {
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
  withTopicIds,
} from '../../support/requests/fixtures.ts'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import { endTransaction, initProducer } from '../../support/requests/transaction-requests.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'
import { createGroupTopic } from '../support/topic-order.ts'

/** Offsets of consumer groups, and admin requests for classic and consumer groups. */
export const consumerOffsets: Script = {
  name: 'consumer-offsets',
  config: IMMEDIATE_ASSIGNMENT,
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const topicId = await createGroupTopic(t, 'read', 3)
    for (const version of versionsOf(ApiKey.OffsetCommit)) await commit(t, version, topicId)
    for (const version of versionsOf(ApiKey.OffsetFetch)) await fetch(t, version, topicId)
    for (const version of versionsOf(ApiKey.TxnOffsetCommit)) await inTransactions(t, version)
    await remove(t)
    for (const version of versionsOf(ApiKey.DeleteGroups)) await deleteGroups(t, version)
    await createGroups(t)
    for (const version of versionsOf(ApiKey.ListGroups)) await list(t, version)
    for (const version of versionsOf(ApiKey.DescribeGroups)) await describe(t, version)
  },
}

const subscribed = { subscribedTopicNames: ['read'] }

async function memberOf(t: Session, groupId: string, more: object = {}): Promise<Member> {
  const member = new Member(t, groupId, 'm', { ...subscribed, ...more })
  await member.join('joins')
  await member.acknowledge('owns')
  // Bump the epoch, so that the member has a previous one.
  await member.heartbeat('changes', { subscribedTopicNames: ['read', 'unread'] })
  return member
}

async function commit(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('commit', version)
  const member = await memberOf(t, groupId)
  const named = version >= 10 ? { topicId } : { name: 'read' }
  const request = (label: string, memberId: string, memberEpoch: number, more: object = {}) =>
    t.request(label, ApiKey.OffsetCommit, version, {
      groupId,
      memberId,
      generationIdOrMemberEpoch: memberEpoch,
      topics: [
        {
          ...named,
          partitions: [{ partitionIndex: 0, committedOffset: 4n, committedMetadata: 'note' }],
        },
      ],
      ...more,
    })
  const { memberId, memberEpoch } = member
  await request('from a member [UNSUPPORTED_VERSION, v9+ NONE]', memberId, memberEpoch)
  await request('at the previous epoch [UNSUPPORTED_VERSION, v9+ NONE]', memberId, memberEpoch - 1)
  await request(
    'at a future epoch [UNSUPPORTED_VERSION, v9+ STALE_MEMBER_EPOCH]',
    memberId,
    memberEpoch + 1,
  )
  await request('at epoch 0 [UNSUPPORTED_VERSION, v9+ STALE_MEMBER_EPOCH]', memberId, 0)
  await request('without an epoch [UNSUPPORTED_VERSION, v9+ STALE_MEMBER_EPOCH]', memberId, -1)
  await request(
    'at the static leave epoch [UNSUPPORTED_VERSION, v9+ STALE_MEMBER_EPOCH]',
    memberId,
    -2,
  )
  await request('without a member id [UNKNOWN_MEMBER_ID]', '', -1)
  await request('an epoch without a member id [UNKNOWN_MEMBER_ID]', '', memberEpoch)
  await request('an unknown member [UNKNOWN_MEMBER_ID]', UNKNOWN_ID, memberEpoch)
  await request('an unknown member without an epoch [UNKNOWN_MEMBER_ID]', UNKNOWN_ID, -1)
  if (version >= 7)
    await request('with an instance id', memberId, memberEpoch, { groupInstanceId: 'i' })
  await request('an unknown group [ILLEGAL_GENERATION, v9+ GROUP_ID_NOT_FOUND]', UNKNOWN_ID, 1, {
    groupId: `${groupId}-no`,
  })
  await member.leave('leaves')
  await request('from a member that has left [UNKNOWN_MEMBER_ID]', memberId, memberEpoch)
  await request('empty group, without a member id [NONE]', '', -1)
  await request('empty group, an epoch without a member id [UNKNOWN_MEMBER_ID]', '', memberEpoch)
}

async function fetch(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('fetch', version)
  const member = await memberOf(t, groupId)
  const { memberId, memberEpoch } = member
  await t.requestUnrecorded(ApiKey.OffsetCommit, 9, {
    groupId,
    memberId,
    generationIdOrMemberEpoch: memberEpoch,
    topics: [
      {
        name: 'read',
        partitions: [{ partitionIndex: 0, committedOffset: 4n, committedMetadata: 'note' }],
      },
    ],
  })
  const named = version >= 10 ? { topicId } : { name: 'read' }
  const request = (label: string, more: object = {}, all = false) => {
    const topics = all ? null : [{ ...named, partitionIndexes: [0, 1] }]
    const body = version >= 8 ? { groups: [{ groupId, topics, ...more }] } : { groupId, topics }
    return t.request(label, ApiKey.OffsetFetch, version, body, {
      unordered: true,
    })
  }
  await request('without a member id')
  if (version >= 2) await request('without a member id, all topics', {}, true)
  if (version < 9) return
  for (const all of [false, true]) {
    const suffix = all ? ', all topics' : ''
    await request(`from a member${suffix}`, { memberId, memberEpoch }, all)
    await request(
      `at the previous epoch${suffix} [STALE_MEMBER_EPOCH]`,
      { memberId, memberEpoch: memberEpoch - 1 },
      all,
    )
    await request(
      `at a future epoch${suffix} [STALE_MEMBER_EPOCH]`,
      { memberId, memberEpoch: memberEpoch + 1 },
      all,
    )
    await request(
      `without an epoch${suffix} [STALE_MEMBER_EPOCH]`,
      { memberId, memberEpoch: -1 },
      all,
    )
    await request(
      `an unknown member${suffix} [UNKNOWN_MEMBER_ID]`,
      { memberId: UNKNOWN_ID, memberEpoch },
      all,
    )
    await request(
      `an unknown member without an epoch${suffix} [UNKNOWN_MEMBER_ID]`,
      { memberId: UNKNOWN_ID, memberEpoch: -1 },
      all,
    )
    await request(
      `an epoch with a null member id${suffix} [UNKNOWN_SERVER_ERROR]`,
      { memberId: null, memberEpoch },
      all,
    )
    await request(
      `an epoch with an empty member id${suffix} [UNKNOWN_MEMBER_ID]`,
      { memberId: '', memberEpoch },
      all,
    )
    const unknown = { groupId: `${groupId}-no`, memberId, memberEpoch }
    await request(`an unknown group${suffix}`, unknown, all)
  }
  await t.request('several groups [UNKNOWN_MEMBER_ID]', ApiKey.OffsetFetch, version, {
    groups: [
      { groupId, memberId, memberEpoch, topics: null },
      { groupId, memberId: UNKNOWN_ID, memberEpoch, topics: null },
      { groupId: 'unknown', memberId: UNKNOWN_ID, memberEpoch: 2, topics: null },
    ],
  })
  const joined = await join(t, 4, `${groupId}-classic`)
  const classic = { groupId: `${groupId}-classic`, memberId: joined.memberId }
  await request('a classic member', { ...classic, memberEpoch: joined.generationId })
  await request('a classic member at another epoch', { ...classic, memberEpoch: 77 })
  await request('an unknown classic member', { ...classic, memberId: UNKNOWN_ID, memberEpoch: 1 })
}

async function inTransactions(t: Session, version: number): Promise<void> {
  const groupId = topicName('txn', version)
  const member = await memberOf(t, groupId)
  const producer = await initProducer(t, groupId)
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 3, { ...producer, groupId })
  const request = (label: string, more: object = {}) =>
    t.request(
      label,
      ApiKey.TxnOffsetCommit,
      version,
      withTopicIds(t, {
        ...producer,
        groupId,
        topics: [
          {
            name: 'read',
            partitions: [{ partitionIndex: 1, committedOffset: 9n, committedMetadata: '' }],
          },
        ],
        ...more,
      }),
    )
  await request('without a member id')
  if (version >= 3) {
    const { memberId, memberEpoch } = member
    await request('from a member', { memberId, generationId: memberEpoch })
    await request('at the previous epoch [NONE]', { memberId, generationId: memberEpoch - 1 })
    await request('at a future epoch [ILLEGAL_GENERATION, v6+ STALE_MEMBER_EPOCH]', {
      memberId,
      generationId: memberEpoch + 1,
    })
    await request('without an epoch [ILLEGAL_GENERATION, v6+ STALE_MEMBER_EPOCH]', {
      memberId,
      generationId: -1,
    })
    await request('an unknown member [UNKNOWN_MEMBER_ID]', {
      memberId: UNKNOWN_ID,
      generationId: memberEpoch,
    })
    await request('an epoch without a member id [UNKNOWN_MEMBER_ID]', {
      memberId: '',
      generationId: memberEpoch,
    })
  }
  await endTransaction(t, producer, true)
  await t.request('committed', ApiKey.OffsetFetch, 8, { groups: [{ groupId, topics: null }] })
}

async function remove(t: Session): Promise<void> {
  const groupId = 'remove'
  const member = await memberOf(t, groupId)
  const request = (label: string, name: string) =>
    t.request(label, ApiKey.OffsetDelete, 0, {
      groupId,
      topics: [{ name, partitions: [{ partitionIndex: 0 }, { partitionIndex: 7 }] }],
    })
  await request(
    'a subscribed topic [GROUP_SUBSCRIBED_TO_TOPIC and UNKNOWN_TOPIC_OR_PARTITION]',
    'read',
  )
  await request('a subscribed topic that does not exist [UNKNOWN_TOPIC_OR_PARTITION]', 'unread')
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', 'no')
  await member.leave('leaves')
  await request('a topic that was subscribed to', 'read')
}

async function deleteGroups(t: Session, version: number): Promise<void> {
  const groupId = topicName('delete', version)
  const member = await memberOf(t, groupId)
  const request = (label: string, ...groupsNames: string[]) =>
    t.request(label, ApiKey.DeleteGroups, version, { groupsNames }, { unordered: true })
  await request('with a member [NON_EMPTY_GROUP]', groupId)
  await member.leave('leaves')
  await request('empty [GROUP_ID_NOT_FOUND]', groupId, UNKNOWN_ID)
  await request('again [GROUP_ID_NOT_FOUND]', groupId)
  await describeConsumers(t, 'deleted [GROUP_ID_NOT_FOUND]', groupId)
  await member.join('joins again')
  await member.leave('leaves again')
  await t.requestUnrecorded(ApiKey.DeleteGroups, 2, { groupsNames: [groupId] })
}

/** Creates a group of each type and state, for ListGroups and DescribeGroups. */
async function createGroups(t: Session): Promise<void> {
  await memberOf(t, 'kind-stable')
  const empty = await memberOf(t, 'kind-empty')
  await empty.leave('leaves')
  const a = await memberOf(t, 'kind-reconciling')
  const b = new Member(t, 'kind-reconciling', 'b', subscribed)
  await b.join('joins')
  await a.heartbeat('is notified')
  const joined = await join(t, 4, 'kind-classic')
  await t.request('sync', ApiKey.SyncGroup, 4, syncBody('kind-classic', joined))
  await join(t, 4, 'kind-completing')
  const more = { protocolType: 'connect' }
  await t.request('connect', ApiKey.JoinGroup, 3, joinBody('kind-connect', more))
  await t.request('simple', ApiKey.OffsetCommit, 9, {
    groupId: 'kind-simple',
    memberId: '',
    generationIdOrMemberEpoch: -1,
    topics: [
      {
        name: 'read',
        partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
      },
    ],
  })
}

async function list(t: Session, version: number): Promise<void> {
  const request = async (label: string, statesFilter: string[], typesFilter: string[] = []) => {
    const body = {
      ...(version >= 4 && { statesFilter }),
      ...(version >= 5 && { typesFilter }),
    }
    await t.request(label, ApiKey.ListGroups, version, body, { unordered: true })
  }
  await request('all', [])
  if (version < 4) return
  const states = ['Assigning', 'Reconciling', 'reconciling', 'Stable', 'Empty', 'Dead']
  const classic = ['PreparingRebalance', 'CompletingRebalance', 'Unknown', 'NotReady', '']
  for (const state of [...states, ...classic]) await request(`in ${state}`, [state])
  await request('in either state', ['Reconciling', 'CompletingRebalance'])
  if (version < 5) return
  const types = ['consumer', 'classic', 'CONSUMER', 'share', 'streams', 'unknown', 'nonsense', '']
  for (const type of types) {
    await request(`of type ${type}`, [], [type])
    await request(`stable, of type ${type}`, ['Stable'], [type])
  }
  await request('of either type', [], ['consumer', 'classic'])
}

async function describe(t: Session, version: number): Promise<void> {
  const request = (label: string, ...groups: string[]) =>
    t.request(label, ApiKey.DescribeGroups, version, { groups }, { unordered: true })
  await request('a consumer group [v6+ GROUP_ID_NOT_FOUND]', 'kind-stable')
  await request('an empty consumer group [v6+ GROUP_ID_NOT_FOUND]', 'kind-empty')
  await request('several kinds', 'kind-stable', 'kind-classic', 'kind-connect', 'kind-simple')
  for (const each of ['kind-classic', 'kind-connect', 'kind-simple', 'kind-completing']) {
    await describeConsumers(t, `${each} [GROUP_ID_NOT_FOUND]`, each, version % 2)
  }
}
