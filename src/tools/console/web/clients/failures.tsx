import type { ListedFailure } from '../../../diagnostics/diagnosis/checks/failed-requests.ts'
import { Tag } from '../components/display.tsx'
import { formatAge, formatNumber } from '../components/format.ts'

export const RecentFailures = ({ failures }: { failures: readonly ListedFailure[] }) =>
  failures.length === 0 ? null : (
    <details>
      <summary>Recent failures ({failures.length})</summary>
      <table class="client-table" aria-label="Recent failures">
        <thead>
          <tr>
            <th>Client</th>
            <th class="wide">Request</th>
            <th>Error</th>
            <th class="number">Count</th>
            <th class="wide">Last</th>
          </tr>
        </thead>
        <tbody>
          {failures.map(({ client, api, resource, error, detail, count, ageMs, isResolved }, i) => (
            <tr key={i}>
              <td>
                {client} {isResolved && <Tag tone="good">resolved</Tag>}
                <small class="narrow">
                  {api} {resource} {formatAge(ageMs)}
                </small>
              </td>
              <td class="wide">
                {api} {resource}
              </td>
              <td>
                {error ?? 'Connection closed'} <small>{detail}</small>
              </td>
              <td class="number">{formatNumber(count)}</td>
              <td class="wide">{formatAge(ageMs)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  )
