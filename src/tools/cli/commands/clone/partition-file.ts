import { createNamedFile, type FileWriter, OWNER_ONLY } from '../../../../env/disk/host-files.ts'
import {
  baseOffset,
  batchesOf,
  batchSize,
  buildBatch,
  crc32c,
  isChecksumValid,
  isControl,
  maxTimestamp,
  nextOffset,
  recordsCount,
} from '../../../../protocol/records/index.ts'
import { truncatedBatch } from '../../../../protocol/records/truncated-batch.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { ClonedPartition } from '../../../embedded/seed/clone/description.ts'
import { type BatchSource, type FetchedBatches, requireCurrentFormat } from './batch-source.ts'
import { UnfinishedTransactions } from './unfinished-transactions.ts'

export interface CopyListener {
  /** Receives each batch with data records. */
  batch(range: OffsetRange, records: Buffer, at: number): void
  /** Receives the size of each write before it starts. An error ends the copy. */
  writing(bytes: number): void
}

/** Copies a range of a partition to a file. */
export class PartitionFile {
  /** Including aborted records. */
  recordCount = 0
  readonly #transactions = new UnfinishedTransactions()
  #writer: FileWriter | undefined
  #bytes = 0
  #checksum = 0
  #nextOffset: number
  #timestamp = -1
  readonly range: OffsetRange
  private readonly directory: string
  private readonly name: string
  private readonly listener: CopyListener

  constructor(range: OffsetRange, directory: string, name: string, listener: CopyListener) {
    this.range = range
    this.directory = directory
    this.name = name
    this.listener = listener
    this.#nextOffset = range.from
  }

  /** @throws KafkaError, or the error of the file system */
  async copy(source: BatchSource): Promise<ClonedPartition> {
    const { from, to } = this.range
    if (from >= to) return { startOffset: to, endOffset: to }
    this.#writer = await createNamedFile(`${this.directory}/${this.name}`, OWNER_ONLY)
    try {
      while (this.#nextOffset < to)
        await this.#add(await source.fetch(this.range, this.#nextOffset))
      const markers = this.#transactions.markers(to)
      await this.#write(Buffer.concat(markers))
      const file = { name: this.name, bytes: this.#bytes, crc32c: this.#checksum }
      return { startOffset: from, endOffset: to + markers.length, file }
    } finally {
      await this.#writer.close()
    }
  }

  async #add({ records, aborted }: FetchedBatches): Promise<void> {
    const { range } = this
    let [start, end] = [0, 0]
    let last: Buffer | undefined
    for (const at of batchesOf(records)) {
      if (this.#nextOffset >= range.to) break
      if (baseOffset(records, at) >= range.to) {
        // Compaction has left a gap. As Kafka's cleaner does, an empty batch keeps the end offset.
        last = buildBatch({ baseOffset: range.to - 1, records: [], timestamp: this.#timestamp })
        break
      }
      this.#check(records, at)
      this.#transactions.add(records, at, aborted.has(records, at))
      const next = nextOffset(records, at)
      if (next > range.to) {
        last = this.#within(records, at, range.to)
        break
      }
      this.#nextOffset = next
      end = at + batchSize(records, at)
      if (baseOffset(records, at) >= range.from) this.#count(records, at)
      else {
        // Only the first batch can have records before the range.
        await this.#write(this.#within(records, at, next))
        start = end
      }
    }
    await this.#write(records.subarray(start, end))
    if (last === undefined) return
    await this.#write(last)
    this.#nextOffset = range.to
  }

  /** Omits the records outside the range, because a clone can be shared. */
  #within(records: Buffer, at: number, endOffset: number): Buffer {
    const batch = truncatedBatch(records, at, this.range.from, endOffset)
    this.#count(batch, 0)
    return batch
  }

  #check(records: Buffer, at: number): void {
    requireCurrentFormat(this.range, records, at)
    const first = baseOffset(records, at)
    const place = `the batch at offset ${first} of ${partitionName(this.range)}`
    if (!isChecksumValid(records, at))
      throw new Error(`${place} does not match its CRC. Exclude it with --from or --until`)
    // Only the first batch may start before the fetch offset.
    const isFirst = this.#nextOffset === this.range.from
    if ((isFirst ? nextOffset(records, at) - 1 : first) < this.#nextOffset)
      throw new Error(`${place} overlaps the previous one: the log changed during the copy`)
  }

  #count(records: Buffer, at: number): void {
    this.#timestamp = maxTimestamp(records, at)
    if (isControl(records, at)) return
    this.recordCount += recordsCount(records, at)
    this.listener.batch(this.range, records, at)
  }

  async #write(batches: Buffer): Promise<void> {
    if (batches.length === 0) return
    this.listener.writing(batches.length)
    this.#bytes += batches.length
    this.#checksum = crc32c(batches, 0, batches.length, this.#checksum)
    await this.#writer!.write(batches)
  }
}
