import { translatePattern } from '../../../../util/patterns/pattern-syntax.ts'
import { emailAddress, type Meaning } from './field-names.ts'
import { numberGenerator } from './numbers.ts'
import { parsePattern, patternText } from './patterns.ts'
import type { Sequence, ValueGenerator } from './sequence.ts'
import { impossible, type LengthRange, plainText, type Shape, type StringShape } from './shape.ts'
import { uuid } from './uuid.ts'

type TextGenerator = (sequence: Sequence) => string

const ANY_LENGTH: LengthRange = { min: 0, max: Number.POSITIVE_INFINITY }
/** The characters that text has at most, beyond its minimum length. */
const MAX_ADDED_LENGTH = 32
const MAX_COVERED_LENGTH = 100_000

const word: TextGenerator = ({ faker }) => faker.lorem.word()
const email: TextGenerator = (sequence) =>
  sequence.isRetry
    ? `${letters(sequence, sequence.int(1, 40))}@example.com`
    : emailAddress(sequence)
const hostname: TextGenerator = (sequence) => `${word(sequence)}.example.com`
const url: TextGenerator = (sequence) =>
  `https://example.com/${sequence.isRetry ? letters(sequence, sequence.int(0, 40)) : word(sequence)}`

/** The formats of JSON Schema. Those of times receive an ISO 8601 timestamp. */
const FORMATS = new Map<string, (sequence: Sequence, time: () => string) => string>([
  ['date-time', (_, time) => time()],
  ['date', (_, time) => time().slice(0, 10)],
  ['time', (_, time) => `${time().slice(11, 19)}Z`],
  ['duration', (sequence) => `PT${sequence.int(1, 59)}M`],
  ['email', email],
  ['idn-email', email],
  ['hostname', hostname],
  ['idn-hostname', hostname],
  ['ipv4', ({ faker }) => faker.internet.ipv4()],
  ['ipv6', ({ faker }) => faker.internet.ipv6()],
  ['uri', url],
  ['url', url],
  ['iri', url],
  ['uri-reference', url],
  ['iri-reference', url],
  ['uri-template', (sequence) => `${url(sequence)}/{id}`],
  ['uuid', uuid],
  ['json-pointer', (sequence) => `/${word(sequence)}`],
  ['relative-json-pointer', (sequence) => `0/${word(sequence)}`],
  ['regex', (sequence) => `^${word(sequence)}$`],
  ['byte', (sequence) => Buffer.from(word(sequence)).toString('base64')],
  ['json', (sequence) => JSON.stringify({ [word(sequence)]: word(sequence) })],
])

