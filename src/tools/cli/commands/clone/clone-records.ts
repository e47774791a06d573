import { hasCode } from '../../../../client/retry.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { addToMessage } from '../../../../util/error-message.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { ClonedPartition } from '../../../embedded/seed/clone/description.ts'
import { Progress } from '../../terminal/progress.ts'
import { unusedName } from '../init/file-names.ts'
import type { BatchSource } from './batch-source.ts'
import type { CloneCall } from './options.ts'
import { type CopyListener, PartitionFile } from './partition-file.ts'
import { sizeText } from './sizes.ts'
import { UsedSchemas } from './used-schemas.ts'

/** The number of partitions that are fetched at once. With the size of a fetch, it bounds the memory. */
const CONCURRENCY = 8

export interface CopiedPartition {
  readonly range: OffsetRange
  readonly stored: ClonedPartition
  readonly recordCount: number
}

/** Copies the records of a clone, within its size limit. */
export class RecordCopy implements CopyListener {
  readonly usedSchemas = new UsedSchemas()
  bytes = 0
  readonly #progress: Progress
  #estimate = 0
  #failure: Error | undefined
  private readonly source: BatchSource
  private readonly ranges: readonly OffsetRange[]
  private readonly maxBytes: number

  constructor(
    { clock }: CloneCall,
    source: BatchSource,
    ranges: readonly OffsetRange[],
    maxBytes: number,
  ) {
    this.source = source
    this.ranges = ranges
    this.maxBytes = maxBytes
    this.#progress = new Progress(clock)
  }

  /** @throws Error if the estimate exceeds the limit */
  async checkSize(): Promise<void> {
    const sizes = await this.#map((range) => this.source.estimate(range))
    this.#estimate = sizes.reduce((sum, size) => sum + size, 0)
    if (this.#estimate > this.maxBytes) throw this.#tooLarge(`about ${sizeText(this.#estimate)}`)
  }

  /** @throws KafkaError, or the error of the file system */
  async copyTo(directory: string): Promise<CopiedPartition[]> {
    const names = new Set<string>()
    const files = this.ranges.map((range) => {
      const name = unusedName(partitionName(range), 'log', names)
      names.add(name)
      return new PartitionFile(range, directory, name, this)
    })
    try {
      return await this.#map(async (range, index) => {
        const stored = await files[index]!.copy(this.source)
        return { range, stored, recordCount: files[index]!.recordCount }
      })
    } finally {
      this.#progress.clear()
    }
  }

  batch(_range: OffsetRange, records: Buffer, at: number): void {
    this.usedSchemas.add(records, at)
  }

  writing(bytes: number): void {
    if (this.#failure !== undefined) throw this.#failure
    this.bytes += bytes
    if (this.bytes > this.maxBytes) throw this.#tooLarge(`at least ${sizeText(this.bytes)}`)
    const total = sizeText(Math.max(this.bytes, this.#estimate))
    this.#progress.update(`copied ${sizeText(this.bytes)} of about ${total}`)
  }

  /** Runs a task for each range. After the first error, it waits until the others have stopped. */
  async #map<T>(task: (range: OffsetRange, index: number) => Promise<T>): Promise<T[]> {
    const results: T[] = []
    const pending = this.ranges.entries()
    const work = async (): Promise<void> => {
      for (const [index, range] of pending) {
        if (this.#failure !== undefined) return
        try {
          results[index] = await task(range, index)
        } catch (error) {
          this.#failure ??= explained(error as Error)
        }
      }
    }
    await Promise.all(Array.from({ length: CONCURRENCY }, work))
    if (this.#failure !== undefined) throw this.#failure
    return results
  }

  #tooLarge(size: string): Error {
    return new Error(
      `the clone would have ${size}, and the limit is ${sizeText(this.maxBytes)}. Select less with --topics, --from, --until, --num or --last, or raise --max-size`,
    )
  }
}

function explained(error: Error): Error {
  if (hasCode(error, ErrorCode.OFFSET_OUT_OF_RANGE))
    addToMessage(error, ': the source deleted records during the copy. Start later with --from')
  return error
}
