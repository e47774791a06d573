import {
  type AnyMessage,
  codecOf,
  DecodeError,
  type Infer,
  type Input,
  includes,
  Reader,
  Writer,
} from '../protocol/codec/index.ts'
import * as schemas from '../protocol/schema/metadata-records.ts'

/** The module exports only record schemas. */
type Schemas = typeof schemas
/** Kafka's name for a metadata record type, such as `TopicRecord`. */
export type RecordType = keyof Schemas & string
/** The fields of a record of type `T`. */
export type RecordData<T extends RecordType> = Infer<Schemas[T]>

/** A decoded record. */
export type MetadataRecord = {
  [T in RecordType]: { readonly type: T; readonly data: RecordData<T> }
}[RecordType]

/** A record to write. Fields with a default can be omitted. */
export type NewRecord = {
  [T in RecordType]: {
    readonly type: T
    readonly version: number
    readonly data: Input<Schemas[T]>
  }
}[RecordType]

/**
 * The only frame version. A frame starts with three unsigned varints: frame version, record type and record
 * version.
 */
const FRAME_VERSION = 1

/** The metadata log contains something that this version of samsa does not support. */
export class UnsupportedMetadataError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'UnsupportedMetadataError'
  }
}

export const schemasByType: Readonly<Record<RecordType, AnyMessage>> = schemas

const typesByKey: ReadonlyMap<number, RecordType> = new Map(
  Object.entries(schemasByType).map(([type, schema]) => [schema.key, type as RecordType]),
)

/** Encodes the value of a log record, framed like Kafka's `MetadataRecordSerde`. */
export function encodeRecord(record: NewRecord): Buffer {
  const schema = schemasByType[record.type]
  const writer = new Writer()
  writer.uvarint(FRAME_VERSION)
  writer.uvarint(schema.key)
  writer.uvarint(record.version)
  codecOf(schema, record.version).write(writer, record.data)
  return writer.toBuffer()
}

/**
 * @throws UnsupportedMetadataError for an unknown frame version, record type or record version
 * @throws DecodeError if the record is malformed
 */
export function decodeRecord(value: Buffer): MetadataRecord {
  const reader = new Reader(value, 0)
  const frame = reader.uvarint('frame version')
  if (frame !== FRAME_VERSION) {
    throw new UnsupportedMetadataError(
      `The metadata log has a record with frame version ${frame}; only version ${FRAME_VERSION} is supported.`,
    )
  }
  const key = reader.uvarint('record type')
  const version = reader.uvarint('record version')
  const type = typesByKey.get(key)
  if (type === undefined) {
    throw new UnsupportedMetadataError(
      `The metadata log has a record of the unknown type ${key}; it was written by a newer version.`,
    )
  }
  const schema = schemasByType[type]
  if (!includes(schema.versions, version)) {
    throw new UnsupportedMetadataError(
      `The metadata log has a ${type} of the unknown version ${version}; it was written by a newer version.`,
    )
  }
  const data = codecOf(schema, version).read(reader)
  if (reader.position !== value.length) {
    throw new DecodeError(
      `${value.length - reader.position} bytes after a ${type}`,
      reader.position,
    )
  }
  return { type, data } as MetadataRecord
}
