import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { ElectLeadersRequest, ElectLeadersResponse } from '../../protocol/schema/elect-leaders.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/**
 * Triggers leader elections (Kafka's `ControllerApis.handleElectLeaders`, KIP-460). Version 0
 * supports only preferred elections and has no top-level error.
 */
export const electLeaders = (services: ClusterAlterationServices): Handler =>
  handler(ElectLeadersRequest, ElectLeadersResponse, {
    handle: (context, request) =>
      alterCluster(services, 'ElectLeaders', request, context, request.timeoutMs),
    refuse: ({ topicPartitions }, error, { apiVersion }) => {
      const failure = toApiError(error)
      return {
        errorCode: apiVersion === 0 ? ErrorCode.NONE : failure.errorCode,
        replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
          topic,
          partitionResult: partitions.map((partitionId) => ({ partitionId, ...failure })),
        })),
      }
    },
  })
