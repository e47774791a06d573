import type {
  SupportedOperation,
  TransactionalWriter,
} from '../../coordinator/runtime/transaction.ts'
import type { Clock } from '../../env/time/clock.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { type RejectionReason, reasonOf } from '../../protocol/rejection.ts'
import { isPromise } from '../../util/is-promise.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import type { Partition } from '../partition.ts'
import type {
  AddPartitionsToTxnManager,
  PartitionToVerify,
  Verified,
} from './add-partitions-to-txn-manager.ts'

/** First version that supports TRANSACTION_ABORTABLE. */
const VERSION_WITH_GENERIC_ERROR = 11
/** First version in which a batch implicitly adds its partition to the transaction. */
const VERSION_WITH_ADD_PARTITION = 12

/** Transient verification errors. They are translated because old producers do not retry them. */
const UNVERIFIABLE: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
])

/** The verification result for each partition. */
export type VerifiedPartitions = ReadonlyMap<Partition, Verified>

/** A transaction verification failure. Its message is included in the response. */
export class VerificationError extends KafkaError {
  readonly reason: RejectionReason | undefined

  constructor(code: ErrorCode, reason: RejectionReason | undefined, message?: string) {
    super(code, message)
    this.reason = reason
  }
}

export interface ProduceVerificationServices {
  readonly partitionsToTxn: AddPartitionsToTxnManager
  readonly config: DynamicBrokerConfig
  /** The pacing clock. */
  readonly clock: Clock
}

/** Returns the level of transaction support that a Produce version implies (KIP-890). */
export function produceOperation(apiVersion: number): SupportedOperation {
  if (apiVersion >= VERSION_WITH_ADD_PARTITION) return 'addPartition'
  return apiVersion >= VERSION_WITH_GENERIC_ERROR ? 'genericError' : 'defaultError'
}

/**
 * Verifies that the partitions of a Produce request belong to its transaction, and translates
 * errors for the producer (Kafka's `ReplicaManager.handleProduceAppend`).
 *
 * @returns synchronously if the logs already know the transaction; never rejects
 */
export function verifyProduce(
  services: ProduceVerificationServices,
  writer: TransactionalWriter,
  partitions: readonly PartitionToVerify[],
): VerifiedPartitions | Promise<VerifiedPartitions> {
  const first = services.partitionsToTxn.verify(writer, partitions)
  if (!isPromise(first)) return translateErrors(first, writer.operation)
  return first
    .then((verified) => retry(services, writer, partitions, verified))
    .then((verified) => translateErrors(verified, writer.operation))
}

/**
 * Retries while the previous transaction's markers are still being written. That is brief, so
 * producers that add partitions implicitly do not need to see the error.
 */
async function retry(
  { partitionsToTxn, config, clock }: ProduceVerificationServices,
  writer: TransactionalWriter,
  partitions: readonly PartitionToVerify[],
  first: VerifiedPartitions,
): Promise<VerifiedPartitions> {
  if (writer.operation !== 'addPartition') return first
  const { current } = config
  const backoffMs = current.get('add.partitions.to.txn.retry.backoff.ms')
  const maxMs = Math.min(
    current.get('add.partitions.to.txn.retry.backoff.max.ms'),
    current.get('request.timeout.ms'),
  )
  const endMs = clock.monotonicMs() + maxMs
  let verified = first
  while (isConcurrent(verified) && clock.monotonicMs() < endMs) {
    await partitionsToTxn.waitForCompletion(writer, clock, backoffMs)
    verified = await partitionsToTxn.verify(writer, partitions)
  }
  return verified
}

function isConcurrent(verified: VerifiedPartitions): boolean {
  return [...verified.values()].some(
    ({ error }) => error?.code === ErrorCode.CONCURRENT_TRANSACTIONS,
  )
}

function translateErrors(
  verified: VerifiedPartitions,
  operation: SupportedOperation,
): VerifiedPartitions {
  const translated = new Map<Partition, Verified>()
  for (const [partition, result] of verified) {
    const { error } = result
    translated.set(partition, error === undefined ? result : { error: translate(error, operation) })
  }
  return translated
}

const NOT_ADDED: RejectionReason = { kind: 'partition-not-in-transaction' }

function translate(error: KafkaError, operation: SupportedOperation): VerificationError {
  const { code } = error
  if (code === ErrorCode.INVALID_TXN_STATE) {
    return new VerificationError(code, NOT_ADDED, 'Partition was not added to the transaction')
  }
  if (code === ErrorCode.TRANSACTION_ABORTABLE) return new VerificationError(code, NOT_ADDED)
  const isConcurrent = code === ErrorCode.CONCURRENT_TRANSACTIONS && operation !== 'addPartition'
  if (!UNVERIFIABLE.has(code) && !isConcurrent) return new VerificationError(code, reasonOf(error))
  return new VerificationError(
    ErrorCode.NOT_ENOUGH_REPLICAS,
    undefined,
    'Unable to verify the partition has been added to the transaction. ' +
      `Underlying error: ${errorName(code)}`,
  )
}
