import { heartbeatBody } from '../../support/requests/consumer-requests.js'
import { joinBody } from '../../support/requests/group-requests.js'
import type { Question } from './question.js'
import { NAMES } from './topic-questions.js'

const GROUPS = ['mine', 'other']
/** Nobody has it, so nothing changes where it is allowed. */
const memberId = 'stranger'

const commit = { groupId: 'mine', generationIdOrMemberEpoch: -1, memberId: '' }
const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
const partitionIndexes = [0]

/** What groups have read. */
const offsetQuestions: readonly Question[] = [
  {
    ...{ label: 'by name', api: 'OffsetCommit', version: 9, unordered: true },
    needs: ['group_read', 'topic_read'],
    body: { ...commit, topics: NAMES.map((name) => ({ name, partitions })) },
  },
  {
    ...{ label: 'by id', api: 'OffsetCommit', version: 10, unordered: true },
    needs: ['group_read', 'topic_read'],
    body: (_, { mine, other }) => ({
      ...commit,
      topics: [mine, other].map((topicId) => ({ topicId, partitions })),
    }),
  },
  {
    ...{ label: 'by name', api: 'OffsetFetch', version: 7, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: { groupId: 'mine', topics: NAMES.map((name) => ({ name, partitionIndexes })) },
  },
  {
    ...{ label: 'by name', api: 'OffsetFetch', version: 9, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: {
      groups: GROUPS.map((groupId) => ({
        groupId,
        topics: NAMES.map((name) => ({ name, partitionIndexes })),
      })),
    },
  },
  {
    ...{ label: 'by id', api: 'OffsetFetch', version: 10, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: (_, { mine, other }) => ({
      groups: GROUPS.map((groupId) => ({
        groupId,
        topics: [mine, other].map((topicId) => ({ topicId, partitionIndexes })),
      })),
    }),
  },
  {
    ...{ label: 'all that is committed', api: 'OffsetFetch', version: 9, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: { groups: GROUPS.map((groupId) => ({ groupId, topics: null })) },
  },
  {
    ...{ label: 'absent partitions', api: 'OffsetDelete', version: 0, unordered: true },
    needs: ['group_delete', 'topic_read'],
    body: {
      groupId: 'mine',
      topics: NAMES.map((name) => ({ name, partitions: [{ partitionIndex: 7 }] })),
    },
  },
]

/** Members of classic groups. */
const classicQuestions: readonly Question[] = [
  {
    ...{ label: 'a stranger', api: 'JoinGroup', version: 9 },
    needs: ['group_read', 'topic_describe'],
    body: joinBody('mine', { memberId }),
  },
  {
    ...{ label: 'a stranger', api: 'SyncGroup', version: 5 },
    body: {
      ...{ groupId: 'mine', generationId: 1, memberId, assignments: [] },
      ...{ protocolType: 'consumer', protocolName: 'range' },
    },
  },
  {
    ...{ label: 'a stranger', api: 'Heartbeat', version: 4 },
    body: { groupId: 'mine', generationId: 1, memberId },
  },
  {
    ...{ label: 'a stranger', api: 'LeaveGroup', version: 5 },
    body: { groupId: 'mine', members: [{ memberId }] },
  },
]

/** Groups as others see them. */
const adminQuestions: readonly Question[] = [
  {
    ...{ label: 'groups', api: 'FindCoordinator', version: 6 },
    body: { keyType: 0, coordinatorKeys: GROUPS },
  },
  { label: 'a group', api: 'FindCoordinator', version: 3, body: { keyType: 0, key: 'mine' } },
  {
    ...{ label: 'groups', api: 'DescribeGroups', version: 6, unordered: true },
    body: { groups: [...GROUPS, 'mine-absent'], includeAuthorizedOperations: true },
  },
  { label: 'groups', api: 'ListGroups', version: 5, unordered: true, body: {} },
  {
    ...{ label: 'groups', api: 'DeleteGroups', version: 2, unordered: true },
    body: { groupsNames: ['mine-absent', 'other-absent'] },
  },
]

/** Consumer groups (KIP-848). */
const consumerQuestions: readonly Question[] = [
  {
    ...{ label: 'a stranger without topics', api: 'ConsumerGroupHeartbeat', version: 1 },
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: null,
      topicPartitions: null,
      rebalanceTimeoutMs: -1,
    }),
  },
  {
    ...{ label: 'a stranger with topics', api: 'ConsumerGroupHeartbeat', version: 1 },
    needs: ['group_read', 'topic_describe'],
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: ['mine'],
    }),
  },
  {
    ...{ label: 'a stranger with others’ topics', api: 'ConsumerGroupHeartbeat', version: 1 },
    needs: ['group_read', 'topic_describe'],
    body: heartbeatBody('mine-consumers', memberId, {
      memberEpoch: 5,
      subscribedTopicNames: ['mine', 'other'],
    }),
  },
  {
    ...{ label: 'groups', api: 'ConsumerGroupDescribe', version: 1, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-consumers', 'mine-others', 'other', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
]

export const groupQuestions = [
  ...offsetQuestions,
  ...classicQuestions,
  ...adminQuestions,
  ...consumerQuestions,
]
