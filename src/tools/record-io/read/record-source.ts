import type { ExportedSchema } from '../schemas/exported-schemas.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { EventBlock } from './event-block.ts'

/** A record with its place in the input. */
export interface SourceRecord {
  /** The record's name in errors: `line 3: the record`. */
  readonly at: string
  readonly topic: string
  readonly record: PreparedRecord
  readonly schemas?: readonly ExportedSchema[] | undefined
  /** The Avro schema to register as `TOPIC-value`. The value starts with a placeholder for its id. */
  readonly avroSchema?: string
  /** Whether the input specifies the value as bytes. */
  readonly isBase64?: boolean
  /**
   * `dump` if the row has a topic's stored bytes, and `possible dump` if only its form suggests that. A `proven dump`
   * starts an export, or has been decoded with a schema.
   */
  readonly origin?: 'proven dump' | 'dump' | 'possible dump' | undefined
  /** Returns the cells of a CSV event, by column. */
  readonly cells?: () => ReadonlyMap<string, string>
  /** The timestamp that a replay gives the record, in epoch milliseconds. */
  readonly replayedMs?: number
  /** The partition count of the exported topic. */
  readonly partitionCount?: number | undefined
  /** Warnings about the input as a whole. */
  readonly warnings?: readonly string[] | undefined
}

/** Consecutive records of an input. */
export type SourceChunk = readonly SourceRecord[] | EventBlock

type Chunks<Chunk> = AsyncIterable<Chunk> | Iterable<Chunk>

export interface RecordSource {
  /** Reads an input from its start, in chunks. @throws TypeError for an invalid record */
  (): Chunks<readonly SourceRecord[]>
  /** Reads the same input, and leaves events in their blocks. */
  readonly chunks?: () => Chunks<SourceChunk>
}

/** Reads a source for a caller that accepts blocks, which is several times as fast. */
export const chunksOf = (source: RecordSource): Chunks<SourceChunk> => (source.chunks ?? source)()

/** Returns a source that creates the objects of a block's events only for a caller that needs them. */
export function sourceOf(chunks: () => Chunks<SourceChunk>): RecordSource {
  async function* source(): AsyncGenerator<readonly SourceRecord[]> {
    for await (const chunk of chunks()) yield chunk instanceof EventBlock ? eventsOf(chunk) : chunk
  }
  return Object.assign(source, { chunks })
}

function eventsOf({ topic, records, cellsOf, warnings }: EventBlock): SourceRecord[] {
  return records.rows().map((row) => {
    const at = records.placeOf(row)!
    const record = records.recordAt(row)
    const event = cellsOf ? { at, topic, record, cells: () => cellsOf(row) } : { at, topic, record }
    return row === 0 && warnings.length > 0 ? { ...event, warnings } : event
  })
}

/** Converts the records of a source. */
export type SourceStage = (source: RecordSource) => RecordSource

/** Returns the target topic, given the one that a record names. */
export type TopicOf = (named: string | undefined) => string

/** A row that is not a valid record, but may be an event. */
export class MaybeEventsError extends TypeError {}

/** Removes the partitions that the input specifies, so that the keys select them. */
export function partitionedByKey(source: RecordSource): RecordSource {
  return sourceOf(async function* () {
    for await (const chunk of chunksOf(source)) {
      yield chunk instanceof EventBlock
        ? chunk
        : chunk.map((each) => ({ ...each, record: { ...each.record, partition: undefined } }))
    }
  })
}
