import { isObject, JsonError, parseJson } from '../../util/json.ts'
import type { SchemaType } from './model.ts'

const TYPES_BY_EXTENSION: ReadonlyMap<string | undefined, SchemaType> = new Map([
  ['avsc', 'AVRO'],
  ['avro', 'AVRO'],
  ['proto', 'PROTOBUF'],
  ['json', 'JSON'],
])

/** Avro schemas are often saved as .json, but no JSON Schema has these types. */
const NAMED_AVRO_TYPES: readonly unknown[] = ['record', 'enum', 'fixed']

/** Returns the type of a schema file, or undefined if neither its name nor its text shows it. */
export function schemaTypeOfFile(path: string, text: string): SchemaType | undefined {
  if (isNamedAvroType(text)) return 'AVRO'
  return TYPES_BY_EXTENSION.get(/\.(\w+)$/.exec(path)?.[1]?.toLowerCase())
}

function isNamedAvroType(text: string): boolean {
  try {
    const json = parseJson(text, { allowComments: true })
    return isObject(json) && NAMED_AVRO_TYPES.includes(json.get('type'))
  } catch (error) {
    if (error instanceof JsonError) return false
    throw error
  }
}
