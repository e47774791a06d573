import { useEffect } from 'preact/hooks'
import type { About } from '../about.ts'
import { get, useQuery } from './api.ts'
import { Dialogs } from './components/dialog.tsx'
import { Pending } from './components/display.tsx'
import { IGNORE_REPEATS } from './components/repeated-input.ts'
import { ClusterFaults } from './faults/cluster-faults.tsx'
import { useCapture } from './inspector/capture.tsx'
import { linkTo, useLocation } from './location.ts'
import { type Page, pages, sections } from './pages.ts'

/** Interval of the check that the broker is still reachable, which also reports the cluster's faults. */
const POLL_MS = 1000

export function App() {
  useCapture()
  const place = useLocation()
  const { value: about, error } = useQuery(
    (signal) => get<About>('api/about', { signal }),
    [],
    POLL_MS,
  )
  const shown = pages.filter(({ needs }) => !needs || about?.has.includes(needs))
  const page = shown.find(({ name }) => name === place.page) ?? shown[0]!
  useEffect(() => {
    document.title = [place.path[0], page.title, 'samsa'].filter(Boolean).join(' · ')
  }, [page, place.path[0]])
  return (
    <>
      <header class="bar">
        <button type="button" class="skip" onClick={focusContent}>
          Skip to the content
        </button>
        <a class="home" href={linkTo([])} aria-label="samsa">
          <img src="icon.svg" alt="" width="22" height="22" />
          samsa
        </a>
        <Navigation pages={shown} current={page} />
        <p
          title={about?.kafka}
          class={error ? 'kafka lost' : about?.faults.length ? 'kafka degraded' : 'kafka'}
        >
          {error ? 'disconnected' : about?.kafka}
        </p>
        {about && !error && <ClusterFaults faults={about.faults} />}
      </header>
      <main key={page.name} {...IGNORE_REPEATS}>
        <Dialogs>
          {/* After a restart, all page state is stale, so the key remounts the page. */}
          {about && <page.component key={about.sinceMs} place={place} about={about} />}
          {!about && <Pending error={error} />}
        </Dialogs>
      </main>
    </>
  )
}

function focusContent(): void {
  const find = (selector: string) => document.querySelector<HTMLElement>(`main ${selector}`)
  const target = find('[role="grid"]') ?? find(':is(a, button, input, select)')
  target?.focus()
}

const Navigation = ({ pages, current }: { pages: readonly Page[]; current: Page }) => (
  <nav aria-label="Pages">
    {Object.entries(sections).map(([heading, members]) => (
      <div key={heading}>
        <span>{heading}</span>
        <div class="links">
          {members
            .filter((page) => pages.includes(page))
            .map((page) => (
              <a
                key={page.name}
                href={linkTo([page.name])}
                aria-current={page === current ? 'page' : undefined}
              >
                {page.title}
              </a>
            ))}
        </div>
      </div>
    ))}
  </nav>
)
