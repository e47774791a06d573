import { KafkaError } from '../../../protocol/errors.ts'
import { nameMatcher, type OnPatternTimeout } from '../../../protocol/name-matcher.ts'
import { batchesOf, isControl, MAGIC_V2, magic } from '../../../protocol/records/batch.ts'
import { type LogRecord, recordsOf } from '../../../protocol/records/record.ts'
import type { FaultSelectors } from './fault-spec.ts'

/** Limit on the decompressed size of a batch. A larger one matches no selector. */
const MAX_BATCH_BYTES = 64 * 1024 * 1024

/** Returns whether any of the batches contains a selected record. */
export type RecordMatcher = (batches: Buffer | readonly Buffer[] | null) => boolean

/** Returns undefined if the fault has no record selectors. */
export function recordMatcher(
  { key, value, header }: FaultSelectors,
  onTimeout: OnPatternTimeout,
): RecordMatcher | undefined {
  const tests: ((record: LogRecord) => boolean)[] = []
  for (const [field, selector] of [['key', key] as const, ['value', value] as const]) {
    if (selector === undefined) continue
    const matches = nameMatcher(selector, onTimeout)
    tests.push((record) => record[field] !== null && matches(record[field].toString()))
  }
  if (header !== undefined) {
    const matches = nameMatcher(header, onTimeout)
    tests.push(({ headers }) =>
      headers.some(({ key, value }) => matches(`${key}`) || matches(`${key}=${value ?? ''}`)),
    )
  }
  if (tests.length === 0) return undefined
  return (batches) => {
    const bytes = Buffer.isBuffer(batches) ? batches : Buffer.concat(batches ?? [])
    return hasRecord(bytes, (record) => tests.every((test) => test(record)))
  }
}

function hasRecord(batches: Buffer, isSelected: (record: LogRecord) => boolean): boolean {
  try {
    for (const at of batchesOf(batches)) {
      if (magic(batches, at) !== MAGIC_V2 || isControl(batches, at)) continue
      for (const record of recordsOf(batches, at, MAX_BATCH_BYTES)) {
        if (isSelected(record)) return true
      }
    }
  } catch (error) {
    // The handler reports an invalid batch to its producer.
    if (!(error instanceof KafkaError)) throw error
  }
  return false
}
