import type { MetadataImage } from '../../metadata/image.ts'
import type { Handler } from '../../network/handler.ts'
import type { Authorizer } from '../../security/authorizer.ts'
import { describeNodes, EndpointType } from '../cluster/cluster-description.ts'
import { controllerIdFor, nodeOf } from '../cluster/metadata-view.ts'

export interface DescribeClusterServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Describes the cluster id and brokers (Kafka's `KafkaApis.handleDescribeCluster`). */
export const describeCluster = ({ metadata, authorizer }: DescribeClusterServices): Handler =>
  describeNodes(authorizer, EndpointType.BROKER, ({ includeFencedBrokers }, { listener }) => ({
    clusterId: metadata.clusterId,
    controllerId: controllerIdFor(metadata),
    nodes: [...metadata.brokers.values()]
      .filter(({ fenced }) => includeFencedBrokers || !fenced)
      .flatMap(({ id, fenced }) => {
        const node = nodeOf(metadata, id, listener)
        if (node === undefined) return []
        const { nodeId, ...address } = node
        return [{ brokerId: nodeId, ...address, isFenced: fenced }]
      }),
  }))
