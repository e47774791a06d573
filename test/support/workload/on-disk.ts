import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts'
import { decodeCoordinatorRecord } from '../../../src/coordinator/runtime/record.ts'
import { transactionRecords } from '../../../src/protocol/record-types.ts'
import { batchesOf, recordsOf } from '../../../src/protocol/records/index.ts'
import type {
  TransactionLogKey,
  TransactionLogValue,
} from '../../../src/protocol/schema/transaction-records.ts'

const FIRST_SEGMENT = '00000000000000000000.log'
/** The number of checks before yielding to the event loop. */
const CHECKS_PER_YIELD = 200
const WAIT_MS = 30_000

/** Returns the size in bytes of a partition's first segment, or 0 if it has none. */
export function logSize(dataDirectory: string, topic: string, partition: number): number {
  const file = join(dataDirectory, `${topic}-${partition}`, FIRST_SEGMENT)
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0
}

/** Returns the last persisted state of a transaction, if any. */
export function transactionOnDisk(
  dataDirectory: string,
  id: string,
  partitionCount: number,
): TransactionLogValue | undefined {
  const directory = `__transaction_state-${partitionForKey(id, partitionCount)}`
  const file = join(dataDirectory, directory, FIRST_SEGMENT)
  if (!existsSync(file)) return undefined
  return [...transactionsIn(readFileSync(file))].findLast((each) => each.id === id)?.value
}

/** Yields the transaction records in a log, each with the position of its batch. */
export function* transactionsIn(log: Buffer): Generator<{
  readonly at: number
  readonly id: string
  readonly value: TransactionLogValue | undefined
}> {
  for (const at of batchesOf(log)) {
    for (const { key, value } of recordsOf(log, at)) {
      const record = decodeCoordinatorRecord(transactionRecords, { key: key!, value })
      if (record === undefined) continue
      const { transactionalId } = record.key as TransactionLogKey
      yield { at, id: transactionalId, value: (record.value ?? undefined) as TransactionLogValue }
    }
  }
}

/** Busy-waits for a condition, to react with minimal delay. */
export async function spinUntil(condition: () => boolean, what: string): Promise<void> {
  const deadline = Date.now() + WAIT_MS
  for (;;) {
    for (let check = 0; check < CHECKS_PER_YIELD; check++) if (condition()) return
    if (Date.now() > deadline) throw new Error(`waited ${WAIT_MS} ms for ${what}`)
    await new Promise((resolve) => setImmediate(resolve))
  }
}
