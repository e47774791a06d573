import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../protocol/schema/unregister-broker.ts'
import { alterCluster, type ClusterAlterationServices } from '../cluster/cluster-alteration.ts'

/** Removes a broker's registration (Kafka's `ControllerApis.handleUnregisterBroker`). */
export const unregisterBroker = (services: ClusterAlterationServices): Handler =>
  handler(UnregisterBrokerRequest, UnregisterBrokerResponse, {
    handle: (context, request) => alterCluster(services, 'UnregisterBroker', request, context),
    refuse: (_, error) => toApiError(error),
  })
