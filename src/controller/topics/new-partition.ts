import type { MetadataImage } from '../../metadata/image.ts'
import { DirectoryId } from '../../metadata/partition-record.ts'
import { LeaderRecoveryState, type PartitionImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { isActive } from './leadership.ts'
import { isCordoned } from './replica-placement.ts'

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
}

/**
 * Validates a manual replica assignment.
 *
 * @param replicationFactor the required number of replicas, if other partitions determine it
 * @throws KafkaError INVALID_REPLICA_ASSIGNMENT
 */
export function requireReplicas(
  image: MetadataImage,
  replicas: readonly number[],
  replicationFactor?: number,
): void {
  if (replicas.length === 0) {
    throw invalid('The manual partition assignment includes an empty replica list.')
  }
  let previous: number | undefined
  for (const id of [...replicas].sort((a, b) => a - b)) {
    if (!image.brokers.has(id)) {
      throw invalid(
        `The manual partition assignment includes broker ${id}, but no such broker is registered.`,
      )
    }
    if (isCordoned(image.brokers.get(id)!)) {
      throw invalid(
        `The manual partition assignment includes broker ${id}, but all its log directories are cordoned.`,
      )
    }
    if (id === previous) {
      throw invalid(`The manual partition assignment includes the broker ${id} more than once.`)
    }
    previous = id
  }
  if (replicationFactor !== undefined && replicas.length !== replicationFactor) {
    throw invalid(
      `The manual partition assignment includes a partition with ${replicas.length} replica(s), ` +
        `but this is not consistent with previous partitions, which have ${replicationFactor} replica(s).`,
    )
  }
}

/**
 * Validates a manual assignment for a new partition, which needs an active broker as leader.
 *
 * @throws KafkaError INVALID_REPLICA_ASSIGNMENT
 */
export function requireAssignable(
  image: MetadataImage,
  partition: number,
  replicas: readonly number[],
  replicationFactor: number | undefined,
): void {
  requireReplicas(image, replicas, replicationFactor)
  if (replicas.some((id) => isActive(image, id))) return
  throw invalid(
    'All brokers specified in the manual partition assignment for partition ' +
      `${partition} are fenced or in controlled shutdown.`,
  )
}

/** Returns a new replica's directory: the broker's only one, or else unassigned (KIP-858). */
export function directoryOf(image: MetadataImage, id: number): string {
  const [only, ...others] = image.brokers.get(id)?.directories ?? []
  if (only === undefined) return DirectoryId.MIGRATING
  return others.length === 0 ? only : DirectoryId.UNASSIGNED
}

/** Returns the initial state of a partition, with its first active replica as leader. */
export function newPartition(image: MetadataImage, replicas: readonly number[]): PartitionImage {
  const isr = replicas.filter((id) => isActive(image, id))
  const [leader] = isr
  if (leader === undefined) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `Unable to replicate the partition ${replicas.length} time(s): ` +
        'All brokers are currently fenced or in controlled shutdown.',
    )
  }
  return {
    replicas,
    directories: replicas.map((id) => directoryOf(image, id)),
    isr,
    removingReplicas: [],
    addingReplicas: [],
    elr: [],
    lastKnownElr: [],
    leader,
    leaderRecoveryState: LeaderRecoveryState.RECOVERED,
    leaderEpoch: 0,
    partitionEpoch: 0,
  }
}
