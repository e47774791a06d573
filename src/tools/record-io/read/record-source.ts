import type { ExportedSchema } from '../schemas/exported-schemas.ts'
import type { PreparedRecord } from '../write/packed-records.ts'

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
  /** Returns the cells of a CSV event, by column. */
  readonly cells?: () => ReadonlyMap<string, string>
  /** The timestamp that a replay gives the record, in epoch milliseconds. */
  readonly replayedMs?: number
  /** The partition count of the exported topic. */
  readonly partitionCount?: number | undefined
  /** Warnings about the input as a whole. */
  readonly warnings?: readonly string[] | undefined
}

/** Reads an input from its start, in chunks. @throws TypeError for an invalid record */
export type RecordSource = () =>
  | AsyncIterable<readonly SourceRecord[]>
  | Iterable<readonly SourceRecord[]>

/** Converts the records of a source. */
export type SourceStage = (source: RecordSource) => RecordSource

/** Returns the target topic, given the one that a record names. */
export type TopicOf = (named: string | undefined) => string

/** A row that is not a valid record, but may be an event. */
export class MaybeEventsError extends TypeError {}

/** Removes the partitions that the input specifies, so that the keys select them. */
export function partitionedByKey(source: RecordSource): RecordSource {
  return async function* () {
    for await (const chunk of source()) {
      yield chunk.map((each) => ({ ...each, record: { ...each.record, partition: undefined } }))
    }
  }
}
