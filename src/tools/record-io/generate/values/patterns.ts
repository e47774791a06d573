/** Generates text for a regular expression. It ignores anchors and lookaround, so the text needs a check. */
import { type CharacterSet, complement } from '../../../../util/patterns/character-sets.ts'
import { translatePattern } from '../../../../util/patterns/pattern-syntax.ts'
import type { Sequence } from './sequence.ts'
import type { LengthRange } from './shape.ts'

/** A part of a pattern, with the lengths of its matches in code points. */
export interface Term extends LengthRange {
  /** Appends a match whose length is between `min` and `max`, if it can. */
  write(output: Output, min: number, max: number): void
}

interface Output {
  readonly sequence: Sequence
  readonly codes: number[]
  /** The text of each capturing group. */
  readonly groups: number[][]
}

const EMPTY: Term = { min: 0, max: 0, write: () => {} }
/** The repetitions that `*` and `+` add at most, unless a length requires more. */
const USUAL_REPETITIONS = 8
const MAX_ADDED_REPETITIONS = 100
/** Stops nested repetitions. */
const FULL_LENGTH = 1000
const LETTERS_AND_DIGITS: CharacterSet = [
  [0x30, 0x39],
  [0x41, 0x5a],
  [0x61, 0x7a],
]
const PRINTABLE: CharacterSet = [[0x20, 0x7e]]
const NO_SURROGATES: CharacterSet = complement([[0xd800, 0xdfff]])

/** @throws SyntaxError if the pattern is invalid or unsupported */
export const parsePattern = (pattern: string): Term =>
  new TermParser(translatePattern(pattern).expression.source).alternatives()

export function patternText(term: Term, sequence: Sequence, length?: LengthRange): string {
  const output: Output = { sequence, codes: [], groups: [] }
  term.write(output, length?.min ?? 0, length?.max ?? Number.POSITIVE_INFINITY)
  let text = ''
  for (const code of output.codes) text += String.fromCodePoint(code)
  return text
}

/** Reads the translation of a pattern, in which every character is a class of code point ranges. */
class TermParser {
  #at = 0
  readonly #groups: Term[] = []
  private readonly source: string

  constructor(source: string) {
    this.source = source
  }

