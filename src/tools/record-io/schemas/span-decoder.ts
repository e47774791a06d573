import type { RecordSpan } from '../../../protocol/records/record.ts'
import type { Json } from '../../../util/json.ts'
import { ID_END, prefixedId, SCHEMA_HEADER_SUFFIX } from '../../schema-registry/decoding/framing.ts'
import type { RangeDecoder, SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaType } from '../../schema-registry/model.ts'

/** Maximum number of schemas. The values of further ones take the general path. */
const MAX_SCHEMAS = 1000
/** Data of this size may be a 64-bit integer, which the general path reports. */
const LONG_BYTES = 8
/** The general path limits the memory for a large value. */
const MAX_VALUE_BYTES = 64 * 1024

/**
 * Decodes Avro and Protobuf values in the bytes of their batch, without building a record first. It handles only
 * the schemas that the general path has used, and leaves every failure to that path.
 */
export class SpanDecoder {
  readonly #decoders = new Map<number, RangeDecoder | undefined>()
  #searched: Buffer | undefined
  #hasSchemaHeader = false
  private readonly field: string | undefined

  /** @param field the only top-level field to decode (default: the whole value) */
  constructor(field?: string) {
    this.field = field
  }

  needs(id: number): boolean {
    return !this.#decoders.has(id) && this.#decoders.size < MAX_SCHEMAS
  }

  async add(id: number, type: SchemaType, source: SchemaSource): Promise<void> {
    this.#decoders.set(id, (await formatOf(type))?.rangeDecoder(source, this.field))
  }

  decode(span: RecordSpan): Json | undefined {
    const { bytes, valueStart, valueLength } = span
    const decode = this.#decoders.get(prefixedId(bytes, valueStart, valueLength) ?? 0)
    if (decode === undefined || valueLength === LONG_BYTES || valueLength > MAX_VALUE_BYTES)
      return undefined
    if (span.hasHeaders && this.#mayHaveSchemaHeader(bytes)) return undefined
    try {
      return decode(bytes, valueStart + ID_END, valueStart + valueLength)
    } catch {
      return undefined
    }
  }

  #mayHaveSchemaHeader(bytes: Buffer): boolean {
    if (bytes !== this.#searched) this.#hasSchemaHeader = bytes.includes(SCHEMA_HEADER_SUFFIX)
    this.#searched = bytes
    return this.#hasSchemaHeader
  }
}

async function formatOf(type: SchemaType) {
  if (type === 'AVRO') return (await import('../../schema-registry/avro/index.ts')).avro
  if (type === 'JSON') return undefined
  return (await import('../../schema-registry/protobuf/index.ts')).protobuf
}
