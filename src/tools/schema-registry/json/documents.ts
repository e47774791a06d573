import {
  isArray,
  isObject,
  type Json,
  JsonError,
  type JsonObject,
  parseJson,
} from '../../../util/json.ts'
import { checkKeywords, type Draft, draftOf, metaSchema } from './draft.ts'
import { escapeName } from './incompatibility.ts'
import { LISTS, PARTS, REFERENCES, TABLES } from './keywords.ts'
import { checkPattern } from './pattern.ts'
import { type Resource, Schema, type Scope } from './schema.ts'

/** A submitted schema and its named references. */
export interface SchemaSource {
  readonly schema: string
  readonly references: readonly { readonly name: string; readonly schema: string }[]
}

/** The base URI of a schema without an `$id`. */
const DEFAULT_BASE_URI = 'schema:///'
/** The default that Confluent documents. */
const DEFAULT_DRAFT = 7

/** This depth fits the stack several times over, even while ajv validates the schema. */
const MAX_DEPTH = 200
/** The limit of Jackson, the JSON parser in Confluent Schema Registry. */
const MAX_NUMBER_LENGTH = 1000

/** @throws SyntaxError */
function readJson(text: string): Json {
  try {
    return parseJson(text, { maxDepth: MAX_DEPTH, maxNumberLength: MAX_NUMBER_LENGTH })
  } catch (error) {
    if (!(error instanceof JsonError) || error.kind !== 'depth') throw error
    throw new SyntaxError(`the schema is nested more than ${MAX_DEPTH} levels deep`)
  }
}

function absolute(uri: string, base: string): string {
  try {
    return new URL(uri, base).href
  } catch {
    return uri
  }
}

/** Splits a reference at the first `#`. */
function splitReference(reference: string): [uri: string, fragment: string] {
  const at = reference.indexOf('#')
  return at === -1 ? [reference, ''] : [reference.slice(0, at), reference.slice(at + 1)]
}

/** A schema and all its references. Nothing is fetched over the network. */
export class Documents implements Scope {
  readonly main: Schema
  readonly json: Json
  readonly #root: Resource
  readonly #resources = new Map<string, Resource>()
  /** Subschemas with their own `$id`. */
  readonly #embedded = new Map<Json, Resource>()
  readonly #schemas = new Map<Json, Schema>()

