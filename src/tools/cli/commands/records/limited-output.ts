import { contentBytes, type SkipRecord } from '../../../../protocol/records/record.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { type RecordModel, storedModel } from '../../../admin/models.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import type { Delivery } from '../../../cluster-client/consumer/fetcher.ts'
import type { Visit } from '../../../cluster-client/consumer/partition-scan.ts'
import type { TopicReader } from '../../../cluster-client/consumer/topic-reader.ts'
import type { DecodedRecord } from './record-decoder.ts'
import type { RecordPrinter } from './record-printer.ts'
import type { RecordSelector } from './record-selector.ts'

/** A consumer's position moves after this many bytes or records, so that a slow output can be interrupted. */
const STEP_BYTES = 64 * 1024
const STEP_RECORDS = 1000

/** Selects and prints records up to a total. */
export class LimitedOutput {
  /** The number of records that the output has accepted. */
  count = 0
  /** Whether a record has been left out because of the limit. */
  isTruncated = false
  readonly #pending: RecordModel[] = []
  #lastOffset = -1
  /** The records that the printer has received as spans, and not yet written. They precede the pending ones. */
  #spanCount = 0
  #lastSpanOffset = -1
  private readonly selector: RecordSelector
  private readonly printer: RecordPrinter
  private readonly max: number

  constructor(selector: RecordSelector, printer: RecordPrinter, max: number) {
    this.selector = selector
    this.printer = printer
    this.max = max
  }

  get isFull(): boolean {
    return this.count >= this.max
  }

  /** The number of records that the output still accepts. */
  get capacity(): number {
    return this.max - this.count
  }

  async print(selected: readonly DecodedRecord[]): Promise<void> {
    const shown = selected.slice(0, this.capacity)
    let at = 0
    do {
      await this.printer.add(shown.slice(at, at + STEP_RECORDS))
      at += STEP_RECORDS
    } while (at < shown.length)
    this.count += shown.length
    this.#lastOffset = shown.at(-1)?.model.offset ?? this.#lastOffset
    this.isTruncated ||= shown.length < selected.length
  }

  /** Prints a range. If the read fails, the records before the failure are still printed. */
  async printRange(reader: TopicReader, range: OffsetRange): Promise<void> {
    const { mayMatch, createSkipper } = this.selector.of(range.topic)
    const skipper = createSkipper()
    const printSpan = this.#spanPrinter(range)
    const skips: SkipRecord | undefined = skipper
      ? (span) => !this.isFull && (skipper(span) || printSpan?.(span) === true)
      : printSpan
    const visit: Visit = (batch, at, record, isSkipped) => {
      if (isSkipped) return true
      // Looking for one more match could scan the whole topic, so any unread record counts.
      this.isTruncated ||= this.isFull
      if (this.isTruncated) return false
      if (mayMatch(record)) {
        this.#pending.push(storedModel(range, batch, at, record))
      }
      return true
    }
    try {
      await reader.read(range, visit, () => this.#flush(range.topic), { skips })
    } catch (error) {
      await this.#flush(range.topic)
      // The records that cannot be read are not needed.
      if (!this.isFull) throw error
      this.isTruncated = true
    }
  }

  /**
   * Prints a consumer's records, and moves its position past those that the output has accepted.
   *
   * @param mayContinue is called after each step
   */
  async printDelivery({ position, records }: Delivery, mayContinue: () => boolean): Promise<void> {
    const { topic } = position
    let nextOffset = position.offset!
    let bytes = 0
    const finishStep = async (): Promise<void> => {
      const offset = nextOffset
      // If the output fails, no later step may pass its records.
      nextOffset = position.offset!
      await this.#flush(topic)
      if (this.isFull) position.moveTo(this.#lastOffset + 1)
      else if (offset > position.offset!) position.moveTo(offset, records.leaderEpoch)
      bytes = 0
    }
    const printSpan = this.#spanPrinter(position)
    const isStepFull = (): boolean =>
      bytes >= STEP_BYTES || this.#spanCount + this.#pending.length >= STEP_RECORDS
    // The span that fills a step is yielded, although it has been printed.
    const skips: SkipRecord | undefined =
      printSpan &&
      ((span) => {
        if (!printSpan(span)) return false
        nextOffset = span.offset + 1
        bytes += span.contentBytes
        return !isStepFull()
      })
    try {
      for (const [batch, at, record] of records.records(skips)) {
        if (!isStepFull()) {
          this.#pending.push(storedModel(position, batch, at, record))
          nextOffset = record.offset + 1
          bytes += contentBytes(record)
        }
        if (!isStepFull()) continue
        await finishStep()
        if (this.isFull || !mayContinue()) return
      }
    } catch (error) {
      await finishStep()
      if (this.isFull) return
      throw error
    }
    nextOffset = records.nextOffset
    await finishStep()
  }

  /** Returns a function that passes a record to the printer in the bytes of its batch, if that is possible. */
  #spanPrinter(source: TopicPartition): SkipRecord | undefined {
    const { addSpan } = this.printer
    const { selectSpan } = this.selector.of(source.topic)
    if (addSpan === undefined) return undefined
    return (span) => {
      if (this.#pending.length > 0 || this.#spanCount >= this.capacity) return false
      const decoded = selectSpan(span)
      if (decoded === undefined) return false
      addSpan(source, span, decoded)
      this.#spanCount++
      this.#lastSpanOffset = span.offset
      return true
    }
  }

  async #flush(topic: string): Promise<void> {
    const { select } = this.selector.of(topic)
    const pending = this.#pending.splice(0)
    const spanCount = this.#spanCount
    this.#spanCount = 0
    if (spanCount > 0) {
      await this.printer.add([])
      this.count += spanCount
      this.#lastOffset = this.#lastSpanOffset
    }
    for await (const chunk of select(pending)) await this.print(chunk)
  }
}
