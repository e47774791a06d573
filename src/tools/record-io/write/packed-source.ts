// Converts between the two forms of an input: record objects, and packed records.

import { groupByTopic } from '../../../protocol/topic-partition.ts'
import { EventBlock, eventAt } from '../read/event-block.ts'
import { chunksOf, type RecordSource, type SourceChunk } from '../read/record-source.ts'
import { PackedRecords, type PackedSource, type TopicRows } from './packed-records.ts'

/** The number of records that become objects together. */
const CHUNK_ROWS = 1000
/** A place consists of numbers, and of names from a command line or a seed. */
const PLACE_END = '\0'

/** The places of consecutive rows. Separate strings would take several times their size. */
interface Places {
  readonly firstRow: number
  /** The joined places, or the lines of events. */
  readonly names: string | Float64Array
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
    if (typeof found.names !== 'string') return eventAt(found.names[row - found.firstRow]!)
    if (found !== current) texts = found.names.split(PLACE_END)
    current = found
    return texts[row - found.firstRow]
  }
  return { topic, records, rows: records.rows() }
}

/** Packs the chunks of an input. A row's position is its index among the records of its topic. */
export class RecordPacker {
  readonly #counts = new Map<string, number>()
  #records = new PackedRecords()
  /** The records that were yielded last. */
  #spare = new PackedRecords()
  #open: PlacedRecords | undefined

  /** The number of records that have not been yielded. */
  get count(): number {
    return this.#records.count
  }

  /** Yields the records that are complete, because they are many, or because another topic follows. They are valid until others have been yielded. */
  *add(chunk: SourceChunk): Generator<PlacedRecords> {
    if (chunk instanceof EventBlock) {
      if (chunk.records.count === 0) return
      const names = chunk.places?.join(PLACE_END) ?? linesOf(chunk)
      const position = yield* this.#start(chunk.topic, chunk.records.count, names)
      this.#records.addAll(chunk.records, position)
      if (this.#records.isFull) yield* this.flush()
      return
    }
    for (const [topic, own] of groupByTopic(chunk)) {
      const names = own.map(({ at }) => at).join(PLACE_END)
      let position = yield* this.#start(topic, own.length, names)
      for (const { record } of own) this.#records.add(record, position++)
      if (this.#records.isFull) yield* this.flush()
    }
  }

  /** Prepares for a number of records, and yields those of another topic. @returns the position of the first */
  *#start(topic: string, count: number, names: Places['names']): Generator<PlacedRecords, number> {
    if (this.#open?.topic !== topic) yield* this.flush()
    this.#open ??= { topic, records: this.#records, places: [] }
    this.#open.places.push({ firstRow: this.count, names })
    const position = this.#counts.get(topic) ?? 0
    this.#counts.set(topic, position + count)
    return position
  }

  *flush(): Generator<PlacedRecords> {
    const open = this.#open
    if (open === undefined) return
    this.#open = undefined
    yield open
    this.#records = this.#spare
    this.#spare = open.records
    this.#records.truncate(0)
  }
}

function linesOf({ records }: EventBlock): Float64Array {
  const lines = new Float64Array(records.count)
  for (let row = 0; row < records.count; row++) lines[row] = records.positionOf(row)
  return lines
}

/** @param dueCount the number of records that no longer wait for the next chunk (default: as many as fit) */
export function packed(source: RecordSource, dueCount = Number.POSITIVE_INFINITY): PackedSource {
  return async function* () {
    const packer = new RecordPacker()
    for await (const chunk of chunksOf(source)) {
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
