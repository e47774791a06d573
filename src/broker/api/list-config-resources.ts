import { ConfigResourceType } from '../../metadata/config/resource.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from '../../protocol/schema/list-config-resources.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'

/** This version lists only client metrics subscriptions (KIP-1142). */
const VERSION_OF_CLIENT_METRICS = 0

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType
const ALL: readonly ConfigResourceType[] = [TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP]

export interface ListConfigResourcesServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Lists config resources (Kafka's `KafkaApis.handleListConfigResources`). */
export const listConfigResources = ({
  metadata,
  authorizer,
}: ListConfigResourcesServices): Handler =>
  handler(ListConfigResourcesRequest, ListConfigResourcesResponse, {
    handle: (context, { resourceTypes }) => {
      const { DESCRIBE_CONFIGS } = AclOperation
      if (!authorizer.isAllowed(context, DESCRIBE_CONFIGS, ResourceType.CLUSTER, CLUSTER_NAME)) {
        throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      }
      const requested =
        context.apiVersion === VERSION_OF_CLIENT_METRICS ? [CLIENT_METRICS] : resourceTypes
      const unknown = requested.find((type) => !ALL.some((known) => known === type))
      if (unknown !== undefined) {
        throw invalidField(
          ErrorCode.UNSUPPORTED_VERSION,
          'a resource type',
          `one of ${ALL.join(', ')}`,
          unknown,
        )
      }
      const types = requested.length === 0 ? ALL : ALL.filter((type) => requested.includes(type))
      return {
        errorCode: ErrorCode.NONE,
        configResources: types.flatMap((resourceType) =>
          namesOf(metadata, resourceType).map((resourceName) => ({ resourceName, resourceType })),
        ),
      }
    },
    refuse: (_, { code }) => ({ errorCode: code, configResources: [] }),
  })

/** Topics and brokers are listed even if they have no config overrides. */
function namesOf(image: MetadataImage, type: ConfigResourceType): readonly string[] {
  switch (type) {
    case TOPIC:
      return [...image.topicsByName.keys()]
    case BROKER:
    case BROKER_LOGGER:
      return [...image.brokers.keys()].map(String)
    default:
      return image.configuredResources(type)
  }
}
