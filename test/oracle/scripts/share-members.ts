import { ApiKey } from '../../../src/protocol/api-keys.js'
import { heartbeatBody, JOIN, LEAVE } from '../../support/requests/consumer-requests.js'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.js'
import { joinBody } from '../../support/requests/group-requests.js'
import type { Body, RequestOptions, Session } from '../../support/requests/session.js'
import {
  reading,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  streamsBody,
} from '../../support/requests/streams-requests.js'
import type { Script } from '../script.js'
import { createShared, FEW_COORDINATORS, prepareShares } from '../share-requests.js'

const MAX_INT = 2 ** 31 - 1
const UNORDERED: RequestOptions = { unordered: true }
const isAssigned = ({ assignment }: Body): boolean => assignment?.topicPartitions.length > 0

/** Members of share groups that are late, ahead, too many or twice there, and how their groups look. */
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
    for (const topic of ['one', 'two']) await createShared(t, topic)
    await epochs(t)
    await subscriptions(t)
    await racks(t)
    await tooMany(t)
    await leaving(t)
    await otherTypes(t)
    await descriptions(t)
  },
}

/** A member that says what it is told to, and keeps the epoch that it was answered. */
class Member {
  epoch = JOIN

  constructor(
    private readonly t: Session,
    readonly groupId: string,
    readonly memberId = 'a',
  ) {}

