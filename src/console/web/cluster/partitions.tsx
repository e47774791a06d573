import { useState } from 'preact/hooks'
import type { PartitionState } from '../../cluster/overview.js'
import type { ClusterState } from '../../cluster/routes.js'
import { Checkbox, SearchField } from '../components/form.js'
import { formatNumber } from '../components/format.js'
import { type Column, Table } from '../components/table.js'
import { linkTo } from '../location.js'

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
  {
    title: 'Leader epoch',
    sortBy: (row) => row.leaderEpoch,
    width: '14ch',
    align: 'right',
    from: 560,
    cell: (each) => each.leaderEpoch,
  },
]

/** Shows the leader and in-sync replicas of each partition. */
export function PartitionsView({ cluster }: { cluster: ClusterState }) {
  const [filter, setFilter] = useState('')
  const [onlyBehind, setOnlyBehind] = useState(false)
  const { partitions, partitionCount } = cluster
  const shown = partitions.filter(
    ({ topic, replicas, inSync }) =>
      topic.includes(filter) && (!onlyBehind || inSync.length < replicas.length),
  )
  return (
    <>
      <div class="tools">
        <SearchField label="Filter by topic" value={filter} onValue={setFilter} />
        <Checkbox label="Under-replicated only" checked={onlyBehind} onChecked={setOnlyBehind} />
      </div>
      {partitions.length < partitionCount && (
        <p class="explained">
          The cluster has {formatNumber(partitionCount)} partitions. Only under-replicated
          partitions are listed.
        </p>
      )}
      <Table
        label="Partitions"
        columns={columns}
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
