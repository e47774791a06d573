import { contentBytes, type RecordSpan } from '../../../protocol/records/record.ts'
import { type Origin, originOf } from './dead-letter-headers.ts'
import { PackedRecords, type RecordContent } from './packed-records.ts'
import { MAX_BATCH_BYTES } from './partitioning.ts'
import type { ReadPacked, RecordSpool } from './record-spool.ts'
import { countTopic, type TopicCount, topicCounts } from './resend-rules.ts'

/** The limits of the records that are held in memory. */
const MAX_RECORDS = 100_000
const MAX_MIB = 256

/** @throws TypeError */
export function requireWithinLimits(count: number, bytes: number): void {
  if (count <= MAX_RECORDS && bytes <= MAX_MIB * 2 ** 20) return
  throw new TypeError(
    `the selection exceeds the limit of ${MAX_RECORDS} records or ${MAX_MIB} MiB: select fewer records`,
  )
}

/** Some of the selected records. A row's source and position are its partition and offset. */
export class SelectedRecords {
  /** The name of every header that matters to a resend contains this word. */
  #mayHaveOrigins: boolean | undefined
  readonly records: PackedRecords

  constructor(sourceTopic: string, records: PackedRecords) {
    this.records = records
    records.placeOf = (row) =>
      `offset ${records.positionOf(row)} of ${sourceTopic}-${records.sourceOf(row)}`
  }

  /** Returns a record if it may be a dead letter. */
  letterAt(row: number): RecordContent | undefined {
    if (this.#mayHaveOrigins === false || !this.records.hasHeaders(row)) return undefined
    this.#mayHaveOrigins ??= this.records.data.bytes.includes('topic')
    return this.records.recordAt(row)
  }

  originOf(row: number): Origin | undefined {
    const letter = this.letterAt(row)
    return letter && originOf(letter.headers)
  }
}

/** Adds a record without its timestamp, with which retention could delete it before it is consumed. */
export function addResent(
  records: PackedRecords,
  source: number,
  offset: number,
  content: RecordContent,
): void {
  const { key, value, headers } = content
  records.add({ key, value, headers, partition: undefined, timestamp: undefined }, offset, source)
  markIfLarge(records)
}

function markIfLarge(records: PackedRecords): void {
  const row = records.count - 1
  if (records.sizeOf(row) > MAX_BATCH_BYTES) records.compressed.add(row)
}

/** A copy of the records to resend, so that exactly the checked ones are written. */
export class ResendSelection {
  count = 0
  #bytes = 0
  readonly #open = new PackedRecords()
  readonly #blocks: ReadPacked<undefined>[] = []
  readonly #loaded = new PackedRecords()
  readonly sourceTopic: string
  private readonly spool: RecordSpool | undefined

  /** @param spool without it, the selection is held in memory, and is limited */
  constructor(sourceTopic: string, spool?: RecordSpool) {
    this.sourceTopic = sourceTopic
    this.spool = spool
  }

  /** @throws TypeError if the selection exceeds a limit */
  add(partition: number, offset: number, content: RecordContent): void {
    this.#admit(contentBytes(content))
    addResent(this.#open, partition, offset, content)
  }

  /** Like {@link add}, for a record that has not been decoded. */
  addSpan(partition: number, span: RecordSpan): void {
    this.#admit(span.contentBytes)
    this.#open.content.appendRange(span.bytes, span.start, span.end)
    this.#open.endRow(span.offset, partition)
    markIfLarge(this.#open)
  }

  #admit(bytes: number): void {
    if (this.spool === undefined) requireWithinLimits(this.count + 1, this.#bytes + bytes)
    this.count++
    this.#bytes += bytes
  }

  /** Moves the added records to the spool, once they are many. */
  async spill(): Promise<void> {
    if (this.spool === undefined || !this.#open.isFull) return
    this.#blocks.push(await this.spool.addPacked(this.#open, undefined))
    this.#open.truncate(0)
  }

  /** The records of a step are valid until the next one. Passes must not overlap. */
  async *read(): AsyncGenerator<SelectedRecords> {
    for (const read of this.#blocks) {
      await read(this.#loaded)
      yield new SelectedRecords(this.sourceTopic, this.#loaded)
    }
    yield new SelectedRecords(this.sourceTopic, this.#open)
  }

  /** Counts the original topics that the records' headers name. */
  async origins(): Promise<TopicCount[]> {
    const counts = new Map<string, number>()
    for await (const selected of this.read()) {
      for (let row = 0; row < selected.records.count; row++) {
        const origin = selected.originOf(row)
        if (origin !== undefined) countTopic(counts, origin.topic)
      }
    }
    return topicCounts(counts)
  }
}
