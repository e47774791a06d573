import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { setTransport } from '../../console/web/api.ts'
import {
  type ConsoleLocation,
  linkTo,
  parseLocation,
  setLinkedLab,
  useLocation,
} from '../../console/web/location.ts'
import type { Activity } from '../messages.ts'
import { AboutButton } from './about.tsx'
import { ClusterView } from './cluster-view.tsx'
import { CoursePage, linkOf } from './course.tsx'
import { Engine, useEngine } from './engine.ts'
import { LabPanel } from './lab-panel.tsx'
import { SandboxPanel } from './sandbox-panel.tsx'
import { TimeBar } from './time-bar.tsx'

const LAB_PREFIX = '#/lab/'
const isConsolePage = (page: string): boolean => !['', 'sandbox', 'lab', 'course'].includes(page)

/** Returns the activity that the location names, or else the current one, which it adds to the URL. */
function useLinkedActivity(place: ConsoleLocation): Activity {
  const activity = useRef<Activity>({})
  const { page, path, query } = place.lab ? parseLocation(LAB_PREFIX + place.lab) : place
  if (page === 'lab') activity.current = { lab: path[0] ?? '', settings: query }
  else if (page === 'sandbox' || page === '') activity.current = {}
  setLinkedLab(activity.current.lab && linkOf(activity.current).slice(LAB_PREFIX.length))
  useLayoutEffect(() => {
    if (activity.current.lab && isConsolePage(page))
      history.replaceState(null, '', linkTo([page, ...path], query))
  }, [place])
  return activity.current
}

/** Runs the location's activity. The sandbox and the last unfinished lab are suspended until the learner returns. */
function useActivity(place: ConsoleLocation) {
  const { page } = place
  const activity = useLinkedActivity(place)
  const [restarts, setRestarts] = useState(0)
  const run = `${restarts}${linkOf(activity)}`
  const engines = useRef<Partial<Record<'running' | 'sandbox' | 'lab', Engine | undefined>>>(
    {},
  ).current
  const engine = useMemo(() => {
    const { running } = engines
    const isOther = running?.activity.lab !== activity.lab
    const suspended = engines[kindOf(activity)]
    const resumes = isOther && suspended && linkOf(suspended.activity) === linkOf(activity)
    if (resumes) engines[kindOf(activity)] = undefined
    if (isOther && running && isUnfinished(running)) {
      engines[kindOf(running.activity)]?.close()
      engines[kindOf(running.activity)] = running
      running.send({ type: 'hidden', isHidden: true })
    } else running?.close()
    engines.running = resumes ? suspended : new Engine(activity)
    return engines.running
  }, [run])
  useLayoutEffect(() => setTransport(engine.transport), [engine])
  useEffect(() => {
    const report = () =>
      engine.send({ type: 'hidden', isHidden: document.hidden || page === 'course' })
    report()
    document.addEventListener('visibilitychange', report)
    return () => document.removeEventListener('visibilitychange', report)
  }, [engine, page])
  return { engine, run, restart: () => setRestarts(restarts + 1) }
}

const kindOf = ({ lab }: Activity): 'sandbox' | 'lab' => (lab === undefined ? 'sandbox' : 'lab')

const isUnfinished = ({ activity, state: { lab } }: Engine): boolean =>
  kindOf(activity) === 'sandbox' ||
  lab?.status === 'running' ||
  (lab?.status === 'ready' && lab.results.length > 0)

export function App() {
  const place = useLocation()
  const { engine, run, restart } = useActivity(place)
  // The course is the same in every worker, so a lab's text appears before its cluster has started.
  const course = useRef(engine.state.course)
  course.current = useEngine(engine, (state) => state.course) ?? course.current
  const labs = course.current?.flatMap((chapter) => chapter.labs) ?? []
  const lab = labs.find(({ name }) => name === engine.activity.lab)
  const isSandbox = engine.activity.lab === undefined
  const isMissing = !isSandbox && labs.length > 0 && (lab === undefined || 'terminalOnly' in lab)
  const showsCourse = place.page === 'course' || isMissing
  const title = showsCourse ? 'Course' : isSandbox ? 'Sandbox' : (lab?.title ?? 'Lab')
  useEffect(() => {
    document.title = `${title} · Kafka playground`
  }, [title])
  const [pane, setPane] = usePane(engine, place)
  const paneButton = (name: Pane, label: string) => (
    <button type="button" aria-pressed={pane === name} onClick={() => setPane(name)}>
      {label}
    </button>
  )
  return (
    <>
      <Header section={isSandbox && !showsCourse ? 'sandbox' : 'course'} />
      {showsCourse && (
        <CoursePage
          course={course.current}
          missing={place.page === 'lab' || place.lab ? engine.activity.lab : undefined}
        />
      )}
      <main class="workbench" data-pane={pane} hidden={showsCourse}>
        <div class="panes">
          {paneButton('guide', isSandbox ? 'Controls' : 'Lesson')}
          {paneButton('cluster', 'Cluster')}
        </div>
        <div class="guide" key={`guide${run}`}>
          <Failure engine={engine} />
          {isSandbox && <SandboxPanel engine={engine} firstLab={labs[0]} restart={restart} />}
          {lab && <LabPanel engine={engine} lab={lab} labs={labs} restart={restart} />}
        </div>
        {!showsCourse && <ClusterView key={run} engine={engine} place={place} lab={lab} />}
        <TimeBar engine={engine} />
      </main>
    </>
  )
}

type Pane = 'guide' | 'cluster'

/** Selects the pane that a narrow window shows. It follows a lab's steps, and links to the console. */
function usePane(engine: Engine, place: ConsoleLocation) {
  const [pane, setPane] = useState<Pane>('guide')
  const isRunning = useEngine(engine, ({ lab }) => lab?.status === 'running')
  useEffect(() => setPane(isRunning ? 'cluster' : 'guide'), [engine, isRunning])
  useEffect(() => {
    // After a reload, a lab has nothing to show until its first step has run.
    if (isConsolePage(place.page) && (!place.lab || engine.state.lab)) setPane('cluster')
  }, [place])
  return [pane, setPane] as const
}

const Header = ({ section }: { section: 'sandbox' | 'course' }) => (
  <header class="bar masthead">
    <a class="home" href="#/sandbox">
      <img src="icon.svg" alt="" width="22" height="22" />
      samsa <span>Kafka playground</span>
    </a>
    <nav aria-label="Playground">
      <a href="#/sandbox" aria-current={section === 'sandbox' ? 'page' : undefined}>
        Sandbox
      </a>
      <a href="#/course" aria-current={section === 'course' ? 'page' : undefined}>
        Course
      </a>
    </nav>
    <AboutButton />
  </header>
)

function Failure({ engine }: { engine: Engine }) {
  const failure = useEngine(engine, (state) => state.failure)
  return failure === undefined ? null : (
    <p class="problem" role="alert">
      {failure}
    </p>
  )
}
