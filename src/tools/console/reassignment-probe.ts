import type { Clock } from '../../env/time/clock.ts'
import { partitionName } from '../../protocol/topic-partition.ts'
import { listReassignments, type Reassignment } from '../admin/reassignments.ts'
import type { TopicMetadata } from '../cluster-client/metadata.ts'
import type { ConsoleContext } from './context.ts'
import type { ReplicaChanges } from './replication.ts'

const TIMEOUT_MS = 1000

export type FindReassignments = (
  topics: readonly TopicMetadata[],
) => Promise<(topic: string, partition: number) => ReplicaChanges | undefined>

/** Finds the pending reassignments, which a Metadata response omits. */
export class ReassignmentProbe {
  #inFlight: Promise<readonly Reassignment[]> | undefined
  private readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  finder(context: ConsoleContext): FindReassignments {
    return async (topics) => {
      const image = context.local?.metadata
      if (image) return (topic, index) => image.topicsByName.get(topic)?.partitions.get(index)
      // A reassignment completes when its replicas are in sync.
      const mayBePending = topics.some(({ partitions }) =>
        partitions.some((each) => each.isrNodes.length < each.replicaNodes.length),
      )
      const all = mayBePending ? await this.#list(context) : []
      const byName = new Map(all.map((each) => [partitionName(each), each]))
      return (topic, partition) => byName.get(partitionName({ topic, partition }))
    }
  }

  /** Returns none on a failure or timeout, so that the pages work without a controller or permission. */
  #list({ quorumClient, brokers }: ConsoleContext): Promise<readonly Reassignment[]> {
    const client = quorumClient ?? brokers().client
    this.#inFlight ??= new Promise((resolve) => {
      const timer = this.clock.after(TIMEOUT_MS, () => resolve([]))
      const finish = (all: readonly Reassignment[]): void => {
        timer.cancel()
        this.#inFlight = undefined
        resolve(all)
      }
      listReassignments({ client }).then(finish, () => finish([]))
    })
    return this.#inFlight
  }
}
