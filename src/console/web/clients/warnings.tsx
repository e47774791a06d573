import type { ClientWarning } from '../../../observe/diagnosis/client-warning.js'
import { get, useQuery } from '../api.js'

const POLL_MS = 3000

/** Lists risky client behaviour in the journal, with the requests that show it. */
export function Warnings() {
  const { value } = useQuery(
    (signal) => get<{ warnings: readonly ClientWarning[] }>('/journal/warnings', { signal }),
    [],
    POLL_MS,
  )
  if (value === undefined || value.warnings.length === 0) return null
  return (
    <>
      <h2>Warnings</h2>
      <ul class="findings" aria-label="Warnings">
        {value.warnings.map(({ kind, subject, message, evidence }) => (
          <li key={`${kind} ${subject}`} class="warn">
            {message}
            {evidence.map(({ number, text }) => (
              <div key={number}>
                <small>
                  Journal entry {number}: {text}
                </small>
              </div>
            ))}
          </li>
        ))}
      </ul>
    </>
  )
}
