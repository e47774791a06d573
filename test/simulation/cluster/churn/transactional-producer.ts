import { ErrorCode } from '../../../../src/protocol/errors.js'
import { recordsCount } from '../../../../src/protocol/records/index.js'
import { EndTxnRequest, EndTxnResponse } from '../../../../src/protocol/schema/end-txn.js'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../../src/protocol/schema/init-producer-id.js'
import { Coordinator, KeyType } from '../coordinator.js'
import type { TransactionOutcome } from '../model/batch.js'
import type { PartitionHistory } from '../model/partition-history.js'
import type { ChurnClient, Target } from './churn-client.js'
import { KeyedProducer } from './keyed-producer.js'

const TRANSACTION_TIMEOUT_MS = 5_000
/** The errors for a transaction that has timed out, or from a deposed coordinator. */
const FENCED = [
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.INVALID_TXN_STATE,
  ErrorCode.TRANSACTION_ABORTABLE,
]

interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** An acknowledged batch. */
interface Write {
  readonly history: PartitionHistory
  readonly offset: number
  readonly nextSequence: number
}

/** Commits or aborts transactions of several batches, and reports their outcomes to the model. */
export class TransactionalProducer {
  readonly #producer: KeyedProducer
  readonly #coordinator: Coordinator
  #identity: Identity | undefined

  constructor(private readonly client: ChurnClient) {
    this.#producer = new KeyedProducer(client)
    this.#coordinator = new Coordinator(client, KeyType.TRANSACTION, client.name)
  }

  async runTransaction(): Promise<void> {
    const { client } = this
    this.#identity ??= await this.#initProducerId()
    if (this.#identity === undefined) return
    const writes: Write[] = []
    let outcome = client.pick<TransactionOutcome>(['committed', 'aborted'])
    for (let left = 1 + client.random.int(4); left > 0; left--) {
      const target = await client.pickTarget()
      if (target === undefined) continue
      const previous = writes.findLast(({ history }) => history === target.history)
      const write = await this.#write(target, this.#identity, previous)
      if (write === undefined) {
        outcome = 'aborted'
        break
      }
      writes.push(write)
    }
    if (writes.length === 0 && outcome === 'committed') return
    this.#identity = await this.#end(this.#identity, outcome)
    // An unconfirmed commit can have either outcome.
    if (this.#identity === undefined && outcome === 'committed') return
    for (const { history, offset } of writes) history.reportOutcome(offset, outcome, client.name)
    if (writes.length > 0) client.counters[`${outcome} transactions`]++
  }

  async #write(
    target: Target,
    identity: Identity,
    previous: Write | undefined,
  ): Promise<Write | undefined> {
    const { history } = target
    const baseSequence = previous?.nextSequence ?? 0
    const batch = this.#producer.newBatch({ ...identity, baseSequence })
    // A new leader may never have seen the previous batch, if that was deleted.
    const expectedErrors = (): number[] =>
      previous !== undefined && previous.offset < history.deletableEnd
        ? [...FENCED, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]
        : FENCED
    const offset = await this.#producer.send(target, batch, -1, {
      id: this.client.name,
      expectedErrors,
    })
    if (offset === undefined) return undefined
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
