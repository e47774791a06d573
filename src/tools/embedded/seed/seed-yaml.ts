import type { Alias, Document, Node, Pair, Scalar, YAMLError } from 'yaml'
import { heapLimitBytes } from '../../../env/process/heap.ts'
import { isArray, isObject, type Json, JsonNumber, positionAt } from '../../../util/json.ts'
import { YamlScalar } from '../../record-io/values/exact-records.ts'
import type { Outline } from './seed-lines.ts'
import { requireHeapForYaml } from './yaml-memory.ts'

type Yaml = typeof import('yaml')
type Path = readonly (string | number)[]
type ConvertMember = (item: unknown, name?: string) => Json

/** Limits what aliases add to a file. Each node counts as a few characters beyond its text. */
const MAX_EXPANSION = 64_000_000
const NODE_WEIGHT = 16
/** An expanded mapping takes about 200 bytes, and its conversion needs more. */
const HEAP_BYTES_PER_CHARACTER = 32
const MAX_DEPTH = 1000
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
const DECIMAL = /^([+-]?)(\d*)(?:\.(\d*))?([eE][+-]?\d+)?$/
const TAG = 'tag:yaml.org,2002:'
/** The library's check for duplicate keys takes quadratic time. */
const PARSE_OPTIONS = { uniqueKeys: false, intAsBigInt: true }

/** A parsed YAML seed. */
export interface YamlSeed {
  readonly json: Json
  readonly warnings: readonly string[]
  /** Parses the text again, so that the syntax tree is not retained. */
  readonly outline: () => Outline | undefined
}

/**
 * Converts YAML to exact JSON, with aliases and merge keys resolved. An empty file is an empty seed.
 *
 * @throws TypeError with the line
 */
export async function parseYaml(content: string): Promise<YamlSeed> {
  const yaml = await loadYaml()
  const text = withLineFeeds(content)
  requireHeapForYaml(new yaml.Lexer().lex(text))
  const document = yaml.parseDocument(text, PARSE_OPTIONS)
  const problem =
    document.errors[0] ?? document.warnings.find(({ code }) => code === 'TAG_RESOLVE_FAILED')
  if (problem !== undefined) throw new TypeError(describeProblem(problem, text))
  const converter = new Converter(yaml, document, text)
  const json = converter.value(document.contents, [], false) ?? new Map()
  return { json, warnings: converter.warnings, outline: await outlineParser(text) }
}

/** Returns {@link YamlSeed.outline} for a text. */
export async function outlineParser(content: string): Promise<YamlSeed['outline']> {
  const yaml = await loadYaml()
  const text = withLineFeeds(content)
  return () => outlineOf(yaml, yaml.parseDocument(text, PARSE_OPTIONS).contents, text)
}

/** yaml is a CommonJS package: its default export works in every bundle, but named exports do not. */
const loadYaml = async (): Promise<Yaml> => (await import('yaml')).default

const withLineFeeds = (text: string): string => text.replaceAll(/\r\n?/g, '\n')

function describeProblem({ code, message, pos }: YAMLError, text: string): string {
  const { line } = positionAt(text, pos[0])
  if (code === 'MULTIPLE_DOCS') return `line ${line}: the file must have only one YAML document`
  // The library would quote the value, which can be a password.
  if (code === 'TAG_RESOLVE_FAILED')
    return `line ${line}: unresolved tag; put a value that starts with ! in quotes`
  if (code === 'UNEXPECTED_TOKEN' && /^Block scalar header|^Not a YAML token/.test(message)) {
    return `line ${line}: invalid block scalar; put a value that starts with | or > in quotes`
  }
  const hasNoBreakSpace = text.split('\n')[line - 1]?.includes('\u00a0')
  const hint = hasNoBreakSpace
    ? '; the line has a no-break space (U+00A0), which is not a space in YAML'
    : ''
  // The message continues with an excerpt of the text.
  return message.replace(/:\n[\s\S]*/, '') + hint
}

