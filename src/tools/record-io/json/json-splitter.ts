import { SizeLimitError } from '../../../util/text.ts'
import { DEFAULT_LIMITS } from '../read/read-limits.ts'
import { AS_LINES, ReadingError } from '../read/row-options.ts'

/** A 1-based position in a file. */
interface Position {
  readonly line: number
  readonly column: number
}

/** The position in the file of the text that follows removed elements. */
interface Gap extends Position {
  /** The index in the document's remaining text. */
  readonly offset: number
}

/** The text of a JSON value, with the position at which it starts. */
export interface JsonItem extends Position {
  readonly text: string
  /** Whether the text is a whole line of a file with one row per line. */
  readonly isLine?: boolean
  /** Whether that line is the last, and has no line end. */
  readonly isUnterminated?: boolean | undefined
  /** The document's field whose array has this element. */
  readonly field?: string | undefined
  /** The place in a document, which replaces the position in errors. */
  readonly path?: string
  readonly gaps?: readonly Gap[]
}

interface PendingItem extends JsonItem {
  text: string
}

/**
 * The number of brackets around the values to return:
 * - 0: documents, each of which starts on a new line.
 * - 1: the elements of the array that the text starts with.
 * - 2: the elements of each document's array fields, followed by the document with those arrays emptied.
 */
export type SplitDepth = 0 | 1 | 2

/** The characters that can change the state. */
const SYMBOLS = /[\r\n"\\,[\]{}]/g
const FIRST_OF_VALUE = /[^ \t]/g

/** Splits a stream of text into JSON values, which the caller validates. */
export class JsonSplitter {
  #chunk = ''
  /** The index up to which the chunk's text has been assigned to values. */
  #consumed = 0
  readonly #items: JsonItem[] = []
  /** Receives the text outside the elements. */
  #document: PendingItem = { text: '', line: 1, column: 1 }
  #gaps: Gap[] = []
  #parts = 0
  #element: PendingItem | undefined
  #state: 'outside' | 'inArray' | 'ended' = 'outside'
  #depth = 0
  #hasComma = false
  #isInString = false
  /** The content of the last string outside the elements, which is the name before an array. */
  #name = ''
  #field: string | undefined
  #line = 1
  #column = 1
  /** The previous character, if it was a symbol that was not escaped. */
  #previous = ''
  private readonly splitDepth: SplitDepth
  private readonly limits

  constructor(splitDepth: SplitDepth, limits = DEFAULT_LIMITS) {
    this.splitDepth = splitDepth
    this.limits = limits
  }

  /** Returns the values that a chunk completes. @throws TypeError with the line */
  split(chunk: string): JsonItem[] {
    this.#chunk = chunk
    this.#consumed = 0
    let at = 0
    while (at < chunk.length) {
      const awaitsValue = this.#state !== 'outside' && this.#element === undefined
      const pattern = awaitsValue ? FIRST_OF_VALUE : SYMBOLS
      pattern.lastIndex = at
      const next = pattern.test(chunk) ? pattern.lastIndex - 1 : chunk.length
      if (next > at) this.#previous = ''
      this.#column += next - at
      if (next < chunk.length) this.#read(chunk[next]!, next)
      at = next + 1
    }
    this.#consume(chunk.length)
    return this.#items.splice(0)
  }

  /** Returns the last document. @throws TypeError if an array is incomplete */
  end(): JsonItem[] {
    if (this.#state === 'inArray') {
      const line = this.#element?.line ?? this.#line
      throw new TypeError(`line ${line}: the element or the JSON array is not closed`)
    }
    if (this.splitDepth !== 1) this.#endDocument()
    return this.#items.splice(0)
  }

  #read(character: string, at: number): void {
    const previous = this.#previous
    const isEscaped = this.#isInString && previous === '\\'
    this.#previous = isEscaped ? '' : character
    if (character === '\r' || character === '\n') {
      if (character === '\r' || previous !== '\r') this.#line++
      this.#endLine(at)
      return
    }
    if (this.#isInString) {
      if (character === '"' && !isEscaped) this.#endString(at)
    } else if (this.#state === 'inArray') this.#readInArray(character, at)
    else if (this.#state === 'outside') this.#readOutside(character, at)
    else if (character.trim() !== '') {
      throw new ReadingError(`line ${this.#line}: unexpected text after the JSON array`, [AS_LINES])
    }
    this.#column++
  }

  #endLine(at: number): void {
    this.#column = 1
    // A string cannot span lines, so a missing quote affects only one.
    this.#isInString = false
    if (this.splitDepth === 1 || this.#depth > 0) return
    this.#consume(at + 1)
    this.#endDocument()
  }

  #endString(at: number): void {
    if (this.#isAtFieldLevel()) this.#consume(at)
    this.#isInString = false
  }

  #isAtFieldLevel(): boolean {
    return this.splitDepth === 2 && this.#depth === 1
  }

  #readOutside(character: string, at: number): void {
    if (character === '"' && this.#isAtFieldLevel()) {
      this.#consume(at + 1)
      this.#countPart()
      this.#name = ''
    }
    this.#nest(character)
    if (character !== '[' || this.splitDepth === 0 || this.#depth !== this.splitDepth) return
    this.#consume(at + 1)
    this.#countPart()
    this.#state = 'inArray'
    this.#hasComma = false
    if (this.splitDepth === 2) this.#field = unescaped(this.#name)
  }

  /** Bounds the memory of a document, whose text has one piece for each top-level string and array. */
  #countPart(): void {
    const { rowValues } = this.limits
    if (++this.#parts <= 2 * rowValues) return
    throw new SizeLimitError(
      `line ${this.#document.line}: the document exceeds ${rowValues} values`,
    )
  }

  #readInArray(character: string, at: number): void {
    const isBetweenElements = this.#depth === this.splitDepth
    if (isBetweenElements && (character === ',' || character === ']')) {
      this.#endElement(character, at)
      return
    }
    if (this.#element === undefined) {
      this.#consume(at)
      this.#element = { text: '', line: this.#line, column: this.#column, field: this.#field }
    }
    if (!isBetweenElements || character !== '}') this.#nest(character)
  }

  #nest(character: string): void {
    if (character === '"') this.#isInString = true
    else if (character === '[' || character === '{') this.#depth++
    else if (character === ']' || character === '}') this.#depth--
  }

  #endElement(separator: ',' | ']', at: number): void {
    this.#consume(at)
    this.#hasComma ||= separator === ','
    if (this.#element !== undefined) this.#items.push(this.#element)
    else if (this.#hasComma) {
      throw new TypeError(
        `line ${this.#line}: expected a value before '${separator}'; remove the extra comma`,
      )
    }
    this.#element = undefined
    if (separator === ',') return
    this.#depth--
    this.#state = this.splitDepth === 1 ? 'ended' : 'outside'
    this.#gaps.push({ offset: this.#document.text.length, line: this.#line, column: this.#column })
  }

  #endDocument(): void {
    const text = this.#document.text.trimEnd()
    if (text !== '') this.#items.push({ ...this.#document, text, gaps: this.#gaps })
    this.#document = { text: '', line: this.#line, column: 1 }
    this.#gaps = []
    this.#parts = 0
    this.#depth = 0
  }

  /** Appends the chunk's text before `end` to the open value. The text between elements is discarded. */
  #consume(end: number): void {
    const text = this.#chunk.slice(this.#consumed, end)
    this.#consumed = end
    const item = this.#state === 'outside' ? this.#document : this.#element
    if (item === undefined) return
    item.text += text
    if (this.#isInString && this.#isAtFieldLevel()) this.#name += text
    const { rowLength } = this.limits
    if (item.text.length <= rowLength) return
    const kind = item === this.#document ? 'document' : 'element'
    throw new SizeLimitError(`line ${item.line}: the ${kind} exceeds ${rowLength} characters`)
  }
}

