import type { AclRequestServices } from '../broker/acl-request.ts'
import { addRaftVoter } from '../broker/api/add-raft-voter.ts'
import { alterClientQuotas } from '../broker/api/alter-client-quotas.ts'
import { alterPartitionReassignments } from '../broker/api/alter-partition-reassignments.ts'
import { alterUserScramCredentials } from '../broker/api/alter-user-scram-credentials.ts'
import { createAcls } from '../broker/api/create-acls.ts'
import { createDelegationToken } from '../broker/api/create-delegation-token.ts'
import { createPartitions } from '../broker/api/create-partitions.ts'
import { createTopics } from '../broker/api/create-topics.ts'
import { deleteAcls } from '../broker/api/delete-acls.ts'
import { type DeleteTopicsServices, deleteTopics } from '../broker/api/delete-topics.ts'
import { electLeaders } from '../broker/api/elect-leaders.ts'
import { expireDelegationToken } from '../broker/api/expire-delegation-token.ts'
import { prepareLogLevels } from '../broker/api/incremental-alter-configs.ts'
import { listPartitionReassignments } from '../broker/api/list-partition-reassignments.ts'
import { removeRaftVoter } from '../broker/api/remove-raft-voter.ts'
import { renewDelegationToken } from '../broker/api/renew-delegation-token.ts'
import { unregisterBroker } from '../broker/api/unregister-broker.ts'
import { unregisterController } from '../broker/api/unregister-controller.ts'
import { updateFeatures } from '../broker/api/update-features.ts'
import { requireClusterAccess } from '../broker/cluster/cluster-alteration.ts'
import { alterConfigsOf, requireAlterConfigs } from '../broker/config/config-alteration.ts'
import type { TokenServices } from '../broker/token-access.ts'
import { toApiError } from '../controller/api-error.ts'
import { ConfigResourceType } from '../metadata/config/resource.ts'
import { type Handler, handler } from '../network/handler.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { apis } from '../protocol/apis.ts'
import { ErrorCode, errorText } from '../protocol/errors.ts'
import type { AlterConfigsRequest } from '../protocol/schema/alter-configs.ts'
import type { IncrementalAlterConfigsRequest } from '../protocol/schema/incremental-alter-configs.ts'
import { AclOperation } from '../security/authorizer.ts'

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
