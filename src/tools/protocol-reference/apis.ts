import type { ApiName } from '../../protocol/api-keys.ts'
import { texts as addOffsetsToTxn } from './apis/add-offsets-to-txn.ts'
import { texts as addPartitionsToTxn } from './apis/add-partitions-to-txn.ts'
import { texts as addRaftVoter } from './apis/add-raft-voter.ts'
import { texts as allocateProducerIds } from './apis/allocate-producer-ids.ts'
import { texts as alterClientQuotas } from './apis/alter-client-quotas.ts'
import { texts as alterConfigs } from './apis/alter-configs.ts'
import { texts as alterPartition } from './apis/alter-partition.ts'
import { texts as alterPartitionReassignments } from './apis/alter-partition-reassignments.ts'
import { texts as alterReplicaLogDirs } from './apis/alter-replica-log-dirs.ts'
import { texts as alterShareGroupOffsets } from './apis/alter-share-group-offsets.ts'
import { texts as alterUserScramCredentials } from './apis/alter-user-scram-credentials.ts'
import { texts as apiVersions } from './apis/api-versions.ts'
import { texts as assignReplicasToDirs } from './apis/assign-replicas-to-dirs.ts'
import { texts as beginQuorumEpoch } from './apis/begin-quorum-epoch.ts'
import { texts as brokerHeartbeat } from './apis/broker-heartbeat.ts'
import { texts as brokerRegistration } from './apis/broker-registration.ts'
import { texts as consumerGroupDescribe } from './apis/consumer-group-describe.ts'
import { texts as consumerGroupHeartbeat } from './apis/consumer-group-heartbeat.ts'
import { texts as controllerRegistration } from './apis/controller-registration.ts'
import { texts as createAcls } from './apis/create-acls.ts'
import { texts as createDelegationToken } from './apis/create-delegation-token.ts'
import { texts as createPartitions } from './apis/create-partitions.ts'
import { texts as createTopics } from './apis/create-topics.ts'
import { texts as deleteAcls } from './apis/delete-acls.ts'
import { texts as deleteGroups } from './apis/delete-groups.ts'
import { texts as deleteRecords } from './apis/delete-records.ts'
import { texts as deleteShareGroupOffsets } from './apis/delete-share-group-offsets.ts'
import { texts as deleteShareGroupState } from './apis/delete-share-group-state.ts'
import { texts as deleteTopics } from './apis/delete-topics.ts'
import { texts as describeAcls } from './apis/describe-acls.ts'
import { texts as describeClientQuotas } from './apis/describe-client-quotas.ts'
import { texts as describeCluster } from './apis/describe-cluster.ts'
import { texts as describeConfigs } from './apis/describe-configs.ts'
import { texts as describeDelegationToken } from './apis/describe-delegation-token.ts'
import { texts as describeGroups } from './apis/describe-groups.ts'
import { texts as describeLogDirs } from './apis/describe-log-dirs.ts'
import { texts as describeProducers } from './apis/describe-producers.ts'
import { texts as describeQuorum } from './apis/describe-quorum.ts'
import { texts as describeShareGroupOffsets } from './apis/describe-share-group-offsets.ts'
import { texts as describeTopicPartitions } from './apis/describe-topic-partitions.ts'
import { texts as describeTransactions } from './apis/describe-transactions.ts'
import { texts as describeUserScramCredentials } from './apis/describe-user-scram-credentials.ts'
import { texts as electLeaders } from './apis/elect-leaders.ts'
import { texts as endQuorumEpoch } from './apis/end-quorum-epoch.ts'
import { texts as endTxn } from './apis/end-txn.ts'
import { texts as envelope } from './apis/envelope.ts'
import { texts as expireDelegationToken } from './apis/expire-delegation-token.ts'
import { texts as fetch } from './apis/fetch.ts'
import { texts as fetchSnapshot } from './apis/fetch-snapshot.ts'
import { texts as findCoordinator } from './apis/find-coordinator.ts'
import { texts as getTelemetrySubscriptions } from './apis/get-telemetry-subscriptions.ts'
import { texts as heartbeat } from './apis/heartbeat.ts'
import { texts as incrementalAlterConfigs } from './apis/incremental-alter-configs.ts'
import { texts as initProducerId } from './apis/init-producer-id.ts'
import { texts as initializeShareGroupState } from './apis/initialize-share-group-state.ts'
import { texts as joinGroup } from './apis/join-group.ts'
import { texts as leaveGroup } from './apis/leave-group.ts'
import { texts as listConfigResources } from './apis/list-config-resources.ts'
import { texts as listGroups } from './apis/list-groups.ts'
import { texts as listOffsets } from './apis/list-offsets.ts'
import { texts as listPartitionReassignments } from './apis/list-partition-reassignments.ts'
import { texts as listTransactions } from './apis/list-transactions.ts'
import { texts as metadata } from './apis/metadata.ts'
import { texts as offsetCommit } from './apis/offset-commit.ts'
import { texts as offsetDelete } from './apis/offset-delete.ts'
import { texts as offsetFetch } from './apis/offset-fetch.ts'
import { texts as offsetForLeaderEpoch } from './apis/offset-for-leader-epoch.ts'
import { texts as produce } from './apis/produce.ts'
import { texts as pushTelemetry } from './apis/push-telemetry.ts'
import { texts as readShareGroupState } from './apis/read-share-group-state.ts'
import { texts as readShareGroupStateSummary } from './apis/read-share-group-state-summary.ts'
import { texts as removeRaftVoter } from './apis/remove-raft-voter.ts'
import { texts as renewDelegationToken } from './apis/renew-delegation-token.ts'
import { texts as saslAuthenticate } from './apis/sasl-authenticate.ts'
import { texts as saslHandshake } from './apis/sasl-handshake.ts'
import { texts as shareAcknowledge } from './apis/share-acknowledge.ts'
import { texts as shareFetch } from './apis/share-fetch.ts'
import { texts as shareGroupDescribe } from './apis/share-group-describe.ts'
import { texts as shareGroupHeartbeat } from './apis/share-group-heartbeat.ts'
import { texts as streamsGroupDescribe } from './apis/streams-group-describe.ts'
import { texts as streamsGroupHeartbeat } from './apis/streams-group-heartbeat.ts'
import { texts as topologyDescriptionUpdate } from './apis/streams-group-topology-description-update.ts'
import { texts as syncGroup } from './apis/sync-group.ts'
import { texts as txnOffsetCommit } from './apis/txn-offset-commit.ts'
import { texts as unregisterBroker } from './apis/unregister-broker.ts'
import { texts as unregisterController } from './apis/unregister-controller.ts'
import { texts as updateFeatures } from './apis/update-features.ts'
import { texts as updateRaftVoter } from './apis/update-raft-voter.ts'
import { texts as vote } from './apis/vote.ts'
import { texts as writeShareGroupState } from './apis/write-share-group-state.ts'
import { texts as writeTxnMarkers } from './apis/write-txn-markers.ts'
import type { ApiTexts } from './types.ts'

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
