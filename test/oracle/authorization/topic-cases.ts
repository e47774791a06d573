import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { batchOf, NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import type { AuthorizationCase, Resources } from './case.ts'

/** An existing and a missing topic, each with and without a matching ACL. */
export const NAMES = ['mine', 'other', 'mine-absent', 'other-absent']
const byId = ({ mine, other }: Resources): string[] => [mine, other, NO_TOPIC_ID]
/** No topic has this partition, so an authorized request fails and changes nothing. */
const ABSENT_PARTITION = 7

const topicsWith = <T extends object>(more: T) => NAMES.map((name) => ({ name, ...more }))

const producePartitions = { partitionData: [{ index: ABSENT_PARTITION, records: batchOf(['a']) }] }
const produceFields = { transactionalId: null, acks: -1, timeoutMs: 1000 }

const fetchPartitions = {
  partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
}
const fetchFields = { maxWaitMs: 0, minBytes: 0, forgottenTopicsData: [] }
const latestOffset = { partitions: [{ partitionIndex: 0, timestamp: -1n }] }
const epochs = {
  topics: NAMES.map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
}

/** Requests for records and offsets. */
const recordCases: readonly AuthorizationCase[] = [
  {
    label: 'by name',
    api: 'Produce',
    version: 12,
    unordered: true,
    body: { ...produceFields, topicData: topicsWith(producePartitions) },
  },
  {
    label: 'by id',
    api: 'Produce',
    version: 13,
    unordered: true,
    body: (_, resources) => ({
      ...produceFields,
      topicData: byId(resources).map((topicId) => ({ topicId, ...producePartitions })),
    }),
  },
  {
    label: 'in a transaction',
    api: 'Produce',
    version: 12,
    unordered: true,
    needs: ['transaction_write', 'topic_write'],
    body: {
      ...produceFields,
      transactionalId: 'mine',
      topicData: topicsWith({
        partitionData: [
          {
            index: ABSENT_PARTITION,
            records: batchOf(['a'], {
              producerId: 5,
              producerEpoch: 0,
              baseSequence: 0,
              transactional: true,
            }),
          },
        ],
      }),
    },
  },
  {
    label: 'by name',
    api: 'Fetch',
    version: 12,
    unordered: true,
    body: { ...fetchFields, topics: NAMES.map((topic) => ({ topic, ...fetchPartitions })) },
  },
  {
    label: 'by id',
    api: 'Fetch',
    version: 18,
    unordered: true,
    body: (_, resources) => ({
      ...fetchFields,
      topics: byId(resources).map((topicId) => ({ topicId, ...fetchPartitions })),
    }),
  },
  {
    label: 'as a replica',
    api: 'Fetch',
    version: 12,
    unordered: true,
    body: {
      ...fetchFields,
      replicaId: 1,
      topics: NAMES.map((topic) => ({ topic, ...fetchPartitions })),
    },
  },
  {
    label: 'topics',
    api: 'ListOffsets',
    version: 11,
    unordered: true,
    body: { replicaId: -1, isolationLevel: 0, topics: topicsWith(latestOffset), timeoutMs: 1000 },
  },
  {
    label: 'from a client',
    api: 'OffsetForLeaderEpoch',
    version: 4,
    body: { replicaId: -1, ...epochs },
  },
  {
    label: 'from a replica',
    api: 'OffsetForLeaderEpoch',
    version: 4,
    body: { replicaId: 1, ...epochs },
  },
  {
    label: 'topics',
    api: 'DeleteRecords',
    version: 2,
    unordered: true,
    body: {
      topics: topicsWith({ partitions: [{ partitionIndex: 0, offset: 0 }] }),
      timeoutMs: 1000,
    },
  },
  {
    label: 'topics',
    api: 'DescribeProducers',
    version: 0,
    unordered: true,
    body: { topics: topicsWith({ partitionIndexes: [0] }) },
  },
]

const described = { allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true }

/** Requests for topic metadata. */
const metadataCases: readonly AuthorizationCase[] = [
  {
    label: 'by name',
    api: 'Metadata',
    version: 10,
    unordered: true,
    body: {
      ...described,
      includeClusterAuthorizedOperations: true,
      topics: [...NAMES, 'no topic'].map((name) => ({ name })),
    },
  },
  {
    label: 'by id',
    api: 'Metadata',
    version: 13,
    unordered: true,
    body: (_, resources) => ({
      ...described,
      topics: byId(resources).map((topicId) => ({ topicId, name: null })),
    }),
  },
  {
    label: 'every topic',
    api: 'Metadata',
    version: 13,
    unordered: true,
    body: { ...described, topics: null },
  },
  {
    label: 'by name',
    api: 'DescribeTopicPartitions',
    version: 0,
    unordered: true,
    body: { topics: [...NAMES, 'no topic'].map((name) => ({ name })) },
  },
  { label: 'every topic', api: 'DescribeTopicPartitions', version: 0, body: { topics: [] } },
]

const created = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
const timeoutMs = 10_000

const DELETABLE_TOPICS = ['mine-doomed', 'other-doomed']

/** Recreates the topics to delete, if the previous user deleted them. Returns their ids. */
async function recreateDeletableTopics(t: Session, { created: ids }: Resources): Promise<string[]> {
  const topics = DELETABLE_TOPICS.map((name) => ({ name, ...created }))
  const response = await t.requestUnrecorded(ApiKey.CreateTopics, 7, { timeoutMs, topics })
  for (const { name, topicId, errorCode } of response.topics) {
    if (errorCode !== 0) continue
    ids.set(name, topicId)
    t.registerId(topicId)
  }
  return DELETABLE_TOPICS.map((name) => ids.get(name)!)
}

/** Requests that create, alter and delete topics. */
const alterationCases: readonly AuthorizationCase[] = [
  {
    label: 'validate only',
    api: 'CreateTopics',
    version: 7,
    unordered: true,
    needs: ['topic_create', 'topic_describeConfigs'],
    body: {
      timeoutMs,
      validateOnly: true,
      topics: [...NAMES, 'no topic', 'mine/topic'].map((name) => ({ name, ...created })),
    },
  },
  {
    label: 'missing topics by name',
    api: 'DeleteTopics',
    version: 6,
    unordered: true,
    needs: ['topic_describe', 'topic_delete'],
    body: { timeoutMs, topics: ['mine-absent', 'other-absent'].map((name) => ({ name })) },
  },
  {
    label: 'by name',
    api: 'DeleteTopics',
    version: 5,
    unordered: true,
    body: async (t, resources) => {
      await recreateDeletableTopics(t, resources)
      return { timeoutMs, topicNames: DELETABLE_TOPICS }
    },
  },
  {
    label: 'by id',
    api: 'DeleteTopics',
    version: 6,
    unordered: true,
    body: async (t, resources) => {
      const ids = [...(await recreateDeletableTopics(t, resources)), NO_TOPIC_ID]
      return { timeoutMs, topics: ids.map((topicId) => ({ topicId, name: null })) }
    },
  },
  {
    label: 'validate only',
    api: 'CreatePartitions',
    version: 3,
    unordered: true,
    body: { timeoutMs, validateOnly: true, topics: topicsWith({ count: 3, assignments: null }) },
  },
  {
    label: 'topics',
    api: 'ElectLeaders',
    version: 2,
    unordered: true,
    body: {
      electionType: 0,
      timeoutMs,
      topicPartitions: NAMES.map((topic) => ({ topic, partitions: [0] })),
    },
  },
  {
    label: 'none to cancel',
    api: 'AlterPartitionReassignments',
    version: 1,
    unordered: true,
    body: {
      timeoutMs,
      topics: topicsWith({ partitions: [{ partitionIndex: 0, replicas: null }] }),
    },
  },
  {
    label: 'every topic',
    api: 'ListPartitionReassignments',
    version: 0,
    body: { timeoutMs, topics: null },
  },
  {
    label: 'an unknown directory',
    api: 'AlterReplicaLogDirs',
    version: 2,
    unordered: true,
    body: { dirs: [{ path: '/nowhere', topics: topicsWith({ partitions: [0] }) }] },
  },
  {
    label: 'topics',
    api: 'DescribeLogDirs',
    version: 5,
    unordered: true,
    body: { topics: NAMES.map((topic) => ({ topic, partitions: [0] })) },
  },
]

export const topicCases = [...recordCases, ...metadataCases, ...alterationCases]
