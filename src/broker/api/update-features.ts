import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../protocol/schema/update-features.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/**
 * Updates finalized feature levels (Kafka's `ControllerApis.handleUpdateFeatures`, KIP-584).
 * Versions 0 and 1 return per-feature results, but only on success. Version 2 has none.
 */
export const updateFeatures = (services: ClusterAlterationServices): Handler =>
  handler(UpdateFeaturesRequest, UpdateFeaturesResponse, {
    handle: async (context, request) => {
      const response = await alterCluster(services, 'UpdateFeatures', request, context)
      const { errorCode } = response
      if (errorCode !== ErrorCode.NONE) return response
      const result = { errorCode, errorMessage: 'NONE' }
      const results = request.featureUpdates.map(({ feature }) => ({ feature, ...result }))
      return { ...response, results }
    },
    refuse: (_, error) => ({ ...toApiError(error), results: [] }),
  })
