import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { recordsCount } from '../../../../src/protocol/records/index.ts'
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../../src/protocol/schema/add-partitions-to-txn.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../../src/protocol/schema/end-txn.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../../src/protocol/schema/init-producer-id.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Coordinator, KeyType } from '../../../support/cluster/coordinator.ts'
import type { TransactionOutcome } from '../model/batch.ts'
import type { PartitionHistory } from '../model/partition-history.ts'
import type { ModelClient, Target } from '../model-client.ts'
import { LONG_LIVED_TOPIC, TOPICS } from '../topics.ts'
import { KeyedProducer } from './keyed-producer.ts'

const TRANSACTION_TIMEOUT_MS = 5_000
/** The errors for a transaction that has timed out, or from a deposed coordinator. */
const FENCED = [
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
]

/** The last API versions of transaction version 1, in which the client adds partitions itself. */
const VERSIONS_OF_TV1 = { produce: 11, addPartitions: 3, endTxn: 4 }

interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** An acknowledged batch. */
interface Write {
  readonly history: PartitionHistory
  readonly offset: number
  readonly nextSequence: number
  /** An unacknowledged batch that may have used `nextSequence`. */
  unconfirmedSuccessor?: Buffer
}

/** Commits or aborts transactions of several batches, and reports their outcomes to the model. */
export class TransactionalProducer {
  readonly #producer: KeyedProducer
  readonly #coordinator: Coordinator
  readonly #versions: typeof VERSIONS_OF_TV1 | undefined
  #identity: Identity | undefined
  private readonly client: ModelClient

  constructor(client: ModelClient, transactionVersion: 1 | 2) {
    this.client = client
    this.#versions = transactionVersion === 1 ? VERSIONS_OF_TV1 : undefined
    this.#producer = new KeyedProducer(client)
    this.#coordinator = new Coordinator(client, KeyType.TRANSACTION, client.name)
  }

  async runTransaction(): Promise<void> {
    const { client } = this
    this.#identity ??= await this.#initProducerId()
    const identity = this.#identity
    if (identity === undefined) return
    const writes: Write[] = []
    let outcome = client.pick<TransactionOutcome>(['committed', 'aborted'])
    for (let left = 1 + client.random.int(4); left > 0; left--) {
      // An old Produce version has no topic id to distinguish the incarnations of a topic.
      const target = await client.target(this.#versions ? LONG_LIVED_TOPIC : client.pick(TOPICS))
      if (target === undefined) continue
      const previous = writes.findLast(({ history }) => history === target.history)
      const isAdded = previous !== undefined || (await this.#addPartition(target, identity))
      const write = isAdded ? await this.#write(target, identity, previous) : undefined
      if (write === undefined) {
        outcome = 'aborted'
        break
      }
      writes.push(write)
    }
    if (writes.length === 0 && outcome === 'committed') return
    const next = await this.#end(identity, outcome)
    // Version 1 needs a new epoch from InitProducerId, or a late request could join the next transaction.
    this.#identity = this.#versions === undefined ? next : undefined
    // An unconfirmed commit can have either outcome.
    if (next === undefined && outcome === 'committed') return
    for (const { history, offset } of writes) history.reportOutcome(offset, outcome, client.name)
    if (writes.length > 0) client.counters[`${outcome} transactions`]++
    if (next !== undefined && client.random.int(3) === 0) await this.#writeLate(identity, writes)
  }

  /** Sends a batch after EndTxn. It may precede the marker, but must not open a new transaction. */
  async #writeLate(identity: Identity, writes: readonly Write[]): Promise<void> {
    const { client } = this
    const target = await client.target(LONG_LIVED_TOPIC)
    if (target === undefined) return
    const previous = writes.findLast(({ history }) => history === target.history)
    if (previous === undefined) return
    await client.pause(client.pick([0, 200]))
    const late = await this.#write(target, identity, previous)
    const { entries, name } = target.history
    assertInvariant(
      'an ended transaction cannot be reopened',
      late === undefined ||
        entries[late.offset]!.transaction === entries[previous.offset]!.transaction,
      () => `${name} accepted a late write of ${client.name} at offset ${late?.offset}`,
    )
    client.counters['late transactional writes']++
  }

  async #addPartition({ topic }: Target, identity: Identity): Promise<boolean> {
    if (this.#versions === undefined) return true
    const errorOf = (response: AddPartitionsToTxnResponse | undefined): number | undefined =>
      response?.resultsByTopicV3AndBelow[0]?.resultsByPartition[0]?.partitionErrorCode
    const response = await this.#coordinator.request(
      AddPartitionsToTxnRequest,
      AddPartitionsToTxnResponse,
      {
        v3AndBelowTransactionalId: this.client.name,
        v3AndBelowProducerId: identity.producerId,
        v3AndBelowProducerEpoch: identity.producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [0] }],
      },
      errorOf,
      this.#versions.addPartitions,
    )
    return this.client.succeeded(`AddPartitionsToTxn ${topic}`, errorOf(response), FENCED)
  }

  async #write(
    target: Target,
    identity: Identity,
    previous: Write | undefined,
  ): Promise<Write | undefined> {
    const { history } = target
    const baseSequence = previous?.nextSequence ?? 0
    // The leader detects duplicates by their sequences alone, so a retry must have the same records.
    const batch =
      previous?.unconfirmedSuccessor ?? this.#producer.newBatch({ ...identity, baseSequence })
    // A new leader may never have seen the previous batch, if that was deleted.
    const expectedErrors = (): number[] =>
      previous !== undefined && previous.offset < history.deletableEnd
        ? [...FENCED, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]
        : FENCED
    const offset = await this.#producer.send(target, batch, -1, {
      id: this.client.name,
      apiVersion: this.#versions?.produce,
      expectedErrors,
    })
    if (offset === undefined) {
      if (previous !== undefined) previous.unconfirmedSuccessor = batch
      return undefined
    }
    return { history, offset, nextSequence: baseSequence + recordsCount(batch, 0) }
  }

  async #initProducerId(): Promise<Identity | undefined> {
    const response = await this.#coordinator.request(
      InitProducerIdRequest,
      InitProducerIdResponse,
      { transactionalId: this.client.name, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS },
      ({ errorCode }) => errorCode,
    )
    return this.client.succeeded('InitProducerId', response?.errorCode)
      ? identityOf(response!)
      : undefined
  }

  /** Returns the identity for the next transaction, or undefined if the request failed. */
  async #end(identity: Identity, outcome: TransactionOutcome): Promise<Identity | undefined> {
    const response = await this.#coordinator.request(
      EndTxnRequest,
      EndTxnResponse,
      { transactionalId: this.client.name, ...identity, committed: outcome === 'committed' },
      ({ errorCode }) => errorCode,
      this.#versions?.endTxn,
    )
    const request = `EndTxn ${outcome} as ${identity.producerId}/${identity.producerEpoch}`
    return this.client.succeeded(request, response?.errorCode, FENCED)
      ? identityOf(response!)
      : undefined
  }
}

const identityOf = ({ producerId, producerEpoch }: Identity): Identity => ({
  producerId,
  producerEpoch,
})