function outlineOf(yaml: Yaml, node: unknown, text: string, key?: Node): Outline | undefined {
  if (!yaml.isNode(node)) return undefined
  return {
    line: () => positionAt(text, (key ?? node).range![0]).line,
    *members() {
      if (yaml.isSeq(node)) {
        for (const [i, item] of node.items.entries()) yield [i, outlineOf(yaml, item, text)]
      } else if (yaml.isMap(node)) {
        for (const { key, value } of node.items as Pair<Scalar>[]) {
          yield [key.source ?? '', outlineOf(yaml, value, text, key)]
        }
      }
    },
  }
}

class Converter {
  readonly warnings: string[] = []
  readonly #targets = new Map<Alias, Node | undefined>()
  readonly #maxExpansion = Math.min(
    MAX_EXPANSION,
    Math.floor(heapLimitBytes() / HEAP_BYTES_PER_CHARACTER),
  )
  #expansion = 0
  private readonly yaml: Yaml
  private readonly text: string

  constructor(yaml: Yaml, document: Document, text: string) {
    this.yaml = yaml
    this.text = text
    // The library searches the whole document for each alias.
    const anchors = new Map<string, Node>()
    yaml.visit(document, {
      Node: (_, node) => {
        if (yaml.isAlias(node)) this.#targets.set(node, anchors.get(node.source))
        else if (node.anchor !== undefined) anchors.set(node.anchor, node)
      },
    })
  }

  /** @param isCopy whether the node is reached through an alias */
  value(node: unknown, path: Path, isCopy: boolean, depth = 0): Json {
    const { yaml } = this
    if (!yaml.isNode(node)) return null
    if (depth > MAX_DEPTH)
      this.#fail(node, `nesting exceeds ${MAX_DEPTH} levels, or an alias contains itself`)
    if (isCopy) this.#expansion += NODE_WEIGHT + (yaml.isScalar(node) ? node.source!.length : 0)
    if (this.#expansion > this.#maxExpansion) {
      this.#fail(node, `aliases expand to more than the limit of ${this.#maxExpansion} characters`)
    }
    if (yaml.isAlias(node)) return this.value(this.#target(node), path, true, depth + 1)
    if (yaml.isScalar(node)) return this.#scalar(node, path)
    if (node.tag !== undefined && node.tag !== `${TAG}map` && node.tag !== `${TAG}seq`) {
      this.#fail(node, `the tag ${node.tag} is not supported`)
    }
    const member = (item: unknown, step?: string | number): Json =>
      this.value(item, step === undefined ? path : childPath(path, step), isCopy, depth + 1)
    return yaml.isSeq(node) ? node.items.map(member) : this.#map(node.items, member, isCopy)
  }

  #map(pairs: readonly Pair[], member: ConvertMember, isCopy: boolean): Json {
    const map = new Map<string, Json>()
    const own = new Set<string>()
    for (const { key: written, value } of pairs) {
      const key = this.yaml.isAlias(written) ? this.#target(written) : (written as Node)
      if (!this.yaml.isScalar(key))
        this.#fail(key, 'a key must be a scalar; put a value that starts with {{ in quotes')
      const name = key.source ?? ''
      if (isCopy) this.#expansion += name.length
      if (name === '<<' && key.type === 'PLAIN') {
        this.#merge(map, key, value, member)
      } else {
        if (own.has(name)) this.#fail(key, `duplicate key ${name}`)
        own.add(name)
        map.set(name, member(value, name))
      }
    }
    return map
  }

  /** Applies a merge key, whose value is a mapping or a list of mappings. Existing entries take precedence. */
  #merge(map: Map<string, Json>, key: Scalar, value: unknown, member: ConvertMember): void {
    const nodes = this.yaml.isSeq(value) ? value.items : [value]
    // An alias can also refer to a list.
    const sources = nodes
      .map((node) => member(node))
      .flatMap((json) => (isArray(json) ? json : [json]))
    for (const source of sources) {
      if (!isObject(source)) this.#fail(key, 'the value of the merge key << must be a mapping')
      for (const [name, item] of source) {
        map.getOrInsert(name, item)
      }
    }
  }

  #scalar(node: Scalar, path: Path): Json {
    const { value, source = '' } = node
    if (value === null || typeof value === 'string') return value
    if (typeof value === 'symbol') return source
    if (path[0] === 'config' && path.length === 2) return settingOf(value, source)
    const role = roleOf(path)
    if (value instanceof Date) return role === 'payload' ? source : value.toISOString()
    if (value instanceof Uint8Array) {
      if (role === 'payload') return new Map([['base64', source]])
      this.#fail(node, '!!binary is supported only for a whole key, value or header')
    }
    if (typeof value === 'boolean') {
      return role === 'payload' ? new YamlScalar(String(value), source) : value
    }
    if (JSON_NUMBER.test(source)) return new JsonNumber(source)
    const number = jsonNumber(value as number | bigint, source)
    const hasLeadingZero = /^[+-]?0\d/.test(source)
    if (role === 'payload') {
      const text = JSON.stringify(hasLeadingZero ? source : String(value))
      return new YamlScalar(number === undefined || hasLeadingZero ? text : number, source)
    }
    if (number !== undefined && !(hasLeadingZero && role === 'inside'))
      return new JsonNumber(number)
    // A padded month, day or hour. Longer forms can be identifiers, or octal in YAML 1.1.
    if (/^0\d$/.test(source)) {
      this.warnings[0] ??= `line ${positionAt(this.text, node.range![0]).line}: ${source} is stored as the number ${number}; put it in quotes to store it as a string`
      return new JsonNumber(number!)
    }
    return this.#fail(
      node,
      `JSON has no number ${source}: put it in quotes to store it as a string`,
    )
  }

  #target(alias: Alias): Node {
    return (
      this.#targets.get(alias) ??
      this.#fail(alias, 'the alias has no anchor; put a value that starts with * in quotes')
    )
  }

  #fail(node: Node, message: string): never {
    throw new TypeError(`line ${positionAt(this.text, node.range![0]).line}: ${message}`)
  }
}

