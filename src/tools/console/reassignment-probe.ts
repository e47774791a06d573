import type { Clock } from '../../env/time/clock.js'
import { partitionName } from '../../protocol/topic-partition.js'
import { listReassignments, type Reassignment } from '../admin/reassignments.js'
import type { TopicMetadata } from '../cluster-client/metadata.js'
import type { ConsoleContext } from './context.js'
import type { ReplicaChanges } from './replication.js'

const TIMEOUT_MS = 1000

export type FindReassignments = (
  topics: readonly TopicMetadata[],
) => Promise<(topic: string, partition: number) => ReplicaChanges | undefined>

/** Finds the pending reassignments, which a Metadata response omits. */
export class ReassignmentProbe {
  #inFlight: Promise<readonly Reassignment[]> | undefined

  /** @param clock the pacing clock */
  constructor(private readonly clock: Clock) {}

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
