import { toApiError } from '../../controller/api-error.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { AlterConfigsRequest, AlterConfigsResponse } from '../../protocol/schema/alter-configs.ts'
import { forward } from '../cluster/forwarding.ts'
import {
  alterConfigsOf,
  type ConfigAlterationServices,
  requireAlterConfigs,
  requireBrokerSettings,
  requireStoredType,
  requireValues,
} from '../config/config-alteration.ts'

type Resource = AlterConfigsRequest['resources'][number]

/** Replaces all configs of resources (Kafka's `KafkaApis.handleAlterConfigsRequest`). */
export const alterConfigs = (services: ConfigAlterationServices): Handler =>
  handler(AlterConfigsRequest, AlterConfigsResponse, {
    handle: async (context, { resources, validateOnly }) => ({
      responses: await alterConfigsOf(
        resources,
        (resource) => check(services, context, resource),
        (remaining) => {
          const request = { resources: remaining, validateOnly }
          return forward(services, 'AlterConfigs', context.apiVersion, request, context)
        },
      ),
    }),
    refuse: ({ resources }, error) => ({
      responses: resources.map(({ resourceType, resourceName }) => ({
        ...toApiError(error),
        resourceType,
        resourceName,
      })),
    }),
  })

function check(
  { config, authorizer }: ConfigAlterationServices,
  context: RequestContext,
  resource: Resource,
): boolean {
  const { resourceType, resourceName, configs } = resource
  requireValues(resource)
  if (resourceType === ConfigResourceType.BROKER) {
    requireAlterConfigs(authorizer, context, resource, true)
    const settings = () => new Map(configs.map(({ name, value }) => [name, value ?? '']))
    requireBrokerSettings(config, context, resourceName, settings)
  } else {
    requireStoredType(resourceType)
  }
  requireAlterConfigs(authorizer, context, resource)
  return false
}
