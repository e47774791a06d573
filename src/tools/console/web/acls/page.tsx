import { useState } from 'preact/hooks'
import type { AclRow } from '../../acl-search.ts'
import type { AclList } from '../../acls.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, QueryStatus, Tag } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { type Column, Table } from '../components/table.tsx'

const POLL_MS = 3000

const textColumn = (title: string, field: keyof AclRow, width: string): Column<AclRow> => ({
  title,
  width,
  cell: (acl) => <span title={acl[field]}>{acl[field]}</span>,
  sortBy: (acl) => acl[field],
})

const columns: readonly Column<AclRow>[] = [
  textColumn('Principal', 'principal', 'minmax(16ch, 2fr)'),
  {
    ...textColumn('Permission', 'permission', '11ch'),
    cell: ({ permission }) => <Tag tone={permission === 'DENY' ? 'bad' : 'good'}>{permission}</Tag>,
  },
  textColumn('Operation', 'operation', 'minmax(18ch, 1fr)'),
  textColumn('Resource type', 'resourceType', 'minmax(18ch, 1fr)'),
  textColumn('Resource name', 'resourceName', 'minmax(16ch, 2fr)'),
  textColumn('Pattern', 'patternType', '11ch'),
  textColumn('Host', 'host', 'minmax(14ch, 1fr)'),
]

export function AclsPage() {
  const [filter, setFilter] = useState('')
  const { value, error } = useQuery(
    (signal) => get<AclList>('api/acls', { query: { search: filter }, signal }),
    [filter],
    POLL_MS,
  )
  if (value?.total === 0 && filter === '' && !error)
    return (
      <>
        <h1>ACLs</h1>
        <NoAcls isEnabled={value.isEnabled} />
      </>
    )
  const shown = value?.acls ?? []
  return (
    <>
      <div class="tools">
        <h1>ACLs</h1>
        <SearchField
          label="Filter by principal, resource or operation"
          value={filter}
          onValue={setFilter}
        />
      </div>
      <QueryStatus value={value} error={error} />
      {value?.total === 0 ? (
        <EmptyState title={`No ACLs match "${filter}"`} />
      ) : (
        <Table label="ACLs" columns={columns} count={shown.length} rowAt={(at) => shown[at]} />
      )}
      {value && value.total > shown.length && (
        <small>
          Showing the first {shown.length} of {value.total}. The filter covers all of them.
        </small>
      )}
      <small>
        To change the ACLs, use <code>samsa acls</code>.
      </small>
    </>
  )
}

const NoAcls = ({ isEnabled }: { isEnabled: boolean }) =>
  isEnabled ? (
    <EmptyState title="No ACLs yet">
      <p>
        Only super users have access, unless <code>allow.everyone.if.no.acl.found</code> is true.
        Add ACLs with <code>samsa acls create</code>.
      </p>
    </EmptyState>
  ) : (
    <EmptyState title="Authorization is disabled">
      <p>
        The broker has no authorizer, so it allows every operation. To use ACLs, set{' '}
        <code>authorizer.class.name</code>.
      </p>
    </EmptyState>
  )
