import {
  type AnyMessage,
  codecOf,
  DecodeError,
  Reader,
  Writer,
} from '../../protocol/codec/index.ts'
import type { CoordinatorRecordType } from '../../protocol/record-types.ts'

/**
 * A record in a coordinator's log. The serialized key starts with the two-byte record type, and the
 * value with its version. A null value is a tombstone.
 */
export interface CoordinatorRecord {
  /** The id of the key's schema, as in Kafka's `CoordinatorRecordType`. */
  readonly type: number
  readonly key: unknown
  readonly version: number
  readonly value: unknown
}

/** The record schemas of one coordinator, by type. */
export type CoordinatorRecordTypes = ReadonlyMap<number, CoordinatorRecordType>

/** A serialized key and value. */
export interface RecordBytes {
  readonly key: Buffer
  readonly value: Buffer | null
}

/** Keys have a single version. Their prefix is the record type instead. */
const KEY_VERSION = 0

/** Serializes records like Kafka's `CoordinatorRecordSerde`. */
export function encodeCoordinatorRecords(
  types: CoordinatorRecordTypes,
  records: readonly CoordinatorRecord[],
): RecordBytes[] {
  return records.map(({ type, key, version, value }) => {
    const schemas = types.get(type)
    if (schemas === undefined) throw new RangeError(`unknown coordinator record type ${type}`)
    return {
      key: encode(schemas.key, type, KEY_VERSION, key),
      value: value === null ? null : encode(schemas.value, version, version, value),
    }
  })
}

/**
 * Deserializes a record. Its bytes fields do not alias the input. Returns undefined for an unknown
 * type, which a newer version wrote and this one can skip.
 *
 * @throws DecodeError or RangeError if the bytes are malformed or have a newer version
 */
export function decodeCoordinatorRecord(
  types: CoordinatorRecordTypes,
  { key, value }: RecordBytes,
): CoordinatorRecord | undefined {
  const reader = new Reader(key)
  const type = reader.int16('record type')
  const schemas = types.get(type)
  if (schemas === undefined) return undefined
  const decodedKey: unknown = codecOf(schemas.key, KEY_VERSION).read(reader)
  if (value === null) return { type, key: decodedKey, version: 0, value: null }
  const valueReader = new Reader(Buffer.from(value))
  const version = valueReader.int16('record version')
  const decoded: unknown = codecOf(schemas.value, version).read(valueReader)
  if (valueReader.remaining > 0) {
    throw new DecodeError(
      `${valueReader.remaining} trailing bytes after ${schemas.value.name}`,
      valueReader.position,
    )
  }
  return { type, key: decodedKey, version, value: decoded }
}

function encode(schema: AnyMessage, prefix: number, version: number, message: unknown): Buffer {
  const writer = new Writer()
  writer.int16(prefix, 'version')
  codecOf(schema, version).write(writer, message)
  return writer.toBuffer()
}
