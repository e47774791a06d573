import { OWN_REQUEST } from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { AssignReplicasToDirsRequest } from '../../protocol/schema/assign-replicas-to-dirs.ts'
import type { ControllerLink } from './controller-queue.ts'
import { ControllerQueue } from './controller-queue.ts'

const ASSIGN_VERSION = 0
/** Partitions in one request (Kafka's `AssignReplicasToDirsRequest.MAX_ASSIGNMENTS_PER_REQUEST`). */
const MAX_ASSIGNMENTS_PER_REQUEST = 2250
const RETRY_MS = 500

export interface DirectoryAssignment {
  readonly topicId: string
  readonly partition: number
  readonly directoryId: string
}

/**
 * Reports the log directory of each replica to the controller (KIP-858, Kafka's
 * `AssignmentsManager`). The controller then knows which replicas a failed directory affects, and a
 * broker that starts without a directory does not recreate its logs elsewhere.
 */
export class DirectoryAssignments {
  /** The latest assignment per partition. Bounded by this broker's partition count. */
  readonly #pending = new Map<string, DirectoryAssignment>()
  readonly #queue: ControllerQueue
  #isStarted = false
  #onFlushed: () => void = () => {}

  /** @param clock the pacing clock */
  constructor(clock: Clock, logger: Logger) {
    this.#queue = new ControllerQueue({
      clock,
      logger,
      retryMs: RETRY_MS,
      failure: 'AssignReplicasToDirs request failed; retrying',
      isEmpty: () => this.#pending.size === 0,
      send: (to) => this.#request(to),
    })
  }

  /** Starts sending, including earlier assignments. Call it once the broker is registered. */
  start(to: ControllerLink): void {
    this.#isStarted = true
    this.#queue.start(to)
  }

  add(assignment: DirectoryAssignment): void {
    this.#pending.set(keyOf(assignment), assignment)
    this.#queue.advance()
  }

  /** Waits until the controller has accepted all assignments, if sending has started. Calls must not overlap. */
  flush(): Promise<void> {
    if (!this.#isStarted || this.#pending.size === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#onFlushed = resolve
    })
  }

  close(): void {
    this.#queue.close()
  }

  async #request({ nodeId, brokerEpoch, channel }: ControllerLink): Promise<void> {
    const sent = [...this.#pending].slice(0, MAX_ASSIGNMENTS_PER_REQUEST)
    const request = {
      brokerId: nodeId,
      brokerEpoch: brokerEpoch(),
      directories: byDirectory(sent.map(([, assignment]) => assignment)),
    }
    const response = await channel.request(
      'AssignReplicasToDirs',
      ASSIGN_VERSION,
      request,
      OWN_REQUEST,
    )
    if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode as ErrorCode)
    // Ignore partition errors: they mean that the partition is no longer on this broker.
    for (const [key, assignment] of sent) {
      if (this.#pending.get(key) === assignment) this.#pending.delete(key)
    }
    if (this.#pending.size === 0) this.#onFlushed()
  }
}

function keyOf({ topicId, partition }: DirectoryAssignment): string {
  return `${topicId}-${partition}`
}

function byDirectory(
  assignments: readonly DirectoryAssignment[],
): AssignReplicasToDirsRequest['directories'] {
  const directories = new Map<string, Map<string, number[]>>()
  for (const { directoryId, topicId, partition } of assignments) {
    const topics = directories.getOrInsertComputed(directoryId, () => new Map())
    const partitions = topics.getOrInsert(topicId, [])
    partitions.push(partition)
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({
      topicId,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
    })),
  }))
}
