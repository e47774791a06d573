import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { Admin } from '../../admin/admin.ts'
import type { ActiveProducer } from '../../diagnostics/diagnosis/evidence/transactions.ts'

/**
 * Bumps the producer epoch of a transactional ID, as a new producer with that ID would. This aborts any open
 * transaction and fences the current producer.
 *
 * @throws KafkaError
 */
export async function fenceProducer(admin: Admin, transactionalId: string): Promise<void> {
  try {
    await admin.initProducerId(transactionalId)
  } catch (error) {
    // The coordinator returns this error while it aborts the open transaction, which is the goal.
    const isEnding = error instanceof KafkaError && error.code === ErrorCode.CONCURRENT_TRANSACTIONS
    if (!isEnding) throw error
  }
}

/**
 * Aborts a producer's open transaction in one partition. Goes through the coordinator, and writes the marker
 * directly only for a hanging transaction.
 *
 * @throws KafkaError INVALID_TXN_STATE if no transaction is open, or COORDINATOR_NOT_AVAILABLE
 */
export async function abortOpenTransaction(admin: Admin, producer: ActiveProducer): Promise<void> {
  const { transactionalId, transactionStart, topic, partition } = producer
  if (transactionStart === null) {
    const message = `Producer ${producer.producerId} has no open transaction in ${topic}-${partition}`
    throw new KafkaError(ErrorCode.INVALID_TXN_STATE, message)
  }
  if (producer.isHanging) await admin.abortTransaction(producer)
  else if (transactionalId !== null) await fenceProducer(admin, transactionalId)
  else {
    const message = `Cannot abort the transaction of producer ${producer.producerId} while a transaction coordinator is unavailable`
    throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, message)
  }
}
