import { outsideLogText } from '../../../admin/inspect/outside-log.ts'
import type {
  GroupDetail,
  ReadPartition,
} from '../../../diagnostics/diagnosis/evidence/group-detail.ts'
import { partitionLag } from '../../../diagnostics/diagnosis/evidence/group-lag.ts'
import { Tag } from '../components/display.tsx'
import { formatNumber } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'
import { hasPartition } from './assignment.tsx'

const NONE = '–'

/** Shows the committed offset and lag of each partition. */
export function PartitionTable({ group }: { group: GroupDetail }) {
  const { partitions, members } = group
  const readers = (partition: ReadPartition) =>
    members
      .filter((member) => hasPartition(member, partition))
      .map(({ clientId }) => clientId)
      .join(', ') || 'unassigned'
  const columns: readonly Column<ReadPartition>[] = [
    {
      title: 'Partition',
      sortBy: (row) => `${row.topic}-${row.partition}`,
      width: 'minmax(14ch, 2fr)',
      cell: ({ topic, partition }) => (
        <a href={linkTo(['topics', topic], { partition })}>{`${topic}-${partition}`}</a>
      ),
    },
    { title: 'Consumer', sortBy: readers, width: 'minmax(10ch, 2fr)', cell: readers },
    {
      // A share group tracks each record. Its start offset is the first record that is not finished.
      title: group.type === 'share' ? 'Start offset' : 'Committed offset',
      sortBy: (row) => row.committed,
      width: '18ch',
      align: 'right',
      cell: committedOffset,
    },
    {
      title: 'High watermark',
      sortBy: (row) => row.highWatermark,
      width: '16ch',
      align: 'right',
      from: 560,
      cell: ({ highWatermark }) => (highWatermark === undefined ? NONE : highWatermark),
    },
    {
      title: 'Lag',
      sortBy: partitionLag,
      width: '9ch',
      align: 'right',
      cell: (row) => (partitionLag(row) === null ? NONE : formatNumber(partitionLag(row)!)),
    },
    { title: 'Note', width: 'minmax(16ch, 2fr)', cell: noteOn },
  ]
  return (
    <Table
      label="Partitions"
      columns={columns}
      count={partitions.length}
      rowAt={(index) => partitions[index]}
      keyOf={({ topic, partition }) => `${partition}/${topic}`}
    />
  )
}

/** Links to the next record that the group will consume, if there is one. */
function committedOffset({ topic, partition, committed, lag }: ReadPartition) {
  if (committed === null) return NONE
  if (!lag) return committed
  return <a href={linkTo(['topics', topic], { partition, offset: committed })}>{committed}</a>
}

function noteOn({
  leader,
  committed,
  isLagUnreported,
  logStartOffset = 0,
  lastStableOffset,
  highWatermark = Infinity,
}: ReadPartition) {
  if (leader < 0) return <Tag tone="bad">no leader</Tag>
  const outside = outsideLogText(committed ?? -1, { logStartOffset, highWatermark })
  if (outside !== undefined) return outside
  if (lastStableOffset !== undefined && lastStableOffset < highWatermark) {
    return (
      <a
        href={linkTo(['transactions'])}
        title="read_committed consumers cannot read past this offset"
      >
        open transaction at offset {lastStableOffset}
      </a>
    )
  }
  if (isLagUnreported) return 'lag unknown'
  return committed === null ? 'no committed offset' : ''
}
