import { type Handler, handler } from '../network/handler.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { apis } from '../protocol/apis.ts'
import type { ControllerApi, ControllerChannel, ControllerResponse } from './channel.ts'

/** The inter-node controller APIs, each with the other fields of its error response. */
const ERROR_FIELDS = {
  AllocateProducerIds: { producerIdStart: 0, producerIdLen: 0 },
  AlterPartition: { topics: [] },
  AssignReplicasToDirs: { directories: [] },
  BrokerHeartbeat: { isCaughtUp: false, isFenced: true, shouldShutDown: false },
  BrokerRegistration: { brokerEpoch: -1 },
  ControllerRegistration: { errorMessage: null },
} satisfies { [A in ControllerApi]?: Omit<ControllerResponse<A>, 'errorCode'> }

/** Creates the handlers for the requests that other nodes send to the controller. */
export function controllerHandlers(controller: ControllerChannel): Handler[] {
  return (Object.keys(ERROR_FIELDS) as (keyof typeof ERROR_FIELDS)[]).map((api) => {
    const { request, response } = apis.get(ApiKey[api])!
    return handler(request, response, {
      handle: (context, body) => controller.request(api, context.apiVersion, body, context),
      refuse: (_, { code }) => ({ ...ERROR_FIELDS[api], errorCode: code }),
    })
  })
}
