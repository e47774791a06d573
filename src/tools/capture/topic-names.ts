import { monotonicMs } from '../../env/time/machine-time.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../protocol/metadata-topic.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import { fetchMetadata } from '../cluster-client/metadata.ts'
import type { Exchange } from './exchange.ts'
import { FetchSessions, type KnownSession } from './explain/story/fetch-sessions.ts'
import type { Background } from './explain/story/sentence.ts'

/** Minimum interval between Metadata requests. */
const MIN_REFRESH_MS = 1000
/** A 16-byte id in base64url. Few topic names match this. */
const TOPIC_ID = /^[\w-]{22}$/

/** Resolves the topic ids in captured requests to names. */
export class TopicNames {
  #names: ReadonlyMap<string, string> = new Map()
  readonly #sessions = new FetchSessions()
  #refreshedAtMs = Number.NEGATIVE_INFINITY
  private readonly nowMs

  constructor(nowMs = monotonicMs) {
    this.nowMs = nowMs
  }

  /** Returns the input unchanged unless it is the id of a known topic. */
  readonly nameOf = (topic: string): string =>
    topic === METADATA_TOPIC_ID ? METADATA_TOPIC : (this.#names.get(topic) ?? topic)

  /** @param all all retained exchanges, oldest first */
  background(all: readonly Exchange[], session?: KnownSession): Background {
    const sessionPartitions = (exchange: Exchange) => this.#sessions.of(exchange, all, session)
    return { topicName: this.nameOf, sessionPartitions }
  }

  /** Refreshes the names if the exchanges mention unknown ids. @returns whether the names were refreshed */
  async learn(exchanges: readonly Exchange[], brokers: () => Brokers): Promise<boolean> {
    const isUnknown = (topic: string) => TOPIC_ID.test(topic) && this.nameOf(topic) === topic
    if (!exchanges.some(({ topics }) => topics.some(isUnknown))) return false
    const known = this.#names
    await this.renew(brokers)
    return this.#names !== known
  }

  /** Fetches the topic names unless that was done recently. */
  async renew(brokers: () => Brokers): Promise<void> {
    if (this.nowMs() - this.#refreshedAtMs < MIN_REFRESH_MS) return
    this.#refreshedAtMs = this.nowMs()
    try {
      const { topics } = await fetchMetadata(brokers())
      this.#names = new Map(topics.map(({ topicId, name }) => [topicId, name ?? topicId]))
    } catch {
      // Without metadata, exchanges are shown with topic ids.
    }
  }
}
