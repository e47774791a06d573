// Converts between the two forms of an input: record objects, and packed records.

import { groupByTopic } from '../../../protocol/topic-partition.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { PackedRecords, type PackedSource, type TopicRows } from './packed-records.ts'

/** The number of records that become objects together. */
const CHUNK_ROWS = 1000
/** A place consists of numbers, and of names from a command line or a seed. */
const PLACE_END = '\0'

/** The places of consecutive rows as one string. Separate ones would take several times their size. */
interface Places {
  readonly firstRow: number
  readonly text: string
}

/** Packed records with their places. */
export interface PlacedRecords {
  readonly topic: string
  readonly records: PackedRecords
  readonly places: Places[]
}

export function topicRowsOf({ topic, records, places }: PlacedRecords): TopicRows {
  let current: Places | undefined
  let texts: string[] = []
  records.placeOf = (row) => {
    const found = places.findLast(({ firstRow }) => firstRow <= row)!
    if (found !== current) texts = found.text.split(PLACE_END)
    current = found
    return texts[row - found.firstRow]
  }
  return { topic, records, rows: records.rows() }
}

/** Packs the chunks of an input. A row's position is its index among the records of its topic. */
export class RecordPacker {
  readonly #counts = new Map<string, number>()
  readonly #records = new PackedRecords()
  #open: PlacedRecords | undefined

  /** The number of records that have not been yielded. */
  get count(): number {
    return this.#records.count
  }

  /** Yields the records that are complete, because they are many, or because another topic follows. They are valid until the next step. */
  *add(chunk: readonly SourceRecord[]): Generator<PlacedRecords> {
    for (const [topic, own] of groupByTopic(chunk)) {
      if (this.#open?.topic !== topic) yield* this.flush()
      this.#open ??= { topic, records: this.#records, places: [] }
      const { records, places } = this.#open
      const text = own.map(({ at }) => at).join(PLACE_END)
      places.push({ firstRow: records.count, text })
      let position = this.#counts.get(topic) ?? 0
      for (const { record } of own) records.add(record, position++)
      this.#counts.set(topic, position)
      if (records.isFull) yield* this.flush()
    }
  }

  *flush(): Generator<PlacedRecords> {
    const open = this.#open
    this.#open = undefined
    if (open !== undefined) yield open
    this.#records.truncate(0)
  }
}

/** @param dueCount the number of records that no longer wait for the next chunk (default: as many as fit) */
export function packed(source: RecordSource, dueCount = Number.POSITIVE_INFINITY): PackedSource {
  return async function* () {
    const packer = new RecordPacker()
    for await (const chunk of source()) {
      for (const each of packer.add(chunk)) yield topicRowsOf(each)
      if (packer.count >= dueCount) for (const each of packer.flush()) yield topicRowsOf(each)
    }
    for (const each of packer.flush()) yield topicRowsOf(each)
  }
}

export function unpacked(source: PackedSource): RecordSource {
  return async function* () {
    for await (const { topic, records, rows } of source()) {
      for (let start = 0; start < rows.length; start += CHUNK_ROWS) {
        yield rows.slice(start, start + CHUNK_ROWS).map((row) => {
          return { at: records.placeOf(row)!, topic, record: records.recordAt(row) }
        })
      }
    }
  }
}
