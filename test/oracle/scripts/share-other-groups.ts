import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.js'
import { heartbeatBody, JOIN, LEAVE } from '../../support/requests/consumer-requests.js'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
} from '../../support/requests/fixtures.js'
import { joinBody } from '../../support/requests/group-requests.js'
import type { Body, Session } from '../../support/requests/session.js'
import type { Script } from '../script.js'

const TOPIC = 'read'
const memberId = 'm'

/**
 * The APIs of other groups are asked about share groups, and those of share groups about others; then
 * groups of each kind take the names of others.
 */
export const shareOtherGroups: Script = {
  name: 'share-other-groups',
  config: { 'group.share.assignment.interval.ms': '0' },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const topicId = await createTopic(t, TOPIC)
    await share(t, 'joins', 'busy', JOIN)
    await share(t, 'joins', 'idle', JOIN)
    await share(t, 'leaves', 'idle', LEAVE)
    for (const groupId of ['busy', 'idle']) await askAsOthers(t, groupId, topicId)
    await commit(t, 'offsets', topicId)
    await request(t, 'a member joins classic', 'ConsumerGroupHeartbeat', 1, consumer('consumers'))
    for (const groupId of ['offsets', 'consumers']) await askAsShare(t, groupId)
    await seeAll(t)
    await takeNames(t, topicId)
    await seeAll(t)
  },
}

function request(t: Session, label: string, api: ApiName, version: number, body: object) {
  return t.request(label, ApiKey[api], version, body, { unordered: true })
}

function share(t: Session, label: string, groupId: string, memberEpoch: number) {
  const subscribedTopicNames = memberEpoch === LEAVE ? null : [TOPIC]
  const body = { groupId, memberId, memberEpoch, rackId: null, subscribedTopicNames }
  return request(t, `${groupId}: a member ${label}`, 'ShareGroupHeartbeat', 1, body)
}

const consumer = (groupId: string): object =>
  heartbeatBody(groupId, memberId, { subscribedTopicNames: [TOPIC] })

function commit(t: Session, groupId: string, topicId: string, more = {}): Promise<Body> {
  const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
  const body = {
    ...{ groupId, generationIdOrMemberEpoch: -1, memberId: '' },
    ...{ topics: [{ topicId, partitions }], ...more },
  }
  return request(t, `${groupId}: offsets are committed`, 'OffsetCommit', 10, body)
}

/** What classic, consumer and streams groups are asked. */
async function askAsOthers(t: Session, groupId: string, topicId: string): Promise<void> {
  const asked = (label: string, api: ApiName, version: number, body: object) =>
    request(t, `${groupId}: ${label}`, api, version, body)
  await commit(t, groupId, topicId)
  await commit(t, groupId, topicId, { memberId, generationIdOrMemberEpoch: 1 })
  const ofClassic = { groupId, memberId, generationId: 1 }
  await asked('offsets of a transaction', 'TxnOffsetCommit', 3, {
    ...{ transactionalId: 't', producerId: 1, producerEpoch: 0, ...ofClassic },
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
  })
  const partitionIndexes = [0]
  await asked('offsets', 'OffsetFetch', 7, {
    ...{ groupId, topics: [{ name: TOPIC, partitionIndexes }] },
  })
  await asked('all offsets', 'OffsetFetch', 7, { groupId, topics: null })
  const topics = [{ topicId, partitionIndexes }]
  const groups = [
    { groupId, topics: null },
    { groupId, topics },
    { groupId, topics, memberId, memberEpoch: 1 },
  ]
  await asked('offsets', 'OffsetFetch', 10, { groups })
  await asked('deletes offsets', 'OffsetDelete', 0, {
    groupId,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0 }] }],
  })
  await asked('joins', 'JoinGroup', 9, joinBody(groupId, { memberId }))
  await asked('syncs', 'SyncGroup', 5, {
    ...{ ...ofClassic, protocolType: 'consumer', protocolName: 'range', assignments: [] },
  })
  await asked('goes on', 'Heartbeat', 4, ofClassic)
  await asked('leaves', 'LeaveGroup', 5, { groupId, members: [{ memberId }] })
  await asked('joins', 'ConsumerGroupHeartbeat', 1, consumer(groupId))
  await asked('goes on', 'ConsumerGroupHeartbeat', 1, { ...consumer(groupId), memberEpoch: 1 })
  for (const version of [5, 6]) {
    await asked('is described', 'DescribeGroups', version, { groups: [groupId] })
  }
  await asked('is described', 'ConsumerGroupDescribe', 1, { groupIds: [groupId] })
  await asked('is described', 'StreamsGroupDescribe', 0, { groupIds: [groupId] })
}

/** What share groups are asked. */
async function askAsShare(t: Session, groupId: string): Promise<void> {
  const asked = (label: string, api: ApiName, version: number, body: object) =>
    request(t, `${groupId}: ${label}`, api, version, body)
  await share(t, 'goes on', groupId, 1)
  await share(t, 'leaves', groupId, LEAVE)
  await asked('is described', 'ShareGroupDescribe', 1, { groupIds: [groupId] })
  const groups = [
    { groupId, topics: null },
    { groupId, topics: [{ topicName: TOPIC, partitions: [0] }] },
  ]
  await asked('offsets', 'DescribeShareGroupOffsets', 1, { groups })
  await asked('alters offsets', 'AlterShareGroupOffsets', 0, {
    groupId,
    topics: [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
  })
  await asked('deletes offsets', 'DeleteShareGroupOffsets', 0, {
    ...{ groupId, topics: [{ topicName: TOPIC }] },
  })
}

async function seeAll(t: Session): Promise<void> {
  for (const version of [0, 3, 4]) await request(t, 'all groups', 'ListGroups', version, {})
  for (const typesFilter of [[], ['Share'], ['share', 'classic'], ['consumer']]) {
    for (const statesFilter of [[], ['empty'], ['Stable', 'Dead']]) {
      const label = `groups of types [${typesFilter}] in states [${statesFilter}]`
      await request(t, label, 'ListGroups', 5, { typesFilter, statesFilter })
    }
  }
}

/** Groups without members give way to those of another kind, or don't. */
async function takeNames(t: Session, topicId: string): Promise<void> {
  await share(t, 'joins', 'offsets', JOIN)
  await share(t, 'joins', 'consumers', JOIN)
  await request(t, 'consumers: the member leaves', 'ConsumerGroupHeartbeat', 1, {
    ...{ ...heartbeatBody('consumers', memberId), memberEpoch: LEAVE },
  })
  await share(t, 'joins', 'consumers', JOIN)
  const groupsNames = ['busy', 'idle', 'offsets', 'consumers', 'nothing']
  for (const version of [1, 2]) {
    await request(t, 'all are deleted', 'DeleteGroups', version, { groupsNames })
  }
  await commit(t, 'idle', topicId)
  await share(t, 'joins', 'consumers', JOIN)
}
