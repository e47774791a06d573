import { t } from '#tap'
import { encodeToBuffer } from '../../../../../src/protocol/codec/index.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import { ConsumerProtocolAssignment } from '../../../../../src/protocol/schema/consumer-protocol.ts'
import type { GroupMetadataValue } from '../../../../../src/protocol/schema/group-records.ts'
import type { JoinGroupRequest } from '../../../../../src/protocol/schema/join-group.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { settle } from '../../tracked-request.ts'
import {
  CONFIG,
  GROUP,
  type JoinResponse,
  memberOf,
  REBALANCE_MS,
  SESSION_MS,
  subscription,
} from '../group-fixture.ts'
import { assignmentOf, Migration, newMember, partitionsOf, TOPIC } from './migration-fixture.ts'

const {
  COORDINATOR_LOAD_IN_PROGRESS,
  FENCED_INSTANCE_ID,
  GROUP_ID_NOT_FOUND,
  GROUP_MAX_SIZE_REACHED,
  ILLEGAL_GENERATION,
  INCONSISTENT_GROUP_PROTOCOL,
  MEMBER_ID_REQUIRED,
  NONE,
  NOT_ENOUGH_REPLICAS,
  REBALANCE_IN_PROGRESS,
  UNKNOWN_MEMBER_ID,
} = ErrorCode

const errorCodeOf = (response: JoinResponse | undefined) => response?.errorCode

t.test('a classic group is upgraded online when a consumer protocol member joins', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  await groups.commit({ [TOPIC.name]: 7n }, classic)
  const modern = newMember('modern')
  t.match(await groups.consumerHeartbeat(modern), {
    errorCode: NONE,
    memberEpoch: 2,
    assignment: {},
  })
  t.strictSame(modern.partitions, [], 'the classic member still owns all partitions')
  t.match(await groups.describeConsumers(), { groupState: 'Reconciling', groupEpoch: 2 })
  t.match(await groups.describe(), { errorCode: GROUP_ID_NOT_FOUND })

  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
  t.strictSame(
    await groups.rejoin(classic, [0, 1, 2, 3]),
    [0, 1],
    'the other partitions must be revoked',
  )
  t.equal(classic.generationId, 1, 'the epoch is unchanged until revocation')
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
  t.strictSame(await groups.rejoin(classic, [0, 1]), [0, 1])
  t.equal(classic.generationId, 2)
  t.equal(await groups.heartbeat(classic), NONE)
  await groups.consumerHeartbeat(modern)
  t.strictSame(modern.partitions, [2, 3])
  await groups.consumerHeartbeat(modern)
  t.match(await groups.describeConsumers(), { groupState: 'Stable', groupEpoch: 2 })
  t.strictSame(await groups.committed(), { [TOPIC.name]: 7n }, 'offsets stay')
  t.strictSame(await groups.commit({ [TOPIC.name]: 8n }, classic), [NONE])
})

t.test('the group is downgraded when the last consumer protocol member leaves', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  const modern = newMember('modern')
  await groups.consumerHeartbeat(modern)
  await groups.rejoin(classic, [0, 1, 2, 3])
  await groups.rejoin(classic, [0, 1])
  await groups.consumerHeartbeat(modern)
  t.match(await groups.consumerHeartbeat({ ...modern, epoch: -1 }, null), {
    errorCode: NONE,
    memberEpoch: -1,
  })
  t.match(await groups.describe(), { errorCode: NONE, groupState: 'PreparingRebalance' })
  t.match(await groups.describeConsumers(), { errorCode: GROUP_ID_NOT_FOUND })
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
  const joining = groups.join({ memberId: classic.memberId })
  await settle()
  t.match(joining.response, { errorCode: NONE, generationId: 3, leader: classic.memberId })
  t.equal(joining.response!.members.length, 1)
})

