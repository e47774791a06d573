import { ZERO_UUID } from '../protocol/codec/index.ts'
import type { BrokerRegistration } from './cluster.ts'
import type { NewRecord, RecordData } from './record.ts'
import type { RecordVersions } from './record-versions.ts'
import type { PartitionImage } from './topic.ts'

/** The `leader` value in a PartitionChangeRecord that means "unchanged". */
export const NO_LEADER_CHANGE = -2
const NO_RECOVERY_CHANGE = -1

/** Reserved directory ids (`org.apache.kafka.common.DirectoryId`). */
export const DirectoryId = {
  /** The replica predates directory ids. */
  MIGRATING: ZERO_UUID,
  /** The directory has not been chosen yet. */
  UNASSIGNED: 'AAAAAAAAAAAAAAAAAAAAAQ',
  /** The directory is offline. */
  LOST: 'AAAAAAAAAAAAAAAAAAAAAg',
} as const

/** Builds a partition from its PartitionRecord (Kafka's `PartitionRegistration`). */
export function partitionOf(record: RecordData<'PartitionRecord'>): PartitionImage {
  const { directories } = record
  return {
    replicas: record.replicas,
    directories:
      directories.length > 0 ? directories : record.replicas.map(() => DirectoryId.MIGRATING),
    isr: record.isr,
    removingReplicas: record.removingReplicas,
    addingReplicas: record.addingReplicas,
    elr: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    leader: record.leader,
    leaderRecoveryState: record.leaderRecoveryState,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
  }
}

/** Applies a partition change. Setting a leader, even the current one, increments the leader epoch. */
export function mergePartition(
  partition: PartitionImage,
  change: RecordData<'PartitionChangeRecord'>,
): PartitionImage {
  const leaderChange = change.leader !== NO_LEADER_CHANGE
  const replicas = change.replicas ?? partition.replicas
  return {
    replicas,
    // A record changes replicas without listing directories only if directory ids are not in use yet.
    directories:
      change.directories ??
      replicas.map((_, index) => partition.directories[index] ?? DirectoryId.MIGRATING),
    isr: change.isr ?? partition.isr,
    removingReplicas: change.removingReplicas ?? partition.removingReplicas,
    addingReplicas: change.addingReplicas ?? partition.addingReplicas,
    elr: change.eligibleLeaderReplicas ?? partition.elr,
    lastKnownElr: change.lastKnownElr ?? partition.lastKnownElr,
    leader: leaderChange ? change.leader : partition.leader,
    leaderRecoveryState:
      change.leaderRecoveryState === NO_RECOVERY_CHANGE
        ? partition.leaderRecoveryState
        : change.leaderRecoveryState,
    leaderEpoch: leaderChange ? partition.leaderEpoch + 1 : partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch + 1,
  }
}

/** Returns the record for a partition's current state. Empty ELRs are omitted, as in Kafka. */
export function partitionRecord(
  topicId: string,
  partitionId: number,
  partition: PartitionImage,
  versions: RecordVersions,
): NewRecord {
  const version = versions.partition
  const { elr, lastKnownElr } = partition
  return {
    type: 'PartitionRecord',
    version,
    data: {
      topicId,
      partitionId,
      replicas: partition.replicas,
      isr: partition.isr,
      removingReplicas: partition.removingReplicas,
      addingReplicas: partition.addingReplicas,
      leader: partition.leader,
      leaderRecoveryState: partition.leaderRecoveryState,
      leaderEpoch: partition.leaderEpoch,
      partitionEpoch: partition.partitionEpoch,
      directories: version >= 1 ? partition.directories : [],
      eligibleLeaderReplicas: version >= 2 && elr.length > 0 ? elr : null,
      lastKnownElr: version >= 2 && lastKnownElr.length > 0 ? lastKnownElr : null,
    },
  }
}

/** Returns whether a replica's log directory is online, as far as the metadata shows (KIP-858). */
export function hasOnlineDirectory(
  broker: BrokerRegistration,
  directory: string | undefined,
): boolean {
  if (directory === DirectoryId.LOST) return false
  if (directory === undefined || directory === DirectoryId.UNASSIGNED) return true
  if (directory === DirectoryId.MIGRATING || broker.directories.length === 0) return true
  return broker.directories.includes(directory)
}
