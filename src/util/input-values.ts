// Parses the numbers and lists that a user types, in a command or in a form. `label` names the option or the field.

import { durationMs } from './duration.ts'

/** A longer range of partitions is a typing error, and would fill the memory. */
const MAX_RANGE = 100_000

/** Tests for an unsigned decimal integer that a `number` holds exactly. */
export const isUnsignedInteger = (text: string): boolean =>
  /^\d+$/.test(text) && Number.isSafeInteger(Number(text))

/** Tests for a decimal number without an exponent, such as `-1` or `0.5`. */
export const isDecimal = (text: string): boolean => /^-?\d+(\.\d+)?$/.test(text)

interface Range {
  readonly min?: number
  readonly max?: number
}

/** @throws TypeError */
export function parseInteger(label: string, input: string, range: Range = {}): number {
  const { min = 0, max = Number.MAX_SAFE_INTEGER } = range
  const text = input.trim()
  const value = Number(text)
  if (isUnsignedInteger(text.replace(/^-(?!0)/, '')) && value >= min && value <= max) return value
  const kind = min === 0 ? 'a non-negative integer' : `an integer of at least ${min}`
  const limit = min === 0 ? ` of at most ${max}` : ` and at most ${max}`
  throw new TypeError(`${label} ${text}: expected ${kind}${value > max ? limit : ''}`)
}

/** Returns undefined for an empty field. @throws TypeError */
export const parseOptionalInteger = (
  label: string,
  text: string,
  range?: Range,
): number | undefined => (text.trim() === '' ? undefined : parseInteger(label, text, range))

/** Parses a number from 0 to 1. @throws TypeError */
export function parseFraction(label: string, input: string): number {
  const text = input.trim()
  if (isDecimal(text) && Number(text) >= 0 && Number(text) <= 1) return Number(text)
  throw new TypeError(`${label} ${text}: expected a number from 0 to 1, such as 0.5`)
}

/** Parses a number of milliseconds, or a duration with a unit. @throws TypeError */
export function parseMilliseconds(label: string, input: string): number {
  const text = input.trim()
  try {
    return durationMs(isUnsignedInteger(text) ? Number(text) : text)
  } catch {
    throw new TypeError(
      `${label} ${text}: expected milliseconds, or a duration such as 45s or 1.5h`,
    )
  }
}

/** Parses partitions and ranges of them, such as `0, 2 4-6`, into distinct numbers. @throws TypeError */
export function parsePartitions(label: string, text: string): number[] {
  const partitions = text
    .trim()
    .replace(/(?<=\d)\s*-\s+(?=\d)/g, '-')
    .split(/\s*,\s*|\s+/)
    .flatMap((item) => {
      const [, first, last] = /^(\d+)-(\d+)$/.exec(item) ?? []
      if (first === undefined) return parseInteger(label, item)
      const length = Number(last) - Number(first) + 1
      if (length > 0 && length <= MAX_RANGE)
        return Array.from({ length }, (_, i) => Number(first) + i)
      throw new TypeError(
        `${label} ${item}: expected an ascending range of partitions, such as 0-2`,
      )
    })
  return [...new Set(partitions)]
}
