import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import type {
  SupportedOperation,
  TransactionalWriter,
} from '../../coordinator/runtime/transaction.ts'
import type { TransactionToAddTo } from '../../coordinator/transaction/added-partitions.ts'
import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { explained, invalidField, withCode } from '../../protocol/rejection.ts'
import { groupByTopic } from '../../protocol/topic-partition.ts'
import type { VerificationGuard } from '../../storage/producer/transaction-verification.ts'
import type { Partition } from '../partition.ts'
import type { TransactionCoordinators } from './transaction-coordinators.ts'

/** `sequence` of batches written by a coordinator. */
const NO_SEQUENCE = -1

/** The guard for appending a transactional batch, or the error that rejects it. */
export interface Verified {
  readonly guard?: VerificationGuard | undefined
  readonly error?: KafkaError
}

/** A partition that is about to receive a transactional batch. */
export interface PartitionToVerify {
  readonly partition: Partition
  /** Sequence number of the batch's first record. */
  readonly sequence: number
}

export interface AddPartitionsToTxnManagerOptions {
  readonly coordinators: Pick<TransactionCoordinators, 'addPartitions' | 'whenEnded'>
  /** `transaction.partition.verification.enable` */
  readonly isEnabled: () => boolean
}

/**
 * Verifies with the transaction coordinator that partitions belong to a transaction, or adds them,
 * before its first append there (KIP-890, Kafka's `AddPartitionsToTxnManager`).
 */
export class AddPartitionsToTxnManager {
  private readonly options: AddPartitionsToTxnManagerOptions

  constructor(options: AddPartitionsToTxnManagerOptions) {
    this.options = options
  }

  /**
   * @returns the result for each partition, synchronously if the logs already know the transaction;
   * never rejects
   */
  verify(
    writer: TransactionalWriter,
    requested: readonly PartitionToVerify[],
  ): ReadonlyMap<Partition, Verified> | Promise<ReadonlyMap<Partition, Verified>> {
    const verified = new Map<Partition, Verified>()
    const addsPartition = writer.operation === 'addPartition'
    if (!addsPartition && !this.options.isEnabled()) return verified
    const unverified: Partition[] = []
    for (const { partition, sequence } of requested) {
      const result = begin(partition, sequence, writer)
      verified.set(partition, result)
      if (result.guard !== undefined) unverified.push(partition)
    }
    if (unverified.length === 0) return verified
    return this.#addPartitions(writer, unverified).then((errors) => {
      for (const [partition, error] of errors) verified.set(partition, { error })
      return verified
    })
  }

  /**
   * Verifies a partition that a coordinator writes to.
   *
   * @returns the guard to pass to the append; rejects with a KafkaError
   */
  async verifyPartition(
    partition: Partition,
    writer: TransactionalWriter,
  ): Promise<VerificationGuard | undefined> {
    const verified = await this.verify(writer, [{ partition, sequence: NO_SEQUENCE }])
    const { guard, error } = verified.get(partition) ?? {}
    if (error !== undefined) throw error
    return guard
  }

  /** Waits up to `maxMs` for the transaction that is currently completing. */
  waitForCompletion(
    { transactionalId }: TransactionalWriter,
    clock: Clock,
    maxMs: number,
  ): Promise<void> {
    return new Promise((resolve) => {
      const timer = clock.after(maxMs, () => {
        stopListening()
        resolve()
      })
      const stopListening = this.options.coordinators.whenEnded(transactionalId, () => {
        timer.cancel()
        resolve()
      })
    })
  }

  /** @returns the errors by partition; partitions without one belong to the transaction */
  async #addPartitions(
    writer: TransactionalWriter,
    partitions: readonly Partition[],
  ): Promise<ReadonlyMap<Partition, KafkaError>> {
    const requested = indexPartitions(partitions)
    const errors = new Map<Partition, KafkaError>()
    try {
      const topics = await this.options.coordinators.addPartitions(transactionOf(writer, requested))
      for (const { name, resultsByPartition } of topics) {
        for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
          if (partitionErrorCode === ErrorCode.NONE) continue
          const partition = requested.get(name)?.get(partitionIndex)
          const error = coordinatorError(partitionErrorCode as ErrorCode, writer, name)
          if (partition !== undefined) errors.set(partition, translate(error, writer.operation))
        }
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      for (const partition of partitions) errors.set(partition, translate(error, writer.operation))
    }
    return errors
  }
}

function begin(partition: Partition, sequence: number, writer: TransactionalWriter): Verified {
  const { producerId, producerEpoch, operation } = writer
  const supportsEpochBump = operation === 'addPartition'
  try {
    const batch = { producerId, producerEpoch, sequence, supportsEpochBump }
    return { guard: partition.beginVerification(batch) }
  } catch (error) {
    if (error instanceof KafkaError) return { error }
    throw error
  }
}

type PartitionsByTopic = ReadonlyMap<string, ReadonlyMap<number, Partition>>

function indexPartitions(partitions: readonly Partition[]): PartitionsByTopic {
  const byIndex = (own: Partition[]) => new Map(own.map((each) => [each.partition, each]))
  return new Map(groupByTopic(partitions).map(([topic, own]) => [topic, byIndex(own)]))
}

function transactionOf(
  { transactionalId, producerId, producerEpoch, operation }: TransactionalWriter,
  topics: PartitionsByTopic,
): TransactionToAddTo {
  return {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly: operation !== 'addPartition',
    topics: [...topics].map(([name, indexes]) => ({ name, partitions: [...indexes.keys()] })),
  }
}

/** Explains an error code of the coordinator, which may be on another broker. */
function coordinatorError(code: ErrorCode, writer: TransactionalWriter, topic: string): KafkaError {
  const { transactionalId, producerId, producerEpoch } = writer
  if (code === ErrorCode.PRODUCER_FENCED) {
    return invalidField(
      code,
      'producerEpoch',
      `the current epoch of ${transactionalId}`,
      producerEpoch,
    )
  }
  if (code === ErrorCode.INVALID_PRODUCER_ID_MAPPING) {
    return invalidField(code, 'producerId', `the producer id of ${transactionalId}`, producerId)
  }
  if (code === ErrorCode.TRANSACTION_ABORTABLE && topic === OFFSETS_TOPIC) {
    return explained(code, 'AddOffsetsToTxn has not added the group to an ongoing transaction')
  }
  return new KafkaError(code)
}

function translate(error: KafkaError, operation: SupportedOperation): KafkaError {
  const { code } = error
  // Producers expect this error from a partition leader.
  if (code === ErrorCode.PRODUCER_FENCED) return withCode(error, ErrorCode.INVALID_PRODUCER_EPOCH)
  const isUnsupported = code === ErrorCode.TRANSACTION_ABORTABLE && operation === 'defaultError'
  return isUnsupported ? withCode(error, ErrorCode.INVALID_TXN_STATE) : error
}
