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
const FAILED = -1
const KEYWORDS = ['true', 'false', 'null']

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= NINE
const byteAt = (bytes: Buffer, at: number): number => (at < bytes.length ? bytes[at]! : 0)

/**
 * Accepts only valid JSON without duplicate keys that `printJson` would print unchanged, apart from spaces.
 * It declines rare forms such as `\u` escapes, so the caller must fall back to `parseJson`. It does not
 * validate UTF-8. The private methods take a position and return the next one, or `FAILED`.
 */
export class JsonScanner {
  /** Whether the last value has spaces between its tokens. */
  hasSpaces = false
  /** Whether `JSON.parse` certainly preserves the last value's numbers and the order of its keys. */
  isPortable = true
  readonly #name: Buffer | undefined
  readonly #keyHashes = new Int32Array(MAX_KEYS)
  #keyCount = 0
  #memberStart = 0
  #memberEnd = 0

  /** @param name the top-level key that {@link memberText} returns */
  constructor(name?: string) {
    this.#name = name === undefined ? undefined : Buffer.from(JSON.stringify(name))
  }

  scan(bytes: Buffer): boolean {
    this.hasSpaces = false
    this.isPortable = true
    this.#keyCount = 0
    this.#memberEnd = 0
    const end = this.#value(bytes, this.#skipSpaces(bytes, 0), 0)
    return end !== FAILED && this.#skipSpaces(bytes, end) === bytes.length
  }

  /** Returns the JSON of the named member in the bytes that were scanned last, if they have it. */
  memberText(bytes: Buffer): string | undefined {
    if (this.#memberEnd === 0) return undefined
    return bytes.toString(undefined, this.#memberStart, this.#memberEnd)
  }

  /** Like {@link memberText}, for the text of a number, or of a string without escapes. The result is a view. */
  memberScalar(bytes: Buffer): Buffer | undefined {
    const start = this.#memberStart
    const end = this.#memberEnd
    if (end === 0) return undefined
    if (bytes[start] === MINUS || isDigit(bytes[start]!)) return bytes.subarray(start, end)
    if (bytes[start] !== QUOTE) return undefined
    for (let at = start; at < end; at++) if (bytes[at] === BACKSLASH) return undefined
    return bytes.subarray(start + 1, end - 1)
  }

  /** Returns the bytes that were scanned last, or a copy without the spaces between their tokens. */
  withoutSpaces(bytes: Buffer): Buffer {
    if (!this.hasSpaces) return bytes
    const compact = Buffer.allocUnsafe(bytes.length)
    let length = 0
    for (let at = 0; at < bytes.length;) {
      at = this.#skipSpaces(bytes, at)
      const end =
        byteAt(bytes, at) === QUOTE ? stringEnd(bytes, at) : Math.min(at + 1, bytes.length)
      while (at < end) compact[length++] = bytes[at++]!
    }
    return compact.subarray(0, length)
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
    if (depth > MAX_DEPTH) return FAILED
    const firstKey = this.#keyCount
    let at = this.#skipSpaces(bytes, start + 1)
    if (byteAt(bytes, at) === close) return at + 1
    for (;;) {
      at =
        close === CLOSE_OBJECT
          ? this.#entry(bytes, at, depth, firstKey)
          : this.#value(bytes, at, depth)
      if (at === FAILED) return FAILED
      at = this.#skipSpaces(bytes, at)
      if (byteAt(bytes, at) !== COMMA) break
      at = this.#skipSpaces(bytes, at + 1)
    }
    this.#keyCount = firstKey
    return byteAt(bytes, at) === close ? at + 1 : FAILED
  }

  #entry(bytes: Buffer, start: number, depth: number, firstKey: number): number {
    const keyEnd = this.#key(bytes, start, firstKey)
    if (keyEnd === FAILED) return FAILED
    const colon = this.#skipSpaces(bytes, keyEnd)
    if (byteAt(bytes, colon) !== COLON) return FAILED
    const valueStart = this.#skipSpaces(bytes, colon + 1)
    const end = this.#value(bytes, valueStart, depth)
    if (depth === 1 && this.#isName(bytes, start, keyEnd)) {
      this.#memberStart = valueStart
      this.#memberEnd = end
    }
    return end
  }

  #key(bytes: Buffer, start: number, firstKey: number): number {
    if (byteAt(bytes, start) !== QUOTE || this.#keyCount === MAX_KEYS) return FAILED
    let at = start + 1
    let hash = 0
    if (isDigit(byteAt(bytes, at))) this.isPortable = false
    for (let byte = byteAt(bytes, at); byte !== QUOTE; byte = byteAt(bytes, ++at)) {
      if (byte < SPACE || byte === BACKSLASH) return FAILED
      hash = (Math.imul(hash, 131) + byte) | 0
    }
    const hashes = this.#keyHashes
    for (let i = firstKey; i < this.#keyCount; i++) if (hashes[i] === hash) return FAILED
    hashes[this.#keyCount++] = hash
    return at + 1
  }

  #isName(bytes: Buffer, start: number, end: number): boolean {
    const name = this.#name
    if (name === undefined || name.length !== end - start) return false
    for (let i = 1; i < name.length; i++) if (bytes[start + i] !== name[i]) return false
    return true
  }

  #number(bytes: Buffer, start: number): number {
    const first = bytes[start] === MINUS ? start + 1 : start
    const isSmall = byteAt(bytes, first) === ZERO
    let at = isSmall ? first + 1 : digitsEnd(bytes, first)
    if (at === FAILED) return FAILED
    if (byteAt(bytes, at) === DOT) {
      at = digitsEnd(bytes, at + 1)
      if (at === FAILED) return FAILED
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

function stringEnd(bytes: Buffer, start: number): number {
  for (let at = start + 1; at < bytes.length; at++) {
    const byte = bytes[at]!
    if (byte === QUOTE) return at + 1
    if (byte < SPACE) break
    if (byte !== BACKSLASH) continue
    at++
    if (!ESCAPES.includes(String.fromCharCode(byteAt(bytes, at)))) break
  }
  return FAILED
}

function digitsEnd(bytes: Buffer, start: number): number {
  let at = start
  while (isDigit(byteAt(bytes, at))) at++
  return at === start ? FAILED : at
}

function keywordEnd(bytes: Buffer, start: number): number {
  for (const word of KEYWORDS) {
    let length = 0
    while (length < word.length && byteAt(bytes, start + length) === word.charCodeAt(length))
      length++
    if (length === word.length) return start + length
  }
  return FAILED
}
