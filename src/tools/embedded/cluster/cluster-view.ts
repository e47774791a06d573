import type { Partition } from '../../../broker/partition.ts'
import type { BrokerServices } from '../../../broker/services.ts'
import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-config.ts'
import { type Clock, pause } from '../../../env/time/clock.ts'
import type { Log } from '../../../storage/log/log.ts'
import type { CoordinatorKind } from '../../cluster-client/brokers.ts'
import type { InProcessTransport } from '../../cluster-client/in-process-transport.ts'
import type { LocalBroker, LocalBrokers } from '../../diagnostics/local-broker.ts'

const COORDINATOR_TOPICS = {
  group: OFFSETS_TOPIC,
  transaction: TRANSACTION_STATE_TOPIC,
} satisfies Record<CoordinatorKind, string>

/** Metadata reaches a broker within milliseconds, unless the broker is unreachable. */
const METADATA_TIMEOUT_MS = 5000
const METADATA_POLL_MS = 1

export interface ClusterViewOptions {
  /** Returns the running, reachable brokers; at least one. */
  readonly reachable: () => readonly LocalBroker[]
  /** Returns the highest metadata offset of the controllers that are not isolated. */
  readonly controllerOffset: () => number
  /** Returns the lowest metadata offset of the reachable brokers; Infinity if there are none. */
  readonly minBrokerOffset: () => number
  /** The pacing clock. */
  readonly clock: Clock
}

/** Presents all brokers of a cluster as one. */
export class ClusterView implements LocalBrokers {
  private readonly options: ClusterViewOptions

  constructor(options: ClusterViewOptions) {
    this.options = options
  }

  get client(): InProcessTransport {
    return this.#newest.client
  }

  get clients(): readonly InProcessTransport[] {
    return this.options.reachable().map(({ client }) => client)
  }

  get nodeIds(): readonly number[] {
    return this.options.reachable().map(({ server }) => server.nodeId)
  }

  get clock(): Clock {
    return this.options.clock
  }

  get services(): BrokerServices {
    return this.#newest.services
  }

  get each(): readonly BrokerServices[] {
    return this.options.reachable().map(({ services }) => services)
  }

  leader(topic: string, partition: number): InProcessTransport {
    return (this.#leader(topic, partition) ?? this.#newest).client
  }

  coordinator(kind: CoordinatorKind, key: string): InProcessTransport {
    const topic = COORDINATOR_TOPICS[kind]
    const partitions = this.services.metadata.topicsByName.get(topic)?.partitions.size
    // Any broker can report why there is no coordinator.
    if (partitions === undefined) return this.client
    return this.leader(topic, partitionForKey(key, partitions))
  }

  log(topic: string, partition: number): Log | undefined {
    return this.#leader(topic, partition)?.log(topic, partition)
  }

  partition(topic: string, partition: number): Partition {
    return (this.#leader(topic, partition) ?? this.#newest).partition(topic, partition)
  }

  async waitForGroupsLoaded(): Promise<void> {
    await Promise.all(this.options.reachable().map((each) => each.waitForGroupsLoaded()))
  }

  async waitForMetadata(): Promise<void> {
    const { controllerOffset, minBrokerOffset, clock } = this.options
    const offset = controllerOffset()
    const deadlineMs = clock.monotonicMs() + METADATA_TIMEOUT_MS
    while (minBrokerOffset() < offset && clock.monotonicMs() < deadlineMs)
      await pause(clock, METADATA_POLL_MS)
  }

  /** The reachable brokers that are not fenced, if there are any. A fenced broker can have stale metadata. */
  get current(): readonly LocalBroker[] {
    const reachable = this.options.reachable()
    const { brokers } = newestOf(reachable).services.metadata
    const unfenced = reachable.filter(({ server }) => brokers.get(server.nodeId)?.fenced === false)
    return unfenced.length > 0 ? unfenced : reachable
  }

  /** A broker that has just been unfenced can still have the metadata from before its outage. */
  get #newest(): LocalBroker {
    return newestOf(this.current)
  }

  #leader(topic: string, partition: number): LocalBroker | undefined {
    const known = this.services.metadata.topicsByName.get(topic)?.partitions.get(partition)
    return this.options.reachable().find(({ server }) => server.nodeId === known?.leader)
  }
}

const offsetOf = ({ services }: LocalBroker): number => services.metadata.provenance.offset

const newestOf = (brokers: readonly LocalBroker[]): LocalBroker =>
  brokers.reduce((a, b) => (offsetOf(b) > offsetOf(a) ? b : a))
