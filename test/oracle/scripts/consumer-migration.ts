import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  classicAssignment,
  describeConsumers,
  heartbeatBody,
  IMMEDIATE_ASSIGNMENT,
  Member,
  type OwnedPartitions,
} from '../../support/requests/consumer-requests.ts'
import { prepareEveryGroup, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import { joinBody, PROTOCOL_METADATA, syncBody } from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { ClassicMember } from '../support/classic-member.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'
import { createTopicsInOrder } from '../support/topic-order.ts'

/** Online migration of groups from the classic protocol to the consumer protocol and back. */
export const consumerMigration: Script = {
  name: 'consumer-migration',
  config: IMMEDIATE_ASSIGNMENT,
  async run(t) {
    await prepareEveryGroup(t)
    await createTopicsInOrder(t, { a: 4, b: 2 })
    for (const version of versionsOf(ApiKey.JoinGroup)) await upgrade(t, version)
    await emptyGroups(t)
    await rejectedUpgrades(t)
    await downgrade(t)
    for (const leavesFirst of [true, false]) await staticDowngrade(t, leavesFirst)
    await staticUpgrade(t)
    for (const version of versionsOf(ApiKey.JoinGroup)) await classicJoins(t, version)
    for (const version of [0, 4, 9]) await customAssignor(t, version)
    for (const version of [0, 4, 9]) await reusedMemberIds(t, version)
    for (const version of [0, 4, 9]) await classicRequests(t, version)
  },
}

const A = { subscribedTopicNames: ['a'] }

const all: readonly OwnedPartitions[] = [{ topic: 'a', partitions: [0, 1, 2, 3] }]
const half: readonly OwnedPartitions[] = [{ topic: 'a', partitions: [0, 1] }]

function describeClassic(t: Session, label: string, groupId: string): Promise<Body> {
  const body = { groups: [groupId] }
  return t.request(label, ApiKey.DescribeGroups, 6, body, { unordered: true })
}

/** Creates a stable classic group whose only member owns all partitions. */
async function createClassicGroup(
  t: Session,
  groupId: string,
  version: number,
  more: object = {},
): Promise<ClassicMember> {
  const classic = new ClassicMember(t, groupId, 'classic', version, more)
  await classic.join('joins')
  const { memberId } = classic
  await classic.sync('syncs', [{ memberId, assignment: classicAssignment(all) }])
  classic.owned = all
  return classic
}

/** A consumer-protocol member joins a classic group, which becomes a consumer group. */
async function upgrade(t: Session, version: number): Promise<void> {
  const groupId = topicName('upgrade', version)
  const classic = await createClassicGroup(t, groupId, version)
  await classic.commit('commits')
  const consumer = new Member(t, groupId, 'newer', A)
  await consumer.join('joins')
  await describeConsumers(t, 'upgraded', groupId)
  await describeClassic(t, 'upgraded [GROUP_ID_NOT_FOUND]', groupId)
  await classic.commit('commits meanwhile')
  await consumer.acknowledge('waits')
  await classic.heartbeat('is notified of the rebalance [REBALANCE_IN_PROGRESS]')
  await describeConsumers(t, 'notified', groupId)
  classic.owned = half
  await classic.join('revokes half')
  await classic.heartbeat('has not synced')
  await classic.sync('syncs')
  await classic.heartbeat('heartbeats')
  await consumer.acknowledge('gets the other half')
  await consumer.acknowledge('acknowledges the assignment')
  await describeConsumers(t, 'both', groupId)
  await classic.join('rejoins unchanged')
  await classic.sync('syncs again')
  await classic.sync('syncs with another generation [ILLEGAL_GENERATION]', [], { generationId: 77 })
  await classic.heartbeat('with another generation [ILLEGAL_GENERATION]', { generationId: 77 })
  await classic.commit('commits')
  await classic.commit('commits with another generation [ILLEGAL_GENERATION]', 77)
  await classic.leave('leaves')
  await consumer.acknowledge('gets all partitions')
  await describeConsumers(t, 'only the consumer-protocol member', groupId)
  await consumer.leave('leaves')
  await describeConsumers(t, 'no members', groupId)
}

/** An empty group changes its type immediately, and retains its offsets. */
async function emptyGroups(t: Session): Promise<void> {
  const classic = await createClassicGroup(t, 'empty-classic', 9)
  await classic.commit('commits')
  await classic.leave('leaves')
  const consumer = new Member(t, 'empty-classic', 'newer', A)
  await consumer.join('joins an empty classic group')
  const fetch = (groupId: string) => ({ groups: [{ groupId, topics: null }] })
  await t.request('retained', ApiKey.OffsetFetch, 8, fetch('empty-classic'))
  await describeConsumers(t, 'was classic', 'empty-classic')
  await consumer.leave('leaves')
  const back = new ClassicMember(t, 'empty-classic', 'classic', 9)
  await back.join('joins an empty consumer group')
  await describeClassic(t, 'is classic again', 'empty-classic')
  await describeConsumers(t, 'is classic again [GROUP_ID_NOT_FOUND]', 'empty-classic')
  await t.request('offsets still retained', ApiKey.OffsetFetch, 8, fetch('empty-classic'))
}

async function rejectedUpgrades(t: Session): Promise<void> {
  // Use another topic, because a shared one would be assigned by the classic member's random id.
  const more = { subscribedTopicNames: ['b'] }
  const request = (label: string, groupId: string) =>
    t.request(label, ApiKey.ConsumerGroupHeartbeat, 1, heartbeatBody(groupId, 'newer', more))
  const connect = { protocolType: 'connect', protocols: [{ name: 'x', metadata: Buffer.alloc(3) }] }
  await t.request('connect', ApiKey.JoinGroup, 3, joinBody('connect', connect))
  await request('joining a Connect group [GROUP_ID_NOT_FOUND]', 'connect')
  const odd = { protocols: [{ name: 'range', metadata: Buffer.alloc(3) }] }
  await t.request('odd', ApiKey.JoinGroup, 3, joinBody('odd', odd))
  await request('joining a group with malformed subscriptions [GROUP_ID_NOT_FOUND]', 'odd')
  const custom = { protocols: [{ name: 'range', metadata: userData() }] }
  const joined = await t.request('custom', ApiKey.JoinGroup, 3, joinBody('custom', custom))
  await t.request('custom', ApiKey.SyncGroup, 3, syncBody('custom', joined))
  await request('joining a group with user data in a subscription [NONE]', 'custom')
  const owner = new ClassicMember(t, 'custom-assignment', 'classic', 9)
  await owner.join('joins')
  const assignment = classicAssignment(all, Buffer.from('user data'))
  await owner.sync('syncs', [{ memberId: owner.memberId, assignment }])
  await request(
    'joining a group with user data in an assignment [GROUP_ID_NOT_FOUND]',
    owner.groupId,
  )
  const waiting = new ClassicMember(t, 'completing', 'classic', 9)
  await waiting.join('joins')
  await request('joining a group in CompletingRebalance', 'completing')
  await waiting.heartbeat('is notified [REBALANCE_IN_PROGRESS]')
  await t.request('leave [GROUP_ID_NOT_FOUND]', ApiKey.ConsumerGroupHeartbeat, 1, {
    ...heartbeatBody('odd', 'newer'),
    memberEpoch: -1,
  })
  const heartbeat = { ...heartbeatBody('odd', 'newer'), memberEpoch: 4 }
  await t.request('beat [GROUP_ID_NOT_FOUND]', ApiKey.ConsumerGroupHeartbeat, 1, heartbeat)
}

/** Builds a subscription with assignor-specific user data. */
function userData(): Buffer {
  const bytes = Buffer.from(PROTOCOL_METADATA)
  return Buffer.concat([
    bytes.subarray(0, 9),
    Buffer.from('00000002abcd', 'hex'),
    Buffer.from('00000000', 'hex'),
  ])
}

/** The last consumer-protocol member leaves a mixed group, which becomes a classic group again. */
async function downgrade(t: Session): Promise<void> {
  for (const version of [5, 9]) {
    const groupId = topicName('downgrade', version)
    const consumer = new Member(t, groupId, 'newer', A)
    await consumer.join('joins')
    await consumer.acknowledge('owns all partitions')
    const classic = new ClassicMember(t, groupId, 'classic', version)
    await classic.join('joins')
    await describeConsumers(t, 'mixed', groupId)
    await classic.sync('syncs')
    await consumer.acknowledge('revokes half')
    await consumer.acknowledge('has half')
    await classic.heartbeat('is notified of the rebalance [REBALANCE_IN_PROGRESS]')
    await classic.join('joins again')
    await classic.sync('syncs again')
    classic.owned = [{ topic: 'a', partitions: [2, 3] }]
    await classic.heartbeat('heartbeats')
    await describeConsumers(t, 'still mixed', groupId)
    await consumer.leave('leaves')
    await describeClassic(t, 'downgraded', groupId)
    await describeConsumers(t, 'downgraded [GROUP_ID_NOT_FOUND]', groupId)
    await classic.heartbeat('is notified [REBALANCE_IN_PROGRESS]')
    await classic.commit('commits')
    await classic.join('leads')
    const { memberId } = classic
    await classic.sync('syncs', [{ memberId, assignment: classicAssignment(all) }])
    await classic.heartbeat('is classic')
    await consumer.heartbeat('heartbeats again [GROUP_ID_NOT_FOUND]')
    await classic.leave('leaves')
  }
}

/** Like {@link downgrade}, but a static classic member replaces the consumer-protocol member. */
async function staticDowngrade(t: Session, leavesFirst: boolean): Promise<void> {
  const groupId = leavesFirst ? 'static-downgrade' : 'static-takeover'
  const consumer = new Member(t, groupId, 'newer', { ...A, instanceId: 'i' })
  await consumer.join('joins')
  await consumer.acknowledge('owns all partitions')
  const classic = new ClassicMember(t, groupId, 'classic', 9, { groupInstanceId: 'i' })
  if (leavesFirst) await consumer.leave('leaves temporarily [NONE]', -2)
  await classic.join('replaces the static member')
  await describeClassic(t, 'replaced', groupId)
  await describeConsumers(t, 'replaced', groupId)
  const { memberId } = classic
  await classic.sync('syncs', [{ memberId, assignment: classicAssignment(all) }])
  await classic.heartbeat('heartbeats')
  await consumer.heartbeat('was replaced [GROUP_ID_NOT_FOUND]')
  await describeClassic(t, 'classic', groupId)
}

/** A consumer-protocol member replaces a static classic member. */
async function staticUpgrade(t: Session): Promise<void> {
  const groupId = 'static-upgrade'
  const classic = await createClassicGroup(t, groupId, 9, { groupInstanceId: 'i' })
  const consumer = new Member(t, groupId, 'newer', { ...A, instanceId: 'i' })
  await consumer.join('joins as the same instance')
  await describeConsumers(t, 'replaced', groupId)
  await describeClassic(t, 'replaced', groupId)
  await consumer.acknowledge('owns all partitions')
  await classic.heartbeat('was replaced [FENCED_INSTANCE_ID]')
  await classic.join('was replaced, and joins [FENCED_INSTANCE_ID]')
  await classic.sync('was replaced, and syncs [FENCED_INSTANCE_ID]')
  await classic.commit('was replaced, and commits [UNKNOWN_MEMBER_ID]')
  await classic.leave('was replaced, and leaves [FENCED_INSTANCE_ID]')
  await describeConsumers(t, 'final state', groupId)
}

/** Valid and invalid joins of classic members to a consumer group. */
async function classicJoins(t: Session, version: number): Promise<void> {
  const groupId = topicName('joins', version)
  const consumer = new Member(t, groupId, 'newer', A)
  await consumer.join('joins')
  await consumer.acknowledge('owns all partitions')
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.JoinGroup, version, joinBody(groupId, more), { unordered: true })
  await request('another protocol type [INCONSISTENT_GROUP_PROTOCOL]', { protocolType: 'connect' })
  await request('a malformed subscription [INCONSISTENT_GROUP_PROTOCOL]', {
    memberId: UNKNOWN_ID,
    protocols: [{ name: 'range', metadata: Buffer.alloc(3) }],
  })
  await request('no protocol [INCONSISTENT_GROUP_PROTOCOL]', { protocols: [] })
  await request('no type [INCONSISTENT_GROUP_PROTOCOL]', { protocolType: '' })
  await request('too short a session timeout [INVALID_SESSION_TIMEOUT]', { sessionTimeoutMs: 1 })
  const classic = new ClassicMember(t, groupId, 'classic', version, {}, ['a', 'b', 'unknown'])
  await classic.join('joins')
  await classic.sync('syncs immediately')
  await classic.heartbeat('heartbeats immediately')
  await describeConsumers(t, 'joined', groupId)
  await consumer.acknowledge('receives a revocation')
  await consumer.acknowledge('acknowledges the revocation')
  await classic.heartbeat('is notified [REBALANCE_IN_PROGRESS]')
  await classic.join('joins again')
  await classic.sync('syncs')
  await classic.leave('leaves')
  await consumer.acknowledge('heartbeats')
  await describeConsumers(t, 'left', groupId)
}

