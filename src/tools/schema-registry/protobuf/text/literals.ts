import type { Tokens } from './tokens.ts'

const SIMPLE_ESCAPES: Readonly<Record<string, number>> = {
  a: 7,
  b: 8,
  t: 9,
  n: 10,
  v: 11,
  f: 12,
  r: 13,
  '\\': 92,
  "'": 39,
  '"': 34,
  '?': 63,
}
const ESCAPE =
  /\\(?:([0-7]{1,3})|[xX]([0-9a-fA-F]{1,2})|u([0-9a-fA-F]{4})|U(00[01][0-9a-fA-F]{5})|([abtnvfr\\'"?])|)/g

/**
 * Parses and concatenates adjacent string literals.
 *
 * @returns bytes, because escapes can encode any byte
 */
export function bytesLiteral(tokens: Tokens, what: string): Buffer {
  const parts: Buffer[] = []
  const first = tokens.peek()
  if (first.kind !== 'string') throw tokens.unexpected(what)
  while (tokens.peek().kind === 'string') {
    const { text, at } = tokens.next()
    const content = text.slice(1, -1)
    if (!content.includes('\\')) {
      parts.push(Buffer.from(content))
      continue
    }
    let end = 0
    for (const match of content.matchAll(ESCAPE)) {
      if (match[0] === '\\') throw tokens.error('unknown escape sequence in a string', at)
      parts.push(Buffer.from(content.slice(end, match.index)), escaped(match))
      end = match.index + match[0].length
    }
    parts.push(Buffer.from(content.slice(end)))
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts)
}

function escaped([, octal, hex, short, long, simple]: RegExpExecArray): Buffer {
  if (octal) return Buffer.from([Number.parseInt(octal, 8) & 255])
  if (hex) return Buffer.from([Number.parseInt(hex, 16)])
  if (simple) return Buffer.from([SIMPLE_ESCAPES[simple]!])
  return Buffer.from(String.fromCodePoint(Number.parseInt((short ?? long)!, 16)))
}

export const stringLiteral = (tokens: Tokens, what: string): string =>
  bytesLiteral(tokens, what).toString()

/** Parses a decimal, octal or hexadecimal integer with an optional minus sign. */
export function integerLiteral(
  tokens: Tokens,
  what: string,
  [min, max]: readonly [bigint, bigint],
): bigint {
  const { at } = tokens.peek()
  const isNegative = min < 0n && tokens.take('-')
  if (tokens.peek().kind !== 'integer') throw tokens.unexpected(what)
  const { text } = tokens.next()
  // BigInt() takes superlinear time on very long input.
  const value = text.length > 30 ? max + 1n : BigInt(/^0[0-7]/.test(text) ? `0o${text}` : text)
  const signed = isNegative ? -value : value
  if (signed < min || signed > max) throw tokens.error(`${what} is out of range`, at)
  return signed
}
