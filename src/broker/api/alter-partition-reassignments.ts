import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../protocol/schema/alter-partition-reassignments.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/**
 * Starts or cancels partition reassignments (Kafka's
 * `ControllerApis.handleAlterPartitionReassignments`, KIP-455).
 */
export const alterPartitionReassignments = (services: ClusterAlterationServices): Handler =>
  handler(AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse, {
    handle: (context, request) =>
      alterCluster(services, 'AlterPartitionReassignments', request, context, request.timeoutMs),
    refuse: ({ topics }, error) => ({
      ...toApiError(error),
      responses: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          ...toApiError(error),
        })),
      })),
    }),
  })