/** A classic member with a custom assignor and user data. */
async function customAssignor(t: Session, version: number): Promise<void> {
  const groupId = topicName('own', version)
  const consumer = new Member(t, groupId, 'newer', A)
  await consumer.join('joins')
  const own = { protocols: [{ name: 'own', metadata: userData() }] }
  const classic = new ClassicMember(t, groupId, 'classic', version, own)
  await classic.join('joins with a custom assignor')
  await consumer.acknowledge('receives a revocation')
  await consumer.acknowledge('acknowledges the revocation')
  await classic.sync('syncs')
  await classic.heartbeat('is notified [REBALANCE_IN_PROGRESS]')
  await classic.join('joins again')
  await classic.sync('syncs again')
  const other = new ClassicMember(t, groupId, 'other', version)
  await other.join('joins with another protocol [INCONSISTENT_GROUP_PROTOCOL]')
  await describeConsumers(t, 'with a custom assignor', groupId)
  await consumer.leave('leaves')
  await describeClassic(t, 'left', groupId)
}

/** Classic joins with an unknown member id, and with the id of a consumer-protocol member. */
async function reusedMemberIds(t: Session, version: number): Promise<void> {
  const groupId = topicName('takes-over', version)
  const consumer = new Member(t, groupId, 'newer', A)
  await consumer.join('joins')
  await consumer.acknowledge('owns all partitions')
  const classic = new ClassicMember(t, groupId, 'classic', version)
  await classic.join('joins with an unknown id', { memberId: UNKNOWN_ID })
  await describeConsumers(t, 'after the join with an unknown id', groupId)
  await classic.join('joins with the id of the other member', { memberId: 'newer' })
  await describeClassic(t, 'taken over', groupId)
  await describeConsumers(t, 'taken over', groupId)
  await consumer.heartbeat('heartbeats [FENCED_MEMBER_EPOCH]')
  await consumer.join('joins again')
  await describeConsumers(t, 'taken back', groupId)
}

