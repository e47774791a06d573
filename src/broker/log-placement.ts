import type { MetadataImage } from '../metadata/image.ts'
import { DirectoryId } from '../metadata/partition-record.ts'
import type { PartitionImage, TopicImage } from '../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import type { TopicPartition } from '../protocol/topic-partition.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import type { AssignedReplica } from '../storage/directories/stray-logs.ts'
import { logDirectoryName } from '../storage/file-names.ts'
import type { Log, LogDirectory } from '../storage/log/log.ts'
import type { LogConfig } from '../storage/log/log-config.ts'
import type { DirectoryAssignment } from './cluster/directory-assignments.ts'
import type { Partition } from './partition.ts'

/** Maximum number of preferred directories. Above it, the oldest is evicted. */
const MAX_PREFERRED = 50_000

/** Chooses the log directory of each local replica, and reports it to the controller (KIP-858). */
export class LogPlacement {
  /** Directories requested for replicas that are not on this broker yet, by partition name. */
  readonly #preferred = new Map<string, LogDirectory>()
  /** Names of the replicas that may have accepted records before their directory was recorded. */
  readonly #unrecorded = new Set<string>()
  private readonly nodeId: number
  private readonly logs: LogManager
  private readonly onPlaced: ((placed: DirectoryAssignment) => void) | undefined

  constructor(
    nodeId: number,
    logs: LogManager,
    onPlaced: ((placed: DirectoryAssignment) => void) | undefined,
  ) {
    this.nodeId = nodeId
    this.logs = logs
    this.onPlaced = onPlaced
  }

  /** Examines the metadata at startup, before any log is opened. */
  start({ topicsByName }: MetadataImage): void {
    if (!this.#hasOfflineDirectory) return
    for (const { name, partitions } of topicsByName.values()) {
      for (const [partition, image] of partitions) {
        const wasInSync = [...image.isr, ...image.elr, ...image.lastKnownElr].includes(this.nodeId)
        if (wasInSync && isUnassigned(assignedDirectory(image, this.nodeId))) {
          this.#unrecorded.add(logDirectoryName(name, partition))
        }
      }
    }
  }

  /** Sets the directory for a replica that may be assigned to this broker later. */
  prefer(topic: string, partition: number, directory: LogDirectory): void {
    const preferred = this.#preferred
    preferred.set(logDirectoryName(topic, partition), directory)
    if (preferred.size > MAX_PREFERRED) preferred.delete(preferred.keys().next().value!)
  }

  /** Handles the removal of a replica from this broker. */
  remove(topic: string, partition: number): void {
    this.#unrecorded.delete(logDirectoryName(topic, partition))
  }

  /** Returns whether there is only one directory, for the metadata log too, and the replica is assigned to it. */
  isSettled(image: PartitionImage): boolean {
    const { directories, metadataDirectory } = this.logs
    const assigned = assignedDirectory(image, this.nodeId)
    if (directories.some((directory) => directory !== metadataDirectory)) return false
    return assigned === DirectoryId.MIGRATING || assigned === directories[0]!.directoryId
  }

  /**
   * Returns the log of a local replica, creating it if necessary.
   *
   * @throws KafkaError KAFKA_STORAGE_ERROR if the log is, or may be, in an offline directory
   */
  open(
    { name: topic, id: topicId, partitions }: TopicImage,
    partition: number,
    config: LogConfig,
  ): Log {
    const { logs } = this
    const name = logDirectoryName(topic, partition)
    const assigned = assignedDirectory(partitions.get(partition)!, this.nodeId)
    if (this.#hasOfflineDirectory) {
      if (!isAvailable(logs, assigned)) throw offlineError(name)
      if (this.#mayBeOffline(topic, partition)) {
        // The controller would otherwise consider the replica online, and could elect it.
        this.onPlaced?.({ topicId, partition, directoryId: DirectoryId.LOST })
        throw offlineError(name)
      }
    }
    // The broker stopped between the two renames that complete a move.
    const isAbandoned = !logs.log(topic, partition) && logs.futures.log(topic, partition)
    if (isAbandoned && !logs.futures.promote(topic, partition)) {
      throw new KafkaError(
        ErrorCode.KAFKA_STORAGE_ERROR,
        `A deleted log of ${name} is still in use`,
      )
    }
    const preferred = this.#preferred.get(name)
    this.#preferred.delete(name)
    const target = preferred && !preferred.offline ? preferred.directoryId : assigned
    const log = logs.getOrCreateLog({ topic, partition }, { topicId, config, directoryId: target })
    const { directoryId } = logs.directoryOf(log)
    if (directoryId !== assigned) this.onPlaced?.({ topicId, partition, directoryId })
    return log
  }

  /** Reports the directory of a replica that was opened before its assignment to LOST was replayed. */
  update({ topicId, partition, log }: Partition, image: PartitionImage): void {
    if (log.offline || assignedDirectory(image, this.nodeId) !== DirectoryId.LOST) return
    this.onPlaced?.({ topicId, partition, directoryId: this.logs.directoryOf(log).directoryId })
  }

  get #hasOfflineDirectory(): boolean {
    return this.logs.directories.some(({ offline }) => offline)
  }

  /** Returns whether an offline directory may hold the log, although the metadata does not name it. */
  #mayBeOffline(topic: string, partition: number): boolean {
    const log = this.logs.log(topic, partition)
    if (log !== undefined) return log.offline
    const isMoving = this.logs.futures.log(topic, partition) !== undefined
    return isMoving || this.#unrecorded.has(logDirectoryName(topic, partition))
  }
}

/** Returns the ID of the directory that the metadata assigns to a broker's replica. */
export function assignedDirectory(
  { replicas, directories }: PartitionImage,
  nodeId: number,
): string {
  return directories[replicas.indexOf(nodeId)] ?? DirectoryId.UNASSIGNED
}

/** Returns a broker's replica of a partition, or undefined if it has none. */
export function assignedReplica(
  { topicsByName }: MetadataImage,
  nodeId: number,
  id: TopicPartition,
): AssignedReplica | undefined {
  const topic = topicsByName.get(id.topic)
  const image = topic?.partitions.get(id.partition)
  if (topic === undefined || !image?.replicas.includes(nodeId)) return undefined
  const assigned = assignedDirectory(image, nodeId)
  const isReserved = isUnassigned(assigned) || assigned === DirectoryId.LOST
  return { topicId: topic.id, directoryId: isReserved ? undefined : assigned }
}

/** Returns whether the metadata assigns a local replica to a directory that is missing or offline. */
export function hasMissingReplicas({ topicsByName }: MetadataImage, logs: LogManager): boolean {
  for (const { partitions } of topicsByName.values()) {
    for (const image of partitions.values()) {
      if (!isAvailable(logs, assignedDirectory(image, logs.nodeId))) return true
    }
  }
  return false
}

function isAvailable({ directories }: LogManager, assigned: string): boolean {
  if (isUnassigned(assigned)) return true
  return directories.some(({ directoryId, offline }) => directoryId === assigned && !offline)
}

export function isUnassigned(directoryId: string): boolean {
  return directoryId === DirectoryId.UNASSIGNED || directoryId === DirectoryId.MIGRATING
}

function offlineError(name: string): KafkaError {
  return new KafkaError(
    ErrorCode.KAFKA_STORAGE_ERROR,
    `The log of ${name} may be in an offline log directory. Repair or replace that directory.`,
  )
}
