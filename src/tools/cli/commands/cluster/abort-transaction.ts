import { Admin } from '../../../admin/admin.ts'
import { transactionsOverview } from '../../../diagnostics/diagnosis/evidence/transactions.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'

/** Refuses a transaction that a coordinator knows, because a marker in one partition would break its atomicity. */
export async function abortHangingTransaction(call: CommandContext): Promise<CommandOutput> {
  const [topic, ...numbers] = call.args
  if (!numbers.every((text) => /^\d+$/.test(text)))
    throw new UsageError('PARTITION and OFFSET must be non-negative integers')
  const [partition, offset] = numbers.map(Number)
  const place = `offset ${offset} of ${topic}-${partition}`
  const { brokers } = await call.kafka()
  const { producers, isCoordinatorMissing } = await transactionsOverview(brokers)
  const producer = producers.find(
    (each) =>
      each.topic === topic && each.partition === partition && each.transactionStart === offset,
  )
  if (producer === undefined) throw new Error(`no open transaction starts at ${place}`)
  if (!producer.isHanging) {
    throw new Error(
      isCoordinatorMissing
        ? `cannot check the transaction at ${place} while a transaction coordinator is unavailable`
        : `the transaction at ${place} is not hanging; abort it with samsa transactions fence`,
    )
  }
  await new Admin(() => brokers).abortTransaction(producer)
  const { producerId } = producer
  return {
    json: { topic, partition, offset, producerId },
    lines: [`Aborted the transaction of producer ${producerId} at ${place}`],
  }
}
