import { KafkaError } from '../../protocol/errors.ts'
import { batchSize, HEADER_SIZE, lastOffset } from '../../protocol/records/batch.ts'
import { buildBatch, type RecordInput } from '../../protocol/records/builder.ts'
import { MAX_BUFFERED_BYTES } from '../../protocol/records/compression.ts'
import { type LogRecord, recordsOf } from '../../protocol/records/record.ts'
import type { Partition } from '../partition.ts'
import type { OffsetRange } from './run-list.ts'

/** Records that a share group gives up on. */
export interface DeadLetters extends OffsetRange {
  readonly deliveryCount: number
  /** True if a member rejected them, false if they reached the delivery limit. */
  readonly isRejected: boolean
}

export interface DeadLetterSource {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
  /** The replica to copy keys and values from, or undefined to write only headers. */
  readonly replica: Partition | undefined
}

const READ_BYTES = 1024 * 1024
/** Upper bounds of the framing of a record, and of one header. */
const RECORD_OVERHEAD = 32
const HEADER_OVERHEAD = 4

/**
 * Builds the batches for a dead-letter topic, with one record for each offset. A record has no key and value
 * if the original is gone or too large.
 *
 * @param ranges in offset order
 * @param maxBytes the topic's `max.message.bytes`
 */
export async function* deadLetterBatches(
  source: DeadLetterSource,
  ranges: readonly DeadLetters[],
  maxBytes: number,
  timestamp: number,
): AsyncGenerator<Buffer> {
  const originals = source.replica && new OriginalRecords(source.replica)
  let records: RecordInput[] = []
  let bytes = HEADER_SIZE
  for (const range of ranges) {
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) {
      const headers = headersOf(source, range, offset)
      const bare = headers.reduce(
        (sum, { key, value }) => sum + key.length + value.length + HEADER_OVERHEAD,
        RECORD_OVERHEAD,
      )
      const { key = null, value = null } = (await originals?.at(offset)) ?? {}
      const full = bare + (key?.length ?? 0) + (value?.length ?? 0)
      const fits = HEADER_SIZE + full <= maxBytes
      const size = fits ? full : bare
      if (records.length > 0 && bytes + size > maxBytes) {
        yield buildBatch({ records, timestamp })
        records = []
        bytes = HEADER_SIZE
      }
      records.push(fits ? { key, value, headers } : { headers })
      bytes += size
    }
  }
  if (records.length > 0) yield buildBatch({ records, timestamp })
}

function headersOf(source: DeadLetterSource, range: DeadLetters, offset: number) {
  const values = {
    topic: source.topic,
    partition: source.partition,
    offset,
    group: source.groupId,
    'delivery.count': range.deliveryCount,
    message: range.isRejected
      ? 'Offset rejected by client.'
      : 'Offset delivery count exceeded the threshold.',
  }
  return Object.entries(values).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(`${value}`),
  }))
}

/** Looks up records at increasing offsets, and decodes each batch only once. */
class OriginalRecords {
  /** The batches of the last read that are not decoded yet. */
  #batches: Buffer = Buffer.alloc(0)
  #records = new Map<number, LogRecord>()
  #lastOffset = -1
  private readonly replica: Partition

  constructor(replica: Partition) {
    this.replica = replica
  }

  async at(offset: number): Promise<LogRecord | undefined> {
    try {
      while (offset > this.#lastOffset) if (!(await this.#nextBatch(offset))) return undefined
    } catch (error) {
      // The record was deleted, or its batch cannot be decoded.
      if (!(error instanceof KafkaError)) throw error
    }
    return this.#records.get(offset)
  }

  /** @returns false at the end of the log */
  async #nextBatch(offset: number): Promise<boolean> {
    if (!this.#hasBatch()) {
      const slice = await this.replica.readToEnd(offset, READ_BYTES)
      this.#batches = Buffer.from(slice.records)
      slice.release()
      if (!this.#hasBatch()) return false
    }
    const batch = this.#batches
    this.#batches = batch.subarray(batchSize(batch, 0))
    this.#lastOffset = lastOffset(batch, 0)
    this.#records = new Map()
    if (this.#lastOffset < offset) return true
    for (const record of recordsOf(batch, 0, MAX_BUFFERED_BYTES)) {
      this.#records.set(record.offset, record)
    }
    return true
  }

  #hasBatch(): boolean {
    const { length } = this.#batches
    return length >= HEADER_SIZE && length >= batchSize(this.#batches, 0)
  }
}
