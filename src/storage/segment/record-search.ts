import type { Executor, Job } from '../../env/threads/executor.ts'
import {
  baseOffset,
  baseTimestamp,
  maxTimestamp,
  TimestampType,
  timestampType,
} from '../../protocol/records/batch.ts'
import {
  RecordCursor,
  type RecordOutline,
  scanRecords,
} from '../../protocol/records/record-scan.ts'
import { canReadInline, MAX_INLINE_DECOMPRESSED_BYTES } from '../inline-limits.ts'

/** A search for the first record at or after both a timestamp and an offset. */
export interface RecordQuery {
  readonly batch: Buffer
  readonly timestamp: number
  readonly fromOffset: number
}

/** Empty if the batch has no matching record. */
export interface FoundRecord {
  readonly offset?: number
  readonly timestamp?: number
}

/** Searches a batch of any size in bounded memory. */
export const findRecord: Job<RecordQuery, FoundRecord> = {
  name: 'findRecord',
  run: async (query) => {
    const cursor = RecordCursor.open(query.batch, 0)
    if (cursor !== undefined) return searchCursor(cursor, query)
    for await (const page of scanRecords(query.batch)) {
      for (const record of page) {
        const found = match(record, query)
        if (found !== undefined) return found
      }
    }
    return {}
  },
}

/**
 * Finds the first matching record: synchronously in a small batch, otherwise in a worker thread.
 *
 * @throws KafkaError (or rejects with it) CORRUPT_MESSAGE, INVALID_RECORD
 */
export function searchBatch(
  executor: Executor,
  query: RecordQuery,
): FoundRecord | Promise<FoundRecord> {
  const { batch } = query
  const cursor = canReadInline(batch) && RecordCursor.open(batch, 0, MAX_INLINE_DECOMPRESSED_BYTES)
  return cursor ? searchCursor(cursor, query) : executor.run(findRecord, query)
}

function searchCursor(cursor: RecordCursor, query: RecordQuery): FoundRecord {
  while (cursor.next()) {
    const found = match(cursor.record, query)
    if (found !== undefined) return found
  }
  return {}
}

function match(record: RecordOutline, query: RecordQuery): FoundRecord | undefined {
  const { batch } = query
  const offset = baseOffset(batch, 0) + record.offsetDelta
  const timestamp =
    timestampType(batch, 0) === TimestampType.LOG_APPEND_TIME
      ? maxTimestamp(batch, 0)
      : baseTimestamp(batch, 0) + record.timestampDelta
  return timestamp < query.timestamp || offset < query.fromOffset
    ? undefined
    : { offset, timestamp }
}
