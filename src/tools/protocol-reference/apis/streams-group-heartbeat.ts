import { NEXT_MEMBER_EPOCH, RACK_IF_CHANGED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'Kafka Streams application → group coordinator',
  purpose:
    'Handles the whole membership lifecycle in a streams group (KIP-1071): joining, heartbeating, receiving and revoking tasks, and leaving. The coordinator stores the topology, creates its internal topics, and assigns the tasks.',
  versions: {
    0: 'Initial version (KIP-1071).',
    1: 'The broker can request a topology description (KIP-1331) and report missing client tags. The acceptable recovery lag has 64 bits.',
  },
  errors: [
    'UNKNOWN_MEMBER_ID',
    'FENCED_MEMBER_EPOCH',
    'UNRELEASED_INSTANCE_ID',
    'FENCED_INSTANCE_ID',
    'GROUP_ID_NOT_FOUND',
    'GROUP_MAX_SIZE_REACHED',
    'STREAMS_INVALID_TOPOLOGY',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    memberId: 'The member id, which the client generates at startup and keeps.',
    memberEpoch:
      'The current member epoch. 0 joins the group, -1 leaves it, and -2 means that a static member is leaving temporarily.',
    endpointInformationEpoch:
      'The epoch of the endpoint information that the member has. The coordinator resends the information only if it has a newer epoch.',
    instanceId:
      'The `group.instance.id` of a static member. Null for dynamic members, or if unchanged.',
    rackId: RACK_IF_CHANGED,
    rebalanceTimeoutMs:
      'The maximum time in milliseconds that the member may take to revoke tasks. -1 if unchanged.',
    topology:
      'The topology of the application: its subtopologies and the topics they read and write. Present only when the member joins.',
    sourceTopicRegex: 'Regular expressions that match the source topics of the subtopology.',
    copartitionGroups:
      'Groups of topics that must have the same partition count, because the application joins them.',
    'copartitionGroups.sourceTopics': 'Indexes into the `sourceTopics` of the subtopology.',
    'copartitionGroups.sourceTopicRegex': 'Indexes into the `sourceTopicRegex` of the subtopology.',
    'copartitionGroups.repartitionSourceTopics':
      'Indexes into the `repartitionSourceTopics` of the subtopology.',
    activeTasks: 'The active tasks that the member owns. Null if unchanged.',
    standbyTasks:
      'The standby tasks that the member owns, whose state it replicates for fast failover. Null if unchanged.',
    warmupTasks:
      'The warm-up tasks that the member owns, whose state it restores before taking them over. Null if unchanged.',
    processId:
      "The id of the member's process. A process has one member per stream thread. Null if unchanged.",
    userEndpoint:
      'The endpoint for interactive queries (`application.server`). Null if not set or unchanged.',
    clientTags:
      'Tags of the process, such as its zone, which are used to distribute standby tasks. Null if unchanged.',
    taskOffsets: 'The restored changelog offsets of each task. Null if unchanged.',
    taskEndOffsets: 'The changelog end offsets of each task. Null if unchanged.',
    shutdownApplication:
      'Whether all members of the group must shut down. A member requests this after an unrecoverable error.',
  },
  response: {
    memberId: 'The member id.',
    memberEpoch: NEXT_MEMBER_EPOCH,
    acceptableRecoveryLagLegacy: 'Unused, and always 0.',
    topologyDescriptionRequired:
      'Whether the member should send StreamsGroupTopologyDescriptionUpdate.',
    acceptableRecoveryLag:
      'The maximum lag, in records, at which a task counts as caught up and can be taken over.',
    taskOffsetIntervalMs:
      'The interval at which the member reports its task offsets, in milliseconds.',
    status: 'Conditions that currently affect the group. Null if there are none.',
    statusCode:
      "0: the member's topology is stale. 1: source topics are missing. 2: copartitioned topics have different partition counts. 3: internal topics are missing. 4: the application must shut down. 5: the assignment is delayed. 6: the member lacks required client tags.",
    statusDetail: 'A description of the status, including the affected topics.',
    activeTasks: 'The assigned active tasks. Null if unchanged.',
    standbyTasks: 'The assigned standby tasks. Null if unchanged.',
    warmupTasks: 'The assigned warm-up tasks. Null if unchanged.',
    endpointInformationEpoch: 'The epoch of the endpoint information in this response.',
    partitionsByUserEndpoint:
      'The partitions hosted by each process, for routing interactive queries. Null if unchanged.',
    'partitionsByUserEndpoint.userEndpoint': 'The interactive query endpoint of the process.',
    activePartitions: 'The partitions of the active tasks of the process, by topic.',
    standbyPartitions: 'The partitions of the standby tasks of the process, by topic.',
  },
}
