import { encodeToBuffer } from '../../../protocol/codec/index.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from '../../../protocol/schema/consumer-group-describe.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../protocol/schema/consumer-group-heartbeat.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../protocol/schema/consumer-protocol.ts'
import {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
} from '../../../protocol/schema/delete-groups.ts'
import {
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../../protocol/schema/describe-groups.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../protocol/schema/find-coordinator.ts'
import { HeartbeatRequest, HeartbeatResponse } from '../../../protocol/schema/heartbeat.ts'
import { JoinGroupRequest, JoinGroupResponse } from '../../../protocol/schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from '../../../protocol/schema/leave-group.ts'
import { ListGroupsRequest, ListGroupsResponse } from '../../../protocol/schema/list-groups.ts'
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../protocol/schema/offset-commit.ts'
import {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from '../../../protocol/schema/offset-delete.ts'
import { OffsetFetchRequest, OffsetFetchResponse } from '../../../protocol/schema/offset-fetch.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/schema/sync-group.ts'
import { type Examples, example } from './example.ts'
import { CLASSIC_MEMBER, MEMBER, ORDERS } from './scenario.ts'

const subscription = encodeToBuffer(ConsumerProtocolSubscription, 1, {
  topics: ['orders'],
  userData: null,
  ownedPartitions: [],
})
const assignment = encodeToBuffer(ConsumerProtocolAssignment, 1, {
  assignedPartitions: [{ topic: 'orders', partitions: [0, 1] }],
  userData: null,
})
const version = Buffer.from([0, 1])
const metadata = Buffer.concat([version, subscription])
const assigned = Buffer.concat([version, assignment])
const member = { groupId: 'billing', memberId: CLASSIC_MEMBER }
const both = { topicPartitions: [{ topicId: ORDERS, topicName: 'orders', partitions: [0, 1] }] }

export const groupExamples: Examples = {
  FindCoordinator: example(
    'billing-1',
    FindCoordinatorRequest,
    { keyType: 0, coordinatorKeys: ['billing'] },
    FindCoordinatorResponse,
    {
      coordinators: [
        { key: 'billing', nodeId: 2, host: 'kafka-2', port: 9092, errorCode: 0, errorMessage: '' },
      ],
    },
  ),
  JoinGroup: example(
    'billing-1',
    JoinGroupRequest,
    {
      ...member,
      sessionTimeoutMs: 45_000,
      rebalanceTimeoutMs: 300_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
    },
    JoinGroupResponse,
    {
      errorCode: 0,
      generationId: 1,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: CLASSIC_MEMBER,
      memberId: CLASSIC_MEMBER,
      members: [{ memberId: CLASSIC_MEMBER, metadata }],
    },
  ),
  SyncGroup: example(
    'billing-1',
    SyncGroupRequest,
    {
      ...member,
      generationId: 1,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: [{ memberId: CLASSIC_MEMBER, assignment: assigned }],
    },
    SyncGroupResponse,
    { errorCode: 0, protocolType: 'consumer', protocolName: 'range', assignment: assigned },
  ),
  Heartbeat: example(
    'billing-1',
    HeartbeatRequest,
    { ...member, generationId: 1 },
    HeartbeatResponse,
    { errorCode: 27 },
  ),
  LeaveGroup: example(
    'billing-1',
    LeaveGroupRequest,
    {
      groupId: 'billing',
      members: [
        { memberId: CLASSIC_MEMBER, groupInstanceId: null, reason: 'the consumer is being closed' },
      ],
    },
    LeaveGroupResponse,
    {
      errorCode: 0,
      members: [{ memberId: CLASSIC_MEMBER, groupInstanceId: null, errorCode: 0 }],
    },
  ),
  OffsetCommit: example(
    'billing-1',
    OffsetCommitRequest,
    {
      ...member,
      generationIdOrMemberEpoch: 1,
      topics: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              committedOffset: 42n,
              committedLeaderEpoch: 5,
              committedMetadata: '',
            },
          ],
        },
      ],
    },
    OffsetCommitResponse,
    { topics: [{ topicId: ORDERS, partitions: [{ partitionIndex: 0, errorCode: 0 }] }] },
  ),
  OffsetFetch: example(
    'billing-1',
    OffsetFetchRequest,
    {
      groups: [{ groupId: 'billing', topics: [{ topicId: ORDERS, partitionIndexes: [0] }] }],
      requireStable: true,
    },
    OffsetFetchResponse,
    {
      groups: [
        {
          groupId: 'billing',
          topics: [
            {
              topicId: ORDERS,
              partitions: [
                {
                  partitionIndex: 0,
                  committedOffset: 42n,
                  committedLeaderEpoch: 5,
                  metadata: '',
                  errorCode: 0,
                },
              ],
            },
          ],
        },
      ],
    },
  ),
  OffsetDelete: example(
    'admin-1',
    OffsetDeleteRequest,
    { groupId: 'billing', topics: [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }] },
    OffsetDeleteResponse,
    {
      errorCode: 0,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }],
    },
  ),
  DescribeGroups: example(
    'admin-1',
    DescribeGroupsRequest,
    { groups: ['billing'] },
    DescribeGroupsResponse,
    {
      groups: [
        {
          errorCode: 0,
          groupId: 'billing',
          groupState: 'Stable',
          protocolType: 'consumer',
          protocolData: 'range',
          members: [
            {
              memberId: CLASSIC_MEMBER,
              clientId: 'billing-1',
              clientHost: '/10.0.0.7',
              memberMetadata: metadata,
              memberAssignment: assigned,
            },
          ],
        },
      ],
    },
  ),
  ListGroups: example(
    'admin-1',
    ListGroupsRequest,
    { statesFilter: ['Stable'], typesFilter: [] },
    ListGroupsResponse,
    {
      errorCode: 0,
      groups: [
        {
          groupId: 'billing',
          protocolType: 'consumer',
          groupState: 'Stable',
          groupType: 'classic',
        },
      ],
    },
  ),
  DeleteGroups: example(
    'admin-1',
    DeleteGroupsRequest,
    { groupsNames: ['billing'] },
    DeleteGroupsResponse,
    { results: [{ groupId: 'billing', errorCode: 68 }] },
  ),
  ConsumerGroupHeartbeat: example(
    'billing-1',
    ConsumerGroupHeartbeatRequest,
    {
      groupId: 'billing',
      memberId: MEMBER,
      memberEpoch: 0,
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    },
    ConsumerGroupHeartbeatResponse,
    {
      errorCode: 0,
      memberId: MEMBER,
      memberEpoch: 2,
      heartbeatIntervalMs: 5000,
      assignment: { topicPartitions: [{ topicId: ORDERS, partitions: [0, 1] }] },
    },
  ),
  ConsumerGroupDescribe: example(
    'admin-1',
    ConsumerGroupDescribeRequest,
    { groupIds: ['billing'], includeAuthorizedOperations: false },
    ConsumerGroupDescribeResponse,
    {
      groups: [
        {
          errorCode: 0,
          groupId: 'billing',
          groupState: 'Stable',
          groupEpoch: 2,
          assignmentEpoch: 2,
          assignorName: 'uniform',
          members: [
            {
              memberId: MEMBER,
              memberEpoch: 2,
              clientId: 'billing-1',
              clientHost: '/10.0.0.7',
              subscribedTopicNames: ['orders'],
              assignment: both,
              targetAssignment: both,
              memberType: 1,
            },
          ],
        },
      ],
    },
  ),
}
