/** Converts the JSON that consumer tools print to the seed format. */
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printJson,
} from '../../../util/json.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { SourceRecord } from './record-source.ts'

type Fields = Readonly<Record<string, Json | undefined>>

const RECORD_FIELD = /^(topic|partition|offset|key|value|payload|headers|timestamp)$/i
const HEADER_FIELD = /^(name|key|value)$/i

function inLowerCase(json: JsonObject, known: RegExp): JsonObject {
  const differs = (name: string): boolean => !json.has(name.toLowerCase()) && known.test(name)
  if (![...json.keys()].some(differs)) return json
  return new Map([...json].map(([name, item]) => [differs(name) ? name.toLowerCase() : name, item]))
}

function standardHeader(json: Json): Json {
  if (!isObject(json)) return json
  const header = inLowerCase(json, HEADER_FIELD)
  if (header.has('name')) return header
  return new Map([...header].map(([name, item]) => [name === 'key' ? 'name' : name, item]))
}

/** Converts a header that kaf has printed, with its name and value in Base64. */
function kafHeader(json: Json): Json {
  if (!isObject(json) || !json.has('Key')) return standardHeader(json)
  const name = Buffer.from(String(json.get('Key')), 'base64').toString()
  const base64 = json.get('Value')
  return objectOf({ name, value: base64 === null ? null : objectOf({ base64 }) })
}

/** Converts the names of a record's fields to lower case, and a header's `key` to `name`. */
export function withStandardNames(json: Json): Json {
  if (!isObject(json)) return json
  const record = inLowerCase(json, RECORD_FIELD)
  const headers = record.get('headers')
  if (!isArray(headers)) return record
  return new Map(record).set(
    'headers',
    headers.map(record.has('payload') ? kafHeader : standardHeader),
  )
}

/**
 * Converts a record from `samsa records --json`, `kcat -J`, `rpk topic consume`, kafkactl, kaf or Confluent's
 * UI. Returns any other value unchanged.
 *
 * @throws TypeError if the tool did not print the stored bytes
 */
export function fromPrinted(at: string, json: Json): Json {
  if (!isObject(json) || !json.has('offset')) return json
  if (json.has('timestampMs')) return fromSamsa(json)
  const record = fromOtherTool(at, json)
  if (!hasReplacementCharacter(record)) return record
  throw new TypeError(
    `${at} contains U+FFFD, which tools print in place of binary data. Copy the topic with samsa export`,
  )
}

function fromOtherTool(at: string, record: JsonObject): Json {
  if (record.has('payload')) return fromKcat(at, record)
  if (isFromConfluent(record)) return fromConfluent(record)
  return objectOf({ ...Object.fromEntries(record), offset: undefined })
}

const isFromConfluent = (record: JsonObject): boolean =>
  record.has('timestampType') && !record.has('timestampMs')

/** Recognizes the rows of an export, and those that a consumer tool has printed. */
export function originOf(json: Json): SourceRecord['origin'] {
  if (!isObject(json)) return undefined
  if (json.has('partitionCount') || json.has('schemas')) return 'proven dump'
  if (!json.has('offset')) return hasFormOfExport(json) ? 'possible dump' : undefined
  const isDecoded = json.has('decodedKey') || json.has('decodedValue')
  if (json.has('timestampMs') && isDecoded) return 'proven dump'
  if (json.has('timestampMs') || json.has('tstype')) return 'dump'
  // The other tools can print decoded data.
  return isFromConfluent(json) ? undefined : 'possible dump'
}

/** An export starts each line with the partition, and writes no key or value as a number. */
const hasFormOfExport = (record: JsonObject): boolean =>
  record.get('timestamp') instanceof JsonNumber &&
  record.keys().next().value === 'partition' &&
  !(record.get('key') instanceof JsonNumber || record.get('value') instanceof JsonNumber)

/** Returns a warning if a printed record references a schema, which the file then lacks. */
export function printedWarning(json: Json, record: SourceRecord['record']): string | undefined {
  if (!isObject(json)) return undefined
  if (isFromConfluent(json)) {
    return "An export from Confluent's UI has decoded keys and values, without their schemas. To copy the stored bytes, use samsa export"
  }
  const hasKeyId = json.has('decodedKey') && encodedData(record, 'key') !== undefined
  const hasValueId = json.has('decodedValue') && encodedData(record, 'value') !== undefined
  if (!hasKeyId && !hasValueId) return undefined
  return 'The output of samsa records includes no schemas, so any schema ids are unchanged. To copy records to another registry, use samsa export'
}

const objectOf = (fields: Fields): JsonObject =>
  new Map(Object.entries(fields).filter((each): each is [string, Json] => each[1] !== undefined))

function mapHeaders(record: JsonObject, convert: (header: JsonObject) => Fields): Json | undefined {
  const headers = record.get('headers')
  if (!isArray(headers)) return headers
  return headers.map((each) => (isObject(each) ? objectOf(convert(each)) : each))
}

function fromSamsa(record: JsonObject): Json {
  const exact = (from: JsonObject, name: string): Json | undefined =>
    from.has(`${name}Base64`) ? objectOf({ base64: from.get(`${name}Base64`) }) : from.get(name)
  return objectOf({
    topic: record.get('topic'),
    partition: record.get('partition'),
    key: exact(record, 'key'),
    value: exact(record, 'value'),
    headers: mapHeaders(record, (each) => ({
      name: each.get('name'),
      value: exact(each, 'value'),
    })),
    timestamp: record.get('timestampMs'),
  })
}

/** kcat prints headers as one list of alternating names and values, and kaf as objects. */
function fromKcat(at: string, record: JsonObject): Json {
  const { offset, tstype, broker, ts, payload, headers, ...rest }: Fields =
    Object.fromEntries(record)
  if (Object.keys(rest).some((name) => /_(schema_id|error)$/.test(name))) {
    throw new TypeError(
      `${at} was decoded by kcat and lacks the stored bytes. Copy the topic with samsa export`,
    )
  }
  const pairs =
    isArray(headers) && !headers.some(isObject)
      ? headers.flatMap((name, i) =>
          i % 2 === 0 ? [objectOf({ name, value: headers[i + 1] })] : [],
        )
      : headers
  return objectOf({ timestamp: ts, ...rest, value: payload, headers: pairs })
}

function fromConfluent(record: JsonObject): Json {
  const { offset, timestampType, __confluent_index, key, value, ...rest }: Fields =
    Object.fromEntries(record)
  // In a seed, an object such as `{ "base64": "" }` would stand for bytes.
  const asText = (json: Json = null): Json => (isObject(json) ? printJson(json) : json)
  const headers = mapHeaders(record, (header) => {
    const { stringValue, ...others } = Object.fromEntries(header)
    return { value: stringValue, ...others }
  })
  // Unless this is empty, the record may be incomplete, and is rejected for the unknown field.
  const exceededFields = rest.exceededFields || undefined
  return objectOf({ ...rest, exceededFields, key: asText(key), value: asText(value), headers })
}

function hasReplacementCharacter(json: Json): boolean {
  if (typeof json === 'string') return json.includes('\ufffd')
  return (isArray(json) || isObject(json)) && [...json.values()].some(hasReplacementCharacter)
}
