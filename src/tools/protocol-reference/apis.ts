import type { ApiName } from '../../protocol/api-keys.js'
import { texts as addOffsetsToTxn } from './apis/add-offsets-to-txn.js'
import { texts as addPartitionsToTxn } from './apis/add-partitions-to-txn.js'
import { texts as addRaftVoter } from './apis/add-raft-voter.js'
import { texts as allocateProducerIds } from './apis/allocate-producer-ids.js'
import { texts as alterClientQuotas } from './apis/alter-client-quotas.js'
import { texts as alterConfigs } from './apis/alter-configs.js'
import { texts as alterPartition } from './apis/alter-partition.js'
import { texts as alterPartitionReassignments } from './apis/alter-partition-reassignments.js'
import { texts as alterReplicaLogDirs } from './apis/alter-replica-log-dirs.js'
import { texts as alterShareGroupOffsets } from './apis/alter-share-group-offsets.js'
import { texts as alterUserScramCredentials } from './apis/alter-user-scram-credentials.js'
import { texts as apiVersions } from './apis/api-versions.js'
import { texts as assignReplicasToDirs } from './apis/assign-replicas-to-dirs.js'
import { texts as beginQuorumEpoch } from './apis/begin-quorum-epoch.js'
import { texts as brokerHeartbeat } from './apis/broker-heartbeat.js'
import { texts as brokerRegistration } from './apis/broker-registration.js'
import { texts as consumerGroupDescribe } from './apis/consumer-group-describe.js'
import { texts as consumerGroupHeartbeat } from './apis/consumer-group-heartbeat.js'
import { texts as controllerRegistration } from './apis/controller-registration.js'
import { texts as createAcls } from './apis/create-acls.js'
import { texts as createDelegationToken } from './apis/create-delegation-token.js'
import { texts as createPartitions } from './apis/create-partitions.js'
import { texts as createTopics } from './apis/create-topics.js'
import { texts as deleteAcls } from './apis/delete-acls.js'
import { texts as deleteGroups } from './apis/delete-groups.js'
import { texts as deleteRecords } from './apis/delete-records.js'
import { texts as deleteShareGroupOffsets } from './apis/delete-share-group-offsets.js'
import { texts as deleteShareGroupState } from './apis/delete-share-group-state.js'
import { texts as deleteTopics } from './apis/delete-topics.js'
import { texts as describeAcls } from './apis/describe-acls.js'
import { texts as describeClientQuotas } from './apis/describe-client-quotas.js'
import { texts as describeCluster } from './apis/describe-cluster.js'
import { texts as describeConfigs } from './apis/describe-configs.js'
import { texts as describeDelegationToken } from './apis/describe-delegation-token.js'
import { texts as describeGroups } from './apis/describe-groups.js'
import { texts as describeLogDirs } from './apis/describe-log-dirs.js'
import { texts as describeProducers } from './apis/describe-producers.js'
import { texts as describeQuorum } from './apis/describe-quorum.js'
import { texts as describeShareGroupOffsets } from './apis/describe-share-group-offsets.js'
import { texts as describeTopicPartitions } from './apis/describe-topic-partitions.js'
import { texts as describeTransactions } from './apis/describe-transactions.js'
import { texts as describeUserScramCredentials } from './apis/describe-user-scram-credentials.js'
import { texts as electLeaders } from './apis/elect-leaders.js'
import { texts as endQuorumEpoch } from './apis/end-quorum-epoch.js'
import { texts as endTxn } from './apis/end-txn.js'
import { texts as envelope } from './apis/envelope.js'
import { texts as expireDelegationToken } from './apis/expire-delegation-token.js'
import { texts as fetch } from './apis/fetch.js'
import { texts as fetchSnapshot } from './apis/fetch-snapshot.js'
import { texts as findCoordinator } from './apis/find-coordinator.js'
import { texts as getTelemetrySubscriptions } from './apis/get-telemetry-subscriptions.js'
import { texts as heartbeat } from './apis/heartbeat.js'
import { texts as incrementalAlterConfigs } from './apis/incremental-alter-configs.js'
import { texts as initProducerId } from './apis/init-producer-id.js'
import { texts as initializeShareGroupState } from './apis/initialize-share-group-state.js'
import { texts as joinGroup } from './apis/join-group.js'
import { texts as leaveGroup } from './apis/leave-group.js'
import { texts as listConfigResources } from './apis/list-config-resources.js'
import { texts as listGroups } from './apis/list-groups.js'
import { texts as listOffsets } from './apis/list-offsets.js'
import { texts as listPartitionReassignments } from './apis/list-partition-reassignments.js'
import { texts as listTransactions } from './apis/list-transactions.js'
import { texts as metadata } from './apis/metadata.js'
import { texts as offsetCommit } from './apis/offset-commit.js'
import { texts as offsetDelete } from './apis/offset-delete.js'
import { texts as offsetFetch } from './apis/offset-fetch.js'
import { texts as offsetForLeaderEpoch } from './apis/offset-for-leader-epoch.js'
import { texts as produce } from './apis/produce.js'
import { texts as pushTelemetry } from './apis/push-telemetry.js'
import { texts as readShareGroupState } from './apis/read-share-group-state.js'
import { texts as readShareGroupStateSummary } from './apis/read-share-group-state-summary.js'
import { texts as removeRaftVoter } from './apis/remove-raft-voter.js'
import { texts as renewDelegationToken } from './apis/renew-delegation-token.js'
import { texts as saslAuthenticate } from './apis/sasl-authenticate.js'
import { texts as saslHandshake } from './apis/sasl-handshake.js'
import { texts as shareAcknowledge } from './apis/share-acknowledge.js'
import { texts as shareFetch } from './apis/share-fetch.js'
import { texts as shareGroupDescribe } from './apis/share-group-describe.js'
import { texts as shareGroupHeartbeat } from './apis/share-group-heartbeat.js'
import { texts as streamsGroupDescribe } from './apis/streams-group-describe.js'
import { texts as streamsGroupHeartbeat } from './apis/streams-group-heartbeat.js'
import { texts as topologyDescriptionUpdate } from './apis/streams-group-topology-description-update.js'
import { texts as syncGroup } from './apis/sync-group.js'
import { texts as txnOffsetCommit } from './apis/txn-offset-commit.js'
import { texts as unregisterBroker } from './apis/unregister-broker.js'
import { texts as unregisterController } from './apis/unregister-controller.js'
import { texts as updateFeatures } from './apis/update-features.js'
import { texts as updateRaftVoter } from './apis/update-raft-voter.js'
import { texts as vote } from './apis/vote.js'
import { texts as writeShareGroupState } from './apis/write-share-group-state.js'
import { texts as writeTxnMarkers } from './apis/write-txn-markers.js'
import type { ApiTexts } from './types.js'

