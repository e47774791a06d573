import { isUtf8 } from '../../../env/values.ts'
import type { DecodedJson } from '../../schema-registry/decoding/data-job.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { SourceRecord } from '../read/record-source.ts'
import { type ExportedSchema, versionKey } from '../schemas/exported-schemas.ts'
import { avroFileSchema, exportedSchema, type KnownSchema } from '../schemas/known-schema.ts'
import { decodeWithFile } from '../schemas/local-schema.ts'

/** Returns the new JSON text of a value. @param index the record's position in its chunk */
type Edit = (value: DecodedJson, index: number) => string

interface Serialized {
  readonly index: number
  readonly schema: KnownSchema
  readonly data: Buffer
}

/** Changes values as JSON text. A serialized value is decoded, and encoded again with its schema. */
export class ValueEditor {
  readonly #exported = new Map<string, ExportedSchema>()
  /** By id, GUID, or the text of an Avro file's schema. */
  readonly #schemas = new Map<number | string, KnownSchema>()
  private readonly formats: Pick<Formats, 'decode' | 'encode'>
  /** The schema that has serialized all values. */
  private readonly serializer: KnownSchema | undefined

  constructor(formats: Pick<Formats, 'decode' | 'encode'>, serializer: KnownSchema | undefined) {
    this.formats = formats
    this.serializer = serializer
  }

  /** Returns the new value of each record. Tombstones are unchanged. @throws TypeError */
  async edit(rows: readonly SourceRecord[], edit: Edit): Promise<(Buffer | null)[]> {
    const values = rows.map(({ record }) => record.value)
    const serialized: Serialized[] = []
    for (const [index, row] of rows.entries()) {
      for (const schema of row.schemas ?? []) this.#exported.set(versionKey(schema), schema)
      const { value } = row.record
      if (value === null) continue
      const encoded = encodedData(row.record, 'value')
      if (this.serializer?.schema.file) {
        serialized.push({ index, schema: this.serializer, data: value })
      } else if (encoded !== undefined) {
        serialized.push({ index, schema: this.#schemaOf(row, encoded.schema), data: encoded.data })
      } else if (isUtf8(value)) {
        values[index] = Buffer.from(edit({ json: value.toString() }, index))
      } else {
        throw new TypeError(`${row.at}.value is binary data, so its fields cannot be shifted`)
      }
    }
    for (const [schema, own] of Map.groupBy(serialized, (each) => each.schema)) {
      for (const { index, data, edited } of await this.#editWith(schema, own, rows, edit)) {
        values[index] = withData(values[index]!, data.length, edited)
      }
    }
    return values
  }

  #schemaOf({ at, avroSchema }: SourceRecord, id: number | string): KnownSchema {
    const name = avroSchema ?? id
    const schema =
      this.serializer ??
      this.#schemas.get(name) ??
      (avroSchema ? avroFileSchema(avroSchema) : exportedSchema(id, [...this.#exported.values()]))
    if (schema === undefined) {
      throw new TypeError(
        `${at}.value uses schema ${id}, which the file lacks, so its fields cannot be shifted. Export the topic with its schemas`,
      )
    }
    this.#schemas.set(name, schema)
    return schema
  }

  async #editWith(
    { schema: { schemaType, file }, source }: KnownSchema,
    values: readonly Serialized[],
    rows: readonly SourceRecord[],
    edit: Edit,
  ): Promise<(Serialized & { readonly edited: Buffer })[]> {
    const payloads = values.map(({ data }) => data)
    const records = values.map(({ index }) => rows[index]!.record)
    const decoded = file
      ? (await decodeWithFile(this.formats, file, records, 'value')).results
      : await this.formats.decode(schemaType, source, payloads, { withTypes: true })
    const texts = values.map((value, i) => {
      const text = decoded[i]!
      if ('problem' in text) throw new TypeError(`${rows[value.index]!.at}.value: ${text.problem}`)
      return { value, message: text.message, json: edit(text, value.index) }
    })
    const results = []
    for (const [message, own] of Map.groupBy(texts, (each) => each.message)) {
      const jsons = own.map(({ json }) => json)
      const { data, ends, problem } = await this.formats.encode(
        schemaType,
        source,
        jsons,
        message,
        file !== undefined,
      )
      if (problem !== undefined) {
        const { at } = rows[own[ends.length]!.value.index]!
        throw new TypeError(`${at}.value is invalid with its new time: ${problem}`)
      }
      for (const [i, { value }] of own.entries()) {
        results.push({ ...value, edited: data.subarray(ends[i - 1] ?? 0, ends[i]) })
      }
    }
    return results
  }
}

/** Replaces the data after a schema id. If the id is in a header, the data can start there too. */
function withData(value: Buffer, oldLength: number, data: Buffer): Buffer {
  const prefixLength = value.length - oldLength
  if (prefixLength <= 0) return data.subarray(-prefixLength)
  return Buffer.concat([value.subarray(0, prefixLength), data])
}
