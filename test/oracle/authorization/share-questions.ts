import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Session } from '../../support/requests/session.js'
import type { Question, World } from './question.js'
import { NAMES } from './topic-questions.js'

const ABSENT_PARTITION = 7
const memberId = 'stranger'

/** Of no group, so that who may ask is answered with nothing. */
const ofPartition =
  (partition: object) =>
  (_: unknown, { mine }: { readonly mine: string }) => ({
    groupId: '',
    topics: [{ topicId: mine, partitions: [{ partition: 0, ...partition }] }],
  })

/** What brokers ask about the states of share groups. */
const stateQuestions: readonly Question[] = [
  {
    ...{ label: 'share states', api: 'FindCoordinator', version: 6 },
    body: { keyType: 2, coordinatorKeys: ['no key'] },
  },
  {
    ...{ label: 'of no group', api: 'InitializeShareGroupState', version: 0 },
    body: ofPartition({ stateEpoch: 0, startOffset: 0 }),
  },
  {
    ...{ label: 'of no group', api: 'ReadShareGroupState', version: 0 },
    body: ofPartition({ leaderEpoch: 0 }),
  },
  {
    ...{ label: 'of no group', api: 'WriteShareGroupState', version: 1 },
    body: ofPartition({
      ...{ stateEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 0 },
      stateBatches: [],
    }),
  },
  { label: 'of no group', api: 'DeleteShareGroupState', version: 0, body: ofPartition({}) },
  {
    ...{ label: 'of no group', api: 'ReadShareGroupStateSummary', version: 1 },
    body: ofPartition({ leaderEpoch: 0 }),
  },
]

/** Begins a session with partitions that aren't there, so that nobody gets any records. */
const sessionBody = (_: unknown, { mine, other }: World) => ({
  ...{ groupId: 'mine', memberId, shareSessionEpoch: 0, forgottenTopicsData: [] },
  ...{ maxWaitMs: 0, minBytes: 0, maxBytes: 1000, maxRecords: 10, batchSize: 10 },
  topics: topicsOf(mine, other),
})

const topicsOf = (...topicIds: string[]) =>
  topicIds.map((topicId) => ({
    topicId,
    partitions: [{ partitionIndex: ABSENT_PARTITION, acknowledgementBatches: [] }],
  }))

/** Accepts a record in the session that it begins first. */
async function acknowledgement(t: Session, world: World): Promise<object> {
  await t.requestUnrecorded(ApiKey.ShareFetch, 2, sessionBody(t, world))
  const batch = { firstOffset: 0, lastOffset: 0, acknowledgeTypes: [1] }
  const topics = topicsOf(world.mine, world.other).map(({ topicId }) => ({
    topicId,
    partitions: [{ partitionIndex: ABSENT_PARTITION, acknowledgementBatches: [batch] }],
  }))
  return { groupId: 'mine', memberId, shareSessionEpoch: 1, topics }
}

const heartbeat = { groupId: 'mine-shared', memberId, memberEpoch: 5, rackId: null }

/** What members of share groups ask. */
const memberQuestions: readonly Question[] = [
  {
    ...{ label: 'a stranger without topics', api: 'ShareGroupHeartbeat', version: 1 },
    body: { ...heartbeat, subscribedTopicNames: null },
  },
  {
    ...{ label: 'a stranger with topics', api: 'ShareGroupHeartbeat', version: 1 },
    needs: ['group_read', 'topic_describe'],
    body: { ...heartbeat, subscribedTopicNames: ['mine'] },
  },
  {
    ...{ label: 'a stranger with others’ topics', api: 'ShareGroupHeartbeat', version: 1 },
    needs: ['group_read', 'topic_describe'],
    body: { ...heartbeat, subscribedTopicNames: ['mine', 'other'] },
  },
  {
    ...{ label: 'absent partitions', api: 'ShareFetch', version: 2, unordered: true },
    needs: ['group_read', 'topic_read'],
    body: sessionBody,
  },
  {
    ...{ label: 'absent partitions', api: 'ShareAcknowledge', version: 2, unordered: true },
    needs: ['group_read', 'topic_read'],
    body: acknowledgement,
  },
]

/** Share groups as others see them. */
const adminQuestions: readonly Question[] = [
  {
    ...{ label: 'share groups', api: 'ShareGroupDescribe', version: 1, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-shared', 'other-shared', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
  {
    ...{ label: 'by name', api: 'DescribeShareGroupOffsets', version: 1, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: {
      groups: ['mine-shared', 'other-shared'].map((groupId) => ({
        groupId,
        topics: NAMES.map((topicName) => ({ topicName, partitions: [0] })),
      })),
    },
  },
  {
    ...{ label: 'all', api: 'DescribeShareGroupOffsets', version: 1, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: { groups: [{ groupId: 'mine-shared', topics: null }] },
  },
  {
    ...{ label: 'with members', api: 'AlterShareGroupOffsets', version: 0, unordered: true },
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
    ...{ label: 'with members', api: 'DeleteShareGroupOffsets', version: 0, unordered: true },
    needs: ['group_delete', 'topic_read'],
    body: { groupId: 'mine-shared', topics: NAMES.map((topicName) => ({ topicName })) },
  },
]

export const shareQuestions = [...stateQuestions, ...memberQuestions, ...adminQuestions]
