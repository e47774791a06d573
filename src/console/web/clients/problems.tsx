import type { ClientsOverview } from '../../clients/clients.js'
import { Findings } from '../components/findings.js'
import { formatCount } from '../components/format.js'
import { GroupLinks, Warnings } from './warnings.js'

/** Lists the current problems, or states that there are none. */
export function Problems({ overview }: { overview: ClientsOverview }) {
  const { problems, warnings, limitations, isCoordinatorMissing } = overview
  const count = problems.length + warnings.length + (isCoordinatorMissing ? 1 : 0)
  return (
    <section class="problems" aria-label="Problems">
      <div class="clients-head">
        <h1>{count === 0 ? 'No problems found' : formatCount(count, 'problem')}</h1>
        <p>{limitations.join(' ')}</p>
      </div>
      {isCoordinatorMissing && (
        <div class="problem" role="alert">
          A group coordinator is unavailable, so the findings about its groups are missing.
        </div>
      )}
      {problems.map(({ kind, name, groups, findings }) => (
        <article key={`${kind} ${name}`}>
          <header>
            <h2>{kind === 'Group' ? <GroupLinks groups={groups} /> : `${kind} ${name}`}</h2>
            {kind !== 'Group' && groups.length > 0 && (
              <p>
                Affects <GroupLinks groups={groups} />
              </p>
            )}
          </header>
          <Findings findings={findings} />
        </article>
      ))}
      <Warnings warnings={warnings} />
    </section>
  )
}
