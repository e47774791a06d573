/** Converts an Avro schema to the shape of the JSON that its serializer reads. */
import { isObject, type JsonObject } from '../../../schema-registry/avro/json.ts'
import { logicalTypeOf } from '../../../schema-registry/avro/logical-values.ts'
import { SchemaParser } from '../../../schema-registry/avro/parse.ts'
import type { RecordSchema, Schema, UnionSchema } from '../../../schema-registry/avro/schema.ts'
import { typeName } from '../../../schema-registry/avro/unions.ts'
import type { TemporalType } from '../../../schema-registry/decoding/typed-json.ts'
import type { GeneratorSchema } from '../model.ts'
import { withoutNull } from '../values/fields.ts'
import { inclusive, integerShape } from '../values/numbers.ts'
import {
  BOOLEAN,
  choice,
  computed,
  constant,
  fieldPath,
  impossible,
  memoized,
  NULL,
  requiredField,
  type Shape,
  STRING,
  USUAL_LENGTH,
} from '../values/shape.ts'
import { randomLetters } from '../values/strings.ts'
import { annotatedShape, PROPERTIES } from './datagen.ts'
import { namedTypeShape, timeShape } from './named-types.ts'

/** More digits or decimal places would not make a decimal more realistic. */
const MAX_DIGITS = 300

/** @throws SyntaxError if the schema is invalid, or TypeError if an annotation is */
export function avroShape({ source }: GeneratorSchema, warn: (warning: string) => void): Shape {
  const parser = new SchemaParser(false)
  for (const reference of source.references) parser.parse(reference.schema)
  const root = parser.parse(source.schema)
  return withoutHelperTypes(root, new AvroConverter(warn).convert(root, ''))
}

/** A list of types at the top level also declares those that its records use. */
function withoutHelperTypes(root: Schema, shape: Shape): Shape {
  if (root.type !== 'union' || shape.kind !== 'union') return shape
  const records = root.branches.filter((branch) => branch.type === 'record')
  const used = new Set(records.flatMap((record) => [...typesIn(record)].slice(1)))
  const isMain = (type: Schema): boolean => type.type === 'record' && !used.has(type)
  // A template can still select one of the others by its fields.
  const branches = shape.branches.map((each, i) => ({
    ...each,
    isLastResort: !isMain(root.branches[i]!),
  }))
  return root.branches.some(isMain) ? withoutNull({ ...shape, branches }) : shape
}

/** Returns a type, followed by all other types that it contains. */
function typesIn(root: Schema): Set<Schema> {
  const all = new Set([root])
  for (const schema of all) {
    if (schema.type === 'record') for (const { type } of schema.fields) all.add(type)
    if (schema.type === 'union') for (const branch of schema.branches) all.add(branch)
    if (schema.type === 'array') all.add(schema.items)
    if (schema.type === 'map') all.add(schema.values)
  }
  return all
}

class AvroConverter {
  readonly #shapes = new Map<Schema, Shape>()
  private readonly warn: (warning: string) => void

  constructor(warn: (warning: string) => void) {
    this.warn = warn
  }

