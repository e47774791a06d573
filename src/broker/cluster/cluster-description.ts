import { toApiError } from '../../controller/api-error.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../../protocol/schema/describe-cluster.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
} from '../../security/authorizer.ts'
import { AUTHORIZED_OPERATIONS_OMITTED, authorizedOperations } from '../authorized-operations.ts'

/** `org.apache.kafka.common.EndpointType` (KIP-919). */
export const EndpointType = { BROKER: 1, CONTROLLER: 2 } as const
type EndpointType = (typeof EndpointType)[keyof typeof EndpointType]

interface DescribedNode {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly isFenced: boolean
}

/** The nodes that clients of one listener can reach. */
export interface ClusterDescription {
  readonly clusterId: string
  readonly nodes: readonly DescribedNode[]
  /** Reported only if it is one of `nodes`. */
  readonly controllerId: number
}

/**
 * Handles DescribeCluster for one endpoint type (Kafka's
 * `AuthHelper.computeDescribeClusterResponse`).
 *
 * @param type the type of this endpoint
 * @param describe may throw a KafkaError
 */
export const describeNodes = (
  authorizer: Authorizer,
  type: EndpointType,
  describe: (request: DescribeClusterRequest, context: RequestContext) => ClusterDescription,
): Handler =>
  handler(DescribeClusterRequest, DescribeClusterResponse, {
    handle: (context, request) => {
      const { clusterId, nodes, controllerId } = describe(request, context)
      requireEndpointType(type, request, context)
      return {
        errorCode: ErrorCode.NONE,
        clusterId,
        controllerId: nodes.some(({ brokerId }) => brokerId === controllerId) ? controllerId : -1,
        brokers: [...nodes],
        clusterAuthorizedOperations: operations(authorizer, context, request),
        endpointType: type,
      }
    },
    refuse: (_, error) => ({
      ...toApiError(error),
      clusterId: '',
      brokers: [],
    }),
  })

function requireEndpointType(
  type: EndpointType,
  { endpointType }: DescribeClusterRequest,
  { apiVersion }: RequestContext,
): void {
  if (endpointType === type) return
  const requested = nameOf(endpointType)
  if (requested !== undefined) {
    throw new KafkaError(
      apiVersion === 0 ? ErrorCode.INVALID_REQUEST : ErrorCode.MISMATCHED_ENDPOINT_TYPE,
      `The request was sent to an endpoint of type ${nameOf(type)}, but we wanted an endpoint of type ${requested}`,
    )
  }
  throw new KafkaError(
    apiVersion === 0 ? ErrorCode.INVALID_REQUEST : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
    `Unsupported endpoint type ${endpointType}`,
  )
}

const nameOf = (type: number): string | undefined =>
  Object.entries(EndpointType).find(([, code]) => code === type)?.[0]

function operations(
  authorizer: Authorizer,
  context: RequestContext,
  { includeClusterAuthorizedOperations }: DescribeClusterRequest,
): number {
  const { CLUSTER } = ResourceType
  if (!includeClusterAuthorizedOperations) return AUTHORIZED_OPERATIONS_OMITTED
  if (
    !authorizer.isAllowed(context, AclOperation.DESCRIBE, CLUSTER, CLUSTER_NAME, 'optional-logged')
  )
    return 0
  return authorizedOperations(authorizer, context, CLUSTER, CLUSTER_NAME)
}
