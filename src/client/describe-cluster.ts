import { EncodeError } from '../protocol/codec/index.js'
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../protocol/schema/describe-cluster.js'
import type { RequestClient } from './node-client.js'

/** The first version that can include fenced brokers (KIP-1073). */
const VERSION = 2
const BROKER_ENDPOINTS = 1
const CONTROLLER_ENDPOINTS = 2

/** Describes the brokers, or the controllers if the node is one. The caller checks the error code. */
export function describeCluster(
  node: Pick<RequestClient, 'send'>,
  { isController = false, includeFencedBrokers = false, includeOperations = false },
): Promise<DescribeClusterResponse> {
  return node.send(DescribeClusterRequest, DescribeClusterResponse, VERSION, {
    includeClusterAuthorizedOperations: includeOperations,
    endpointType: isController ? CONTROLLER_ENDPOINTS : BROKER_ENDPOINTS,
    includeFencedBrokers,
  })
}

/** Describes the brokers, including the fenced ones if the cluster can list them (since Kafka 4.0). */
export async function describeAllBrokers(
  node: Pick<RequestClient, 'send'>,
): Promise<DescribeClusterResponse> {
  try {
    return await describeCluster(node, { includeFencedBrokers: true })
  } catch (error) {
    // The negotiated version lacks the field.
    if (error instanceof EncodeError) return describeCluster(node, {})
    throw error
  }
}
