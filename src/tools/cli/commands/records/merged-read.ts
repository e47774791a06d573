// Merges the partitions of several topics by time, with a bounded number of records in memory.

import { PriorityQueue } from '../../../../protocol/java/priority-queue.ts'
import { contentBytes } from '../../../../protocol/records/record.ts'
import { mapInBatches } from '../../../../util/map-in-batches.ts'
import { type RecordModel, storedModel } from '../../../admin/models.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { Visit } from '../../../cluster-client/consumer/partition-scan.ts'
import type { TopicReader } from '../../../cluster-client/consumer/topic-reader.ts'
import type { LimitedOutput } from './limited-output.ts'
import { type DecodedRecord, heldBytes, heldBytesOf } from './record-decoder.ts'
import type { RecordSelector, TopicSelector } from './record-selector.ts'
import type { TopicRanges } from './topic-ranges.ts'

/** The approximate memory for the records of all partitions, and of one. Each holds at least one record. */
const MAX_HELD_BYTES = 32 * 1024 * 1024
const MAX_PARTITION_BYTES = 8 * 1024 * 1024
/** A partition that is full discards the rest of its response, and fetches it again later. */
const MAX_FETCH_BYTES = 1024 * 1024
const STEP_RECORDS = 1000

/** Handles the failure of a range, whose earlier records are still printed. It throws to end the read. */
export type OnRangeError = (
  reader: TopicReader,
  range: OffsetRange,
  error: unknown,
) => Promise<void>

/** The next selected records of one partition. */
class PartitionCursor {
  /** The records that have not been printed, last first. */
  held: DecodedRecord[] = []
  #nextOffset: number
  private readonly reader: TopicReader
  private readonly range: OffsetRange
  private readonly selector: TopicSelector
  readonly rank: number

  /** @param rank the order among partitions whose next records have the same timestamp */
  constructor(reader: TopicReader, range: OffsetRange, selector: TopicSelector, rank: number) {
    this.reader = reader
    this.range = range
    this.selector = selector
    this.rank = rank
    this.#nextOffset = range.from
  }

  get hasUnread(): boolean {
    return this.#nextOffset < this.range.to
  }

  get timestampMs(): number {
    return this.held.at(-1)!.model.timestampMs
  }

  /** Reads until it holds enough records, or the range ends. */
  async fill(maxBytes: number, maxRecords: number, onError: OnRangeError): Promise<void> {
    const { reader, range, selector } = this
    const found: DecodedRecord[] = []
    const pending: RecordModel[] = []
    let [foundBytes, pendingBytes] = [0, 0]
    const from = this.#nextOffset
    this.#nextOffset = range.to
    const visit: Visit = (batch, at, record, isSkipped) => {
      if (foundBytes >= maxBytes / 2 || found.length >= maxRecords) {
        this.#nextOffset = record.offset
        return false
      }
      if (isSkipped || !selector.mayMatch(record)) return true
      pending.push(storedModel(range, batch, at, record))
      pendingBytes += heldBytes(contentBytes(record))
      return foundBytes + pendingBytes < maxBytes || 'pause'
    }
    const flush = async (): Promise<void> => {
      pendingBytes = 0
      for await (const chunk of selector.select(pending.splice(0))) {
        for (const record of chunk) foundBytes += heldBytesOf(record)
        found.push(...chunk)
      }
    }
    try {
      // A cursor cannot resume beyond the end of its range.
      await reader.read({ ...range, from, endsAtLatest: false }, visit, flush, {
        maxFetchBytes: MAX_FETCH_BYTES,
        skips: selector.createSkipper(),
      })
    } catch (error) {
      this.#nextOffset = range.to
      await onError(reader, range, error)
    }
    await flush()
    this.held = found.reverse()
  }
}

/** Prints the oldest next record of any partition, until the ranges end or the output is full. */
export async function printMerged(
  topics: readonly TopicRanges[],
  selector: RecordSelector,
  output: LimitedOutput,
  onError: OnRangeError,
): Promise<void> {
  const cursors = topics
    .flatMap(({ reader, ranges }) => ranges.map((range) => ({ reader, range })))
    .filter(({ range }) => range.from < range.to)
    .map(({ reader, range }, i) => new PartitionCursor(reader, range, selector.of(range.topic), i))
  const queue = new PriorityQueue<PartitionCursor>(
    (a, b) => a.timestampMs - b.timestampMs || a.rank - b.rank,
  )
  let openCount = cursors.length
  const advance = async (cursor: PartitionCursor): Promise<void> => {
    const maxBytes = Math.min(MAX_HELD_BYTES / openCount, MAX_PARTITION_BYTES)
    if (cursor.hasUnread) await cursor.fill(maxBytes, Math.max(1, output.capacity), onError)
    if (cursor.held.length > 0) queue.add(cursor)
    else openCount--
  }
  await mapInBatches(cursors, advance)
  const step: DecodedRecord[] = []
  while (queue.size > 0 && step.length < output.capacity) {
    const cursor = queue.poll()!
    step.push(cursor.held.pop()!)
    const mustFetch = cursor.held.length === 0 && cursor.hasUnread
    if (mustFetch || step.length === STEP_RECORDS) await output.print(step.splice(0))
    if (cursor.held.length > 0) queue.add(cursor)
    else if (!output.isFull) await advance(cursor)
  }
  await output.print(step)
  output.isTruncated ||= cursors.some(({ held, hasUnread }) => held.length > 0 || hasUnread)
}
