import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { AuthorizationCase, Resources } from './case.ts'
import { NAMES } from './topic-cases.ts'

const ABSENT_PARTITION = 7
const memberId = 'stranger'

/** Builds a request with an empty group id, so that an authorized user gets an empty response. */
const stateBody =
  (partition: object) =>
  (_: unknown, { mine }: { readonly mine: string }) => ({
    groupId: '',
    topics: [{ topicId: mine, partitions: [{ partition: 0, ...partition }] }],
  })

/** Inter-broker requests for share group state. */
const stateCases: readonly AuthorizationCase[] = [
  {
    label: 'share states',
    api: 'FindCoordinator',
    version: 6,
    body: { keyType: 2, coordinatorKeys: ['no key'] },
  },
  {
    label: 'an empty group id',
    api: 'InitializeShareGroupState',
    version: 0,
    body: stateBody({ stateEpoch: 0, startOffset: 0 }),
  },
  {
    label: 'an empty group id',
    api: 'ReadShareGroupState',
    version: 0,
    body: stateBody({ leaderEpoch: 0 }),
  },
  {
    label: 'an empty group id',
    api: 'WriteShareGroupState',
    version: 1,
    body: stateBody({
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: 0,
      deliveryCompleteCount: 0,
      stateBatches: [],
    }),
  },
  { label: 'an empty group id', api: 'DeleteShareGroupState', version: 0, body: stateBody({}) },
  {
    label: 'an empty group id',
    api: 'ReadShareGroupStateSummary',
    version: 1,
    body: stateBody({ leaderEpoch: 0 }),
  },
]

/** Opens a share session with missing partitions, so that no user acquires records. */
const sessionBody = (_: unknown, { mine, other }: Resources) => ({
  groupId: 'mine',
  memberId,
  shareSessionEpoch: 0,
  forgottenTopicsData: [],
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 1000,
  maxRecords: 10,
  batchSize: 10,
  topics: topicsOf(mine, other),
})

const topicsOf = (...topicIds: string[]) =>
  topicIds.map((topicId) => ({
    topicId,
    partitions: [{ partitionIndex: ABSENT_PARTITION, acknowledgementBatches: [] }],
  }))

/** Opens a share session, and returns a request that accepts a record in it. */
async function acknowledgement(t: Session, resources: Resources): Promise<object> {
  await t.requestUnrecorded(ApiKey.ShareFetch, 2, sessionBody(t, resources))
  const batch = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }
  const topics = topicsOf(resources.mine, resources.other).map(({ topicId }) => ({
    topicId,
    partitions: [{ partitionIndex: ABSENT_PARTITION, acknowledgementBatches: [batch] }],
  }))
  return { groupId: 'mine', memberId, shareSessionEpoch: 1, topics }
}

const heartbeat = { groupId: 'mine-shared', memberId, memberEpoch: 5, rackId: null }

/** Requests from members of share groups. */
const memberCases: readonly AuthorizationCase[] = [
  {
    label: 'an unknown member without topics',
    api: 'ShareGroupHeartbeat',
    version: 1,
    body: { ...heartbeat, subscribedTopicNames: null },
  },
  {
    label: 'an unknown member with topics',
    api: 'ShareGroupHeartbeat',
    version: 1,
    needs: ['group_read', 'topic_describe'],
    body: { ...heartbeat, subscribedTopicNames: ['mine'] },
  },
  {
    label: 'an unknown member with unauthorized topics',
    api: 'ShareGroupHeartbeat',
    version: 1,
    needs: ['group_read', 'topic_describe'],
    body: { ...heartbeat, subscribedTopicNames: ['mine', 'other'] },
  },
  {
    label: 'absent partitions',
    api: 'ShareFetch',
    version: 2,
    unordered: true,
    needs: ['group_read', 'topic_read'],
    body: sessionBody,
  },
  {
    label: 'absent partitions',
    api: 'ShareAcknowledge',
    version: 2,
    unordered: true,
    needs: ['group_read', 'topic_read'],
    body: acknowledgement,
  },
]

/** Admin requests for share groups. */
const adminCases: readonly AuthorizationCase[] = [
  {
    label: 'share groups',
    api: 'ShareGroupDescribe',
    version: 1,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-shared', 'other-shared', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
  {
    label: 'by name',
    api: 'DescribeShareGroupOffsets',
    version: 1,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: {
      groups: ['mine-shared', 'other-shared'].map((groupId) => ({
        groupId,
        topics: NAMES.map((topicName) => ({ topicName, partitions: [0] })),
      })),
    },
  },
  {
    label: 'all',
    api: 'DescribeShareGroupOffsets',
    version: 1,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: { groups: [{ groupId: 'mine-shared', topics: null }] },
  },
  {
    label: 'with members',
    api: 'AlterShareGroupOffsets',
    version: 0,
    unordered: true,
    needs: ['group_read', 'topic_read'],
    body: {
      groupId: 'mine-shared',
      topics: NAMES.map((topicName) => ({
        topicName,
        partitions: [{ partitionIndex: 0, startOffset: 0 }],
      })),
    },
  },
  {
    label: 'with members',
    api: 'DeleteShareGroupOffsets',
    version: 0,
    unordered: true,
    needs: ['group_delete', 'topic_read'],
    body: { groupId: 'mine-shared', topics: NAMES.map((topicName) => ({ topicName })) },
  },
]

export const shareCases = [...stateCases, ...memberCases, ...adminCases]
