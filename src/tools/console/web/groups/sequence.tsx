import type { Arrow, Rebalance } from '../../../diagnostics/diagnosis/evidence/rebalance.ts'
import { formatDuration } from '../components/format.ts'
import { linkTo } from '../location.ts'

/** Gaps between two arrows of at least this length are labelled. */
const PAUSE_MS = 1000

/**
 * Draws a sequence diagram with one row per arrow and the coordinator on the left. Each row also has a text
 * description, which screen readers can use.
 */
export function Sequence({ rebalance: { arrows, members, startedMs } }: { rebalance: Rebalance }) {
  const ids = members.map(({ memberId }) => memberId)
  // A rejected client may not appear in the member list.
  const lifelines = [
    ...ids,
    ...new Set(arrows.map(({ memberId }) => memberId).filter((id) => !ids.includes(id))),
  ]
  const name = (memberId: string) =>
    members.find((each) => each.memberId === memberId)?.name ?? 'a client'
  const rows = withPairs(arrows)
  return (
    <div class="sequence">
      <div class="heads" aria-hidden="true">
        <span style={{ left: at(0, lifelines.length) }}>Coordinator</span>
        {lifelines.map((memberId, i) => (
          <span key={memberId} title={name(memberId)} style={{ left: at(i + 1, lifelines.length) }}>
            {name(memberId)}
          </span>
        ))}
      </div>
      <ol aria-label="Request sequence">
        {rows.map((arrow, i) => {
          const sinceMs = i === 0 ? 0 : arrow.atMs - rows[i - 1]!.atMs
          return (
            <li
              key={`${arrow.exchange} ${arrow.from}`}
              class={arrow.isError ? 'bad' : undefined}
              data-pause={sinceMs >= PAUSE_MS ? `${formatDuration(sinceMs)} later` : undefined}
            >
              <time title="Time since the rebalance started">
                +{formatDuration(arrow.atMs - startedMs)}
              </time>
              <a href={linkTo(['inspector', arrow.exchange])}>
                <b>{name(arrow.memberId)}</b> {arrow.text} <code>{arrow.api}</code>
              </a>
              <Line
                arrow={arrow}
                member={lifelines.indexOf(arrow.memberId)}
                count={lifelines.length}
              />
            </li>
          )
        })}
      </ol>
    </div>
  )
}

/** An arrow, or a request and its response if nothing came between them. */
interface Row extends Arrow {
  readonly isPair?: boolean
}

/** APIs whose response gets its own row, because it can arrive much later and carries more detail. */
const SEPARATE_RESPONSE: ReadonlySet<Arrow['api']> = new Set(['JoinGroup', 'SyncGroup'])

function withPairs(arrows: readonly Arrow[]): readonly Row[] {
  const rows: Row[] = []
  for (const arrow of arrows) {
    const last = rows.at(-1)
    if (last?.exchange !== arrow.exchange || SEPARATE_RESPONSE.has(arrow.api)) rows.push(arrow)
    else {
      const text = `${last.text}, and ${arrow.text}`
      rows[rows.length - 1] = { ...last, text, isError: arrow.isError, isPair: true }
    }
  }
  return rows
}

/** Returns the horizontal position of a lifeline. Index 0 is the coordinator. */
const at = (lifeline: number, members: number): string =>
  `${(((lifeline + 0.5) / (members + 1)) * 100).toFixed(2)}%`

/** Draws one arrow and its slice of every lifeline. */
function Line({ arrow, member, count }: { arrow: Row; member: number; count: number }) {
  const isRequest = arrow.from === 'member'
  const [coordinator, other] = [at(0, count), at(member + 1, count)]
  return (
    <svg aria-hidden="true">
      {Array.from({ length: count + 1 }, (_, i) => (
        <line key={i} class="life" x1={at(i, count)} x2={at(i, count)} y1="0" y2="100%" />
      ))}
      <line
        class={isRequest ? 'request' : 'answer'}
        x1={coordinator}
        x2={other}
        y1="50%"
        y2="50%"
      />
      {(isRequest || arrow.isPair) && <Head at={coordinator} d="M1 0l7-4v8z" />}
      {(!isRequest || arrow.isPair) && <Head at={other} d="M-1 0l-7-4v8z" />}
    </svg>
  )
}

const Head = ({ at: x, d }: { at: string; d: string }) => (
  <svg x={x} y="50%" overflow="visible" aria-hidden="true">
    <path d={d} />
  </svg>
)
