// The clients that write and read topics, in the topic list and on a topic's page.

import type { ComponentChildren } from 'preact'
import {
  type Coverage,
  coverageSentences,
  type HistoryPeriod,
  isInactive,
  readerDetails,
  readerName,
  type TopicClients,
  type TopicReader,
  type TopicWriter,
  writerDetails,
} from '../../../diagnostics/diagnosis/topic-clients/model.ts'
import type { TopicClientsOverview, TopicClientsRow } from '../../topics/client-routes.ts'
import { type ApiError, get, useQuery } from '../api.ts'
import type { Column } from '../components/table.tsx'
import { linkTo } from '../location.ts'
import { pathOf } from './use-messages.ts'

const POLL_MS = 3000
/** Maximum number of writers, and of readers, on a topic's page. */
const MAX_SHOWN = 10

/** Loads the clients of all topics. Returns their columns, and a note about the period. */
export function useClientColumns(): {
  readonly columns: readonly Column<{ readonly name: string }>[]
  readonly note: ComponentChildren
} {
  const { value, error } = useQuery(
    (signal) => get<TopicClientsOverview>('api/topic-clients', { signal }),
    [],
    POLL_MS,
  )
  const rows = new Map<string, TopicClientsRow>(value?.topics.map((row) => [row.topic, row]))
  const writersOf = (name: string) => rows.get(name)?.writers ?? []
  const readersOf = (name: string) => rows.get(name)?.readers ?? []
  const columns: Column<{ readonly name: string }>[] = [
    {
      title: 'Written by',
      width: 'minmax(12ch, 2fr)',
      from: 760,
      sortBy: ({ name }) => writersOf(name)[0]?.client ?? null,
      cell: ({ name }) =>
        value && (
          <Writers
            since={value.period?.since}
            writers={value.period && writersOf(name)}
            count={rows.get(name)?.writerCount}
          />
        ),
    },
    {
      title: 'Read by',
      width: 'minmax(12ch, 2fr)',
      from: 760,
      sortBy: ({ name }) => readersOf(name).map(readerName)[0] ?? null,
      cell: ({ name }) =>
        value && <Readers readers={readersOf(name)} count={rows.get(name)?.readerCount} />,
    },
  ]
  const note = <CoverageNote prefix="Written by and Read by: " coverage={value} error={error} />
  return { columns, note }
}

/** Shows the clients of one topic in a line. */
export function TopicClientsLine({ topic }: { topic: string }) {
  const { value, error } = useQuery(
    (signal) => get<TopicClients>(`${pathOf(topic)}/clients`, { signal }),
    [topic],
    POLL_MS,
  )
  return (
    <section class="topic-clients" aria-label="Writers and readers">
      <span>
        <b>Written by</b>{' '}
        {value && (
          <Writers
            since={value.period?.since}
            writers={value.writers?.slice(0, MAX_SHOWN) ?? null}
            count={value.writers?.length}
          />
        )}
      </span>
      <span>
        <b>Read by</b>{' '}
        {value && (
          <Readers
            readers={value.readers.slice(0, MAX_SHOWN)}
            count={value.readers.length}
            hasDetails
          />
        )}
      </span>
      <CoverageNote coverage={value} error={error} />
    </section>
  )
}

function Writers({
  writers,
  count,
  since,
}: {
  since: HistoryPeriod['since'] | undefined
  writers: readonly TopicWriter[] | null
  count: number | undefined
}) {
  if (writers === null) return <span class="aside">unknown</span>
  if (writers.length === 0) {
    return (
      <span class="aside">
        {since === 'start' ? 'no client since the start' : 'no recent client'}
      </span>
    )
  }
  const items = writers.map((writer) => (
    <span key={writer.client} title={`${writer.client} (${writerDetails(writer)})`}>
      {writer.client}
    </span>
  ))
  return <Names items={items} count={count} />
}

interface ReadersProps {
  readonly readers: readonly TopicReader[]
  readonly count: number | undefined
  readonly hasDetails?: boolean
}

function Readers({ readers, count, hasDetails = false }: ReadersProps) {
  const items = readers.map((reader) => {
    const name = readerName(reader)
    const details = readerDetails(reader, readers)
    const suffix = details && ` (${details})`
    return (
      <span key={`${reader.group === null} ${name}`} title={name + suffix}>
        {reader.group === null ? name : <a href={linkTo(['groups', name])}>{name}</a>}
        <small>{hasDetails ? suffix : isInactive(reader, readers) && ' (inactive)'}</small>
      </span>
    )
  })
  const lacksGroup =
    readers.length > 0 &&
    count === readers.length &&
    readers.every(({ group, possibleGroups }) => group === null && possibleGroups.length === 0)
  return (
    <>
      {lacksGroup && !hasDetails && <span class="aside">no group; </span>}
      <Names items={items} count={count} />
    </>
  )
}

/** @param count the number of names, including omitted ones */
function Names({
  items,
  count = 0,
}: {
  items: readonly ComponentChildren[]
  count: number | undefined
}) {
  if (items.length === 0) return <span class="aside">none</span>
  return (
    <>
      {items.flatMap((item, index) => (index === 0 ? [item] : [', ', item]))}
      {count > items.length && ` and ${count - items.length} more`}
    </>
  )
}

function CoverageNote({
  prefix = '',
  coverage,
  error,
}: {
  prefix?: string
  coverage: Coverage | undefined
  error: ApiError | undefined
}) {
  if (error) return <small>The writers and readers could not be updated: {error.message}</small>
  return coverage ? <small>{prefix + coverageSentences(coverage).join(' ')}</small> : null
}
