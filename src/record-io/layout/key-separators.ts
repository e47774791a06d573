import { AS_LINES, type Reading, type ReportAmbiguity } from '../read/row-options.js'
import { readLine, splitLine } from '../read/text-lines.js'
import { isJson, isJsonStructure, most } from './sample.js'

/** In order of preference. */
const SEPARATORS = ['\t', '||', '|', '::', '=>', '->', ':', ';', '=', '~', '#', '$', ',', '-']
const MAX_KEY_WORDS = 4
/** A key is searched only in this many characters of a line. */
const MAX_SEARCHED_LENGTH = 20_000
/** The punctuation of dates, times and URLs separates no key. */
const COMPOUND = /\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d)?|:\/\//g
const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi

/** Returns the separator of lines that all have a key, and a JSON object, an array or the null marker. */
export function separatorBeforeJson(
  lines: readonly string[],
  nullMarker?: string,
): string | undefined {
  if (lines.length === 0) return undefined
  return SEPARATORS.find((keySeparator) =>
    lines.every((line) => {
      const parts = readLine(line, { keySeparator, nullMarker })
      if (parts === undefined) return false
      const { key, value } = parts
      return (key === null || isKey(key)) && (value === null || isJsonStructure(value))
    }),
  )
}

/** Reports keys that have several words, as the start of a log line does. */
export function checkKeySeparator(
  lines: readonly string[],
  separator: string,
  reportAmbiguity: ReportAmbiguity,
): void {
  const keys = lines.map((line) => splitLine(line, separator)![0])
  const isPhrase = (key: string): boolean => /\S\s+\S/.test(key) && !isJson(key)
  if (!most(keys, isPhrase)) return
  const example = JSON.stringify(keys.find(isPhrase)!.slice(0, 60))
  reportAmbiguity(
    `the text before ${JSON.stringify(separator)} is used as the key, but has several words: ${example}`,
    AS_LINES,
  )
}

const masked = (line: string): string =>
  line.slice(0, MAX_SEARCHED_LENGTH).replace(UUID, '0').replace(COMPOUND, '0')

const hasKeys = (lines: readonly string[], separator: string): boolean =>
  most(lines, (line) => {
    const [key = '', value = ''] = splitLine(masked(line), separator) ?? []
    return isKey(key) && value.trim() !== ''
  })

/** Describes a separator that most lines have, and a line that lacks it. Commas are usual in any text. */
export function missingSeparator(lines: readonly string[]): string | undefined {
  const separator = SEPARATORS.find((each) => each !== ',' && hasKeys(lines, each))
  const line = separator && lines.find((each) => !splitLine(each, separator))
  return (
    line &&
    `most lines seem to have a key before ${JSON.stringify(separator)}, but not the line ${JSON.stringify(line.slice(0, 60))}`
  )
}

/** Returns the readings in which every line starts with a key. */
export function keyedReadings(lines: readonly string[]): Reading[] {
  const fitting = SEPARATORS.filter(
    (each) => lines.every((line) => splitLine(line, each)) && hasKeys(lines, each),
  )
  // The earliest separator comes first, except for a dash, which is often part of a key.
  const rank = (each: string): number =>
    (each === '-' ? lines[0]! : splitLine(lines[0]!, each)![0]).length
  const distinct = fitting.filter((each) => !fitting.includes(each + each))
  return distinct
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, 2)
    .map((keySeparator) => ({
      action: `split each line into a key and a value at the first ${JSON.stringify(keySeparator)}`,
      options: { ...AS_LINES.options, format: undefined, keySeparator },
    }))
}

const isKey = (text: string): boolean =>
  /["[{]/.test(text) ? isJson(text) : text !== '' && text.trim().split(' ').length <= MAX_KEY_WORDS
