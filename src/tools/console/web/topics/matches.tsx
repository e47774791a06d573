import { readableExcerpt } from '../../../../util/json-escapes.ts'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import type { RecordMatch } from '../../../record-io/display/record-matches.ts'
import { inOneLine } from './preview.tsx'

/** Characters shown before a match. A column is too narrow for the whole excerpt. */
const CONTEXT_LENGTH = 8

export const hasMatches = ({ operator }: Condition): boolean =>
  operator !== 'is not' && operator !== 'is null'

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

/** The JSON form is what the table shows anyway. */
const labelOf = ({ part, name = part, form = 'json' }: RecordMatch): string =>
  form === 'json' ? name : `${name} as ${form}`

function Match(match: RecordMatch) {
  const text = inOneLine(match.text)
  const { start = 0, end = text.length } = match
  const before = [...readableExcerpt(text.slice(0, start))]
  return (
    <span class="match">
      <span class="name">{labelOf(match)}:</span> {before.length > CONTEXT_LENGTH && '…'}
      {before.slice(-CONTEXT_LENGTH).join('')}
      <mark>{readableExcerpt(text.slice(start, end))}</mark>
      {readableExcerpt(text.slice(end))}
    </span>
  )
}
