// Converts the lines of `samsa produce` to records, with the keys, headers and schemas of its options.

import { isUtf8 } from 'node:buffer'
import type { RecordHeader } from '../../../../protocol/records/record.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import type { Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import { InvalidValueError } from '../../../record-io/schemas/schema-serializer.ts'
import { textConverter } from '../../../record-io/schemas/schema-text.ts'
import type { SchemaResolver } from '../../../record-io/schemas/topic-binding.ts'
import { defaultSchemaText } from '../../../record-io/schemas/topic-schemas.ts'
import { PackedRecords } from '../../../record-io/write/packed-records.ts'
import type { SchemaStore } from '../../context/schema-store.ts'
import { parseKeyValue, UsageError } from '../../parsing/usage.ts'
import { LineSplitter, type SharedParts } from './line-splitter.ts'
import type { ConvertLines } from './line-windows.ts'
import type { ProduceCall } from './options.ts'
import {
  checkProtoPath,
  commandResolver,
  PLAIN_ADVICE,
  partSerializer,
} from './subject-serializer.ts'

/** Null remains null. @throws InvalidValueError */
type Serialize = (inputs: readonly (Buffer | null)[]) => Promise<readonly (Buffer | null)[]>

const SPACE = 0x20
const TAB = 0x09

const unchanged: Serialize = async (inputs) => inputs

/** Returns a function that throws InvalidValueError with the number of an invalid line. @throws UsageError */
export async function lineConverter(
  call: ProduceCall,
  openStore: () => Promise<SchemaStore>,
): Promise<ConvertLines> {
  const splitter = new LineSplitter(call)
  const headers = headersOf(call)
  checkProtoPath(call)
  const store = await openStore()
  const resolver = await commandResolver(call, store)
  const hasKeys = splitter.hasKeys || call.isGiven('key')
  const serializeKeys = hasKeys ? await serializerOf(call, store, resolver, 'key') : unchanged
  const shared = sharedParts(headers, await keyOf(call, serializeKeys))
  const serializeValues = await serializerOf(call, store, resolver, 'value')
  if (serializeValues === unchanged && (serializeKeys === unchanged || !splitter.hasKeys))
    return (block, records) => splitter.split(block, shared, records)
  const omitsBlankLines = call.args.length === 1 && !splitter.hasKeys
  return async (block, records) => {
    const texts = new PackedRecords()
    splitter.split(block, shared, texts)
    const all = texts.rows().map((row) => texts.recordAt(row))
    const kept = texts.rows().filter((row) => !omitsBlankLines || !isBlank(all[row]!.value))
    const rows = kept.map((row) => all[row]!)
    try {
      const textKeys = rows.map(({ key }) => key)
      const keys = splitter.hasKeys ? await serializeKeys(textKeys) : textKeys
      const values = await serializeValues(rows.map(({ value }) => value))
      for (const [row, record] of rows.entries()) {
        records.add(
          { ...record, key: keys[row] ?? null, value: values[row] ?? null },
          texts.positionOf(kept[row]!),
        )
      }
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      throw new InvalidValueError(texts.positionOf(kept[error.index]!), error.message)
    }
  }
}

const isBlank = (line: Buffer | null): boolean =>
  line?.every((byte) => byte === SPACE || byte === TAB) ?? false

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

async function serializerOf(
  call: ProduceCall,
  store: SchemaStore,
  resolver: SchemaResolver,
  part: Part,
): Promise<Serialize> {
  const isDefault = !resolver.isNamed(part)
  // A tombstone has no value, and raw lines are bytes.
  const isOneTombstone = part === 'value' && call.has('tombstone') && call.isGiven('key')
  if (isDefault && (call.has('raw') || isOneTombstone)) return unchanged
  const serializer = await partSerializer(resolver, store, part)
  if (serializer === undefined) return unchanged
  const advice = isDefault ? `. ${defaultSchemaText([serializer.name])}. ${PLAIN_ADVICE}` : ''
  const toJson = await textConverter(serializer, { part, mayBeJson: true })
  const warn = (_: number, warning: string): void => call.notify(`warning: ${warning}`)
  return async (inputs) => {
    const invalid = inputs.findIndex((each) => each !== null && !isUtf8(each))
    if (invalid >= 0) throw new InvalidValueError(invalid, 'the text is not valid UTF-8')
    const indexes = inputs.flatMap((each, index) => (each === null ? [] : index))
    if (indexes.length === 0) return inputs
    const texts = indexes.map((index) => toJson(String(inputs[index]), part))
    const serialized = await serializer.serialize(texts, warn).catch((error) => {
      if (!(error instanceof InvalidValueError)) throw error
      throw new InvalidValueError(indexes[error.index]!, error.message + advice)
    })
    const byIndex = new Map(indexes.map((index, i) => [index, serialized[i]!]))
    return inputs.map((_, index) => byIndex.get(index) ?? null)
  }
}
