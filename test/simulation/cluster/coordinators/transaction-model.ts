import { TRANSACTION_STATE_TOPIC } from '../../../../src/coordinator/transaction/transaction-config.ts'
import { TransactionState } from '../../../../src/coordinator/transaction/transaction-state.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { transactionRecords } from '../../../../src/protocol/record-types.ts'
import {
  isControl,
  isTransactional,
  producerEpoch,
  producerId,
} from '../../../../src/protocol/records/index.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../../src/protocol/schema/end-txn.ts'
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../../src/protocol/schema/init-producer-id.ts'
import type {
  TransactionLogKey,
  TransactionLogValue,
} from '../../../../src/protocol/schema/transaction-records.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { describeBatch, outcomeOf, type TransactionOutcome } from '../model/batch.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import type { PartitionHistory } from '../model/partition-history.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { RECREATED_TOPIC } from '../topics.ts'
import { decodeBatch } from './records.ts'

const { EMPTY, ONGOING, PREPARE_COMMIT, PREPARE_ABORT, COMPLETE_COMMIT, COMPLETE_ABORT } =
  TransactionState

const AFTER_IDLE = [EMPTY, ONGOING, PREPARE_ABORT]
const NEXT_STATES: Readonly<Record<number, readonly number[]>> = {
  [EMPTY]: AFTER_IDLE,
  [ONGOING]: [ONGOING, PREPARE_COMMIT, PREPARE_ABORT],
  [PREPARE_COMMIT]: [COMPLETE_COMMIT],
  [PREPARE_ABORT]: [COMPLETE_ABORT],
  [COMPLETE_COMMIT]: AFTER_IDLE,
  [COMPLETE_ABORT]: AFTER_IDLE,
}

/** The committed coordinator state of one producer epoch. The clients use an epoch only once. */
interface Epoch {
  isInitialized?: boolean
  /** The partitions that may receive data with this epoch. */
  partitions?: readonly string[]
  /** The decision whose markers have this epoch. */
  decision?: { readonly outcome: TransactionOutcome; readonly partitions: readonly string[] }
  /** The partitions in which such a marker is committed. */
  readonly marked: Set<string>
}

/** Checks each step of the two-phase commit against the steps that are already committed. */
export class TransactionModel {
  /** The last committed record of each transactional id. */
  readonly #states = new Map<string, TransactionLogValue>()
  readonly #epochs = new Map<string, Epoch>()
  /** The transactional id or idempotent producer that received each producer id. */
  readonly #owners = new Map<number, string | symbol>()

