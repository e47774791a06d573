// Finds the names by which a schema refers to other files. An invalid schema has none: the registry
// reports its error.
import { parseJson, printJson } from '../../util/json.ts'
import type { SchemaType } from './model.ts'

const AVRO_UNNAMED = /^(null|boolean|int|long|float|double|bytes|string|array|map)$/
const AVRO_NAMED = /^(record|error|enum|fixed)$/

/** Returns Protobuf import paths, `$ref` URIs, or the full names of undefined Avro types. */
export async function importsOf(type: SchemaType, text: string): Promise<readonly string[]> {
  if (type === 'PROTOBUF') return protobufImports(text)
  if (type === 'JSON') return jsonImports(jsonOf(text))
  const names: AvroNames = { defined: new Set(), used: new Set() }
  collectAvroNames(jsonOf(text), '', names)
  return [...names.used.difference(names.defined)]
}

/** Returns the full names of the types at the top level of an Avro schema. */
export function topLevelAvroNames(text: string): readonly string[] {
  return [jsonOf(text)].flat().flatMap((node) => definedName(node, '') ?? [])
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(printJson(parseJson(text, { allowComments: true })))
  } catch {
    return undefined
  }
}

const isObject = (node: unknown): node is Readonly<Record<string, unknown>> =>
  typeof node === 'object' && node !== null

async function protobufImports(text: string): Promise<readonly string[]> {
  const { protobuf } = await import('./protobuf/index.ts')
  const { builtIn } = await import('./protobuf/built-in.ts')
  try {
    return protobuf.imports(text).filter((name) => builtIn(name) === undefined)
  } catch (error) {
    if (error instanceof SyntaxError) return []
    throw error
  }
}

function jsonImports(root: unknown): string[] {
  const ownId = isObject(root) ? root.$id : undefined
  return [...new Set(jsonReferences(root))].filter((uri) => uri !== ownId)
}

function jsonReferences(node: unknown): string[] {
  if (!isObject(node)) return []
  const uri = typeof node.$ref === 'string' ? node.$ref.split('#', 1)[0]! : ''
  return [...(uri === '' ? [] : [uri]), ...Object.values(node).flatMap(jsonReferences)]
}

interface AvroNames {
  readonly defined: Set<string>
  readonly used: Set<string>
}

function collectAvroNames(node: unknown, namespace: string, names: AvroNames): void {
  if (typeof node === 'string' && !AVRO_UNNAMED.test(node)) {
    names.used.add(fullName(node, namespace))
  }
  if (!isObject(node)) return
  const name = definedName(node, namespace)
  if (name === undefined) {
    const parts = Array.isArray(node) ? node : [node.type, node.items, node.values]
    for (const part of parts) collectAvroNames(part, namespace, names)
    return
  }
  names.defined.add(name)
  const ownNamespace = name.split('.').slice(0, -1).join('.')
  for (const field of [node.fields].flat().filter(isObject)) {
    collectAvroNames(field.type, ownNamespace, names)
  }
}

function definedName(node: unknown, namespace: string): string | undefined {
  if (!isObject(node) || typeof node.name !== 'string') return undefined
  if (typeof node.type !== 'string' || !AVRO_NAMED.test(node.type)) return undefined
  return fullName(node.name, typeof node.namespace === 'string' ? node.namespace : namespace)
}

const fullName = (name: string, namespace: string): string =>
  name.includes('.') || namespace === '' ? name : `${namespace}.${name}`
