import type { Brokers } from '../../client/brokers.js'
import { EARLIEST } from '../../client/list-offsets.js'
import { fetchMetadata } from '../../client/metadata.js'
import { partitionName } from '../../protocol/topic-partition.js'
import { offsetsAt } from './offsets.js'

/** Returns whether a partition of a coordinator's internal topic has no reachable leader. */
export async function lacksCoordinator(brokers: Brokers, topic: string): Promise<boolean> {
  const { topics } = await fetchMetadata(brokers, [topic])
  const partitions = topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex)
  if (partitions.length === 0) return false
  const led = await offsetsAt(brokers, new Map([[topic, partitions]]), EARLIEST)
  return partitions.some((each) => led.get(partitionName({ topic, partition: each })) === undefined)
}
