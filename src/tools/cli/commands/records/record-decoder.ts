import { inlineExecutor } from '../../../../env/threads/executor.ts'
import { contentBytes, type RecordSpan } from '../../../../protocol/records/record.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import type { RecordModel } from '../../../admin/models.ts'
import {
  type Condition,
  type DecodedParts,
  partsOf,
  type RecordData,
  type TypeMismatches,
} from '../../../record-io/display/record-filter.ts'
import { acceptDeclaredNames } from '../../../record-io/schemas/declared-names.ts'
import { decodeWithFile } from '../../../record-io/schemas/local-schema.ts'
import { type DecodedSpan, SpanDecoder } from '../../../record-io/schemas/span-decoder.ts'
import {
  type FileSchema,
  isFileSchema,
  type SchemaOverrides,
  SchemaResolver,
  type TopicBindings,
} from '../../../record-io/schemas/topic-binding.ts'
import type { DecodedText } from '../../../schema-registry/decoding/data-job.ts'
import { type DecodedData, decodedData } from '../../../schema-registry/decoding/decoder.ts'
import {
  encodedData,
  hasSchemaId,
  hasSizeOfLong,
  isPlainValue,
  schemaHeaderTest,
} from '../../../schema-registry/decoding/framing.ts'
import { Formats } from '../../../schema-registry/formats.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.ts'
import { ProjectBindingsError } from '../../discovery/project-bindings.ts'
import type { ReadCall } from './options.ts'
import {
  messageError,
  protoPathError,
  requireMessage,
  schemaFileOption,
} from './schema-file-option.ts'

const PARTS = ['key', 'value'] as const
type Part = (typeof PARTS)[number]
/** A JSON string, or whitespace outside of one. */
const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g

export interface DecodedRecord {
  readonly model: RecordModel
  readonly data: RecordData
  /** JSON on one line, with every digit of its numbers. */
  readonly decoded: DecodedParts
  /** The Protobuf message types, unless they are the first in their schema. */
  readonly messages: Readonly<Record<`${Part}Message`, string | undefined>>
}

/** A failed registry is not requested again for this time, because its retries would delay every chunk. */
const OUTAGE_MS = 60_000
const NO_DATA: RecordData = { key: null, value: null, headers: [] }
const DECODED_OVERHEAD_BYTES = 800

/** Estimates the memory for a record with content of this size, which is held as bytes and as text. */
export const heldBytes = (content: number): number => 2 * content + DECODED_OVERHEAD_BYTES

export const heldBytesOf = ({ data, decoded: { key = '', value = '' } }: DecodedRecord): number =>
  heldBytes(contentBytes(data)) + key.length + value.length

type SchemaFiles = Readonly<Record<Part, FileSchema | undefined>>

/** The local schema files and the registry, which all topics of a command share. */
export class SchemaSources {
  #store: Promise<SchemaStore> | undefined
  private readonly call: ReadCall
  /** Decodes on this thread, because a command has no other work, and a worker would copy all data twice. */
  readonly formats: Formats
  private readonly overrides: SchemaOverrides
  private readonly bindings: TopicBindings

  private constructor(
    call: ReadCall,
    formats: Formats,
    overrides: SchemaOverrides,
    bindings: TopicBindings,
  ) {
    this.call = call
    this.formats = formats
    this.overrides = overrides
    this.bindings = bindings
  }

  /** @param isRaw whether nothing is decoded @throws Error if a schema file is invalid */
  static async open(call: ReadCall, isRaw: boolean): Promise<SchemaSources> {
    const formats = new Formats(inlineExecutor)
    const key = await schemaFileOption(call, formats, 'key')
    const value = await schemaFileOption(call, formats, 'value')
    if (call.isGiven('proto-path') && key?.type !== 'PROTOBUF' && value?.type !== 'PROTOBUF')
      throw protoPathError()
    const bindings = isRaw ? new Map() : await bindingsOrNone(call)
    const overrides = {
      key: key ?? (await messageOverride(call, formats, bindings, 'key')),
      value: value ?? (await messageOverride(call, formats, bindings, 'value')),
    }
    return new SchemaSources(call, formats, overrides, bindings)
  }

  filesOf(topic: string): SchemaFiles {
    const resolver = this.#resolverOf(topic)
    return { key: resolver.fileOf('key'), value: resolver.fileOf('value') }
  }

