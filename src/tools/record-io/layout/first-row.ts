/** Distinguishes a header row from data, by comparing each of its cells with the cells below. */
import { most } from './sample.ts'

export type FirstRow = 'header' | 'data' | 'unclear'
type Cells = readonly string[]

const YEAR = /^(1[89]|20)\d\d$/
const NUMBER = /^[-+$\u20ac\xa3]?\.?\d[\d.,]*(e[-+]?\d+)?%?$/i
const MISSING = /^(|-|\?|n\/?a|nan|null|none|\\N)$/i
/** The kinds of values other than text. The first match applies. */
const KINDS: readonly (readonly [string, RegExp])[] = [
  ['time', /^(\d{4}[-/]\d\d?\b|\d\d?[-/.]\w{1,3}[-/.]\d\d|\d\d?:\d\d)/],
  ['percentage', /^[\d.,]+%$/],
  ['number', NUMBER],
  ['JSON', /^(\{.*\}|\[.*\])$/s],
  ['boolean', /^(true|false)$/i],
  ['address', /^(\w+:\/\/|[\w.+-]+@\w)/],
  ['hash', /^[\da-f-]{16,}$/i],
]
/** Words that end many column names, and few values. */
const COLUMN_WORD =
  /(^|[_ .-])(id|(first|last|user)?name|key|value|topic|type|date|time|timestamp|year|title|text|description|country|city|region|state|product|item|category|status|code|email|label)$/i

const kindOf = (cell: string): string =>
  KINDS.find(([, pattern]) => pattern.test(cell))?.[0] ?? 'text'
export const isPlainText = (cell: string): boolean =>
  kindOf(cell) === 'text' && !/^\W*\d/.test(cell)
const shapeOf = (cell: string): string => cell.replace(/\d+/g, '0')
const isWord = (cell: string): boolean => kindOf(cell) === 'text' && !/\d/.test(cell)
const withUnderscores = (cell: string): string => cell.replace(/([a-z])([A-Z])/g, '$1_$2')
const isColumnWord = (cell: string): boolean => COLUMN_WORD.test(withUnderscores(cell))

export function judgeFirstRow(first: Cells, rest: readonly Cells[]): FirstRow {
  // Joined files repeat their header row.
  const body = rest.filter((row) => row.some((cell, i) => cell !== first[i]))
  const hasLabels = hasNumericLabels(first, body)
  const votes = first.map((cell, i) => {
    const below = cellsBelow(body, i)
    return MISSING.test(cell) || (hasLabels && NUMBER.test(cell)) ? 'unclear' : vote(cell, below)
  })
  const data = first.filter((_, i) => votes[i] === 'data')
  const headerVotes = votes.filter((each) => each === 'header').length
  const hasYears = hasLabels && first.every((cell) => YEAR.test(cell) || !NUMBER.test(cell))
  if (data.length === 0) {
    const isWeak = headerVotes === 1 && hasOnlyColumnEnding(first, body, votes.indexOf('header'))
    return (headerVotes > 0 && !isWeak) || hasYears ? 'header' : 'unclear'
  }
  // One word is weak evidence: a column can be named after its usual value, such as `active`.
  if (data.length === 1 && isWord(data[0]!)) return 'unclear'
  const areNumbers = data.every((cell) => NUMBER.test(cell))
  if (areNumbers && (hasUnnamedIndex(first, body) || hasNameAbovePaths(first, body)))
    return 'unclear'
  // Numbers can name columns, so they alone do not outweigh another name.
  const isOutweighed = data.length > headerVotes && !areNumbers
  return headerVotes === 0 || isOutweighed ? 'data' : 'unclear'
}

const cellsBelow = (body: readonly Cells[], column: number): Cells =>
  body.map((row) => row[column] ?? '').filter((each) => !MISSING.test(each))

/** Tests whether only its last word makes a cell resemble a name, as in `view_item` or `Mexico City`. */
function hasOnlyColumnEnding(first: Cells, body: readonly Cells[], column: number): boolean {
  const ending = COLUMN_WORD.exec(withUnderscores(first[column]!))
  // Hardly any value ends in `id` or `name`.
  if (ending === null || ending.index === 0 || /(id|name)$/i.test(ending[0])) return false
  return !most(cellsBelow(body, column), (each) => kindOf(each) !== 'text')
}

function vote(cell: string, below: Cells): FirstRow {
  const kind = kindOf(cell)
  if (YEAR.test(cell) && !most(below, (each) => YEAR.test(each))) return 'unclear'
  if (kind !== 'text') {
    return below.length === 0 || most(below, (each) => kindOf(each) === kind) ? 'data' : 'unclear'
  }
  // A value can equal its column's name by chance.
  const repeats = below.filter((each) => each === cell).length
  if (repeats > 0) return repeats > 2 && !isColumnWord(cell) ? 'data' : 'unclear'
  if (most(below, (each) => shapeOf(each) === shapeOf(cell))) return 'data'
  return isColumnWord(cell) || most(below, (each) => kindOf(each) !== 'text') ? 'header' : 'unclear'
}

/** Tests whether only the first row starts with an empty cell, as in the files of pandas and R. */
const hasUnnamedIndex = (first: Cells, body: readonly Cells[]): boolean =>
  first[0] === '' && body.every(([label]) => label !== '')

/** Tests whether a column of paths starts with a word, as in `endpoint,200,404`. */
const hasNameAbovePaths = (first: Cells, body: readonly Cells[]): boolean =>
  first.some((cell, i) => /^[a-z]/i.test(cell) && most(body, (row) => /^\/\w/.test(row[i] ?? '')))

/** Tests whether a row's numbers form a sequence, as years, sizes, ratings and column indexes do. */
function hasNumericLabels(first: Cells, body: readonly Cells[]): boolean {
  const columns = [...first.keys()].filter((i) => NUMBER.test(first[i]!))
  const [start = '', second] = columns.map((i) => first[i]!)
  const step = Number(second) - Number(start)
  const counts = (row: Cells): boolean =>
    columns.every((column, n) => Number(row[column]) === Number(row[columns[0]!]) + n * step)
  const isAscending = columns.every(
    (column, n) => n === 0 || Number(first[column]) > Number(first[columns[n - 1]!]),
  )
  const countsDown = step < 0 && counts(first)
  if ((isAscending || countsDown) && columns.length > 2 && columns[0]! > 0) return true
  if (!(step > 0) || !counts(first)) return false
  if (YEAR.test(start))
    return step === 1
      ? body.length < 2 || !most(body, counts)
      : !most(body, (row) => YEAR.test(row[columns[0]!] ?? ''))
  if (step === 1 && start === '0') return true
  return (step === 1 || columns.length > 2) && (columns[0]! > 0 || !most(body, counts))
}
