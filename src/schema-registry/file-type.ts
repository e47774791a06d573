import { indentJson } from '../util/json.js'
import type { SchemaType } from './model.js'

const TYPES_BY_EXTENSION: ReadonlyMap<string | undefined, SchemaType> = new Map([
  ['avsc', 'AVRO'],
  ['avro', 'AVRO'],
  ['proto', 'PROTOBUF'],
  ['json', 'JSON'],
])

/** Returns the type of a schema file, or undefined if neither its name nor its text shows it. */
export function schemaTypeOfFile(path: string, text: string): SchemaType | undefined {
  // Avro schemas are often saved as .json, but no JSON Schema has these types.
  const isAvro = /^ {2}"type": "(?:record|enum|fixed)"/m.test(indentJson(text))
  return isAvro ? 'AVRO' : TYPES_BY_EXTENSION.get(/\.(\w+)$/.exec(path)?.[1]?.toLowerCase())
}
