import type { FieldTexts } from '../types.ts'

/** Fields of controller and quorum APIs. */
export const cluster: FieldTexts = {
  brokerEpoch:
    'The broker epoch, which the controller assigns at registration. It changes on every restart, so that requests from a previous incarnation are rejected.',
  listeners: 'The endpoints of the node, one for each listener.',
  'listeners.name': 'The listener name.',
  leaderEndpoints: 'The endpoints of the leader, one for each listener.',
  'leaderEndpoints.name': 'The listener name.',
  securityProtocol:
    'The security protocol of the listener. 0: PLAINTEXT, 1: SSL, 2: SASL_PLAINTEXT, 3: SASL_SSL.',
  features: 'The features that the node supports, with their version ranges.',
  'features.name': 'The feature name, such as `metadata.version`.',
  minSupportedVersion: 'The lowest feature version that the node supports.',
  maxSupportedVersion: 'The highest feature version that the node supports.',
  incarnationId:
    'A random id that the process generates at startup. It distinguishes processes that use the same node id.',
  leaderRecoveryState: '1 if the leader is recovering from an unclean election; otherwise 0.',
  partitionEpoch:
    'The partition epoch, which increases on every change to the leader, replicas or ISR. An update with an older epoch is rejected.',
  voterId: 'The id of the voter, a controller that votes in the quorum.',
  voterDirectoryId:
    'The directory id of the voter. A controller with a replaced disk counts as a different voter, because it has lost its voting state.',
  replicaDirectoryId: 'The directory id of the replica.',
  position: 'The byte position of this chunk in the snapshot file.',
  snapshotId: 'The snapshot id. Its end offset and epoch also form the file name.',
  'snapshotId.endOffset': 'The first offset that the snapshot does not cover.',
  'snapshotId.epoch': 'The leader epoch of the last record that the snapshot covers.',
  feature: 'The feature name, such as `metadata.version`.',
  version: 'The version of this record.',
  eligibleLeaderReplicas:
    'The eligible leader replicas (ELR): brokers outside the ISR that have every committed record and can be elected (KIP-966).',
  lastKnownElr:
    'The last known eligible leader replicas, used when no replica is certain to have every committed record (KIP-966).',
  directories: 'The log directories with new replica assignments.',
  'directories.id': 'The id of the log directory.',
}

/** Fields of tiered storage. */
export const tiered: FieldTexts = {
  remoteLogSegmentId: 'The identity of the remote segment.',
  'remoteLogSegmentId.id': 'The id of the segment.',
  topicIdPartition: 'The partition that the segment belongs to.',
  'topicIdPartition.name': 'The topic name.',
  'topicIdPartition.id': 'The topic id.',
  maxTimestampMs:
    'The largest record timestamp in the segment, in milliseconds since the Unix epoch.',
  eventTimestampMs: 'The time of the event, in milliseconds since the Unix epoch.',
  segmentLeaderEpochs: 'The leader epochs in the segment, with their start offsets.',
  'segmentLeaderEpochs.leaderEpoch': 'The leader epoch.',
  'segmentLeaderEpochs.offset': 'The first offset in that epoch.',
  segmentSizeInBytes: 'The size of the segment, in bytes.',
  customMetadata: 'Custom metadata from the remote storage plugin. Null if there is none.',
  remoteLogSegmentState:
    '0: copy started, 1: copy finished, 2: deletion started, 3: deletion finished.',
  txnIndexEmpty: 'Whether the segment has no aborted transactions.',
}
