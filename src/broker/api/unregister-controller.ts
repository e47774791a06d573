import { toApiError } from '../../controller/api-error.js'
import { type Handler, handler } from '../../network/handler.js'
import {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../../protocol/schema/unregister-controller.js'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.js'

/** Removes a controller's registration (Kafka's `ControllerApis.handleUnregisterController`). */
export const unregisterController = (services: ClusterAlterationServices): Handler =>
  handler(UnregisterControllerRequest, UnregisterControllerResponse, {
    handle: (context, request) => alterCluster(services, 'UnregisterController', request, context),
    refuse: (_, error) => toApiError(error),
  })
