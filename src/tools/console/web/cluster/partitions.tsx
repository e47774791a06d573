import type { PartitionQuery, PartitionState } from '../../cluster/overview.ts'
import type { ClusterState } from '../../cluster/routes.ts'
import { Pending } from '../components/display.tsx'
import { Checkbox, SearchField } from '../components/form.tsx'
import { formatNumber } from '../components/format.ts'
import { ReplicationTag } from '../components/replication-tag.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'

const columns: readonly Column<PartitionState>[] = [
  {
    title: 'Partition',
    sortBy: (row) => `${row.topic}-${row.partition}`,
    width: 'minmax(16ch, 2fr)',
    cell: ({ topic, partition }) => (
      <a href={linkTo(['topics', topic], { partition })}>{`${topic}-${partition}`}</a>
    ),
  },
  {
    title: 'Leader',
    sortBy: (row) => row.leader,
    width: '9ch',
    align: 'right',
    cell: ({ leader }) => (leader < 0 ? 'none' : leader),
  },
  { title: 'Replicas', width: 'minmax(14ch, 2fr)', cell: (each) => <Replicas of={each} /> },
  { title: 'Problem', width: '19ch', from: 560, cell: (each) => <ReplicationTag {...each} /> },
  {
    title: 'Leader epoch',
    sortBy: (row) => row.leaderEpoch,
    width: '14ch',
    align: 'right',
    from: 700,
    cell: (each) => each.leaderEpoch,
  },
]

interface PartitionsViewProps {
  /** Undefined until the response to this query has arrived. */
  readonly cluster: ClusterState | undefined
  readonly query: PartitionQuery
  readonly onQuery: (query: PartitionQuery) => void
}

/** Shows the leader and in-sync replicas of each partition. */
export function PartitionsView({ cluster, query, onQuery }: PartitionsViewProps) {
  const { partitions: shown = [], matchCount = 0 } = cluster ?? {}
  return (
    <>
      <div class="tools">
        <SearchField
          label="Filter by topic"
          value={query.topic ?? ''}
          onValue={(topic) => onQuery({ ...query, topic })}
        />
        <Checkbox
          label="Under-replicated only"
          checked={query.underReplicated ?? false}
          onChecked={(underReplicated) => onQuery({ ...query, underReplicated })}
        />
      </div>
      {cluster === undefined && <Pending />}
      {shown.length < matchCount && (
        <p class="explained">
          Showing the first {formatNumber(shown.length)} of {formatNumber(matchCount)} partitions.
          Filtering covers all of them, and sorting the first 10,000.
        </p>
      )}
      <Table
        label="Partitions"
        columns={columns}
        onSorted={(all) => onQuery({ ...query, all })}
        count={shown.length}
        rowAt={(index) => shown[index]}
        keyOf={({ topic, partition }) => `${partition}/${topic}`}
        rowClass={({ leader }) => (leader < 0 ? 'bad' : undefined)}
      />
    </>
  )
}

function Replicas({ of: { replicas, inSync, offline, leader } }: { of: PartitionState }) {
  const stateOf = (nodeId: number) => {
    if (nodeId === leader) return 'leader'
    if (offline.includes(nodeId)) return 'offline'
    return inSync.includes(nodeId) ? 'in sync' : 'lagging'
  }
  return (
    <span class="replicas">
      {replicas.map((nodeId) => {
        const state = stateOf(nodeId)
        return (
          <span key={nodeId} class={state.replace(' ', '-')} title={`broker ${nodeId}: ${state}`}>
            {nodeId}
            {(state === 'offline' || state === 'lagging') && ` ${state}`}
          </span>
        )
      })}
    </span>
  )
}
