import { createAcls, deleteAcls } from './acls.ts'
import { allocateProducerIds } from './allocate-producer-ids.ts'
import { brokerHeartbeat } from './brokers/broker-heartbeat.ts'
import {
  registerBroker,
  registerController,
  unregisterBroker,
  unregisterController,
} from './brokers/registration.ts'
import type { ControllerApi, ControllerApis } from './channel.ts'
import { alterConfigs, incrementalAlterConfigs } from './configs/alter-configs.ts'
import { alterUserScramCredentials } from './credentials/alter-user-scram-credentials.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from './credentials/delegation-tokens.ts'
import type { Decide } from './decision.ts'
import { electLeaders } from './elections.ts'
import { alterClientQuotas } from './quotas/alter-client-quotas.ts'
import { alterPartition } from './topics/alter-partition.ts'
import {
  alterPartitionReassignments,
  listPartitionReassignments,
} from './topics/alter-partition-reassignments.ts'
import { assignReplicasToDirs } from './topics/assign-replicas-to-dirs.ts'
import { createPartitions } from './topics/create-partitions.ts'
import { createTopics } from './topics/create-topics.ts'
import { deleteTopics } from './topics/delete-topics.ts'
import { updateFeatures } from './update-features.ts'

export type DecideApi<A extends ControllerApi> = Decide<ControllerApis[A][0], ControllerApis[A][1]>

/** APIs that change the voter set. The Raft leader on the same node handles them. */
export type VoterApi = 'AddRaftVoter' | 'RemoveRaftVoter'
export type DecidedApi = Exclude<ControllerApi, VoterApi>

/** The handler of each controller API. */
export const decisions: {
  readonly [A in DecidedApi]: DecideApi<A>
} = {
  AllocateProducerIds: allocateProducerIds,
  AlterClientQuotas: alterClientQuotas,
  AlterConfigs: alterConfigs,
  AlterPartition: alterPartition,
  AlterPartitionReassignments: alterPartitionReassignments,
  AlterUserScramCredentials: alterUserScramCredentials,
  AssignReplicasToDirs: assignReplicasToDirs,
  BrokerHeartbeat: brokerHeartbeat,
  BrokerRegistration: registerBroker,
  ControllerRegistration: registerController,
  CreateAcls: createAcls,
  CreateDelegationToken: createDelegationToken,
  CreatePartitions: createPartitions,
  CreateTopics: createTopics,
  DeleteAcls: deleteAcls,
  DeleteTopics: deleteTopics,
  DescribeQuorum: ({ quorum }, request) => ({ records: [], response: quorum.describe(request) }),
  ElectLeaders: electLeaders,
  ExpireDelegationToken: expireDelegationToken,
  IncrementalAlterConfigs: incrementalAlterConfigs,
  UnregisterBroker: unregisterBroker,
  UnregisterController: unregisterController,
  ListPartitionReassignments: listPartitionReassignments,
  RenewDelegationToken: renewDelegationToken,
  UpdateFeatures: updateFeatures,
}
