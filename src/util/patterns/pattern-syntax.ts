/**
 * Defines the meaning of a pattern: ECMA-262 in Unicode mode, plus the usual syntax of Java, Python and Go.
 * The translation lists every class as code points and has no inline flags, so all engines read it alike.
 */
import {
  ALL,
  type CharacterSet,
  classText,
  complement,
  namedSet,
  POSIX_CLASSES,
  SHORTHANDS,
  single,
  withAllCases,
} from './character-sets.ts'

export interface Translation {
  readonly expression: RegExp
  /** The same expression in RE2 syntax, unless it has lookaround or backreferences, or is too large. */
  readonly re2: string | undefined
  /** The number of terms, with counted repetitions such as `a{20}` expanded. */
  readonly size: number
}

/** Maximum size of an automaton, with repetitions expanded. */
const MAX_LINEAR_SIZE = 20_000
const LINE_START = '(?<![^\\n])'
const LINE_END = '(?![^\\n])'
const ANCHORS: Readonly<Record<string, string>> = { A: '^', z: '$', Z: '$', b: '\\b', B: '\\B' }
const CONTROLS: Readonly<Record<string, number>> = {
  a: 7,
  b: 8,
  t: 9,
  n: 10,
  v: 11,
  f: 12,
  r: 13,
  e: 27,
}
const HYPHEN = 0x2d
/** A `]` that starts a class is a member if another one closes the class. Otherwise, the class is empty. */
const LEADING_BRACKET = /(?=\](?:\\.|[^[\]\\])*\[?\])/y

/** @throws SyntaxError if the pattern is invalid or unsupported */
export const translatePattern = (source: string): Translation => new Translator(source).translate()

class Translator {
  #at = 0
  #output = ''
  /** The inline flags that are in effect. */
  #flags = ''
  #isLinear = true
  #hasCaselessReference = false
  /** The name of each capturing group. */
  readonly #groups: (string | undefined)[] = []
  private readonly source: string

  constructor(source: string) {
    this.source = source
  }

