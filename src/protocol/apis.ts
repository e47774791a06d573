import { type ApiName, apiName } from './api-keys.ts'
import type { AnyMessage } from './codec/index.ts'
import { AddOffsetsToTxnRequest, AddOffsetsToTxnResponse } from './schema/add-offsets-to-txn.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from './schema/add-partitions-to-txn.ts'
import { AddRaftVoterRequest, AddRaftVoterResponse } from './schema/add-raft-voter.ts'
import {
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
} from './schema/allocate-producer-ids.ts'
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from './schema/alter-client-quotas.ts'
import { AlterConfigsRequest, AlterConfigsResponse } from './schema/alter-configs.ts'
import { AlterPartitionRequest, AlterPartitionResponse } from './schema/alter-partition.ts'
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from './schema/alter-partition-reassignments.ts'
import {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
} from './schema/alter-replica-log-dirs.ts'
import {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from './schema/alter-share-group-offsets.ts'
import {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from './schema/alter-user-scram-credentials.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from './schema/api-versions.ts'
import {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from './schema/assign-replicas-to-dirs.ts'
import { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from './schema/begin-quorum-epoch.ts'
import { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from './schema/broker-heartbeat.ts'
import {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from './schema/broker-registration.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from './schema/consumer-group-describe.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from './schema/consumer-group-heartbeat.ts'
import {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from './schema/controller-registration.ts'
import { CreateAclsRequest, CreateAclsResponse } from './schema/create-acls.ts'
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from './schema/create-delegation-token.ts'
import { CreatePartitionsRequest, CreatePartitionsResponse } from './schema/create-partitions.ts'
import { CreateTopicsRequest, CreateTopicsResponse } from './schema/create-topics.ts'
import { DeleteAclsRequest, DeleteAclsResponse } from './schema/delete-acls.ts'
import { DeleteGroupsRequest, DeleteGroupsResponse } from './schema/delete-groups.ts'
import { DeleteRecordsRequest, DeleteRecordsResponse } from './schema/delete-records.ts'
import {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from './schema/delete-share-group-offsets.ts'
import {
  DeleteShareGroupStateRequest,
  DeleteShareGroupStateResponse,
} from './schema/delete-share-group-state.ts'
import { DeleteTopicsRequest, DeleteTopicsResponse } from './schema/delete-topics.ts'
import { DescribeAclsRequest, DescribeAclsResponse } from './schema/describe-acls.ts'
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from './schema/describe-client-quotas.ts'
import { DescribeClusterRequest, DescribeClusterResponse } from './schema/describe-cluster.ts'
import { DescribeConfigsRequest, DescribeConfigsResponse } from './schema/describe-configs.ts'
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from './schema/describe-delegation-token.ts'
import { DescribeGroupsRequest, DescribeGroupsResponse } from './schema/describe-groups.ts'
import { DescribeLogDirsRequest, DescribeLogDirsResponse } from './schema/describe-log-dirs.ts'
import { DescribeProducersRequest, DescribeProducersResponse } from './schema/describe-producers.ts'
import { DescribeQuorumRequest, DescribeQuorumResponse } from './schema/describe-quorum.ts'
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from './schema/describe-share-group-offsets.ts'
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from './schema/describe-topic-partitions.ts'
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from './schema/describe-transactions.ts'
import {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from './schema/describe-user-scram-credentials.ts'
import { ElectLeadersRequest, ElectLeadersResponse } from './schema/elect-leaders.ts'
import { EndQuorumEpochRequest, EndQuorumEpochResponse } from './schema/end-quorum-epoch.ts'
import { EndTxnRequest, EndTxnResponse } from './schema/end-txn.ts'
import { EnvelopeRequest, EnvelopeResponse } from './schema/envelope.ts'
import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from './schema/expire-delegation-token.ts'
import { FetchRequest, FetchResponse } from './schema/fetch.ts'
import { FetchSnapshotRequest, FetchSnapshotResponse } from './schema/fetch-snapshot.ts'
import { FindCoordinatorRequest, FindCoordinatorResponse } from './schema/find-coordinator.ts'
import {
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponse,
} from './schema/get-telemetry-subscriptions.ts'
import { HeartbeatRequest, HeartbeatResponse } from './schema/heartbeat.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from './schema/incremental-alter-configs.ts'
import { InitProducerIdRequest, InitProducerIdResponse } from './schema/init-producer-id.ts'
import {
  InitializeShareGroupStateRequest,
  InitializeShareGroupStateResponse,
} from './schema/initialize-share-group-state.ts'
import { JoinGroupRequest, JoinGroupResponse } from './schema/join-group.ts'
import { LeaveGroupRequest, LeaveGroupResponse } from './schema/leave-group.ts'
import {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from './schema/list-config-resources.ts'
import { ListGroupsRequest, ListGroupsResponse } from './schema/list-groups.ts'
import { ListOffsetsRequest, ListOffsetsResponse } from './schema/list-offsets.ts'
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from './schema/list-partition-reassignments.ts'
import { ListTransactionsRequest, ListTransactionsResponse } from './schema/list-transactions.ts'
import { MetadataRequest, MetadataResponse } from './schema/metadata.ts'
import { OffsetCommitRequest, OffsetCommitResponse } from './schema/offset-commit.ts'
import { OffsetDeleteRequest, OffsetDeleteResponse } from './schema/offset-delete.ts'
import { OffsetFetchRequest, OffsetFetchResponse } from './schema/offset-fetch.ts'
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from './schema/offset-for-leader-epoch.ts'
import { ProduceRequest, ProduceResponse } from './schema/produce.ts'
import { PushTelemetryRequest, PushTelemetryResponse } from './schema/push-telemetry.ts'
import {
  ReadShareGroupStateRequest,
  ReadShareGroupStateResponse,
} from './schema/read-share-group-state.ts'
import {
  ReadShareGroupStateSummaryRequest,
  ReadShareGroupStateSummaryResponse,
} from './schema/read-share-group-state-summary.ts'
import { RemoveRaftVoterRequest, RemoveRaftVoterResponse } from './schema/remove-raft-voter.ts'
import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from './schema/renew-delegation-token.ts'
import { SaslAuthenticateRequest, SaslAuthenticateResponse } from './schema/sasl-authenticate.ts'
import { SaslHandshakeRequest, SaslHandshakeResponse } from './schema/sasl-handshake.ts'
import { ShareAcknowledgeRequest, ShareAcknowledgeResponse } from './schema/share-acknowledge.ts'
import { ShareFetchRequest, ShareFetchResponse } from './schema/share-fetch.ts'
import {
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from './schema/share-group-describe.ts'
import {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from './schema/share-group-heartbeat.ts'
import {
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
} from './schema/streams-group-describe.ts'
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from './schema/streams-group-heartbeat.ts'
import {
  StreamsGroupTopologyDescriptionUpdateRequest,
  StreamsGroupTopologyDescriptionUpdateResponse,
} from './schema/streams-group-topology-description-update.ts'
import { SyncGroupRequest, SyncGroupResponse } from './schema/sync-group.ts'
import { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from './schema/txn-offset-commit.ts'
import { UnregisterBrokerRequest, UnregisterBrokerResponse } from './schema/unregister-broker.ts'
import {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from './schema/unregister-controller.ts'
import { UpdateFeaturesRequest, UpdateFeaturesResponse } from './schema/update-features.ts'
import { UpdateRaftVoterRequest, UpdateRaftVoterResponse } from './schema/update-raft-voter.ts'
import { VoteRequest, VoteResponse } from './schema/vote.ts'
import {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from './schema/write-share-group-state.ts'
import { WriteTxnMarkersRequest, WriteTxnMarkersResponse } from './schema/write-txn-markers.ts'

/** The kind of listener that serves an API in Apache Kafka. */
export type ListenerKind = 'broker' | 'controller'

/** An API with its request and response schemas. */
export interface Api {
  readonly key: number
  readonly name: ApiName
  readonly request: AnyMessage
  readonly response: AnyMessage
  readonly listeners: readonly ListenerKind[]
}

function api(request: AnyMessage, response: AnyMessage, listeners: readonly ListenerKind[]): Api {
  return { key: request.key, name: apiName(request.key)!, request, response, listeners }
}

const broker = (request: AnyMessage, response: AnyMessage) => api(request, response, ['broker'])
const controller = (request: AnyMessage, response: AnyMessage) =>
  api(request, response, ['controller'])
const both = (request: AnyMessage, response: AnyMessage) =>
  api(request, response, ['broker', 'controller'])

const all: readonly Api[] = [
  broker(ProduceRequest, ProduceResponse),
  both(FetchRequest, FetchResponse),
  broker(ListOffsetsRequest, ListOffsetsResponse),
  broker(MetadataRequest, MetadataResponse),
  broker(OffsetCommitRequest, OffsetCommitResponse),
  broker(OffsetFetchRequest, OffsetFetchResponse),
  broker(FindCoordinatorRequest, FindCoordinatorResponse),
  broker(JoinGroupRequest, JoinGroupResponse),
  broker(HeartbeatRequest, HeartbeatResponse),
  broker(LeaveGroupRequest, LeaveGroupResponse),
  broker(SyncGroupRequest, SyncGroupResponse),
  broker(DescribeGroupsRequest, DescribeGroupsResponse),
  broker(ListGroupsRequest, ListGroupsResponse),
  both(SaslHandshakeRequest, SaslHandshakeResponse),
  both(ApiVersionsRequest, ApiVersionsResponse),
  both(CreateTopicsRequest, CreateTopicsResponse),
  both(DeleteTopicsRequest, DeleteTopicsResponse),
  broker(DeleteRecordsRequest, DeleteRecordsResponse),
  broker(InitProducerIdRequest, InitProducerIdResponse),
  broker(OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse),
  broker(AddPartitionsToTxnRequest, AddPartitionsToTxnResponse),
  broker(AddOffsetsToTxnRequest, AddOffsetsToTxnResponse),
  broker(EndTxnRequest, EndTxnResponse),
  broker(WriteTxnMarkersRequest, WriteTxnMarkersResponse),
  broker(TxnOffsetCommitRequest, TxnOffsetCommitResponse),
  both(DescribeAclsRequest, DescribeAclsResponse),
  both(CreateAclsRequest, CreateAclsResponse),
  both(DeleteAclsRequest, DeleteAclsResponse),
  both(DescribeConfigsRequest, DescribeConfigsResponse),
  both(AlterConfigsRequest, AlterConfigsResponse),
  broker(AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse),
  broker(DescribeLogDirsRequest, DescribeLogDirsResponse),
  both(SaslAuthenticateRequest, SaslAuthenticateResponse),
  both(CreatePartitionsRequest, CreatePartitionsResponse),
  both(CreateDelegationTokenRequest, CreateDelegationTokenResponse),
  both(RenewDelegationTokenRequest, RenewDelegationTokenResponse),
  both(ExpireDelegationTokenRequest, ExpireDelegationTokenResponse),
  both(DescribeDelegationTokenRequest, DescribeDelegationTokenResponse),
  broker(DeleteGroupsRequest, DeleteGroupsResponse),
  both(ElectLeadersRequest, ElectLeadersResponse),
  both(IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse),
  both(AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse),
  both(ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse),
  broker(OffsetDeleteRequest, OffsetDeleteResponse),
  broker(DescribeClientQuotasRequest, DescribeClientQuotasResponse),
  both(AlterClientQuotasRequest, AlterClientQuotasResponse),
  both(DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse),
  both(AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse),
  controller(VoteRequest, VoteResponse),
  controller(BeginQuorumEpochRequest, BeginQuorumEpochResponse),
  controller(EndQuorumEpochRequest, EndQuorumEpochResponse),
  both(DescribeQuorumRequest, DescribeQuorumResponse),
  controller(AlterPartitionRequest, AlterPartitionResponse),
  both(UpdateFeaturesRequest, UpdateFeaturesResponse),
  controller(EnvelopeRequest, EnvelopeResponse),
  controller(FetchSnapshotRequest, FetchSnapshotResponse),
  both(DescribeClusterRequest, DescribeClusterResponse),
  broker(DescribeProducersRequest, DescribeProducersResponse),
  controller(BrokerRegistrationRequest, BrokerRegistrationResponse),
  controller(BrokerHeartbeatRequest, BrokerHeartbeatResponse),
  both(UnregisterBrokerRequest, UnregisterBrokerResponse),
  broker(DescribeTransactionsRequest, DescribeTransactionsResponse),
  broker(ListTransactionsRequest, ListTransactionsResponse),
  controller(AllocateProducerIdsRequest, AllocateProducerIdsResponse),
  broker(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse),
  broker(ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse),
  controller(ControllerRegistrationRequest, ControllerRegistrationResponse),
  broker(GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse),
  broker(PushTelemetryRequest, PushTelemetryResponse),
  controller(AssignReplicasToDirsRequest, AssignReplicasToDirsResponse),
  broker(ListConfigResourcesRequest, ListConfigResourcesResponse),
  broker(DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse),
  broker(ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse),
  broker(ShareGroupDescribeRequest, ShareGroupDescribeResponse),
  broker(ShareFetchRequest, ShareFetchResponse),
  broker(ShareAcknowledgeRequest, ShareAcknowledgeResponse),
  both(AddRaftVoterRequest, AddRaftVoterResponse),
  both(RemoveRaftVoterRequest, RemoveRaftVoterResponse),
  controller(UpdateRaftVoterRequest, UpdateRaftVoterResponse),
  broker(InitializeShareGroupStateRequest, InitializeShareGroupStateResponse),
  broker(ReadShareGroupStateRequest, ReadShareGroupStateResponse),
  broker(WriteShareGroupStateRequest, WriteShareGroupStateResponse),
  broker(DeleteShareGroupStateRequest, DeleteShareGroupStateResponse),
  broker(ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse),
  broker(StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse),
  broker(StreamsGroupDescribeRequest, StreamsGroupDescribeResponse),
  broker(DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse),
  broker(AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse),
  broker(DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse),
  broker(
    StreamsGroupTopologyDescriptionUpdateRequest,
    StreamsGroupTopologyDescriptionUpdateResponse,
  ),
  both(UnregisterControllerRequest, UnregisterControllerResponse),
]

/** Every API of Kafka 4.4 that has a version, by key. */
export const apis: ReadonlyMap<number, Api> = new Map(all.map((each) => [each.key, each]))

/** Finds an API by name, ignoring case. Returns undefined for an API without versions. */
export function apiNamed(name: string): Api | undefined {
  const lower = name.toLowerCase()
  return [...apis.values()].find((each) => each.name.toLowerCase() === lower)
}
