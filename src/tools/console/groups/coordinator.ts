import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata, partitionsIn } from '../../cluster-client/metadata.ts'

/** The partition of `__consumer_offsets` that stores a group. Its leader is the group's coordinator. */
export interface GroupPartition {
  readonly topic: string
  readonly partition: number
  readonly leader: number
}

/** Returns undefined if the topic is not accessible. */
export async function groupPartition(
  brokers: Brokers,
  groupId: string,
): Promise<GroupPartition | undefined> {
  const partitions = partitionsIn((await fetchMetadata(brokers, [OFFSETS_TOPIC])).topics)
  return partitions.length === 0
    ? undefined
    : partitions[partitionForKey(groupId, partitions.length)]
}