t.test('a downgraded group keeps its assignments, also after a reload', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember({
    protocols: [
      { name: 'range', metadata: subscription(TOPIC.name) },
      { name: 'sticky', metadata: subscription(TOPIC.name) },
    ],
  })
  await groups.consumerHeartbeat(newMember('modern'))
  await groups.consumerHeartbeat({ ...newMember('modern'), epoch: -1 }, null)
  const { value } = groups.log.records.at(-1)!
  t.match(value, { protocolType: 'consumer', protocol: 'range', generation: 2 })
  const [stored] = (value as GroupMetadataValue).members
  t.match(stored, { memberId: classic.memberId, sessionTimeout: SESSION_MS })
  t.strictSame(partitionsOf(stored!.assignment), [0, 1], 'the last target assignment')
  const other = groups.join({
    protocols: [{ name: 'sticky', metadata: subscription(TOPIC.name) }],
  })
  await settle()
  t.equal(
    errorCodeOf(other.response),
    MEMBER_ID_REQUIRED,
    'all protocols of the member are retained',
  )
  const restarted = groups.restart()
  await settle()
  t.match(await restarted.describe(), { groupState: 'Stable', protocolData: 'range' })
})

t.test('members with pending classic requests rejoin the upgraded group', async (t) => {
  const groups = new Migration()
  await groups.joinSoleMember()
  const waiting = await groups.joinTwice()
  await settle()
  t.notOk(waiting.isSettled)
  t.match(await groups.consumerHeartbeat(newMember('modern')), { errorCode: NONE })
  await settle()
  t.match(waiting.response, { errorCode: REBALANCE_IN_PROGRESS })
  t.equal((await groups.describeConsumers()).members.length, 3)
})

t.test('an upgrade waits for an assignment that is being written', async (t) => {
  const groups = new Migration()
  const waiting = await groups.joinTwice()
  await settle()
  groups.pacing.advance(10_000)
  await settle()
  groups.log.holdsCommits = true
  const member = memberOf(waiting.response!)
  const assigning = groups.assign(member, assignmentOf(0, 1, 2, 3))
  await settle()
  const tooEarly = groups.consumerHeartbeat(newMember('modern'))
  await settle()
  groups.log.commit()
  t.match(await tooEarly, { errorCode: COORDINATOR_LOAD_IN_PROGRESS })
  t.match(await assigning, { errorCode: NONE })
  groups.log.holdsCommits = false
  t.match(await groups.consumerHeartbeat(newMember('modern')), { errorCode: NONE })
  assertMatch(t, await groups.describeConsumers(), {
    members: [{ assignment: { topicPartitions: [{ partitions: [0, 1, 2, 3] }] } }, {}],
  })
})

t.test('a group with members of both protocols is the same after a reload', async (t) => {
  const before = new Migration()
  const classic = await before.joinSoleMember()
  const modern = newMember('modern')
  await before.consumerHeartbeat(modern)
  const described = await before.describeConsumers()
  before.coordinator.partitions.close()
  const groups = new Migration({}, before.log)
  await settle()
  t.strictSame(await groups.describeConsumers(), described)
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
  await groups.rejoin(classic, [0, 1, 2, 3])
  t.strictSame(await groups.rejoin(classic, [0, 1]), [0, 1])
  await groups.consumerHeartbeat(modern)
  t.strictSame(modern.partitions, [2, 3])
})

t.test('an upgrade that cannot be written changes nothing', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  groups.log.appendError = new KafkaError(NOT_ENOUGH_REPLICAS)
  t.match(await groups.consumerHeartbeat(newMember('modern')), {
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
  })
  groups.log.appendError = undefined
  t.equal(await groups.state(), 'Stable')
  t.equal(await groups.heartbeat(classic), NONE)
})

t.test('groups that cannot be upgraded', async (t) => {
  const upgradeError = async (groups: Migration) => {
    const { errorCode, errorMessage } = await groups.consumerHeartbeat(newMember('modern'))
    t.equal(errorCode, GROUP_ID_NOT_FOUND)
    return errorMessage
  }
  for (const policy of ['disabled', 'DOWNGRADE', 'nonsense']) {
    const groups = new Migration({ consumerGroupMigrationPolicy: policy })
    const classic = await groups.joinSoleMember()
    t.match(await upgradeError(groups), /because online upgrade is disabled\.$/, policy)
    t.equal(await groups.heartbeat(classic), NONE)
  }
  const connect = new Migration()
  await connect.joinSoleMember({ protocolType: 'connect' })
  t.match(
    await upgradeError(connect),
    /because the group does not use the consumer embedded protocol\.$/,
  )
  const malformed = new Migration()
  await malformed.joinSoleMember({}, Buffer.from('share'))
  t.match(await upgradeError(malformed), /because the embedded consumer protocol is malformed\.$/)
  const custom = new Migration()
  const userData = encodeToBuffer(ConsumerProtocolAssignment, 1, {
    assignedPartitions: [],
    userData: Buffer.from('mine'),
  })
  await custom.joinSoleMember({}, Buffer.concat([Buffer.from([0, 1]), userData]))
  t.match(await upgradeError(custom), /because an unsupported custom assignor is in use\./)
  const large = new Migration({ consumer: { ...CONFIG.consumer, maxSize: 1 } })
  await large.joinSoleMember()
  await large.joinTwice()
  t.match(
    await upgradeError(large),
    /because the group size exceeds the consumer group maximum size\.$/,
  )
})

