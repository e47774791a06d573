import { hasCode } from '../../../client/retry.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { unusedName } from '../../../util/file-names.ts'
import { listed, sizeText } from '../../../util/format.ts'
import { type OffsetRange, offsetsText } from '../../cluster-client/consumer/fetched-records.ts'
import type { ClonedPartition } from '../seed/clone/description.ts'
import type { BatchSource } from './batch-source.ts'
import type { CloneRange } from './clone-ranges.ts'
import { type CopyListener, PartitionFile } from './partition-file.ts'

const FURTHER_SAMPLES = [1 / 4, 1 / 2, 3 / 4]

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0)

export interface CopiedPartition {
  readonly range: CloneRange
  readonly stored: ClonedPartition
  readonly recordCount: number
  /** The source's offset at which the copy has ended. */
  readonly sourceEnd: number
  /** Whether compaction may have replaced records with ones after a named end. */
  readonly mayLackKeys: boolean
}

export interface RecordListener extends Pick<CopyListener, 'onBatch'> {
  onProgress(bytes: number, estimatedBytes: number): void
}

/** Copies the records of a clone, within its size limit. */
export class RecordCopy {
  #bytes = 0
  #estimate = 0
  private readonly source: BatchSource
  private readonly ranges: readonly CloneRange[]
  private readonly maxBytes: number

  constructor(source: BatchSource, ranges: readonly CloneRange[], maxBytes: number) {
    this.source = source
    this.ranges = ranges
    this.maxBytes = maxBytes
  }

  /** Samples each range. @throws Error if the user may not read a topic, or the estimate exceeds the limit */
  async check(): Promise<void> {
    const denied = new Set<string>()
    const estimates = await this.source.map(this.ranges, async (range) => {
      try {
        return await this.source.estimate(range)
      } catch (error) {
        if (!hasCode(error, ErrorCode.TOPIC_AUTHORIZATION_FAILED)) throw error
        denied.add(range.topic)
        return 0
      }
    })
    if (denied.size > 0) {
      throw new KafkaError(
        ErrorCode.TOPIC_AUTHORIZATION_FAILED,
        `TOPIC_AUTHORIZATION_FAILED: the user lacks the Read permission on ${listed([...denied].sort())}. Grant it, or select other topics with --topics`,
      )
    }
    this.#estimate = sum(estimates)
    if (this.#estimate <= this.maxBytes) return
    // A few large records must not cause a refusal. The limit still applies during the copy.
    const lower = await this.source.map([...this.ranges.entries()], ([index, range]) =>
      this.#lowestEstimate(range, estimates[index]!),
    )
    this.#estimate = sum(lower)
    if (this.#estimate > this.maxBytes) throw this.#tooLarge(`about ${sizeText(this.#estimate)}`)
  }

  /** Samples further places of a range, and extrapolates from the one with the smallest records. */
  async #lowestEstimate(range: CloneRange, first: number): Promise<number> {
    const length = range.to - range.from
    let lowest = first
    for (const fraction of FURTHER_SAMPLES) {
      const from = range.from + Math.floor(length * fraction)
      if (from === range.from) continue
      const rest = await this.source.estimate({ ...range, from })
      lowest = Math.min(lowest, Math.round((rest * length) / (range.to - from)))
    }
    return lowest
  }

  /** @throws KafkaError, or the error of the file system */
  copyTo(directory: string, { onBatch, onProgress }: RecordListener): Promise<CopiedPartition[]> {
    const onGrowth = (bytes: number): void => {
      this.#bytes += bytes
      if (this.#bytes > this.maxBytes) throw this.#tooLarge(`at least ${sizeText(this.#bytes)}`)
      onProgress(this.#bytes, Math.max(this.#bytes, this.#estimate))
    }
    const names = new Set<string>()
    return this.source.map(this.ranges, (range) => {
      const name = unusedName(partitionName(range), 'log', names)
      names.add(name)
      return this.#copy(range, new PartitionFile(range, directory, name, { onBatch, onGrowth }))
    })
  }

  async #copy(range: CloneRange, firstFile: PartitionFile): Promise<CopiedPartition> {
    let file = firstFile
    let mayLackKeys = false
    const reading = this.source.read(range, {
      onResponse: async (fetched, end) => {
        await file.add(fetched, end)
        return true
      },
      onDeleted: (deleted) => {
        if (deleted.to > range.firstNamed) throw deletedError(deleted)
        // The source never had a gap here, so the records before it are deleted too.
        file = file.restartAt(deleted.to)
      },
      onMissingKeys: () => {
        mayLackKeys = true
      },
    })
    const sourceEnd = await reading.finally(() => file.settle())
    const stored = await file.finish(sourceEnd)
    return { range, stored, recordCount: file.recordCount, sourceEnd, mayLackKeys }
  }

  #tooLarge(size: string): Error {
    return new Error(
      `the clone would have ${size}, and the limit is ${sizeText(this.maxBytes)}. Select less with --topics, --from, --until, --num or --last, or raise --max-size`,
    )
  }
}

const deletedError = (deleted: OffsetRange): KafkaError =>
  new KafkaError(
    ErrorCode.OFFSET_OUT_OF_RANGE,
    `OFFSET_OUT_OF_RANGE: the source deleted the selected ${offsetsText(deleted)} during the copy. To copy the remaining records, repeat the command, with a higher --max-rate if it has one`,
  )
