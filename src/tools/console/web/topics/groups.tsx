import type { TopicGroup, TopicGroups } from '../../groups/overview.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, ErrorAlert, Pending } from '../components/display.tsx'
import { formatCount, formatNumber } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { GroupState } from '../groups/state.tsx'
import { linkTo } from '../location.ts'
import { pathOf } from './use-messages.ts'

const POLL_MS = 3000

const columns: readonly Column<TopicGroup>[] = [
  {
    title: 'Group',
    width: 'minmax(14ch, 3fr)',
    sortBy: (row) => row.groupId,
    cell: ({ groupId }) => <a href={linkTo(['groups', groupId])}>{groupId}</a>,
  },
  { title: 'Type', width: '12ch', from: 600, sortBy: (row) => row.type, cell: (row) => row.type },
  {
    title: 'State',
    width: 'minmax(9ch, 1fr)',
    sortBy: (row) => row.state,
    cell: ({ state }) => <GroupState state={state} />,
  },
  {
    title: 'Members',
    width: '10ch',
    align: 'right',
    sortBy: (row) => row.members,
    cell: ({ members }) => formatNumber(members),
  },
  {
    title: 'Lag',
    width: 'minmax(8ch, 1fr)',
    align: 'right',
    sortBy: (row) => row.lag,
    cell: ({ lag }) => (lag === null ? '–' : formatNumber(lag)),
  },
]

/** Shows the groups that consume a topic, with their members and lag in that topic. */
export function TopicGroupList({ topic }: { topic: string }) {
  const { value, error } = useQuery(
    (signal) => get<TopicGroups>(`${pathOf(topic)}/groups`, { signal }),
    [topic],
    POLL_MS,
  )
  if (value === undefined) return <Pending error={error} />
  const { groups, skipped, isCoordinatorMissing } = value
  return (
    <>
      {error && <ErrorAlert error={error} />}
      {isCoordinatorMissing && (
        <div class="problem" role="alert">
          A group coordinator is unavailable, so its groups are not listed.
        </div>
      )}
      {groups.length === 0 && !isCoordinatorMissing ? (
        <EmptyState title="No consumer groups">
          <p>A group appears here when it subscribes to this topic or commits an offset for it.</p>
        </EmptyState>
      ) : (
        <Table
          label={`Consumer groups of ${topic}`}
          columns={columns}
          count={groups.length}
          rowAt={(index) => groups[index]}
          keyOf={({ groupId }) => groupId}
        />
      )}
      {skipped > 0 && (
        <small>
          The cluster has {formatCount(skipped, 'more group')} that this list does not cover. Search
          for them under <a href={linkTo(['groups'])}>Groups</a>.
        </small>
      )}
    </>
  )
}
