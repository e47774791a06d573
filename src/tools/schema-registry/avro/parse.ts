import { DefaultValidator, defaultError } from './defaults.ts'
import { isArray, isObject, type Json, type JsonObject, parseJson } from './json.ts'
import { inside, invalid, type SchemaLocation } from './location.ts'
import { aliasesOf, attributesOf, checkNumbers, doubleOf, textOf } from './properties.ts'
import { RecordResolver } from './record-resolver.ts'
import { isSame } from './same.ts'
import {
  type ArraySchema,
  type EnumSchema,
  type Field,
  type FixedSchema,
  type ForwardReference,
  isNamed,
  isPrimitive,
  type MapSchema,
  type Name,
  type NamedSchema,
  type Schema,
  type UnionSchema,
} from './schema.ts'

const SCHEMA_PROPERTIES: ReadonlySet<string> = new Set([
  'doc',
  'fields',
  'items',
  'name',
  'namespace',
  'size',
  'symbols',
  'values',
  'type',
  'aliases',
])
const ENUM_PROPERTIES: ReadonlySet<string> = new Set([...SCHEMA_PROPERTIES, 'default'])
const FIELD_PROPERTIES: ReadonlySet<string> = new Set([
  'default',
  'doc',
  'name',
  'order',
  'type',
  'aliases',
])
const ORDERS = ['ascending', 'descending', 'ignore']
/** The maximum length of a Java array. */
const MAX_SIZE = 2n ** 31n - 9n

/** Parses a sequence of texts. Each may use the types that earlier ones define. */
export class SchemaParser {
  readonly #isNew: boolean
  readonly #types = new Map<string, NamedSchema>()
  /** Actions deferred until all types of a text are known. */
  #deferred: (() => void)[] = []
  /** Whether any default is a record, which must be rechecked once all types are known. */
  #hasRecordDefault = false

  /** @param isNew whether to validate names and defaults, as on registration */
  constructor(isNew: boolean) {
    this.#isNew = isNew
  }

  /** @throws SyntaxError with the cause and the path */
  parse(text: string): Schema {
    return this.read(parseJson(text))
  }

  read(json: Json): Schema {
    const schema = this.#schema(json, { part: '', namespace: undefined, isNew: this.#isNew })
    if (this.#hasRecordDefault) {
      const completion = new RecordResolver((later) => this.#definition(later))
      for (const type of this.#types.values()) completion.complete(type)
    }
    const deferred = this.#deferred
    this.#deferred = []
    for (const action of deferred) action()
    return this.#known(schema)
  }

  #schema(json: Json, place: SchemaLocation): Schema {
    if (typeof json === 'string') return this.#find(json, place)
    if (isArray(json)) return this.#union(json, place)
    if (!isObject(json)) throw invalid('a schema must be a name, an object or an array', place)
    const type = textOf(json, 'type')
    switch (type) {
      case undefined:
        throw invalid('a schema requires a "type" that is a name', place)
      case 'record':
      case 'error':
        return this.#record(json, place)
      case 'enum':
        return this.#define(readEnum(json, place), place)
      case 'fixed':
        return this.#define(readFixed(json, place), place)
      case 'array':
        return this.#array(json, place)
      case 'map':
        return this.#map(json, place)
    }
    if (!isPrimitive(type)) return this.#find(type, place)
    return { type, attributes: attributesOf(json, SCHEMA_PROPERTIES) }
  }

  #find(name: string, place: SchemaLocation): Schema {
    const { namespace } = place
    if (isPrimitive(name)) return { type: name, attributes: new Map() }
    const fullName = namespace && !name.includes('.') ? `${namespace}.${name}` : name
    const known = this.#types.get(fullName) ?? this.#types.get(name)
    return known ?? { type: 'later', fullName, place }
  }

