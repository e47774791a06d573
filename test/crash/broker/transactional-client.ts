import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import type { Body } from '../../support/requests/session.ts'
import type { RetryingClient } from '../../support/workload/workload.ts'

/** The transaction protocol: 1 adds partitions explicitly, 2 (KIP-890) implicitly. */
export type TransactionVersion = 1 | 2

interface Versions {
  readonly init: number
  readonly produce: number
  readonly txnOffsetCommit: number
  readonly endTxn: number
}

const VERSIONS: Readonly<Record<TransactionVersion, Versions>> = {
  1: { init: 4, produce: 11, txnOffsetCommit: 3, endTxn: 4 },
  2: { init: 5, produce: 12, txnOffsetCommit: 5, endTxn: 5 },
}

/** A transactional producer that lets the test control each request. */
export class TransactionalClient {
  #producerId = -1
  #producerEpoch = -1
  readonly #sequences = new Map<string, number>()
  readonly #added = new Set<string>()
  readonly id: string
  private readonly version: TransactionVersion
  private readonly timeoutMs: number

  constructor(id: string, version: TransactionVersion, timeoutMs: number) {
    this.id = id
    this.version = version
    this.timeoutMs = timeoutMs
  }

  /** Obtains a producer id and epoch, which ends any open transaction of the previous epoch. */
  async init(connection: RetryingClient): Promise<void> {
    const find = { key: this.id, keyType: 1 }
    await connection.request(ApiKey.FindCoordinator, 3, find, ({ errorCode }) => errorCode)
    const request = { transactionalId: this.id, transactionTimeoutMs: this.timeoutMs }
    const { init } = VERSIONS[this.version]
    this.#setIdentity(await this.#request(connection, ApiKey.InitProducerId, init, request))
    this.#sequences.clear()
  }

  /** Writes a batch, starting a transaction if none is open. */
  async produce(
    connection: RetryingClient,
    topic: string,
    partition: number,
    values: readonly string[],
  ): Promise<void> {
    await this.#add(connection, topic, partition)
    const topicPartition = `${topic}-${partition}`
    const baseSequence = this.#sequences.get(topicPartition) ?? 0
    const records = buildBatch({
      records: values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() })),
      producerId: this.#producerId,
      producerEpoch: this.#producerEpoch,
      baseSequence,
      transactional: true,
    })
    await this.#request(connection, ApiKey.Produce, VERSIONS[this.version].produce, {
      transactionalId: this.id,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    })
    this.#sequences.set(topicPartition, baseSequence + values.length)
  }

  /** Commits an offset of a group that has no members, in the transaction. */
  async commitOffset(
    connection: RetryingClient,
    groupId: string,
    name: string,
    partitionIndex: number,
    offset: number,
  ): Promise<void> {
    if (this.version === 1) {
      await this.#request(connection, ApiKey.AddOffsetsToTxn, 3, { ...this.#identity(), groupId })
    }
    const partition = {
      partitionIndex,
      committedOffset: BigInt(offset),
      committedMetadata: this.id,
    }
    await this.#request(
      connection,
      ApiKey.TxnOffsetCommit,
      VERSIONS[this.version].txnOffsetCommit,
      {
        ...this.#identity(),
        groupId,
        topics: [{ name, partitions: [partition] }],
      },
    )
  }

  async end(connection: RetryingClient, committed: boolean): Promise<void> {
    const request = { ...this.#identity(), committed }
    const response = await this.#request(
      connection,
      ApiKey.EndTxn,
      VERSIONS[this.version].endTxn,
      request,
    )
    this.#added.clear()
    if (this.version === 1) return
    // Version 2 bumps the epoch after every transaction.
    this.#setIdentity(response)
    this.#sequences.clear()
  }

  async #add(connection: RetryingClient, topic: string, partition: number): Promise<void> {
    const topicPartition = `${topic}-${partition}`
    if (this.version !== 1 || this.#added.has(topicPartition)) return
    await this.#request(connection, ApiKey.AddPartitionsToTxn, 3, {
      v3AndBelowTransactionalId: this.id,
      v3AndBelowProducerId: this.#producerId,
      v3AndBelowProducerEpoch: this.#producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    })
    this.#added.add(topicPartition)
  }

  #identity() {
    return {
      transactionalId: this.id,
      producerId: this.#producerId,
      producerEpoch: this.#producerEpoch,
    }
  }

  #setIdentity({ producerId, producerEpoch }: Body): void {
    this.#producerId = producerId
    this.#producerEpoch = producerEpoch
    this.#added.clear()
  }

  async #request(
    connection: RetryingClient,
    apiKey: number,
    version: number,
    body: object,
  ): Promise<Body> {
    const response = await connection.request(apiKey, version, body, errorOf)
    const errorCode = errorOf(response)
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.id}: API ${apiKey}: ${errorCode}`)
    return response
  }
}

/** Returns the first top-level or partition error code in a response. */
function errorOf(response: Body): number {
  const { errorCode, topics, responses, resultsByTopicV3AndBelow } = response
  if (errorCode) return errorCode
  const partitions = [
    ...(topics ?? []).flatMap((each: Body) => each.partitions),
    ...(responses ?? []).flatMap((each: Body) => each.partitionResponses),
  ]
  const codes = [
    ...partitions.map((each: Body) => each.errorCode),
    ...(resultsByTopicV3AndBelow ?? []).flatMap((each: Body) =>
      each.resultsByPartition.map((one: Body) => one.partitionErrorCode),
    ),
  ]
  return codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE
}
