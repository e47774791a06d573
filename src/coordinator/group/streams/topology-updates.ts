import { isDeepStrictEqual } from '../../../env/values.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { explained, invalidField } from '../../../protocol/rejection.ts'
import type { GroupServices } from '../group-services.ts'
import { invalidRequest } from '../modern/request-validation.ts'
import { configureTopology } from './configure-topology.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { ConfiguredTopology, StreamsTopology } from './topology.ts'
import { requiredTopics } from './topology.ts'

/** A group's topology, configured for the current topics. */
export interface CurrentTopology {
  readonly configured: ConfiguredTopology
  /** The hash of the topology's topics. */
  readonly metadataHash: bigint
}

/**
 * Returns the group's topology after a member declares its own (Kafka's
 * `GroupMetadataManager.maybeUpdateTopology`). The first declared topology wins. A member with an
 * older epoch may join, and gets the status STALE_TOPOLOGY.
 *
 * @throws KafkaError INVALID_REQUEST if the topology differs otherwise
 */
export function topologyAfter(
  { topology }: StreamsGroup,
  declared: StreamsTopology | null,
): StreamsTopology {
  if (declared !== null && declared.epoch < 0) {
    throw invalidField(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      'topology.epoch',
      '0 or more',
      declared.epoch,
    )
  }
  if (topology === undefined) {
    if (declared === null)
      throw explained(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        'neither the group nor the request has a topology',
      )
    return declared
  }
  if (declared === null || declared.epoch < topology.epoch) return topology
  if (sameTopology(topology, declared)) return topology
  throw invalidRequest('Topology updates are not supported yet.')
}

/** Compares topologies, ignoring the order of subtopologies. */
function sameTopology(a: StreamsTopology, b: StreamsTopology): boolean {
  // Fast path for the same order, which takes a tenth of the time.
  if (JSON.stringify(a) === JSON.stringify(b)) return true
  const byId = ({ subtopologies }: StreamsTopology) =>
    new Map(subtopologies.map((each) => [each.subtopologyId, each]))
  return a.epoch === b.epoch && isDeepStrictEqual(byId(a), byId(b))
}

/** Reconfigures the topology if one of its topics may have changed. */
export function currentTopology(
  group: StreamsGroup,
  topology: StreamsTopology,
  { clocks, metadata, topicHashes }: Pick<GroupServices, 'clocks' | 'metadata' | 'topicHashes'>,
): CurrentTopology {
  const { configured, metadataHash: formerHash, groupEpoch } = group
  const nowMs = clocks.logical.monotonicMs()
  if (
    group.topology !== undefined &&
    configured !== undefined &&
    !group.hasMetadataExpired(nowMs)
  ) {
    return { configured, metadataHash: formerHash }
  }
  const metadataHash = topicHashes.ofGroup(requiredTopics(topology.subtopologies))
  // After a change, keep refreshing until a new group epoch records it.
  if (metadataHash === formerHash) group.setMetadataRefreshed(nowMs, groupEpoch)
  if (configured !== undefined && metadataHash === formerHash) return { configured, metadataHash }
  const partitionCount = (name: string) => metadata.topic(name)?.partitionCount
  group.configured = configureTopology(topology, partitionCount)
  return { configured: group.configured, metadataHash }
}
