import type { MetadataImage } from '../metadata/image.ts'
import { DirectoryId } from '../metadata/partition-record.ts'
import type { PartitionImage } from '../metadata/topic.ts'
import type { LogInventory } from '../storage/directories/log-inventory.ts'
import type { LogManager } from '../storage/directories/log-manager.ts'
import { logDirectoryName } from '../storage/file-names.ts'
import { assignedDirectory, isUnassigned } from './log-placement.ts'

const MAX_LISTED = 20

export const UNCLEAN_ELECTION_COMMAND =
  'samsa tool kafka-leader-election --bootstrap-server HOST:PORT --election-type unclean --all-topic-partitions'

/** A local replica whose log is missing at startup. */
export interface LostReplica {
  readonly name: string
  readonly topicId: string
  readonly partition: number
  readonly image: PartitionImage
  /** The ID of the log directory that held the log. */
  readonly directoryId: string
  /** Whether the user permits the replica to lead with an empty log, if no other replica can lead. */
  readonly isAccepted: boolean
}

export interface LostReplicaCheckOptions {
  readonly logs: LogManager
  readonly inventory: LogInventory
  /** The IDs of the log directories in this broker's previous registration. */
  readonly registered: readonly string[]
  /** `samsa.lost.log.dirs` */
  readonly accepted: readonly string[]
  /** False in a cluster that one command runs. That sets `log.dirs`, and its brokers exit together. */
  readonly runsAlone: boolean
}

/** Finds the replicas whose logs are missing at startup, and explains the consequences. */
export class LostReplicaCheck {
  private readonly options: LostReplicaCheckOptions

  constructor(options: LostReplicaCheckOptions) {
    this.options = options
  }

  find({ topicsByName }: MetadataImage): LostReplica[] {
    const { logs, inventory } = this.options
    const lost: LostReplica[] = []
    for (const topic of topicsByName.values()) {
      for (const [partition, image] of topic.partitions) {
        const name = logDirectoryName(topic.name, partition)
        // The log can be in any directory, because the user may have moved or copied it.
        if (!image.replicas.includes(logs.nodeId) || inventory.present.has(name)) continue
        const missingId = this.#missingDirectoryOf(image)
        const directoryId = missingId ?? inventory.deleted.get(name)
        if (directoryId === undefined) continue
        // Deleting the directory of an unreplicated partition is a way to empty that partition.
        const isDeliberate = missingId === undefined && image.replicas.length === 1
        const isAccepted = isDeliberate || this.#accepts(directoryId)
        lost.push({ name, topicId: topic.id, partition, image, directoryId, isAccepted })
      }
    }
    return lost
  }

  /** @throws Error with a message for the user if only an empty log could lead one of the partitions */
  requireOtherLeaders(lost: readonly LostReplica[]): void {
    const { logs, accepted, runsAlone } = this.options
    const refused = lost.filter((each) => !each.isAccepted && this.#isOnlyCandidate(each))
    if (refused.length === 0) return
    const isReplicated = refused.some(({ image }) => image.replicas.length > 1)
    const ids = [...accepted, ...directoryIdsOf(refused)].join()
    const elect = `, or run this while the other brokers are running: ${UNCLEAN_ELECTION_COMMAND}`
    const useOtherReplicas =
      'Otherwise, use the other replicas, which may lack the latest records: ' +
      `copy those partitions' directories from another, stopped broker to ${logs.directories[0]!.path}` +
      `${runsAlone ? elect : ''}. `
    throw new Error(
      `${this.#describeCause(refused)} ` +
        `This node is the only ${isReplicated ? 'in-sync ' : ''}replica of ${listReplicas(refused)}. ` +
        `Their logs were not found, and may hold records. Mount or restore them${runsAlone ? ', or correct log.dirs' : ''}. ` +
        (isReplicated ? useOtherReplicas : '') +
        `To accept the loss of all records in those partitions, add --set samsa.lost.log.dirs=${ids} to samsa start ` +
        `(in a container, set KAFKA_SAMSA_LOST_LOG_DIRS=${ids}).`,
    )
  }

  /** Returns the warnings for a start that is not refused. */
  warnings(lost: readonly LostReplica[]): string[] {
    const outcomes = {
      'These partitions start empty': lost.filter((each) => this.#isOnlyCandidate(each)),
      'Replicating from other brokers': lost.filter((each) => !this.#isOnlyCandidate(each)),
    }
    return Object.entries(outcomes)
      .filter(([, replicas]) => replicas.length > 0)
      .map(
        ([text, replicas]) => `${this.#describeCause(replicas)} ${text}: ${listReplicas(replicas)}`,
      )
  }

  #missingDirectoryOf(image: PartitionImage): string | undefined {
    const { logs, registered } = this.options
    // Replicas that may be in an offline directory stay offline.
    if (logs.directories.some(({ offline }) => offline)) return undefined
    const assigned = assignedDirectory(image, logs.nodeId)
    const possible = isUnassigned(assigned) ? registered : [assigned]
    return possible.find((id) => this.#isMissing(id))
  }

  #isMissing(id: string): boolean {
    return this.options.logs.directories.every(({ directoryId }) => directoryId !== id)
  }

  #accepts(directoryId: string): boolean {
    return this.options.accepted.some((id) => id === '*' || id === directoryId)
  }

  #isOnlyCandidate({ image }: LostReplica): boolean {
    return isOnlyCandidate(image, this.options.logs.nodeId)
  }

  #describeCause(lost: readonly LostReplica[]): string {
    const { logs, registered } = this.options
    const allPaths = logs.directories.map(({ path }) => path).join(', ')
    const ids = directoryIdsOf(lost).filter((id) => id !== DirectoryId.LOST && this.#isMissing(id))
    if (ids.length === 0)
      return `Partition directories of node ${logs.nodeId} are missing from ${allPaths}.`
    const missing = `A log directory of node ${logs.nodeId} is missing or was emptied (directory ID ${ids})`
    const added = logs.directories.filter(({ directoryId }) => !registered.includes(directoryId))
    if (added.length === 0) return `${missing}, and log.dirs has only ${allPaths}.`
    return `${missing}, and ${added.map(({ path }) => path).join(', ')} is new or was empty.`
  }
}

function directoryIdsOf(replicas: readonly LostReplica[]): string[] {
  return [...new Set(replicas.map(({ directoryId }) => directoryId))]
}

/** Returns whether another replica could lead only after an unclean election that the user permits. */
export function isOnlyCandidate(partition: PartitionImage, nodeId: number): boolean {
  const { replicas, isr, elr, lastKnownElr } = partition
  return [...isr, ...elr, ...lastKnownElr].every((id) => id === nodeId || !replicas.includes(id))
}

/** Lists internal topics last, because they have many partitions. */
export function listReplicas(replicas: readonly { readonly name: string }[]): string {
  const names = replicas
    .map(({ name }) => name)
    .sort((a, b) => Number(a.startsWith('__')) - Number(b.startsWith('__')))
  const more = names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : ''
  return `${names.slice(0, MAX_LISTED).join(', ')}${more}`
}