  translate(): Translation {
    const size = this.#alternatives()
    if (this.#at < this.source.length) throw new SyntaxError("unmatched ')'")
    const re2 = this.#output
      .replaceAll('\\u{', '\\x{')
      .replaceAll(LINE_START, '(?m:^)')
      .replaceAll(LINE_END, '(?m:$)')
    try {
      const expression = new RegExp(this.#output, this.#hasCaselessReference ? 'iu' : 'u')
      return { expression, re2: this.#isLinear && size <= MAX_LINEAR_SIZE ? re2 : undefined, size }
    } catch (error) {
      // The start of the message quotes the translation.
      throw new SyntaxError((error as Error).message.split(': ').at(-1))
    }
  }

  /** Translates up to the end of the group. Like the next methods, it returns the expanded size. */
  #alternatives(): number {
    let size = 1
    while (this.#at < this.source.length && this.source[this.#at] !== ')') {
      if (this.#accept(/\|/y)) this.#output += '|'
      else size += this.#term() * this.#quantifier()
    }
    return size
  }

  #quantifier(): number {
    const match = this.#accept(/(?:([*+?])|\{(?=,?\d)(\d*)(,?)(\d*)\})([?+]?)/y)
    if (match === null) return 1
    const [text, symbol, least, comma, most, mode] = match
    if (mode === '+') throw new SyntaxError(`the possessive quantifier ${text} is not supported`)
    this.#output += (symbol ?? `{${Number(least)}${comma}${most && Number(most)}}`) + mode
    return symbol ? 1 : Math.max(1, Number(most || least))
  }

  #term(): number {
    if (this.#accept(/\(/y)) return this.#group()
    if (this.#accept(/[*+?]/y)) throw new SyntaxError('nothing to repeat')
    const quoted = this.#accept(/\\Q(.*?)(?:\\E|$)/sy)?.[1]
    if (quoted !== undefined) {
      for (const each of quoted) this.#output += classText(this.#setOf(each.codePointAt(0)!))
      return quoted.length
    }
    this.#output += this.#anchor() ?? this.#backreference() ?? classText(this.#characters())
    return 1
  }

  #group(): number {
    if (this.#accept(/\?#[^)]*\)/y)) return 0
    const reference = this.#accept(/\?P=(\w+)\)/y)?.[1]
    if (reference !== undefined) {
      this.#output += this.#referenceTo(reference)
      return 1
    }
    const outerFlags = this.#flags
    const [, added = '', removed = '', end] =
      this.#accept(/\?([imsuU]*)(?:-([imsuU]+))?([:)])/y) ?? []
    this.#flags = [...new Set(outerFlags + added)]
      .filter((each) => !removed.includes(each))
      .join('')
    if (end === ')') return 0
    // The outer group permits a quantifier after lookaround.
    this.#output += `(?:${end === ':' ? '(?:' : this.#groupStart()}`
    const size = this.#alternatives()
    if (!this.#accept(/\)/y)) throw new SyntaxError('unterminated group')
    this.#output += '))'
    this.#flags = outerFlags
    return size
  }

  #groupStart(): string {
    const lookaround = this.#accept(/\?<?[=!]/y)?.[0]
    if (lookaround !== undefined) {
      this.#isLinear = false
      return `(${lookaround}`
    }
    this.#groups.push(this.#accept(/\?P?<([^>]+)>/y)?.[1])
    const unknown = this.#accept(/\?(?:\w+|.)/y)?.[0]
    if (unknown !== undefined) throw new SyntaxError(`(${unknown} is not supported`)
    return '('
  }

  #anchor(): string | undefined {
    const match = this.#accept(/[$^]|\\([AzZbB])/y)
    if (match === null) return undefined
    const [symbol, letter] = match
    if (letter !== undefined) return `(?:${ANCHORS[letter]})`
    if (!this.#flags.includes('m')) return `(?:${symbol})`
    return `(?:${symbol === '^' ? LINE_START : LINE_END})`
  }

  /** Three digits are an octal escape instead, and so are two that exceed the number of groups. */
  #backreference(): string | undefined {
    const digits = /^\\(\d\d)/.exec(this.source.slice(this.#at, this.#at + 3))?.[1]
    if (digits !== undefined && Number(digits) > this.#groups.length) return undefined
    const match = this.#accept(/\\(?:([1-9]\d?)(?!\d)|k<([^>]+)>)/y)
    return match === null ? undefined : this.#referenceTo(match[2] ?? Number(match[1]))
  }

  #referenceTo(group: string | number): string {
    const number = typeof group === 'number' ? group : this.#groups.indexOf(group) + 1
    if (number === 0) throw new SyntaxError(`no earlier group has the name ${group}`)
    this.#isLinear = false
    this.#hasCaselessReference ||= this.#flags.includes('i')
    return `\\${number}`
  }

  #characters(): CharacterSet {
    if (this.#accept(/\./y))
      return this.#flags.includes('s') ? ALL : complement(single(CONTROLS.n!))
    if (!this.#accept(/\[/y)) return this.#setOf(this.#member())
    const isNegated = this.#accept(/\^/y) !== null
    const parts = this.#accept(LEADING_BRACKET) ? [this.#range()] : []
    while (!this.#accept(/\]/y)) parts.push(this.#range())
    return isNegated ? complement(parts.flat()) : parts.flat()
  }

  #range(): CharacterSet {
    if (this.#accept(/&&\[/y)) throw new SyntaxError('the class intersection && is not supported')
    const posix = this.#accept(/\[:(\^?)([a-z]+):\]/y)
    if (posix !== null) return this.#named(posix[0], POSIX_CLASSES.get(posix[2]!), posix[1] === '^')
    const followsClass = this.#accept(/(?<=\\[dws]-)/iy) !== null
    const first = this.#member()
    const afterFirst = this.#at
    if (typeof first !== 'number' || !this.#accept(/-(?!\])/y)) return this.#setOf(first)
    const last = this.#member()
    if (typeof last !== 'number') return [...this.#setOf(first), ...single(HYPHEN), ...last]
    if (first <= last) return this.#withCases([[first, last]])
    if (!followsClass) throw new SyntaxError('a range of characters is out of order')
    // JavaScript reads the `\w-.` of `[\w-.-+]` as a unit, so no range starts at the dot.
    this.#at = afterFirst
    return this.#setOf(first)
  }

  /** Reads a code point, or a class such as `\d`. */
  #member(): number | CharacterSet {
    if (!this.#accept(/\\/y)) return this.#literal()
    const letter = this.#accept(/[dwsh]/iy)?.[0]
    if (letter !== undefined) {
      return SHORTHANDS.get(letter) ?? complement(SHORTHANDS.get(letter.toLowerCase())!)
    }
    const property = this.#accept(/([pP])(?:\{(\^?)([^}]*)\}|([A-Z]))/y)
    if (property === null) return this.#escaped()
    const [text, sign, caret, name, category] = property
    return this.#named(`\\${text}`, namedSet(name ?? category!), (sign === 'P') !== (caret === '^'))
  }

  #escaped(): number {
    const pair = this.#accept(/u[dD][89abAB]\p{AHex}{2}\\u[dD][c-fC-F]\p{AHex}{2}/uy)?.[0]
    if (pair !== undefined) return JSON.parse(`"\\${pair}"`).codePointAt(0)
    const hex = this.#accept(/[ux]\{\p{AHex}+\}|x\p{AHex}{2}|u\p{AHex}{4}|U\p{AHex}{8}/uy)?.[0]
    if (hex !== undefined) return Number.parseInt(hex.replace(/^.\{?/, ''), 16)
    const octal = this.#accept(/[0-7]{1,3}/y)?.[0]
    if (octal !== undefined) return Number.parseInt(octal, 8)
    const control = this.#accept(/[abtnvfre]|c[A-Za-z]/y)?.[0]
    if (control !== undefined) return CONTROLS[control] ?? control.charCodeAt(1) % 32
    const unsupported = this.#accept(/[GKNQRVX]/y)?.[0]
    if (unsupported !== undefined) throw new SyntaxError(`\\${unsupported} is not supported`)
    return this.#literal()
  }

  #literal(): number {
    const character = this.#accept(/./suy)?.[0]
    if (character === undefined) throw new SyntaxError('unterminated class or escape')
    return character.codePointAt(0)!
  }

  #named(text: string, set: CharacterSet | undefined, isNegated: boolean): CharacterSet {
    if (set === undefined) throw new SyntaxError(`${text} is not supported`)
    return isNegated ? complement(this.#withCases(set)) : this.#withCases(set)
  }

  #setOf(member: number | CharacterSet): CharacterSet {
    return typeof member === 'number' ? this.#withCases(single(member)) : member
  }

  #withCases(set: CharacterSet): CharacterSet {
    return this.#flags.includes('i') ? withAllCases(set) : set
  }

  /** Consumes a token if it is next. @param token a sticky expression */
  #accept(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.#at
    const match = token.exec(this.source)
    if (match !== null) this.#at = token.lastIndex
    return match
  }
}
