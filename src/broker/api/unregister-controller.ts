import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../../protocol/schema/unregister-controller.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/** Removes a controller's registration (Kafka's `ControllerApis.handleUnregisterController`). */
export const unregisterController = (services: ClusterAlterationServices): Handler =>
  handler(UnregisterControllerRequest, UnregisterControllerResponse, {
    handle: (context, request) => alterCluster(services, 'UnregisterController', request, context),
    refuse: (_, error) => toApiError(error),
  })
