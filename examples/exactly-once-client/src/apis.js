// The messages of the API pages in docs/protocol, each in one version.
import { array, bytes, int8, int16, int32, int64, nullable, string, struct, uuid } from './types.js'

const list = (fields) => array(struct(fields))

function api(name, key, version, request, response, tagged) {
  return { name, key, version, request: struct(request), response: struct(response, tagged) }
}

const producer = { transactionalId: string, producerId: int64, producerEpoch: int16 }
const result = { throttleTimeMs: int32, errorCode: int16 }
const newEpoch = { ...result, producerId: int64, producerEpoch: int16 }
const partitionResults = {
  throttleTimeMs: int32,
  topics: list({ name: string, partitions: list({ partitionIndex: int32, errorCode: int16 }) }),
}

export const ApiVersions = api(
  'ApiVersions',
  18,
  3,
  { clientSoftwareName: string, clientSoftwareVersion: string },
  {
    errorCode: int16,
    apiKeys: list({ apiKey: int16, minVersion: int16, maxVersion: int16 }),
    throttleTimeMs: int32,
  },
  {
    2: {
      name: 'finalizedFeatures',
      type: list({ name: string, maxVersionLevel: int16, minVersionLevel: int16 }),
    },
  },
)

export const Metadata = api(
  'Metadata',
  3,
  12,
  {
    topics: list({ topicId: uuid, name: string }),
    allowAutoTopicCreation: int8,
    includeTopicAuthorizedOperations: int8,
  },
  {
    throttleTimeMs: int32,
    brokers: list({ nodeId: int32, host: string, port: int32, rack: string }),
    clusterId: string,
    controllerId: int32,
    topics: list({
      errorCode: int16,
      name: string,
      topicId: uuid,
      isInternal: int8,
      partitions: list({
        // Renamed from errorCode, so that one offline partition does not fail the whole response.
        leaderError: int16,
        partitionIndex: int32,
        leaderId: int32,
        leaderEpoch: int32,
        replicaNodes: array(int32),
        isrNodes: array(int32),
        offlineReplicas: array(int32),
      }),
      topicAuthorizedOperations: int32,
    }),
  },
)

export const FindCoordinator = api(
  'FindCoordinator',
  10,
  3,
  { key: string, keyType: int8 },
  { ...result, errorMessage: string, nodeId: int32, host: string, port: int32 },
)

const topicPartitions = list({ topicId: uuid, partitions: array(int32) })

export const ConsumerGroupHeartbeat = api(
  'ConsumerGroupHeartbeat',
  68,
  1,
  {
    groupId: string,
    memberId: string,
    memberEpoch: int32,
    instanceId: string,
    rackId: string,
    rebalanceTimeoutMs: int32,
    subscribedTopicNames: array(string),
    subscribedTopicRegex: string,
    serverAssignor: string,
    topicPartitions,
  },
  {
    ...result,
    errorMessage: string,
    memberId: string,
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    assignment: nullable(struct({ topicPartitions })),
  },
)

const committed = {
  partitionIndex: int32,
  committedOffset: int64,
  committedLeaderEpoch: int32,
  metadata: string,
}

export const OffsetFetch = api(
  'OffsetFetch',
  9,
  7,
  {
    groupId: string,
    topics: list({ name: string, partitionIndexes: array(int32) }),
    requireStable: int8,
  },
  {
    throttleTimeMs: int32,
    topics: list({ name: string, partitions: list({ ...committed, errorCode: int16 }) }),
    errorCode: int16,
  },
)

export const ListOffsets = api(
  'ListOffsets',
  2,
  6,
  {
    replicaId: int32,
    isolationLevel: int8,
    topics: list({
      name: string,
      partitions: list({ partitionIndex: int32, currentLeaderEpoch: int32, timestamp: int64 }),
    }),
  },
  {
    throttleTimeMs: int32,
    topics: list({
      name: string,
      partitions: list({
        partitionIndex: int32,
        errorCode: int16,
        timestamp: int64,
        offset: int64,
        leaderEpoch: int32,
      }),
    }),
  },
)

export const Fetch = api(
  'Fetch',
  1,
  12,
  {
    replicaId: int32,
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: int32,
    isolationLevel: int8,
    sessionId: int32,
    sessionEpoch: int32,
    topics: list({
      topic: string,
      partitions: list({
        partition: int32,
        currentLeaderEpoch: int32,
        fetchOffset: int64,
        lastFetchedEpoch: int32,
        logStartOffset: int64,
        partitionMaxBytes: int32,
      }),
    }),
    forgottenTopicsData: list({ topic: string, partitions: array(int32) }),
    rackId: string,
  },
  {
    ...result,
    sessionId: int32,
    responses: list({
      topic: string,
      partitions: list({
        partitionIndex: int32,
        errorCode: int16,
        highWatermark: int64,
        lastStableOffset: int64,
        logStartOffset: int64,
        abortedTransactions: list({ producerId: int64, firstOffset: int64 }),
        preferredReadReplica: int32,
        records: bytes,
      }),
    }),
  },
)

export const InitProducerId = api(
  'InitProducerId',
  22,
  5,
  { transactionalId: string, transactionTimeoutMs: int32, producerId: int64, producerEpoch: int16 },
  newEpoch,
)

export const AddPartitionsToTxn = api(
  'AddPartitionsToTxn',
  24,
  3,
  { ...producer, topics: list({ name: string, partitions: array(int32) }) },
  partitionResults,
)

export const AddOffsetsToTxn = api(
  'AddOffsetsToTxn',
  25,
  4,
  { ...producer, groupId: string },
  result,
)

/** Returns the APIs whose version depends on the transaction version of the cluster. */
export function transactionalApis(isVersion2) {
  const Produce = api(
    'Produce',
    0,
    isVersion2 ? 12 : 11,
    {
      transactionalId: string,
      acks: int16,
      timeoutMs: int32,
      topicData: list({ name: string, partitionData: list({ index: int32, records: bytes }) }),
    },
    {
      responses: list({
        name: string,
        partitionResponses: list({
          index: int32,
          errorCode: int16,
          baseOffset: int64,
          logAppendTimeMs: int64,
          logStartOffset: int64,
          recordErrors: list({ batchIndex: int32, batchIndexErrorMessage: string }),
          errorMessage: string,
        }),
      }),
      throttleTimeMs: int32,
    },
  )
  const TxnOffsetCommit = api(
    'TxnOffsetCommit',
    28,
    isVersion2 ? 5 : 4,
    {
      transactionalId: string,
      groupId: string,
      producerId: int64,
      producerEpoch: int16,
      generationId: int32,
      memberId: string,
      groupInstanceId: string,
      topics: list({ name: string, partitions: list(committed) }),
    },
    partitionResults,
  )
  const EndTxn = api(
    'EndTxn',
    26,
    isVersion2 ? 5 : 4,
    { ...producer, committed: int8 },
    isVersion2 ? newEpoch : result,
  )
  return { Produce, TxnOffsetCommit, EndTxn }
}
