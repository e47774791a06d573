// Writes any bytes as the JSON string that `escapeJson(JSON.stringify(bytes.toString()))` returns.

import { type JsonOutput, Literal, QUOTE } from '../../../schema-registry/decoding/json-output.ts'
import { escapeJson } from '../../terminal/terminal.ts'

const REPLACEMENT = new Literal('\ufffd')
const LAST_ESCAPABLE = 0xffff

/** The JSON of the characters that have occurred, by code point. */
const characters: (Literal | undefined)[] = Array.from({ length: 0x100 })
const otherCharacters = new Map<number, Literal>()

function characterOf(code: number): Literal {
  const known = code < characters.length ? characters[code] : otherCharacters.get(code)
  if (known !== undefined) return known
  const literal = new Literal(escapeJson(JSON.stringify(String.fromCharCode(code))).slice(1, -1))
  if (code < characters.length) characters[code] = literal
  else otherCharacters.set(code, literal)
  return literal
}

/** Returns the length of the UTF-8 sequence that a byte starts, or 0 if it cannot start one. */
function sequenceLength(first: number): number {
  if (first < 0xc2 || first > 0xf4) return 0
  if (first < 0xe0) return 2
  return first < 0xf0 ? 3 : 4
}

/** The second byte also excludes overlong forms, surrogates, and code points beyond U+10FFFF. */
function continues(first: number, index: number, byte: number): boolean {
  if (byte < 0x80 || byte > 0xbf) return false
  if (index > 1) return true
  if (first === 0xe0) return byte >= 0xa0
  if (first === 0xed) return byte < 0xa0
  if (first === 0xf0) return byte >= 0x90
  return first !== 0xf4 || byte < 0x90
}

/** Replaces each incomplete sequence with U+FFFD. @returns whether the bytes are valid UTF-8 */
export function appendLossyString(
  output: JsonOutput,
  bytes: Buffer,
  start: number,
  end: number,
): boolean {
  let isValid = true
  output.byte(QUOTE)
  for (let at = start; at < end;) {
    const first = bytes[at]!
    if (first < 0x80) {
      const character = characterOf(first)
      if (character.length === 1) output.byte(first)
      else output.literal(character)
      at++
      continue
    }
    const length = sequenceLength(first)
    let code = first & (0x7f >> length)
    let count = 1
    for (; count < length && at + count < end; count++) {
      const byte = bytes[at + count]!
      if (!continues(first, count, byte)) break
      code = (code << 6) | (byte & 0x3f)
    }
    isValid &&= count === length
    if (count !== length) output.literal(REPLACEMENT)
    else if (code <= LAST_ESCAPABLE) output.literal(characterOf(code))
    else output.appendRange(bytes, at, at + count)
    at += count
  }
  output.byte(QUOTE)
  return isValid
}