  /**
   * Like {@link filesOf}, without the project's files that the cluster contradicts.
   *
   * @throws Error if only records contradict the file of a decisive part
   */
  async confirmedFilesOf({ topic, notify, decisiveParts }: DecoderOptions): Promise<SchemaFiles> {
    const files = { ...this.filesOf(topic) }
    for (const part of PARTS) {
      const file = this.#resolverOf(topic).assumedFileOf(part)
      if (file === undefined) continue
      const { findContradiction } = await import('./cluster-evidence.ts')
      const found = await findContradiction(this.call, await this.store(), topic, part, file)
      if (found === undefined) continue
      const withFile = `To decode with the file anyway, add ${shellOption(`--${part}-schema`, file.file)}`
      if (found.subject === undefined && decisiveParts.includes(part)) {
        const withoutFile =
          'To filter without it, run the command outside the project, with --bootstrap'
        throw withAdvice(new Error(found.problem), withFile, withoutFile)
      }
      files[part] = undefined
      notify(`${found.problem}. ${withFile}`)
    }
    return files
  }

  acceptDeclaredNames(
    topic: string,
    mismatches: TypeMismatches,
    conditions: readonly Condition[],
  ): Promise<void> {
    const schemas = async () => {
      const store = await this.store()
      return (await store.mayHaveSchemas()) ? store.schemas : undefined
    }
    const bound = this.bindings.get(topic)
    const files = this.filesOf(topic)
    const binding = { key: files.key ?? bound?.key, value: files.value ?? bound?.value }
    return acceptDeclaredNames(mismatches, conditions, topic, binding, schemas)
  }

  #resolverOf(topic: string): SchemaResolver {
    const { overrides, bindings } = this
    return new SchemaResolver({ topic, binding: bindings.get(topic), overrides })
  }

  store(): Promise<SchemaStore> {
    this.#store ??= openSchemaStore(this.call)
    return this.#store
  }

  async close(): Promise<void> {
    await (await this.#store?.catch(() => undefined))?.formats.close()
  }
}

export interface DecoderOptions {
  readonly topic: string
  /** Whether to leave keys and values undecoded. */
  readonly isRaw: boolean
  /** Whether a filter searches for a date or a time, which needs the types of the values. */
  readonly searchesTime: boolean
  /** The parts by which a filter selects the records of an export or a resend. */
  readonly decisiveParts: readonly Part[]
  readonly notify: (message: string) => void
  /** Receive the schemas with which keys and values have been decoded. */
  readonly fieldDecoders: readonly SpanDecoder[]
}

/** Decodes the keys and values of one topic, with local schema files or the schemas that they reference. */
export class RecordDecoder {
  readonly #failedParts = new Set<Part>()
  #hasReportedLong = false
  #hasReportedWriter = false
  #outage: { readonly error: RegistryError; readonly untilMs: number } | undefined
  #firstPlain: RecordModel | undefined
  #hasSerialized = false
  #files: SchemaFiles
  #confirmedFiles: Promise<SchemaFiles> | undefined
  readonly #keys = new SpanDecoder('key')
  readonly #values = new SpanDecoder('value')
  readonly #decodedSpan: DecodedSpan = { key: undefined, value: undefined }
  readonly #mayHaveSchemaHeader = schemaHeaderTest()
  private readonly call: ReadCall
  private readonly sources: SchemaSources
  private readonly options: DecoderOptions

  constructor(call: ReadCall, sources: SchemaSources, options: DecoderOptions) {
    this.call = call
    this.sources = sources
    this.options = options
    this.#files = sources.filesOf(options.topic)
  }

