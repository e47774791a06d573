import { integerLiteral, stringLiteral } from './literals.ts'
import type { ParserState } from './parser-state.ts'

export const INT32 = [-(2n ** 31n), 2n ** 31n - 1n] as const
const FIELD_NUMBERS = [0n, 2n ** 31n - 1n] as const

/** The largest number that a field can have. */
export const LAST_FIELD_NUMBER = 536_870_911

/** Parses `2, 15, 9 to 11, 40 to max` into inclusive ranges. */
export function ranges({ tokens }: ParserState, ofEnum = false): { start: number; last: number }[] {
  const limits = ofEnum ? INT32 : FIELD_NUMBERS
  const result: { start: number; last: number }[] = []
  do {
    const start = Number(integerLiteral(tokens, 'a number', limits))
    let last = start
    if (tokens.take('to')) {
      if (!tokens.take('max')) last = Number(integerLiteral(tokens, 'a number', limits))
      else last = ofEnum ? Number(INT32[1]) : LAST_FIELD_NUMBER
    }
    result.push({ start, last })
  } while (tokens.take(','))
  return result
}

/** Parses a statement after `reserved`, including its semicolon. */
export function reserved(
  state: ParserState,
  names: string[],
  addRange: (start: number, last: number) => void,
  ofEnum = false,
): void {
  const { tokens, syntax } = state
  const { kind } = tokens.peek()
  if (kind === 'string' && syntax !== 'editions') {
    do names.push(stringLiteral(tokens, 'a name'))
    while (tokens.take(','))
  } else if (kind === 'name' && syntax === 'editions') {
    do names.push(tokens.name('a name'))
    while (tokens.take(','))
  } else for (const { start, last } of ranges(state, ofEnum)) addRange(start, last)
  tokens.expect(';')
}
