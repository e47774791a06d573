import { decodeCoordinatorRecord } from '../../../coordinator/runtime/record.ts'
import {
  groupRecords,
  shareStateRecords,
  transactionRecords,
} from '../../../protocol/record-types.ts'
import { toJsonValue } from '../../http/json.ts'
import type { DisplayBytes } from '../../record-io/display/display-bytes.ts'
import type { MessageRow } from '../../record-io/display/message-row.ts'
import type { DecodedParts, RecordData } from '../../record-io/display/record-filter.ts'
import { type Deserializers, deserializeStandard } from './standard-deserializers.ts'

/** A key or value that was read with a standard deserializer or in the format of an internal topic. */
export interface Deserialized {
  /** The name of the deserializer or of the record type. */
  readonly format: string
  /** Undefined if the bytes do not have that format. */
  readonly json?: string
  readonly problem?: string
}

export interface DeserializedBytes extends DisplayBytes {
  readonly deserialized?: Deserialized
}

interface DeserializedParts {
  readonly key?: Deserialized | undefined
  readonly value?: Deserialized | undefined
}

const INTERNAL_TOPICS = new Map([
  ['__consumer_offsets', groupRecords],
  ['__transaction_state', transactionRecords],
  ['__share_group_state', shareStateRecords],
])

/** Reads a record with the selected deserializers or, by default, in the format of its internal topic. */
export function deserialize(
  topic: string,
  record: RecordData,
  selected: Deserializers = {},
): DeserializedParts {
  const internal = deserializeInternal(topic, record)
  const read = (part: 'key' | 'value'): Deserialized | undefined => {
    const [format, bytes] = [selected[part], record[part]]
    if (bytes === null) return undefined
    return format === undefined ? internal[part] : { format, ...deserializeStandard(format, bytes) }
  }
  return { key: read('key'), value: read('value') }
}

function deserializeInternal(topic: string, { key, value }: RecordData): DeserializedParts {
  const types = INTERNAL_TOPICS.get(topic)
  if (types === undefined || key === null || key.length < 2) return {}
  const type = types.get(key.readInt16BE())
  if (type === undefined) return {}
  const read = (part: 'key' | 'value'): Deserialized => {
    const format = type[part].name
    try {
      const record = decodeCoordinatorRecord(types, { key, value: part === 'key' ? null : value })!
      return { format, json: JSON.stringify(toJsonValue(record[part])) }
    } catch (error) {
      // The record is malformed, or has a version that a later Kafka release added.
      return { format, problem: (error as Error).message }
    }
  }
  return { key: read('key'), value: read('value') }
}

/** @param maxLength maximum length of each JSON text */
export function withDeserialized<R extends MessageRow>(
  row: R,
  parts: DeserializedParts,
  maxLength: number,
): R {
  if (row.control !== undefined) return row
  const add = (bytes: DisplayBytes, part: Deserialized | undefined): DeserializedBytes => {
    if (part === undefined) return bytes
    const { json = '' } = part
    const deserialized =
      json.length > maxLength ? { ...part, json: `${json.slice(0, maxLength)}…` } : part
    return { ...bytes, deserialized }
  }
  return { ...row, key: add(row.key, parts.key), value: add(row.value, parts.value) }
}

/** Tests whether {@link filteredParts} also decodes the records that reference no schema. */
export const isDeserialized = (topic: string, selected: Deserializers = {}): boolean =>
  INTERNAL_TOPICS.has(topic) || selected.key !== undefined || selected.value !== undefined

/** Returns the data that a filter tests. As in the table, a deserializer takes precedence over a schema. */
export async function filteredParts(
  topic: string,
  records: readonly RecordData[],
  selected: Deserializers | undefined,
  decodeWithSchemas: (records: readonly RecordData[]) => Promise<readonly DecodedParts[]>,
): Promise<readonly DecodedParts[]> {
  const parts = records.map((record) => deserialize(topic, record, selected))
  const decoded = await decodeWithSchemas(
    records.map(({ key, value, headers }, i) => ({
      key: parts[i]!.key ? null : key,
      value: parts[i]!.value ? null : value,
      headers,
    })),
  )
  return decoded.map((each, i) => ({
    ...each,
    key: parts[i]!.key?.json ?? each.key,
    value: parts[i]!.value?.json ?? each.value,
  }))
}
