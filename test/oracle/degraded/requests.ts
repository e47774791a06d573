import type { ApiName } from '../../../src/protocol/api-keys.ts'
import { heartbeatBody } from '../../support/requests/consumer-requests.ts'
import { batchOf, NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import { joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Body } from '../../support/requests/session.ts'
import { streamsBody } from '../../support/requests/streams-requests.ts'
import { addBody, transactionalBatch } from '../../support/requests/transaction-requests.ts'
import { clusterCases } from '../authorization/cluster-cases.ts'
import { groupCases } from '../authorization/group-cases.ts'
import { nodeCases } from '../authorization/node-cases.ts'
import { securityCases } from '../authorization/security-cases.ts'
import { shareCases } from '../authorization/share-cases.ts'
import { streamsCases } from '../authorization/streams-cases.ts'
import { topicCases } from '../authorization/topic-cases.ts'
import { transactionCases } from '../authorization/transaction-cases.ts'
import { FOREVER_MS } from './cluster.ts'
import {
  type Fixture,
  LONG_SESSION,
  OWNERS,
  offsetsAt,
  produceTo,
  shareState,
  topicOn,
} from './fixture.ts'

/** An API, a version, a label and a body. The last item selects further values to compare. */
export type Request = readonly [ApiName, number, string, object, ((response: Body) => unknown)?]

const timeoutMs = 10_000
const OTHER_TOPIC = [{ name: 'other', partitions: [0] }]
const FIRST_PARTITION = [{ partitionIndex: 0 }]
const firstPartition = ({ topics }: Body): Body | undefined => topics[0]?.partitions[0]
const memberCount = ({ groups }: Body): number => groups[0].members.length
const startOffset = ({ results }: Body): unknown => results[0].partitions[0].startOffset

const commit = (groupId: string, offset: bigint, more: object = {}): object => ({
  groupId,
  memberId: '',
  topics: offsetsAt(offset),
  ...more,
})

function classicMember({ members }: Fixture, owner: string): Body {
  const groupId = `${owner}-classic`
  const { memberId, generationId } = members[groupId]!
  return { groupId, memberId, generationId, generationIdOrMemberEpoch: generationId }
}

/** One write for the transactional id, the groups and the share state of an owner. */
export function writesOf(f: Fixture, owner: string): Request[] {
  const state = { stateEpoch: 1, startOffset: 1, deliveryCompleteCount: 0, stateBatches: [] }
  const second = heartbeatBody(`${owner}-consumers`, 'second', { subscribedTopicNames: ['mine'] })
  return [
    ['AddPartitionsToTxn', 3, owner, addBody(3, f.producers[owner]!, OTHER_TOPIC)],
    ['WriteShareGroupState', 1, owner, shareState(`${owner}-state`, f, state)],
    ['OffsetCommit', 9, owner, commit(owner, 2n)],
    ['OffsetCommit', 9, `${owner}, as a member`, commit('', 2n, classicMember(f, owner))],
    ['ConsumerGroupHeartbeat', 1, `${owner}, a new member`, second],
  ]
}

/** Requests that write no record for the groups of an owner. */
function groupReads(f: Fixture, owner: string): Request[] {
  const offsets = { groupId: owner, topics: [{ name: 'mine', partitionIndexes: [0] }] }
  const offset = (response: Body): unknown => firstPartition(response)?.committedOffset
  const member = classicMember(f, owner)
  const described = (type: string) => ({
    groupIds: [`${owner}-${type}`],
    includeAuthorizedOperations: false,
  })
  const heartbeat = (type: string) => ({
    groupId: `${owner}-${type}`,
    memberId: 'member',
    memberEpoch: f.members[`${owner}-${type}`]!.memberEpoch,
  })
  const shareOffsets = { groups: [{ groupId: `${owner}-shared`, topics: null }] }
  return [
    ['OffsetFetch', 7, owner, offsets, offset],
    ['OffsetFetch', 7, `${owner}, stable`, { ...offsets, requireStable: true }, offset],
    ['DescribeGroups', 6, owner, { groups: [member.groupId] }, memberCount],
    ['ConsumerGroupDescribe', 1, owner, described('consumers'), memberCount],
    ['ShareGroupDescribe', 1, owner, described('shared'), memberCount],
    ['StreamsGroupDescribe', 0, owner, described('streams'), memberCount],
    ['DescribeShareGroupOffsets', 1, owner, shareOffsets],
    ['ReadShareGroupStateSummary', 1, owner, shareState(`${owner}-state`, f), startOffset],
    ['ReadShareGroupState', 0, owner, shareState(`${owner}-state`, f), startOffset],
    ['Heartbeat', 4, owner, member],
    ['SyncGroup', 5, owner, syncBody(member.groupId, member)],
    ['JoinGroup', 9, `${owner}, without a member id`, joinBody(member.groupId, LONG_SESSION)],
    ['ConsumerGroupHeartbeat', 1, owner, heartbeat('consumers')],
    ['ShareGroupHeartbeat', 1, owner, heartbeat('shared')],
  ]
}

/** Requests that write no record for a transactional id. */
function transactionReads(f: Fixture, owner: string): Request[] {
  const producer = f.producers[owner]!
  const added = [{ name: 'mine', partitions: [0] }]
  const batch = transactionalBatch(producer, 0)
  const topicCount = ({ transactionStates }: Body): number => transactionStates[0].topics.length
  const stale = { ...producer, producerEpoch: 7, committed: true }
  return [
    ['DescribeTransactions', 0, owner, { transactionalIds: [owner] }, topicCount],
    ['Produce', 9, `${owner}, verified`, produceTo('mine', batch, { transactionalId: owner })],
    ['AddPartitionsToTxn', 3, `${owner}, already added`, addBody(3, producer, added)],
    ['EndTxn', 3, `${owner}, a wrong epoch`, stale],
  ]
}

export function reads(f: Fixture): Request[] {
  const lists = { stateFilters: [], producerIdFilters: [] }
  const quorum = { topics: [{ topicName: '__cluster_metadata', partitions: FIRST_PARTITION }] }
  const messages = (response: Body) => [
    response.errorMessage,
    firstPartition(response)?.errorMessage,
  ]
  const telemetry = { clientInstanceId: NO_TOPIC_ID, subscriptionId: 0, terminating: false }
  return [
    ...OWNERS.flatMap((owner) => transactionReads(f, owner)),
    ...OWNERS.flatMap((owner) => groupReads(f, owner)),
    ['ListGroups', 5, 'count', {}, ({ groups }) => groups.length],
    ['ListTransactions', 0, 'count', lists, ({ transactionStates }) => transactionStates.length],
    ['DescribeQuorum', 2, 'the metadata log', quorum, messages],
    [
      'DescribeCluster',
      2,
      'controllers',
      { includeClusterAuthorizedOperations: false, endpointType: 2 },
    ],
    ['ApiVersions', 3, 'all', { clientSoftwareName: 'oracle', clientSoftwareVersion: '1' }],
    ['SaslHandshake', 1, 'without SASL', { mechanism: 'PLAIN' }],
    ['SaslAuthenticate', 2, 'without SASL', { authBytes: Buffer.alloc(0) }],
    ['GetTelemetrySubscriptions', 0, 'without a receiver', telemetry],
    [
      'PushTelemetry',
      0,
      'without a receiver',
      { ...telemetry, compressionType: 0, metrics: Buffer.alloc(0) },
    ],
  ]
}

/** Their cases prepare with further requests, or name an address. {@link writes} replaces them. */
const REPLACED: readonly ApiName[] = ['DeleteTopics', 'ShareAcknowledge', 'AddRaftVoter']

/** The requests of the authorization matrix, which cover almost every API and change little. */
export function matrixRequests({ topicIds }: Fixture): Request[] {
  const resources = { mine: topicIds.mine!, other: topicIds.other!, created: new Map() }
  return [
    ...[...topicCases, ...groupCases, ...transactionCases, ...shareCases, ...streamsCases],
    ...[...clusterCases, ...securityCases, ...nodeCases],
  ]
    .filter(({ api }) => !REPLACED.includes(api))
    .map(({ api, version, label, body }) => [
      api,
      version,
      label,
      typeof body === 'function' ? body(undefined as never, resources) : body,
    ])
}

function coordinatorWrites(f: Fixture): Request[] {
  const { adding, offsets, producing, ending } = f.producers
  const batch = transactionalBatch(producing!, 0)
  const init = (transactionalId: string) => ({ transactionalId, transactionTimeoutMs: FOREVER_MS })
  const member = classicMember(f, 'other')
  const share = { groupId: 'other-shared', memberId: 'member', shareSessionEpoch: 0 }
  const topics = [
    { topicId: f.topicIds.mine, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] },
  ]
  const fetch = {
    maxWaitMs: 500,
    minBytes: 1,
    maxRecords: 10,
    batchSize: 10,
    forgottenTopicsData: [],
  }
  const leave = { memberId: 'member', memberEpoch: -1 }
  const initial = { stateEpoch: 1, startOffset: 0 }
  const startOffsets = [{ topicName: 'mine', partitions: [{ partitionIndex: 0, startOffset: 0 }] }]
  return [
    ...writesOf(f, 'other'),
    ['AddOffsetsToTxn', 3, 'another id', { ...adding, groupId: 'other' }],
    ['TxnOffsetCommit', 3, 'another id', { ...offsets, groupId: 'other', topics: offsetsAt(3n) }],
    [
      'Produce',
      12,
      'adds its partition',
      produceTo('other', batch, { transactionalId: 'producing' }),
    ],
    ['EndTxn', 3, 'another id', { ...ending, committed: true }],
    ['InitProducerId', 5, 'a new id', init('new')],
    ['InitProducerId', 5, 'an open transaction', init('fenced')],
    ['EndTxn', 3, 'mine', { ...f.producers.mine, committed: true }],
    ['JoinGroup', 9, 'a new group, without a member id', joinBody('new', LONG_SESSION)],
    ['JoinGroup', 3, 'a new group', joinBody('new-v3', LONG_SESSION)],
    [
      'JoinGroup',
      9,
      'mine, the leader',
      joinBody('mine-classic', { ...LONG_SESSION, memberId: classicMember(f, 'mine').memberId }),
    ],
    ['SyncGroup', 5, 'a new assignment', syncBody('syncing', f.members.syncing!)],
    ['LeaveGroup', 5, 'other', { groupId: member.groupId, members: [member] }],
    ['ShareFetch', 2, 'other', { ...share, ...fetch, topics }],
    [
      'ShareAcknowledge',
      2,
      'without a session',
      { ...share, memberId: 'stranger', shareSessionEpoch: 1, topics },
    ],
    ['ShareGroupHeartbeat', 1, 'leaves', { groupId: 'mine-shared', ...leave }],
    ['StreamsGroupHeartbeat', 0, 'leaves', streamsBody('other-streams', 'member', leave)],
    ['AlterShareGroupOffsets', 0, 'a new group', { groupId: 'new-shared', topics: startOffsets }],
    ['InitializeShareGroupState', 0, 'a new group', shareState('new-state', f, initial)],
    ['DeleteShareGroupState', 0, 'other', shareState('other-state', f)],
    [
      'OffsetDelete',
      0,
      'mine',
      { groupId: 'mine', topics: [{ name: 'mine', partitions: FIRST_PARTITION }] },
    ],
    ['DeleteGroups', 2, 'an empty group', { groupsNames: ['doomed'] }],
  ]
}

