import { createAcls, deleteAcls } from './acls.js'
import { allocateProducerIds } from './allocate-producer-ids.js'
import { brokerHeartbeat } from './brokers/broker-heartbeat.js'
import {
  registerBroker,
  registerController,
  unregisterBroker,
  unregisterController,
} from './brokers/registration.js'
import type { ControllerApi, ControllerApis } from './channel.js'
import { alterConfigs, incrementalAlterConfigs } from './configs/alter-configs.js'
import { alterUserScramCredentials } from './credentials/alter-user-scram-credentials.js'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from './credentials/delegation-tokens.js'
import type { Decide } from './decision.js'
import { electLeaders } from './elections.js'
import { alterClientQuotas } from './quotas/alter-client-quotas.js'
import { alterPartition } from './topics/alter-partition.js'
import {
  alterPartitionReassignments,
  listPartitionReassignments,
} from './topics/alter-partition-reassignments.js'
import { assignReplicasToDirs } from './topics/assign-replicas-to-dirs.js'
import { createPartitions } from './topics/create-partitions.js'
import { createTopics } from './topics/create-topics.js'
import { deleteTopics } from './topics/delete-topics.js'
import { updateFeatures } from './update-features.js'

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
