// The requests of samsa's commands are the test's own actions, like the calls of the test API.

import type { Logger } from '../../../env/logger.ts'
import { RequestDispatcher } from '../../../network/dispatcher.ts'
import type { Exchange, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { FetchRequest } from '../../../protocol/schema/fetch.ts'
import type { OffsetCommitRequest } from '../../../protocol/schema/offset-commit.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import type { LocalBroker } from '../../diagnostics/local-broker.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import type { RequestGate } from '../faults/request-gate.ts'
import { pendingCommits } from '../nodes/pending-commits.ts'

export interface CommandRequestsOptions {
  readonly gate: RequestGate
  readonly deliveryWatch: DeliveryWatch
  readonly logger: Logger
  readonly onProduce: (topic: string) => void
  readonly onRead: (topic: string) => void
}

/** Serves commands without faults, quotas, the journal and the client history. */
export class CommandRequests {
  readonly #dispatchers = new WeakMap<LocalBroker, RequestDispatcher>()
  private readonly options: CommandRequestsOptions

  constructor(options: CommandRequestsOptions) {
    this.options = options
  }

  /** Returns the encoded response, or undefined if the broker would close the connection. */
  exchange(broker: LocalBroker, frame: Buffer): Promise<Buffer | undefined> {
    const dispatcher = this.#dispatchers.getOrInsertComputed(broker, () =>
      this.#dispatcherOf(broker),
    )
    return broker.client.exchange(dispatcher, frame)
  }

  #dispatcherOf(broker: LocalBroker): RequestDispatcher {
    const { gate, logger } = this.options
    const { handlers, nodeId } = broker.server
    const own: RequestInterceptor = {
      intercept: async (exchange, proceed) => {
        await Promise.all(pendingCommits(broker.services, exchange.context.apiKey))
        this.#note(broker, exchange)
        return proceed()
      },
    }
    return new RequestDispatcher({ handlers, logger, nodeId, interceptors: [gate, own] })
  }

  #note({ services: { metadata } }: LocalBroker, { context, request }: Exchange): void {
    const { deliveryWatch, onProduce, onRead } = this.options
    const nameOf = (name: string, id: string): string =>
      name || (metadata.topicsById.get(id)?.name ?? '')
    if (context.apiKey === ApiKey.Produce) {
      for (const { name, topicId } of (request as ProduceRequest).topicData) {
        if (nameOf(name, topicId) !== SCHEMAS_TOPIC) onProduce(nameOf(name, topicId))
      }
    } else if (context.apiKey === ApiKey.Fetch) {
      for (const { topic, topicId } of (request as FetchRequest).topics)
        onRead(nameOf(topic, topicId))
    } else if (context.apiKey === ApiKey.OffsetCommit) {
      const { groupId, topics } = request as OffsetCommitRequest
      for (const { name, topicId, partitions } of topics) {
        const offsets = partitions.map((each) => [
          each.partitionIndex,
          Number(each.committedOffset),
        ])
        deliveryWatch.positioned(groupId, { [nameOf(name, topicId)]: Object.fromEntries(offsets) })
      }
    }
  }
}
