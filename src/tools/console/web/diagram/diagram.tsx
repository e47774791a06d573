import { useEffect, useState } from 'preact/hooks'
import type { DiagramState } from '../../diagram/model.ts'
import { get, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ErrorAlert, QueryStatus } from '../components/display.tsx'
import { Activity } from './activity.tsx'
import { ClusterMap } from './cluster-map.tsx'
import { BytesDialog, type Selected } from './details.tsx'
import { Legend } from './legend.tsx'
import { Logs } from './logs.tsx'
import { NodeDialog } from './node-dialog.tsx'

const POLL_MS = 300
const HIDDEN_POLL_MS = 10_000

export interface DiagramProps {
  /** The topics to draw (default: the busiest). */
  readonly topics?: readonly string[] | undefined
  /** A changed value refreshes the diagram immediately. */
  readonly revision?: unknown
  /** Omits the arrows and dims the events before this Unix time in ms. They never age on a stopped clock. */
  readonly arrowsSinceMs?: number | undefined
  /** Time in ms between refreshes (default: 300). */
  readonly pollMs?: number
  /** Whether to show heartbeats and empty fetches until the user decides (default: false). Useful when stepping. */
  readonly showsRoutine?: boolean
}

/** Queries pause in a hidden tab, but the server must continue to record events. Returns a cancel function. */
function pollWhileHidden(topics: string | undefined): () => void {
  const timer = setInterval(() => {
    if (document.hidden) get('api/diagram', { query: { topics } }).catch(() => {})
  }, HIDDEN_POLL_MS)
  return () => clearInterval(timer)
}

const withRequestsSince = (state: DiagramState, sinceMs: number): DiagramState => ({
  ...state,
  requests: state.requests.filter(
    (each) => (each.isRoutine && each.kind !== 'client') || each.isPending || each.atMs >= sinceMs,
  ),
})

/** Draws the cluster's nodes, clients, requests and logs. It adapts to the width of its container. */
export function Diagram({
  topics = [],
  revision,
  arrowsSinceMs = 0,
  pollMs = POLL_MS,
  showsRoutine = false,
}: DiagramProps) {
  const [routineChoice, setRoutineChoice] = useState<boolean>()
  const [selected, select] = useState<Selected>()
  const query = { topics: topics.join() || undefined, routine: routineChoice ?? showsRoutine }
  const {
    value: state,
    error,
    reload,
  } = useQuery(
    (signal) => get<DiagramState>('api/diagram', { query, signal }),
    [query.topics],
    pollMs,
    [query.routine, revision],
  )
  useEffect(() => pollWhileHidden(query.topics), [query.topics])
  const { run, isBusy, error: failure } = useAction('Change of a node')
  const close = () => select(undefined)
  const onAction = (action: Promise<unknown>) => {
    close()
    void run(() => action.finally(reload))
  }
  return (
    <>
      <QueryStatus value={state} error={error} />
      {failure && <ErrorAlert error={failure} />}
      {isBusy && (
        <p class="loading" role="status">
          Waiting for the node to complete the action…
        </p>
      )}
      {state && (
        <div class="diagram">
          <div class="dg-layout">
            <ClusterMap state={withRequestsSince(state, arrowsSinceMs)} onSelect={select} />
            <div class="dg-side">
              <Logs state={state} onSelect={select} />
              {state.notes.length > 0 && <small role="note">{state.notes.join(' ')}</small>}
              <Legend state={state} />
            </div>
            <Activity
              state={state}
              onSelect={select}
              sinceMs={arrowsSinceMs}
              showsRoutine={query.routine}
              onRoutine={setRoutineChoice}
            />
          </div>
        </div>
      )}
      {state &&
        selected &&
        ('node' in selected ? (
          <NodeDialog
            node={selected.node}
            controls={state.controls}
            onAction={onAction}
            onClose={close}
          />
        ) : (
          <BytesDialog selected={selected} onClose={close} />
        ))}
    </>
  )
}
