import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { heartbeatBody, JOIN, LEAVE } from '../../support/requests/consumer-requests.ts'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  STREAMS_IMMEDIATE_ASSIGNMENT,
  statelessTopology,
  streamsBody,
} from '../../support/requests/streams-requests.ts'
import type { Script } from '../support/script.ts'
import { createShareTopic, FEW_COORDINATORS, prepareShares } from '../support/share-requests.ts'

const MAX_INT = 2 ** 31 - 1
const UNORDERED: RequestOptions = { unordered: true }
const isAssigned = ({ assignment }: Body): boolean => assignment?.topicPartitions.length > 0

/** Share group membership: epochs, subscriptions, racks, the size limit and descriptions. */
export const shareMembers: Script = {
  name: 'share-members',
  config: {
    'group.share.assignment.interval.ms': '0',
    'group.share.max.size': '2',
    ...FEW_COORDINATORS,
    ...STREAMS_IMMEDIATE_ASSIGNMENT,
  },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareShares(t)
    for (const topic of ['one', 'two']) await createShareTopic(t, topic)
    await epochs(t)
    await subscriptions(t)
    await racks(t)
    await tooMany(t)
    await leaving(t)
    await otherTypes(t)
    await descriptions(t)
  },
}

/** A share group member that tracks the epoch of its last successful heartbeat. */
class Member {
  epoch = JOIN
  private readonly t: Session
  readonly groupId: string
  readonly memberId

  constructor(t: Session, groupId: string, memberId = 'a') {
    this.t = t
    this.groupId = groupId
    this.memberId = memberId
  }

  async heartbeat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
    const { groupId, memberId, epoch: memberEpoch } = this
    const body = { groupId, memberId, memberEpoch, rackId: null, subscribedTopicNames: null }
    const response = await this.t.request(
      `${groupId}, ${memberId}: ${label}`,
      ApiKey.ShareGroupHeartbeat,
      1,
      { ...body, ...more },
      { ...UNORDERED, ...options },
    )
    if (response.errorCode === 0) this.epoch = response.memberEpoch
    return response
  }

  /** Joins, and waits until it has partitions. */
  async join(...subscribedTopicNames: string[]): Promise<void> {
    await this.heartbeat('joins', { memberEpoch: JOIN, subscribedTopicNames })
    await this.heartbeat('has partitions', { subscribedTopicNames }, { until: isAssigned })
  }
}

