export interface Token {
  readonly kind: 'name' | 'integer' | 'float' | 'string' | 'symbol' | 'end'
  /** The source text, including the quotes of a string. */
  readonly text: string
  readonly at: number
}

const BLANK = /[ \t\r\n\f\v]+/y
const NAME = /[A-Za-z_][A-Za-z0-9_]*/y
const NUMBER = /0[xX][0-9a-fA-F]+|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?/y
const INTEGER = /^(?:0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)$/

/** Tokenizes a .proto file with one token of lookahead. */
export class Tokens {
  readonly #source: string
  #at = 0
  #next: Token

  constructor(source: string) {
    this.#source = source
    if (source.startsWith('\uFEFF')) this.#at = 1
    this.#next = this.#read()
  }

  peek(): Token {
    return this.#next
  }

  next(): Token {
    const token = this.#next
    if (token.kind !== 'end') this.#next = this.#read()
    return token
  }

  /**
   * Consumes the next token if it has this text.
   *
   * @returns whether it did
   */
  take(text: string): boolean {
    if (this.#next.text !== text) return false
    this.next()
    return true
  }

  expect(text: string): void {
    if (!this.take(text)) throw this.unexpected(`"${text}"`)
  }

  name(what: string): string {
    if (this.#next.kind !== 'name') throw this.unexpected(what)
    return this.next().text
  }

  unexpected(wanted: string): SyntaxError {
    const { kind, text } = this.#next
    return this.error(`expected ${wanted}, found ${kind === 'end' ? 'the end' : shown(text)}`)
  }

  /** Creates an error at the given offset, by default that of the next token. */
  error(message: string, at = this.#next.at): SyntaxError {
    const before = this.#source.slice(0, at)
    const line = before.split('\n').length
    return new SyntaxError(`${message} (line ${line}, column ${at - before.lastIndexOf('\n')})`)
  }

  #read(): Token {
    this.#skipBlanks()
    const at = this.#at
    const first = this.#source[at]
    if (first === undefined) return { kind: 'end', text: '', at }
    if (first === '"' || first === "'") return this.#string(first)
    const name = this.#match(NAME)
    if (name !== undefined) return { kind: 'name', text: name, at }
    const number = this.#match(NUMBER)
    if (number === undefined) {
      this.#at++
      return { kind: 'symbol', text: first, at }
    }
    if (this.#match(NAME) !== undefined) throw this.error(`invalid number ${number}`, at)
    const isInteger = INTEGER.test(number)
    if (!isInteger && /^\d+$/.test(number)) throw this.error(`invalid octal number ${number}`, at)
    return { kind: isInteger ? 'integer' : 'float', text: number, at }
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const text = pattern.exec(this.#source)?.[0]
    if (text !== undefined) this.#at += text.length
    return text
  }

  #skipBlanks(): void {
    for (;;) {
      this.#match(BLANK)
      if (this.#source.startsWith('//', this.#at)) {
        const end = this.#source.indexOf('\n', this.#at)
        this.#at = end < 0 ? this.#source.length : end + 1
      } else if (this.#source.startsWith('/*', this.#at)) {
        const end = this.#source.indexOf('*/', this.#at + 2)
        if (end < 0) throw this.error('unterminated comment', this.#at)
        this.#at = end + 2
      } else return
    }
  }

  #string(quote: string): Token {
    const at = this.#at
    for (let end = at + 1; end < this.#source.length; end++) {
      const character = this.#source[end]
      if (character === '\n') break
      if (character === '\\') end++
      else if (character === quote) {
        this.#at = end + 1
        return { kind: 'string', text: this.#source.slice(at, end + 1), at }
      }
    }
    throw this.error('unterminated string', at)
  }
}

const shown = (text: string): string => (text.length > 40 ? `${text.slice(0, 40)}…` : text)
