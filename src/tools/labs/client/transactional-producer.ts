import { requireNone } from '../../../protocol/errors.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../protocol/schema/end-txn.ts'
import {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '../../../protocol/schema/txn-offset-commit.ts'
import { Admin } from '../../admin/admin.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { BatchIdentity } from '../../record-io/write/idempotent-producer.ts'

const TXN_OFFSET_COMMIT_VERSION = 5
const END_TXN_VERSION = 5

/**
 * The transaction state of a producer. There is no explicit begin: all records and offsets sent until {@link
 * commit} belong to the transaction (KIP-890).
 */
export class TransactionalProducer {
  readonly #sequences = new Map<string, number>()
  private readonly brokers: ClusterClient
  readonly transactionalId: string
  private identity: { readonly producerId: number; readonly producerEpoch: number }

  private constructor(
    brokers: ClusterClient,
    transactionalId: string,
    identity: { readonly producerId: number; readonly producerEpoch: number },
  ) {
    this.brokers = brokers
    this.transactionalId = transactionalId
    this.identity = identity
  }

  /** Fences any earlier producer with this transactional id and aborts its open transaction. */
  static async create(
    brokers: ClusterClient,
    id: string,
    timeoutMs?: number,
  ): Promise<TransactionalProducer> {
    const admin = new Admin(() => brokers)
    const identity = await brokers.withRetries(() => admin.initProducerId(id, timeoutMs))
    return new TransactionalProducer(brokers, id, identity)
  }

  /** Returns the producer id, epoch and base sequence for a partition's next batch. */
  readonly identify = (topic: string, partition: number, recordCount: number): BatchIdentity => {
    const key = `${topic}-${partition}`
    const baseSequence = this.#sequences.get(key) ?? 0
    this.#sequences.set(key, baseSequence + recordCount)
    return { ...this.identity, baseSequence }
  }

  /** Commits a group's offset as part of the transaction. */
  async commitOffset(groupId: string, topic: string, offset: number): Promise<void> {
    const committed = { partitionIndex: 0, committedOffset: BigInt(offset), committedMetadata: '' }
    await this.brokers.withRetries(async () => {
      const { topics } = await this.brokers
        .coordinator('group', groupId)
        .send(TxnOffsetCommitRequest, TxnOffsetCommitResponse, TXN_OFFSET_COMMIT_VERSION, {
          ...this.identity,
          transactionalId: this.transactionalId,
          groupId,
          topics: [{ name: topic, partitions: [committed] }],
        })
      requireNone(topics[0]!.partitions[0]!.errorCode)
    })
  }

  async commit(): Promise<void> {
    const { errorCode, producerId, producerEpoch } = await this.brokers
      .coordinator('transaction', this.transactionalId)
      .send(EndTxnRequest, EndTxnResponse, END_TXN_VERSION, {
        ...this.identity,
        transactionalId: this.transactionalId,
        committed: true,
      })
    requireNone(errorCode)
    // Each transaction has its own epoch, and sequence numbers restart with it.
    this.identity = { producerId, producerEpoch }
    this.#sequences.clear()
  }
}
