// The rule for text that a schema serializes: it is text if the schema accepts text, and otherwise JSON.

import { type JsonKind, schemaFields } from './field-types.ts'
import type { Part } from './schema-id-evidence.ts'
import type { SchemaSerializer } from './schema-serializer.ts'
import { RowConverter } from './typed-cells.ts'

/** Returns the JSON of a text. @param at its name in errors @throws TypeError */
export type ConvertText = (text: string, at: string) => string

export interface TextOptions {
  readonly part: Part
  /**
   * Whether the text can be the output of `samsa consume`, which prints a string in quotes. JSON of a type that the
   * schema accepts then stays JSON.
   */
  readonly mayBeJson: boolean
}

/** A key that is no JSON object fills the field of a schema that has only one. */
export async function textConverter(
  { schema, source, message }: SchemaSerializer,
  { part, mayBeJson }: TextOptions,
): Promise<ConvertText> {
  const fields = await schemaFields(schema.schemaType, source, message)
  const { kinds, types } = fields
  if (kinds.has('string')) {
    return (text) => (mayBeJson && isJsonOf(kinds, text) ? text : JSON.stringify(text))
  }
  if (part === 'key' && types.size === 1) {
    const [field] = types.keys()
    const cells = new RowConverter(fields)
    return (text, at) => (/^\s*\{/.test(text) ? text : cells.convert(at, new Map([[field!, text]])))
  }
  // A date and NaN are numbers that JSON writes as strings.
  if (kinds.has('number')) return (text) => (kindOf(text) ? text : JSON.stringify(text))
  return (text) => text
}

/** Text that starts like an accepted object or array is JSON even if it is malformed, which is then an error. */
function isJsonOf(kinds: ReadonlySet<JsonKind>, text: string): boolean {
  if (/^\s*\{/.test(text)) return kinds.has('object')
  if (/^\s*\[/.test(text)) return kinds.has('array')
  const kind = kindOf(text)
  return kind !== undefined && kinds.has(kind)
}

function kindOf(text: string): JsonKind | undefined {
  // A failed parse is slow.
  if (!/^\s*(["{[\d-]|(null|true|false)\s*$)/.test(text)) return undefined
  try {
    const value: unknown = JSON.parse(text)
    return value === null ? 'null' : (typeof value as JsonKind)
  } catch {
    return undefined
  }
}
