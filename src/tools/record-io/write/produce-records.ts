import { WorkBudget } from '../../../env/time/scheduler.ts'
import { HEADER_SIZE } from '../../../protocol/records/index.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { RecordSeed } from '../values/record-seed.ts'
import { bytesOf, wellFormed } from '../values/seed-value.ts'
import { timestampMs } from '../values/timestamp.ts'
import { PackedRecords, type PreparedRecord, type RecordContent } from './packed-records.ts'
import { Partitioner } from './partitioning.ts'
import {
  type ProducedBatch,
  type TargetTopic,
  TopicWriter,
  type WriterOptions,
} from './topic-writer.ts'

/** The number of records that are converted or validated without yielding to the event loop. */
const RECORDS_PER_STEP = 1000
/** Upper bounds on the lengths and deltas that the record format adds. */
const RECORD_OVERHEAD = 36
const HEADER_OVERHEAD = 10

/**
 * Converts all records, and then produces them with a {@link TopicWriter}.
 *
 * @throws TypeError for an invalid record, KafkaError if a broker rejects a batch
 */
export async function produceRecords(
  brokers: Brokers,
  topic: TargetTopic,
  records: readonly RecordSeed[],
  nowMs: () => number,
): Promise<readonly ProducedBatch[]> {
  const packed = new PackedRecords()
  await new WorkBudget(RECORDS_PER_STEP).map(records, (record, i) =>
    packed.add(prepareRecord(`records[${i}]`, record)),
  )
  return writeAll(brokers, topic, packed, { nowMs })
}

/** Writes a whole input. @throws KafkaError */
export async function writeAll(
  brokers: Brokers,
  topic: TargetTopic,
  records: PackedRecords,
  options: WriterOptions,
): Promise<ProducedBatch[]> {
  const batches: ProducedBatch[] = []
  const onWritten: WriterOptions['onWritten'] = (_, produced) => batches.push(produced)
  const parts = new Partitioner(topic.partitions).divide(records, records.rows())
  await new TopicWriter(brokers, topic, { ...options, onWritten }).write([parts])
  return batches
}

/**
 * Converts a record that has passed `checkRecord`.
 *
 * @param at the record's name in errors
 * @throws TypeError if the conversion would change a value
 */
export function prepareRecord(at: string, seed: RecordSeed): PreparedRecord {
  const { partition, timestamp, headers = [] } = seed
  const list = isList(headers)
    ? headers
    : Object.entries(headers).map(([name, value]) => ({ name, value }))
  return {
    partition,
    key: bytesOf(`${at}.key`, seed.key),
    value: bytesOf(`${at}.value`, seed.value),
    headers: list.map(({ name, value }) => ({
      key: wellFormed(`${at}.headers`, name),
      value: bytesOf(`${at}.headers.${name}`, value),
    })),
    timestamp: timestamp === undefined ? undefined : timestampMs(timestamp),
  }
}

const isList = (value: object): value is readonly unknown[] => Array.isArray(value)

/** Returns an upper bound on the bytes that a record adds to an uncompressed batch. */
export function sizeBound({ key, value, headers }: RecordContent): number {
  let size = RECORD_OVERHEAD + (key?.length ?? 0) + (value?.length ?? 0)
  for (const each of headers) {
    size += HEADER_OVERHEAD + Buffer.byteLength(each.key) + (each.value?.length ?? 0)
  }
  return size
}

export function* batches<T extends { readonly record: PreparedRecord }>(
  records: readonly T[],
  maxBytes: number,
): Generator<readonly T[]> {
  let batch: T[] = []
  let bytes = HEADER_SIZE
  for (const each of records) {
    const { record } = each
    const size = record.isCompressed ? maxBytes : sizeBound(record)
    if (batch.length === RECORDS_PER_STEP || (batch.length > 0 && bytes + size > maxBytes)) {
      yield batch
      batch = []
      bytes = HEADER_SIZE
    }
    batch.push(each)
    bytes += size
  }
  if (batch.length > 0) yield batch
}
