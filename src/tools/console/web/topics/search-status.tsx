import { Tag } from '../components/display.tsx'
import { formatCount, formatNumber } from '../components/format.ts'
import type { Direction, MessageWindow } from './message-window.ts'

interface SearchStatusProps {
  readonly run: MessageWindow
  /** Whether the selection itself lacks records. */
  readonly hasGaps: boolean
  readonly isSearching: boolean
  readonly searchOn: (direction: Direction) => void
  readonly stop: () => void
}

/** Shows the search progress, with buttons to continue or stop. */
export const SearchStatus = ({ run, hasGaps, isSearching, searchOn, stop }: SearchStatusProps) => (
  <p class="tools" role="status">
    Found {formatNumber(run.count)} in {formatCount(run.scanned, 'offset')}.
    {run.uncommitted > 0 &&
      ` Export and Resend omit ${formatCount(run.uncommitted, 'record')} of open or aborted transactions.`}
    {run.absentFields.map((path) => ` No record tested has the field ${path}.`)}
    {run.warnings.map((warning) => ` ${warning}.`)}
    {isSearching && (
      <button type="button" onClick={stop}>
        Stop
      </button>
    )}
    {!isSearching && !run.isAt('before') && (
      <button type="button" onClick={() => searchOn('before')}>
        Search older records
      </button>
    )}
    {!isSearching && !run.isAt('after') && (
      <button type="button" onClick={() => searchOn('after')}>
        Search newer records
      </button>
    )}
    {run.isAt('before') &&
      run.isAt('after') &&
      (run.isComplete && !hasGaps ? ' Search complete.' : <Tag tone="warn">Search incomplete</Tag>)}
  </p>
)