  convert(schema: Schema, path: string): Shape {
    return memoized(this.#shapes, schema, () => {
      const shape = logicalShape(schema) ?? this.#plain(schema, path)
      return 'attributes' in schema
        ? this.#annotated(schema, shape, schema.attributes, path)
        : shape
    })
  }

  #annotated(schema: Schema, plain: Shape, attributes: JsonObject, path: string): Shape {
    // A field's annotation does not override the values that its type specifies.
    const isSpecified =
      'attributes' in schema &&
      schema.attributes !== attributes &&
      schema.attributes.has(PROPERTIES)
    const shape = isSpecified ? plain : (declaredShape(schema, attributes) ?? plain)
    const properties = attributes.get(PROPERTIES)
    if (properties === undefined) return shape
    return annotatedShape({ schema, shape, path, warn: this.warn }, properties)
  }

  #plain(schema: Schema, path: string): Shape {
    switch (schema.type) {
      case 'null':
        return NULL
      case 'boolean':
        return BOOLEAN
      case 'int':
        return integerShape(32)
      case 'long':
        return integerShape(64)
      case 'float':
        return floatShape(3.4e38)
      case 'double':
        return floatShape(1e308)
      case 'string':
        return STRING
      case 'bytes':
        return randomLetters({ min: 8, max: 16 })
      case 'fixed':
        return randomLetters({ min: schema.size, max: schema.size })
      case 'enum':
        if (schema.symbols.length === 0)
          return impossible(`the enum ${schema.name.full} has no symbols`)
        return choice(schema.symbols.map(constant))
      case 'array':
        return {
          kind: 'array',
          items: this.convert(schema.items, `${path}[]`),
          length: USUAL_LENGTH,
        }
      case 'map':
        return {
          kind: 'map',
          keys: STRING,
          values: this.convert(schema.values, `${path}[]`),
          length: USUAL_LENGTH,
        }
      case 'union':
        return this.#union(schema, (branch) => this.convert(branch, path))
      case 'record':
        return this.#record(schema, path)
      case 'later':
        return impossible(`the type ${schema.fullName} is not defined`)
    }
  }

  #union({ branches }: UnionSchema, convert: (branch: Schema) => Shape): Shape {
    if (branches.length === 0) return impossible('its union has no branches')
    const isAmbiguous = branches.filter(({ type }) => type !== 'null').length > 1
    return {
      kind: 'union',
      branches: branches.map((branch) => ({
        shape: convert(branch),
        label: isAmbiguous && branch.type !== 'null' ? typeName(branch) : undefined,
      })),
    }
  }

  /** An annotation of a field applies to its type, or to the branches of its union except null. */
  #record(schema: RecordSchema, path: string): Shape {
    const fields = schema.fields.map(({ name, type, attributes, doc }) => {
      const at = fieldPath(path, name)
      const convert = (each: Schema): Shape =>
        each.type === 'null' ? NULL : this.#annotated(each, this.convert(each, at), attributes, at)
      const shape = type.type === 'union' ? this.#union(type, convert) : convert(type)
      return { ...requiredField(name, shape), doc }
    })
    return { kind: 'object', name: schema.name.name, fields }
  }
}

/** Follows the annotations of Kafka Connect, and a logical type that Avro ignores, such as one on a field. */
function declaredShape(schema: Schema, attributes: JsonObject): Shape | undefined {
  if (logicalTypeOf(schema) !== undefined) return undefined
  const parameters = attributes.get('connect.parameters')
  const allowed = isObject(parameters) ? parameters.get('allowed') : undefined
  if (schema.type === 'string' && typeof allowed === 'string') {
    return choice(allowed.split(',').map(constant))
  }
  return namedTypeShape(
    attributes.get('connect.name') ?? attributes.get('logicalType'),
    schema.type,
  )
}

function floatShape(max: number): Shape {
  return {
    kind: 'number',
    min: inclusive(-max),
    max: inclusive(max),
    isFloat: true,
    bounds: 'type',
  }
}

function logicalShape(schema: Schema): Shape | undefined {
  const type = logicalTypeOf(schema)
  switch (type) {
    case undefined:
      return undefined
    case 'uuid':
      return { kind: 'string', format: 'uuid' }
    case 'decimal':
      return decimalShape((schema as { readonly attributes: JsonObject }).attributes)
    case 'big-decimal':
      // The Avro encoding of two bytes for the digits, and of the scale 2.
      return computed((each) => String.fromCharCode(4, each.int(1, 127), each.int(0, 255), 4))
    case 'duration':
      // Months, days and milliseconds, as little-endian integers.
      return computed((each) =>
        [11, 30, 0].map((max) => `${String.fromCharCode(each.int(0, max))}\0\0\0`).join(''),
      )
    default:
      return timeShape(type as TemporalType)
  }
}

function decimalShape(attributes: JsonObject): Shape {
  const scale = Number(attributes.get('scale') ?? 0)
  if (scale > MAX_DIGITS) return impossible(`its scale exceeds the limit of ${MAX_DIGITS}`)
  const exponent = Math.min(Number(attributes.get('precision')) - scale, MAX_DIGITS)
  const bound = (digits: bigint) => ({ value: { digits, exponent }, isExclusive: true })
  return { kind: 'number', min: bound(-1n), max: bound(1n), scale, bounds: 'type' }
}
