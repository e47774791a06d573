import {
  array,
  bigint,
  bool,
  groupId,
  type Infer,
  int8,
  int16,
  int32,
  request,
  response,
  string,
  struct,
  topicName,
  uint16,
} from '../codec/index.ts'
import { TopologyDescription } from './streams-group-topology-description-update.ts'

export const StreamsGroupDescribeRequest = request('StreamsGroupDescribe', '0-1', '0+', () => ({
  groupIds: array(groupId),
  includeAuthorizedOperations: bool,
  includeTopologyDescription: bool.in('1+').default(false),
}))
export type StreamsGroupDescribeRequest = Infer<typeof StreamsGroupDescribeRequest>

const Endpoint = struct({
  host: string,
  port: uint16,
})

const TaskOffset = struct({
  subtopologyId: string,
  partition: int32,
  offset: bigint,
})

const TaskIds = struct({
  subtopologyId: string,
  partitions: array(int32),
})

const Assignment = struct({
  activeTasks: array(TaskIds),
  standbyTasks: array(TaskIds),
  warmupTasks: array(TaskIds),
})

const KeyValue = struct({
  key: string,
  value: string,
})

const TopicInfo = struct({
  name: topicName,
  partitions: int32,
  replicationFactor: int16,
  topicConfigs: array(KeyValue),
})

export const StreamsGroupDescribeResponse = response('StreamsGroupDescribe', '0-1', '0+', () => ({
  throttleTimeMs: int32.default(0),
  groups: array({
    errorCode: int16,
    errorMessage: string.nullable.default(null),
    groupId: groupId,
    groupState: string,
    groupEpoch: int32,
    assignmentEpoch: int32,
    topology: struct({
      epoch: int32,
      subtopologies: array({
        subtopologyId: string,
        sourceTopics: array(topicName),
        repartitionSinkTopics: array(topicName),
        stateChangelogTopics: array(TopicInfo),
        repartitionSourceTopics: array(TopicInfo),
      }).nullable.default(null),
    }).nullable.default(null),
    members: array({
      memberId: string,
      memberEpoch: int32,
      instanceId: string.nullable.default(null),
      rackId: string.nullable.default(null),
      clientId: string,
      clientHost: string,
      topologyEpoch: int32,
      processId: string,
      userEndpoint: Endpoint.nullable.default(null),
      clientTags: array(KeyValue),
      taskOffsets: array(TaskOffset),
      taskEndOffsets: array(TaskOffset),
      assignment: Assignment,
      targetAssignment: Assignment,
      isClassic: bool,
    }),
    authorizedOperations: int32.default(-2147483648),
    topologyDescription: TopologyDescription.in('1+').nullable.default(null),
    topologyDescriptionStatus: int8.in('1+').default(0),
    assignorName: string.in('1+').nullable.ignorable.default(null),
  }),
}))
export type StreamsGroupDescribeResponse = Infer<typeof StreamsGroupDescribeResponse>
