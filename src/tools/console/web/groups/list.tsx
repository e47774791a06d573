import { useState } from 'preact/hooks'
import type { GroupSummary, GroupsOverview } from '../../groups/overview.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, InlineMarkdown, QueryStatus } from '../components/display.tsx'
import { SearchField } from '../components/form.tsx'
import { formatNumber } from '../components/format.ts'
import { GlossaryText } from '../components/glossary-text.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo, navigate } from '../location.ts'
import { GroupState } from './state.tsx'

const POLL_MS = 2000

const columns: readonly Column<GroupSummary>[] = [
  {
    title: 'Group',
    sortBy: (row) => row.groupId,
    width: 'minmax(12ch, 1fr)',
    cell: ({ groupId, type }) => (
      <>
        <a href={linkTo(['groups', groupId])}>{groupId}</a>
        {(type === 'share' || type === 'streams') && <small> {type}</small>}
      </>
    ),
  },
  {
    title: 'State',
    sortBy: (row) => row.state,
    width: '20ch',
    from: 700,
    cell: ({ state }) => <GroupState state={state} />,
  },
  {
    title: 'Members',
    sortBy: (row) => row.members,
    width: '10ch',
    align: 'right',
    cell: ({ members }) => (members === undefined ? '' : formatNumber(members)),
  },
  {
    title: 'Lag',
    sortBy: (row) => row.lag,
    width: '10ch',
    align: 'right',
    cell: ({ lag }) => (lag == null ? '–' : formatNumber(lag)),
  },
  {
    title: 'Topics',
    sortBy: (row) => row.topics?.join(),
    width: 'minmax(10ch, 1fr)',
    from: 900,
    cell: ({ topics = [] }) => topics.join(', '),
  },
  {
    title: 'Diagnostics',
    width: 'minmax(20ch, 4fr)',
    cell: ({ finding }) =>
      finding && (
        <span class={`finding ${finding.tone}`} title={finding.text}>
          <InlineMarkdown text={finding.text} />
        </span>
      ),
  },
]

export function GroupList() {
  const [filter, setFilter] = useState('')
  const [all, setAll] = useState(false)
  const [selected, setSelected] = useState(-1)
  const { value, error } = useQuery(
    (signal) =>
      get<GroupsOverview>('api/groups', { query: { filter: filter.trim(), all }, signal }),
    [filter],
    POLL_MS,
    [all],
  )
  const { groups = [], total, omitted = 0, isCoordinatorMissing } = value ?? {}
  if (total === 0 && filter === '' && !error && !isCoordinatorMissing) {
    return (
      <EmptyState title="No groups yet">
        <p>
          <GlossaryText text="Consumers with the same `group.id` share the partitions of a topic. A consumer group is created when a consumer joins it or commits an offset for it." />
        </p>
      </EmptyState>
    )
  }
  const open = (index: number) => navigate(linkTo(['groups', groups[index]!.groupId]))
  return (
    <>
      <div class="tools">
        <h1>Groups</h1>
        <SearchField label="Filter by group ID" value={filter} onValue={setFilter} />
      </div>
      <QueryStatus value={value} error={error} />
      {isCoordinatorMissing && (
        <div class="problem" role="alert">
          A group coordinator is unavailable, so its groups are not listed.
        </div>
      )}
      <Table
        label="Groups"
        columns={columns}
        onSorted={setAll}
        count={groups.length}
        rowAt={(index) => groups[index]}
        keyOf={({ groupId }) => groupId}
        selected={selected}
        onSelect={setSelected}
        onOpen={open}
      />
      <small>
        <GlossaryText text="The lag of a consumer group is the distance from its committed offsets to the ends of the partitions." />
      </small>
      {omitted > 0 && (
        <small>
          {formatNumber(omitted)} more groups are not shown. Filter the list to find them.
        </small>
      )}
      {groups.some(({ members }) => members === undefined) && (
        <small>
          Members and lag are not shown for every group. Filter or sort the list to see more.
        </small>
      )}
    </>
  )
}
