import type { Clock } from '../../../env/time/clock.ts'
import { type NumericQuery, TopicRecords } from '../../admin/inspect/topic-records.ts'
import type { PartitionView, RecordView, TopicView } from '../../admin/views.ts'
import type { LocalBrokers } from '../local-broker.ts'
import { leaderState } from './leader-state.ts'

/** A topic on the brokers in this process. */
export class InspectedTopic implements TopicView {
  readonly #records: TopicRecords
  readonly name: string
  private readonly running: () => LocalBrokers

  /** @param clock the pacing clock */
  constructor(name: string, running: () => LocalBrokers, clock: Clock) {
    this.name = name
    this.running = running
    this.#records = new TopicRecords(
      { name, partitions: (only) => this.selectPartitions(only) },
      running,
      clock,
    )
  }

  exists(): boolean {
    return this.#metadata !== undefined
  }

  partitions(): readonly PartitionView[] {
    return this.selectPartitions()
  }

  /** Returns the given partition if it exists (default: all partitions). */
  protected selectPartitions(only?: number): readonly PartitionView[] {
    const known = this.#metadata?.partitions
    if (known === undefined) return []
    const indexes = only === undefined ? [...known.keys()].sort((a, b) => a - b) : [only]
    return indexes
      .filter((each) => known.has(each))
      .map((partition) => {
        const { leader, leaderEpoch, replicas, isr } = known.get(partition)!
        // An unused partition has no log yet.
        const log = this.running().log(this.name, partition)
        const isLocalReplica =
          log !== undefined &&
          leader >= 0 &&
          !this.running().each.some(({ nodeId }) => nodeId === leader)
        return {
          partition,
          leader,
          leaderEpoch,
          replicas: [...replicas],
          isr: [...isr],
          isAvailable: leaderState(this.running(), this.name, partition) === 'ready',
          ...(isLocalReplica && { isLocalReplica }),
          logStartOffset: log?.logStartOffset ?? 0,
          highWatermark: log?.highWatermark ?? 0,
          lastStableOffset: log?.lastStableOffset ?? 0,
          logEndOffset: log?.logEndOffset ?? 0,
        }
      })
  }

  records(query?: NumericQuery): Promise<readonly RecordView[]> {
    return this.#records.all(query)
  }

  count(query?: NumericQuery): Promise<number> {
    return this.#records.count(query)
  }

  get #metadata() {
    return this.running().services.metadata.topicsByName.get(this.name)
  }
}
