import type { InternalTopic } from '../../coordinator/group/streams/topology.ts'
import type { RequestContext } from '../../network/handler.ts'
import { errorText, KafkaError } from '../../protocol/errors.ts'
import {
  type AutoTopicCreationServices,
  createTopics,
  topicOf,
} from '../cluster/auto-topic-creation.ts'

/** Maximum number of cached creation failures. */
const MAX_FAILURES = 1000
const DEFAULT_REPLICATION_FACTOR = -1

interface Failure {
  readonly message: string
  /** Creation is not retried before this time. */
  readonly untilMs: number
}

/**
 * Creates the internal topics of streams groups in the background (Kafka's
 * `AutoTopicCreationManager.createStreamsInternalTopics`). A later heartbeat finds either the
 * topics or the reason for the failure.
 */
export class StreamsInternalTopics {
  readonly #inFlight = new Set<string>()
  readonly #failures = new Map<string, Failure>()
  private readonly services: AutoTopicCreationServices

  constructor(services: AutoTopicCreationServices) {
    this.services = services
  }

  /** @param backoffMs how long a failure is cached */
  create(topics: readonly InternalTopic[], context: RequestContext, backoffMs: number): void {
    const toCreate = topics.filter(
      ({ name }) => !this.#inFlight.has(name) && this.failureOf(name) === undefined,
    )
    if (toCreate.length === 0) return
    for (const { name } of toCreate) this.#inFlight.add(name)
    void this.#create(toCreate, context, backoffMs)
  }

  /** Returns the error of a recent failed attempt to create the topic. */
  failureOf(name: string): string | undefined {
    const failure = this.#failures.get(name)
    if (failure === undefined) return undefined
    if (failure.untilMs > this.services.clocks.pacing.monotonicMs()) return failure.message
    this.#failures.delete(name)
    return undefined
  }

  async #create(
    topics: readonly InternalTopic[],
    context: RequestContext,
    backoffMs: number,
  ): Promise<void> {
    const creatable = topics.map(({ name, partitionCount, replicationFactor, configs }) =>
      topicOf(name, partitionCount, replicationFactor || DEFAULT_REPLICATION_FACTOR, configs),
    )
    try {
      const responsesByKey = await createTopics(this.services, creatable, context)
      for (const { name, errorCode, errorMessage } of responsesByKey) {
        if (errorCode !== 0) this.#fail(name, errorMessage || errorText(errorCode), backoffMs)
      }
    } catch (error) {
      const message = error instanceof KafkaError ? error.message : errorText(-1)
      for (const { name } of topics) this.#fail(name, message, backoffMs)
    } finally {
      for (const { name } of topics) this.#inFlight.delete(name)
    }
  }

  #fail(topic: string, message: string, backoffMs: number): void {
    const { logger, clocks } = this.services
    logger.warn({ topic, reason: message }, 'Failed to create an internal topic of a streams group')
    this.#failures.delete(topic)
    this.#failures.set(topic, { message, untilMs: clocks.pacing.monotonicMs() + backoffMs })
    if (this.#failures.size <= MAX_FAILURES) return
    const [oldest] = this.#failures.keys()
    this.#failures.delete(oldest!)
  }
}
