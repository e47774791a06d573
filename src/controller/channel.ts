import { ANONYMOUS } from '../network/handler.ts'
import type {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from '../protocol/schema/add-raft-voter.ts'
import type {
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
} from '../protocol/schema/allocate-producer-ids.ts'
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../protocol/schema/alter-client-quotas.ts'
import type { AlterConfigsRequest, AlterConfigsResponse } from '../protocol/schema/alter-configs.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../protocol/schema/alter-partition.ts'
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../protocol/schema/alter-partition-reassignments.ts'
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
} from '../protocol/schema/alter-user-scram-credentials.ts'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../protocol/schema/assign-replicas-to-dirs.ts'
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../protocol/schema/broker-heartbeat.ts'
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../protocol/schema/broker-registration.ts'
import type {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from '../protocol/schema/controller-registration.ts'
import type { CreateAclsRequest, CreateAclsResponse } from '../protocol/schema/create-acls.ts'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from '../protocol/schema/create-delegation-token.ts'
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../protocol/schema/create-partitions.ts'
import type { CreateTopicsRequest, CreateTopicsResponse } from '../protocol/schema/create-topics.ts'
import type { DeleteAclsRequest, DeleteAclsResponse } from '../protocol/schema/delete-acls.ts'
import type { DeleteTopicsRequest, DeleteTopicsResponse } from '../protocol/schema/delete-topics.ts'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../protocol/schema/describe-quorum.ts'
import type { ElectLeadersRequest, ElectLeadersResponse } from '../protocol/schema/elect-leaders.ts'
import type {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from '../protocol/schema/expire-delegation-token.ts'
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../protocol/schema/incremental-alter-configs.ts'
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../protocol/schema/list-partition-reassignments.ts'
import type {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../protocol/schema/remove-raft-voter.ts'
import type {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from '../protocol/schema/renew-delegation-token.ts'
import type {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../protocol/schema/unregister-broker.ts'
import type {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../protocol/schema/unregister-controller.ts'
import type {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../protocol/schema/update-features.ts'

/** The request and response types of the controller APIs, by API name. */
export interface ControllerApis {
  AddRaftVoter: [AddRaftVoterRequest, AddRaftVoterResponse]
  AllocateProducerIds: [AllocateProducerIdsRequest, AllocateProducerIdsResponse]
  AlterClientQuotas: [AlterClientQuotasRequest, AlterClientQuotasResponse]
  AlterConfigs: [AlterConfigsRequest, AlterConfigsResponse]
  AlterPartition: [AlterPartitionRequest, AlterPartitionResponse]
  AlterPartitionReassignments: [
    AlterPartitionReassignmentsRequest,
    AlterPartitionReassignmentsResponse,
  ]
  AlterUserScramCredentials: [AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse]
  AssignReplicasToDirs: [AssignReplicasToDirsRequest, AssignReplicasToDirsResponse]
  BrokerHeartbeat: [BrokerHeartbeatRequest, BrokerHeartbeatResponse]
  BrokerRegistration: [BrokerRegistrationRequest, BrokerRegistrationResponse]
  ControllerRegistration: [ControllerRegistrationRequest, ControllerRegistrationResponse]
  CreateAcls: [CreateAclsRequest, CreateAclsResponse]
  CreateDelegationToken: [CreateDelegationTokenRequest, CreateDelegationTokenResponse]
  CreatePartitions: [CreatePartitionsRequest, CreatePartitionsResponse]
  CreateTopics: [CreateTopicsRequest, CreateTopicsResponse]
  DeleteAcls: [DeleteAclsRequest, DeleteAclsResponse]
  DeleteTopics: [DeleteTopicsRequest, DeleteTopicsResponse]
  DescribeQuorum: [DescribeQuorumRequest, DescribeQuorumResponse]
  ElectLeaders: [ElectLeadersRequest, ElectLeadersResponse]
  ExpireDelegationToken: [ExpireDelegationTokenRequest, ExpireDelegationTokenResponse]
  IncrementalAlterConfigs: [IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse]
  UnregisterBroker: [UnregisterBrokerRequest, UnregisterBrokerResponse]
  UnregisterController: [UnregisterControllerRequest, UnregisterControllerResponse]
  ListPartitionReassignments: [
    ListPartitionReassignmentsRequest,
    ListPartitionReassignmentsResponse,
  ]
  RemoveRaftVoter: [RemoveRaftVoterRequest, RemoveRaftVoterResponse]
  RenewDelegationToken: [RenewDelegationTokenRequest, RenewDelegationTokenResponse]
  UpdateFeatures: [UpdateFeaturesRequest, UpdateFeaturesResponse]
}

export type ControllerApi = keyof ControllerApis
export type ControllerRequest<A extends ControllerApi> = ControllerApis[A][0]
export type ControllerResponse<A extends ControllerApi> = Omit<
  ControllerApis[A][1],
  'throttleTimeMs'
>

/** The origin of a request, for authorization and logging. */
export interface ControllerRequestContext {
  /** Kafka's text form, e.g. `User:ANONYMOUS`. */
  readonly principal: string
  /** Whether the client authenticated with a delegation token. */
  readonly tokenAuthenticated?: boolean
  readonly clientId: string | null
  /** The client's IP address. Absent for a node's own requests. */
  readonly clientAddress?: string
  /** Whether the client sent the request to a controller listener, so that no broker has validated it. */
  readonly isDirect?: boolean
  /** The client's throttle time in ms. The controller may increase it. */
  throttleTimeMs?: number
}

/** The context of a request that a broker sends on its own behalf. */
export const OWN_REQUEST: ControllerRequestContext = { principal: ANONYMOUS, clientId: null }

/** The client id with which this process recreates the topics of a snapshot. Topic rules do not apply to them. */
export const RESTORE_CLIENT_ID = 'samsa-restore'

/** A broker's only route to the controller, whether in the same process or another. */
export interface ControllerChannel {
  /** Whether this node has stopped, so that no retry can succeed. */
  readonly isClosed?: boolean
  /**
   * Sends a request to the active controller and resolves once its records are committed. With an
   * in-process controller, this process's metadata listeners have also seen them by then. Request
   * errors are returned in the response, as on the wire.
   *
   * @throws KafkaError NOT_CONTROLLER if no active controller is reachable or it lost leadership
   *   before the commit, or REQUEST_TIMED_OUT. Both are retriable.
   */
  request<A extends ControllerApi>(
    api: A,
    version: number,
    request: ControllerRequest<A>,
    context: ControllerRequestContext,
  ): Promise<ControllerResponse<A>>
}
