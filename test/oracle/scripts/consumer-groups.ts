import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  describeConsumers,
  heartbeatBody,
  IMMEDIATE_ASSIGNMENT,
  JOIN,
  LEAVE,
  LEAVE_STATIC,
  Member,
} from '../../support/requests/consumer-requests.ts'
import { NO_TOPIC_ID, prepareEveryGroup, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'
import { createGroupTopic } from '../support/topic-order.ts'

/** Consumer groups (KIP-848): request validation, epochs, and the life cycle of one member. */
export const consumerGroups: Script = {
  name: 'consumer-groups',
  config: { ...IMMEDIATE_ASSIGNMENT, 'group.consumer.max.size': '3' },
  async run(t) {
    await prepareEveryGroup(t)
    const topicId = await createGroupTopic(t, 'heard', 3)
    for (const version of versionsOf(ApiKey.ConsumerGroupHeartbeat)) {
      await invalidJoins(t, version)
      await invalidHeartbeats(t, version, topicId)
      await oneMember(t, version, topicId)
      await tooMany(t, version)
    }
    for (const version of versionsOf(ApiKey.ConsumerGroupDescribe)) await describe(t, version)
  },
}

/** Invalid heartbeats from clients that are not members. */
async function invalidJoins(t: Session, version: number): Promise<void> {
  const groupId = topicName('refused', version)
  const request = (label: string, more: object) => {
    const body = heartbeatBody(groupId, 'm', { subscribedTopicNames: ['heard'], ...more })
    return t.request(label, ApiKey.ConsumerGroupHeartbeat, version, body, { unordered: true })
  }
  await request('an empty group [INVALID_REQUEST]', { groupId: '' })
  await request('a blank group [INVALID_REQUEST]', { groupId: '  ' })
  await request('an empty instance [INVALID_REQUEST]', { instanceId: '' })
  await request('a blank instance [INVALID_REQUEST]', { instanceId: ' ' })
  await request('an empty rack [INVALID_REQUEST]', { rackId: '' })
  await request('a negative epoch [INVALID_REQUEST]', { memberEpoch: -3 })
  await request('a temporary leave without an instance id [INVALID_REQUEST]', {
    memberEpoch: LEAVE_STATIC,
  })
  await request('no timeout [INVALID_REQUEST]', { rebalanceTimeoutMs: -1 })
  await request('a timeout of 0', { rebalanceTimeoutMs: 0, groupId: `${groupId}-timeout` })
  await request('a negative timeout', { rebalanceTimeoutMs: -5 })
  await request('no partitions [INVALID_REQUEST]', { topicPartitions: null })
  await request('partitions [INVALID_REQUEST]', {
    topicPartitions: [{ topicId: NO_TOPIC_ID, partitions: [0] }],
  })
  await request('no topics [INVALID_REQUEST]', { subscribedTopicNames: null })
  await request('an unknown assignor [UNSUPPORTED_ASSIGNOR]', { serverAssignor: 'sticky' })
  await request('an empty assignor [UNSUPPORTED_ASSIGNOR]', { serverAssignor: '' })
  await request('an unknown group [GROUP_ID_NOT_FOUND]', { groupId: UNKNOWN_ID, memberEpoch: 3 })
  await request('leaves an unknown group [GROUP_ID_NOT_FOUND]', {
    groupId: UNKNOWN_ID,
    memberEpoch: LEAVE,
  })
  const instance = { instanceId: 'i', memberEpoch: LEAVE_STATIC }
  await request('an unknown instance leaves temporarily [UNKNOWN_MEMBER_ID]', instance)
  await request('an unknown instance leaves [UNKNOWN_MEMBER_ID]', {
    instanceId: 'i',
    memberEpoch: LEAVE,
  })
  await request('an unknown instance [UNKNOWN_MEMBER_ID]', { instanceId: 'i', memberEpoch: 1 })
  await request('an empty member with an epoch [INVALID_REQUEST]', { memberId: '', memberEpoch: 1 })
  await request('an empty member leaves [INVALID_REQUEST]', { memberId: '', memberEpoch: LEAVE })
  if (version < 1) return
  await request('an empty member [INVALID_REQUEST]', { memberId: '' })
  await request('a blank member [INVALID_REQUEST]', { memberId: '  ' })
  await request('no topics and no regex [INVALID_REQUEST]', {
    subscribedTopicNames: null,
    subscribedTopicRegex: null,
  })
  await request('an invalid regex [INVALID_REGULAR_EXPRESSION]', { subscribedTopicRegex: '(' })
}

/** Invalid heartbeats to a group that has a member. */
async function invalidHeartbeats(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('later', version)
  const joinFields = { subscribedTopicNames: ['heard'] }
  const member = new Member(t, groupId, version === 0 ? '' : 'a', joinFields, version)
  await member.join('joins')
  await member.heartbeat('sends an empty heartbeat')
  await member.heartbeat('sends a future epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: 9 })
  await member.heartbeat('requests an unknown assignor [UNSUPPORTED_ASSIGNOR]', {
    serverAssignor: 'nonsense',
  })
  await member.heartbeat('reports partitions of an unknown topic', {
    topicPartitions: [{ topicId: NO_TOPIC_ID, partitions: [0] }],
  })
  await member.heartbeat('reports unknown partitions', {
    topicPartitions: [{ topicId, partitions: [0, 77] }],
  })
  await member.heartbeat('adds an instance id [UNKNOWN_MEMBER_ID]', { instanceId: 'i' })
  await member.heartbeat('leaves temporarily [INVALID_REQUEST]', { memberEpoch: LEAVE_STATIC })
  await describeConsumers(t, 'after the requests', groupId)
  const { memberId } = member
  const request = (label: string, more: object) => {
    const body = heartbeatBody(groupId, memberId, { ...joinFields, ...more })
    return t.request(label, ApiKey.ConsumerGroupHeartbeat, version, body, { unordered: true })
  }
  await request('joins again', {})
  await request('rejoins with another subscription', { subscribedTopicNames: ['heard', 'unheard'] })
  await member.heartbeat('sends the old epoch [FENCED_MEMBER_EPOCH]')
  const owned = [{ topicId, partitions: [0, 1, 2] }]
  await member.heartbeat('sends the old epoch and its partitions [NONE]', {
    topicPartitions: owned,
  })
  await request('an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID, memberEpoch: 1 })
  await request('an unknown member leaves [UNKNOWN_MEMBER_ID]', {
    memberId: UNKNOWN_ID,
    memberEpoch: LEAVE,
  })
  await request('an unknown member with an instance id [UNKNOWN_MEMBER_ID]', {
    memberId: UNKNOWN_ID,
    memberEpoch: 1,
    instanceId: 'j',
  })
  await describeConsumers(t, 'final state', groupId)
}

async function oneMember(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('one', version)
  const joinFields = { subscribedTopicNames: ['heard'], rackId: 'r', rebalanceTimeoutMs: 20_000 }
  const member = new Member(t, groupId, version === 0 ? '' : 'one', joinFields, version)
  await member.join('joins')
  await describeConsumers(t, 'joined', groupId)
  await member.heartbeat('heartbeats')
  await member.acknowledge('acknowledges its assignment')
  await describeConsumers(t, 'stable', groupId)
  await member.heartbeat('reports its partitions again', {
    topicPartitions: [{ topicId, partitions: [0, 1, 2] }],
  })
  await member.heartbeat('reports fewer partitions', {
    topicPartitions: [{ topicId, partitions: [1] }],
  })
  await member.heartbeat('owns nothing', { topicPartitions: [] })
  await member.acknowledge('reports all partitions again')
  await member.heartbeat('repeats its subscription', { subscribedTopicNames: ['heard'] })
  await member.heartbeat('changes its rack', { rackId: 's' })
  await member.heartbeat('changes its timeout', { rebalanceTimeoutMs: 10_000 })
  await member.heartbeat('switches the assignor', { serverAssignor: 'range' })
  await member.acknowledge('heartbeats')
  await describeConsumers(t, 'changed', groupId)
  await member.heartbeat('subscribes to nothing', { subscribedTopicNames: [] })
  await member.acknowledge('acknowledges the empty assignment')
  await describeConsumers(t, 'without topics', groupId)
  await member.heartbeat('subscribes to an unknown topic', { subscribedTopicNames: ['unheard'] })
  await member.heartbeat('subscribes again', {
    subscribedTopicNames: ['unheard', 'heard', 'heard'],
  })
  await member.acknowledge('acknowledges the restored assignment')
  await describeConsumers(t, 'with topics', groupId)
  await member.leave('leaves')
  await member.leave('leaves again [UNKNOWN_MEMBER_ID]')
  await describeConsumers(t, 'left', groupId)
  await member.heartbeat('heartbeats as a non-member [UNKNOWN_MEMBER_ID]', { memberEpoch: 1 })
  await member.join('rejoins')
  await describeConsumers(t, 'back', groupId)
  await member.leave('finally leaves')
}

/** Enforcement of `group.consumer.max.size`. */
async function tooMany(t: Session, version: number): Promise<void> {
  const groupId = topicName('many', version)
  const joinFields = { subscribedTopicNames: ['heard'] }
  const members: Member[] = []
  for (const each of ['1', '2', '3', '4']) {
    const member = new Member(t, groupId, `many-${each}`, joinFields, version)
    members.push(member)
    await member.join(each === '4' ? 'joins [GROUP_MAX_SIZE_REACHED]' : 'joins')
  }
  await members[0]!.join('joins again')
  await members[0]!.leave('leaves')
  await members[3]!.join('retries the join [NONE]')
}

async function describe(t: Session, version: number): Promise<void> {
  const groupId = topicName('described', version)
  const member = new Member(t, groupId, 'd', {
    subscribedTopicNames: ['heard', 'unheard'],
    instanceId: 'static d',
    rackId: 'rack d',
  })
  await member.join('joins')
  const request = (label: string, groupIds: string[], includeAuthorizedOperations = false) =>
    t.request(
      label,
      ApiKey.ConsumerGroupDescribe,
      version,
      { groupIds, includeAuthorizedOperations },
      { unordered: true },
    )
  await request('one', [groupId])
  await request('unknown [GROUP_ID_NOT_FOUND]', [UNKNOWN_ID])
  await request('empty [INVALID_GROUP_ID]', [''])
  await request('known and unknown [INVALID_GROUP_ID and GROUP_ID_NOT_FOUND]', [
    UNKNOWN_ID,
    groupId,
    '',
  ])
  await request('twice', [groupId, groupId])
  await request('none', [])
  await request('with authorized operations', [groupId, UNKNOWN_ID], true)
  const expression = new Member(t, `${groupId}-regex`, 'e', {
    subscribedTopicNames: null,
    subscribedTopicRegex: 'hea.d',
  })
  await expression.join('joins')
  const resolved = ({ assignment }: Body) => (assignment?.topicPartitions.length ?? 0) > 0
  await expression.heartbeat(
    'is assigned',
    {
      memberEpoch: JOIN,
      rebalanceTimeoutMs: 1000,
      topicPartitions: [],
      subscribedTopicRegex: 'hea.d',
    },
    { until: resolved },
  )
  await request('with a regex', [`${groupId}-regex`])
}
