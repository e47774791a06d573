import { errorName } from '../../../src/protocol/errors.ts'
import { buildBatch, NO_PRODUCER_ID } from '../../../src/protocol/records/index.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../src/protocol/schema/init-producer-id.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { type Client, succeeded } from './client.ts'
import type { ProducedRecords } from './produced-records.ts'

export interface ProducerOptions {
  readonly client: Client
  readonly produced: ProducedRecords
  readonly topic: string
  readonly partitions: number
  /** With -1, the producer is idempotent and retries until acknowledged. With 1, it sends each batch once. */
  readonly acks: 1 | -1
  /** The mean pause between batches. */
  readonly pauseMs: number
}

/** Produces numbered records, one batch at a time, until it is stopped. */
export class Producer {
  acknowledged = 0
  #isStopped = false
  #producerId = NO_PRODUCER_ID
  #producerEpoch = -1
  /** The number of records sent to each partition. */
  readonly #counts: number[]
  /** Sends the last batch of each partition again. */
  readonly #resend: (() => Promise<void>)[] = []
  private readonly options: ProducerOptions

  constructor(options: ProducerOptions) {
    this.options = options
    this.#counts = Array.from({ length: options.partitions }, () => 0)
  }

  get name(): string {
    return this.options.client.name
  }

  stop(): void {
    this.#isStopped = true
  }

  /** Resolves when the producer has stopped and has no batch left to retry. */
  async run(): Promise<void> {
    const { client, acks, pauseMs, partitions } = this.options
    if (acks === -1) await client.until(() => this.#initProducerId())
    while (!this.#isStopped) {
      await this.#send(client.random.int(partitions))
      await client.pause(client.random.fraction() * 2 * pauseMs)
    }
  }

  async #initProducerId(): Promise<true | undefined> {
    const reply = await this.options.client.requestAny(
      InitProducerIdRequest,
      InitProducerIdResponse,
      {
        transactionalId: null,
        transactionTimeoutMs: 60_000,
      },
    )
    if (reply === undefined || !succeeded(reply.errorCode, 'InitProducerId')) return undefined
    this.#producerId = reply.producerId
    this.#producerEpoch = reply.producerEpoch
    return true
  }

  async #send(partition: number): Promise<void> {
    const { client, acks } = this.options
    // Every leader must recognize a duplicate of the last batch, even after rebuilding its producer state.
    if (acks === -1 && client.random.int(4) === 0) await this.#resend[partition]?.()
    const first = this.#counts[partition]!
    const count = 1 + client.random.int(3)
    this.#counts[partition] = first + count
    const values = Array.from({ length: count }, (_, index) => `${client.name} ${first + index}`)
    this.#resend[partition] = () => this.#deliver(partition, first, values)
    await this.#deliver(partition, first, values)
  }

  async #deliver(partition: number, first: number, values: readonly string[]): Promise<void> {
    const { client, produced, topic, acks } = this.options
    const attempt = () => this.#produce(partition, first, values)
    const offset = acks === -1 ? await client.until(attempt) : await attempt()
    if (offset === undefined) return
    this.acknowledged++
    if (acks === -1) produced.acknowledged(`${topic}-${partition}`, offset, values)
  }

  /** Sends a batch once. Returns its base offset, or undefined if it was not acknowledged. */
  async #produce(
    partition: number,
    first: number,
    values: readonly string[],
  ): Promise<number | undefined> {
    const { client, topic, acks } = this.options
    const records = buildBatch({
      records: values.map((value) => ({ value: Buffer.from(value) })),
      // With an old timestamp, the producer state would expire.
      timestamp: client.now(),
      producerId: this.#producerId,
      producerEpoch: this.#producerEpoch,
      baseSequence: acks === -1 ? first : -1,
    })
    const { id, leaders } = await client.topic(topic)
    const leader = leaders.get(partition)!
    const operation = `writes ${values.length} from ${first} to ${topic}-${partition} on ${leader}`
    client.trace(operation)
    const reply = await client.request(leader, ProduceRequest, ProduceResponse, {
      acks,
      timeoutMs: client.timeoutMs / 2,
      topicData: [{ name: topic, topicId: id, partitionData: [{ index: partition, records }] }],
    })
    const result = reply?.responses[0]?.partitionResponses[0]
    client.trace(
      `${operation}: ${result ? errorName(result.errorCode) : 'no response'}, ${result?.baseOffset}`,
    )
    if (result && !client.isDiskFailure(result.errorCode) && succeeded(result.errorCode, operation))
      return result.baseOffset
    client.evictMetadata(topic)
    return undefined
  }
}
