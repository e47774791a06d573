import type { ComponentChildren } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { isPlayground, request } from '../api.ts'
import { useAction } from '../components/action.tsx'
import { EmptyState, ErrorAlert, Pending } from '../components/display.tsx'
import { Split } from '../components/split.tsx'
import type { PageProps } from '../location.ts'
import { linkTo, navigate, numberIn } from '../location.ts'
import { AutocompleteField } from './autocomplete.tsx'
import { CaptureGaps, EvictionNote } from './capture.tsx'
import { Composer, EditExchange } from './composer.tsx'
import { ExchangeDetails } from './details.tsx'
import { type Exchanges as Listed, useExchanges } from './exchanges.ts'
import { applySuggestion, excludeNodes, selectsRoutine, suggestionsFor } from './filter.ts'
import { useKnownValues } from './known-values.ts'
import { FileNote, OpenPage } from './open.tsx'
import { SaveButton } from './save-button.tsx'
import { ExchangeTable } from './table.tsx'

/** Shows the captured requests, the request editor or the file picker, depending on the URL. */
export function InspectorPage({ place, about }: PageProps) {
  const [first, second] = place.path
  const { api, version, file } = place.query
  if (first === 'new') {
    return <Composer draft={{ api, version: numberIn(version) }} />
  }
  if (first === 'open')
    return <OpenPage key={place.query.hex} hex={place.query.hex} answers={place.query.answers} />
  if (first !== undefined && second === 'edit') {
    return <EditExchange number={Number(first)} file={file} />
  }
  return (
    <Exchanges
      filter={place.query.filter ?? ''}
      file={file}
      routine={place.query.routine}
      selected={first === undefined ? undefined : Number(first)}
      kafka={about.kafka}
    />
  )
}

interface ExchangesProps {
  /** ID of an opened capture file; undefined for the live capture. */
  readonly file: string | undefined
  readonly filter: string
  /** `show` or `hide`; undefined for the default. */
  readonly routine: string | undefined
  /** Number of the selected exchange. */
  readonly selected: number | undefined
  readonly kafka: string
}

function Exchanges({ file, filter, routine, selected, kafka }: ExchangesProps) {
  const [isPaused, setPaused] = useState(false)
  const [isFollowing, setFollowing] = useState(selected === undefined)
  useEffect(() => {
    // New rows would scroll the selection out of view.
    if (selected !== undefined) setFollowing(false)
  }, [selected])
  const [hasFollowers, setFollowers] = useState(false)
  const effectiveFilter = hasFollowers ? filter : excludeNodes(filter)
  const hasRoutine = routine ? routine === 'show' : file !== undefined || selectsRoutine(filter)
  const listed = hasRoutine ? effectiveFilter : `${effectiveFilter} -is:routine`
  const exchanges = useExchanges(listed, file, isPaused)
  const show = (number: number | undefined, to = filter, mode = routine) => {
    const path = ['inspector', ...(number === undefined ? [] : [number])]
    navigate(linkTo(path, { file, filter: to, routine: mode }), { replace: true })
  }
  const clear = () => {
    exchanges.clear()
    show(undefined)
  }
  const list = (
    <>
      <Tools
        file={file}
        filter={filter}
        effectiveFilter={effectiveFilter}
        exchanges={exchanges}
        isFollowing={isFollowing}
        isPaused={isPaused}
        onFilter={(next) => show(selected, next)}
        onFollow={setFollowing}
        onPause={setPaused}
        onClear={clear}
      >
        <RoutineToggle isOn={hasRoutine} onChange={(mode) => show(selected, filter, mode)} />
        {(file !== undefined || kafka.includes(',')) && (
          <ReplicationToggle isOn={hasFollowers} onChange={setFollowers} />
        )}
      </Tools>
      {file !== undefined && <FileNote file={file} />}
      <Results exchanges={exchanges} filter={filter} kafka={kafka} hasRoutine={hasRoutine}>
        <ExchangeTable
          exchanges={exchanges}
          selected={selected}
          onSelect={show}
          isFollowing={isFollowing}
          onFollow={setFollowing}
        />
      </Results>
    </>
  )
  if (selected === undefined) return list
  const onFilter = (to: string) => show(selected, to)
  return (
    <Split label="Requests and details" first={30} rows>
      {[list, <ExchangeDetails key={selected} file={file} number={selected} onFilter={onFilter} />]}
    </Split>
  )
}

interface ResultsProps extends Pick<ExchangesProps, 'filter' | 'kafka'> {
  readonly exchanges: Listed
  readonly hasRoutine: boolean
  readonly children: ComponentChildren
}