  /**
   * Makes no request unless a record references a schema, or only the project names a schema file.
   *
   * @throws RegistryError if an explicitly specified registry fails
   */
  async decode(models: readonly RecordModel[]): Promise<readonly DecodedRecord[]> {
    this.#confirmedFiles ??= this.sources.confirmedFilesOf(this.options)
    this.#files = await this.#confirmedFiles
    const records = models.map(recordData)
    const texts = async (part: Part): Promise<readonly (DecodedText | undefined)[]> => {
      if (this.options.isRaw) return []
      const registered = await this.#lookUp(records, part)
      const results = await this.#withFile(registered, records, part)
      return results.map((result, i) => result && this.#jsonOf(result, part, models[i]!))
    }
    const [keys, values] = [await texts('key'), await texts('value')]
    if (this.#files.value === undefined)
      this.#reportPlain(
        models[records.findIndex(isPlainValue)],
        values.some((each) => each && 'json' in each),
      )
    return models.map((model, i) => {
      const messages = { keyMessage: messageOf(keys[i]), valueMessage: messageOf(values[i]) }
      return { model, data: records[i]!, decoded: partsOf(keys[i], values[i]), messages }
    })
  }

  /** Decodes a record in its batch. Returns undefined if it needs {@link decode}, which may have to report it. */
  decodeSpan(span: RecordSpan): DecodedSpan | undefined {
    const decoded = this.#decodedSpan
    if (this.options.isRaw) return decoded
    if (this.#files.key !== undefined || this.#mayHaveSchemaHeader(span)) return undefined
    const { bytes, valueLength } = span
    const hasKey = hasSchemaId(bytes, span.keyStart, span.keyLength)
    const hasValue = hasSchemaId(bytes, span.valueStart, valueLength)
    if (!hasValue && valueLength >= 0 && !this.ignoresPlain) return undefined
    if (hasKey && !this.#keys.decode(span)) return undefined
    if (hasValue && !this.#values.decode(span)) return undefined
    decoded.key = hasKey ? this.#keys.output : undefined
    decoded.value = hasValue ? this.#values.output : undefined
    return decoded
  }

  /** Whether {@link decode} would neither change nor report a further record that references no schema. */
  get ignoresPlain(): boolean {
    return this.#files.key === undefined && this.#firstPlain !== undefined
  }

  /** Tests whether {@link decode} would neither change nor report a record. */
  ignores(record: RecordData): boolean {
    if (!this.ignoresPlain) return false
    return encodedData(record, 'key') === undefined && encodedData(record, 'value') === undefined
  }

  async #lookUp(
    records: readonly RecordData[],
    part: Part,
  ): Promise<readonly (DecodedText | undefined)[]> {
    const encoded = records.map((record) => encodedData(record, part))
    if (encoded.every((each) => each === undefined)) return []
    const { schemas, isRemote } = await this.sources.store()
    const { formats } = this.sources
    const nowMs = this.call.clock.monotonicMs()
    try {
      if (this.#outage && nowMs < this.#outage.untilMs) throw this.#outage.error
      const reader = this.#files[part]
      const mayBeTable = !this.call.has('json') && !this.call.isGiven('format')
      const hasFilter = this.call.isGiven(part === 'key' ? 'key-filter' : 'filter')
      const withTypes = mayBeTable || hasFilter || this.options.searchesTime
      const subject = `${this.options.topic}-${part}`
      const results = await decodedData(schemas, formats, subject, encoded, { withTypes, reader })
      if (encoded.every((each) => !each || hasSizeOfLong(each))) this.#reportLongs(results, part)
      // The id of a GUID's schema can belong to another context.
      const byId = results.filter((_, i) => typeof encoded[i]?.schema === 'number')
      if (!this.#files.key && !reader) await this.#addSpanSchemas(byId, part, subject)
      return results
    } catch (error) {
      // Without --schema-registry, decoding is best effort.
      if (this.call.isGiven('schema-registry') || !(error instanceof RegistryError)) throw error
      if (isRemote && error !== this.#outage?.error)
        this.#outage = { error, untilMs: nowMs + OUTAGE_MS }
      return encoded.map((each) => each && { problem: error.message })
    }
  }

  async #addSpanSchemas(
    results: readonly (DecodedData | undefined)[],
    part: Part,
    subject: string,
  ): Promise<void> {
    const { schemas } = await this.sources.store()
    for (const decoder of [this.#keys, this.#values, ...this.options.fieldDecoders]) {
      if (decoder.part !== part) continue
      for (const result of results) {
        if (result === undefined || 'problem' in result || !decoder.needs(result.schema.id))
          continue
        const { id, schemaType: type } = result.schema
        const source = await schemas.source(await schemas.schemaById(id, { subject }))
        await decoder.add({ id, type, source, isOwn: result.schema.subject === subject })
      }
    }
  }

  /** Decodes with the schema file alone where the registry does not have the writer's schema. */
  async #withFile(
    registered: readonly (DecodedText | undefined)[],
    records: readonly RecordData[],
    part: Part,
  ): Promise<readonly (DecodedText | undefined)[]> {
    const file = this.#files[part]
    if (file === undefined) return registered
    const isSettled = (i: number): boolean => {
      const result = registered[i]
      return result !== undefined && ('json' in result || result.isForReader === true)
    }
    const others = records.map((record, i) => (isSettled(i) ? NO_DATA : record))
    const { results, hasSkippedId } = await decodeWithFile(this.sources.formats, file, others, part)
    if (hasSkippedId && !this.#hasReportedWriter) {
      this.#hasReportedWriter = true
      this.options.notify(
        `the registry has no matching schema for the id of some ${part}s, so they are read as if ${file.file} had written them. If the registry is elsewhere, add --schema-registry URL`,
      )
    }
    return results.map((result, i) => (isSettled(i) ? registered[i] : result))
  }

  /** Reports once that values with and without a schema are mixed. */
  #reportPlain(plain: RecordModel | undefined, hasSerialized: boolean): void {
    if (this.#firstPlain && this.#hasSerialized) return
    this.#firstPlain ??= plain
    this.#hasSerialized ||= hasSerialized
    if (!this.#firstPlain || !this.#hasSerialized) return
    const { partition, offset } = this.#firstPlain
    this.options.notify(
      `the value at partition ${partition}, offset ${offset} has no schema, unlike others; schema registry deserializers reject such records`,
    )
  }

  /** Reports 8-byte data that was decoded although its schema is not registered for the topic. */
  #reportLongs(results: readonly (DecodedData | undefined)[], part: Part): void {
    const subject = `${this.options.topic}-${part}`
    const found = results.find((each) => each && 'json' in each && each.schema.subject !== subject)
    if (found === undefined || this.#hasReportedLong) return
    this.#hasReportedLong = true
    this.options.notify(
      `8-byte ${part}s are decoded with schema ${found.schema.id}, but may be 64-bit integers that only start like its id; use --raw to see the bytes`,
    )
  }

  /** Reports only the first failure, because the other records usually fail in the same way. */
  #jsonOf(result: DecodedText, part: Part, { partition, offset }: RecordModel): DecodedText {
    if ('json' in result) {
      // Only the text of a JSON Schema record can have spaces.
      const isCompact = result.types !== undefined || !/\s/.test(result.json)
      return isCompact ? result : { ...result, json: result.json.replace(STRING_OR_SPACE, '$1') }
    }
    if (this.#failedParts.has(part)) return result
    this.#failedParts.add(part)
    this.options.notify(
      `cannot decode the ${part} at partition ${partition}, offset ${offset}: ${result.problem}; such records are shown and filtered as raw bytes`,
    )
    return result
  }
}

const messageOf = (text: DecodedText | undefined): string | undefined =>
  text && 'json' in text ? text.message : undefined

/** The records remain readable as bytes. */
async function bindingsOrNone(call: ReadCall): Promise<TopicBindings> {
  try {
    return await call.topicBindings()
  } catch (error) {
    if (!(error instanceof ProjectBindingsError)) throw error
    call.notify(`warning: ${error.message}`)
    return new Map()
  }
}

/** Without a file, the option selects another message of the topic's own file. @throws UsageError, Error */
async function messageOverride(
  call: ReadCall,
  formats: Formats,
  bindings: TopicBindings,
  part: Part,
): Promise<{ message: string } | undefined> {
  const message = call.value(`${part}-message`)
  if (message === undefined) return undefined
  const bound = bindings.get(call.args[0]!)?.[part]
  if (!isFileSchema(bound) || bound.type !== 'PROTOBUF') throw messageError(part)
  await requireMessage(formats, { ...bound, message })
  return { message }
}

const recordData = (record: RecordModel): RecordData => ({
  key: toBytes(record.key, record.keyBase64),
  value: toBytes(record.value, record.valueBase64),
  headers: record.headers.map(({ name, value, valueBase64 }) => {
    return { key: name, value: toBytes(value, valueBase64) }
  }),
})

function toBytes(text: string | null, base64: string | undefined): Buffer | null {
  if (base64 !== undefined) return Buffer.from(base64, 'base64')
  return text === null ? null : Buffer.from(text)
}

export const undecodedRecord = (model: RecordModel): DecodedRecord => ({
  model,
  data: recordData(model),
  decoded: {},
  messages: { keyMessage: undefined, valueMessage: undefined },
})
