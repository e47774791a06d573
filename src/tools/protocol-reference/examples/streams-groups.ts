import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from '../../../protocol/schema/streams-group-describe.ts'
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../protocol/schema/streams-group-heartbeat.ts'
import {
  StreamsGroupTopologyDescriptionUpdateRequest,
  StreamsGroupTopologyDescriptionUpdateResponse,
} from '../../../protocol/schema/streams-group-topology-description-update.ts'
import { type Examples, example } from './example.ts'
import { MEMBER } from './scenario.ts'

const fine = { errorCode: 0, errorMessage: null }
const PROCESS = '9b1f6c52-7d0e-4f3a-8a65-1c2d3e4f5a6b'
const tasks = {
  activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
  standbyTasks: [],
  warmupTasks: [],
}
/** Counts the orders of each customer. */
const counting = {
  subtopologyId: '0',
  sourceTopics: ['orders'],
  stateChangelogTopics: [
    { name: 'billing-counts-changelog', partitions: 0, replicationFactor: 0, topicConfigs: [] },
  ],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
}

export const streamsGroupExamples: Examples = {
  StreamsGroupHeartbeat: example(
    'billing-1',
    StreamsGroupHeartbeatRequest,
    {
      groupId: 'billing',
      memberId: MEMBER,
      memberEpoch: 0,
      endpointInformationEpoch: 0,
      rebalanceTimeoutMs: 300_000,
      topology: {
        epoch: 0,
        subtopologies: [{ ...counting, sourceTopicRegex: [], copartitionGroups: [] }],
      },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
      processId: PROCESS,
    },
    StreamsGroupHeartbeatResponse,
    {
      ...fine,
      memberId: MEMBER,
      memberEpoch: 1,
      heartbeatIntervalMs: 5000,
      acceptableRecoveryLag: 10_000n,
      taskOffsetIntervalMs: 60_000,
      status: null,
      ...tasks,
      endpointInformationEpoch: 0,
    },
  ),
  StreamsGroupTopologyDescriptionUpdate: example(
    'billing-1',
    StreamsGroupTopologyDescriptionUpdateRequest,
    {
      groupId: 'billing',
      memberId: MEMBER,
      topologyEpoch: 0,
      topologyDescription: {
        subtopologies: [
          {
            subtopologyId: '0',
            nodes: [
              { name: 'read', nodeType: 1, sourceTopics: ['orders'], stores: [], successors: [] },
            ],
          },
        ],
        globalStores: [],
      },
    },
    StreamsGroupTopologyDescriptionUpdateResponse,
    fine,
  ),
  StreamsGroupDescribe: example(
    'admin-1',
    StreamsGroupDescribeRequest,
    { groupIds: ['billing'], includeAuthorizedOperations: false },
    StreamsGroupDescribeResponse,
    {
      groups: [
        {
          ...fine,
          groupId: 'billing',
          groupState: 'Stable',
          groupEpoch: 1,
          assignmentEpoch: 1,
          topology: { epoch: 0, subtopologies: [counting] },
          members: [
            {
              memberId: MEMBER,
              memberEpoch: 1,
              clientId: 'billing-1',
              clientHost: '/10.0.0.7',
              topologyEpoch: 0,
              processId: PROCESS,
              clientTags: [],
              taskOffsets: [],
              taskEndOffsets: [],
              assignment: tasks,
              targetAssignment: tasks,
              isClassic: false,
            },
          ],
        },
      ],
    },
  ),
}