export function latestOffset(label: string): Request {
  const topics = [{ name: 'replicated', partitions: [{ partitionIndex: 0, timestamp: -1n }] }]
  return [
    'ListOffsets',
    9,
    label,
    { replicaId: -1, topics },
    (body) => firstPartition(body)?.offset,
  ]
}

function topicConfig(label: string, resourceName: string, name: string, value: string): Request {
  const configs = [{ name, configOperation: 0, value }]
  const resources = [{ resourceType: 2, resourceName, configs }]
  return ['IncrementalAlterConfigs', 1, label, { resources, validateOnly: false }]
}

export const LOWER_MIN_ISR = topicConfig(
  'a lower minimum',
  'replicated',
  'min.insync.replicas',
  '1',
)

function partitionRequests(): Request[] {
  const name = 'replicated'
  const deleted = [{ name, partitions: [{ partitionIndex: 0, offset: 1 }] }]
  return [
    ['Produce', 9, 'two replicas', produceTo(name, batchOf(['b']))],
    latestOffset('two replicas'),
    ['Produce', 9, 'two replicas, acks=1', produceTo(name, batchOf(['c']), { acks: 1 })],
    ['DeleteRecords', 2, 'two replicas', { topics: deleted, timeoutMs: 5000 }],
  ]
}

