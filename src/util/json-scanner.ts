/** Checks JSON bytes without building values, which is several times as fast as `parseJson`. */

const TAB = 0x09
const SPACE = 0x20
const QUOTE = 0x22
const PLUS = 0x2b
const COMMA = 0x2c
const MINUS = 0x2d
const DOT = 0x2e
const ZERO = 0x30
const NINE = 0x39
const COLON = 0x3a
const UPPER_E = 0x45
const LOWER_E = 0x65
const BACKSLASH = 0x5c
const OPEN_ARRAY = 0x5b
const CLOSE_ARRAY = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
/** The escapes that `JSON.stringify` writes in the same way. */
const ESCAPES = '"\\bfnrt'
const MAX_DEPTH = 100
/** Maximum number of keys in the enclosing objects. The search for duplicates is quadratic. */
const MAX_KEYS = 256
/** A double preserves 15 digits, and is printed with an exponent if it starts with 0.000000. */
const MAX_DOUBLE_DIGITS = 15
const MAX_SMALL_DIGITS = 8
/** The result of a scan that leaves a text to the parser. */
export const DECLINED = -1
const KEYWORDS = ['true', 'false', 'null']

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= NINE
const byteAt = (bytes: Buffer, at: number): number => (at < bytes.length ? bytes[at]! : 0)

/**
 * Accepts only valid JSON without duplicate keys that `printJson` would print unchanged, apart from spaces.
 * It declines rare forms such as `\u` escapes, so the caller must fall back to `parseJson`. It does not
 * validate UTF-8. The private methods take a position and return the next one, or `DECLINED`.
 */
export class JsonScanner {
  /** Whether the last value has spaces between its tokens. */
  hasSpaces = false
  /** Whether `JSON.parse` certainly preserves the last value's numbers and the order of its keys. */
  isPortable = true
  /** The range that {@link findScalar} has found. */
  scalarStart = 0
  scalarEnd = 0
  /** The JSON of each key on the way to the member. */
  readonly #names: readonly Buffer[]
  readonly #isPath: boolean
  readonly #keyHashes = new Int32Array(MAX_KEYS)
  #keyCount = 0
  /** The number of names whose values enclose the current position. */
  #enteredNames = 0
  /** Whether a top-level key may be the text of the path, and so take precedence over it. */
  #isShadowed = false
  #memberStart = 0
  #memberEnd = 0

  /** @param member the top-level key that {@link memberText} returns, or the keys of a path */
  constructor(member: string | readonly string[] = []) {
    this.#names = [member].flat().map((name) => Buffer.from(JSON.stringify(name)))
    this.#isPath = typeof member !== 'string' && member.length > 0
  }

  /** Whether the last value has the named member. */
  get hasMember(): boolean {
    return this.#memberEnd > 0 && !this.#isShadowed
  }

  scan(bytes: Buffer): boolean {
    return this.scanFrom(bytes, 0) === bytes.length
  }

  /** Scans one value and the spaces around it, which exclude line ends. @returns their end, or `DECLINED` */
  scanFrom(bytes: Buffer, start: number): number {
    this.hasSpaces = false
    this.isPortable = true
    this.#keyCount = 0
    this.#enteredNames = 0
    this.#isShadowed = false
    this.#memberEnd = 0
    const end = this.#value(bytes, this.#skipSpaces(bytes, start), 0)
    return end === DECLINED ? DECLINED : this.#skipSpaces(bytes, end)
  }

  /** Returns the JSON of the named member in the bytes that were scanned last, if they have it. */
  memberText(bytes: Buffer): string | undefined {
    if (!this.hasMember) return undefined
    return bytes.toString(undefined, this.#memberStart, this.#memberEnd)
  }

  /** Finds the text of the member, if it is a number or a string without escapes. Otherwise, the range is empty. */
  findScalar(bytes: Buffer): void {
    const start = this.#memberStart
    const end = this.#memberEnd
    this.scalarStart = start
    this.scalarEnd = start
    if (bytes[start] === MINUS || isDigit(bytes[start]!)) this.scalarEnd = end
    if (bytes[start] !== QUOTE) return
    for (let at = start; at < end; at++) if (bytes[at] === BACKSLASH) return
    this.scalarStart = start + 1
    this.scalarEnd = end - 1
  }

  #value(bytes: Buffer, at: number, depth: number): number {
    const first = byteAt(bytes, at)
    if (first === QUOTE) return stringEnd(bytes, at)
    if (first === MINUS || isDigit(first)) return this.#number(bytes, at)
    if (first === OPEN_OBJECT) return this.#members(bytes, at, depth + 1, CLOSE_OBJECT)
    if (first === OPEN_ARRAY) return this.#members(bytes, at, depth + 1, CLOSE_ARRAY)
    return keywordEnd(bytes, at)
  }