/** Descriptions of every API that has supported versions. */
export const apiTexts: { readonly [name in ApiName]?: ApiTexts } = {
  Produce: produce,
  Fetch: fetch,
  ListOffsets: listOffsets,
  Metadata: metadata,
  OffsetCommit: offsetCommit,
  OffsetFetch: offsetFetch,
  FindCoordinator: findCoordinator,
  JoinGroup: joinGroup,
  Heartbeat: heartbeat,
  LeaveGroup: leaveGroup,
  SyncGroup: syncGroup,
  DescribeGroups: describeGroups,
  ListGroups: listGroups,
  SaslHandshake: saslHandshake,
  ApiVersions: apiVersions,
  CreateTopics: createTopics,
  DeleteTopics: deleteTopics,
  DeleteRecords: deleteRecords,
  InitProducerId: initProducerId,
  OffsetForLeaderEpoch: offsetForLeaderEpoch,
  AddPartitionsToTxn: addPartitionsToTxn,
  AddOffsetsToTxn: addOffsetsToTxn,
  EndTxn: endTxn,
  WriteTxnMarkers: writeTxnMarkers,
  TxnOffsetCommit: txnOffsetCommit,
  DescribeAcls: describeAcls,
  CreateAcls: createAcls,
  DeleteAcls: deleteAcls,
  DescribeConfigs: describeConfigs,
  AlterConfigs: alterConfigs,
  AlterReplicaLogDirs: alterReplicaLogDirs,
  DescribeLogDirs: describeLogDirs,
  SaslAuthenticate: saslAuthenticate,
  CreatePartitions: createPartitions,
  CreateDelegationToken: createDelegationToken,
  RenewDelegationToken: renewDelegationToken,
  ExpireDelegationToken: expireDelegationToken,
  DescribeDelegationToken: describeDelegationToken,
  DeleteGroups: deleteGroups,
  ElectLeaders: electLeaders,
  IncrementalAlterConfigs: incrementalAlterConfigs,
  AlterPartitionReassignments: alterPartitionReassignments,
  ListPartitionReassignments: listPartitionReassignments,
  OffsetDelete: offsetDelete,
  DescribeClientQuotas: describeClientQuotas,
  AlterClientQuotas: alterClientQuotas,
  DescribeUserScramCredentials: describeUserScramCredentials,
  AlterUserScramCredentials: alterUserScramCredentials,
  Vote: vote,
  BeginQuorumEpoch: beginQuorumEpoch,
  EndQuorumEpoch: endQuorumEpoch,
  DescribeQuorum: describeQuorum,
  AlterPartition: alterPartition,
  UpdateFeatures: updateFeatures,
  Envelope: envelope,
  FetchSnapshot: fetchSnapshot,
  DescribeCluster: describeCluster,
  DescribeProducers: describeProducers,
  BrokerRegistration: brokerRegistration,
  BrokerHeartbeat: brokerHeartbeat,
  UnregisterBroker: unregisterBroker,
  DescribeTransactions: describeTransactions,
  ListTransactions: listTransactions,
  AllocateProducerIds: allocateProducerIds,
  ConsumerGroupHeartbeat: consumerGroupHeartbeat,
  ConsumerGroupDescribe: consumerGroupDescribe,
  ControllerRegistration: controllerRegistration,
  GetTelemetrySubscriptions: getTelemetrySubscriptions,
  PushTelemetry: pushTelemetry,
  AssignReplicasToDirs: assignReplicasToDirs,
  ListConfigResources: listConfigResources,
  DescribeTopicPartitions: describeTopicPartitions,
  ShareGroupHeartbeat: shareGroupHeartbeat,
  ShareGroupDescribe: shareGroupDescribe,
  ShareFetch: shareFetch,
  ShareAcknowledge: shareAcknowledge,
  AddRaftVoter: addRaftVoter,
  RemoveRaftVoter: removeRaftVoter,
  UpdateRaftVoter: updateRaftVoter,
  InitializeShareGroupState: initializeShareGroupState,
  ReadShareGroupState: readShareGroupState,
  WriteShareGroupState: writeShareGroupState,
  DeleteShareGroupState: deleteShareGroupState,
  ReadShareGroupStateSummary: readShareGroupStateSummary,
  StreamsGroupHeartbeat: streamsGroupHeartbeat,
  StreamsGroupDescribe: streamsGroupDescribe,
  DescribeShareGroupOffsets: describeShareGroupOffsets,
  AlterShareGroupOffsets: alterShareGroupOffsets,
  DeleteShareGroupOffsets: deleteShareGroupOffsets,
  StreamsGroupTopologyDescriptionUpdate: topologyDescriptionUpdate,
  UnregisterController: unregisterController,
}