  #known(schema: Schema): Schema {
    if (schema.type === 'later') return this.#definition(schema)
    // If a type is defined twice, the first definition wins; its documentation may differ.
    return isNamed(schema) ? this.#types.get(schema.name.full)! : schema
  }

  #definition({ fullName, place }: ForwardReference): NamedSchema {
    const type = this.#types.get(fullName)
    if (!type) throw invalid(`the type ${fullName} is not defined`, place)
    return type
  }

  /** @param put receives the resolved type if `schema` is a forward reference */
  #whenResolved(schema: Schema, put: (known: Schema) => void): void {
    if (schema.type === 'later') this.#deferred.push(() => put(this.#known(schema)))
  }

  #define(type: NamedSchema, place: SchemaLocation): Schema {
    const { full } = type.name
    checkTypeName(type.name, place)
    const known = this.#types.get(full)
    if (!known) this.#types.set(full, type)
    else if (!isSame(known, type)) throw invalid(`${full} has two conflicting definitions`, place)
    return type
  }

  #union(json: readonly Json[], place: SchemaLocation): UnionSchema {
    const branches = json.map((branch, index) => this.#schema(branch, inside(place, index)))
    checkBranches(branches, place)
    for (const [index, branch] of branches.entries()) {
      this.#whenResolved(branch, (known) => {
        branches[index] = known
      })
    }
    if (branches.some(({ type }) => type === 'later')) {
      this.#deferred.push(() => checkBranches(branches, place))
    }
    return { type: 'union', branches }
  }

  #array(json: JsonObject, place: SchemaLocation): ArraySchema {
    const items = this.#part(json, 'items', place)
    const attributes = attributesOf(json, SCHEMA_PROPERTIES)
    checkNumbers(attributes, place)
    const array: ArraySchema = { type: 'array', items, attributes }
    this.#whenResolved(items, (known) => {
      array.items = known
    })
    return array
  }

  #map(json: JsonObject, place: SchemaLocation): MapSchema {
    const values = this.#part(json, 'values', place)
    const attributes = attributesOf(json, SCHEMA_PROPERTIES)
    checkNumbers(attributes, place)
    const map: MapSchema = { type: 'map', values, attributes }
    this.#whenResolved(values, (known) => {
      map.values = known
    })
    return map
  }

  #part(json: JsonObject, property: string, place: SchemaLocation): Schema {
    const part = json.get(property)
    if (part === undefined) throw invalid(`"${property}" is missing`, place)
    return this.#schema(part, inside(place, property))
  }

  #record(json: JsonObject, place: SchemaLocation): Schema {
    const named = readNamed(json, place, SCHEMA_PROPERTIES)
    checkNumbers(named.attributes, place)
    const { namespace } = named.name
    const fields = json.get('fields')
    if (!isArray(fields)) throw invalid('a record requires an array of "fields"', place)
    const inRecord = inside({ ...place, namespace }, 'fields')
    const record = {
      type: 'record' as const,
      ...named,
      isError: json.get('type') === 'error',
      fields: fields.map((field, index) => this.#field(field, inside(inRecord, index))),
    }
    const names = new Set<string>()
    for (const [index, { name }] of record.fields.entries()) {
      if (names.has(name)) {
        throw invalid(`${named.name.full} has a duplicate field ${name}`, inside(inRecord, index))
      }
      names.add(name)
    }
    return this.#define(record, place)
  }

  #field(json: Json, place: SchemaLocation): Field {
    if (!isObject(json)) throw invalid('a field must be an object', place)
    const name = textOf(json, 'name')
    if (name === undefined) throw invalid('a field requires a "name"', place)
    const type = this.#part(json, 'type', place)
    const value = json.get('default')
    const isNumber = type.type === 'float' || type.type === 'double'
    const field: Field = {
      name: checkName(name, place),
      type,
      doc: textOf(json, 'doc'),
      default: isNumber && typeof value === 'string' ? doubleOf(value, place) : value,
      order: readOrder(json, place),
      aliases: aliasesOf(json, place),
      attributes: attributesOf(json, FIELD_PROPERTIES),
    }
    if (place.isNew) this.#checkDefault(field, place)
    this.#whenResolved(type, (known) => {
      field.type = known
    })
    return field
  }

  #checkDefault(field: Field, place: SchemaLocation): void {
    const validator = new DefaultValidator({ definition: () => undefined, isComplete: () => true })
    const mismatch = defaultError(field, validator)
    if (mismatch) throw invalid(mismatch, place)
    this.#hasRecordDefault ||= validator.sawRecord
  }
}

