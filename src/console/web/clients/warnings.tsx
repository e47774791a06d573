import type { GroupWarning } from '../../problems/monitor.js'
import { linkTo } from '../location.js'

export const GroupLinks = ({ groups }: { groups: readonly string[] }) => (
  <>
    {groups.map((groupId) => (
      <a key={groupId} href={linkTo(['groups', groupId])}>
        Group {groupId}
      </a>
    ))}
  </>
)

/** Lists risky client behaviour in the journal, with the requests that show it. */
export function Warnings({ warnings }: { warnings: readonly GroupWarning[] }) {
  if (warnings.length === 0) return null
  return (
    <ul class="findings" aria-label="Warnings">
      {warnings.map(({ kind, subject, message, evidence, groups, exchange }) => (
        <li key={`${kind} ${subject}`} class="warn">
          {message}{' '}
          {exchange !== undefined && <a href={linkTo(['inspector', exchange])}>View request</a>}{' '}
          <GroupLinks groups={groups} />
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
  )
}
