import { STREAMS_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained } from '../../protocol/rejection.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'

/**
 * Checks that streams groups are enabled (Kafka's `KafkaApis.isStreamsGroupProtocolEnabled`).
 *
 * @throws KafkaError UNSUPPORTED_VERSION
 */
export function requireStreamsProtocol(
  { features }: MetadataImage,
  config: DynamicBrokerConfig,
): void {
  const protocols = config.current.get('group.coordinator.rebalance.protocols')
  if (protocols.includes('streams') && (features.get(STREAMS_VERSION) ?? 0) > 0) return
  const cause = protocols.includes('streams')
    ? 'streams.version is 0'
    : 'group.coordinator.rebalance.protocols omits it'
  throw explained(
    ErrorCode.UNSUPPORTED_VERSION,
    `the streams protocol is disabled, because ${cause}`,
  )
}

interface NamedTopic {
  readonly name: string
}

/** The fields common to subtopologies in heartbeats and in descriptions. */
interface Subtopology {
  readonly sourceTopics: readonly string[]
  readonly repartitionSinkTopics: readonly string[]
  readonly repartitionSourceTopics: readonly NamedTopic[]
  readonly stateChangelogTopics: readonly NamedTopic[]
}

/** Returns the names of all topics in a topology. */
export function topicsOf(
  topology:
    | { readonly subtopologies?: readonly Subtopology[] | null | undefined }
    | null
    | undefined,
): string[] {
  const topics = (topology?.subtopologies ?? []).flatMap((subtopology) => [
    ...subtopology.sourceTopics,
    ...subtopology.repartitionSinkTopics,
    ...subtopology.repartitionSourceTopics.map(({ name }) => name),
    ...subtopology.stateChangelogTopics.map(({ name }) => name),
  ])
  return [...new Set(topics)]
}
