import { listGroups } from '../../admin/groups.js'
import type { Brokers } from '../../client/brokers.js'
import { LATEST } from '../../client/list-offsets.js'
import { fetchMetadata } from '../../client/metadata.js'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.js'
import { ErrorCode } from '../../protocol/errors.js'
import { partitionName } from '../../protocol/topic-partition.js'
import { broadcast, offsetsAt } from './offsets.js'

/** Returns whether a partition of a coordinator's internal topic has no leader that is ready. */
export async function lacksCoordinator(brokers: Brokers, topic: string): Promise<boolean> {
  const { topics } = await fetchMetadata(brokers, [topic])
  const partitions = topics[0]!.partitions.map(({ partitionIndex }) => partitionIndex)
  if (partitions.length === 0) return false
  // Only these brokers are queried for their groups and transactions.
  const led = await offsetsAt({ clients: brokers.clients }, new Map([[topic, partitions]]), LATEST)
  return partitions.some((each) => led.get(partitionName({ topic, partition: each })) === undefined)
}

/** Runs a query, and reports whether a group coordinator was unavailable or loading before or after it. */
export async function withGroupCoordinators<T>(
  brokers: Brokers,
  query: () => Promise<T>,
): Promise<{ readonly result: T; readonly isCoordinatorMissing: boolean }> {
  const wasMissing =
    (await lacksCoordinator(brokers, OFFSETS_TOPIC)) || (await isLoadingGroups(brokers))
  const result = await query()
  return {
    result,
    isCoordinatorMissing: wasMissing || (await lacksCoordinator(brokers, OFFSETS_TOPIC)),
  }
}

async function isLoadingGroups({ clients }: Brokers): Promise<boolean> {
  const responses = await broadcast(clients, (client) => listGroups(client))
  return responses.some(({ errorCode }) => errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
}
