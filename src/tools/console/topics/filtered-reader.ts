import { isControl, type SkipRecord } from '../../../protocol/records/index.ts'
import { isInRange } from '../../cluster-client/consumer/time-range.ts'
import type { FindObstacle } from '../../record-io/display/filter-obstacle.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'
import type {
  DecodedParts,
  RecordData,
  RecordFilter,
} from '../../record-io/display/record-filter.ts'
import type { UntestedRecord } from '../../record-io/display/untested-records.ts'
import type { PartitionReader, ReadPart } from './partition-reader.ts'

/** Maximum records and bytes that are decoded and filtered together. */
const MAX_CHUNK_RECORDS = 1000
const MAX_CHUNK_BYTES = 1024 * 1024

export interface RecordCriteria {
  readonly filter?: RecordFilter | undefined
  readonly findObstacle?: FindObstacle
  /** Rules out most records that the filter would, before they are decoded. Each read needs its own. */
  readonly createSkipper?: (() => SkipRecord) | undefined
  /** The only records to include, by partition. */
  readonly only?: ReadonlyMap<number, ReadonlySet<number>> | undefined
  /** Decodes keys and values for the filter and the columns. */
  readonly decode?:
    | ((records: readonly RecordData[]) => Promise<readonly DecodedParts[]>)
    | undefined
  /** Tests whether a record needs no decoding. */
  readonly isPlain?: (record: RecordData) => boolean
  /** Whether to include transaction markers. */
  readonly withControl?: boolean | undefined
}

export const lackingKeysWarning = (topic: string): string =>
  `The result lacks keys of ${topic}, because their records have been removed since the latest values were found, as by compaction. Select Refresh`

/** Reads a partition, and tests each record against the criteria. */
export class FilteredReader {
  /** The number of records that were tested. */
  records = 0
  /** By offset, because a range can be read twice. */
  readonly #untested = new Map<number, UntestedRecord>()
  /** The offsets of `only` at which a read has found a record. */
  readonly #found = new Set<number>()
  private readonly reader: PartitionReader
  private readonly criteria: RecordCriteria

  constructor(reader: PartitionReader, criteria: RecordCriteria) {
    this.reader = reader
    this.criteria = criteria
  }

  /** The records to which the filter could not be applied. */
  get untested(): UntestedRecord[] {
    return [...this.#untested.values()]
  }

  /** Tests whether an offset of `only` has no record, in a range that was read or outside the log. */
  lacksListedRecord(from: number, to: number): boolean {
    const { partition, bounds } = this.reader
    for (const offset of this.criteria.only?.get(partition) ?? []) {
      if (offset < bounds.start || offset >= bounds.end) return true
      if (from <= offset && offset < to && !this.#found.has(offset)) return true
    }
    return false
  }

  /**
   * Reads a range like {@link PartitionReader.read}. With `decode`, records are decoded in chunks first.
   *
   * @param visit receives undefined for a record that is not wanted
   */
  async read(
    from: number,
    to: number,
    maxBytes: number,
    visit: (wanted: StoredRecord | undefined, decoded?: DecodedParts) => boolean,
  ): Promise<ReadPart> {
    const { decode, isPlain } = this.criteria
    const skips = this.#skipper()
    const offer = (stored: StoredRecord, decoded?: DecodedParts): boolean => {
      this.records++
      return visit(this.#isWanted(stored, decoded) ? stored : undefined, decoded)
    }
    if (decode === undefined) return this.reader.read(from, to, maxBytes, offer, skips)
    const chunk: StoredRecord[] = []
    let chunkBytes = 0
    let last: StoredRecord | undefined
    const flush = async (): Promise<boolean> => {
      const records = chunk.splice(0)
      chunkBytes = 0
      const decoded = await decode(records.map(({ record }) => record))
      last ??= records.find((stored, i) => !offer(stored, decoded[i]))
      return last === undefined
    }
    const collect = (stored: StoredRecord): boolean | Promise<boolean> => {
      if (chunk.length === 0 && isPlain?.(stored.record)) return offer(stored)
      chunkBytes += (stored.record.key?.length ?? 0) + (stored.record.value?.length ?? 0)
      return (chunk.push(stored) < MAX_CHUNK_RECORDS && chunkBytes < MAX_CHUNK_BYTES) || flush()
    }
    const part = await this.reader.read(from, to, maxBytes, collect, skips)
    await flush()
    return last === undefined ? part : { ...part, reached: last.record.offset + 1 }
  }

  #skipper(): SkipRecord | undefined {
    const { only, createSkipper } = this.criteria
    if (only === undefined && createSkipper === undefined) return undefined
    const skips = createSkipper?.()
    return (span) => {
      if (this.#isListed(span.offset) && !skips?.(span)) return false
      if (isInRange(this.reader.times, span.timestamp)) this.records++
      return true
    }
  }

  /** Tests a record's offset, and notes that it exists. */
  #isListed(offset: number): boolean {
    const { only } = this.criteria
    if (only === undefined) return true
    if (!only.get(this.reader.partition)?.has(offset)) return false
    this.#found.add(offset)
    return true
  }

  #isWanted({ partition, batch, at, record }: StoredRecord, decoded?: DecodedParts): boolean {
    const { withControl = false, filter, findObstacle } = this.criteria
    if (!this.#isListed(record.offset)) return false
    if (isControl(batch, at)) return withControl && filter === undefined
    if (filter === undefined) return true
    const isMatch = filter(record, decoded)
    const problem = decoded && findObstacle?.(record, decoded, isMatch)
    const { offset } = record
    if (problem !== undefined) this.#untested.set(offset, { partition, offset, problem, isMatch })
    return isMatch
  }
}
