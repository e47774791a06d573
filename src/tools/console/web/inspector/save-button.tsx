import { getFile } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { ErrorAlert } from '../components/display.tsx'
import { saveFile } from '../topics/files.ts'

/** Downloads the matching exchanges. A plain link would not reach the playground's cluster. */
export function SaveButton(query: { filter: string; file: string | undefined }) {
  const { run, error } = useAction('Save')
  const save = () =>
    run(async (signal) =>
      saveFile('samsa.pcapng', [await getFile('api/exchanges.pcapng', { query, signal })]),
    )
  return (
    <>
      <button type="button" title="Save as pcapng for Wireshark" onClick={save}>
        Save
      </button>
      {error && <ErrorAlert error={error} />}
    </>
  )
}