  constructor({ observer }: SimulationContext) {
    observer.onCommitted.push((batch, history) => this.#committed(batch, history))
    observer.onAppended.push((batch, history) => this.#appended(batch, history))
    observer.onRequest(InitProducerIdRequest, InitProducerIdResponse, (request) => (response) => {
      if (response.errorCode !== ErrorCode.NONE) return
      this.#initialized(request.transactionalId, response.producerId!, response.producerEpoch)
    })
    observer.onRequest(EndTxnRequest, EndTxnResponse, (request) => (response) => {
      if (response.errorCode !== ErrorCode.NONE) return
      const epoch = Math.max(request.producerEpoch, response.producerEpoch ?? -1)
      const outcome = this.#epoch(request.producerId, epoch).decision?.outcome
      assertInvariant(
        'EndTxn succeeds only after its decision is committed',
        outcome === (request.committed ? 'committed' : 'aborted'),
        () => `epoch ${epoch} of ${request.transactionalId} is ${outcome ?? 'undecided'}`,
      )
    })
  }

  get hasPreparedTransactions(): boolean {
    return [...this.#states.values()].some((state) => decisionOf(state) !== undefined)
  }

  #epoch(id: number, epoch: number): Epoch {
    return getOrCreate(this.#epochs, `${id}/${epoch}`, () => ({ marked: new Set() }))
  }

  #initialized(transactionalId: string | null, id: number, epoch: number): void {
    const owner = transactionalId ?? Symbol()
    assertInvariant(
      'producer ids are unique',
      getOrCreate(this.#owners, id, () => owner) === owner,
      () => `${id} was assigned twice`,
    )
    assertInvariant(
      'InitProducerId succeeds only after its epoch is committed',
      transactionalId === null || this.#epoch(id, epoch).isInitialized === true,
      () => `${transactionalId} received ${id}/${epoch}`,
    )
  }

  #committed(batch: Buffer, { topic, name }: PartitionHistory): void {
    if (topic === TRANSACTION_STATE_TOPIC) {
      for (const { key, value } of decodeBatch(transactionRecords, batch)) {
        this.#transition((key as TransactionLogKey).transactionalId, value as TransactionLogValue)
      }
    }
    if (!isTransactional(batch, 0) || topic === RECREATED_TOPIC) return
    const [id, epoch] = [producerId(batch, 0), producerEpoch(batch, 0)]
    if (isControl(batch, 0)) {
      this.#epoch(id, epoch).marked.add(name)
      return
    }
    assertInvariant(
      'a marker fences the earlier producer epoch',
      !this.#epoch(id, epoch + 1).marked.has(name),
      () => `${name} has ${describeBatch(batch)} from ${id}/${epoch}`,
    )
  }

  #transition(transactionalId: string, next: TransactionLogValue): void {
    const previous = this.#states.get(transactionalId)
    assertInvariant(
      'transaction state changes are valid',
      previous === undefined || isValidChange(previous, next),
      () =>
        `${transactionalId} changed from ${JSON.stringify(previous)} to ${JSON.stringify(next)}`,
    )
    this.#states.set(transactionalId, next)
    const epoch = this.#epoch(next.producerId, next.producerEpoch)
    const outcome = decisionOf(next)
    if (next.transactionStatus === EMPTY) epoch.isInitialized = true
    if (next.transactionStatus === ONGOING) epoch.partitions = partitionsOf(next)
    if (outcome !== undefined) epoch.decision = { outcome, partitions: partitionsOf(next) }
  }

  #appended(batch: Buffer, { topic, name }: PartitionHistory): void {
    if (topic === TRANSACTION_STATE_TOPIC) {
      for (const { value } of decodeBatch(transactionRecords, batch)) {
        this.#checkCompletion(value as TransactionLogValue)
      }
    }
    if (!isTransactional(batch, 0)) return
    const [id, epoch] = [producerId(batch, 0), producerEpoch(batch, 0)]
    const { decision, partitions = [] } = this.#epoch(id, epoch)
    const describe = (): string => `${name} has ${describeBatch(batch)} from ${id}/${epoch}`
    if (isControl(batch, 0)) {
      const isDecided = decision?.outcome === outcomeOf(batch)
      assertInvariant('a marker follows its committed decision', isDecided, describe)
    } else {
      const isAdded = partitions.includes(name)
      assertInvariant('a transaction writes only to its partitions', isAdded, describe)
    }
  }

  #checkCompletion(state: TransactionLogValue): void {
    const { transactionStatus: status, producerId: id, producerEpoch: epoch } = state
    if (status !== COMPLETE_COMMIT && status !== COMPLETE_ABORT) return
    const { decision, marked } = this.#epoch(id, epoch)
    // A deleted topic needs no marker.
    const missing = decision?.partitions.filter(
      (name) => !marked.has(name) && !name.startsWith(RECREATED_TOPIC),
    )
    assertInvariant(
      'a transaction completes only after its markers are committed',
      missing?.length === 0,
      () => `${id}/${epoch} lacks ${missing ? `the markers in ${missing}` : 'a decision'}`,
    )
  }
}

function isValidChange(previous: TransactionLogValue, next: TransactionLogValue): boolean {
  const mustKeep = previous.transactionStatus === ONGOING ? partitionsOf(previous) : []
  return (
    NEXT_STATES[previous.transactionStatus]!.includes(next.transactionStatus) &&
    next.producerId === previous.producerId &&
    next.producerEpoch >= previous.producerEpoch + (next.transactionStatus === EMPTY ? 1 : 0) &&
    mustKeep.every((name) => partitionsOf(next).includes(name))
  )
}

function decisionOf({ transactionStatus }: TransactionLogValue): TransactionOutcome | undefined {
  if (transactionStatus === PREPARE_COMMIT) return 'committed'
  return transactionStatus === PREPARE_ABORT ? 'aborted' : undefined
}

const partitionsOf = ({ transactionPartitions }: TransactionLogValue): string[] =>
  (transactionPartitions ?? []).flatMap(({ topic, partitionIds }) =>
    partitionIds.map((index) => `${topic}-${index}`),
  )
