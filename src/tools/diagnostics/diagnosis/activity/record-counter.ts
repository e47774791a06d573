import { KafkaError } from '../../../../protocol/errors.ts'
import { contentBytes } from '../../../../protocol/records/record.ts'
import { counted } from '../../../../util/format.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import { PartitionScan } from '../../../cluster-client/consumer/partition-scan.ts'
import { sumOf } from './partition-reads.ts'

/** The limits for the reads of one diagnosis. */
const MAX_SCANS = 60
const MAX_OFFSETS = 10_000
const MAX_BYTES = 4 * 1024 * 1024

export interface Amount {
  readonly count: number
  /** Such as `5 records`, or `up to 20000 records` if only the offsets were counted. */
  readonly text: string
}

/** Counts the records in ranges of offsets, which can also contain transaction markers and gaps. */
export class RecordCounter {
  #scans = 0
  #offsets = 0
  #bytes = 0
  private readonly brokers: Brokers | undefined

  /** @param brokers undefined counts only offsets, which spares another cluster */
  constructor(brokers: Brokers | undefined) {
    this.brokers = brokers
  }

  async count(all: readonly OffsetRange[]): Promise<Amount> {
    const ranges = all.filter(({ from, to }) => to > from)
    const offsets = sumOf(ranges, ({ from, to }) => to - from)
    const exact = await this.#scan(ranges, offsets)
    const count = exact ?? offsets
    return { count, text: `${exact === undefined ? 'up to ' : ''}${counted(count, 'record')}` }
  }

  async #scan(ranges: readonly OffsetRange[], offsets: number): Promise<number | undefined> {
    if (this.brokers === undefined) return offsets === 0 ? 0 : undefined
    if (this.#scans + ranges.length > MAX_SCANS || this.#offsets + offsets > MAX_OFFSETS)
      return undefined
    this.#scans += ranges.length
    this.#offsets += offsets
    let count = 0
    let isExact = true
    const onGap = (): 'skip' => {
      isExact = false
      return 'skip'
    }
    const options = { isolation: 'read_uncommitted', onDamage: onGap, onDeleted: onGap } as const
    try {
      for (const range of ranges) {
        if (this.#bytes > MAX_BYTES) return undefined
        const isComplete = await new PartitionScan(this.brokers, range, options).read(
          (_batch, _at, record) => {
            count++
            this.#bytes += contentBytes(record)
            return this.#bytes <= MAX_BYTES
          },
        )
        if (!isComplete) return undefined
      }
    } catch (error) {
      // The topic has been deleted or truncated since.
      if (error instanceof KafkaError) return undefined
      throw error
    }
    return isExact ? count : undefined
  }
}
