/**
 * A JSON (RFC 8259) reader for the cases where `JSON.parse` loses information: it keeps numbers exact and
 * keys in order, can detect duplicate keys, and reports positions. The console's page uses it too, so it
 * must not import Node modules.
 */

/** A number in its source spelling, with every digit preserved. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** A JSON value. Objects are maps, so keys such as `__proto__` and `1` keep their order and meaning. */
export type Json<N = JsonNumber> = null | boolean | string | N | readonly Json<N>[] | JsonObject<N>
export type JsonObject<N = JsonNumber> = ReadonlyMap<string, Json<N>>

export const isObject = <N>(json: Json<N> | undefined): json is JsonObject<N> => json instanceof Map
export const isArray = <N>(json: Json<N> | undefined): json is readonly Json<N>[] =>
  Array.isArray(json)

/** A syntax tree that keeps the source spelling and duplicate keys. Offsets index into the text. */
export type JsonNode =
  | { readonly kind: 'scalar'; readonly offset: number; readonly text: string }
  | {
      readonly kind: 'object' | 'array'
      readonly offset: number
      readonly members: readonly JsonMember[]
    }

export interface JsonMember {
  /** The key in its source spelling, with quotes; undefined for an array element. */
  readonly name?: string
  readonly node: JsonNode
}

export interface JsonOptions {
  /** Maximum number of arrays and objects that may enclose a value (default: 1000). */
  readonly maxDepth?: number
  /** Maximum number of characters in a number (default: unlimited). */
  readonly maxNumberLength?: number
  /** Accepts line and block comments (default: false). */
  readonly allowComments?: boolean
  /** Fails on a key that appears twice in one object (default: false, and the last value wins). */
  readonly rejectDuplicateKeys?: boolean
}

/** Creates the caller's representation of each value, innermost first. */
export interface JsonBuilder<T> {
  /** Receives a string, a boolean or null, along with its source spelling. */
  literal(value: string | boolean | null, text: string, offset: number): T
  number(text: string, offset: number): T
  array(items: T[], offset: number): T
  object(entries: [key: string, value: T, keyText: string][], offset: number): T
}

export type JsonErrorKind = 'syntax' | 'depth' | 'numberLength' | 'duplicateKey'

export class JsonError extends SyntaxError {
  readonly line: number
  readonly column: number
  readonly kind: JsonErrorKind
  /** The message without the position. */
  readonly reason: string
  readonly offset: number

  constructor(kind: JsonErrorKind, reason: string, text: string, offset: number) {
    const { line, column } = positionAt(text, offset)
    super(`${reason} at line ${line}, column ${column}`)
    this.kind = kind
    this.reason = reason
    this.offset = offset
    this.line = line
    this.column = column
  }
}

/** Converts an offset to a 1-based line and column. LF, CRLF and CR each end a line. */
export function positionAt(text: string, offset: number): { line: number; column: number } {
  let line = 1
  let lineStart = 0
  for (let i = 0; i < offset; i++) {
    if (text[i] === '\n' || (text[i] === '\r' && text[i + 1] !== '\n')) {
      line++
      lineStart = i + 1
    }
  }
  return { line, column: offset - lineStart + 1 }
}

/** Parses a text into values with exact numbers. @throws JsonError */
export const parseJson = (text: string, options?: JsonOptions): Json =>
  buildJson(text, EXACT_VALUES, options)

/** Like {@link parseJson}, as a generator that pauses regularly. */
export const parseJsonInSlices = (text: string, options: JsonOptions): Generator<void, Json> =>
  new Reader(text, EXACT_VALUES, options).readInSlices()

/** Parses a text into a syntax tree. @throws JsonError */
export const parseJsonTree = (text: string, options?: JsonOptions): JsonNode =>
  buildJson(text, TREE, options)

/** Parses a text into the representation that `builder` creates. @throws JsonError */
export const buildJson = <T>(text: string, builder: JsonBuilder<T>, options: JsonOptions = {}): T =>
  new Reader(text, builder, options).read()

/** Returns a builder of {@link Json} values that converts each number with `number`. */
export const valueBuilder = <N>(number: (text: string) => N): JsonBuilder<Json<N>> => ({
  literal: (value) => value,
  number,
  array: (items) => items,
  object: (entries) => {
    const members = new Map<string, Json<N>>()
    for (const entry of entries) members.set(entry[0], entry[1])
    return members
  },
})

const EXACT_VALUES = valueBuilder((text) => new JsonNumber(text))

const TREE: JsonBuilder<JsonNode> = {
  literal: (_, text, offset) => ({ kind: 'scalar', offset, text }),
  number: (text, offset) => ({ kind: 'scalar', offset, text }),
  array: (items, offset) => ({ kind: 'array', offset, members: items.map((node) => ({ node })) }),
  object: (entries, offset) => ({
    kind: 'object',
    offset,
    members: entries.map(([, node, name]) => ({ name, node })),
  }),
}

