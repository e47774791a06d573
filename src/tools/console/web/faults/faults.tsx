import { useRef, useState } from 'preact/hooks'
import type { About } from '../../about.ts'
import { get, request, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ErrorAlert, QueryStatus } from '../components/display.tsx'
import { formatNumber } from '../components/format.ts'
import { type Column, FitToRows, Table } from '../components/table.tsx'
import { EXCLUDE_NODES } from '../inspector/filter.ts'
import { FaultForm } from './fault-form.tsx'
import { type Fault, KINDS } from './kinds.ts'
import { FaultPresets } from './presets.tsx'

const POLL_MS = 1000
const NAMES_POLL_MS = 3000

/** Number of ended faults that stay listed, so that the user can see that they fired. */
const MAX_ENDED = 10

/** Polls the active faults, and retains those that have ended. */
function useFaults() {
  const last = useRef<readonly Fault[]>([])
  const { value, error, reload } = useQuery(
    async (signal) => {
      const { faults } = await get<{ faults: readonly Fault[] }>('/faults', { signal })
      const gone = last.current.filter(({ id }) => !faults.some((each) => each.id === id))
      const ended = gone.map((fault) =>
        fault.isActive
          ? get<Fault>(`/faults/${fault.id}`, { signal }).catch(() => undefined)
          : fault,
      )
      const seen = (await Promise.all(ended)).filter((each) => each !== undefined)
      last.current = [...faults, ...seen.slice(0, MAX_ENDED)]
      return last.current
    },
    [],
    POLL_MS,
  )
  const added = (fault: Fault) => {
    // The fault may fire and end before the next poll.
    last.current = [fault, ...last.current]
    reload()
  }
  return { value, error, reload, added }
}

/** Injects faults and shows how often each has fired. */
export function FaultsView({ brokerIds, has }: About) {
  const [isCustomOpen, setCustomOpen] = useState(false)
  const { value, error, reload, added } = useFaults()
  const { value: known = { clients: [], topics: [] } } = useQuery(knownNames, [], NAMES_POLL_MS)
  const { run, error: failure } = useAction('Stop faults')
  const stop = (path: string) => run(() => request('DELETE', path, undefined).finally(reload))
  const faults = value ?? []
  const hasActive = faults.some(({ isActive }) => isActive)
  return (
    <>
      <h2>Injected faults</h2>
      <QueryStatus value={value} error={error} />
      {failure && <ErrorAlert error={failure} />}
      {faults.length === 0 ? (
        value && (
          <p class="explained">
            No injected faults are active. Node and network faults are managed on the Brokers tab.
          </p>
        )
      ) : (
        <>
          <FitToRows rows={faults.length}>
            <Table
              label="Faults"
              columns={columns((id) => stop(`/faults/${id}`))}
              count={faults.length}
              rowAt={(index) => faults[index]}
              keyOf={({ id }) => id}
              rowClass={({ isActive }) => (isActive ? undefined : 'pending')}
            />
          </FitToRows>
          <div class="tools">
            <button type="button" disabled={!hasActive} onClick={() => stop('/faults')}>
              Stop all
            </button>
          </div>
        </>
      )}
      <h2>Inject a fault</h2>
      <FaultPresets brokerIds={brokerIds} clients={known.clients} onAdded={added} />
      <details open={isCustomOpen} onToggle={(event) => setCustomOpen(event.currentTarget.open)}>
        <summary>Custom fault</summary>
        <FaultForm
          has={has}
          known={{ clientId: known.clients, topic: known.topics }}
          onAdded={added}
        />
      </details>
    </>
  )
}

const columns = (stop: (id: number) => void): readonly Column<Fault>[] => [
  {
    title: 'Fault',
    width: 'minmax(16ch, 1fr)',
    cell: ({ spec }) => KINDS[spec.kind]?.title ?? spec.kind,
  },
  { title: 'Parameters', width: 'minmax(16ch, 2fr)', cell: ({ spec }) => specText(spec) },
  {
    title: 'Fired',
    width: '16ch',
    align: 'right',
    cell: ({ hits, calls }) =>
      calls === 0 ? 'not yet' : `${formatNumber(hits)} of ${formatNumber(calls)}`,
  },
  {
    title: 'Action',
    width: '9ch',
    cell: ({ id, isActive }) =>
      isActive ? (
        <button type="button" aria-label={`Stop fault ${id}`} onClick={() => stop(id)}>
          Stop
        </button>
      ) : (
        'ended'
      ),
  },
]

const specText = ({ kind: _, ...rest }: Fault['spec']): string =>
  Object.entries(rest)
    .map(([name, value]) => `${name} ${value}`)
    .join(', ')

/** Returns recent client IDs and existing topic names as form suggestions. */
async function knownNames(signal: AbortSignal) {
  const [{ topics }, { exchanges }] = await Promise.all([
    get<{ topics: readonly { name: string }[] }>('/topics', { signal }),
    get<{ exchanges: readonly { clientId?: string | null }[] }>('api/exchanges', {
      query: { filter: EXCLUDE_NODES },
      signal,
    }),
  ])
  const clients = exchanges.flatMap(({ clientId }) => clientId || [])
  return { clients: [...new Set(clients)].sort(), topics: topics.map(({ name }) => name) }
}
