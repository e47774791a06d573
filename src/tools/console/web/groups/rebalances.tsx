import { useState } from 'preact/hooks'
import type { CaptureGap } from '../../../capture/exchange.ts'
import type { Rebalance } from '../../../diagnostics/diagnosis/evidence/rebalance.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, Pending } from '../components/display.tsx'
import { formatDuration, formatTime } from '../components/format.ts'
import { CaptureGaps } from '../inspector/capture.tsx'
import { Sequence } from './sequence.tsx'

const POLL_MS = 1000

/** Lists the captured rebalances of a group. */
export function Rebalances({ groupId }: { groupId: string }) {
  const [chosen, setChosen] = useState<number>()
  const { value, error } = useQuery(
    (signal) =>
      get<{ rebalances: readonly Rebalance[]; gaps: readonly CaptureGap[] }>(
        `api/groups/${encodeURIComponent(groupId)}/rebalances`,
        { signal },
      ),
    [groupId],
    POLL_MS,
  )
  if (value === undefined) return <Pending error={error} />
  const { rebalances, gaps } = value
  const shown = rebalances.find(({ id }) => id === chosen) ?? rebalances[0]
  if (shown === undefined) {
    return (
      <EmptyState title="No rebalances captured yet">
        <p>
          The console captures requests while it is open. When a member joins or leaves, the group
          reassigns its partitions, and this tab shows the requests between the members and the
          coordinator. To trigger a rebalance, remove a member on the <i>Members</i> tab; its client
          rejoins.
        </p>
        <CaptureGaps gaps={gaps} />
      </EmptyState>
    )
  }
  return (
    <div class="rebalances">
      <ol aria-label="Rebalances, newest first">
        {rebalances.map((each) => (
          <li key={each.id}>
            <button
              type="button"
              class="bare"
              aria-current={each === shown}
              onClick={() => setChosen(each.id)}
            >
              <span>
                {formatTime(each.startedMs)}{' '}
                <small>{formatDuration(each.endedMs - each.startedMs)}</small>
              </span>
              {each.causes[0] ?? 'No cause was captured.'}
              {each.causes.length > 1 && <small> and {each.causes.length - 1} more</small>}
            </button>
          </li>
        ))}
      </ol>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <section aria-label="Rebalance details" tabIndex={0}>
        <CaptureGaps gaps={gaps} />
        <Summary rebalance={shown} />
        <Sequence key={shown.id} rebalance={shown} />
      </section>
    </div>
  )
}

const Summary = ({ rebalance: { generation, causes, members } }: { rebalance: Rebalance }) => (
  <>
    <h2>
      {generation !== undefined
        ? `Generation ${generation}`
        : members.every(({ fate }) => fate === 'left')
          ? 'All members left'
          : 'In progress'}
    </h2>
    <ul class="causes">
      {causes.map((each) => (
        <li key={each}>{each}</li>
      ))}
    </ul>
    <table class="shares">
      <thead>
        <tr>
          <th>Member</th>
          <th>Retained</th>
          <th>Revoked</th>
          <th>Added</th>
        </tr>
      </thead>
      <tbody>
        {members.map(({ memberId, name, fate, before, after, retained }) => {
          const revoked = retained && before?.filter((each) => !retained.includes(each))
          const added = retained && after?.filter((each) => !retained.includes(each))
          return (
            <tr key={memberId}>
              <th title={memberId}>
                {name} {fate !== 'stayed' && <small>{fate === 'left' ? 'left' : 'joined'}</small>}
              </th>
              <td>{listOf(retained)}</td>
              <td class="lost">{listOf(revoked)}</td>
              <td class="got">{listOf(added)}</td>
            </tr>
          )
        })}
      </tbody>
    </table>
  </>
)

const listOf = (partitions: readonly string[] | undefined): string =>
  partitions === undefined ? 'not captured' : partitions.join(', ') || '–'