/** Classic-protocol requests on behalf of a consumer-protocol member. */
async function classicRequests(t: Session, version: number): Promise<void> {
  const groupId = topicName('asked', version)
  const consumer = new Member(t, groupId, 'newer', { ...A, instanceId: 'i' })
  await consumer.join('joins')
  await consumer.acknowledge('owns all partitions')
  const { memberId, memberEpoch: generationId } = consumer
  const identity = { groupId, memberId, generationId }
  for (const [label, more] of [
    ['a consumer-protocol member [UNKNOWN_MEMBER_ID]', {}],
    ['an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID }],
    ['another generation [UNKNOWN_MEMBER_ID]', { generationId: 77 }],
  ] as const) {
    await t.request(label, ApiKey.Heartbeat, Math.min(version, 4), { ...identity, ...more })
    const sync = syncBody(groupId, { ...identity, ...more })
    await t.request(label, ApiKey.SyncGroup, Math.min(version, 5), sync)
  }
  if (version >= 4) {
    const instance = { groupInstanceId: 'i' }
    await t.request('an instance [UNKNOWN_MEMBER_ID]', ApiKey.Heartbeat, 4, {
      ...identity,
      ...instance,
    })
    await t.request(
      'an instance [UNKNOWN_MEMBER_ID]',
      ApiKey.SyncGroup,
      5,
      syncBody(groupId, identity, instance),
    )
    await t.request('unknown members leave [UNKNOWN_MEMBER_ID]', ApiKey.LeaveGroup, 5, {
      groupId,
      members: [{ memberId: UNKNOWN_ID }, { memberId: '', groupInstanceId: 'j' }],
    })
    await t.request(
      'the instance leaves with a wrong member id [FENCED_INSTANCE_ID]',
      ApiKey.LeaveGroup,
      5,
      {
        groupId,
        members: [{ memberId: 'other', groupInstanceId: 'i' }],
      },
    )
    const members = [{ memberId: '', groupInstanceId: 'i', reason: 'removed' }]
    await t.request('the instance leaves', ApiKey.LeaveGroup, 5, { groupId, members })
  } else {
    await t.request('an unknown member leaves [UNKNOWN_MEMBER_ID]', ApiKey.LeaveGroup, 0, {
      groupId,
      memberId: UNKNOWN_ID,
    })
    await t.request('the member leaves', ApiKey.LeaveGroup, 0, { groupId, memberId })
  }
  await describeConsumers(t, 'left', groupId)
  await consumer.heartbeat('was removed [UNKNOWN_MEMBER_ID]')
  if (version < 4) return
  await consumer.join('joins again')
  const join = joinBody(groupId, { memberId, groupInstanceId: 'i' })
  await t.request('an instance', ApiKey.JoinGroup, 9, join)
  await describeClassic(t, 'downgraded by the join [NONE]', groupId)
}