t.test('classic members join a consumer group', async (t) => {
  const groups = new Migration()
  const modern = newMember('modern')
  await groups.consumerHeartbeat(modern)
  const refused = async (more: Partial<JoinGroupRequest>) => {
    const joining = groups.join(more)
    await settle()
    return errorCodeOf(joining.response)
  }
  t.equal(await refused({ protocolType: 'connect' }), INCONSISTENT_GROUP_PROTOCOL)
  t.equal(await refused({ protocols: [] }), INCONSISTENT_GROUP_PROTOCOL)
  t.equal(await refused({}), MEMBER_ID_REQUIRED)
  const odd = [{ name: 'range', metadata: Buffer.from('odd') }]
  t.equal(await refused({ memberId: 'x', protocols: odd }), INCONSISTENT_GROUP_PROTOCOL)
  const first = groups.join({ memberId: 'first' })
  await settle()
  assertMatch(t, first.response, {
    errorCode: NONE,
    memberId: 'first',
    generationId: 3,
    protocolType: 'consumer',
    protocolName: 'range',
    leader: '',
    members: [],
  })
  const sticky = [{ name: 'sticky', metadata: subscription(TOPIC.name) }]
  t.equal(await refused({ memberId: 'other', protocols: sticky }), INCONSISTENT_GROUP_PROTOCOL)
  groups.apiVersion = 3
  t.equal(await refused({}), NONE, 'no member id is required before KIP-394')
})

t.test('classic members are rejected if migration is disabled or the group is full', async (t) => {
  const disabled = new Migration({ consumerGroupMigrationPolicy: 'DISABLED' })
  await disabled.consumerHeartbeat(newMember('modern'))
  const refused = disabled.join()
  await settle()
  t.equal(errorCodeOf(refused.response), INCONSISTENT_GROUP_PROTOCOL)
  const full = new Migration({ consumer: { ...CONFIG.consumer, maxSize: 1 } })
  await full.consumerHeartbeat(newMember('modern'))
  const outside = full.join()
  await settle()
  t.equal(errorCodeOf(outside.response), GROUP_MAX_SIZE_REACHED)
})

t.test('a consumer protocol member cannot use the classic APIs', async (t) => {
  const groups = new Migration()
  const modern = newMember('modern')
  await groups.consumerHeartbeat(modern)
  const asClassic = { memberId: 'modern', groupInstanceId: null, generationId: modern.epoch }
  t.equal(await groups.heartbeat(asClassic), UNKNOWN_MEMBER_ID)
  t.equal(await groups.heartbeat({ ...asClassic, memberId: 'unknown' }), UNKNOWN_MEMBER_ID)
  const sync = groups.sync(asClassic)
  await settle()
  t.equal(sync.response?.errorCode, UNKNOWN_MEMBER_ID)
  t.strictSame(await groups.leave({ memberId: 'unknown' }, { memberId: 'modern' }), [
    UNKNOWN_MEMBER_ID,
    NONE,
  ])
  t.match(await groups.describeConsumers(), { groupState: 'Empty' })
})

t.test('SyncGroup and Heartbeat validate the generation and protocol', async (t) => {
  const groups = new Migration()
  await groups.consumerHeartbeat(newMember('modern'))
  const joining = groups.join({ memberId: 'classic' })
  await settle()
  const member = memberOf(joining.response!)
  const stale = { ...member, generationId: member.generationId - 1 }
  t.equal(await groups.heartbeat(stale), ILLEGAL_GENERATION)
  const request = async (protocolType: string | null, protocolName: string | null, of = member) => {
    const { errorCode } = await groups.coordinator.syncGroup(groups.context, {
      groupId: GROUP,
      ...of,
      protocolType,
      protocolName,
      assignments: [],
    })
    return errorCode
  }
  t.equal(await request('consumer', 'range', stale), ILLEGAL_GENERATION)
  t.equal(await request('connect', 'range'), INCONSISTENT_GROUP_PROTOCOL)
  t.equal(await request('consumer', 'sticky'), INCONSISTENT_GROUP_PROTOCOL)
  t.equal(await request('consumer', 'range'), NONE)
  await groups.consumerHeartbeat(newMember('another'))
  t.equal(await request('consumer', 'range'), REBALANCE_IN_PROGRESS)
})