  async beat(label: string, more: object = {}, options: RequestOptions = {}): Promise<Body> {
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
    await this.beat('joins', { memberEpoch: JOIN, subscribedTopicNames })
    await this.beat('has partitions', { subscribedTopicNames }, { until: isAssigned })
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
  await a.beat('the previous epoch', { memberEpoch: epoch - 1 })
  await a.beat('the previous epoch, in full', { memberEpoch: epoch - 1, subscribedTopicNames })
  await a.beat('an older epoch', { memberEpoch: epoch - 2 })
  await a.beat('the next epoch', { memberEpoch: epoch + 1 })
  await a.beat('the last epoch', { memberEpoch: MAX_INT })
  await a.beat('epoch -2', { memberEpoch: -2 })
  await a.beat('the lowest epoch', { memberEpoch: -MAX_INT - 1 })
  await a.beat('joins again', { memberEpoch: JOIN, subscribedTopicNames })
  await a.beat('joins again without topics', { memberEpoch: JOIN })
  await a.beat('joins again with another topic', {
    ...{ memberEpoch: JOIN, subscribedTopicNames: ['two'] },
  })
  await a.beat('has it', { subscribedTopicNames: ['two'] }, { until: isAssigned })
  const x = new Member(t, 'epochs', 'x')
  await x.beat('is unknown', { memberEpoch: 1 })
  await x.beat('is unknown, in full', { memberEpoch: a.epoch, subscribedTopicNames })
  await x.beat('is unknown and leaves', { memberEpoch: LEAVE })
  await describe(t, 'after wrong epochs', 'epochs')
}

async function subscriptions(t: Session): Promise<void> {
  const a = new Member(t, 'subscriptions')
  await a.beat('joins for an unknown topic', { subscribedTopicNames: ['nowhere'] })
  await describe(t, 'an unknown topic', 'subscriptions')
  await a.beat('wants a known one, too', { subscribedTopicNames: ['nowhere', 'one'] })
  await a.beat('has it', { subscribedTopicNames: ['nowhere', 'one'] }, { until: isAssigned })
  await a.beat('says the same in another order', { subscribedTopicNames: ['one', 'nowhere'] })
  await a.beat('says one twice', { subscribedTopicNames: ['one', 'one'] })
  await describe(t, 'the same topic twice', 'subscriptions')
  await a.beat('says nothing')
  await a.beat('wants none', { subscribedTopicNames: [] })
  await a.beat('goes on without')
  await describe(t, 'no topic', 'subscriptions')
  await a.beat('wants an impossible one', { subscribedTopicNames: ['', 'a b', '..'] })
  await a.beat('wants one that is to come', { subscribedTopicNames: ['later'] })
  await createTopic(t, 'later')
  await a.beat('has it', { subscribedTopicNames: ['later'] }, { until: isAssigned })
  await describe(t, 'a topic that came later', 'subscriptions')
}

async function racks(t: Session): Promise<void> {
  const a = new Member(t, 'racks')
  const subscribedTopicNames = ['one']
  await a.beat('joins with a rack', { rackId: 'r1', subscribedTopicNames })
  await a.beat('has partitions', { subscribedTopicNames }, { until: isAssigned })
  await describe(t, 'a rack', 'racks')
  await a.beat('moves', { rackId: 'r2' })
  await a.beat('moves to a rack without a name', { rackId: '' })
  await a.beat('moves to a blank rack', { rackId: ' ' })
  await a.beat('joins again without one', { memberEpoch: JOIN, subscribedTopicNames })
  await describe(t, 'another rack', 'racks')
}

async function tooMany(t: Session): Promise<void> {
  const [a, b, c] = ['a', 'b', 'c'].map((each) => new Member(t, 'full', each))
  const subscribedTopicNames = ['one']
  await a!.join('one')
  await b!.beat('joins', { subscribedTopicNames })
  await c!.beat('is one too many', { subscribedTopicNames })
  await c!.beat('is one too many, and has an epoch', { memberEpoch: 1 })
  await c!.beat('is one too many, and leaves', { memberEpoch: LEAVE })
  await a!.beat('joins again', { memberEpoch: JOIN, subscribedTopicNames })
  await b!.beat('leaves', { memberEpoch: LEAVE })
  await c!.beat('takes its place', { subscribedTopicNames })
  await b!.beat('comes too late', { memberEpoch: JOIN, subscribedTopicNames })
  await describe(t, 'a full group', 'full')
}

async function leaving(t: Session): Promise<void> {
  const a = new Member(t, 'left')
  await a.join('one')
  const { epoch } = a
  await a.beat('leaves with topics', { memberEpoch: LEAVE, subscribedTopicNames: ['two'] })
  await a.beat('leaves twice', { memberEpoch: LEAVE })
  await a.beat('goes on after it has left', { memberEpoch: epoch })
  await describe(t, 'a group that was left', 'left')
  await a.beat('comes back', { memberEpoch: JOIN, subscribedTopicNames: ['one'] })
  await a.beat('goes on')
  await describe(t, 'a group with a member again', 'left')
  await a.beat('leaves', { memberEpoch: LEAVE })
  await t.request('left', ApiKey.DeleteGroups, 2, { groupsNames: ['left'] }, UNORDERED)
  await a.beat('leaves what is deleted', { memberEpoch: LEAVE })
  await a.beat('goes on in what is deleted', { memberEpoch: epoch })
  await describe(t, 'a deleted group', 'left')
  await a.beat('begins anew', { memberEpoch: JOIN, subscribedTopicNames: ['one'] })
}

/** Groups of other types, with members: share members neither join, nor stay, nor leave. */
async function otherTypes(t: Session): Promise<void> {
  const [classic, consumer, streams] = ['a classic group', 'a consumer group', 'a streams group']
  await t.requestUnrecorded(ApiKey.JoinGroup, 3, joinBody(classic!))
  const subscribed = heartbeatBody(consumer!, 'a', { subscribedTopicNames: ['one'] })
  await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 1, subscribed)
  const topology = { topology: reading('one') }
  await t.requestUnrecorded(ApiKey.StreamsGroupHeartbeat, 0, streamsBody(streams!, 'a', topology))
  for (const groupId of [classic!, consumer!, streams!]) {
    const a = new Member(t, groupId)
    await a.beat('joins', { subscribedTopicNames: ['one'] })
    await a.beat('goes on', { memberEpoch: 1 })
    await a.beat('leaves', { memberEpoch: LEAVE })
  }
  await describe(t, 'groups of other types', classic!, consumer!, streams!)
}

async function descriptions(t: Session): Promise<void> {
  await describe(t, 'no groups')
  await describe(t, 'the same group twice', 'racks', 'racks')
  await describe(t, 'known and unknown groups', 'racks', 'nothing', '', ' ', 'g'.repeat(300))
  const body = { groupIds: ['racks', 'nothing', ''], includeAuthorizedOperations: true }
  await t.request('what may be done', ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
}