/** The reader is recursive. This depth fits Node's default stack several times over. */
const DEFAULT_MAX_DEPTH = 1000
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
/** The text that an error message quotes: a word, a comment marker, or one character. */
const TOKEN = /[-\w]{1,20}|\/[/*]|./suy
const SLICE_LENGTH = 32 * 1024
/** Deeper values are read without a pause. */
const SLICED_DEPTH = 16
const QUOTE = 0x22
const BACKSLASH = 0x5c
const SPACE = 0x20

class Reader<T> {
  #offset = 0
  #sliceEnd = SLICE_LENGTH
  private readonly text: string
  private readonly builder: JsonBuilder<T>
  private readonly options: JsonOptions

  constructor(text: string, builder: JsonBuilder<T>, options: JsonOptions) {
    this.text = text
    this.builder = builder
    this.options = options
  }

  read(): T {
    return this.#whole(this.#value(0))
  }

  *readInSlices(): Generator<void, T> {
    return this.#whole(yield* this.#slicedValue(0))
  }

  #whole(value: T): T {
    if (this.#peek() !== undefined) this.#fail('unexpected text after the value')
    return value
  }

  #value(depth: number): T {
    const first = this.#peek()
    const start = this.#offset
    const { maxDepth = DEFAULT_MAX_DEPTH } = this.options
    if (depth > maxDepth) this.#fail(`nesting exceeds ${maxDepth} levels`, 'depth')
    switch (first) {
      case '{':
        return this.#object(depth + 1)
      case '[':
        return this.#array(depth + 1)
      case '"': {
        const text = this.#stringText()
        return this.builder.literal(this.#unquote(text, start), text, start)
      }
      case 't':
        return this.#keyword('true', true)
      case 'f':
        return this.#keyword('false', false)
      case 'n':
        return this.#keyword('null', null)
      default:
        return this.#number()
    }
  }

  #object(depth: number): T {
    const start = this.#offset++
    const entries: [string, T, string][] = []
    if (this.#accept('}')) return this.builder.object(entries, start)
    const seen = this.options.rejectDuplicateKeys ? new Set<string>() : undefined
    do {
      const [key, keyText] = this.#key(seen)
      entries.push([key, this.#value(depth), keyText])
    } while (this.#accept(','))
    if (!this.#accept('}')) this.#unexpected("',' or '}'")
    return this.builder.object(entries, start)
  }

  /** Consumes a property name and its colon. */
  #key(seen: Set<string> | undefined): [key: string, keyText: string] {
    if (this.#peek() !== '"') this.#unexpected('a property name in double quotes')
    const keyStart = this.#offset
    const keyText = this.#stringText()
    const key = this.#unquote(keyText, keyStart)
    if (seen?.has(key)) this.#fail(`duplicate key ${keyText}`, 'duplicateKey', keyStart)
    seen?.add(key)
    if (!this.#accept(':')) this.#unexpected("':'")
    return [key, keyText]
  }

  *#slicedValue(depth: number): Generator<void, T> {
    if (this.#offset > this.#sliceEnd) {
      this.#sliceEnd = this.#offset + SLICE_LENGTH
      yield
    }
    const first = this.#peek()
    if (depth >= SLICED_DEPTH || (first !== '{' && first !== '[')) return this.#value(depth)
    return yield* first === '{' ? this.#slicedObject(depth + 1) : this.#slicedArray(depth + 1)
  }

  *#slicedObject(depth: number): Generator<void, T> {
    const start = this.#offset++
    const entries: [string, T, string][] = []
    const seen = this.options.rejectDuplicateKeys ? new Set<string>() : undefined
    while (!this.#accept('}')) {
      if (entries.length > 0 && !this.#accept(',')) this.#unexpected("',' or '}'")
      const [key, keyText] = this.#key(seen)
      entries.push([key, yield* this.#slicedValue(depth), keyText])
    }
    return this.builder.object(entries, start)
  }

  *#slicedArray(depth: number): Generator<void, T> {
    const start = this.#offset++
    const items: T[] = []
    while (!this.#accept(']')) {
      if (items.length > 0 && !this.#accept(',')) this.#unexpected("',' or ']'")
      items.push(yield* this.#slicedValue(depth))
    }
    return this.builder.array(items, start)
  }

  #array(depth: number): T {
    const start = this.#offset++
    const items: T[] = []
    if (this.#accept(']')) return this.builder.array(items, start)
    do {
      items.push(this.#value(depth))
    } while (this.#accept(','))
    if (!this.#accept(']')) this.#unexpected("',' or ']'")
    return this.builder.array(items, start)
  }

  /** Consumes a string and returns its source text, including the quotes. */
  #stringText(): string {
    const { text } = this
    const start = this.#offset
    let end = start + 1
    for (let code = text.charCodeAt(end); code !== QUOTE; code = text.charCodeAt(++end)) {
      if (end >= text.length) this.#fail('unterminated string')
      if (code < SPACE) this.#fail('unescaped control character in a string', 'syntax', end)
      if (code === BACKSLASH) end++
    }
    this.#offset = end + 1
    return text.slice(start, end + 1)
  }

  #unquote(quoted: string, offset: number): string {
    if (!quoted.includes('\\')) return quoted.slice(1, -1)
    try {
      return JSON.parse(quoted)
    } catch {
      return this.#fail('invalid escape sequence in a string', 'syntax', offset)
    }
  }

  #number(): T {
    const start = this.#offset
    NUMBER.lastIndex = start
    if (!NUMBER.test(this.text)) this.#unexpected('a value')
    const text = this.text.slice(start, NUMBER.lastIndex)
    const { maxNumberLength: max = Infinity } = this.options
    if (text.length > max) {
      this.#fail(`a number has ${text.length} characters, more than ${max}`, 'numberLength')
    }
    this.#offset += text.length
    return this.builder.number(text, start)
  }

  #keyword(word: string, value: boolean | null): T {
    const start = this.#offset
    if (!this.text.startsWith(word, start)) this.#unexpected('a value')
    this.#offset += word.length
    return this.builder.literal(value, word, start)
  }

  /** Consumes the next character if it is the given one. */
  #accept(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#offset++
    return true
  }

  /** Skips whitespace and comments, and returns the next character without consuming it. */
  #peek(): string | undefined {
    while (this.#offset < this.text.length) {
      const next = this.text[this.#offset]
      if (next === ' ' || next === '\n' || next === '\r' || next === '\t') this.#offset++
      else if (next === '/' && this.options.allowComments) this.#skipComment()
      else return next
    }
    return undefined
  }

  #skipComment(): void {
    const { text } = this
    const isLine = text.startsWith('//', this.#offset)
    if (!isLine && !text.startsWith('/*', this.#offset)) this.#unexpected('a value')
    const terminator = isLine ? '\n' : '*/'
    const end = text.indexOf(terminator, this.#offset + 2)
    if (end < 0 && !isLine) this.#fail('unterminated comment')
    this.#offset = end < 0 ? text.length : end + terminator.length
  }

  #unexpected(expected: string): never {
    TOKEN.lastIndex = this.#offset
    const token = TOKEN.exec(this.text)?.[0]
    const found = token === undefined ? 'the end of the text' : describeToken(token)
    return this.#fail(`expected ${expected}, found ${found}`)
  }

  #fail(reason: string, kind: JsonErrorKind = 'syntax', offset = this.#offset): never {
    throw new JsonError(kind, reason, this.text, offset)
  }
}

function describeToken(token: string): string {
  if (token === '//' || token === '/*') return 'a comment'
  if (/^[!-~]+$/.test(token)) return `'${token}'`
  // A byte order mark or a no-break space would be invisible.
  return `U+${token.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`
}

/** Serializes a value without whitespace, optionally with its keys sorted. Numbers keep their spelling. */
export function printJson(json: Json, sortKeys = false): string {
  if (isArray(json)) return `[${json.map((item) => printJson(item, sortKeys)).join(',')}]`
  if (!isObject(json)) return json instanceof JsonNumber ? json.text : JSON.stringify(json)
  let members = ''
  for (const key of sortKeys ? [...json.keys()].sort() : json.keys()) {
    members += `${members === '' ? '' : ','}${quoted(key)}:${printJson(json.get(key)!, sortKeys)}`
  }
  return `{${members}}`
}

/** Text that needs no escapes. Testing for it is faster than `JSON.stringify`. */
const PLAIN_TEXT = /^[ !#-[\]-~]*$/

/** Returns the JSON of a string. */
export const quoted = (text: string): string =>
  PLAIN_TEXT.test(text) ? `"${text}"` : JSON.stringify(text)

/** Puts each member on its own line and changes only whitespace. Returns invalid JSON unchanged. */
export function indentJson(text: string, options?: JsonOptions): string {
  const print = (node: JsonNode, indent: string): string => {
    if (node.kind === 'scalar') return node.text
    const [open, close] = node.kind === 'array' ? '[]' : '{}'
    if (node.members.length === 0) return `${open}${close}`
    const inner = `${indent}  `
    const lines = node.members.map(
      ({ name, node }) => `${inner}${name === undefined ? '' : `${name}: `}${print(node, inner)}`,
    )
    return `${open}\n${lines.join(',\n')}\n${indent}${close}`
  }
  try {
    return print(parseJsonTree(text, options), '')
  } catch (error) {
    if (error instanceof JsonError) return text
    throw error
  }
}
