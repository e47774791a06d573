import { useState } from 'preact/hooks'
import { get, post, request, useAction, useQuery } from '../api.ts'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { ErrorAlert, QueryStatus } from '../components/display.tsx'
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
export function TestDataView() {
  const [seed, setSeed] = useState(SAMPLE)
  const [status, setStatus] = useState('')
  const { value, error, reload } = useQuery(
    (signal) => get<{ snapshots: readonly Snapshot[] }>('/snapshots', { signal }),
    [],
  )
  const { run, isBusy, error: failure } = useAction()
  const perform = (path: string, message: string) => async () => {
    setStatus('')
    await post(path).finally(reload)
    // This also removes the error of an earlier action.
    await run(() => setStatus(message))
  }
  const load = async () => {
    setStatus('')
    await post('/seed', seed, {
      mediaType: 'application/yaml',
      ifLost: mayBeWritten("the seed's topics"),
    })
    setStatus('Seed loaded. A reset restores this data.')
  }
  return (
    <>
      <div class="tools">
        <ConfirmButton
          action="Reset"
          target="all data"
          onConfirm={perform('/reset?checkFaults=false', 'Reset complete. Clients stay connected.')}
        >
          All topics, records, groups and transactions are deleted, and any seeds are loaded again.
          Clients stay connected. You can undo the reset.
        </ConfirmButton>
        <ConfirmButton
          action="Undo the last reset"
          target="all data"
          onConfirm={perform('/reset/undo', 'Reset undone.')}
        >
          The data from before the last reset replaces the current data.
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
      <h2>Load test data</h2>
      <Form action="Load" onSubmit={load}>
        <TextField
          label="Seed (YAML or JSON)"
          lines={12}
          value={seed}
          onValue={setSeed}
          help="Creates missing topics and appends the records."
        />
      </Form>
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
