import { contentBytes } from '../../../protocol/records/record.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import type { Origin } from './dead-letter-headers.ts'
import { readOriginals } from './original-records.ts'
import { PackedRecords, type RecordContent } from './packed-records.ts'
import { countTopic, topicCounts } from './resend-rules.ts'
import { addResent, requireWithinLimits, SelectedRecords } from './resend-selection.ts'

interface BareLetter {
  /** The letter's name in errors. */
  readonly at: string
  readonly origin: Origin
}

/** The dead letters of share groups that have only headers. Their originals are held in memory. */
export class BareLetters {
  readonly #letters: BareLetter[] = []
  /** By the place of their letter. */
  readonly #originals = new Map<string, RecordContent>()
  #bytes = 0
  private readonly sourceTopic: string

  constructor(sourceTopic: string) {
    this.sourceTopic = sourceTopic
  }

  /** Notes a record if it is such a letter. @throws TypeError if there are too many */
  add({ records }: SelectedRecords, row: number, origin: Origin): void {
    if (origin.shareOffset === undefined) return
    const { key, value } = records.recordAt(row)
    if ((key ?? value) !== null) return
    this.#letters.push({ at: records.placeOf(row)!, origin })
    requireWithinLimits(this.#letters.length, 0)
  }

  /**
   * @param to the target topic, unless that is each record's original one
   * @returns warnings
   */
  async readOriginals(brokers: Brokers, to: string | undefined): Promise<string[]> {
    const restored = new Map<string, number>()
    const byPartition = Map.groupBy(
      this.#letters,
      ({ origin }) => `${origin.topic}-${origin.partition}`,
    )
    for (const letters of byPartition.values()) {
      const { topic, partition = -1 } = letters[0]!.origin
      const missing = new Map(Map.groupBy(letters, ({ origin }) => origin.shareOffset!))
      await readOriginals(brokers, { topic, partition }, new Set(missing.keys()), (original) => {
        for (const { at } of missing.get(original.offset)!) {
          countTopic(restored, topic)
          this.#retain(at, original)
        }
        missing.delete(original.offset)
      })
      const last = [...missing.values()].flat().at(-1)
      // Another topic, such as an archive, can use a dead letter without its content.
      if (last === undefined || (to ?? topic) !== topic) continue
      throw new TypeError(
        `${last.at} has only headers, and its original, offset ${last.origin.shareOffset} of ${topic}-${partition}, no longer exists: select the later records. To include a copy in future dead letters, set the group config errors.deadletterqueue.copy.record.enable=true`,
      )
    }
    const warnings = topicCounts(restored).map(
      ({ topic, count }) =>
        `For ${count} of the records, the dead letter has only headers, so the content is read from the original offset of ${topic}. If that topic was recreated, this is a different record`,
    )
    const lostCount = this.#letters.length - this.#originals.size
    if (lostCount > 0) {
      warnings.push(
        `For ${lostCount} of the records, the dead letter has only headers and its original no longer exists, so the key and the value are null`,
      )
    }
    return warnings
  }

  /** Copies a record, so that it does not retain its whole fetch response. */
  #retain(at: string, original: RecordContent): void {
    this.#bytes += contentBytes(original)
    requireWithinLimits(0, this.#bytes)
    this.#originals.set(
      at,
      PackedRecords.of([{ ...original, partition: undefined, timestamp: undefined }]).recordAt(0),
    )
  }

  /** Returns the same rows, in which the letters have the content of their originals. */
  restored(selected: SelectedRecords): SelectedRecords {
    if (this.#originals.size === 0) return selected
    const { records } = selected
    const result = new PackedRecords()
    for (let row = 0; row < records.count; row++) {
      const record = records.recordAt(row)
      const original = this.#originals.get(records.placeOf(row)!)
      const content = original
        ? { ...original, headers: [...original.headers, ...record.headers] }
        : record
      addResent(result, records.sourceOf(row)!, records.positionOf(row), content)
    }
    return new SelectedRecords(this.sourceTopic, result)
  }
}