function readNamed(json: JsonObject, place: SchemaLocation, own: ReadonlySet<string>) {
  const text = textOf(json, 'name')
  if (text === undefined) throw invalid('the type requires a "name"', place)
  const name = nameOf(text, textOf(json, 'namespace') ?? place.namespace, place)
  const aliases = new Map(
    aliasesOf(json, place).map((alias) => {
      const { full, ...rest } = nameOf(alias, name.namespace, place)
      return [full, { full, ...rest }]
    }),
  )
  return {
    name,
    doc: textOf(json, 'doc'),
    aliases: [...aliases.values()],
    attributes: attributesOf(json, own),
  }
}

function readEnum(json: JsonObject, place: SchemaLocation): EnumSchema {
  const symbols = json.get('symbols')
  if (!isArray(symbols)) throw invalid('an enum requires an array of "symbols"', place)
  const names = new Set<string>()
  for (const symbol of symbols) {
    if (typeof symbol !== 'string') throw invalid('enum symbols must be strings', place)
    if (names.has(symbol)) throw invalid(`the enum has a duplicate symbol ${symbol}`, place)
    names.add(checkName(symbol, place))
  }
  const value = textOf(json, 'default')
  if (value !== undefined && !names.has(value)) {
    throw invalid(`the default ${JSON.stringify(value)} is not a symbol of the enum`, place)
  }
  const named = readNamed(json, place, ENUM_PROPERTIES)
  return { type: 'enum', ...named, symbols: [...names], default: value }
}

function readFixed(json: JsonObject, place: SchemaLocation): FixedSchema {
  const size = json.get('size')
  if (typeof size !== 'bigint' || size < 0n || size > MAX_SIZE) {
    throw invalid('a fixed type requires a "size" that is a non-negative integer', place)
  }
  return { type: 'fixed', ...readNamed(json, place, SCHEMA_PROPERTIES), size: Number(size) }
}

function readOrder(json: JsonObject, place: SchemaLocation): string {
  const value = json.get('order')
  if (value === undefined) return 'ascending'
  const order = typeof value === 'string' ? value.toLowerCase() : ''
  if (!ORDERS.includes(order)) throw invalid(`"order" must be one of ${ORDERS.join(', ')}`, place)
  return order
}

/** @throws SyntaxError if a union contains a union or a duplicate type */
function checkBranches(branches: readonly Schema[], place: SchemaLocation): void {
  const names = new Set<string>()
  for (const branch of branches) {
    if (branch.type === 'later') continue
    if (branch.type === 'union') throw invalid('a union cannot directly contain a union', place)
    const name = isNamed(branch) ? branch.name.full : branch.type
    if (names.has(name)) throw invalid(`the union contains ${name} twice`, place)
    names.add(name)
  }
}

/** @throws SyntaxError if the name is invalid in a new schema */
function checkName(name: string, place: SchemaLocation): string {
  if (!place.isNew || /^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) return name
  const rule = 'use only A-Z, a-z, 0-9 and _, and do not start with a digit'
  throw invalid(`invalid name ${JSON.stringify(name)}: ${rule}`, place)
}

/** @param namespace applies unless `name` is a full name */
function nameOf(name: string, namespace: string | undefined, place: SchemaLocation): Name {
  const dot = name.lastIndexOf('.')
  const space = (dot < 0 ? namespace : name.slice(0, dot)) || undefined
  const simple = checkName(name.slice(dot + 1), place)
  return { name: simple, namespace: space, full: space ? `${space}.${simple}` : simple }
}

/** @throws SyntaxError if a type cannot have this name */
function checkTypeName(name: Name, place: SchemaLocation): void {
  if (isPrimitive(name.full))
    throw invalid(`${name.full} is a primitive type and cannot be redefined`, place)
  for (const part of name.namespace?.split('.') ?? []) checkName(part, place)
}
