import type { Clock } from '../../../../env/time/clock.ts'
import type { Peer, RequestContext } from '../../../../network/handler.ts'
import type { Proceed } from '../../../../network/interceptor.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { MetadataRequest, MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import { ExpiringStates, PendingCreation } from './lifetimes.ts'
import { mapResponse, type Result, type StrictCall, type TransientState } from './strict-call.ts'

/** The fields of a topic that a broker does not know, in Metadata and DescribeTopicPartitions. */
export const UNKNOWN_TOPIC = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  topicId: ZERO_UUID,
  partitions: [],
} as const

/**
 * A creation that does not count librdkafka's resend as a retry. librdkafka requests a topic twice on its
 * bootstrap connection, closes that after the first response, and resends the other request on a new one.
 */
class TopicCreation {
  #bootstrapRequests = 0
  private readonly pending: PendingCreation
  private readonly bootstrap: Peer

  constructor(pending: PendingCreation, bootstrap: Peer) {
    this.pending = pending
    this.bootstrap = bootstrap
  }

  fails({ clientId, peer }: RequestContext): boolean {
    if (peer === this.bootstrap) this.#bootstrapRequests++
    else if (this.#bootstrapRequests > 1) {
      this.#bootstrapRequests = 0
      this.pending.restartBackoff()
    }
    return this.pending.fails(clientId)
  }
}

/** Reports a topic as unknown to the Metadata request that creates it, and until a client retries. */
export class AutoCreatedTopics implements TransientState {
  readonly #creations: ExpiringStates<TopicCreation>
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
    this.#creations = new ExpiringStates(clock)
  }

  /** Completes the creation of a topic. */
  reveal(topic: string): void {
    this.#creations.take(topic)
  }

  intercept(call: StrictCall, proceed: Proceed): Result {
    if (call.context.apiKey !== ApiKey.Metadata) return proceed()
    const names = new Set(
      (call.request as MetadataRequest).topics?.flatMap(({ name }) => name || []),
    )
    const missing = new Set([...names].filter((name) => !call.metadata.topicsByName.has(name)))
    return mapResponse(proceed(), (response: MetadataResponse) => ({
      ...response,
      topics: response.topics.map((topic) => {
        const { name, errorCode } = topic
        if (errorCode || name === null || !names.has(name)) return topic
        if (missing.has(name))
          this.#creations.set(
            name,
            new TopicCreation(new PendingCreation(this.clock), call.context.peer),
          )
        if (!this.#creations.get(name)?.fails(call.context)) return topic
        call.explain('the topic was still being created', name)
        return { ...topic, ...UNKNOWN_TOPIC }
      }),
    }))
  }
}
