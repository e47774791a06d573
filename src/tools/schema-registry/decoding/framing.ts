import type { LogRecord } from '../../../protocol/records/index.ts'
import type { RecordSpan } from '../../../protocol/records/record.ts'
import { VarintReader } from '../../../protocol/records/varint.ts'

/** A key or value written by a schema registry serializer. */
export interface EncodedData {
  /** The schema id or GUID. */
  readonly schema: number | string
  /** The payload. For Protobuf, it starts with the {@link messagePath}. */
  readonly data: Buffer
  /** Set if a header names the schema. A prefix, in contrast, can be a coincidence. */
  readonly isInHeader?: true
}

/** Record headers that carry the schema id if the key or value has no prefix. */
export const HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const
export const SCHEMA_HEADER_SUFFIX = '_schema_id'
/** The placeholder for the id of a schema that is not registered yet. */
export const UNREGISTERED_ID = 2 ** 31 - 1
const ID_MAGIC = 0
const GUID_MAGIC = 1
export const ID_END = 5
export const LONG_BYTES = 8
const GUID_END = 17

/** @returns undefined if the data references no schema */
export function encodedData(
  record: Pick<LogRecord, 'key' | 'value' | 'headers'>,
  part: 'key' | 'value',
): EncodedData | undefined {
  const data = part === 'key' ? record.key : record.value
  if (data === null || (record.headers.length === 0 && data[0] !== ID_MAGIC)) return undefined
  const header = record.headers.findLast(({ key }) => key === HEADERS[part])?.value
  if (header) {
    const named = schemaIn(header)
    return (
      named && { schema: named.schema, data: Buffer.concat([named.rest, data]), isInHeader: true }
    )
  }
  const named = data[0] === ID_MAGIC ? schemaIn(data) : undefined
  return named && { schema: named.schema, data: named.rest }
}

/** Reads the schema id in the prefix of a key or value, without allocating. */
export function prefixedId(bytes: Buffer, start: number, size: number): number | undefined {
  return size >= ID_END && bytes[start] === ID_MAGIC ? bytes.readInt32BE(start + 1) : undefined
}

/** @param start the position of a key or value, or -1 if it has no bytes */
export const mayStartWithSchemaId = (bytes: Buffer, start: number): boolean =>
  start >= 0 && bytes[start] === ID_MAGIC

/** Tests whether a key or value has a prefix that {@link encodedData} accepts. */
export const hasSchemaId = (bytes: Buffer, start: number, size: number): boolean =>
  (prefixedId(bytes, start, size) ?? 0) > 0

/** Returns a test of whether a header of an undecoded record may name a schema. It searches each batch once. */
export function schemaHeaderTest(): (span: RecordSpan) => boolean {
  let searched: Buffer | undefined
  let hasSchemaHeader = false
  return ({ bytes, hasHeaders }) => {
    if (!hasHeaders) return false
    if (bytes !== searched) hasSchemaHeader = bytes.includes(SCHEMA_HEADER_SUFFIX)
    searched = bytes
    return hasSchemaHeader
  }
}

/** Returns a test for undecoded records. If it is true, {@link encodedData} finds no schema in either part. */
export function plainSpanTest(): (span: RecordSpan) => boolean {
  const mayHaveSchemaHeader = schemaHeaderTest()
  return (span) =>
    !hasSchemaId(span.bytes, span.keyStart, span.keyLength) &&
    !hasSchemaId(span.bytes, span.valueStart, span.valueLength) &&
    !mayHaveSchemaHeader(span)
}

/** Tests whether a record has a value that references no schema. */
export const isPlainValue = (record: Pick<LogRecord, 'key' | 'value' | 'headers'>): boolean =>
  record.value !== null && encodedData(record, 'value') === undefined

/** Tests whether the data may be a big-endian 64-bit integer. Those from 2^24 up start like a schema id. */
export const hasSizeOfLong = ({ data, isInHeader }: EncodedData): boolean =>
  !isInHeader && ID_END + data.length === LONG_BYTES

/** Prefixes data with the magic byte and the schema id, as serializers do. */
export function framed(id: number, data: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(ID_END + data.length)
  bytes[0] = ID_MAGIC
  bytes.writeInt32BE(id, 1)
  bytes.set(data, ID_END)
  return bytes
}

/** Replaces the schema id of {@link framed} data in place. */
export function setSchemaId(data: Buffer, id: number): void {
  data.writeInt32BE(id, 1)
}

/**
 * Returns a copy of a record that references other schemas.
 *
 * @param replacements the new schemas by the old id or GUID
 * @param hasId whether a key or value that starts like a schema id has one
 */
export function withSchemaIds<R extends Pick<LogRecord, 'key' | 'value' | 'headers'>>(
  record: R,
  replacements: ReadonlyMap<number | string, { readonly id: number; readonly guid: string }>,
  hasId: (part: 'key' | 'value') => boolean,
): R {
  const replaced = (bytes: Buffer | null): Buffer | null => {
    const named = bytes && schemaIn(bytes)
    const schema = named && replacements.get(named.schema)
    if (!named || !schema) return bytes
    if (typeof named.schema === 'number') return framed(schema.id, named.rest)
    const guid = Buffer.from(schema.guid.replaceAll('-', ''), 'hex')
    return Buffer.concat([Buffer.of(GUID_MAGIC), guid, named.rest])
  }
  const part = (name: 'key' | 'value'): Buffer | null => {
    const hasHeader = record.headers.some(({ key, value }) => key === HEADERS[name] && value)
    const isOtherData = record[name]?.[0] === ID_MAGIC && !hasId(name)
    return hasHeader || isOtherData ? record[name] : replaced(record[name])
  }
  const headers = record.headers.map(({ key, value }) => {
    return { key, value: key === HEADERS.key || key === HEADERS.value ? replaced(value) : value }
  })
  return { ...record, key: part('key'), value: part('value'), headers }
}

function schemaIn(bytes: Buffer) {
  if (bytes[0] === ID_MAGIC && bytes.length >= ID_END) {
    const schema = bytes.readInt32BE(1)
    return schema > 0 ? { schema, rest: bytes.subarray(ID_END) } : undefined
  }
  if (bytes[0] !== GUID_MAGIC || bytes.length < GUID_END) return undefined
  const hex = bytes.toString('hex', 1, GUID_END)
  const guid = hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  return { schema: guid, rest: bytes.subarray(GUID_END) }
}

/**
 * Reads the message indexes that start Protobuf data and select a message in the schema.
 *
 * @returns the indexes and their end offset
 * @throws Error if they are malformed
 */
export function messagePath(bytes: Buffer): readonly [path: readonly number[], end: number] {
  const reader = new VarintReader(bytes)
  reader.reset(bytes, 0, bytes.length)
  const count = reader.varint()
  // A single zero abbreviates the first message, which is by far the most common.
  if (count === 0) return [[0], reader.position]
  if (count < 0 || count > bytes.length) throw new TypeError('invalid Protobuf message indexes')
  return [Array.from({ length: count }, () => reader.varint()), reader.position]
}
