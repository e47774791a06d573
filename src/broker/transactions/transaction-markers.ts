import type { GroupPartitions } from '../../coordinator/group/group-partitions.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import { markerOf, type TransactionEnd } from '../../coordinator/runtime/transaction.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { addRejection, type Rejections } from '../../network/rejections.ts'
import { asKafkaError } from '../../network/unexpected-error.ts'
import type { Input } from '../../protocol/codec/index.ts'
import { ErrorCode, type KafkaError } from '../../protocol/errors.ts'
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../protocol/schema/write-txn-markers.ts'
import type { AppendCallback } from '../../storage/log/log.ts'
import type { Partition } from '../partition.ts'
import type { ReplicaManager } from '../replica-manager.ts'

export interface TransactionMarkersOptions {
  readonly replicas: ReplicaManager
  readonly groups: Pick<GroupPartitions, 'completeTransaction'>
  /** The logical clock. */
  readonly clock: Clock
  /** `request.timeout.ms`: maximum time for a marker to be committed. */
  readonly timeoutMs: number
  readonly logger: Logger
}

type ResponseData = Input<typeof WriteTxnMarkersResponse>
type PartitionResponse = ResponseData['markers'][number]['topics'][number]['partitions'][number]

/**
 * Writes transaction markers to the partitions that this broker leads (Kafka's
 * `KafkaApis.handleWriteTxnMarkersRequest`). Markers for `__consumer_offsets` go through the group
 * coordinator, which holds the pending offsets.
 */
export class TransactionMarkers {
  private readonly options: TransactionMarkersOptions

  constructor(options: TransactionMarkersOptions) {
    this.options = options
  }

  /** Never rejects. */
  async writeMarkers(
    { markers }: WriteTxnMarkersRequest,
    context: Rejections = {},
  ): Promise<ResponseData> {
    const written = markers.map(async ({ topics, transactionResult, ...marker }) => {
      const end: TransactionEnd = { ...marker, committed: transactionResult }
      const ended = topics.map(async ({ name, partitionIndexes }) => {
        const partitions = partitionIndexes.map((index) =>
          this.#partition(context, name, index, end),
        )
        return { name, partitions: await Promise.all(partitions) }
      })
      return { producerId: marker.producerId, topics: await Promise.all(ended) }
    })
    return { markers: await Promise.all(written) }
  }

  async #partition(
    context: Rejections,
    topic: string,
    partitionIndex: number,
    end: TransactionEnd,
  ): Promise<PartitionResponse> {
    try {
      const partition = this.options.replicas.partition(topic, partitionIndex)
      if (topic === OFFSETS_TOPIC)
        await this.options.groups.completeTransaction(partitionIndex, end)
      else await this.#append(partition, end)
      return { partitionIndex, errorCode: ErrorCode.NONE }
    } catch (cause) {
      const error = asKafkaError(cause, this.options.logger, 'Failed to write a transaction marker')
      addRejection(context, error, { topic, partition: partitionIndex })
      return { partitionIndex, errorCode: error.code }
    }
  }

  #append(partition: Partition, end: TransactionEnd): Promise<void> {
    const { clock, replicas, timeoutMs } = this.options
    const { transactionVersion } = end
    const marker = markerOf(end, clock.now())
    return new Promise((resolve, reject) => {
      const done = (error: KafkaError | null): void => (error === null ? resolve() : reject(error))
      const appended: AppendCallback = (error, { lastOffset }) => {
        if (error !== null) done(error)
        else replicas.whenCommitted(partition, lastOffset + 1, timeoutMs, done)
      }
      partition.appendAsCoordinator(marker, -1, appended, { transactionVersion })
    })
  }
}