/** Long enough for {@link roleOf} to see that a node is inside a payload. */
const MAX_PATH = 12

const childPath = (path: Path, step: string | number): Path =>
  path.length < MAX_PATH ? [...path, step] : path

/** Tells whether a node is a record's whole key, value or header value, or a part of one. */
function roleOf(path: Path): 'payload' | 'inside' | 'structure' {
  const start = path.findIndex((step, i) => step === 'records' && typeof path[i + 1] === 'number')
  // In a project file, the path starts with `seed`, and with an index if that is a list.
  const section = path.find((step) => step !== 'seed' && typeof step === 'string')
  const [topicField, generateField, member] = path.slice(path.indexOf('topics') + 2)
  const isTemplate = topicField === 'generate' && generateField === 'template'
  if (section === 'topics' && isTemplate && member !== undefined) return 'inside'
  if (start < 0 || section !== 'topics') return 'structure'
  const [field, header] = path.slice(start + 2)
  const headerSteps = typeof header === 'number' ? 2 : 1
  if (field !== 'key' && field !== 'value' && field !== 'headers') return 'structure'
  const end = start + 3 + (field === 'headers' ? headerSteps : 0)
  return path.length === end ? 'payload' : 'inside'
}

/** Keeps both the value and the text of a project file's setting, because its type decides between them. */
function settingOf(value: unknown, source: string): Json {
  // YAML 1.1 also has booleans such as `yes`, which Kafka does not accept.
  if (typeof value === 'boolean' && source.toLowerCase() !== String(value)) return value
  if (typeof value !== 'number' && typeof value !== 'bigint') return source
  const number = jsonNumber(value, source)
  return number === undefined ? source : new YamlScalar(number, source)
}

/** Respells a YAML number such as `+.5` or `0x1F` with all its digits. Undefined if it is not finite. */
function jsonNumber(value: number | bigint, source: string): string | undefined {
  const [, sign, whole, fraction, exponent = ''] = DECIMAL.exec(source) ?? []
  if (typeof value === 'bigint' || sign === undefined) {
    return typeof value === 'bigint' || Number.isFinite(value) ? String(value) : undefined
  }
  const digits = whole!.replace(/^0+/, '') || '0'
  return `${sign === '-' ? '-' : ''}${digits}${fraction ? `.${fraction}` : ''}${exponent}`
}
