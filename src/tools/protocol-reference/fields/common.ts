import type { FieldTexts } from '../types.ts'

/** Fields that have the same meaning in many APIs. */
export const common: FieldTexts = {
  errorCode: 'The error code; 0 means success.',
  errorMessage:
    'A human-readable error message. Null on success, or if the code needs no further detail.',
  throttleTimeMs:
    'The time in milliseconds that the client should back off after exceeding a quota. 0 if it is not throttled.',
  timeoutMs:
    'The maximum time in milliseconds that the broker waits for the operation. It then returns REQUEST_TIMED_OUT, although the operation may still complete.',
  validateOnly: 'If true, validates the request without applying it.',
  topics: 'One entry for each topic.',
  results: 'One entry for each topic.',
  responses: 'One entry for each topic.',
  topicName: 'The topic name.',
  topic: 'The topic name.',
  'topics.name': 'The topic name.',
  'topicData.name': 'The topic name.',
  'responses.name': 'The topic name.',
  topicId: 'The topic id. A topic that is deleted and recreated under the same name gets a new id.',
  partitions: 'The partitions of the topic that this message refers to.',
  partitionIndex: 'The partition index.',
  partition: 'The partition index.',
  index: 'The partition index.',
  partitionIndexes: 'The partition indexes.',
  leaderId: 'The broker id of the partition leader, or -1 if there is none or it is unknown.',
  leaderEpoch:
    'The leader epoch, which increases with every leader change. A lower epoch indicates stale metadata. -1 if unknown.',
  currentLeaderEpoch:
    'The leader epoch known to the sender. The broker returns an error on a mismatch, which fences stale clients and stale leaders. -1 skips the check.',
  currentLeader:
    'The current partition leader, which saves the client a Metadata request. It is valid after NOT_LEADER_OR_FOLLOWER, and in Fetch also after FENCED_LEADER_EPOCH.',
  'currentLeader.leaderId': 'The broker id of the current leader, or -1 if unknown.',
  nodeEndpoints: 'The endpoints of the brokers in `currentLeader`.',
  replicaNodes: 'The broker ids of the replicas. The first is the preferred leader.',
  isrNodes: 'The broker ids of the in-sync replicas, including the leader.',
  offlineReplicas: 'The broker ids of the replicas whose broker or log directory is offline.',
  isInternal: 'Whether this is an internal topic, such as `__consumer_offsets`.',
  brokers: 'One entry for each broker in the cluster.',
  nodeId: 'The node id (`node.id`).',
  brokerId: 'The broker id (`node.id`).',
  host: 'The host name or IP address to connect to.',
  port: 'The TCP port to connect to.',
  rack: 'The rack of the broker (`broker.rack`), or null if not set.',
  rackId: 'The rack of the client (`client.rack`), which an assignor can use. Null if not set.',
  clusterId:
    'The cluster id of the sender. A node in another cluster rejects the request. Null skips the check.',
  includeClusterAuthorizedOperations:
    'Whether to return the authorized operations for the cluster.',
  clusterAuthorizedOperations:
    'The authorized cluster operations, as a bit field indexed by ACL operation (bit 3 is READ). -2147483648 if not requested.',
  topicAuthorizedOperations:
    'The authorized topic operations, as a bit field indexed by ACL operation (bit 3 is READ). -2147483648 if not requested.',
  includeAuthorizedOperations: 'Whether to return the authorized operations for each group.',
  authorizedOperations:
    'The authorized group operations, as a bit field indexed by ACL operation (bit 3 is READ). -2147483648 if not requested.',
  replicaId: 'The id of the fetching replica, or -1 for a consumer.',
  logStartOffset:
    'The first offset in the partition; earlier records have been deleted. -1 if unknown.',
  highWatermark:
    'The first offset that is not yet on all in-sync replicas. Consumers can read only below it. -1 if unknown.',
  transactionalId:
    'The `transactional.id` of the producer. It is stable across restarts, so a new instance can complete the transactions of the previous one.',
  producerId:
    'The producer id from InitProducerId. Every batch carries it, so that brokers can detect duplicates.',
  producerEpoch:
    'The producer epoch, which increases when a new instance takes over the producer id and, with transaction version 2, after every transaction. Brokers reject older epochs.',
  firstOffset: 'The first offset of the range.',
  lastOffset: 'The last offset of the range, inclusive.',
}
