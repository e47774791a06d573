import { ErrorCode, errorName, KafkaError } from '../../../protocol/errors.ts'
import { buildBatch, type CompressionType } from '../../../protocol/records/index.ts'
import { ProduceRequest } from '../../../protocol/schema/produce.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { requireKnown, type TopicMetadata } from '../../cluster-client/metadata.ts'
import {
  PRODUCE_VERSION,
  type ProduceOptions,
  produceRequest,
  sendBatches,
} from '../../cluster-client/produce.ts'
import type { Identify } from '../../record-io/write/idempotent-producer.ts'
import { Batches, type BatchesOptions, DEFAULT_BATCH_SIZE } from './batches.ts'
import type { OpenBatch } from './open-batch.ts'

/** `acks=0`: the broker sends no response. */
export const NONE = 0
const { CONCURRENT_TRANSACTIONS } = ErrorCode

export interface ProducerOptions extends ProduceOptions, Pick<BatchesOptions, 'random'> {
  readonly batchSize?: number
  readonly clientId: string
  /** Supplies record timestamps, in ms since the Unix epoch. */
  readonly nowMs: () => number
  readonly compression?: CompressionType
  /** Supplies each batch's producer id, epoch and base sequence. By default, batches have none. */
  readonly identify?: Identify
}

/** The result of sending one batch. */
export interface SendResult {
  readonly partition: number
  readonly records: number
  /** The base offset; undefined with `acks=0` or after an error. */
  readonly offset: number | undefined
  /** The error name; undefined on success. */
  readonly error: string | undefined
}

/**
 * Produces to one topic like the Java producer (4.3): the same partitioning, the same batches, and one
 * request per leader. It retries lost responses and CONCURRENT_TRANSACTIONS. Unlike the Java producer, it
 * sends only on `flush` or `sendReady`, and does not retry other errors, so that labs can show them.
 */
export class Producer {
  readonly #batches: Batches
  /** Leader ids by partition; undefined when the metadata needs a refresh. */
  #leaders: ReadonlyMap<number, number> | undefined
  private readonly brokers: ClusterClient
  private readonly options: ProducerOptions

  private constructor(brokers: ClusterClient, topic: TopicMetadata, options: ProducerOptions) {
    this.brokers = brokers
    this.options = options
    const partitionCount = topic.partitions.length
    this.#leaders = leadersOf(topic)
    const { batchSize = DEFAULT_BATCH_SIZE, random } = options
    this.#batches = new Batches({ partitionCount, batchSize, random })
  }

  /** @throws KafkaError if the topic does not exist */
  static async create(brokers: ClusterClient, options: ProducerOptions): Promise<Producer> {
    const [topic] = await brokers.topics([options.topic])
    requireKnown(topic!)
    return new Producer(brokers, topic!, options)
  }

  /**
   * Appends a record to a batch.
   * @param value null for a tombstone
   * @returns the partition; unless specified, the one that the Java producer would choose
   */
  add(key: string | null, value: string | Buffer | null, partition?: number): number {
    const record = {
      key: key === null ? null : Buffer.from(key),
      value: typeof value === 'string' ? Buffer.from(value) : value,
      timestamp: this.options.nowMs(),
    }
    return this.#batches.add(record, partition)
  }

  /** Sends all pending batches and resolves with their results. */
  async flush(): Promise<readonly SendResult[]> {
    const all: SendResult[] = []
    // One batch in flight per partition preserves their order.
    for (let next = this.#batches.take(); next.length > 0; next = this.#batches.take()) {
      all.push(...(await this.#send(next)))
    }
    return all
  }

  get pending(): readonly OpenBatch[] {
    return this.#batches.pending
  }

  /**
   * Runs one pass of the Java producer's sender thread. A broker is ready if one of its batches is full or has
   * waited for `linger.ms`. It then receives the oldest batch of every partition that it leads.
   */
  async sendReady(lingerMs: number): Promise<readonly SendResult[]> {
    const leaders = await this.#knownLeaders()
    const dueMs = this.options.nowMs() - lingerMs
    const ready = this.pending
      .filter(({ isFull, records }) => isFull || records[0]!.timestamp! <= dueMs)
      .map(({ partition }) => leaders.get(partition))
    return this.#send(this.#batches.take((partition) => ready.includes(leaders.get(partition))))
  }

  async #send(batches: readonly OpenBatch[]): Promise<readonly SendResult[]> {
    const leaders = await this.#knownLeaders()
    const byLeader = Map.groupBy(batches, ({ partition }) => leaders.get(partition)!)
    const requests = [...byLeader].map(([leader, those]) => this.#request(leader, those))
    const sent = (await Promise.all(requests)).flat()
    // The leader may have changed.
    if (sent.some(({ error }) => error !== undefined)) this.#leaders = undefined
    return sent
  }

  /** Refreshes the leaders only after an error, because clients are not notified of leader changes. */
  async #knownLeaders(): Promise<ReadonlyMap<number, number>> {
    if (this.#leaders === undefined) {
      const [topic] = await this.brokers.topics([this.options.topic])
      this.#leaders = leadersOf(topic!)
    }
    return this.#leaders
  }

  async #request(leader: number, batches: readonly OpenBatch[]): Promise<readonly SendResult[]> {
    const partitionData = batches.map(({ partition, records }) => ({
      index: partition,
      records: this.#bytesOf(partition, records),
    }))
    if (this.options.acks === NONE) {
      const body = produceRequest(this.options, partitionData)
      await this.brokers.transport(leader).sendOneWay(ProduceRequest, PRODUCE_VERSION, body)
      return batches.map(({ partition, records }) => {
        return { partition, records: records.length, offset: undefined, error: undefined }
      })
    }
    const client = this.brokers.broker(leader)
    const responses = await this.brokers.withRetries(async () => {
      const partitionResponses = await sendBatches(client, this.options, partitionData)
      if (partitionResponses.some(({ errorCode }) => errorCode === CONCURRENT_TRANSACTIONS)) {
        throw new KafkaError(CONCURRENT_TRANSACTIONS)
      }
      return partitionResponses
    })
    return responses.map(({ index, errorCode, baseOffset }) => ({
      partition: index,
      records: batches.find(({ partition }) => partition === index)!.records.length,
      offset: errorCode === ErrorCode.NONE ? baseOffset : undefined,
      error: errorCode === ErrorCode.NONE ? undefined : errorName(errorCode),
    }))
  }

  #bytesOf(partition: number, records: OpenBatch['records']): Buffer {
    const { topic, compression, transactionalId, identify } = this.options
    return buildBatch({
      records,
      ...(compression !== undefined && { compression }),
      transactional: transactionalId !== undefined,
      ...identify?.(topic, partition, records.length),
    })
  }
}

const leadersOf = ({ partitions }: TopicMetadata): ReadonlyMap<number, number> =>
  new Map(partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]))
