import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../protocol/schema/list-partition-reassignments.ts'
import { AclOperation } from '../../security/authorizer.ts'
import {
  type ClusterAlterationServices,
  requireClusterOperation,
} from '../cluster/cluster-alteration.ts'
import { forward } from '../cluster/forwarding.ts'

/**
 * Lists the ongoing reassignments from the controller (Kafka's
 * `ControllerApis.handleListPartitionReassignments`, KIP-455).
 */
export const listPartitionReassignments = (services: ClusterAlterationServices): Handler =>
  handler(ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse, {
    handle: (context, request) => {
      requireClusterOperation(services.authorizer, context, AclOperation.DESCRIBE)
      return forward(services, 'ListPartitionReassignments', context.apiVersion, request, context)
    },
    refuse: ({ topics }, error) => ({
      ...toApiError(error),
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          replicas: [],
          addingReplicas: [],
          removingReplicas: [],
        })),
      })),
    }),
  })
