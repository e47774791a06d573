import { useState } from 'preact/hooks'
import type { SubjectOverview, SubjectsOverview } from '../../schemas/overview.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, QueryStatus, Tag } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { formatNumber, formatTimestamp } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { linkTo, navigate } from '../location.ts'
import { RegisterButton } from './register.tsx'

const POLL_MS = 3000

const columns: readonly Column<SubjectOverview>[] = [
  {
    title: 'Subject',
    sortBy: (row) => row.subject,
    width: 'minmax(16ch, 3fr)',
    cell: ({ subject, deleted }) => (
      <>
        <a href={linkTo(['schemas', subject])}>{subject}</a> {deleted && <Tag>deleted</Tag>}
      </>
    ),
  },
  {
    title: 'Type',
    sortBy: (row) => row.latest.schemaType,
    width: '11ch',
    cell: ({ latest }) => latest.schemaType,
  },
  {
    title: 'Versions',
    sortBy: (row) => row.versions,
    width: '9ch',
    align: 'right',
    cell: ({ versions }) => versions,
  },
  {
    title: 'Latest ID',
    sortBy: (row) => row.latest.id,
    width: '10ch',
    align: 'right',
    cell: ({ latest }) => latest.id,
  },
  {
    title: 'Compatibility',
    sortBy: (row) => row.compatibility,
    width: 'minmax(20ch, 1fr)',
    from: 640,
    cell: ({ compatibility, isDefault }) =>
      isDefault ? <span class="aside">{compatibility} by default</span> : compatibility,
  },
  {
    title: 'Last updated',
    sortBy: (row) => row.latest.timestamp,
    width: '29ch',
    from: 860,
    cell: ({ latest }) => formatTimestamp(latest.timestamp),
  },
]

export function SubjectList() {
  const [search, setSearch] = useState('')
  const [all, setAll] = useState(false)
  const [selected, setSelected] = useState<string>()
  const { value, error } = useQuery(
    (signal) => get<SubjectsOverview>('api/schemas', { query: { search, all }, signal }),
    [search],
    POLL_MS,
    [all],
  )
  const { subjects = [], total } = value ?? {}
  if (total === 0 && search === '' && !error) return <NoSchemas />
  return (
    <>
      <div class="tools">
        <h1>Schemas</h1>
        <SearchField
          label="Find subjects"
          placeholder="Find subjects by name"
          value={search}
          onValue={setSearch}
        />
        <RegisterButton action="New schema" />
      </div>
      <QueryStatus value={value} error={error} />
      {total === 0 ? (
        <EmptyState title={`No subjects match "${search}"`} />
      ) : (
        <Table
          label="Subjects"
          columns={columns}
          onSorted={setAll}
          count={subjects.length}
          rowAt={(index) => subjects[index]}
          keyOf={({ subject }) => subject}
          selected={subjects.findIndex(({ subject }) => subject === selected)}
          onSelect={(index) => setSelected(subjects[index]?.subject)}
          onOpen={(index) => navigate(linkTo(['schemas', subjects[index]!.subject]))}
        />
      )}
      {total !== undefined && total > subjects.length && (
        <small>
          Showing the first {subjects.length} of {formatNumber(total)} by name. Searching covers all
          of them, and sorting the first 10,000.
        </small>
      )}
    </>
  )
}

const NoSchemas = () => (
  <EmptyState title="No schemas yet">
    <p>
      Producers of Avro, JSON Schema or Protobuf data register their schemas in a schema registry.
      Start one with <code>samsa start --schema-registry</code>. This page shows the contents of the{' '}
      <code>_schemas</code> topic, whichever registry writes it.
    </p>
    <RegisterButton action="New schema" />
  </EmptyState>
)
