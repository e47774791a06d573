import { toApiError } from '../../controller/api-error.ts'
import { ConfigResourceType, SAMSA_MARKER } from '../../metadata/config/resource.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../protocol/schema/describe-configs.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { aclResourceOf } from '../config/config-alteration.ts'
import { ConfigDescription } from '../config/config-description.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

export interface DescribeConfigsServices {
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

type Resource = DescribeConfigsRequest['resources'][number]
type ResourceResult = DescribeConfigsResponse['results'][number]

const TYPES: readonly number[] = Object.values(ConfigResourceType).filter((type) => type !== 0)

/** Describes configs and the sources of their values (Kafka's `ConfigHelper`). */
export const describeConfigs = (services: DescribeConfigsServices): Handler => {
  const description = new ConfigDescription(services.config, services.metadata)
  return handler(DescribeConfigsRequest, DescribeConfigsResponse, {
    handle: (context, request) => {
      const { resources } = request
      for (const { resourceType, resourceName } of resources) {
        if (TYPES.includes(resourceType)) continue
        const message = `Unexpected resource type ${resourceType} for resource ${resourceName}`
        throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
      }
      const results = resources.map((resource): ResourceResult => {
        const { resourceType, resourceName } = resource
        try {
          requireDescribeConfigs(services.authorizer, context, resource)
          const configs = description.entries(resource, request)
          const errorCode = ErrorCode.NONE
          return { errorCode, errorMessage: '', resourceType, resourceName, configs }
        } catch (error) {
          return { ...toApiError(error), resourceType, resourceName, configs: [] }
        }
      })
      return { results }
    },
    refuse: ({ resources }, error) => ({
      results: resources.map(({ resourceType, resourceName }) => ({
        ...toApiError(error),
        resourceType,
        resourceName,
        configs: [],
      })),
    }),
  })
}

function requireDescribeConfigs(
  authorizer: Authorizer,
  context: RequestContext,
  { resourceType, resourceName, configurationKeys }: Resource,
): void {
  // Any user of the command may learn that this is samsa.
  if (configurationKeys?.join() === SAMSA_MARKER && resourceType === ConfigResourceType.BROKER)
    return
  const [type, name, code] = aclResourceOf(resourceType, resourceName)
  if (authorizer.isAllowed(context, AclOperation.DESCRIBE_CONFIGS, type, name)) return
  throw new KafkaError(code, errorText(code))
}
