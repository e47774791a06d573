import { useState } from 'preact/hooks'
import { listed } from '../../../../util/format.ts'
import type { RestoreResult } from '../../../embedded/api/broker-content.ts'
import type { UndoState } from '../../../embedded/contents/replace.ts'
import { RESET_PREVIEW_PATH } from '../../../embedded/control/endpoint.ts'
import type { ResetPreview } from '../../../embedded/control/routes/contents.ts'
import { get, isPlayground, post, request, useQuery } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { ErrorAlert, Pending, QueryStatus } from '../components/display.tsx'
import { Form, TextField } from '../components/form.tsx'
import { formatCount } from '../components/format.ts'
import { mayBeWritten } from '../topics/use-messages.ts'

interface Snapshot {
  readonly id: string
  readonly topics: number
  readonly groups: number
  readonly bytes: number
}

const SAMPLE = `topics:
  orders:
    partitions: 3
    records:
      - { key: a, value: { total: 12.5 } }
groups:
  billing: { offsets: { orders: 0 } }
`

/** Resets, snapshots and seeds the broker's data. */
export const TestDataView = () => (
  <>
    {/* The playground's clients and labs need their topics. */}
    {!isPlayground() && <Resets />}
    <h2>Load test data</h2>
    <SeedForm />
  </>
)

function SeedForm() {
  const [seed, setSeed] = useState(SAMPLE)
  const [status, setStatus] = useState('')
  const load = async () => {
    setStatus('')
    const ifLost = mayBeWritten("the seed's topics")
    const { warnings = [] } = await post<{ warnings?: readonly string[] }>('/seed', seed, {
      mediaType: 'application/yaml',
      ifLost,
    })
    const baseline = isPlayground() ? [] : ['A reset now returns to all of the current data']
    setStatus(`${['Seed loaded', ...warnings, ...baseline].join('. ')}.`)
  }
  return (
    <Form action="Load" onSubmit={load}>
      <TextField
        label="Seed (YAML or JSON)"
        lines={12}
        value={seed}
        onValue={setSeed}
        help="Creates missing topics and appends the records."
      />
      <span aria-live="polite">{status}</span>
    </Form>
  )
}

const UNDO_TEXTS: Readonly<Record<UndoState, string>> = {
  kept: 'You can undo the reset.',
  unneeded: 'No data is lost, and the undo stays unchanged.',
  earlier: 'This cannot be undone: an undo restores an earlier state, which has your own records.',
  impossible: 'This cannot be undone.',
}

/** Describes the contents that a reset would install. */
function ResetEffect() {
  const { value, error } = useQuery(
    (signal) => get<ResetPreview>(RESET_PREVIEW_PATH, { signal }),
    [],
  )
  if (value === undefined) return <Pending error={error} />
  const { topics, groups } = value.restored
  const kept = [
    ...(topics.length > 0 ? [`${formatCount(topics.length, 'topic')} (${listed(topics)})`] : []),
    ...(groups.length > 0 ? [`${formatCount(groups.length, 'group')} (${listed(groups)})`] : []),
  ]
  return (
    <>
      {kept.length === 0
        ? 'All topics, records, groups and transactions are deleted.'
        : `The data returns to its seeded state, with ${kept.join(' and ')}. All other topics, groups, records and offsets are deleted.`}{' '}
      Faults are stopped, and clients stay connected. {UNDO_TEXTS[value.undo]}
    </>
  )
}

function Resets() {
  const [status, setStatus] = useState('')
  const { value, error, reload } = useQuery(
    (signal) => get<{ snapshots: readonly Snapshot[] }>('/snapshots', { signal }),
    [],
  )
  const { run, isBusy, error: failure } = useAction('Take a snapshot')
  const perform = (path: string, message: string) => async () => {
    setStatus('')
    const { undo } = await post<Partial<RestoreResult>>(path).finally(reload)
    const isUnsaved = undo === 'earlier' || undo === 'impossible'
    // This also removes the error of an earlier action.
    await run(() => setStatus(isUnsaved ? `${message} ${UNDO_TEXTS[undo]}` : message))
  }
  return (
    <>
      <div class="tools">
        <ConfirmButton
          action="Reset"
          target="all data"
          onConfirm={perform('/reset?checkFaults=false', 'Reset complete. Clients stay connected.')}
        >
          <ResetEffect />
        </ConfirmButton>
        <ConfirmButton
          action="Undo the last reset"
          target="all data"
          onConfirm={perform('/reset/undo', 'Reset undone.')}
        >
          The data that a reset, restore or undo saved last replaces the current data.
        </ConfirmButton>
        <button
          type="button"
          disabled={isBusy}
          onClick={() => run(perform('/snapshots', 'Snapshot created.'))}
        >
          Take a snapshot
        </button>
        <span aria-live="polite">{status}</span>
      </div>
      {failure && <ErrorAlert error={failure} />}
      <QueryStatus value={value} error={error} />
      {value && value.snapshots.length > 0 && (
        <Snapshots snapshots={value.snapshots} perform={perform} reload={reload} />
      )}
    </>
  )
}

interface SnapshotsProps {
  readonly snapshots: readonly Snapshot[]
  readonly perform: (path: string, message: string) => () => Promise<void>
  readonly reload: () => void
}

function Snapshots({ snapshots, perform, reload }: SnapshotsProps) {
  const remove = async (id: string) => {
    await request('DELETE', `/snapshots/${id}`, undefined)
    reload()
  }
  return (
    <ul class="lines" aria-label="Snapshots">
      {snapshots.map(({ id, topics, groups, bytes }) => (
        <li key={id}>
          <span>
            Snapshot {id}: {formatCount(topics, 'topic')}, {formatCount(groups, 'group')},{' '}
            {formatCount(bytes, 'byte')} of records
          </span>
          <ConfirmButton
            action="Restore"
            to={`snapshot ${id}`}
            target={id}
            onConfirm={perform(`/snapshots/${id}/restore`, `Snapshot ${id} restored.`)}
          >
            The contents of snapshot {id} replace the current data.
          </ConfirmButton>
          <ConfirmButton
            action="Delete"
            to={`snapshot ${id}`}
            target={id}
            onConfirm={() => remove(id)}
          >
            Snapshot {id} and its copy of the records will be deleted. The current data is not
            affected.
          </ConfirmButton>
        </li>
      ))}
    </ul>
  )
}
