import { AS_LINES, type Reading, ReadingError } from '../read/row-options.ts'
import { type KeyedLine, PRINTED_NULLS, readLine, splitLine } from '../read/text-lines.ts'
import { isJson, isJsonStructure, most } from './sample.ts'

/** In order of preference. */
const SEPARATORS = ['\t', '||', '|', '::', '=>', '->', ':', ';', '=', '~', '#', '$', ',', '-']
const MAX_KEY_WORDS = 4
/** A key is searched only in this many characters of a line. */
const MAX_SEARCHED_LENGTH = 20_000
/** The punctuation of dates, times and URLs separates no key. */
const COMPOUND = /\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d)?|:\/\//g
const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi

/** Returns the separator of lines that all have a key, and a JSON object, an array or a text for null. */
export function separatorBeforeJson(
  lines: readonly string[],
  nullMarker?: string,
): string | undefined {
  if (lines.length === 0) return undefined
  return SEPARATORS.find((keySeparator) => {
    const all = lines.map((line) => readLine(line, { keySeparator, nullMarker }))
    const hasJson = (parts?: KeyedLine): boolean =>
      parts?.value === null || isJsonStructure(parts?.value || parts?.key || '')
    const fits = ({ key, value }: KeyedLine): boolean =>
      (key === null || isKey(key)) &&
      (value === null || PRINTED_NULLS.includes(value) || isJsonStructure(value))
    return all.every((parts) => parts && fits(parts)) && all.some(hasJson)
  })
}

/** Refuses keys that have several words, as the start of a log line does. */
export function checkKeySeparator(lines: readonly string[], separator: string): void {
  const keys = lines.map((line) => splitLine(line, separator)![0])
  const isPhrase = (key: string): boolean => /\S\s+\S/.test(key) && !isJson(key)
  if (!most(keys, isPhrase)) return
  const example = JSON.stringify(keys.find(isPhrase)!.slice(0, 60))
  throw new ReadingError(
    `the text before ${JSON.stringify(separator)} may be a key, but has several words: ${example}`,
    [AS_LINES, splitAt(separator)],
  )
}

const masked = (line: string): string =>
  line.slice(0, MAX_SEARCHED_LENGTH).replace(UUID, '0').replace(COMPOUND, '0')

/** An empty value can be a tombstone, but a separator that ends every line is punctuation. */
function hasKeys(lines: readonly string[], separator: string): boolean {
  const all = lines.map((line) => splitLine(masked(line), separator) ?? ['', ''])
  return most(all, ([key]) => isKey(key!)) && all.some(([, value]) => value!.trim() !== '')
}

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
    .map(splitAt)
}

const splitAt = (keySeparator: string): Reading => ({
  action: `split each line into a key and a value at the first ${JSON.stringify(keySeparator)}`,
  options: { ...AS_LINES.options, format: undefined, keySeparator },
})

const isKey = (text: string): boolean =>
  /["[{]/.test(text) ? isJson(text) : text !== '' && text.trim().split(' ').length <= MAX_KEY_WORDS
