import { LATEST_VERSION } from '../../client/node-client.ts'
import { TopicPartitions } from '../../coordinator/transaction/topic-partitions.ts'
import type {
  TransactionMarker,
  TransactionMarkerChannel,
  WrittenMarker,
} from '../../coordinator/transaction/transaction-services.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { NO_LEADER } from '../../metadata/topic.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../protocol/schema/write-txn-markers.ts'
import { BrokerQueues, type Queued } from '../cluster/broker-queues.ts'
import type { OtherBrokers } from '../cluster/other-brokers.ts'
import type { TransactionMarkers } from './transaction-markers.ts'

export interface MarkerRouterOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  /** Dedicated connections, because a response arrives only when the markers are committed. */
  readonly brokers: OtherBrokers
  /** Writes markers to the partitions that this broker leads. */
  readonly own: Pick<TransactionMarkers, 'writeMarkers'>
  readonly logger: Logger
}

interface WaitingMarker extends Queued {
  readonly marker: TransactionMarker
  readonly resolve: (written: WrittenMarker) => void
}

/** Routes transaction markers to the current leader of each partition. */
export class MarkerRouter implements TransactionMarkerChannel {
  readonly #queues = new BrokerQueues<WaitingMarker>((brokerId, batch) =>
    this.#send(brokerId, batch),
  )
  private readonly options: MarkerRouterOptions

  constructor(options: MarkerRouterOptions) {
    this.options = options
  }

  writeMarker(marker: TransactionMarker): readonly Promise<WrittenMarker>[] {
    return [...this.#byLeader(marker)].map(([leader, partitions]) => {
      const topics = partitions
        .topics()
        .map(({ topic, partitionIds }) => ({ name: topic, partitionIndexes: partitionIds }))
      return this.#write(leader, { ...marker, topics })
    })
  }

  /** Deleted partitions are grouped under undefined. */
  #byLeader({ topics }: TransactionMarker): Map<number | undefined, TopicPartitions> {
    const { topicsByName } = this.options.metadata
    const byLeader = new Map<number | undefined, TopicPartitions>()
    for (const { name, partitionIndexes } of topics) {
      for (const index of partitionIndexes) {
        const leader = topicsByName.get(name)?.partitions.get(index)?.leader
        const partitions = byLeader.getOrInsertComputed(leader, () => new TopicPartitions())
        partitions.add(name, index)
      }
    }
    return byLeader
  }

  async #write(leader: number | undefined, marker: TransactionMarker): Promise<WrittenMarker> {
    if (leader === undefined) return writtenAs(marker, () => ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    if (leader === NO_LEADER) return writtenAs(marker, () => ErrorCode.LEADER_NOT_AVAILABLE)
    if (leader === this.options.nodeId) {
      const response = await this.options.own.writeMarkers({ markers: [marker] })
      return writtenAs(marker, codesIn(response.markers, marker.producerId))
    }
    return new Promise((resolve) =>
      this.#queues.add(leader, { key: marker.producerId, marker, resolve }),
    )
  }

  async #send(brokerId: number, batch: readonly WaitingMarker[]): Promise<void> {
    const markers = batch.map(({ marker }) => marker)
    const written = await this.#sendRequest(brokerId, markers)
    for (const { marker, resolve } of batch) {
      resolve(writtenAs(marker, codesIn(written, marker.producerId)))
    }
  }

  /** @returns an empty array if the request failed */
  async #sendRequest(
    brokerId: number,
    markers: TransactionMarker[],
  ): Promise<readonly WrittenMarker[]> {
    const { brokers, logger } = this.options
    try {
      const response = await brokers
        .to(brokerId)
        ?.send(WriteTxnMarkersRequest, WriteTxnMarkersResponse, LATEST_VERSION, { markers })
      return response?.markers ?? []
    } catch (error) {
      logger.warn({ brokerId, ...failureFields(error) }, 'Failed to send transaction markers')
      return []
    }
  }
}

type CodeOf = (topic: string, partition: number) => ErrorCode

/**
 * Returns the error codes for a producer's marker. For a partition missing from the response, the
 * outcome is unknown.
 */
function codesIn(written: readonly WrittenMarker[], producerId: number): CodeOf {
  const codes = new Map<string, ErrorCode>()
  for (const { topics } of written.filter((each) => each.producerId === producerId)) {
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        codes.set(`${name}-${partitionIndex}`, errorCode as ErrorCode)
      }
    }
  }
  return (topic, partition) => {
    const code = codes.get(`${topic}-${partition}`) ?? ErrorCode.NETWORK_EXCEPTION
    // The leader has not seen the partition's creation yet, or saw its deletion before this broker.
    return code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.NOT_LEADER_OR_FOLLOWER : code
  }
}

function writtenAs({ producerId, topics }: TransactionMarker, codeOf: CodeOf): WrittenMarker {
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: codeOf(name, partitionIndex),
      })),
    })),
  }
}