t.test('a static member switches protocol and back', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember({ groupInstanceId: 'static' })
  const modern = newMember('modern', 'static')
  t.match(await groups.consumerHeartbeat(modern), { errorCode: NONE, memberEpoch: 1 })
  t.strictSame(modern.partitions, [0, 1, 2, 3], 'the member keeps its partitions')
  t.equal(await groups.heartbeat(classic), FENCED_INSTANCE_ID)
  const { members } = await groups.describeConsumers()
  assertMatch(t, members, [{ memberId: 'modern', instanceId: 'static' }])

  const rejoined = groups.join({ groupInstanceId: 'static' })
  await settle()
  t.match(rejoined.response, { errorCode: NONE, protocolName: 'range' })
  const again = memberOf(rejoined.response!, 'static')
  t.match(await groups.describe(), { errorCode: NONE, groupState: 'Stable' })
  t.equal(await groups.heartbeat(again), NONE)
  const sync = groups.sync(again)
  await settle()
  t.strictSame(partitionsOf(sync.response?.assignment as Buffer), [0, 1, 2, 3])
})

t.test('the group stays a consumer group if downgrades are disabled', async (t) => {
  const groups = new Migration({ consumerGroupMigrationPolicy: 'upgrade' })
  const classic = await groups.joinSoleMember()
  await groups.consumerHeartbeat(newMember('modern'))
  await groups.consumerHeartbeat({ ...newMember('modern'), epoch: -1 }, null)
  t.match(await groups.describeConsumers(), { groupState: 'Assigning', groupEpoch: 3 })
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
})

t.test('a classic member that does not rejoin in time is fenced', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  const modern = newMember('modern')
  await groups.consumerHeartbeat(modern)
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS)
  groups.pacing.advance(REBALANCE_MS - 1)
  await settle()
  t.equal(await groups.heartbeat(classic), REBALANCE_IN_PROGRESS, 'the timeout has not yet expired')
  groups.pacing.advance(1)
  await settle()
  t.equal(await groups.heartbeat(classic), UNKNOWN_MEMBER_ID)
  t.equal((await groups.describeConsumers()).members.length, 1)
})

t.test('a classic member that does not sync in time is fenced', async (t) => {
  const groups = new Migration()
  await groups.consumerHeartbeat(newMember('modern'))
  const joining = groups.join({ memberId: 'classic' })
  await settle()
  groups.pacing.advance(REBALANCE_MS)
  await settle()
  t.equal(await groups.heartbeat(memberOf(joining.response!)), UNKNOWN_MEMBER_ID)
})

t.test('a classic member uses its own session timeout', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  await groups.consumerHeartbeat(newMember('modern'))
  groups.logical.advance(SESSION_MS)
  await settle()
  t.equal(await groups.heartbeat(classic), UNKNOWN_MEMBER_ID)
  assertMatch(t, await groups.describeConsumers(), { members: [{ memberId: 'modern' }] })
})

t.test('the session of the last consumer protocol member expires', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember({ sessionTimeoutMs: 600_000 })
  await groups.consumerHeartbeat(newMember('modern'))
  groups.logical.advance(45_000)
  await settle()
  t.equal(await groups.state(), 'PreparingRebalance')
  t.equal(await groups.heartbeat(classic), ILLEGAL_GENERATION, 'the generation is the group epoch')
})

t.test('empty groups change type immediately', async (t) => {
  const groups = new Migration()
  const classic = await groups.joinSoleMember()
  await groups.commit({ [TOPIC.name]: 3n }, classic)
  await groups.leave(classic)
  const modern = newMember('modern')
  await groups.consumerHeartbeat(modern)
  t.strictSame(modern.partitions, [0, 1, 2, 3])
  await groups.consumerHeartbeat({ ...modern, epoch: -1 }, null)
  await groups.joinSoleMember()
  t.equal(await groups.state(), 'Stable')
  t.strictSame(await groups.committed(), { [TOPIC.name]: 3n })
})
