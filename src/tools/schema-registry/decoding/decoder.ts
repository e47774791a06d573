import type { Formats } from '../formats.ts'
import type { SubjectSchema } from '../model.ts'
import type { SchemaRegistry } from '../registry.ts'
import { RegistryError } from '../registry-error.ts'
import type { DecodedText, DecodeOptions } from './data-job.ts'
import { type EncodedData, hasSizeOfLong } from './framing.ts'

/** The schema lookups that decoding needs. */
export type Schemas = Pick<SchemaRegistry, 'schemaById' | 'schemaByGuid' | 'source'>

/** A decoded key or value, with the schema that it references. */
export type DecodedData = DecodedText & {
  readonly schema: Pick<SubjectSchema, 'id' | 'guid' | 'subject' | 'version' | 'schemaType'>
}

/**
 * Decodes keys or values with the schemas that they reference.
 *
 * @param subject the subject that clients register under, such as `orders-value`; it selects the
 *   context of the ids
 * @returns one result for each input, undefined if its schema does not exist
 * @throws RegistryError if a lookup fails
 */
export async function decodedData(
  schemas: Schemas,
  formats: Pick<Formats, 'decode'>,
  subject: string,
  data: readonly (EncodedData | undefined)[],
  options: DecodeOptions = {},
): Promise<readonly (DecodedData | undefined)[]> {
  const decoded = data.map((): DecodedData | undefined => undefined)
  const indexesBySchema = new Map<number | string, number[]>()
  for (const [i, each] of data.entries()) {
    if (each === undefined) continue
    const same = indexesBySchema.get(each.schema)
    if (same === undefined) indexesBySchema.set(each.schema, [i])
    else same.push(i)
  }
  for (const [name, indexes] of indexesBySchema) {
    const schema = await lookUpSchema(schemas, name, subject)
    if (schema === undefined) continue
    const { id, guid, schemaType, version } = schema
    const about = { id, guid, subject: schema.subject, version, schemaType }
    const encoded = indexes.map((i) => data[i]!.data)
    const texts = await formats.decode(schemaType, await schemas.source(schema), encoded, options)
    const isForOtherPart = subject.endsWith('-key') && schema.subject?.endsWith('-value')
    const problem = `it may be a 64-bit integer, and schema ${id} belongs to ${schema.subject}, not to ${subject}`
    for (const [n, i] of indexes.entries()) {
      const text = isForOtherPart && hasSizeOfLong(data[i]!) ? { problem } : texts[n]!
      decoded[i] = { schema: about, ...text }
    }
  }
  return decoded
}

async function lookUpSchema(
  schemas: Schemas,
  name: number | string,
  subject: string,
): Promise<SubjectSchema | undefined> {
  try {
    return typeof name === 'string'
      ? await schemas.schemaByGuid(name)
      : await schemas.schemaById(name, { subject })
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404) return undefined
    throw error
  }
}