  /** @throws SyntaxError if the schema is invalid or has an unresolvable reference */
  constructor({ schema, references }: SchemaSource) {
    const others = references.map(({ name, schema }) => this.#add(readJson(schema), name))
    const plain: unknown = JSON.parse(schema)
    this.json = readJson(schema)
    checkKeywords(plain, draftIn(this.json) ?? DEFAULT_DRAFT)
    this.#root = this.#add(this.json, '')
    for (const other of others) this.#checkParts(other.root, other, [])
    this.#checkParts(this.json, this.#root, [])
    this.main = this.schemaOf(this.json, this.#root)
  }

  schemaOf(json: Json, parent: Resource): Schema {
    let schema = this.#schemas.get(json)
    if (!schema) {
      schema = new Schema(json, this.#embedded.get(json) ?? parent, this)
      this.#schemas.set(json, schema)
    }
    return schema
  }

  resolve(reference: string, from: Resource, isDynamic: boolean): Schema {
    const [uri, fragment] = splitReference(reference)
    const resource = uri === '' ? from : this.#find(uri, from)
    // A dynamic reference resolves to the outermost matching anchor, so an extending schema can
    // override it.
    const outermost = this.#root.dynamicAnchors.get(fragment)
    if (isDynamic && outermost !== undefined && resource.dynamicAnchors.has(fragment)) {
      return this.schemaOf(outermost, this.#root)
    }
    const anchored = fragment === '' ? resource.root : resource.anchors.get(fragment)
    if (anchored !== undefined) return this.schemaOf(anchored, resource)
    const schema = fragment.startsWith('/') ? this.#follow(fragment, resource) : undefined
    if (schema) return schema
    throw new SyntaxError(`cannot resolve ${JSON.stringify(reference)} to a schema`)
  }

  #find(uri: string, from: Resource): Resource {
    const name = absolute(uri, from.uri)
    const resource =
      this.#resources.get(name) ?? this.#resources.get(absolute(uri, DEFAULT_BASE_URI))
    if (resource) return resource
    const draft = draftOf(name)
    if (draft) return this.#add(readJson(JSON.stringify(metaSchema(draft))), name)
    throw new SyntaxError(
      `${JSON.stringify(uri)} is neither a part of the schema nor the name of one of its references`,
    )
  }

  #follow(pointer: string, start: Resource): Schema | undefined {
    let json: Json | undefined = start.root
    let resource = start
    for (const step of pointer.slice(1).split('/')) {
      const name = decode(step).replaceAll('~1', '/').replaceAll('~0', '~')
      json = isArray(json) ? json[Number(name)] : isObject(json) ? json.get(name) : undefined
      if (json === undefined) return undefined
      resource = this.#embedded.get(json) ?? resource
    }
    return typeof json === 'boolean' || isObject(json) ? this.schemaOf(json, resource) : undefined
  }

  #add(root: Json, name: string): Resource {
    const uri = absolute(name, DEFAULT_BASE_URI)
    const resource = this.#enter(root, uri, draftIn(root) ?? DEFAULT_DRAFT)
    this.#resources.set(uri, resource)
    return resource
  }

  /** Registers a document or a subschema with an `$id`, including its anchors and nested resources. */
  #enter(root: Json, base: string, draft: Draft): Resource {
    const id = isObject(root) ? root.get(draft === 4 ? 'id' : '$id') : undefined
    const [uri] = splitReference(typeof id === 'string' ? absolute(id, base) : base)
    const anchors = new Map<string, Json>()
    const dynamicAnchors = new Map<string, Json>()
    const resource = { uri, draft, root, anchors, dynamicAnchors }
    this.#resources.set(uri, resource)
    this.#embedded.set(root, resource)
    const visit = (schema: Json): void => {
      if (!isObject(schema)) return
      const id = schema.get(draft === 4 ? 'id' : '$id')
      if (schema !== root && typeof id === 'string' && !id.startsWith('#')) {
        this.#enter(schema, uri, draftIn(schema) ?? draft)
        return
      }
      if (typeof id === 'string' && id.startsWith('#')) anchors.set(id.slice(1), schema)
      for (const keyword of ['$anchor', '$dynamicAnchor']) {
        const anchor = schema.get(keyword)
        if (typeof anchor !== 'string') continue
        anchors.set(anchor, schema)
        if (keyword === '$dynamicAnchor') dynamicAnchors.set(anchor, schema)
      }
      if (schema.get('$recursiveAnchor') === true) dynamicAnchors.set('', schema)
      forEachPart(schema, (part) => visit(part))
    }
    visit(root)
    return resource
  }

  /**
   * Validates all patterns and references.
   *
   * @param path the path of the schema
   */
  #checkParts(schema: Json, parent: Resource, path: (string | number)[]): void {
    if (!isObject(schema)) return
    const resource = this.#embedded.get(schema) ?? parent
    try {
      const pattern = schema.get('pattern')
      if (typeof pattern === 'string') checkPattern(pattern)
      const patterns = schema.get('patternProperties')
      if (isObject(patterns)) for (const pattern of patterns.keys()) checkPattern(pattern)
      if (REFERENCES.some((keyword) => schema.has(keyword))) {
        this.#checkReferences(this.schemaOf(schema, resource))
      }
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
      const place = path.map((name) => `/${escapeName(String(name))}`).join('')
      throw new SyntaxError(`#${place}: ${error.message}`)
    }
    forEachPart(schema, (part, ...names) => {
      path.push(...names)
      this.#checkParts(part, resource, path)
      path.length -= names.length
    })
  }

  /** Schemas whose reference chains are known to terminate. */
  readonly #terminating = new Set<Schema>()

  #checkReferences(start: Schema): void {
    const passed = new Set<Schema>()
    let schema: Schema | undefined = start
    while (schema && !this.#terminating.has(schema)) {
      if (passed.has(schema)) throw new SyntaxError('circular $ref')
      passed.add(schema)
      schema = schema.references[0]
    }
    for (const schema of passed) this.#terminating.add(schema)
  }
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

const draftIn = (root: Json): Draft | undefined =>
  isObject(root) ? draftOf(root.get('$schema')) : undefined

/** Visits the direct subschemas, each with its relative path. */
function forEachPart(
  schema: JsonObject,
  visit: (part: Json, ...names: readonly (string | number)[]) => void,
): void {
  for (const [keyword, value] of schema) {
    if (isObject(value) && PARTS.has(keyword)) visit(value, keyword)
    else if (isObject(value) && TABLES.has(keyword)) {
      for (const [name, part] of value) visit(part, keyword, name)
    } else if (isArray(value) && LISTS.has(keyword)) {
      for (const [index, part] of value.entries()) visit(part, keyword, index)
    }
  }
}
