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

export const StreamsGroupHeartbeatRequest = request('StreamsGroupHeartbeat', '0-1', '0+', () => ({
  groupId: groupId,
  memberId: string,
  memberEpoch: int32,
  endpointInformationEpoch: int32,
  instanceId: string.nullable.default(null),
  rackId: string.nullable.default(null),
  rebalanceTimeoutMs: int32.default(-1),
  topology: struct({
    epoch: int32,
    subtopologies: array({
      subtopologyId: string,
      sourceTopics: array(topicName),
      sourceTopicRegex: array(string),
      stateChangelogTopics: array(TopicInfo),
      repartitionSinkTopics: array(topicName),
      repartitionSourceTopics: array(TopicInfo),
      copartitionGroups: array({
        sourceTopics: array(int16),
        sourceTopicRegex: array(int16),
        repartitionSourceTopics: array(int16),
      }),
    }),
  }).nullable.default(null),
  activeTasks: array(TaskIds).nullable.default(null),
  standbyTasks: array(TaskIds).nullable.default(null),
  warmupTasks: array(TaskIds).nullable.default(null),
  processId: string.nullable.default(null),
  userEndpoint: Endpoint.nullable.default(null),
  clientTags: array(KeyValue).nullable.default(null),
  taskOffsets: array(TaskOffset).nullable.default(null),
  taskEndOffsets: array(TaskOffset).nullable.default(null),
  shutdownApplication: bool.default(false),
}))
export type StreamsGroupHeartbeatRequest = Infer<typeof StreamsGroupHeartbeatRequest>

const Status = struct({
  statusCode: int8,
  statusDetail: string,
})

const TopicPartition = struct({
  topic: topicName,
  partitions: array(int32),
})

export const StreamsGroupHeartbeatResponse = response('StreamsGroupHeartbeat', '0-1', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  errorMessage: string.nullable.default(null),
  memberId: string,
  memberEpoch: int32,
  heartbeatIntervalMs: int32,
  acceptableRecoveryLagLegacy: int32.in('0'),
  taskOffsetIntervalMs: int32,
  acceptableRecoveryLag: bigint.in('1+').ignorable.default(-1n),
  status: array(Status).nullable,
  activeTasks: array(TaskIds).nullable.default(null),
  standbyTasks: array(TaskIds).nullable.default(null),
  warmupTasks: array(TaskIds).nullable.default(null),
  topologyDescriptionRequired: bool.in('1+').default(false),
  endpointInformationEpoch: int32,
  partitionsByUserEndpoint: array({
    userEndpoint: Endpoint,
    activePartitions: array(TopicPartition),
    standbyPartitions: array(TopicPartition),
  }).nullable.default(null),
}))
export type StreamsGroupHeartbeatResponse = Infer<typeof StreamsGroupHeartbeatResponse>
