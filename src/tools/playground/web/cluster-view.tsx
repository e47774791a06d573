import { useEffect } from 'preact/hooks'
import type { About } from '../../console/about.ts'
import type { ClusterFault } from '../../console/cluster/faults.ts'
import { get, useQuery } from '../../console/web/api.ts'
import { Dialogs } from '../../console/web/components/dialog.tsx'
import { QueryStatus } from '../../console/web/components/display.tsx'
import { IGNORE_REPEATS } from '../../console/web/components/repeated-input.ts'
import { Diagram } from '../../console/web/diagram/diagram.tsx'
import { ClusterFaults } from '../../console/web/faults/cluster-faults.tsx'
import { type ConsoleLocation, linkTo } from '../../console/web/location.ts'
import { type Page, pages } from '../../console/web/pages.ts'
import type { LabOutline } from '../messages.ts'
import { linkOf } from './course.tsx'
import { type Engine, useEngine } from './engine.ts'

const OTHER_PAGES = pages.filter(({ name }) => name !== 'diagram')
const POLL_MS = 1000
const BANNER_KINDS: readonly ClusterFault['kind'][] = ['injected', 'failed', 'down']

interface ViewProps {
  readonly engine: Engine
  readonly place: ConsoleLocation
}

/** The diagram, or another page of the console, for the engine's cluster. */
export function ClusterView({ engine, place, lab }: ViewProps & { lab: LabOutline | undefined }) {
  const isReady = useEngine(engine, ({ time }) => time !== undefined)
  const hasFailed = useEngine(engine, ({ failure }) => failure !== undefined)
  const page = OTHER_PAGES.find(({ name }) => name === place.page)
  const linked = place.page === 'diagram' ? place.query.topics?.split(',') : undefined
  // The cluster records the diagram's events only while they are requested.
  const query = { topics: lab?.topics?.join() || undefined }
  const isBehindPage = isReady && page !== undefined
  useQuery(
    async (signal) => isBehindPage && get('api/diagram', { query, signal }),
    [isBehindPage],
    POLL_MS,
  )
  return (
    <div class="cluster-view">
      <nav aria-label="Views of the cluster">
        <a href={linkOf(engine.activity)} aria-current={page ? undefined : 'page'}>
          Diagram
        </a>
        {OTHER_PAGES.map(({ name, title }) => (
          <a
            key={name}
            href={linkTo([name])}
            aria-current={name === page?.name ? 'page' : undefined}
          >
            {title}
          </a>
        ))}
      </nav>
      <div class="view" key={page?.name} {...IGNORE_REPEATS}>
        {!isReady && (
          <p class="empty">{hasFailed ? 'The cluster did not start.' : 'Starting the cluster…'}</p>
        )}
        <Dialogs>
          {isReady && page && <ConsolePage engine={engine} place={place} page={page} />}
          {isReady && !page && (
            <LiveDiagram
              engine={engine}
              topics={linked ?? lab?.topics}
              showsRoutine={lab?.shownApi !== undefined}
            />
          )}
        </Dialogs>
      </div>
    </div>
  )
}

/** Refreshes with each caption, so that the picture matches the sentence. */
function LiveDiagram({
  engine,
  topics,
  showsRoutine,
}: {
  engine: Engine
  showsRoutine: boolean
  topics: readonly string[] | undefined
}) {
  const revision = useEngine(engine, ({ time }) => `${time?.isPaused}${time?.caption?.text}`)
  const sinceMs = useEngine(engine, ({ time }) => time?.arrowsSinceMs)
  const { value: about } = useAbout()
  return (
    <>
      {about && <FaultBanner about={about} />}
      <Diagram
        topics={topics}
        revision={`${revision}${sinceMs}`}
        arrowsSinceMs={sinceMs}
        showsRoutine={showsRoutine}
      />
    </>
  )
}

const useAbout = () => useQuery((signal) => get<About>('api/about', { signal }), [], POLL_MS)

/** Omits stopped nodes and network faults, which the learner sets in the diagram. */
const FaultBanner = ({ about }: { about: About }) => (
  <ClusterFaults faults={about.faults.filter(({ kind }) => BANNER_KINDS.includes(kind))} />
)

function ConsolePage({ engine, place, page }: ViewProps & { page: Page }) {
  const { value: about, error } = useAbout()
  const isPaused = useEngine(engine, ({ time }) => time?.isPaused)
  const status = useEngine(engine, ({ lab }) => lab?.status)
  const sendsRequests = !['inspector', 'reference'].includes(page.name)
  useEffect(() => {
    if (!sendsRequests) return
    engine.send({ type: 'wake' })
    return () => engine.send({ type: 'rest' })
  }, [status])
  return (
    <>
      {isPaused && sendsRequests && (
        <p class="explained">
          The clock is paused. Requests between nodes wait until you press Play.
        </p>
      )}
      {status === 'ready' && engine.state.lab?.results.length === 0 && sendsRequests && (
        <p class="explained">This lab has a new cluster. Run its steps to create the data.</p>
      )}
      <QueryStatus value={about} error={error} />
      {about && <FaultBanner about={about} />}
      {about && <page.component place={place} about={about} />}
    </>
  )
}
