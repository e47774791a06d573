import { useEffect, useState } from 'preact/hooks'
import { listed } from '../../../../util/format.ts'
import type { Problem } from '../../../diagnostics/diagnosis/report/problems.ts'
import type { ClientsOverview } from '../../clients/clients.ts'
import { InlineMarkdown } from '../components/display.tsx'
import { Findings } from '../components/findings.tsx'
import { formatCount } from '../components/format.ts'
import { linkTo } from '../location.ts'

const STORAGE_KEY = 'samsa-dismissed-problems'

/** The number of findings that each problem had when the user dismissed it, by problem id. */
type Dismissed = Readonly<Record<string, number>>

/** Returns the dismissals of this tab and their setter. A dismissal ends with its problem. */
function useDismissed(
  problems: readonly Problem[],
): readonly [Dismissed, (next: Dismissed) => void] {
  const [dismissed, setDismissed] = useState<Dismissed>(() =>
    JSON.parse(storage()?.getItem(STORAGE_KEY) ?? '{}'),
  )
  const store = (next: Dismissed): void => {
    setDismissed(next)
    storage()?.setItem(STORAGE_KEY, JSON.stringify(next))
  }
  useEffect(() => {
    const all = Object.entries(dismissed)
    const lasting = all.filter(([id]) => problems.some((each) => each.id === id))
    if (lasting.length < all.length) store(Object.fromEntries(lasting))
  }, [problems])
  return [dismissed, store]
}

function storage(): Storage | undefined {
  try {
    return sessionStorage
  } catch {
    // The browser denies access if the user blocks site data.
    return undefined
  }
}

/** Lists the current problems, or states that there are none. */
export function Problems({ overview }: { overview: ClientsOverview }) {
  const { problems, limitations, isCoordinatorMissing } = overview
  const [dismissed, setDismissed] = useDismissed(problems)
  // Another client with the same problem adds a finding.
  const shown = problems.filter(({ id, findings }) => findings.length > (dismissed[id] ?? -1))
  const hidden = problems.length - shown.length
  const none = isCoordinatorMissing ? 'The diagnosis is incomplete' : 'No problems found'
  return (
    <section class="problems" aria-label="Problems">
      <div class="clients-head">
        <h1>{problems.length === 0 ? none : formatCount(problems.length, 'problem')}</h1>
        {hidden > 0 && (
          <button type="button" onClick={() => setDismissed({})}>
            Show {hidden} dismissed
          </button>
        )}
      </div>
      {shown.map((problem) => (
        <ProblemCard
          key={problem.id}
          problem={problem}
          onDismiss={() => setDismissed({ ...dismissed, [problem.id]: problem.findings.length })}
        />
      ))}
      {limitations.length > 0 && <small>{limitations.join(' ')}</small>}
    </section>
  )
}

/** Shows one line for each rule, which expands to its notes. */
export const Notes = ({ notes }: { notes: readonly Problem[] }) =>
  notes.length === 0 ? null : (
    <section class="client-notes" aria-label="Notes">
      <div class="clients-head">
        <h2>Notes</h2>
        <p>These states may be intended.</p>
      </div>
      {[...Map.groupBy(notes, ({ rule }) => rule)].map(([rule, same]) => (
        <details key={rule}>
          <summary>
            {same[0]!.title}: {listed(same.map(({ kind, name }) => name || kind))}
          </summary>
          <div class="problems">
            {same.map((note) => (
              <ProblemCard key={note.id} problem={note} />
            ))}
          </div>
        </details>
      ))}
    </section>
  )

export function ProblemCard({ problem, onDismiss }: { problem: Problem; onDismiss?: () => void }) {
  const { tone, title, kind, name, groups, cause, remedy, findings } = problem
  return (
    <article class={`problem-card ${tone}`}>
      <header>
        <h2>{title}</h2>
        {kind !== 'Group' && (
          <span>
            {kind} {name}
          </span>
        )}
        {groups.map((groupId) => (
          <a key={groupId} href={linkTo(['groups', groupId])}>
            Group {groupId}
          </a>
        ))}
        {onDismiss && (
          <button
            type="button"
            aria-label={`Dismiss: ${title}, ${kind} ${name}`}
            onClick={onDismiss}
          >
            Dismiss
          </button>
        )}
      </header>
      <dl>
        <dt>Cause</dt>
        <dd>
          <InlineMarkdown text={cause} />
        </dd>
        <dt>Remedy</dt>
        <dd>
          <InlineMarkdown text={remedy} />
        </dd>
        <dt>Evidence</dt>
        <dd>
          <Findings findings={findings} />
        </dd>
      </dl>
    </article>
  )
}
