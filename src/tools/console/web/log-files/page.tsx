import { useState } from 'preact/hooks'
import type { DirectoryView, LogView } from '../../log-files/log-files.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, Pending, QueryStatus, Tag } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { formatBytes } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import type { PageProps } from '../location.ts'
import { linkTo, numberIn } from '../location.ts'
import { LogPage } from './log.tsx'

const POLL_MS = 3000

type Directory = DirectoryView & { readonly omitted: number }

/** Handles `#/log-files` and `#/log-files/orders-0?node=1&offset=12`. */
export function LogFilesPage({ place }: PageProps) {
  const [name] = place.path
  const [search, setSearch] = useState('')
  const { value, error } = useQuery(
    (signal) =>
      get<{ directories: readonly Directory[] }>('api/log-files', {
        query: { search, name },
        signal,
      }),
    [search, name],
    POLL_MS,
  )
  if (name === undefined) {
    return (
      <>
        <div class="tools">
          <h1>Log files</h1>
          <SearchField label="Filter by partition" value={search} onValue={setSearch} />
        </div>
        <QueryStatus value={value} error={error} />
        <Directories directories={value?.directories ?? []} />
      </>
    )
  }
  if (!value) return <Pending error={error} />
  const { node, offset } = place.query
  const home = value.directories.find(
    ({ nodeId, logs }) =>
      (node === undefined || nodeId === Number(node)) && logs.some((each) => each.name === name),
  )
  if (home === undefined) {
    return (
      <EmptyState title={`No running broker has the log ${name}`}>
        <p>
          The directory of a partition is created with its first record. The logs of a stopped
          broker are not listed. <a href={linkTo(['log-files'])}>All logs</a>
        </p>
      </EmptyState>
    )
  }
  return (
    <LogPage
      key={`${home.nodeId}/${name}/${offset}`}
      nodeId={home.nodeId}
      name={name}
      offset={numberIn(offset)}
    />
  )
}

interface Line extends LogView {
  readonly nodeId: number
  readonly path: string
}

const columnsOf = (hasSeveral: boolean): readonly Column<Line>[] => [
  {
    title: 'Partition',
    sortBy: (row) => row.name,
    width: 'minmax(20ch, 3fr)',
    cell: ({ name, nodeId }) => <a href={linkTo(['log-files', name], { node: nodeId })}>{name}</a>,
  },
  {
    title: 'Size',
    sortBy: (row) => row.bytes,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: ({ bytes }) => (bytes === undefined ? <Tag>not open</Tag> : formatBytes(bytes)),
  },
  {
    title: 'Segments',
    sortBy: (row) => row.segments,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: (log) => log.segments,
  },
  ...(hasSeveral
    ? [
        {
          title: 'Broker',
          sortBy: (row: Line) => row.nodeId,
          width: '8ch',
          align: 'right',
          cell: (log: Line) => log.nodeId,
        } as const,
      ]
    : []),
  {
    title: 'Log directory',
    sortBy: (row) => row.path,
    width: 'minmax(16ch, 4fr)',
    from: 640,
    cell: ({ path }) => path,
  },
]

function Directories({ directories }: { directories: readonly Directory[] }) {
  const omitted = directories.reduce((sum, each) => sum + each.omitted, 0)
  const lines = directories.flatMap(({ nodeId, path, logs }) =>
    logs.map((log): Line => ({ ...log, nodeId, path })),
  )
  const failed = directories.filter(({ offline }) => offline)
  return (
    <>
      {failed.map(({ path, nodeId }) => (
        <p key={path} class="tools">
          <Tag tone="bad">offline</Tag> Log directory {path} failed on broker {nodeId}.
        </p>
      ))}
      <Table
        label="Logs"
        columns={columnsOf(new Set(directories.map(({ nodeId }) => nodeId)).size > 1)}
        count={lines.length}
        rowAt={(index) => lines[index]}
        keyOf={({ path, name, nodeId }) => `${nodeId}${path}/${name}`}
      />
      {omitted > 0 && (
        <small>{omitted} more logs are not shown. Filter the list to find them.</small>
      )}
    </>
  )
}
