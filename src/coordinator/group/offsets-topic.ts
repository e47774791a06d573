import {
  bucketsOfGrownConcurrentMap,
  inHashOrder,
  topicPartitionHashCode,
} from '../../protocol/java/hash.ts'
import type { GroupCoordinatorConfig } from './group-config.ts'

/** The internal topic that stores groups and their offsets. */
export const OFFSETS_TOPIC = '__consumer_offsets'

/** Returns the configs for creating the topic (Kafka's `groupMetadataTopicConfigs`). */
export function offsetsTopicConfigs(config: GroupCoordinatorConfig): ReadonlyMap<string, string> {
  return new Map([
    ['cleanup.policy', 'compact'],
    ['compression.type', 'producer'],
    ['segment.bytes', `${config.offsetsTopicSegmentBytes}`],
  ])
}

/** Sorts partitions in the iteration order of Kafka's `coordinators` map. */
export function partitionsInOrder(partitions: readonly number[]): number[] {
  return inHashOrder(
    partitions,
    (partition) => topicPartitionHashCode(OFFSETS_TOPIC, partition),
    bucketsOfGrownConcurrentMap(partitions.length),
  )
}
