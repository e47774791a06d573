import type { AclRequestServices } from '../broker/acl-request.js'
import { addRaftVoter } from '../broker/api/add-raft-voter.js'
import { alterClientQuotas } from '../broker/api/alter-client-quotas.js'
import { alterPartitionReassignments } from '../broker/api/alter-partition-reassignments.js'
import { alterUserScramCredentials } from '../broker/api/alter-user-scram-credentials.js'
import { createAcls } from '../broker/api/create-acls.js'
import { createDelegationToken } from '../broker/api/create-delegation-token.js'
import { createPartitions } from '../broker/api/create-partitions.js'
import { createTopics } from '../broker/api/create-topics.js'
import { deleteAcls } from '../broker/api/delete-acls.js'
import { type DeleteTopicsServices, deleteTopics } from '../broker/api/delete-topics.js'
import { electLeaders } from '../broker/api/elect-leaders.js'
import { expireDelegationToken } from '../broker/api/expire-delegation-token.js'
import { prepareLogLevels } from '../broker/api/incremental-alter-configs.js'
import { listPartitionReassignments } from '../broker/api/list-partition-reassignments.js'
import { removeRaftVoter } from '../broker/api/remove-raft-voter.js'
import { renewDelegationToken } from '../broker/api/renew-delegation-token.js'
import { unregisterBroker } from '../broker/api/unregister-broker.js'
import { unregisterController } from '../broker/api/unregister-controller.js'
import { updateFeatures } from '../broker/api/update-features.js'
import { requireClusterAccess } from '../broker/cluster/cluster-alteration.js'
import { alterConfigsOf, requireAlterConfigs } from '../broker/config/config-alteration.js'
import type { TokenServices } from '../broker/token-access.js'
import { toApiError } from '../controller/api-error.js'
import { ConfigResourceType } from '../metadata/config/resource.js'
import { type Handler, handler } from '../network/handler.js'
import { ApiKey } from '../protocol/api-keys.js'
import { apis } from '../protocol/apis.js'
import { ErrorCode, errorText } from '../protocol/errors.js'
import type { AlterConfigsRequest } from '../protocol/schema/alter-configs.js'
import type { IncrementalAlterConfigsRequest } from '../protocol/schema/incremental-alter-configs.js'
import { AclOperation } from '../security/authorizer.js'

const UNAUTHORIZED_MESSAGE = errorText(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)

/** Lists the handlers of requests that brokers forward to the controller. */
export const forwardedHandlers = (
  services: DeleteTopicsServices & AclRequestServices,
): Handler[] => [
  addRaftVoter(services),
  alterClientQuotas(services),
  alterPartitionReassignments(services),
  createAcls(services),
  alterUserScramCredentials(services),
  createPartitions(services),
  createTopics(services),
  deleteAcls(services),
  deleteTopics(services),
  electLeaders(services),
  removeRaftVoter(services),
  unregisterBroker(services),
  unregisterController(services),
  updateFeatures(services),
  listPartitionReassignments(services),
]

/** Lists the handlers of config changes, which are stricter if no broker has validated the request. */
export const configHandlers = (services: DeleteTopicsServices, isDirect: boolean): Handler[] => [
  alterConfigsHandler('AlterConfigs', services, isDirect),
  alterConfigsHandler('IncrementalAlterConfigs', services, isDirect),
]

/** Lists the delegation token handlers, whose result depends on how and to which node the client connected. */
export const tokenHandlers = (services: TokenServices): Handler[] => [
  createDelegationToken(services),
  renewDelegationToken(services),
  expireDelegationToken(services),
]

/** Handles a config change on the controller. A forwarding broker has already run the broker-side validation. */
function alterConfigsHandler(
  api: 'AlterConfigs' | 'IncrementalAlterConfigs',
  { controller, authorizer, config }: DeleteTopicsServices,
  isDirect: boolean,
): Handler {
  type Request = AlterConfigsRequest & IncrementalAlterConfigsRequest
  const { request, response } = apis.get(ApiKey[api])!
  return handler(request, response, {
    handle: async (context, body: Request) => ({
      responses: await alterConfigsOf(
        body.resources,
        (resource) => {
          if (resource.resourceType !== ConfigResourceType.BROKER_LOGGER) {
            requireAlterConfigs(authorizer, context, resource)
            return false
          }
          if (api === 'AlterConfigs') return false
          // As in Kafka, changing a controller's loggers requires CLUSTER_ACTION.
          requireClusterAccess(
            authorizer,
            context,
            AclOperation.CLUSTER_ACTION,
            UNAUTHORIZED_MESSAGE,
          )
          const apply = prepareLogLevels(resource, config)
          if (!body.validateOnly) apply()
          return true
        },
        (resources) =>
          controller.request(
            api,
            context.apiVersion,
            { ...body, resources },
            { ...context, isDirect },
          ),
      ),
    }),
    refuse: ({ resources }: Request, error) => ({
      responses: resources.map(({ resourceType, resourceName }) => ({
        ...toApiError(error),
        resourceType,
        resourceName,
      })),
    }),
  })
}