  #members(bytes: Buffer, start: number, depth: number, close: number): number {
    if (depth > MAX_DEPTH) return DECLINED
    const firstKey = this.#keyCount
    let at = this.#skipSpaces(bytes, start + 1)
    if (byteAt(bytes, at) === close) return at + 1
    for (;;) {
      at =
        close === CLOSE_OBJECT
          ? this.#entry(bytes, at, depth, firstKey)
          : this.#value(bytes, at, depth)
      if (at === DECLINED) return DECLINED
      at = this.#skipSpaces(bytes, at)
      if (byteAt(bytes, at) !== COMMA) break
      at = this.#skipSpaces(bytes, at + 1)
    }
    this.#keyCount = firstKey
    return byteAt(bytes, at) === close ? at + 1 : DECLINED
  }

  #entry(bytes: Buffer, start: number, depth: number, firstKey: number): number {
    const keyEnd = this.#key(bytes, start, firstKey)
    if (keyEnd === DECLINED) return DECLINED
    const colon = this.#skipSpaces(bytes, keyEnd)
    if (byteAt(bytes, colon) !== COLON) return DECLINED
    const valueStart = this.#skipSpaces(bytes, colon + 1)
    if (this.#isPath && depth === 1) this.#isShadowed ||= resemblesPath(bytes, start, keyEnd)
    if (!this.#isNextName(bytes, start, keyEnd, depth)) return this.#value(bytes, valueStart, depth)
    this.#enteredNames++
    const end = this.#value(bytes, valueStart, depth)
    this.#enteredNames--
    if (depth === this.#names.length) {
      this.#memberStart = valueStart
      this.#memberEnd = end
    }
    return end
  }

  #key(bytes: Buffer, start: number, firstKey: number): number {
    if (byteAt(bytes, start) !== QUOTE || this.#keyCount === MAX_KEYS) return DECLINED
    let at = start + 1
    let hash = 0
    if (isDigit(byteAt(bytes, at))) this.isPortable = false
    for (let byte = byteAt(bytes, at); byte !== QUOTE; byte = byteAt(bytes, ++at)) {
      if (byte < SPACE || byte === BACKSLASH) return DECLINED
      hash = (Math.imul(hash, 131) + byte) | 0
    }
    const hashes = this.#keyHashes
    for (let i = firstKey; i < this.#keyCount; i++) if (hashes[i] === hash) return DECLINED
    hashes[this.#keyCount++] = hash
    return at + 1
  }

  #isNextName(bytes: Buffer, start: number, end: number, depth: number): boolean {
    if (depth > this.#names.length || depth !== this.#enteredNames + 1) return false
    const name = this.#names[depth - 1]!
    if (name.length !== end - start) return false
    for (let i = 1; i < name.length; i++) if (bytes[start + i] !== name[i]) return false
    return true
  }

  #number(bytes: Buffer, start: number): number {
    const first = bytes[start] === MINUS ? start + 1 : start
    const isSmall = byteAt(bytes, first) === ZERO
    let at = isSmall ? first + 1 : digitsEnd(bytes, first)
    if (at === DECLINED) return DECLINED
    if (byteAt(bytes, at) === DOT) {
      at = digitsEnd(bytes, at + 1)
      if (at === DECLINED) return DECLINED
      if (bytes[at - 1] === ZERO) this.isPortable = false
    } else if (isSmall && first > start) this.isPortable = false
    if (at - first > (isSmall ? MAX_SMALL_DIGITS : MAX_DOUBLE_DIGITS)) this.isPortable = false
    const next = byteAt(bytes, at)
    if (next !== LOWER_E && next !== UPPER_E) return at
    this.isPortable = false
    const sign = byteAt(bytes, at + 1)
    return digitsEnd(bytes, sign === PLUS || sign === MINUS ? at + 2 : at + 1)
  }

  #skipSpaces(bytes: Buffer, start: number): number {
    if (byteAt(bytes, start) > SPACE) return start
    let at = start
    for (; at < bytes.length && (bytes[at] === SPACE || bytes[at] === TAB); at++)
      this.hasSpaces = true
    return at
  }
}

/** Removes the spaces between the tokens of a scanned value, in place. @returns its new end */
export function removeSpaces(bytes: Buffer, start: number, end: number): number {
  let target = start
  let isInString = false
  for (let at = start; at < end; at++) {
    const byte = bytes[at]!
    if (byte <= SPACE && !isInString) continue
    bytes[target++] = byte
    if (byte === QUOTE) isInString = !isInString
    else if (byte === BACKSLASH) bytes[target++] = bytes[++at]!
  }
  return target
}

function resemblesPath(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++)
    if (bytes[at] === DOT || bytes[at] === OPEN_ARRAY) return true
  return false
}

function stringEnd(bytes: Buffer, start: number): number {
  for (let at = start + 1; at < bytes.length; at++) {
    const byte = bytes[at]!
    if (byte === QUOTE) return at + 1
    if (byte < SPACE) break
    if (byte !== BACKSLASH) continue
    at++
    if (!ESCAPES.includes(String.fromCharCode(byteAt(bytes, at)))) break
  }
  return DECLINED
}

function digitsEnd(bytes: Buffer, start: number): number {
  let at = start
  while (isDigit(byteAt(bytes, at))) at++
  return at === start ? DECLINED : at
}

function keywordEnd(bytes: Buffer, start: number): number {
  for (const word of KEYWORDS) {
    let length = 0
    while (length < word.length && byteAt(bytes, start + length) === word.charCodeAt(length))
      length++
    if (length === word.length) return start + length
  }
  return DECLINED
}