/** Shows the table or an empty state, and the reasons why requests can be missing. */
function Results({ exchanges, filter, kafka, hasRoutine, children }: ResultsProps) {
  const { error, rows, isLoaded, gaps, evictions } = exchanges
  const notes = (
    <>
      <EvictionNote {...evictions} />
      <CaptureGaps gaps={gaps} />
    </>
  )
  return (
    <>
      {error && error.status !== 400 && <ErrorAlert error={error} />}
      {!isLoaded && !error && <Pending />}
      {rows.length > 0 && children}
      {rows.length > 0 && notes}
      {rows.length === 0 && isLoaded && (
        <NoRequests filter={filter} kafka={kafka}>
          {!hasRoutine && (
            <p>
              Empty fetches and successful heartbeats are hidden. Select <strong>Routine</strong> to
              show them.
            </p>
          )}
          {notes}
        </NoRequests>
      )}
    </>
  )
}

interface ToolsProps extends FilterFieldProps {
  readonly file: string | undefined
  readonly isFollowing: boolean
  readonly onFollow: (follow: boolean) => void
  readonly isPaused: boolean
  readonly onPause: (pause: boolean) => void
  readonly onClear: () => void
  /** The filter sent to the server, including implicit terms. */
  readonly effectiveFilter: string
  readonly children: ComponentChildren
}

function Tools(props: ToolsProps) {
  const { file, filter, effectiveFilter, exchanges, onFilter, children } = props
  const { isFollowing, onFollow, isPaused, onPause, onClear } = props
  return (
    <div class="tools">
      <h1>Inspector</h1>
      <FilterField filter={filter} exchanges={exchanges} onFilter={onFilter} />
      <button
        type="button"
        aria-pressed={isFollowing}
        onClick={() => onFollow(!isFollowing)}
        title="Scroll to new requests automatically"
      >
        Follow
      </button>
      <button type="button" aria-pressed={isPaused} onClick={() => onPause(!isPaused)}>
        Pause
      </button>
      {children}
      {file === undefined && <ClearButton onCleared={onClear} />}
      <SaveButton filter={effectiveFilter} file={file} />
      <a class="button" href={linkTo(['inspector', 'open'])}>
        Open or decode
      </a>
      <a class="button" href={linkTo(['inspector', 'new'])}>
        New request
      </a>
    </div>
  )
}

function ClearButton({ onCleared }: { onCleared: () => void }) {
  const { run, error } = useAction('Clear')
  const clear = () => request('DELETE', 'api/exchanges', undefined).then(onCleared)
  return (
    <>
      <button type="button" onClick={() => run(clear)}>
        Clear
      </button>
      {error && <ErrorAlert error={error} />}
    </>
  )
}

interface FilterFieldProps {
  readonly filter: string
  readonly exchanges: Listed
  readonly onFilter: (filter: string) => void
}

function FilterField({ filter, exchanges, onFilter }: FilterFieldProps) {
  const known = useKnownValues(exchanges.rows)
  const suggestions = useMemo(() => suggestionsFor(filter, known), [filter, known])
  return (
    <AutocompleteField
      label="Filter"
      placeholder="Filter: api:Fetch client:billing error:* slower:100"
      value={filter}
      onValue={onFilter}
      suggestions={suggestions}
      complete={(suggestion) => applySuggestion(filter, suggestion)}
      error={exchanges.error?.status === 400 ? exchanges.error.message : undefined}
    />
  )
}

const ClientHint = ({ kafka }: { kafka: string }) => (
  <p>
    The capture is running. Connect a client to <code>{kafka}</code> to see each request and
    response, decoded byte by byte.
  </p>
)

const NoRequests = ({ filter, kafka, children }: Omit<ResultsProps, 'exchanges' | 'hasRoutine'>) =>
  filter === '' ? (
    <EmptyState title="No requests captured yet">
      {isPlayground() ? (
        <p>The capture is running. Send a record or run a step to see its requests.</p>
      ) : (
        <ClientHint kafka={kafka} />
      )}
      {children}
    </EmptyState>
  ) : (
    <EmptyState title="No requests match the filter">
      <p>Matching requests appear as they arrive. Remove a filter term to see more.</p>
      {children}
    </EmptyState>
  )

function ReplicationToggle({ isOn, onChange }: { isOn: boolean; onChange(isOn: boolean): void }) {
  return (
    <button
      type="button"
      aria-pressed={isOn}
      onClick={() => onChange(!isOn)}
      title="Include replica fetches and requests to controllers"
    >
      Replication
    </button>
  )
}

function RoutineToggle({ isOn, onChange }: { isOn: boolean; onChange(mode: string): void }) {
  return (
    <button
      type="button"
      aria-pressed={isOn}
      onClick={() => onChange(isOn ? 'hide' : 'show')}
      title="Include empty fetches and successful heartbeats"
    >
      Routine
    </button>
  )
}
