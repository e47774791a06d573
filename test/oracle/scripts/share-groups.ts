import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { JOIN, LEAVE } from '../../support/requests/consumer-requests.ts'
import { createTopic, prepareEveryGroup, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const UNORDERED: RequestOptions = { unordered: true }
const GROUP = 'shared'

/** Share groups (KIP-932): heartbeat validation, membership and start offsets. */
export const shareGroups: Script = {
  name: 'share-groups',
  config: { 'group.share.assignment.interval.ms': '0', 'group.share.max.size': '2' },
  async run(t) {
    await prepareEveryGroup(t)
    await createTopic(t, 'heard', 3)
    await createTopic(t, 'alone', 1)
    await invalidRequests(t)
    await members(t)
    await offsets(t)
  },
}

function heartbeat(t: Session, label: string, more: object, options = UNORDERED): Promise<Body> {
  const body = { groupId: GROUP, memberId: 'a', memberEpoch: JOIN, rackId: null, ...more }
  const request = { subscribedTopicNames: null, ...body }
  return t.request(label, ApiKey.ShareGroupHeartbeat, 1, request, options)
}

function describe(t: Session, label: string, ...groupIds: string[]): Promise<Body> {
  const body = { groupIds, includeAuthorizedOperations: true }
  return t.request(label, ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
}

async function invalidRequests(t: Session): Promise<void> {
  const subscribedTopicNames = ['heard']
  await heartbeat(t, 'no member id [INVALID_REQUEST]', { memberId: '', subscribedTopicNames })
  await heartbeat(t, 'a blank member id [INVALID_REQUEST]', { memberId: ' ', subscribedTopicNames })
  await heartbeat(t, 'a long member id [INVALID_REQUEST]', {
    memberId: 'm'.repeat(37),
    subscribedTopicNames,
  })
  await heartbeat(t, 'no group [INVALID_REQUEST]', { groupId: '', subscribedTopicNames })
  await heartbeat(t, 'an empty rack [INVALID_REQUEST]', { rackId: '', subscribedTopicNames })
  await heartbeat(t, 'no topics [INVALID_REQUEST]', {})
  await heartbeat(t, 'an empty list of topics [INVALID_REQUEST]', { subscribedTopicNames: [] })
  await heartbeat(t, 'a negative epoch [INVALID_REQUEST]', { memberEpoch: -2 })
  await heartbeat(t, 'an unknown group [GROUP_ID_NOT_FOUND]', { memberEpoch: 1 })
  await heartbeat(t, 'leaves an unknown group [GROUP_ID_NOT_FOUND]', { memberEpoch: LEAVE })
  await describe(t, 'nothing [INVALID_GROUP_ID and GROUP_ID_NOT_FOUND]', 'nothing', '')
}

async function members(t: Session): Promise<void> {
  // Use one partition, because the assignment of several depends on the random topic id.
  const subscribedTopicNames = ['alone']
  const joined = await heartbeat(t, 'a joins', { subscribedTopicNames })
  const isAssigned = (body: Body) => body.assignment?.topicPartitions?.length > 0
  const full = { memberEpoch: joined.memberEpoch, subscribedTopicNames }
  const assigned = await heartbeat(t, 'a gets partitions', full, {
    ...UNORDERED,
    until: isAssigned,
  })
  const { memberEpoch } = assigned
  await heartbeat(t, 'a heartbeats', { memberEpoch })
  await heartbeat(t, 'a sends a future epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: 99 })
  await heartbeat(t, 'a sends a stale epoch [FENCED_MEMBER_EPOCH]', {
    memberEpoch: memberEpoch - 2,
  })
  await describe(t, 'one member', GROUP)
  const b = await heartbeat(t, 'b joins', { memberId: 'b', subscribedTopicNames })
  await heartbeat(t, 'c exceeds the group size [GROUP_MAX_SIZE_REACHED]', {
    memberId: 'c',
    subscribedTopicNames,
  })
  await heartbeat(t, 'a shares the partition', { memberEpoch })
  await heartbeat(t, 'b subscribes to an unknown topic', {
    memberId: 'b',
    memberEpoch: b.memberEpoch,
    subscribedTopicNames: ['unheard'],
  })
  await heartbeat(t, 'an unknown member leaves [UNKNOWN_MEMBER_ID]', {
    memberId: 'x',
    memberEpoch: LEAVE,
  })
  await describe(t, 'two members', GROUP)
  const filter = { statesFilter: [], typesFilter: ['share'] }
  await t.request('share groups', ApiKey.ListGroups, 5, filter, UNORDERED)
  await t.request(
    'with members [NON_EMPTY_GROUP]',
    ApiKey.DeleteGroups,
    2,
    { groupsNames: [GROUP] },
    UNORDERED,
  )
  await alter(t, 'with members [NON_EMPTY_GROUP]', [['heard', 0, 1]])
  await remove(t, 'with members [NON_EMPTY_GROUP]', 'heard')
  await heartbeat(t, 'a leaves', { memberEpoch: LEAVE })
  await heartbeat(t, 'b leaves', { memberId: 'b', memberEpoch: LEAVE })
  await describe(t, 'no members', GROUP)
}

function alter(
  t: Session,
  label: string,
  offsets: readonly (readonly [topic: string, partition: number, offset: number])[],
  groupId = GROUP,
): Promise<Body> {
  const topics = offsets.map(([topicName, partitionIndex, startOffset]) => ({
    topicName,
    partitions: [{ partitionIndex, startOffset }],
  }))
  return t.request(
    `altered ${label}`,
    ApiKey.AlterShareGroupOffsets,
    0,
    { groupId, topics },
    UNORDERED,
  )
}

function remove(t: Session, label: string, topicName: string, groupId = GROUP): Promise<Body> {
  const body = { groupId, topics: [{ topicName }] }
  return t.request(`deleted ${label}`, ApiKey.DeleteShareGroupOffsets, 0, body, UNORDERED)
}

async function describeOffsets(t: Session, label: string, groupId = GROUP): Promise<void> {
  const topics = [
    { topicName: 'heard', partitions: [0, 1] },
    { topicName: 'nowhere', partitions: [0] },
  ]
  for (const version of [0, 1]) {
    const groups = [
      { groupId, topics: null },
      { groupId, topics },
      { groupId, topics: [] },
    ]
    const key = ApiKey.DescribeShareGroupOffsets
    await t.request(`offsets ${label}`, key, version, { groups }, UNORDERED)
  }
}

async function offsets(t: Session): Promise<void> {
  await describeOffsets(t, 'initially')
  await describeOffsets(t, 'for an unknown group', UNKNOWN_ID)
  await alter(t, 'for a known and an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', [
    ['heard', 0, 0],
    ['nowhere', 0, 0],
  ])
  await alter(t, 'for an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [['heard', 9, 0]])
  await alter(t, 'for an empty group id [INVALID_GROUP_ID]', [['heard', 0, 0]], '')
  await alter(t, 'for a new group', [['heard', 1, 0]], 'new')
  await describeOffsets(t, 'after altering')
  await describe(t, 'a new group', 'new')
  await remove(t, 'for a known topic', 'heard')
  await remove(t, 'again [UNKNOWN_TOPIC_OR_PARTITION]', 'heard')
  await remove(t, 'for an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', 'nowhere')
  await remove(t, 'for an unknown group [GROUP_ID_NOT_FOUND]', 'heard', UNKNOWN_ID)
  await remove(t, 'for an empty group id [INVALID_GROUP_ID]', 'heard', '')
  await describeOffsets(t, 'after deleting')
  const groupsNames = ['new']
  await t.request('empty', ApiKey.DeleteGroups, 2, { groupsNames }, UNORDERED)
  await describe(t, 'a deleted group [GROUP_ID_NOT_FOUND]', 'new')
  const deletable = { ...UNORDERED, deviation: 'undeletable-share-groups' }
  await t.request(
    'after altering an unknown partition [ANY_ERROR]',
    ApiKey.DeleteGroups,
    2,
    { groupsNames: [GROUP] },
    deletable,
  )
}
