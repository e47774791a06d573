import type { MetadataImage } from '../../metadata/image.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import type { Handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireClusterOperation } from '../cluster/cluster-alteration.ts'
import { describeNodes, EndpointType } from '../cluster/cluster-description.ts'

export interface DescribeControllersServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  /** Returns the leader of the metadata quorum. */
  readonly leaderId: () => number
}

/**
 * Handles DescribeCluster on a controller (Kafka's `ControllerApis.handleDescribeCluster`,
 * KIP-919).
 */
export const describeControllers = (services: DescribeControllersServices): Handler => {
  const { metadata, authorizer, leaderId } = services
  return describeNodes(authorizer, EndpointType.CONTROLLER, (_, context) => {
    if (!recordVersions(metadata.features).registerController) {
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_VERSION,
        'Direct-to-controller communication is not supported with the current MetadataVersion.',
      )
    }
    requireClusterOperation(authorizer, context, AclOperation.ALTER)
    return {
      clusterId: metadata.clusterId,
      controllerId: leaderId(),
      nodes: [...metadata.controllers.values()].flatMap(({ id, listeners }) => {
        const endpoint = listeners.find(({ name }) => name === context.listener)
        if (!endpoint) return []
        const { host, port } = endpoint
        return [{ brokerId: id, host, port, rack: null, isFenced: false }]
      }),
    }
  })
}
