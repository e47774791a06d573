import type { Logger } from '../env/logger.ts'
import type { PartitionChange } from '../metadata/delta.ts'
import { NO_LEADER } from '../metadata/topic.ts'
import { logDirectoryName } from '../storage/file-names.ts'
import {
  isOnlyCandidate,
  type LostReplica,
  listReplicas,
  UNCLEAN_ELECTION_COMMAND,
} from './lost-replicas.ts'

/**
 * The replicas that have lost their logs, and stay offline until another broker leads their partitions. The
 * metadata assigns them to a missing directory, so no controller elects them (KIP-858), even after a restart.
 * Once another broker leads, they can become eligible only by catching up.
 */
export class WithheldReplicas {
  readonly #byName: Map<string, LostReplica>
  readonly #reported = new Set<LostReplica>()
  private readonly nodeId: number
  private readonly logger: Logger

  constructor(lost: readonly LostReplica[], nodeId: number, logger: Logger) {
    this.nodeId = nodeId
    this.logger = logger
    this.#byName = new Map(lost.map((replica) => [replica.name, replica]))
  }

  has(topic: string, partition: number): boolean {
    return this.#byName.has(logDirectoryName(topic, partition))
  }

  /** Releases the replicas that may be opened, and reports those that would wait forever. */
  update(changes: readonly PartitionChange[]): void {
    if (this.#byName.size === 0) return
    const blocked: LostReplica[] = []
    for (const change of changes) {
      const replica = this.#byName.get(logDirectoryName(change.topicName, change.partition))
      if (replica === undefined) continue
      if (this.#mayOpen(replica, change)) {
        this.#byName.delete(replica.name)
      } else if (isOnlyCandidate(change.after!, this.nodeId) && !this.#reported.has(replica)) {
        this.#reported.add(replica)
        blocked.push(replica)
      }
    }
    if (blocked.length === 0) return
    this.logger.error(
      {},
      `No leader can be elected for ${listReplicas(blocked)}: node ${this.nodeId} has lost their logs, ` +
        'and the other replicas may lack the latest records. Restore the logs and restart this node, ' +
        `or elect another replica when all brokers are running: ${UNCLEAN_ELECTION_COMMAND}`,
    )
  }

  #mayOpen(replica: LostReplica, { topicId, after }: PartitionChange): boolean {
    const { nodeId } = this
    if (topicId !== replica.topicId || !after?.replicas.includes(nodeId)) return true
    if (after.leader !== NO_LEADER && after.leader !== nodeId) return true
    return replica.isAccepted && isOnlyCandidate(after, nodeId)
  }
}
