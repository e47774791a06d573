import { heartbeatBody } from '../../support/requests/consumer-requests.ts'
import { batchOf, NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { AuthorizationCase } from './case.ts'

const created = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
const timeoutMs = 10_000
const commits = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
const wrong = { name: 'retention.ms', value: 'soon' }
const topicConfigs = (...configs: object[]) => [
  { resourceType: 2, resourceName: 'mine', configs },
  { resourceType: 2, resourceName: 'other', configs },
]

/** Requests that are both unauthorized and invalid, which show which error takes precedence. */
const invalidTopicCases: readonly AuthorizationCase[] = [
  {
    label: 'duplicate topics and the metadata topic',
    api: 'CreateTopics',
    version: 7,
    unordered: true,
    body: {
      timeoutMs,
      validateOnly: true,
      topics: ['mine', 'mine', 'other', 'other', '__cluster_metadata'].map((name) => ({
        name,
        ...created,
      })),
    },
  },
  {
    label: 'twice',
    api: 'CreatePartitions',
    version: 3,
    unordered: true,
    body: {
      timeoutMs,
      validateOnly: true,
      topics: ['mine', 'mine', 'other', 'other'].map((name) => ({
        name,
        count: 3,
        assignments: null,
      })),
    },
  },
  {
    label: 'a duplicate, both name and id, and neither',
    api: 'DeleteTopics',
    version: 6,
    unordered: true,
    body: (_, { mine }) => ({
      timeoutMs,
      topics: [
        { name: 'other-absent' },
        { name: 'other-absent' },
        { name: 'mine', topicId: mine },
        { name: null },
      ],
    }),
  },
  {
    label: 'a bad value',
    api: 'AlterConfigs',
    version: 2,
    unordered: true,
    body: { resources: topicConfigs(wrong), validateOnly: true },
  },
  {
    label: 'a bad value',
    api: 'IncrementalAlterConfigs',
    version: 1,
    unordered: true,
    body: { resources: topicConfigs({ ...wrong, configOperation: 0 }), validateOnly: true },
  },
  {
    label: 'no value',
    api: 'IncrementalAlterConfigs',
    version: 1,
    unordered: true,
    body: {
      resources: topicConfigs({ ...wrong, value: null, configOperation: 0 }),
      validateOnly: true,
    },
  },
  {
    label: 'bad acks',
    api: 'Produce',
    version: 12,
    unordered: true,
    body: {
      transactionalId: null,
      acks: 7,
      timeoutMs,
      topicData: ['mine', 'other'].map((name) => ({
        name,
        partitionData: [{ index: 0, records: batchOf(['a']) }],
      })),
    },
  },
]

const invalidGroupCases: readonly AuthorizationCase[] = [
  { label: 'no group', api: 'JoinGroup', version: 9, body: joinBody('') },
  {
    label: 'a bad timeout',
    api: 'JoinGroup',
    version: 9,
    body: joinBody('mine', { sessionTimeoutMs: 1 }),
  },
  {
    label: 'no member',
    api: 'ConsumerGroupHeartbeat',
    version: 1,
    body: heartbeatBody('mine-consumers', '', { subscribedTopicNames: ['mine'] }),
  },
  {
    label: 'an invalid regex',
    api: 'ConsumerGroupHeartbeat',
    version: 1,
    body: heartbeatBody('mine-consumers', 'x', { subscribedTopicRegex: '(' }),
  },
  {
    label: 'an unknown id',
    api: 'OffsetCommit',
    version: 10,
    body: {
      groupId: 'mine',
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ topicId: NO_TOPIC_ID, partitions: commits }],
    },
  },
  {
    label: 'an unknown id',
    api: 'OffsetFetch',
    version: 10,
    body: {
      groups: [{ groupId: 'mine', topics: [{ topicId: NO_TOPIC_ID, partitionIndexes: [0] }] }],
    },
  },
  {
    label: 'no id',
    api: 'InitProducerId',
    version: 5,
    body: { transactionalId: '', transactionTimeoutMs: 60_000 },
  },
  {
    label: 'a bad timeout',
    api: 'InitProducerId',
    version: 5,
    body: { transactionalId: 'mine', transactionTimeoutMs: -1 },
  },
  {
    label: 'a producer id without an epoch',
    api: 'InitProducerId',
    version: 5,
    body: { transactionalId: 'mine', transactionTimeoutMs: 60_000, producerId: 5 },
  },
]

export const invalidCases = [...invalidTopicCases, ...invalidGroupCases]
