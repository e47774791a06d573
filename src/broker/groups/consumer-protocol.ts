import { GROUP_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained } from '../../protocol/rejection.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

/**
 * Checks that the consumer protocol is enabled (Kafka's
 * `KafkaApis.isConsumerGroupProtocolEnabled`).
 *
 * @throws KafkaError UNSUPPORTED_VERSION
 */
export function requireConsumerProtocol({
  metadata,
  config,
}: {
  readonly metadata: MetadataImage
  readonly config: DynamicBrokerConfig
}): void {
  const protocols = config.current.get('group.coordinator.rebalance.protocols')
  // Kafka 3 has the protocol, but not the feature.
  const hasFeature = config.current.oldRelease || (metadata.features.get(GROUP_VERSION) ?? 0) > 0
  if (protocols.includes('consumer') && hasFeature) return
  const cause = hasFeature ? 'group.coordinator.rebalance.protocols omits it' : 'group.version is 0'
  throw explained(
    ErrorCode.UNSUPPORTED_VERSION,
    `the consumer protocol is disabled, because ${cause}`,
  )
}