/** Returns a shape whose values meet all constraints of a string. */
export function constrainedString(shape: StringShape): Shape {
  const { length = ANY_LENGTH, pattern, format } = shape
  if (length.min > length.max) {
    return impossible(`no string has at least ${length.min} and at most ${length.max} characters`)
  }
  const hasFormat = format !== undefined && FORMATS.has(format)
  if (pattern === undefined && !(hasFormat && shape.length)) return shape
  try {
    const expression = expressionOf(shape)
    const min = Math.max(length.min, pattern === undefined ? 0 : parsePattern(pattern).min)
    const rule = pattern === undefined ? `the format ${format}` : `the pattern ${pattern}`
    const problem = `no text was found for ${rule}${shape.length ? ' within the length limits' : ''}`
    const isValid = (text: string): boolean =>
      fits(text, length) && expression?.test(text) !== false
    return {
      kind: 'checked',
      shape: { ...shape, length: { min, max: length.max } },
      check: (value) => (isValid(value as string) ? undefined : problem),
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    return impossible(`the pattern ${pattern} is not supported: ${error.message}`)
  }
}

/** @throws SyntaxError */
function expressionOf({ pattern, isWholeMatch }: StringShape): RegExp | undefined {
  if (pattern === undefined) return undefined
  const { expression } = translatePattern(pattern)
  return isWholeMatch ? new RegExp(`^(?:${expression.source})$`, expression.flags) : expression
}

export function stringGenerator(shape: StringShape, meaning: Meaning | undefined): ValueGenerator {
  const generate = textGenerator(shape, meaning)
  return (sequence) => {
    const text = generate(sequence)
    sequence.size += text.length
    return text
  }
}

function textGenerator(shape: StringShape, meaning: Meaning | undefined): TextGenerator {
  const { length, pattern } = shape
  const formatted = formatGenerator(shape.format, meaning)
  if (pattern !== undefined) {
    const term = parsePattern(pattern)
    if (shape.isWholeMatch) return (sequence) => patternText(term, sequence, length)
    const expression = expressionOf(shape)!
    const preferred = formatted ?? (meaning && realisticGenerator(meaning))
    return (sequence) => {
      const usual = sequence.isRetry ? undefined : preferred?.(sequence)
      if (usual !== undefined && expression.test(usual) && fits(usual, length!)) return usual
      const text = patternText(term, sequence, length)
      // A pattern without anchors also matches longer text.
      const padding = letters(sequence, length!.min - [...text].length)
      return padding && sequence.fraction() < 0.5 ? padding + text : text + padding
    }
  }
  if (formatted) return formatted
  const realistic = realisticGenerator(meaning)
  const { min, max } = length ?? ANY_LENGTH
  return (sequence) => {
    const isVaried = sequence.isRetry && sequence.fraction() < 0.5
    const text = isVaried ? undefined : realistic(sequence)
    if (text !== undefined && (length === undefined || fits(text, length))) return text
    const least = Math.min(max, Math.max(min, sequence.isRetry ? 0 : 1))
    return letters(sequence, sequence.int(least, Math.min(max, min + MAX_ADDED_LENGTH)))
  }
}

function formatGenerator(
  name: string | undefined,
  meaning: Meaning | undefined,
): TextGenerator | undefined {
  if (name === 'byte' && meaning?.bytes) {
    return (sequence) => Buffer.from(meaning.text!(sequence), 'hex').toString('base64')
  }
  const format = name === undefined ? undefined : FORMATS.get(name)
  if (format === undefined) return undefined
  return (sequence) =>
    format(sequence, () => {
      const text = new Date(timeOf(sequence, meaning)).toISOString()
      return sequence.isRetry ? `${text.slice(0, 19)}Z` : text
    })
}

function realisticGenerator(meaning: Meaning | undefined): TextGenerator {
  if (meaning?.text) return meaning.text
  if (meaning?.time) return (sequence) => new Date(timeOf(sequence, meaning)).toISOString()
  if (meaning?.range === undefined) return word
  const number = numberGenerator({ kind: 'number', bounds: 'type' }, meaning)
  return (sequence) => plainText(number(sequence))
}

/** Returns the time for a field, in epoch milliseconds. */
export function timeOf(sequence: Sequence, meaning: Meaning | undefined): number {
  if (sequence.isRetry) return sequence.nowMs - sequence.int(0, 2 ** 35)
  return meaning?.time?.(sequence) ?? sequence.nowMs
}

function letters(sequence: Sequence, count: number): string {
  let text = ''
  for (let i = 0; i < count; i++) text += String.fromCharCode(sequence.int(0x61, 0x7a))
  return text
}

function fits(text: string, { min, max }: LengthRange): boolean {
  const count = /[\ud800-\udfff]/.test(text) ? [...text].length : text.length
  return count >= min && count <= max
}

/** Returns the shape of text without a meaning, whose lengths cover a range. */
export function randomLetters({ min, max }: LengthRange): Shape {
  const compute = (sequence: Sequence): string => {
    const count = sequence.isFull ? min : sequence.int(min, Math.min(max, min + MAX_COVERED_LENGTH))
    sequence.size += count
    return letters(sequence, count)
  }
  return { kind: 'computed', parts: [], size: min, compute }
}
