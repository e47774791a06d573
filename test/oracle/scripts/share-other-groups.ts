import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { heartbeatBody, JOIN, LEAVE } from '../../support/requests/consumer-requests.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
} from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { initProducer } from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

const TOPIC = 'read'
const memberId = 'm'

/**
 * Sends other group types' requests to share groups and vice versa, and then reuses group ids across
 * types.
 */
export const shareOtherGroups: Script = {
  name: 'share-other-groups',
  config: { 'group.share.assignment.interval.ms': '0' },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const topicId = await createTopic(t, TOPIC)
    await shareHeartbeat(t, 'joins', 'busy', JOIN)
    await shareHeartbeat(t, 'joins', 'idle', JOIN)
    await shareHeartbeat(t, 'leaves', 'idle', LEAVE)
    for (const groupId of ['busy', 'idle']) await sendNonShareRequests(t, groupId, topicId)
    await commit(t, 'offsets', topicId)
    await request(
      t,
      'a member joins a consumer group',
      'ConsumerGroupHeartbeat',
      1,
      consumer('consumers'),
    )
    for (const groupId of ['offsets', 'consumers']) await sendShareRequests(t, groupId)
    await listGroups(t)
    await reuseGroupIds(t, topicId)
    await listGroups(t)
  },
}

function request(t: Session, label: string, api: ApiName, version: number, body: object) {
  return t.request(label, ApiKey[api], version, body, { unordered: true })
}

function shareHeartbeat(t: Session, label: string, groupId: string, memberEpoch: number) {
  const subscribedTopicNames = memberEpoch === LEAVE ? null : [TOPIC]
  const body = { groupId, memberId, memberEpoch, rackId: null, subscribedTopicNames }
  return request(t, `${groupId}: a member ${label}`, 'ShareGroupHeartbeat', 1, body)
}

const consumer = (groupId: string): object =>
  heartbeatBody(groupId, memberId, { subscribedTopicNames: [TOPIC] })

function commit(t: Session, groupId: string, topicId: string, more = {}): Promise<Body> {
  const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
  const body = {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ topicId, partitions }],
    ...more,
  }
  return request(t, `${groupId}: offsets are committed`, 'OffsetCommit', 10, body)
}

/** Sends the requests of classic, consumer and streams groups. */
async function sendNonShareRequests(t: Session, groupId: string, topicId: string): Promise<void> {
  const send = (label: string, api: ApiName, version: number, body: object) =>
    request(t, `${groupId}: ${label}`, api, version, body)
  await commit(t, groupId, topicId)
  await commit(t, groupId, topicId, { memberId, generationIdOrMemberEpoch: 1 })
  const classicMember = { groupId, memberId, generationId: 1 }
  const producer = await initProducer(t, groupId)
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 3, { ...producer, groupId })
  await send('offsets of a transaction [GROUP_ID_NOT_FOUND]', 'TxnOffsetCommit', 3, {
    ...producer,
    ...classicMember,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
  })
  const partitionIndexes = [0]
  await send('offsets', 'OffsetFetch', 7, {
    groupId,
    topics: [{ name: TOPIC, partitionIndexes }],
  })
  await send('all offsets', 'OffsetFetch', 7, { groupId, topics: null })
  const topics = [{ topicId, partitionIndexes }]
  const groups = [
    { groupId, topics: null },
    { groupId, topics },
    { groupId, topics, memberId, memberEpoch: 1 },
  ]
  await send('offsets', 'OffsetFetch', 10, { groups })
  await send('deletes offsets [GROUP_ID_NOT_FOUND]', 'OffsetDelete', 0, {
    groupId,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0 }] }],
  })
  await send('joins [INCONSISTENT_GROUP_PROTOCOL]', 'JoinGroup', 9, joinBody(groupId, { memberId }))
  await send('syncs [UNKNOWN_MEMBER_ID]', 'SyncGroup', 5, {
    ...classicMember,
    protocolType: 'consumer',
    protocolName: 'range',
    assignments: [],
  })
  await send('heartbeats [UNKNOWN_MEMBER_ID]', 'Heartbeat', 4, classicMember)
  await send('leaves [UNKNOWN_MEMBER_ID]', 'LeaveGroup', 5, { groupId, members: [{ memberId }] })
  await send('joins [GROUP_ID_NOT_FOUND]', 'ConsumerGroupHeartbeat', 1, consumer(groupId))
  await send('heartbeats [GROUP_ID_NOT_FOUND]', 'ConsumerGroupHeartbeat', 1, {
    ...consumer(groupId),
    memberEpoch: 1,
  })
  for (const version of [5, 6]) {
    await send('is described [v6+ GROUP_ID_NOT_FOUND]', 'DescribeGroups', version, {
      groups: [groupId],
    })
  }
  await send('is described [GROUP_ID_NOT_FOUND]', 'ConsumerGroupDescribe', 1, {
    groupIds: [groupId],
  })
  await send('is described [GROUP_ID_NOT_FOUND]', 'StreamsGroupDescribe', 0, {
    groupIds: [groupId],
  })
}

