import { deeper, type JsonObject, printJson, printString } from './json.ts'
import { type Field, type Name, type NamedSchema, type Schema, TYPES } from './schema.ts'

/** The context in which a schema is printed. */
interface PrintContext {
  /** Full names of the types that are already printed. */
  readonly known: Set<string>
  readonly namespace: string | undefined
  readonly depth: number
}

const inside = (context: PrintContext): PrintContext => ({
  ...context,
  depth: deeper(context.depth),
})

/**
 * Prints a schema as Apache Avro does.
 *
 * @param known full names of the types to refer to by name; each type written out is added
 * @throws SyntaxError if the output would be too deeply nested to parse
 */
export const printSchema = (schema: Schema, known: Set<string>): string =>
  print(schema, { known, namespace: undefined, depth: 0 })

function print(schema: Schema, context: PrintContext): string {
  switch (schema.type) {
    case 'record':
    case 'enum':
    case 'fixed':
      return printNamed(schema, context)
    case 'array': {
      const items = print(schema.items, inside(context))
      return object([
        '"type":"array"',
        `"items":${items}`,
        ...attributes(schema.attributes, context),
      ])
    }
    case 'map': {
      const values = print(schema.values, inside(context))
      return object([
        '"type":"map"',
        `"values":${values}`,
        ...attributes(schema.attributes, context),
      ])
    }
    case 'union': {
      const inner = inside(context)
      return `[${schema.branches.map((branch) => print(branch, inner)).join(',')}]`
    }
    case 'later':
      throw new TypeError(`${schema.fullName} is not resolved yet`)
    default:
      return schema.attributes.size === 0
        ? `"${schema.type}"`
        : object([`"type":"${schema.type}"`, ...attributes(schema.attributes, context)])
  }
}

function printNamed(schema: NamedSchema, context: PrintContext): string {
  const { name } = schema
  if (context.known.has(name.full)) return printString(shortName(name, context.namespace))
  context.known.add(name.full)
  const isError = schema.type === 'record' && schema.isError
  const isElsewhere = name.namespace !== context.namespace
  return object([
    `"type":"${isError ? 'error' : schema.type}"`,
    `"name":${printString(name.name)}`,
    ...(isElsewhere ? [`"namespace":${printString(name.namespace ?? '')}`] : []),
    ...optional('doc', schema.doc),
    ...contents(schema, context),
    ...attributes(schema.attributes, context),
    ...names(schema.aliases.map((alias) => shortName(alias, name.namespace))),
  ])
}

function contents(schema: NamedSchema, context: PrintContext): readonly string[] {
  switch (schema.type) {
    case 'record': {
      const inFields = { ...inside(inside(context)), namespace: schema.name.namespace }
      return [`"fields":[${schema.fields.map((field) => printField(field, inFields)).join(',')}]`]
    }
    case 'enum':
      return [`"symbols":${printJson(schema.symbols)}`, ...optional('default', schema.default)]
    case 'fixed':
      return [`"size":${schema.size}`]
  }
}

function printField(field: Field, context: PrintContext): string {
  const inner = inside(context)
  return object([
    `"name":${printString(field.name)}`,
    `"type":${print(field.type, inner)}`,
    ...optional('doc', field.doc),
    ...(field.default === undefined ? [] : [`"default":${printJson(field.default, inner.depth)}`]),
    ...(field.order === 'ascending' ? [] : [`"order":"${field.order}"`]),
    ...names(field.aliases),
    ...attributes(field.attributes, context),
  ])
}

/** Omits the enclosing namespace, unless the short name would denote a built-in type. */
const shortName = (name: Name, namespace: string | undefined): string =>
  name.namespace === namespace && !TYPES.has(name.name) ? name.name : name.full

const object = (properties: readonly string[]): string => `{${properties.join(',')}}`

const optional = (property: string, value: string | undefined): readonly string[] =>
  value === undefined ? [] : [`"${property}":${printString(value)}`]

const names = (aliases: readonly string[]): readonly string[] =>
  aliases.length === 0 ? [] : [`"aliases":${printJson(aliases)}`]

/** @param place the context of the object that has the attributes */
const attributes = (attributes: JsonObject, context: PrintContext): readonly string[] =>
  [...attributes].map(
    ([name, value]) => `${printString(name)}:${printJson(value, context.depth + 1)}`,
  )
