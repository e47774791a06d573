import { buildBatch } from '../../../protocol/records/builder.ts'
import {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../../protocol/schema/alter-share-group-offsets.ts'
import {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '../../../protocol/schema/delete-share-group-offsets.ts'
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../../../protocol/schema/describe-share-group-offsets.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../protocol/schema/share-acknowledge.ts'
import { ShareFetchRequest, ShareFetchResponse } from '../../../protocol/schema/share-fetch.ts'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../../protocol/schema/share-group-describe.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../protocol/schema/share-group-heartbeat.ts'
import { type Examples, example } from './example.ts'
import { MEMBER, NOON, ORDERS } from './scenario.ts'

const member = { groupId: 'billing', memberId: MEMBER }
const fine = { errorCode: 0, errorMessage: null }
const leader = { leaderId: 2, leaderEpoch: 5 }
const partition = { topicPartitions: [{ topicId: ORDERS, topicName: 'orders', partitions: [0] }] }

export const shareGroupExamples: Examples = {
  ShareGroupHeartbeat: example(
    'billing-1',
    ShareGroupHeartbeatRequest,
    { ...member, memberEpoch: 0, subscribedTopicNames: ['orders'] },
    ShareGroupHeartbeatResponse,
    {
      ...fine,
      memberId: MEMBER,
      memberEpoch: 1,
      heartbeatIntervalMs: 5000,
      assignment: { topicPartitions: [] },
    },
  ),
  ShareGroupDescribe: example(
    'admin-1',
    ShareGroupDescribeRequest,
    { groupIds: ['billing'], includeAuthorizedOperations: false },
    ShareGroupDescribeResponse,
    {
      groups: [
        {
          ...fine,
          groupId: 'billing',
          groupState: 'Stable',
          groupEpoch: 1,
          assignmentEpoch: 1,
          assignorName: 'simple',
          members: [
            {
              memberId: MEMBER,
              memberEpoch: 1,
              clientId: 'billing-1',
              clientHost: '/10.0.0.7',
              subscribedTopicNames: ['orders'],
              assignment: partition,
            },
          ],
        },
      ],
    },
  ),
  ShareFetch: example(
    'billing-1',
    ShareFetchRequest,
    {
      ...member,
      shareSessionEpoch: 0,
      maxWaitMs: 500,
      minBytes: 1,
      maxRecords: 500,
      batchSize: 500,
      topics: [
        { topicId: ORDERS, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] },
      ],
      forgottenTopicsData: [],
    },
    ShareFetchResponse,
    {
      ...fine,
      acquisitionLockTimeoutMs: 30_000,
      responses: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              ...fine,
              acknowledgeErrorCode: 0,
              acknowledgeErrorMessage: null,
              currentLeader: leader,
              records: buildBatch({
                records: [{ key: Buffer.from('ann'), value: Buffer.from('{"book":"Emma"}') }],
                timestamp: NOON,
                baseOffset: 41,
                partitionLeaderEpoch: 5,
              }),
              acquiredRecords: [{ firstOffset: 41, lastOffset: 41, deliveryCount: 1 }],
            },
          ],
        },
      ],
      nodeEndpoints: [],
    },
  ),
  ShareAcknowledge: example(
    'billing-1',
    ShareAcknowledgeRequest,
    {
      ...member,
      shareSessionEpoch: 1,
      topics: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              acknowledgementBatches: [{ firstOffset: 41, lastOffset: 41, acknowledgeTypes: [1] }],
            },
          ],
        },
      ],
    },
    ShareAcknowledgeResponse,
    {
      ...fine,
      acquisitionLockTimeoutMs: 30_000,
      responses: [
        {
          topicId: ORDERS,
          partitions: [{ partitionIndex: 0, ...fine, currentLeader: leader }],
        },
      ],
      nodeEndpoints: [],
    },
  ),
  DescribeShareGroupOffsets: example(
    'admin-1',
    DescribeShareGroupOffsetsRequest,
    { groups: [{ groupId: 'billing', topics: [{ topicName: 'orders', partitions: [0] }] }] },
    DescribeShareGroupOffsetsResponse,
    {
      groups: [
        {
          groupId: 'billing',
          topics: [
            {
              topicName: 'orders',
              topicId: ORDERS,
              partitions: [{ partitionIndex: 0, startOffset: 41, leaderEpoch: 5, lag: 1, ...fine }],
            },
          ],
          ...fine,
        },
      ],
    },
  ),
  AlterShareGroupOffsets: example(
    'admin-1',
    AlterShareGroupOffsetsRequest,
    {
      groupId: 'billing',
      topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
    },
    AlterShareGroupOffsetsResponse,
    {
      ...fine,
      responses: [
        { topicName: 'orders', topicId: ORDERS, partitions: [{ partitionIndex: 0, ...fine }] },
      ],
    },
  ),
  DeleteShareGroupOffsets: example(
    'admin-1',
    DeleteShareGroupOffsetsRequest,
    { groupId: 'billing', topics: [{ topicName: 'orders' }] },
    DeleteShareGroupOffsetsResponse,
    { ...fine, responses: [{ topicName: 'orders', topicId: ORDERS, ...fine }] },
  ),
}