function unescaped(name: string): string {
  try {
    return JSON.parse(`"${name}"`)
  } catch {
    // The document's validation reports the error.
    return name
  }
}

const TOKENS = /("(?:[^"\\\n]|\\.)*")(\s*:)?|[[\]{}]/g

function stepOf(name: string): string {
  if (/^[\w-]+$/.test(name)) return `.${name}`
  return name.includes('"') ? `['${name}']` : `["${name}"]`
}

/** A top-level field needs no quotes. */
const pathOf = (names: readonly string[]): string =>
  names.length === 1 ? names[0]! : names.map(stepOf).join('').replace(/^\./, '')

/** Returns the paths of the fields that hold arrays of objects, outside of arrays, given the start of a document. */
export function arrayFields(text: string): string[] {
  const found = new Set<string>()
  /** For each open object, its current field. An open array is undefined. */
  const path: (string | undefined)[] = []
  for (const [token, name, colon] of text.matchAll(TOKENS)) {
    if (colon) path[path.length - 1] = unescaped(name!.slice(1, -1))
    else if (token === '}' || token === ']') path.pop()
    else if (token === '[') path.push(undefined)
    else if (token === '{') {
      const isElement = path.length > 1 && path.indexOf(undefined) === path.length - 1
      if (isElement) found.add(pathOf(path.slice(0, -1) as string[]))
      path.push('')
    }
  }
  return [...found]
}
