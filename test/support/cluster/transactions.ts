import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../src/protocol/schema/end-txn.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../src/protocol/schema/init-producer-id.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../src/protocol/schema/txn-offset-commit.ts'
import { type Client, isRetriable } from './client.ts'
import { Coordinator, KeyType } from './coordinator.ts'
import { commitMetadata, MEMBER_FENCED, type Membership } from './group-member.ts'

const TRANSACTION_TIMEOUT_MS = 5_000
/** The maximum number of attempts for a request before the transaction is abandoned. */
const ATTEMPTS_MAX = 20

/** The errors that mean that the producer or member was fenced, or the transaction was aborted. */
const FENCED: ReadonlySet<number> = new Set([
  ...MEMBER_FENCED,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
])

interface ProducerState {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The offset that a group commits for a partition. */
export interface OffsetToCommit {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The transactions of one producer, each with its own epoch (KIP-890). */
export class Transactions {
  readonly #transactionalId: string
  readonly #coordinator: Coordinator
  #producer: ProducerState | undefined
  /**
   * The producer id that a node has reported as unknown. A deposed coordinator may do so
   * (`oracle/deposed-coordinator`), but the current one must return the same id again.
   */
  #unknownProducerId: number | undefined
  private readonly client: Client
  private readonly topic: string
  private readonly partitions: number

  constructor(client: Client, topic: string, partitions: number) {
    this.client = client
    this.topic = topic
    this.partitions = partitions
    this.#transactionalId = client.name
    this.#coordinator = new Coordinator(client, KeyType.TRANSACTION, this.#transactionalId)
  }

  /** Discards the producer identity after a transaction with an unknown outcome. */
  reset(): void {
    this.#producer = undefined
  }

  /** Initializes the producer if necessary, which ends any transaction that its predecessor left open. */
  async initialize(): Promise<ProducerState> {
    this.#producer ??= await this.client.until(() => this.#initProducerId())
    if (
      this.#unknownProducerId !== undefined &&
      this.#unknownProducerId !== this.#producer.producerId
    ) {
      throw new Error(
        `${this.client.name}: the coordinator has lost producer ${this.#unknownProducerId}`,
      )
    }
    this.#unknownProducerId = undefined
    return this.#producer
  }

  /** Writes the values to all partitions in one transaction. Returns whether the commit was confirmed. */
  async commit(
    values: readonly string[],
    readTo: OffsetToCommit,
    membership: Membership,
    group: Coordinator,
  ): Promise<boolean> {
    const producer = await this.initialize()
    for (let partition = 0; partition < this.partitions; partition++) {
      if (!(await this.#retry('writing', () => this.#write(producer, partition, values))))
        return false
    }
    const commitOffset = () => this.#commitOffset(producer, readTo, membership, group)
    if (!(await this.#retry('committing offsets', commitOffset))) return false
    // The client sometimes stalls or crashes while its offsets are pending.
    if (this.client.random.int(4) === 0) await this.client.pause()
    if (this.client.random.int(8) === 0) return false
    return this.#retry('committing', () => this.#end(producer))
  }

  /**
   * Retries a request and returns whether it succeeded.
   * @param attempt returns an error code, or undefined if there was no response
   */
  async #retry(operation: string, attempt: () => Promise<number | undefined>): Promise<boolean> {
    for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
      const errorCode = await attempt()
      if (errorCode === ErrorCode.NONE) return true
      this.client.trace(
        `${operation}: ${errorCode === undefined ? 'no response' : errorName(errorCode)}`,
      )
      if (errorCode === ErrorCode.INVALID_PRODUCER_ID_MAPPING) {
        this.#unknownProducerId = this.#producer?.producerId
        return false
      }
      if (errorCode !== undefined && FENCED.has(errorCode)) return false
      if (
        errorCode !== undefined &&
        !isRetriable(errorCode) &&
        !this.client.isDiskFailure(errorCode)
      ) {
        throw new Error(`${this.client.name}, ${operation}: ${errorName(errorCode)}`)
      }
      await this.client.pause()
    }
    return false
  }

  async #initProducerId(): Promise<ProducerState | undefined> {
    const reply = await this.#coordinator.request(
      InitProducerIdRequest,
      InitProducerIdResponse,
      { transactionalId: this.#transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS },
      ({ errorCode }) => errorCode,
    )
    if (reply === undefined) return undefined
    const { errorCode, producerId, producerEpoch } = reply
    this.client.trace(
      `is producer ${producerId} in epoch ${producerEpoch}: ${errorName(errorCode)}`,
    )
    if (errorCode === ErrorCode.NONE) return { producerId, producerEpoch }
    if (isRetriable(errorCode)) return undefined
    throw new Error(`${this.client.name}, InitProducerId: ${errorName(errorCode)}`)
  }

  async #write(
    producer: ProducerState,
    index: number,
    values: readonly string[],
  ): Promise<number | undefined> {
    const { client, topic } = this
    const { id, leaders } = await client.topic(topic)
    const records = buildBatch({
      records: values.map((value) => ({ value: Buffer.from(value) })),
      timestamp: client.now(),
      ...producer,
      baseSequence: 0,
      transactional: true,
    })
    const reply = await client.request(leaders.get(index)!, ProduceRequest, ProduceResponse, {
      transactionalId: this.#transactionalId,
      acks: -1,
      timeoutMs: client.timeoutMs / 2,
      topicData: [{ name: topic, topicId: id, partitionData: [{ index, records }] }],
    })
    const errorCode = reply?.responses[0]?.partitionResponses[0]?.errorCode
    if (errorCode !== ErrorCode.NONE) client.evictMetadata(topic)
    return errorCode
  }

  async #commitOffset(
    producer: ProducerState,
    { topic: name, partition: partitionIndex, offset }: OffsetToCommit,
    membership: Membership,
    group: Coordinator,
  ): Promise<number | undefined> {
    const { groupId, memberId, generationId } = membership
    const partition = {
      partitionIndex,
      committedOffset: BigInt(offset),
      committedMetadata: commitMetadata(membership),
    }
    const { id: topicId } = await this.client.topic(name)
    const errorOf = (response: TxnOffsetCommitResponse): number | undefined =>
      response.topics[0]?.partitions[0]?.errorCode
    const reply = await group.request(
      TxnOffsetCommitRequest,
      TxnOffsetCommitResponse,
      {
        transactionalId: this.#transactionalId,
        groupId,
        memberId,
        generationId,
        ...producer,
        topics: [{ name, topicId, partitions: [partition] }],
      },
      errorOf,
    )
    return reply && errorOf(reply)
  }

  async #end(producer: ProducerState): Promise<number | undefined> {
    const reply = await this.#coordinator.request(
      EndTxnRequest,
      EndTxnResponse,
      { transactionalId: this.#transactionalId, ...producer, committed: true },
      ({ errorCode }) => errorCode,
    )
    if (reply?.errorCode === ErrorCode.NONE) {
      const { producerId, producerEpoch } = reply
      this.#producer = { producerId, producerEpoch }
    }
    return reply?.errorCode
  }
}
