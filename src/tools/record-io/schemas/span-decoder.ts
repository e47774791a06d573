import type { RecordSpan } from '../../../protocol/records/record.ts'
import {
  ID_END,
  LONG_BYTES,
  prefixedId,
  schemaHeaderTest,
} from '../../schema-registry/decoding/framing.ts'
import { JsonOutput } from '../../schema-registry/decoding/json-output.ts'
import type { RangeDecoder, SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaType } from '../../schema-registry/model.ts'

/** Maximum number of schemas. The data of further ones takes the general path. */
const MAX_SCHEMAS = 1000
/** The general path limits the memory for a large value. */
const MAX_DATA_BYTES = 64 * 1024

/** The JSON of a span's key and value, if they have a schema. It is valid until the next record is decoded. */
export interface DecodedSpan {
  key: JsonOutput | undefined
  value: JsonOutput | undefined
}

export interface SpanSchema {
  readonly id: number
  readonly type: SchemaType
  readonly source: SchemaSource
  /** Whether it is registered for this part of this topic. Otherwise, 8 bytes may be a 64-bit integer. */
  readonly isOwn: boolean
}

/**
 * Decodes Avro and Protobuf keys or values in the bytes of their batch, without building a record first. It handles
 * only the schemas that the general path has used, and leaves every failure to that path.
 */
export class SpanDecoder {
  readonly output: JsonOutput
  /** The number of names that the last decoding has followed. */
  depth = 0
  readonly #schemas = new Map<number, { decoder: RangeDecoder | undefined; isOwn: boolean }>()
  readonly #mayHaveSchemaHeader = schemaHeaderTest()
  readonly part: 'key' | 'value'
  private readonly names: readonly string[]

  /** @param names the path of the only field to decode, with its types (default: everything, without types) */
  constructor(part: 'key' | 'value', names: readonly string[] = []) {
    this.part = part
    this.names = names
    this.output = new JsonOutput(names.length > 0)
  }

  needs(id: number): boolean {
    return !this.#schemas.has(id) && this.#schemas.size < MAX_SCHEMAS
  }

  async add({ id, type, source, isOwn }: SpanSchema): Promise<void> {
    const decoder = (await formatOf(type))?.rangeDecoder(source, this.names)
    this.#schemas.set(id, { decoder, isOwn })
  }

  /** @returns whether {@link output} has the result, which is empty if the field is absent */
  decode(span: RecordSpan): boolean {
    const { bytes } = span
    const start = this.part === 'key' ? span.keyStart : span.valueStart
    const length = this.part === 'key' ? span.keyLength : span.valueLength
    const schema = this.#schemas.get(prefixedId(bytes, start, length) ?? 0)
    if (schema?.decoder === undefined || length > MAX_DATA_BYTES) return false
    if ((length === LONG_BYTES && !schema.isOwn) || this.#mayHaveSchemaHeader(span)) return false
    this.depth = schema.decoder.depth
    try {
      return schema.decoder.decode(bytes, start + ID_END, start + length, this.output)
    } catch {
      return false
    }
  }
}

async function formatOf(type: SchemaType) {
  if (type === 'AVRO') return (await import('../../schema-registry/avro/index.ts')).avro
  if (type === 'JSON') return undefined
  return (await import('../../schema-registry/protobuf/index.ts')).protobuf
}
