import { appendPrivateFile, removeFile } from '../../../env/disk/host-files.ts'
import {
  baseOffset,
  batchSize,
  buildBatch,
  crc32c,
  isControl,
  maxTimestamp,
  nextOffset,
  recordsCount,
} from '../../../protocol/records/index.ts'
import { truncatedBatch } from '../../../protocol/records/truncated-batch.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { FetchedRecords, OffsetRange } from '../../cluster-client/consumer/fetched-records.ts'
import type { ClonedPartition } from '../seed/clone/description.ts'
import { UnfinishedTransactions } from './unfinished-transactions.ts'

export interface CopyListener {
  /** Receives each batch with data records. */
  onBatch(batches: Buffer, at: number, topic: string): void
  /** Receives each change of the file's size before it happens. An error ends the copy. */
  onGrowth(bytes: number): void
}

/** Writes the batches of a partition to a file, which exists only if it has some. */
export class PartitionFile {
  /** Including aborted records. */
  recordCount = 0
  readonly #transactions = new UnfinishedTransactions()
  #bytes = 0
  #checksum = 0
  #nextOffset: number
  #timestamp = -1
  /** The write in flight, which overlaps the next fetch. */
  #writing: Promise<void> | undefined
  private readonly start: Omit<OffsetRange, 'to'>
  private readonly directory: string
  private readonly name: string
  private readonly listener: CopyListener

  constructor(
    start: Omit<OffsetRange, 'to'>,
    directory: string,
    name: string,
    listener: CopyListener,
  ) {
    this.start = start
    this.directory = directory
    this.name = name
    this.listener = listener
    this.#nextOffset = start.from
  }

  /** Appends a response's batches, without the records outside the range, because a clone can be shared. */
  async add(fetched: FetchedRecords, endOffset: number): Promise<void> {
    const { from } = this.start
    // Only the first and the last batch can be truncated. Those between them are written as they are.
    const parts: Buffer[] = []
    let run: { readonly start: number; end: number; readonly batches: Buffer } | undefined
    let last: Buffer | undefined
    for (const [batches, at, isAborted] of fetched.batches()) {
      this.#checkOrder(batches, at)
      this.#transactions.add(batches, at, isAborted)
      this.#nextOffset = Math.min(nextOffset(batches, at), endOffset)
      if (baseOffset(batches, at) >= from && nextOffset(batches, at) <= endOffset) {
        run ??= { start: at, end: at, batches }
        run.end += batchSize(batches, at)
        this.#count(batches, at)
        continue
      }
      const batch = truncatedBatch(batches, at, from, this.#nextOffset)
      this.#count(batch, 0)
      if (run === undefined) parts.push(batch)
      else last = batch
    }
    if (run !== undefined) parts.push(run.batches.subarray(run.start, run.end))
    if (last !== undefined) parts.push(last)
    for (const part of parts) await this.#write(part)
  }

  /** Completes the log at an offset, and ends the transactions whose markers follow it. */
  async finish(to: number): Promise<ClonedPartition> {
    const { from } = this.start
    await this.#writing
    if (from >= to) return { startOffset: to, endOffset: to }
    if (this.#nextOffset < to) {
      // Compaction has left a gap. As Kafka's cleaner does, an empty batch keeps the end offset.
      await this.#write(buildBatch({ baseOffset: to - 1, records: [], timestamp: this.#timestamp }))
    }
    const markers = this.#transactions.markers(to)
    if (markers.length > 0) await this.#write(Buffer.concat(markers))
    await this.#writing
    const file = { name: this.name, bytes: this.#bytes, crc32c: this.#checksum }
    return { startOffset: from, endOffset: to + markers.length, file }
  }

  /** Waits until nothing is being written, also after a failure. */
  async settle(): Promise<void> {
    await this.#writing?.catch(() => {})
  }

  /** Deletes the file, and returns an empty one that starts at a later offset. */
  restartAt(from: number): PartitionFile {
    this.listener.onGrowth(-this.#bytes)
    const next = new PartitionFile(
      { ...this.start, from },
      this.directory,
      this.name,
      this.listener,
    )
    const remove = (): void => removeFile(`${this.directory}/${this.name}`)
    next.#writing = this.#bytes > 0 ? this.#writing?.then(remove) : this.#writing
    void next.settle()
    return next
  }

  #checkOrder(batches: Buffer, at: number): void {
    const first = baseOffset(batches, at)
    // Only the first batch may start before the fetch offset.
    const isFirst = this.#nextOffset === this.start.from
    if ((isFirst ? nextOffset(batches, at) - 1 : first) >= this.#nextOffset) return
    throw new Error(
      `the batch at offset ${first} of ${partitionName(this.start)} overlaps the previous one: the log changed during the copy`,
    )
  }

  #count(batches: Buffer, at: number): void {
    this.#timestamp = maxTimestamp(batches, at)
    if (isControl(batches, at)) return
    this.recordCount += recordsCount(batches, at)
    this.listener.onBatch(batches, at, this.start.topic)
  }

  async #write(batches: Buffer): Promise<void> {
    this.listener.onGrowth(batches.length)
    this.#bytes += batches.length
    this.#checksum = crc32c(batches, 0, batches.length, this.#checksum)
    await this.#writing
    this.#writing = appendPrivateFile(`${this.directory}/${this.name}`, batches)
    // The next write reports a failure.
    void this.settle()
  }
}
