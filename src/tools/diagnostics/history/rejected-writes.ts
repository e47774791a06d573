import { isRetriableCode, KafkaError } from '../../../protocol/errors.ts'
import { MAGIC_V2, magic, nextBatch, recordsCount } from '../../../protocol/records/batch.ts'
import { crc32c } from '../../../protocol/records/crc32c.ts'
import { contentBytes, type LogRecord, recordsOf } from '../../../protocol/records/record.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import { evictOldest } from '../../../util/evict-oldest.ts'
import { bounded } from './bounds.ts'
import type { ConnectionHistory } from './connection-history.ts'

/** Maximum number of rejected batches that a broker retains. The oldest are evicted. */
const MAX_WRITES = 100
/** Maximum number of fingerprints of one batch. */
const MAX_FINGERPRINTS = 100
/** The limits for one request. Its further batches are not recorded. */
const MAX_BATCHES = 20
const MAX_BYTES = 1024 * 1024

/** A partition's part of a Produce request that has failed. The topic is a name or an id. */
export interface RejectedBatch extends TopicPartition {
  readonly errorCode: number
  readonly batch: Buffer
}

/** The latest rejection of a batch with an error after which clients retry. */
export interface RejectedWrite extends TopicPartition {
  readonly connection: ConnectionHistory
  readonly transactionalId: string | undefined
  readonly errorCode: number
  /** Monotonic. */
  readonly atMs: number
  readonly records: number
  /** The {@link fingerprintOf} its first records. */
  readonly fingerprints: readonly number[]
  /** The lowest timestamp of these records. */
  readonly timestamp: number
  /** Set when the records are found in the topic. */
  isRepeated: boolean
}

const checksumOf = (bytes: Buffer | null): number => (bytes === null ? 1 : crc32c(bytes))

/** Reduces a record's key and value to a number of 52 bits. */
export const fingerprintOf = ({ key, value }: LogRecord): number =>
  (checksumOf(key) % 2 ** 20) * 2 ** 32 + checksumOf(value)

/** A bounded list of rejected batches, by which a diagnosis can look for their records. */
export class RejectedWrites {
  readonly #all = new Map<string, RejectedWrite>()

  /** Oldest first. */
  get all(): readonly RejectedWrite[] {
    return [...this.#all.values()]
  }

  clear(): void {
    this.#all.clear()
  }

  /** Records the rejected batches of one request. */
  add(
    connection: ConnectionHistory,
    transactionalId: string | null,
    batches: readonly RejectedBatch[],
  ): void {
    const retriable = batches.filter(({ errorCode }) => isRetriableCode(errorCode))
    let bytes = 0
    for (const { topic, partition, errorCode, batch } of retriable.slice(0, MAX_BATCHES)) {
      const records = firstRecords(batch)
      if (records.length === 0) return
      const write: RejectedWrite = {
        connection,
        transactionalId: transactionalId ? bounded(transactionalId) : undefined,
        topic: bounded(topic),
        partition,
        errorCode,
        atMs: connection.lastMs,
        records: recordsCount(batch, 0),
        fingerprints: records.map(fingerprintOf),
        timestamp: Math.min(...records.map(({ timestamp }) => timestamp)),
        isRepeated: false,
      }
      const key = `${connection.clientId} ${write.topic} ${partition} ${write.fingerprints}`
      this.#all.delete(key)
      evictOldest(this.#all.set(key, write), MAX_WRITES)
      for (const record of records) bytes += contentBytes(record)
      if (bytes >= MAX_BYTES) return
    }
  }
}

/** Returns no records if the batch is malformed, too large, or in a legacy format. */
function firstRecords(batch: Buffer): readonly LogRecord[] {
  if (batch.length > MAX_BYTES || nextBatch(batch, 0) < 0 || magic(batch, 0) !== MAGIC_V2) return []
  const records: LogRecord[] = []
  try {
    for (const record of recordsOf(batch, 0, MAX_BYTES)) {
      if (records.push(record) === MAX_FINGERPRINTS) break
    }
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
  return records
}
