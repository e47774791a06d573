import { ApiKey } from '../../../src/protocol/api-keys.js'
import { batchOf, NO_TOPIC_ID } from '../../support/requests/fixtures.js'
import type { Session } from '../../support/requests/session.js'
import type { Question, World } from './question.js'

/** An existing and a missing topic, each with and without a matching ACL. */
export const NAMES = ['mine', 'other', 'mine-absent', 'other-absent']
const byId = ({ mine, other }: World): string[] => [mine, other, NO_TOPIC_ID]
/** No topic has this partition, so an authorized request fails and changes nothing. */
const ABSENT_PARTITION = 7

const named = <T extends object>(more: T) => NAMES.map((name) => ({ name, ...more }))

const written = { partitionData: [{ index: ABSENT_PARTITION, records: batchOf(['a']) }] }
const produced = { transactionalId: null, acks: -1, timeoutMs: 1000 }

const fetched = {
  partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
}
const fetching = { maxWaitMs: 0, minBytes: 0, forgottenTopicsData: [] }
const listed = { partitions: [{ partitionIndex: 0, timestamp: -1n }] }
const epochs = {
  topics: NAMES.map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })),
}

/** Requests for records and offsets. */
const recordQuestions: readonly Question[] = [
  {
    ...{ label: 'by name', api: 'Produce', version: 12, unordered: true },
    body: { ...produced, topicData: named(written) },
  },
  {
    ...{ label: 'by id', api: 'Produce', version: 13, unordered: true },
    body: (_, world) => ({
      ...produced,
      topicData: byId(world).map((topicId) => ({ topicId, ...written })),
    }),
  },
  {
    ...{ label: 'in a transaction', api: 'Produce', version: 12, unordered: true },
    needs: ['transaction_write', 'topic_write'],
    body: {
      ...{ ...produced, transactionalId: 'mine' },
      topicData: named({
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
    ...{ label: 'by name', api: 'Fetch', version: 12, unordered: true },
    body: { ...fetching, topics: NAMES.map((topic) => ({ topic, ...fetched })) },
  },
  {
    ...{ label: 'by id', api: 'Fetch', version: 18, unordered: true },
    body: (_, world) => ({
      ...fetching,
      topics: byId(world).map((topicId) => ({ topicId, ...fetched })),
    }),
  },
  {
    ...{ label: 'as a replica', api: 'Fetch', version: 12, unordered: true },
    body: { ...fetching, replicaId: 1, topics: NAMES.map((topic) => ({ topic, ...fetched })) },
  },
  {
    ...{ label: 'topics', api: 'ListOffsets', version: 11, unordered: true },
    body: { replicaId: -1, isolationLevel: 0, topics: named(listed), timeoutMs: 1000 },
  },
  {
    label: 'of a client',
    api: 'OffsetForLeaderEpoch',
    version: 4,
    body: { replicaId: -1, ...epochs },
  },
  {
    label: 'of a replica',
    api: 'OffsetForLeaderEpoch',
    version: 4,
    body: { replicaId: 1, ...epochs },
  },
  {
    ...{ label: 'topics', api: 'DeleteRecords', version: 2, unordered: true },
    body: { topics: named({ partitions: [{ partitionIndex: 0, offset: 0 }] }), timeoutMs: 1000 },
  },
  {
    ...{ label: 'topics', api: 'DescribeProducers', version: 0, unordered: true },
    body: { topics: named({ partitionIndexes: [0] }) },
  },
]

const described = { allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true }

/** Requests for topic metadata. */
const metadataQuestions: readonly Question[] = [
  {
    ...{ label: 'by name', api: 'Metadata', version: 10, unordered: true },
    body: {
      ...{ ...described, includeClusterAuthorizedOperations: true },
      topics: [...NAMES, 'no topic'].map((name) => ({ name })),
    },
  },
  {
    ...{ label: 'by id', api: 'Metadata', version: 13, unordered: true },
    body: (_, world) => ({
      ...described,
      topics: byId(world).map((topicId) => ({ topicId, name: null })),
    }),
  },
  {
    ...{ label: 'every topic', api: 'Metadata', version: 13, unordered: true },
    body: { ...described, topics: null },
  },
  {
    ...{ label: 'by name', api: 'DescribeTopicPartitions', version: 0, unordered: true },
    body: { topics: [...NAMES, 'no topic'].map((name) => ({ name })) },
  },
  { label: 'every topic', api: 'DescribeTopicPartitions', version: 0, body: { topics: [] } },
]

const created = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
const timeoutMs = 10_000

const DOOMED = ['mine-doomed', 'other-doomed']

/** Recreates the topics to delete, if the previous user deleted them. Returns their ids. */
async function doomed(t: Session, { created: ids }: World): Promise<string[]> {
  const topics = DOOMED.map((name) => ({ name, ...created }))
  const response = await t.requestUnrecorded(ApiKey.CreateTopics, 7, { timeoutMs, topics })
  for (const { name, topicId, errorCode } of response.topics) {
    if (errorCode !== 0) continue
    ids.set(name, topicId)
    t.introduce(topicId)
  }
  return DOOMED.map((name) => ids.get(name)!)
}

/** Requests that create, alter and delete topics. */
const alterationQuestions: readonly Question[] = [
  {
    ...{ label: 'only checked', api: 'CreateTopics', version: 7, unordered: true },
    needs: ['topic_create', 'topic_describeConfigs'],
    body: {
      ...{ timeoutMs, validateOnly: true },
      topics: [...NAMES, 'no topic', 'mine/topic'].map((name) => ({ name, ...created })),
    },
  },
  {
    ...{ label: 'absent ones by name', api: 'DeleteTopics', version: 6, unordered: true },
    needs: ['topic_describe', 'topic_delete'],
    body: { timeoutMs, topics: ['mine-absent', 'other-absent'].map((name) => ({ name })) },
  },
  {
    ...{ label: 'by name', api: 'DeleteTopics', version: 5, unordered: true },
    body: async (t, world) => {
      await doomed(t, world)
      return { timeoutMs, topicNames: DOOMED }
    },
  },
  {
    ...{ label: 'by id', api: 'DeleteTopics', version: 6, unordered: true },
    body: async (t, world) => {
      const ids = [...(await doomed(t, world)), NO_TOPIC_ID]
      return { timeoutMs, topics: ids.map((topicId) => ({ topicId, name: null })) }
    },
  },
  {
    ...{ label: 'only checked', api: 'CreatePartitions', version: 3, unordered: true },
    body: { timeoutMs, validateOnly: true, topics: named({ count: 3, assignments: null }) },
  },
  {
    ...{ label: 'topics', api: 'ElectLeaders', version: 2, unordered: true },
    body: {
      electionType: 0,
      timeoutMs,
      topicPartitions: NAMES.map((topic) => ({ topic, partitions: [0] })),
    },
  },
  {
    ...{ label: 'none to cancel', api: 'AlterPartitionReassignments', version: 1, unordered: true },
    body: { timeoutMs, topics: named({ partitions: [{ partitionIndex: 0, replicas: null }] }) },
  },
  {
    ...{ label: 'every topic', api: 'ListPartitionReassignments', version: 0 },
    body: { timeoutMs, topics: null },
  },
  {
    ...{ label: 'to nowhere', api: 'AlterReplicaLogDirs', version: 2, unordered: true },
    body: { dirs: [{ path: '/nowhere', topics: named({ partitions: [0] }) }] },
  },
  {
    ...{ label: 'topics', api: 'DescribeLogDirs', version: 5, unordered: true },
    body: { topics: NAMES.map((topic) => ({ topic, partitions: [0] })) },
  },
]

export const topicQuestions = [...recordQuestions, ...metadataQuestions, ...alterationQuestions]
