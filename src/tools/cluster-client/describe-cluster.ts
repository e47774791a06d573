import type { RequestClient } from '../../client/node-client.ts'
import { hasCode } from '../../client/retry.ts'
import { EncodeError } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../../protocol/schema/describe-cluster.ts'
import { fetchMetadata } from './metadata.ts'

/** The first version that can include fenced brokers (KIP-1073). */
const VERSION = 2
const BROKER_ENDPOINTS = 1
const CONTROLLER_ENDPOINTS = 2
const OPERATIONS_OMITTED = -(2 ** 31)

/** Describes the brokers, or the controllers if the node is one. The caller checks the error code. */
export async function describeCluster(
  node: Pick<RequestClient, 'send'>,
  { isController = false, includeFencedBrokers = false, includeOperations = false },
): Promise<DescribeClusterResponse> {
  try {
    return await node.send(DescribeClusterRequest, DescribeClusterResponse, VERSION, {
      includeClusterAuthorizedOperations: includeOperations,
      endpointType: isController ? CONTROLLER_ENDPOINTS : BROKER_ENDPOINTS,
      includeFencedBrokers,
    })
  } catch (error) {
    const isInMetadata = !isController && !includeFencedBrokers && !includeOperations
    if (isInMetadata && hasCode(error, ErrorCode.UNSUPPORTED_VERSION)) return fromMetadata(node)
    throw error
  }
}

/** For a broker without DescribeCluster. */
async function fromMetadata(client: Pick<RequestClient, 'send'>): Promise<DescribeClusterResponse> {
  const { clusterId, controllerId, brokers } = await fetchMetadata({ client }, [])
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    endpointType: BROKER_ENDPOINTS,
    clusterId: clusterId ?? '',
    controllerId,
    brokers: brokers.map(({ nodeId, host, port, rack }) => {
      return { brokerId: nodeId, host, port, rack, isFenced: false }
    }),
    clusterAuthorizedOperations: OPERATIONS_OMITTED,
  }
}

/** Describes the brokers, including the fenced ones if the cluster can list them (since Kafka 4.0). */
export async function describeAllBrokers(
  node: Pick<RequestClient, 'send'>,
): Promise<DescribeClusterResponse> {
  try {
    return await describeCluster(node, { includeFencedBrokers: true })
  } catch (error) {
    // The negotiated version lacks the field.
    if (error instanceof EncodeError || hasCode(error, ErrorCode.UNSUPPORTED_VERSION))
      return describeCluster(node, {})
    throw error
  }
}
