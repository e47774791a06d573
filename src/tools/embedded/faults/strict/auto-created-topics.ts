import type { Clock } from '../../../../env/time/clock.js'
import type { Peer, RequestContext } from '../../../../network/handler.js'
import type { Proceed } from '../../../../network/interceptor.js'
import { ApiKey } from '../../../../protocol/api-keys.js'
import { ZERO_UUID } from '../../../../protocol/codec/index.js'
import { ErrorCode } from '../../../../protocol/errors.js'
import type { MetadataRequest, MetadataResponse } from '../../../../protocol/schema/metadata.js'
import { ExpiringStates, PendingCreation } from './lifetimes.js'
import { mapResponse, type Result, type StrictCall, type TransientState } from './strict-call.js'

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

  constructor(
    private readonly pending: PendingCreation,
    private readonly bootstrap: Peer,
  ) {}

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

  constructor(private readonly clock: Clock) {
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