  alternatives(): Term {
    const branches: Term[][] = [[]]
    while (this.#at < this.source.length && !this.#accept(/\)/y)) {
      if (this.#accept(/\|/y)) branches.push([])
      else branches.at(-1)!.push(this.#quantified(this.#term()))
    }
    return either(branches.map(concatenation))
  }

  #term(): Term {
    if (this.#accept(/[$^]|\\[bB]/y)) return EMPTY
    if (this.#accept(/\(\?:/y)) return this.alternatives()
    if (this.#accept(/\(\?<?[=!]/y)) {
      this.alternatives()
      return EMPTY
    }
    if (this.#accept(/\(/y)) return this.#capturingGroup()
    const reference = this.#accept(/\\(\d+)/y)
    if (reference) return backreference(Number(reference[1]) - 1, this.#groups)
    const [, negation, members] = this.#accept(/\[(\^?)([^\]]*)\]/y)!
    const ranges = [...members!.matchAll(/\\u\{(\w+)\}-\\u\{(\w+)\}/g)].map(
      ([, first, last]) => [Number.parseInt(first!, 16), Number.parseInt(last!, 16)] as const,
    )
    return character(negation ? complement(ranges) : ranges)
  }

  #capturingGroup(): Term {
    const index = this.#groups.push(EMPTY) - 1
    const term = this.alternatives()
    this.#groups[index] = term
    const write: Term['write'] = (output, min, max) => {
      const start = output.codes.length
      term.write(output, min, max)
      output.groups[index] = output.codes.slice(start)
    }
    return { min: term.min, max: term.max, write }
  }

  #quantified(term: Term): Term {
    const match = this.#accept(/(?:([*+?])|\{(\d+)(,?)(\d*)\})\??/y)
    if (match === null) return term
    const [, symbol, least, comma, most] = match
    if (symbol) return repetition(term, symbol === '+' ? 1 : 0, symbol === '?' ? 1 : Infinity)
    return repetition(term, Number(least), comma ? Number(most || Infinity) : Number(least))
  }

  #accept(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.#at
    const match = token.exec(this.source)
    if (match !== null) this.#at = token.lastIndex
    return match
  }
}

const sizeOf = (set: CharacterSet): number =>
  set.reduce((sum, [first, last]) => sum + last - first + 1, 0)

const intersection = (a: CharacterSet, b: CharacterSet): CharacterSet =>
  complement([...complement(a), ...complement(b)])

/** Prefers printable characters, and letters and digits in a class such as `.` or `[^,]`. */
function character(set: CharacterSet): Term {
  const all = intersection(set, NO_SURROGATES)
  if (all.length === 0) return EMPTY
  const printable = intersection(all, PRINTABLE)
  const varied = printable.length > 0 ? printable : all
  const plain = intersection(all, LETTERS_AND_DIGITS)
  const usual = sizeOf(all) > sizeOf(PRINTABLE) && plain.length > 0 ? plain : varied
  const [usualSize, variedSize] = [sizeOf(usual), sizeOf(varied)]
  const write = ({ sequence, codes }: Output): void => {
    let offset = sequence.int(0, (sequence.isRetry ? variedSize : usualSize) - 1)
    for (const [first, last] of sequence.isRetry ? varied : usual) {
      if (offset <= last - first) return void codes.push(first + offset)
      offset -= last - first + 1
    }
  }
  return { min: 1, max: 1, write }
}

function backreference(index: number, groups: readonly Term[]): Term {
  const write = ({ codes, groups: texts }: Output): void => {
    for (const code of texts[index] ?? []) codes.push(code)
  }
  return { min: groups[index]?.min ?? 0, max: groups[index]?.max ?? 0, write }
}

function either(terms: readonly Term[]): Term {
  if (terms.length === 1) return terms[0]!
  const shortest = terms.reduce((a, b) => (b.min < a.min ? b : a))
  const write: Term['write'] = (output, min, max) => {
    const limit = Math.min(max, Math.max(min, shortest.min) + FULL_LENGTH)
    const fitting = terms.filter((term) => term.max >= min && term.min <= limit)
    const isFull = fitting.length === 0 || output.codes.length > FULL_LENGTH
    const term = isFull ? shortest : output.sequence.pick(fitting)
    term.write(output, min, max)
  }
  return { min: shortest.min, max: terms.reduce((max, term) => Math.max(max, term.max), 0), write }
}

function concatenation(all: readonly Term[]): Term {
  const terms = all.filter(({ max }) => max > 0)
  if (terms.length === 1) return terms[0]!
  // The lengths of the terms from each position to the end.
  const rests: LengthRange[] = new Array(terms.length + 1).fill(EMPTY)
  for (let i = terms.length - 1; i >= 0; i--) {
    rests[i] = { min: terms[i]!.min + rests[i + 1]!.min, max: terms[i]!.max + rests[i + 1]!.max }
  }
  const write: Term['write'] = (output, min, max) => {
    const start = output.codes.length
    for (let i = 0; i < terms.length; i++) {
      const written = output.codes.length - start
      terms[i]!.write(output, min - written - rests[i + 1]!.max, max - written - rests[i + 1]!.min)
    }
  }
  return { min: rests[0]!.min, max: rests[0]!.max, write }
}

function repetition(term: Term, least: number, most: number): Term {
  if (term.max === 0 || most === 0) return EMPTY
  const write: Term['write'] = (output, min, max) => {
    const { sequence, codes } = output
    // Empty matches need not be written.
    const required = term.min === 0 ? Math.min(least, USUAL_REPETITIONS) : least
    const needed = min > 0 ? Math.ceil(min / Math.min(term.max, term.min + USUAL_REPETITIONS)) : 0
    const fewest = Math.min(most, Math.max(required, needed))
    const added = most === Infinity ? USUAL_REPETITIONS : MAX_ADDED_REPETITIONS
    const fitting = Math.floor(
      Math.min(max, Math.max(min, 0) + FULL_LENGTH) / Math.max(term.min, 1),
    )
    const limit = codes.length > FULL_LENGTH ? fewest : Math.min(most, fewest + added, fitting)
    const start = codes.length
    for (let left = sequence.int(fewest, Math.max(fewest, limit)) - 1; left >= 0; left--) {
      const written = codes.length - start
      const restMax = left === 0 ? 0 : left * term.max
      term.write(output, Math.max(0, min - written - restMax), max - written - left * term.min)
    }
  }
  return { min: least * term.min, max: most * term.max, write }
}
