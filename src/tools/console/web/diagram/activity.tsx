import { useState } from 'preact/hooks'
import type { DiagramState } from '../../diagram/model.ts'
import { formatDuration } from '../components/format.ts'
import { Tabs } from '../components/tabs.tsx'
import type { PartProps } from './details.tsx'

interface ActivityProps extends PartProps {
  /** Unless it is 0, events are numbered instead of timed, and those up to this Unix time in ms are dimmed. */
  readonly sinceMs: number
  readonly showsRoutine: boolean
  readonly onRoutine: (showsRoutine: boolean) => void
}

/** Lists the recent events or requests, newest first. */
export function Activity({ state, onSelect, sinceMs, showsRoutine, onRoutine }: ActivityProps) {
  const [tab, setTab] = useState<'events' | 'requests'>('events')
  return (
    <section class="dg-activity panel" aria-label="Activity">
      <label class="check" title="Also show heartbeats, empty fetches and metadata replication">
        <input
          type="checkbox"
          checked={showsRoutine}
          onChange={(event) => onRoutine(event.currentTarget.checked)}
        />{' '}
        Routine requests
      </label>
      <Tabs
        label="Activity"
        selected={tab}
        onSelect={setTab}
        tabs={[
          ['events', 'Events'],
          ['requests', 'Requests'],
        ]}
      >
        {tab === 'events' ? (
          <Events state={state} sinceMs={sinceMs} />
        ) : (
          <Requests state={state} onSelect={onSelect} />
        )}
      </Tabs>
    </section>
  )
}

function Age({ ms }: { ms: number }) {
  const unit = ms < 60_000 ? 1000 : 60_000
  return <small>{ms < 1000 ? 'now' : formatDuration(ms - (ms % unit))}</small>
}

function Events({ state: { events, nowMs }, sinceMs }: Pick<ActivityProps, 'state' | 'sinceMs'>) {
  if (events.length === 0)
    return <small>Elections, ISR changes and rebalances appear here as they happen.</small>
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll the list
    <ol aria-label="Events" tabIndex={0}>
      {events.map(({ id, atMs, text, tone }) => (
        <li key={id} data-tone={atMs > sinceMs ? tone : 'earlier'}>
          {sinceMs === 0 ? <Age ms={nowMs - atMs} /> : <small>{id}.</small>}
          <span>{text}</span>
        </li>
      ))}
    </ol>
  )
}

/** The list is held still while it has the pointer or the focus, so that a request can be selected. */
function Requests({ state, onSelect }: PartProps) {
  const [held, hold] = useState<DiagramState>()
  const requests = (held ?? state).requests.filter(({ summary }) => summary)
  if (requests.length === 0) return <small>No recent requests.</small>
  return (
    <ol
      aria-label="Requests"
      onPointerEnter={() => hold(held ?? state)}
      onPointerLeave={() => hold(undefined)}
      onFocusIn={({ target }) =>
        (target as Element).matches(':focus-visible') && hold(held ?? state)
      }
      onFocusOut={({ relatedTarget }) =>
        (relatedTarget as Element | null)?.closest('[aria-label=Requests], dialog') ||
        hold(undefined)
      }
    >
      {requests.map((request) => (
        <li key={request.number} data-tone={request.summary!.tone}>
          <Age ms={state.nowMs - request.atMs} />
          <button type="button" class="bare" onClick={() => onSelect({ request })}>
            <b>{request.api}</b>
            {request.to && ` to ${request.to}`} <small>{request.summary!.text}</small>
          </button>
        </li>
      ))}
    </ol>
  )
}
