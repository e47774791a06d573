import type { RecordMatch } from '../../../record-io/display/record-matches.js'
import { inOneLine } from './preview.js'

/** Characters shown before a match. A column is too narrow for the whole excerpt. */
const CONTEXT_LENGTH = 8

/** Renders the parts of a record that match a filter, as one line of a table. */
export function Matches({ of: matches = [] }: { of: readonly RecordMatch[] | undefined }) {
  const title = matches.map((match) => `${labelOf(match)}: ${match.text}`).join('\n')
  return (
    <span title={title}>
      {matches.map((match, i) => (
        <Match key={i} {...match} />
      ))}
    </span>
  )
}

const labelOf = ({ part, name }: RecordMatch): string => name ?? part

function Match(match: RecordMatch) {
  const text = inOneLine(match.text)
  const { start = 0, end = text.length } = match
  const before = [...text.slice(0, start)]
  return (
    <span class="match">
      <span class="name">{labelOf(match)}:</span> {before.length > CONTEXT_LENGTH && '…'}
      {before.slice(-CONTEXT_LENGTH).join('')}
      <mark>{text.slice(start, end)}</mark>
      {text.slice(end)}
    </span>
  )
}
