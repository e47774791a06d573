import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../../protocol/schema/alter-partition-reassignments.ts'
import {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
} from '../../../protocol/schema/alter-replica-log-dirs.ts'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../protocol/schema/create-partitions.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../protocol/schema/create-topics.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../protocol/schema/delete-topics.ts'
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from '../../../protocol/schema/describe-log-dirs.ts'
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from '../../../protocol/schema/describe-topic-partitions.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../protocol/schema/elect-leaders.ts'
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../../protocol/schema/list-partition-reassignments.ts'
import { type Examples, example } from './example.ts'
import { ORDERS } from './scenario.ts'

export const topicExamples: Examples = {
  CreateTopics: example(
    'admin-1',
    CreateTopicsRequest,
    {
      topics: [
        {
          name: 'orders',
          numPartitions: 2,
          replicationFactor: -1,
          assignments: [],
          configs: [{ name: 'retention.ms', value: '604800000' }],
        },
      ],
      timeoutMs: 30_000,
    },
    CreateTopicsResponse,
    {
      topics: [
        {
          name: 'orders',
          topicId: ORDERS,
          errorCode: 0,
          numPartitions: 2,
          replicationFactor: 3,
          configs: [
            {
              name: 'retention.ms',
              value: '604800000',
              readOnly: false,
              configSource: 1,
              isSensitive: false,
            },
          ],
        },
      ],
    },
  ),
  DeleteTopics: example(
    'admin-1',
    DeleteTopicsRequest,
    { topics: [{ name: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }], timeoutMs: 30_000 },
    DeleteTopicsResponse,
    { responses: [{ name: 'orders', topicId: ORDERS, errorCode: 0 }] },
  ),
  CreatePartitions: example(
    'admin-1',
    CreatePartitionsRequest,
    {
      topics: [{ name: 'orders', count: 4, assignments: null }],
      timeoutMs: 30_000,
      validateOnly: false,
    },
    CreatePartitionsResponse,
    { results: [{ name: 'orders', errorCode: 0 }] },
  ),
  DescribeTopicPartitions: example(
    'admin-1',
    DescribeTopicPartitionsRequest,
    { topics: [{ name: 'orders' }] },
    DescribeTopicPartitionsResponse,
    {
      topics: [
        {
          errorCode: 0,
          name: 'orders',
          topicId: ORDERS,
          partitions: [
            {
              errorCode: 0,
              partitionIndex: 0,
              leaderId: 2,
              leaderEpoch: 5,
              replicaNodes: [2, 1, 3],
              isrNodes: [2],
              eligibleLeaderReplicas: [1],
              lastKnownElr: [],
              offlineReplicas: [3],
            },
          ],
        },
      ],
    },
  ),
  ElectLeaders: example(
    'admin-1',
    ElectLeadersRequest,
    { electionType: 0, topicPartitions: [{ topic: 'orders', partitions: [0] }] },
    ElectLeadersResponse,
    {
      errorCode: 0,
      replicaElectionResults: [
        {
          topic: 'orders',
          partitionResult: [{ partitionId: 0, errorCode: 84, errorMessage: null }],
        },
      ],
    },
  ),
  AlterPartitionReassignments: example(
    'admin-1',
    AlterPartitionReassignmentsRequest,
    { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [3, 1] }] }] },
    AlterPartitionReassignmentsResponse,
    {
      errorCode: 0,
      errorMessage: null,
      responses: [
        {
          name: 'orders',
          partitions: [{ partitionIndex: 0, errorCode: 0, errorMessage: null }],
        },
      ],
    },
  ),
  ListPartitionReassignments: example(
    'admin-1',
    ListPartitionReassignmentsRequest,
    { topics: null },
    ListPartitionReassignmentsResponse,
    {
      errorCode: 0,
      errorMessage: null,
      topics: [
        {
          name: 'orders',
          partitions: [
            {
              partitionIndex: 0,
              replicas: [3, 1, 2],
              addingReplicas: [3],
              removingReplicas: [2],
            },
          ],
        },
      ],
    },
  ),
  AlterReplicaLogDirs: example(
    'admin-1',
    AlterReplicaLogDirsRequest,
    { dirs: [{ path: '/disk2/kafka', topics: [{ name: 'orders', partitions: [0] }] }] },
    AlterReplicaLogDirsResponse,
    { results: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }] },
  ),
  DescribeLogDirs: example(
    'admin-1',
    DescribeLogDirsRequest,
    { topics: null },
    DescribeLogDirsResponse,
    {
      errorCode: 0,
      results: [
        {
          errorCode: 0,
          logDir: '/disk1/kafka',
          topics: [
            {
              name: 'orders',
              partitions: [
                { partitionIndex: 0, partitionSize: 5120, offsetLag: 0, isFutureKey: false },
              ],
            },
          ],
          totalBytes: 107_374_182_400,
          usableBytes: 53_687_091_200,
        },
      ],
    },
  ),
}