/** Sends the requests of share groups. */
async function sendShareRequests(t: Session, groupId: string): Promise<void> {
  const send = (label: string, api: ApiName, version: number, body: object) =>
    request(t, `${groupId}: ${label}`, api, version, body)
  await shareHeartbeat(t, 'heartbeats [GROUP_ID_NOT_FOUND]', groupId, 1)
  await shareHeartbeat(t, 'leaves [GROUP_ID_NOT_FOUND]', groupId, LEAVE)
  await send('is described [GROUP_ID_NOT_FOUND]', 'ShareGroupDescribe', 1, { groupIds: [groupId] })
  const groups = [
    { groupId, topics: null },
    { groupId, topics: [{ topicName: TOPIC, partitions: [0] }] },
  ]
  await send('offsets', 'DescribeShareGroupOffsets', 1, { groups })
  await send('alters offsets [GROUP_ID_NOT_FOUND]', 'AlterShareGroupOffsets', 0, {
    groupId,
    topics: [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  })
  await send('deletes offsets [GROUP_ID_NOT_FOUND]', 'DeleteShareGroupOffsets', 0, {
    groupId,
    topics: [{ topicName: TOPIC }],
  })
}

async function listGroups(t: Session): Promise<void> {
  for (const version of [0, 3, 4]) await request(t, 'all groups', 'ListGroups', version, {})
  for (const typesFilter of [[], ['Share'], ['share', 'classic'], ['consumer']]) {
    for (const statesFilter of [[], ['empty'], ['Stable', 'Dead']]) {
      const label = `groups of types [${typesFilter}] in states [${statesFilter}]`
      await request(t, label, 'ListGroups', 5, { typesFilter, statesFilter })
    }
  }
}

/** Tests whether a group of another type can reuse the id of an empty or deleted group. */
async function reuseGroupIds(t: Session, topicId: string): Promise<void> {
  await shareHeartbeat(t, 'joins [GROUP_ID_NOT_FOUND]', 'offsets', JOIN)
  await shareHeartbeat(t, 'joins [GROUP_ID_NOT_FOUND]', 'consumers', JOIN)
  await request(t, 'consumers: the member leaves', 'ConsumerGroupHeartbeat', 1, {
    ...heartbeatBody('consumers', memberId),
    memberEpoch: LEAVE,
  })
  await shareHeartbeat(t, 'joins [GROUP_ID_NOT_FOUND]', 'consumers', JOIN)
  const groupsNames = ['busy', 'idle', 'offsets', 'consumers', 'nothing']
  for (const version of [1, 2]) {
    await request(t, 'all are deleted', 'DeleteGroups', version, { groupsNames })
  }
  await commit(t, 'idle', topicId)
  await shareHeartbeat(t, 'joins [NONE]', 'consumers', JOIN)
}
