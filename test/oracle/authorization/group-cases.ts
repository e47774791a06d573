import { heartbeatBody } from '../../support/requests/consumer-requests.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { AuthorizationCase } from './case.ts'
import { NAMES } from './topic-cases.ts'

const GROUPS = ['mine', 'other']
/** An unknown member id, so that an authorized request changes nothing. */
const memberId = 'stranger'

const commit = { groupId: 'mine', generationIdOrMemberEpoch: -1, memberId: '' }
const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
const partitionIndexes = [0]

/** Requests for committed offsets. */
const offsetCases: readonly AuthorizationCase[] = [
  {
    label: 'by name',
    api: 'OffsetCommit',
    version: 9,
    unordered: true,
    needs: ['group_read', 'topic_read'],
    body: { ...commit, topics: NAMES.map((name) => ({ name, partitions })) },
  },
  {
    label: 'by id',
    api: 'OffsetCommit',
    version: 10,
    unordered: true,
    needs: ['group_read', 'topic_read'],
    body: (_, { mine, other }) => ({
      ...commit,
      topics: [mine, other].map((topicId) => ({ topicId, partitions })),
    }),
  },
  {
    label: 'by name',
    api: 'OffsetFetch',
    version: 7,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: { groupId: 'mine', topics: NAMES.map((name) => ({ name, partitionIndexes })) },
  },
  {
    label: 'by name',
    api: 'OffsetFetch',
    version: 9,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: {
      groups: GROUPS.map((groupId) => ({
        groupId,
        topics: NAMES.map((name) => ({ name, partitionIndexes })),
      })),
    },
  },
  {
    label: 'by id',
    api: 'OffsetFetch',
    version: 10,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: (_, { mine, other }) => ({
      groups: GROUPS.map((groupId) => ({
        groupId,
        topics: [mine, other].map((topicId) => ({ topicId, partitionIndexes })),
      })),
    }),
  },
  {
    label: 'all committed offsets',
    api: 'OffsetFetch',
    version: 9,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: { groups: GROUPS.map((groupId) => ({ groupId, topics: null })) },
  },
  {
    label: 'absent partitions',
    api: 'OffsetDelete',
    version: 0,
    unordered: true,
    needs: ['group_delete', 'topic_read'],
    body: {
      groupId: 'mine',
      topics: NAMES.map((name) => ({ name, partitions: [{ partitionIndex: 7 }] })),
    },
  },
]

/** Requests from members of classic groups. */
const classicCases: readonly AuthorizationCase[] = [
  {
    label: 'an unknown member',
    api: 'JoinGroup',
    version: 9,
    needs: ['group_read', 'topic_describe'],
    body: joinBody('mine', { memberId }),
  },
  {
    label: 'an unknown member',
    api: 'SyncGroup',
    version: 5,
    body: {
      groupId: 'mine',
      generationId: 1,
      memberId,
      assignments: [],
      protocolType: 'consumer',
      protocolName: 'range',
    },
  },
  {
    label: 'an unknown member',
    api: 'Heartbeat',
    version: 4,
    body: { groupId: 'mine', generationId: 1, memberId },
  },
  {
    label: 'an unknown member',
    api: 'LeaveGroup',
    version: 5,
    body: { groupId: 'mine', members: [{ memberId }] },
  },
]

/** Requests that find, describe and delete groups. */
const adminCases: readonly AuthorizationCase[] = [
  {
    label: 'groups',
    api: 'FindCoordinator',
    version: 6,
    body: { keyType: 0, coordinatorKeys: GROUPS },
  },
  { label: 'a group', api: 'FindCoordinator', version: 3, body: { keyType: 0, key: 'mine' } },
  {
    label: 'groups',
    api: 'DescribeGroups',
    version: 6,
    unordered: true,
    body: { groups: [...GROUPS, 'mine-absent'], includeAuthorizedOperations: true },
  },
  { label: 'groups', api: 'ListGroups', version: 5, unordered: true, body: {} },
  {
    label: 'groups',
    api: 'DeleteGroups',
    version: 2,
    unordered: true,
    body: { groupsNames: ['mine-absent', 'other-absent'] },
  },
]

/** Consumer groups (KIP-848). */
const consumerCases: readonly AuthorizationCase[] = [
  {
    label: 'an unknown member without topics',
    api: 'ConsumerGroupHeartbeat',
    version: 1,
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: null,
      topicPartitions: null,
      rebalanceTimeoutMs: -1,
    }),
  },
  {
    label: 'an unknown member with topics',
    api: 'ConsumerGroupHeartbeat',
    version: 1,
    needs: ['group_read', 'topic_describe'],
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: ['mine'],
    }),
  },
  {
    label: 'an unknown member with unauthorized topics',
    api: 'ConsumerGroupHeartbeat',
    version: 1,
    needs: ['group_read', 'topic_describe'],
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: ['mine', 'other'],
    }),
  },
  {
    label: 'groups',
    api: 'ConsumerGroupDescribe',
    version: 1,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-consumers', 'mine-others', 'other', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
]

export const groupCases = [...offsetCases, ...classicCases, ...adminCases, ...consumerCases]