export const creation = (name: string, brokerIds = [1]): object => ({
  topics: [topicOn(name, brokerIds)],
  timeoutMs: 60_000,
})

export const automaticCreation = (name: string): object => ({
  topics: [{ name: 'mine' }, { name }],
  allowAutoTopicCreation: true,
})

function metadataWrites(): Request[] {
  const grown = [{ name: 'growing', count: 2, assignments: [{ brokerIds: [1] }] }]
  const acl = { resourceType: 2, resourceName: 'a', resourcePatternType: 3, principal: 'User:a' }
  const voter = { clusterId: null, voterId: 98, voterDirectoryId: NO_TOPIC_ID, listeners: [] }
  const controller = { controllerId: 98, incarnationId: NO_TOPIC_ID, zkMigrationReady: false }
  return [
    ['Metadata', 12, 'automatic creation', automaticCreation('automatic')],
    ['CreateTopics', 7, 'on the leader', creation('on-1')],
    ['CreateTopics', 7, 'on the follower', creation('on-2', [2, 1])],
    [
      'CreatePartitions',
      3,
      'a second partition',
      { topics: grown, timeoutMs, validateOnly: false },
    ],
    topicConfig('a topic', 'growing', 'retention.bytes', '1000000'),
    ['DeleteTopics', 5, 'a topic', { topicNames: ['doomed'], timeoutMs }],
    [
      'CreateAcls',
      3,
      'an ACL',
      { creations: [{ ...acl, host: '*', operation: 3, permissionType: 3 }] },
    ],
    ['AddRaftVoter', 1, 'without listeners', { ...voter, timeoutMs }],
    [
      'ControllerRegistration',
      0,
      'an unknown node',
      { ...controller, listeners: [], features: [] },
    ],
  ]
}

export const writes = (f: Fixture): Request[] => [
  ...coordinatorWrites(f),
  ...partitionRequests(),
  ...metadataWrites(),
]

export const DESCRIPTION_MESSAGES = (
  ['ConsumerGroupDescribe', 'ShareGroupDescribe', 'StreamsGroupDescribe'] as const
).map(
  (api): Request => [
    api,
    1,
    'message',
    { groupIds: ['mine'], includeAuthorizedOperations: false },
    ({ groups }) => groups[0].errorMessage,
  ],
)

export const UNREGISTRATION: Request = [
  'UnregisterBroker',
  0,
  'message',
  { brokerId: 2 },
  ({ errorMessage }) => errorMessage,
]
