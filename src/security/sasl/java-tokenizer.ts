/** The token kind at the end of the input. */
export const END = 'end'
const WORD = 'word'
const NUMBER = 'number'

const SPACE = /[\0-\x20]/
const LETTER = /[a-zA-Z_$\u00a0-\uffff]/
const DIGIT = /[0-9.-]/
const DIGITS = /\d+\.?\d*|\.\d*/y
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\x0b',
}

/**
 * Java's `StreamTokenizer`, configured as Kafka does for JAAS. Words start with a letter. A token that starts
 * with a digit, dot or dash is a number and has no text, so such values must be quoted.
 */
export class JavaTokenizer {
  /** The current token's kind: `word`, `number`, `end`, or the character itself (the quote, for a string). */
  kind = ''
  /** The text of a word or quoted string. */
  text: string | undefined
  #at = 0
  private readonly source: string

  constructor(source: string) {
    this.source = source
  }

  /** Advances to the next token and returns its kind. */
  next(): string {
    this.text = undefined
    this.#skip()
    const first = this.source[this.#at]
    if (first === undefined) this.kind = END
    else if (DIGIT.test(first)) this.kind = this.#number()
    else if (LETTER.test(first)) {
      this.text = this.#while((char) => LETTER.test(char) || DIGIT.test(char))
      this.kind = WORD
    } else {
      this.#at++
      this.kind = first
      if (first === '"' || first === "'") this.text = this.#quoted(first)
    }
    return this.kind
  }

  /** Skips whitespace and comments. A single slash also starts a comment. */
  #skip(): void {
    for (;;) {
      this.#while((char) => SPACE.test(char))
      if (this.source[this.#at] !== '/') return
      if (this.source[this.#at + 1] === '*') {
        const end = this.source.indexOf('*/', this.#at + 2)
        this.#at = end < 0 ? this.source.length : end + 2
      } else this.#while((char) => char !== '\n' && char !== '\r')
    }
  }

  #number(): string {
    const isDash = this.source[this.#at] === '-'
    if (isDash) this.#at++
    DIGITS.lastIndex = this.#at
    if (!DIGITS.test(this.source)) return '-'
    this.#at = DIGITS.lastIndex
    return NUMBER
  }

  /** Reads up to the closing quote or the end of the line. */
  #quoted(quote: string): string {
    let text = ''
    for (;;) {
      const char = this.source[this.#at]
      if (char === undefined || char === '\n' || char === '\r') return text
      this.#at++
      if (char === quote) return text
      text += char === '\\' ? this.#escaped() : char
    }
  }

  #escaped(): string {
    const octal = /^(?:[0-3][0-7]{0,2}|[4-7][0-7]?)/.exec(this.source.slice(this.#at, this.#at + 3))
    if (octal !== null) {
      this.#at += octal[0].length
      return String.fromCharCode(Number.parseInt(octal[0], 8))
    }
    const char = this.source[this.#at]
    if (char === undefined) return '\uffff'
    this.#at++
    return ESCAPES[char] ?? char
  }

  #while(matches: (char: string) => boolean): string {
    const from = this.#at
    while (this.#at < this.source.length && matches(this.source[this.#at]!)) this.#at++
    return this.source.slice(from, this.#at)
  }
}
