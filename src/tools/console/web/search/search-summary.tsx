import type { Condition } from '../../../record-io/display/record-filter.ts'
import { Tag } from '../components/display.tsx'
import { formatCount, formatNumber, formatTime } from '../components/format.ts'
import { linkTo } from '../location.ts'
import type { SearchResults, TopicWarning } from './search-results.ts'
import type { Search } from './use-search.ts'

/** Maximum number of warnings in the list. */
const MAX_WARNINGS = 100

interface SearchSummaryProps {
  readonly search: Search
  readonly conditions: readonly Condition[]
}

/** Shows the progress of a search, and whether its results are complete. */
export function SearchSummary({ search, conditions }: SearchSummaryProps) {
  const { results, isRunning, error, stop, resume, restart } = search
  // An invalid filter would fail again.
  if (error?.status === 400) return null
  const isPaused = !isRunning && results !== undefined && results.unfinishedTopics > 0
  return (
    <>
      <div class="tools">
        <span role="status">
          {results && `${describeFound(results)} `}
          <Completeness {...search} />
          {!isRunning && results?.rows.length === 0 && nearMissHint(conditions)}
        </span>
        {isPaused && (
          <button type="button" onClick={resume}>
            Continue search
          </button>
        )}
        <button type="button" onClick={isRunning ? stop : restart}>
          {isRunning ? 'Stop' : 'Search again'}
        </button>
      </div>
      {results && <TopicWarnings warnings={results.warnings} />}
    </>
  )
}

function describeFound({ rows, scanned, selection, absentFields }: SearchResults): string {
  const topics = formatCount(selection.topics.length, 'topic')
  return [
    `Found ${formatNumber(rows.length)} in ${formatCount(scanned, 'offset')} of ${topics}.`,
    ...absentFields.map((path) => `No record tested has the field ${path}.`),
  ].join(' ')
}

function nearMissHint(conditions: readonly Condition[]): string {
  const texts = conditions
    .filter(({ operator }) => operator === 'contains' || operator === 'is')
    .map(({ text = '' }) => text)
  if (texts.some((text) => text !== text.trim())) return ' The text starts or ends with a space.'
  const hasLetters = texts.some((text) => text.toLowerCase() !== text.toUpperCase())
  return hasLetters ? ' The search is case-sensitive.' : ''
}

function Completeness({ results, isRunning }: Search) {
  if (results === undefined) return <>{isRunning ? 'Searching…' : 'The search has not started.'}</>
  const { unfinishedTopics, failedTopics, startedAtMs } = results
  const unfinished = formatCount(unfinishedTopics, 'topic')
  if (isRunning) return <>Searching: {unfinished} left…</>
  if (unfinishedTopics === 0 && failedTopics === 0) {
    return <>Search complete, as of {formatTime(startedAtMs).replace(/\.\d+/, '')}.</>
  }
  return (
    <>
      <Tag tone="warn">Search incomplete</Tag>
      {unfinishedTopics > 0 && ` Records remain to be searched in ${unfinished}.`}
      {failedTopics > 0 &&
        ` Records could not be read or decoded in ${formatCount(failedTopics, 'topic')}.`}
    </>
  )
}

function TopicWarnings({ warnings }: { warnings: readonly TopicWarning[] }) {
  if (warnings.length === 0) return null
  return (
    <ul class="search-warnings" aria-label="Warnings">
      {warnings.slice(0, MAX_WARNINGS).map(({ topic, message }) => (
        <li key={`${topic} ${message}`}>
          <Tag tone="warn">Warning</Tag> <a href={linkTo(['topics', topic])}>{topic}</a>: {message}.
        </li>
      ))}
      {warnings.length > MAX_WARNINGS && (
        <li>{formatCount(warnings.length - MAX_WARNINGS, 'more warning')}</li>
      )}
    </ul>
  )
}