function describe(t: Session, label: string, ...groupIds: string[]): Promise<Body> {
  const body = { groupIds, includeAuthorizedOperations: false }
  return t.request(label, ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
}

async function epochs(t: Session): Promise<void> {
  const a = new Member(t, 'epochs')
  await a.join('one')
  const { epoch } = a
  const subscribedTopicNames = ['one']
  await a.heartbeat('the previous epoch', { memberEpoch: epoch - 1 })
  await a.heartbeat('the previous epoch in a full heartbeat', {
    memberEpoch: epoch - 1,
    subscribedTopicNames,
  })
  await a.heartbeat('an older epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: epoch - 2 })
  await a.heartbeat('the next epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: epoch + 1 })
  await a.heartbeat('the maximum epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: MAX_INT })
  await a.heartbeat('epoch -2 [INVALID_REQUEST]', { memberEpoch: -2 })
  await a.heartbeat('the lowest epoch [INVALID_REQUEST]', { memberEpoch: -MAX_INT - 1 })
  await a.heartbeat('joins again', { memberEpoch: JOIN, subscribedTopicNames })
  await a.heartbeat('joins again without topics [INVALID_REQUEST]', { memberEpoch: JOIN })
  await a.heartbeat('joins again with another topic', {
    memberEpoch: JOIN,
    subscribedTopicNames: ['two'],
  })
  await a.heartbeat(
    'is assigned the topic',
    { subscribedTopicNames: ['two'] },
    { until: isAssigned },
  )
  const x = new Member(t, 'epochs', 'x')
  await x.heartbeat('is unknown [UNKNOWN_MEMBER_ID]', { memberEpoch: 1 })
  await x.heartbeat('is unknown and sends a full heartbeat [UNKNOWN_MEMBER_ID]', {
    memberEpoch: a.epoch,
    subscribedTopicNames,
  })
  await x.heartbeat('is unknown and leaves [UNKNOWN_MEMBER_ID]', { memberEpoch: LEAVE })
  await describe(t, 'after wrong epochs', 'epochs')
}

async function subscriptions(t: Session): Promise<void> {
  const a = new Member(t, 'subscriptions')
  await a.heartbeat('joins for an unknown topic', { subscribedTopicNames: ['nowhere'] })
  await describe(t, 'an unknown topic', 'subscriptions')
  await a.heartbeat('adds a known topic', { subscribedTopicNames: ['nowhere', 'one'] })
  await a.heartbeat(
    'is assigned the topic',
    { subscribedTopicNames: ['nowhere', 'one'] },
    { until: isAssigned },
  )
  await a.heartbeat('reorders its subscription', { subscribedTopicNames: ['one', 'nowhere'] })
  await a.heartbeat('lists a topic twice', { subscribedTopicNames: ['one', 'one'] })
  await describe(t, 'the same topic twice', 'subscriptions')
  await a.heartbeat('sends an empty request')
  await a.heartbeat('unsubscribes', { subscribedTopicNames: [] })
  await a.heartbeat('heartbeats without a subscription')
  await describe(t, 'no topic', 'subscriptions')
  await a.heartbeat('subscribes to invalid names', { subscribedTopicNames: ['', 'a b', '..'] })
  await a.heartbeat('subscribes before the topic exists', { subscribedTopicNames: ['later'] })
  await createTopic(t, 'later')
  await a.heartbeat(
    'is assigned the topic',
    { subscribedTopicNames: ['later'] },
    { until: isAssigned },
  )
  await describe(t, 'a topic created later', 'subscriptions')
}

async function racks(t: Session): Promise<void> {
  const a = new Member(t, 'racks')
  const subscribedTopicNames = ['one']
  await a.heartbeat('joins with a rack', { rackId: 'r1', subscribedTopicNames })
  await a.heartbeat('has partitions', { subscribedTopicNames }, { until: isAssigned })
  await describe(t, 'a rack', 'racks')
  await a.heartbeat('moves', { rackId: 'r2' })
  await a.heartbeat('moves to a rack without a name [INVALID_REQUEST]', { rackId: '' })
  await a.heartbeat('moves to a blank rack [INVALID_REQUEST]', { rackId: ' ' })
  await a.heartbeat('rejoins without a rack', { memberEpoch: JOIN, subscribedTopicNames })
  await describe(t, 'another rack', 'racks')
}

async function tooMany(t: Session): Promise<void> {
  const [a, b, c] = ['a', 'b', 'c'].map((each) => new Member(t, 'full', each))
  const subscribedTopicNames = ['one']
  await a!.join('one')
  await b!.heartbeat('joins', { subscribedTopicNames })
  await c!.heartbeat('exceeds the group size [GROUP_MAX_SIZE_REACHED]', { subscribedTopicNames })
  await c!.heartbeat('exceeds the group size, with an epoch [GROUP_MAX_SIZE_REACHED]', {
    memberEpoch: 1,
  })
  await c!.heartbeat('exceeds the group size, and leaves [UNKNOWN_MEMBER_ID]', {
    memberEpoch: LEAVE,
  })
  await a!.heartbeat('joins again', { memberEpoch: JOIN, subscribedTopicNames })
  await b!.heartbeat('leaves', { memberEpoch: LEAVE })
  await c!.heartbeat('takes the free slot', { subscribedTopicNames })
  await b!.heartbeat('rejoins the full group [GROUP_MAX_SIZE_REACHED]', {
    memberEpoch: JOIN,
    subscribedTopicNames,
  })
  await describe(t, 'a full group', 'full')
}

async function leaving(t: Session): Promise<void> {
  const a = new Member(t, 'left')
  await a.join('one')
  const { epoch } = a
  await a.heartbeat('leaves with topics', { memberEpoch: LEAVE, subscribedTopicNames: ['two'] })
  await a.heartbeat('leaves twice [UNKNOWN_MEMBER_ID]', { memberEpoch: LEAVE })
  await a.heartbeat('heartbeats after leaving [UNKNOWN_MEMBER_ID]', { memberEpoch: epoch })
  await describe(t, 'after the member left', 'left')
  await a.heartbeat('rejoins', { memberEpoch: JOIN, subscribedTopicNames: ['one'] })
  await a.heartbeat('heartbeats')
  await describe(t, 'a group with a member again', 'left')
  await a.heartbeat('leaves', { memberEpoch: LEAVE })
  await t.request('left', ApiKey.DeleteGroups, 2, { groupsNames: ['left'] }, UNORDERED)
  await a.heartbeat('leaves the deleted group [GROUP_ID_NOT_FOUND]', { memberEpoch: LEAVE })
  await a.heartbeat('heartbeats to the deleted group [GROUP_ID_NOT_FOUND]', { memberEpoch: epoch })
  await describe(t, 'a deleted group [GROUP_ID_NOT_FOUND]', 'left')
  await a.heartbeat('starts again', { memberEpoch: JOIN, subscribedTopicNames: ['one'] })
}

/** Share group heartbeats to non-empty groups of other types are rejected. */
async function otherTypes(t: Session): Promise<void> {
  const [classic, consumer, streams] = ['a classic group', 'a consumer group', 'a streams group']
  await t.requestUnrecorded(ApiKey.JoinGroup, 3, joinBody(classic!))
  const subscribed = heartbeatBody(consumer!, 'a', { subscribedTopicNames: ['one'] })
  await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 1, subscribed)
  const topology = { topology: statelessTopology('one') }
  await t.requestUnrecorded(ApiKey.StreamsGroupHeartbeat, 0, streamsBody(streams!, 'a', topology))
  for (const groupId of [classic!, consumer!, streams!]) {
    const a = new Member(t, groupId)
    await a.heartbeat('joins [GROUP_ID_NOT_FOUND]', { subscribedTopicNames: ['one'] })
    await a.heartbeat('heartbeats [GROUP_ID_NOT_FOUND]', { memberEpoch: 1 })
    await a.heartbeat('leaves [GROUP_ID_NOT_FOUND]', { memberEpoch: LEAVE })
  }
  await describe(t, 'groups of other types [GROUP_ID_NOT_FOUND]', classic!, consumer!, streams!)
}

async function descriptions(t: Session): Promise<void> {
  await describe(t, 'no groups')
  await describe(t, 'the same group twice', 'racks', 'racks')
  await describe(
    t,
    'known and unknown groups [INVALID_GROUP_ID and GROUP_ID_NOT_FOUND]',
    'racks',
    'nothing',
    '',
    ' ',
    'g'.repeat(300),
  )
  const body = { groupIds: ['racks', 'nothing', ''], includeAuthorizedOperations: true }
  await t.request('authorized operations', ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
}
