// Converts the lines of `samsa produce` to records, with the keys, headers and schemas of its options.

import { isUtf8 } from 'node:buffer'
import type { RecordHeader } from '../../../../protocol/records/record.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import type { Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import { InvalidValueError } from '../../../record-io/schemas/schema-serializer.ts'
import { defaultSchemaText } from '../../../record-io/schemas/topic-schemas.ts'
import { PackedRecords } from '../../../record-io/write/packed-records.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { parseKeyValue, UsageError } from '../../parsing/usage.ts'
import { LineSplitter, type SharedParts } from './line-splitter.ts'
import type { ConvertLines } from './line-windows.ts'
import type { ProduceCall } from './options.ts'
import { namesSchema, PLAIN_ADVICE, subjectSerializer } from './subject-serializer.ts'

/** Null remains null. @throws InvalidValueError */
type Serialize = (inputs: readonly (Buffer | null)[]) => Promise<readonly (Buffer | null)[]>

const unchanged: Serialize = async (inputs) => inputs

/** Returns a function that throws InvalidValueError with the number of an invalid line. @throws UsageError */
export async function lineConverter(
  call: ProduceCall,
  openStore: () => Promise<SchemaStore>,
): Promise<ConvertLines> {
  const splitter = new LineSplitter(call)
  const headers = headersOf(call)
  const store = await openStore()
  const hasKeys = splitter.hasKeys || call.isGiven('key')
  const serializeKeys = hasKeys ? await serializerOf(call, store, 'key') : unchanged
  const shared = sharedParts(headers, await keyOf(call, serializeKeys))
  const serializeValues = await serializerOf(call, store, 'value')
  if (serializeValues === unchanged && (serializeKeys === unchanged || !splitter.hasKeys))
    return (block, records) => splitter.split(block, shared, records)
  return async (block, records) => {
    const texts = new PackedRecords()
    splitter.split(block, shared, texts)
    const rows = texts.rows().map((row) => texts.recordAt(row))
    try {
      const textKeys = rows.map(({ key }) => key)
      const keys = splitter.hasKeys ? await serializeKeys(textKeys) : textKeys
      const values = await serializeValues(rows.map(({ value }) => value))
      for (const [row, record] of rows.entries()) {
        records.add(
          { ...record, key: keys[row] ?? null, value: values[row] ?? null },
          texts.positionOf(row),
        )
      }
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      throw new InvalidValueError(texts.positionOf(error.index), error.message)
    }
  }
}

/** Encodes a record without a value, and takes it apart. A null key or value and a count of 0 take one byte each. */
function sharedParts(headers: readonly RecordHeader[], key: Buffer | null): SharedParts {
  const empty = { key: null, value: null, headers: [], partition: undefined, timestamp: undefined }
  return {
    key: PackedRecords.of([{ ...empty, key }]).data.bytes.subarray(0, -2),
    headers: PackedRecords.of([{ ...empty, headers }]).data.bytes.subarray(2),
  }
}

/** rpk and kafkactl write NAME:TEXT. An equals sign takes precedence, because a name can contain a colon. */
function parseHeader(text: string, { notify }: ProduceCall): readonly [string, string] {
  const [name, value] = parseKeyValue(
    '--header',
    text.includes('=') ? text : text.replace(':', '='),
  )
  if (name.includes(':')) {
    notify(
      `warning: the header's name is ${name}; to end the name at the colon, write ${shellOption('--header', text.replace(':', '='))}`,
    )
  }
  return [name, value]
}

function headersOf(call: ProduceCall): RecordHeader[] {
  const pairs = call.values('header').map((text) => parseHeader(text, call))
  if (new Map(pairs).size < pairs.length) {
    throw new UsageError('--header: duplicate header names are not supported')
  }
  return pairs.map(([key, value]) => ({ key, value: Buffer.from(value) }))
}

async function keyOf(call: ProduceCall, serialize: Serialize): Promise<Buffer | null> {
  const key = call.value('key')
  if (key === undefined) return null
  const [bytes] = await serialize([Buffer.from(key)]).catch((error: Error) => {
    throw new Error(`--key: ${error.message}`, { cause: error })
  })
  return bytes!
}

async function serializerOf(call: ProduceCall, store: SchemaStore, part: Part): Promise<Serialize> {
  const isDefault = !namesSchema(call, part)
  // A tombstone has no value, and raw lines are bytes.
  const isOneTombstone = part === 'value' && call.has('tombstone') && call.isGiven('key')
  if (isDefault && (call.has('raw') || isOneTombstone)) return unchanged
  const serializer = await subjectSerializer(call, store, part)
  if (serializer === undefined) return unchanged
  const advice = isDefault
    ? `. ${defaultSchemaText([serializer.schema.subject])}. ${PLAIN_ADVICE}`
    : ''
  const serialize = (texts: readonly string[]): Promise<Buffer[]> =>
    serializer.serialize(texts, (_, warning) => call.notify(`warning: ${warning}`))
  return async (inputs) => {
    const invalid = inputs.findIndex((each) => each !== null && !isUtf8(each))
    if (invalid >= 0) throw new InvalidValueError(invalid, 'the text is not valid UTF-8')
    const indexes = inputs.flatMap((each, index) => (each === null ? [] : index))
    if (indexes.length === 0) return inputs
    const texts = indexes.map((index) => String(inputs[index]))
    const attempt = part === 'key' ? serializeKeyTexts(texts, serialize) : serialize(texts)
    const serialized = await attempt.catch((error) => {
      if (!(error instanceof InvalidValueError)) throw error
      throw new InvalidValueError(indexes[error.index]!, error.message + advice)
    })
    const byIndex = new Map(indexes.map((index, i) => [index, serialized[i]!]))
    return inputs.map((_, index) => byIndex.get(index) ?? null)
  }
}

/** Reads keys as JSON, or else as strings without their quotes. */
async function serializeKeyTexts(
  texts: readonly string[],
  serialize: (texts: readonly string[]) => Promise<Buffer[]>,
): Promise<Buffer[]> {
  try {
    return await serialize(texts)
  } catch (error) {
    const strings = texts.map((text) => (/^\s*["{[]/.test(text) ? text : JSON.stringify(text)))
    return serialize(strings).catch(() => Promise.reject(error))
  }
}
