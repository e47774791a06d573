import { systemClock } from '../../../env/time/clock.ts'
import { MetadataRequest, MetadataResponse } from '../../../protocol/schema/metadata.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { requireKnown, type TopicMetadata } from '../../cluster-client/metadata.ts'
import { TOPIC } from '../messages.ts'

const METADATA_VERSION = 12
const TIMEOUT_MS = 1000
/** `metadata.max.age.ms`. With the default of 5 minutes, added partitions would stay unused. */
const MAX_AGE_MS = 3000

/** A client's view of the leaders of the sandbox's topic. */
export class LeaderCache {
  #partitions: TopicMetadata['partitions'][number][] = []
  #topicId = ''
  #expiresMs = 0
  #refreshes = 0
  private readonly brokers: ClusterClient

  constructor(brokers: ClusterClient) {
    this.brokers = brokers
  }

  /** The leader ids by partition; -1 if there is no leader. */
  get cached(): readonly number[] {
    return this.#partitions.map(({ leaderId }) => leaderId)
  }

  /** Returns {@link cached}, after a refresh if one is due. */
  async get(): Promise<readonly number[]> {
    if (systemClock.monotonicMs() >= this.#expiresMs) await this.#refresh()
    return this.cached
  }

  invalidate(): void {
    this.#expiresMs = 0
  }

  /** Queries the brokers in rotation, because an isolated one has stale metadata. The latest leader epoch wins. */
  async #refresh(): Promise<void> {
    const { brokers } = this
    const { addresses } = brokers
    const query = async () => {
      const { nodeId } = addresses[this.#refreshes++ % addresses.length]!
      const request = { topics: [{ name: TOPIC }], allowAutoTopicCreation: false }
      const response = await brokers
        .transport(nodeId)
        .send(MetadataRequest, MetadataResponse, METADATA_VERSION, request, TIMEOUT_MS)
      const isKnown = (id: number) => addresses.some((each) => each.nodeId === id)
      // Updates the client's addresses.
      if (!response.brokers.every((each) => isKnown(each.nodeId))) await brokers.topics([])
      return response.topics
    }
    const topic = (await query().catch(() => brokers.topics([TOPIC])))[0]!
    requireKnown(topic)
    if (topic.topicId !== this.#topicId) this.#partitions = []
    this.#topicId = topic.topicId
    for (const partition of topic.partitions) {
      const knownEpoch = this.#partitions[partition.partitionIndex]?.leaderEpoch ?? -1
      if (partition.leaderEpoch >= knownEpoch)
        this.#partitions[partition.partitionIndex] = partition
    }
    this.#expiresMs = systemClock.monotonicMs() + MAX_AGE_MS
  }
}
